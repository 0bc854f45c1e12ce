/** Whatever happens to a request, each figure of a live view is true or marked, and no gate passes on an old one. */
import { expect, test } from 'vitest'
import { deleteTopics } from '../../../src/client/admin/topics.ts'
import type { Watch } from '../../../src/inspect/watch/watch.ts'
import type { Process } from '../../cli/simulated/process.ts'
import { readLastReport, Stage, writtenPerSecond } from '../../cli/simulated/stage.ts'
import { runsAll } from '../../support/level.ts'

/** Five seconds for the request, and the rounds before and after it. */
const recentMs = 8500
/** Longer than a live view's request timeout. */
const troubleSeconds = 14

/** Each group makes a measurement send requests that the others don't. */
async function setUp(stage: Stage): Promise<void> {
  await stage.sh(`jackdaw topics create orders -p 3 -r 3 --config retention.bytes=1000000000;
    jackdaw topics create jobs half -p 2; jackdaw topics create scratch gated -p 1;
    jackdaw configs --alter --group workers --add-config share.auto.offset.reset=earliest;
    jackdaw produce jobs x; console-share-consumer --topic jobs --group workers --max-messages 1;
    checkpoint; jackdaw produce half reverted --partition 0; revert`)
  await stage.write('half', 2, [0, 1])
  await stage.commit('partly', 'half', 0)
  await stage.commit('cleaner', 'scratch', 0)
  await stage.commit('gate', 'gated', 0)
  await stage.startTraffic()
}

type Lag = { lag: bigint | number | null; isLagLowerBound?: boolean; isLagUpperBound?: boolean }

/** The sentences about figures that are neither true nor marked. With `isExact`, a mark is wrong too. */
function listLies(stage: Stage, watch: Watch, lag: Process, { isExact = false } = {}): string[] {
  const lies: string[] = []
  const now = stage.truth.at(-1)!
  const old = stage.truth.findLast(({ at }) => at <= stage.now - recentMs) ?? stage.truth[0]!
  const check = (what: string, value: unknown, [least, most]: number[], isMarked = false) => {
    const isTrue = value !== null && Number(value) >= least! && Number(value) <= most!
    const isUnknown = isMarked || value === null
    if (isUnknown ? isExact : !isTrue) lies.push(`${what} is ${value}, not ${least} to ${most}`)
  }
  // An old commit beside a new log end is what a consumer that commits less often would show.
  const billing = [old.written - old.committed, now.written + 6 - old.committed]
  const checkGroups = (view: string, groups: (Lag & { id?: string; group?: string })[]) => {
    for (const [id, range] of Object.entries({ billing, workers: [0, 0] })) {
      const found = groups.find((group) => (group.id ?? group.group) === id)
      const { lag: value = null, isLagLowerBound, isLagUpperBound } = found ?? {}
      check(
        `${view}: ${id}`,
        value,
        isLagUpperBound ? [range[0]!, Infinity] : range,
        isLagLowerBound,
      )
      if (isLagLowerBound) check(`${view}: ${id} at least`, value ?? 0, [0, range[1]!])
    }
  }
  const report = readLastReport(lag)
  checkGroups('lag --watch', report.groups)
  const { isSilent, topics, groups } = watch.view
  // A banner gives the age of a silent cluster's figures.
  if (isSilent) return isExact ? [...lies, 'top: the cluster is silent'] : lies
  checkGroups('top', [...groups])
  const orders = topics.find(({ name }) => name === 'orders')
  const { records = null, recordsPerSecond = null, isRateLowerBound, bytes = null } = orders ?? {}
  check('top: records', records, [old.written, now.written + 6])
  check(
    'top: rate',
    recordsPerSecond,
    [writtenPerSecond / 2, writtenPerSecond * 2],
    isRateLowerBound,
  )
  // Sizes are due every ten seconds. A record takes about 40 bytes in each of three replicas.
  const sized = stage.truth.findLast(({ at }) => at <= stage.now - recentMs - 11_000)?.written ?? 0
  if (!isExact) check('top: size', bytes, [sized * bytesPerRecord, Infinity])
  for (const { partition, end } of watch.topic('orders')?.partitions ?? [])
    check(`top: end of ${partition}`, end, [old.written / 3, now.written / 3 + 2])
  const group = groups.find(({ id }) => id === 'billing')
  if (group?.isLagLowerBound && !group.notes?.length) lies.push('top: billing has no reason')
  return lies
}

const bytesPerRecord = (3 * 77) / 2
const gates = ['--max-lag 10', '--until-lag 10 --timeout 40s', '--max-time-lag 8s']

const troubles = {
  'is held': { hold: true },
  'keeps getting a retriable error': { error: 'REQUEST_TIMED_OUT' },
  'keeps going to the wrong broker': { error: 'NOT_LEADER_OR_FOLLOWER' },
  'meets the deletion of a topic': { hold: true },
} as const

/** The socket has requests of its own, and only a port lets a fault hold Metadata. */
const rows = [
  ['is held', 'socket'],
  ['is held', 'TCP'],
  ['keeps getting a retriable error', 'socket'],
  ['keeps going to the wrong broker', 'TCP'],
  ['meets the deletion of a topic', 'socket'],
] as const

if (!runsAll) test('the other held requests over TCP', ({ skip }) => skip('a repeat'))

test.for(rows)(
  'each figure is true or marked while a request %s, over %s',
  async ([trouble, route]) => {
    const stage = await Stage.start(route)
    const { sim } = stage
    await setUp(stage)
    const isDeletion = trouble === 'meets the deletion of a topic'
    let gated = 0

    /** Null takes a healthy measurement, which reveals the kinds of request. */
    async function play(api: string | null): Promise<string[]> {
      const lies: string[] = []
      const { watch, process } = await stage.watch()
      const lag = stage.run('lag --watch --output json')
      const observe = async (seconds: number, when: string, options = {}) => {
        for (let second = 1; second <= seconds; second++) {
          await sim.sleep(1000)
          lies.push(
            ...listLies(stage, watch, lag, options).map((lie) => `${when} ${second}: ${lie}`),
          )
        }
      }
      await sim.sleep(3000)
      await observe(1, 'before', { isExact: true })
      await stage.commit('gate', 'gated', gated)
      await stage.write('gated', 3)
      gated += 3
      if (api !== null) await stage.fault(api, troubles[trouble])
      const running = gates.map((limit) => stage.run(`lag gate ${limit}`))
      if (api !== null && isDeletion) {
        const report = stage.run('lag')
        await sim.sleep(1100)
        await stage.call((admin) => deleteTopics(admin, ['scratch']))
        await stage.fault(api, null)
        await observe(8, 'after the deletion, second', { isExact: true })
        if (report.code === null) lies.push('lag still waits')
        report.exit(0)
        await stage.sh('jackdaw topics create scratch -p 1')
        await stage.commit('cleaner', 'scratch', 0)
      } else if (api !== null) {
        await observe(2, 'second')
        // A gate that has ended by now didn't need the request.
        const waiting = running.filter(({ code }) => code === null)
        if (api === 'ListOffsets') expect(waiting, 'the fault reaches the tools').toHaveLength(3)
        await stage.write('gated', 500)
        gated += 500
        await observe(troubleSeconds - 2, 'two seconds and')
        await stage.fault(api, null)
        await observe(9, 'afterwards, second')
        await observe(1, 'in the end', { isExact: true })
        for (const gate of waiting.filter(({ code }) => code === 0))
          lies.push(`lag ${gates[running.indexOf(gate)]} passed: ${gate.read('stdout')}`)
      } else {
        await observe(12, 'second', { isExact: true })
        expect(running.map(({ code }) => code)).toEqual([0, 0, 0])
      }
      for (const observer of [process, lag, ...running]) observer.exit(0)
      return lies
    }

    expect(await play(null)).toEqual([])
    const kinds = [...stage.sent.keys()]
    expect(kinds).toEqual(
      expect.arrayContaining(['Metadata', 'OffsetFetch', 'ListOffsets', 'Fetch']),
    )
    const repeatsSocket = trouble === 'is held' && route === 'TCP'
    for (const api of repeatsSocket && !runsAll ? ['Metadata'] : kinds)
      expect.soft((await play(api)).slice(0, 6), api).toEqual([])
  },
)
