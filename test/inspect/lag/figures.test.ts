/**
 * Random logs whose lag is known by construction. In every view, an exact figure must be right and
 * a lower bound must hold.
 */
import { expect, onTestFinished, test } from 'vitest'
import { adminOf } from '../../../src/cli/groups/requests.ts'
import { parse } from '../../../src/cli/options/parse.ts'
import { consumerGroupsDeclaration } from '../../../src/cli/tools/consumer-groups/declaration.ts'
import { showLag } from '../../../src/cli/tools/consumer-groups/describe/lag-table.ts'
import { lag } from '../../../src/cli/tools/consumer-groups/lag/lag.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { rememberedMs } from '../../../src/inspect/lag/first-records.ts'
import { LagSampler } from '../../../src/inspect/lag/sampler.ts'
import { LagTracker } from '../../../src/inspect/lag/tracker.ts'
import { Watch } from '../../../src/inspect/watch/watch.ts'
import { measureGroups } from '../../../src/inspect/why/measure-groups.ts'
import { scriptedMachine } from '../../cli/machine.ts'
import { play } from '../../client/support/time.ts'
import { SeededRandom } from '../../sim/random.ts'
import { type Entry, findStable, type Model, type ModelLog, startModel } from './model-cluster.ts'
import { countSeeds } from './seeds.ts'

const seeds = countSeeds(8)
const hourMs = 3_600_000

function append(log: ModelLog, entry: Omit<Entry, 'offset'>): void {
  log.entries.push({ ...entry, offset: log.end++ })
}

function endTransaction(log: ModelLog, kind: 'COMMIT' | 'ABORT'): void {
  const open = log.entries.filter((entry) => entry.kind === 'open')
  for (const entry of open) entry.kind = kind === 'COMMIT' ? 'record' : 'aborted'
  if (open.length > 0) append(log, { kind, timestamp: 1, transaction: open[0]!.transaction! })
}

/** Makes one change to a partition of the topic `t`, and returns its name. */
function change({ cluster, logs, committed }: Model, random: SeededRandom): string {
  const partition = random.below(logs.get('t')!.length)
  const log = logs.get('t')![partition]!
  const offsets = committed.get('g')!.get('t')!
  const now = cluster.clock.now()
  const pickTime = () =>
    random.chance(0.8)
      ? now - random.below(48 * hourMs)
      : random.pick([-1, now + 30_000, now + 100 * hourMs, now * 1000])
  const write = (entry: Omit<Entry, 'offset' | 'timestamp'>) => {
    for (let left = 1 + random.below(9); left > 0; left--)
      append(log, { ...entry, timestamp: pickTime() })
  }
  const begin = () => write({ kind: 'open', transaction: findStable(log) })
  const changes = {
    write: () => write({ kind: 'record' }),
    begin,
    commitTransaction: () => endTransaction(log, 'COMMIT'),
    abort() {
      begin()
      endTransaction(log, 'ABORT')
    },
    commit: () => void offsets.splice(partition, 1, BigInt(random.below(log.end + 1))),
    drain: () => void offsets.splice(partition, 1, BigInt(Math.max(0, log.end - random.below(3)))),
    commitPastEnd: () => void offsets.splice(partition, 1, BigInt(log.end + 5)),
    deleteRecords() {
      log.start += random.below(findStable(log) - log.start + 1)
      log.entries = log.entries.filter(({ offset }) => offset >= log.start)
    },
    compact() {
      // Like the real cleaner, this keeps the last batch of the range that it cleans.
      const clean = Math.min(findStable(log), log.end - 1)
      log.entries = log.entries.filter(
        ({ kind, offset }) => kind !== 'record' || offset >= clean - 1 || random.chance(0.3),
      )
      cluster.clock.advance(rememberedMs)
    },
    moveLeader: () => cluster.move('t', partition, random.pick([-1, 1, 2, 2])),
    recreate() {
      cluster.topics.get('t')!.id = Buffer.from(random.bytes(16)).toString('base64url')
      for (const each of logs.get('t')!) {
        each.entries = each.entries.map((entry) => ({ ...entry, timestamp: pickTime() }))
      }
    },
  }
  const name = random.pick(Object.keys(changes) as (keyof typeof changes)[])
  changes[name]()
  return `${name} ${partition}`
}

/** By docs/concepts/lag.md. An age of null can't be known. */
function findTruth({ cluster, logs, committed }: Model) {
  const now = cluster.clock.now()
  const partitions = logs.get('t')!.map((log, partition) => {
    const offset = Number(committed.get('g')!.get('t')![partition])
    const from = Math.max(offset, log.start)
    const oldest = log.entries.find(
      ({ kind, offset }) => offset >= from && (kind === 'record' || kind === 'open'),
    )
    const { timestamp = now } = oldest ?? {}
    const isLed = cluster.topics.get('t')!.partitions[partition]!.leader > 0
    return {
      isLed,
      lag: oldest === undefined ? 0 : log.end - from,
      deleted: log.start - offset > 1 ? log.start - offset : 0,
      age: timestamp < 0 || timestamp > now + 60_000 ? null : Math.max(0, now - timestamp),
      isExplained: isLed && (log.start - offset > 1 || offset > log.end),
    }
  })
  const led = partitions.filter(({ isLed }) => isLed)
  return {
    lag: led.reduce((sum, each) => sum + each.lag, 0),
    deleted: led.reduce((sum, each) => sum + each.deleted, 0),
    isLagLowerBound: led.length < partitions.length,
    timeLagMs: Math.max(0, ...led.map(({ age }) => age ?? 0)),
    isTimeLagLowerBound: partitions.some(({ isLed, age }) => !isLed || age === null),
    unmeasured: partitions.length - led.length,
    isExplained: partitions.some(({ isExplained }) => isExplained),
  }
}

function connect(model: Model): Cluster {
  const client = new Cluster(model.cluster.options())
  onTestFinished(() => client.close())
  return client
}

async function runLag(model: Model, words: string) {
  const client = new Cluster(model.cluster.options())
  const argv = ['--describe', '--any-type', '--group', 'g', ...words.split(' ')]
  const machine = { ...scriptedMachine({ argv }), clock: model.cluster.clock }
  const options = parse(argv, consumerGroupsDeclaration.options)
  const run = { options, machine, admin: adminOf(client, 30_000) }
  const isPlain = words === '--output json'
  const running = isPlain ? showLag(run, { verbose: false, form: 'json', machine }) : lag(run)
  const code = await play(model.cluster.clock, running).finally(() => client.close())
  return { code, out: machine.out(), err: machine.err() }
}

async function startTopic(partitions: number): Promise<Model> {
  const model = await startModel(2)
  const each = <T>(build: (index: number) => T) =>
    Array.from({ length: partitions }, (_, i) => build(i))
  model.cluster.addTopic(
    't',
    each((index) => 1 + (index % 2)),
  )
  model.logs.set(
    't',
    each(() => ({ entries: [], start: 0, end: 0 })),
  )
  model.committed.set('g', new Map([['t', each(() => 0n)]]))
  return model
}

/** The clock runs while the views are asked. */
const clockSlackMs = 5000

test.each(Array.from({ length: seeds }, (_, index) => index + 1))(
  'all views agree with the logs of seed %i',
  async (seed) => {
    const random = new SeededRandom(seed)
    const model = await startTopic(random.pick([1, 2, 3, 30]))
    const { clock } = model.cluster
    const client = connect(model)
    const [sampler, tracker] = [new LagSampler({ cluster: client }), new LagTracker()]
    const watch = new Watch(client, { name: 'model' })
    onTestFinished(() => watch.close())
    watch.focus({ groups: ['g'] })
    // A round that the clock's jump has made late publishes views before it ends.
    const waitForRound = (passes = watch.groupPasses) =>
      play(
        clock,
        new Promise<void>((resolve) => {
          watch.onChange(() => watch.groupPasses > passes && resolve())
        }),
      )
    const history: string[] = []
    for (let step = 0; step < 6; step++) {
      for (let left = 2 * model.logs.get('t')!.length + 2; left > 0; left--)
        history.push(change(model, random))
      for (let round = 0; round < 3; round++) {
        clock.advance(1000)
        await waitForRound()
      }
      const truth = findTruth(model)
      const about = (view: string) => `${view} after ${history.join(', ')}`
      const check = (view: string, found: Record<string, unknown>) => {
        const { lag, isLagLowerBound, isTimeLagLowerBound } = truth
        expect({ ...found, lag: Number(found.lag) }, about(view)).toMatchObject({
          ...{ lag, isLagLowerBound, isTimeLagLowerBound },
        })
        const errorMs = Math.abs(Number(found.timeLagMs) - truth.timeLagMs)
        expect(errorMs, about(view)).toBeLessThan(clockSlackMs)
      }
      const [shown] = watch.view.groups
      check('top', { ...shown })
      expect(shown!.lag === 0n, about('top')).toBe(truth.lag === 0 && !truth.isLagLowerBound)
      expect(shown!.notes!.length > 0, about('top')).toBe(
        truth.isExplained || truth.isLagLowerBound,
      )

      const [watched] = tracker.add(await play(clock, sampler.sample(['g']))).groups
      check('--watch', {
        ...{ lag: watched!.lag.value, isLagLowerBound: watched!.lag.isLowerBound },
        timeLagMs: watched!.timeLagMs.value,
        isTimeLagLowerBound: watched!.timeLagMs.isLowerBound,
      })

      const listing = { groupId: 'g', protocolType: 'consumer', state: null, type: null }
      const how = { timeoutMs: 5000, watchMs: 0, hasTimeline: false, topic: null }
      check('why', {
        ...(await play(clock, measureGroups(client, [listing], how))).groups[0]!.group,
      })

      const plain = await runLag(model, '--output json')
      const [group] = JSON.parse(plain.out)
      check('lag', { ...group, lag: group.totalLag })
      expect(plain.code, about('lag')).toBe(truth.isLagLowerBound ? 1 : 0)

      const maxLag = Math.max(0, truth.lag + truth.deleted - random.below(2))
      const gate = await runLag(model, `--max-lag ${maxLag}`)
      expect(gate.code, about('--max-lag')).toBe(
        truth.lag + truth.deleted > maxLag || truth.isLagLowerBound ? 1 : 0,
      )
      expect(/were deleted|past the end/.test(gate.out), about('--max-lag')).toBe(truth.isExplained)

      const timed = await runLag(
        model,
        `--max-time-lag ${truth.timeLagMs + clockSlackMs}ms --output json`,
      )
      check('--max-time-lag', JSON.parse(timed.out).groups[0])
      expect(timed.code, about('--max-time-lag')).toBe(
        truth.isTimeLagLowerBound || truth.deleted > 0 ? 1 : 0,
      )

      const metrics = await runLag(model, '--output prometheus')
      const read = (name: string) => new RegExp(`_${name}{group="g"} (.*)`).exec(metrics.out)?.[1]
      expect(
        [metrics.code, read('total_lag'), read('unmeasured_partitions'), !read('max_seconds')],
        about('prometheus'),
      ).toEqual([
        0,
        truth.isLagLowerBound ? undefined : `${truth.lag + truth.deleted}`,
        `${truth.unmeasured}`,
        truth.isTimeLagLowerBound,
      ])
    }
  },
)

test('a watcher fetches a record once while the group stands still', async () => {
  const model = await startTopic(1000)
  const { clock } = model.cluster
  for (const log of model.logs.get('t')!.slice(0, 500))
    append(log, { kind: 'record', timestamp: 1 })
  const sampler = new LagSampler({ cluster: connect(model) })
  await play(clock, sampler.sample(['g']))
  const count = () => [model.count('Fetch'), model.askedPartitions]
  const [fetches, partitions] = count()
  clock.advance(1000)
  await play(clock, sampler.sample(['g']))
  // Every end offset, and the start offsets of the partitions with lag.
  expect(count()).toEqual([fetches, partitions! + 1500])
})

test('a named group without partitions passes no gate', async () => {
  const model = await startTopic(1)
  model.committed.get('g')!.clear()
  for (const gate of ['--max-lag 0', '--max-time-lag 1h', '--until-lag 0 --interval 20s']) {
    const { code, err } = await runLag(model, gate)
    expect({ gate, code }).toEqual({ gate, code: 1 })
    expect(err).toContain('no lag was measured for group g')
  }
})
