/** Groups that have members: refused resets, fenced members, and commits at Ctrl-C. */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { end, type Running } from '../../support/processes.ts'
import { hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeAll(async () => {
  session = newSession()
  const started = await session.sh('jackdaw start --override group.initial.rebalance.delay.ms=0')
  expect(started).toMatchObject({ code: 0 })
  await session.sh(
    'topics --create --topic t --partitions 2 && seq 10 | console-producer --topic t',
  )
})
afterAll(() => session?.end())

/** Consumers that still run because a test failed. */
const consumers: Running[] = []
afterEach(() => Promise.all(consumers.splice(0).map((each) => end(each, 'SIGKILL'))))

const timeoutMs = 45_000

/**
 * Starts a console consumer and waits until it has read everything. It commits only when it ends.
 */
async function reading(group: string, properties: Record<string, string> = {}): Promise<Running> {
  const all = { 'auto.commit.interval.ms': '3600000', ...properties }
  const given = Object.entries(all).map(([name, value]) => `--consumer-property ${name}=${value}`)
  const consumer = session.start(
    `exec console-consumer --topic t --group ${group} --from-beginning ${given.join(' ')}`,
  )
  consumers.push(consumer)
  const expected = Array.from({ length: 10 }, (_, i) => `${i + 1}`)
  await consumer.outputs((output) => {
    const lines = output.trim().split('\n')
    return expected.every((each) => lines.includes(each))
  }, timeoutMs)
  return consumer
}

async function stopped(consumer: Running): Promise<number> {
  consumer.child.kill('SIGINT')
  return (await consumer.finished).code
}

const reset = (group: string, more: string) =>
  `consumer-groups --reset-offsets --group ${group} --topic t --to-earliest --execute ${more}`
const refused = (group: string) =>
  `Error: Assignments can only be reset if the group '${group}' is inactive, but the current state is Stable.`

test.each(['classic', 'consumer'])(
  'Ctrl-C commits the offsets of a console-consumer with the %s protocol',
  { timeout: 120_000 },
  async (protocol) => {
    const group = `ctrl-c-${protocol}`
    const consumer = await reading(group, { 'group.protocol': protocol })
    const committed = async () => {
      const { stdout } = await session.sh(`consumer-groups --describe --group ${group}`)
      const rows = [...stdout.matchAll(new RegExp(`^${group} +t +\\d +(\\d+|-) `, 'gm'))]
      return rows.map(([, offset]) => offset)
    }
    expect(await committed()).toEqual(['-', '-'])
    expect(await stopped(consumer)).toBe(130)
    const sum = (await committed()).reduce((total, offset) => total + Number(offset), 0)
    expect(sum).toBe(10)
  },
)

test('a reset with --wait names the members immediately, and is refused after --timeout', {
  timeout: 120_000,
}, async () => {
  const consumer = await reading('busy', { 'client.id': 'first', 'group.instance.id': 'i' })
  const begun = performance.now()
  const { code, stdout, stderr } = await session.sh(reset('busy', '--wait --timeout 1500'))
  expect(performance.now() - begun).toBeGreaterThanOrEqual(1500)
  expect(stderr).toBe('waiting for first (instance i) on 127.0.0.1 to leave busy\n')
  // Kafka's tool exits with 0, but a script that passes --wait wasn't written for it.
  expect({ code, first: stdout.trim().split('\n')[0] }).toEqual({ code: 1, first: refused('busy') })
  await stopped(consumer)
})

test('at a terminal, a refused reset names the members and their hosts, and what to do', {
  timeout: 120_000,
}, async (ctx) => {
  if (!hasTerminals) return ctx.skip('requires the script of util-linux')
  const consumer = await reading('shown', { 'client.id': 'first' })
  const { stdout } = await session.sh(`script -qec "${reset('shown', '')}" /dev/null < /dev/null`)
  const lines = stdout.replaceAll('\r', '').split('\n')
  expect(lines.join('\n')).toContain(
    "jackdaw consumer-groups: shown still has members, so it wasn't reset\n",
  )
  expect(lines).toContain('Stop first on 127.0.0.1, or add --wait to wait for them to leave.')
  await stopped(consumer)
})

test('without a terminal, only a short form names the members that prevent a reset', async () => {
  const consumer = await reading('piped', { 'client.id': 'first' })
  const line = 'jackdaw groups reset piped --topic t --to-earliest --execute'
  const refusal = "jackdaw groups: piped still has members, so it wasn't reset\n"
  expect(await session.sh(line)).toMatchObject({
    code: 1,
    stderr: `${refusal}Stop first on 127.0.0.1, or add --wait to wait for them to leave.\n`,
  })
  expect(await session.sh(reset('piped', ''))).toMatchObject({ stderr: '' })
  expect((await session.sh(`${line} --wait --timeout 1500`)).stderr).toContain(
    `${refusal}Stop first on 127.0.0.1.\n`,
  )
  const waiting = session.start(`exec ${line} --wait 2>&1`)
  await waiting.outputs((output) => output.includes('waiting for first'), timeoutMs)
  await stopped(consumer)
  expect(await waiting.finished).toMatchObject({ code: 0 })
})

test('the timeline shows which member was fenced, and its instance id', {
  timeout: 120_000,
}, async () => {
  const first = await reading('named', { 'client.id': 'first', 'group.instance.id': 'i' })
  // It takes the place of the first member, and starts from the beginning because nothing is
  // committed.
  const second = await reading('named', { 'client.id': 'second', 'group.instance.id': 'i' })
  expect(String((await first.finished).stderr)).toContain('FencedInstanceIdException')
  const { stdout } = await session.sh('consumer-groups --history --group named --output json')
  const { events } = JSON.parse(stdout).groups[0]
  const joined = events.find(({ event }: { event: string }) => event === 'joined')
  expect(events.filter(({ event }: { event: string }) => event === 'fenced')).toMatchObject([
    {
      memberId: joined.memberId,
      groupInstanceId: 'i',
      clientId: 'first',
      clientHost: '/127.0.0.1',
    },
  ])
  const told = await session.sh('consumer-groups --history --group named')
  expect(told.stdout).toMatch(/ fenced +i-\S+ /)
  await stopped(second)
})
