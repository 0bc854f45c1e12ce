/** A broker dies, stops responding or comes back while a command is running. */
import { afterAll, beforeAll, describe, test } from 'vitest'
import { startBrokerProxy } from '../../support/broker-proxy.ts'
import { runsAll } from '../../support/level.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'
import { openSite, type Site } from './site.ts'

const session = newSession()
let site: Site
beforeAll(async () => {
  site = await openSite({ isApache: false })
})
afterAll(() => site?.close().finally(session.end))

test.concurrent.for([
  ['find orders p0-r1', 2, /p0-r1.*partition 1 was skipped; broker 2/s],
  [
    'consume orders --to end --command-property default.api.timeout.ms=8000',
    1,
    /p2-r2.*not read: offsets 0 to 2 of partition 1/s,
  ],
  ['lag NEAR --json', 0, /"partition":1,[^}]*"note":"at most this many/],
] as const)(
  '"%s" says what it lacks if a broker stalls at its first fetch',
  async ([line, code, output], { expect, onTestFinished }) => {
    const proxy = await startBrokerProxy(site.addresses, {
      broken: { index: 1, how: 'stalled', from: 'Fetch' },
    })
    onTestFinished(proxy.close)
    const said = await session.sh(
      `jackdaw ${line.replace('NEAR', site.names.NEAR)} -b ${proxy.addresses[0]}`,
      120_000,
    )
    expect(said.stdout + said.stderr).toMatch(output)
    expect(said.code).toBe(code)
  },
)

test.concurrent.for(['--to end', '--to end --group NEW', '--tail 3'])(
  'consume %s --timeout-ms takes back the only replica of a partition',
  async (selection, { expect, onTestFinished }) => {
    const topic = await site.createScratch()
    const proxy = await startBrokerProxy(site.addresses, { broken: { index: 1, how: 'silent' } })
    onTestFinished(proxy.close)
    const consumer = session.start(
      `exec jackdaw consume ${topic} ${selection.replace('NEW', topic)} --timeout-ms 60000 -b ${proxy.addresses[0]}`,
    )
    await until(() => expect(String(consumer.stderr())).toContain('still trying'))
    proxy.repair()
    const { code, stdout, stderr } = await consumer.finished
    const last = String(stdout).match(/p.-r2/g)?.sort()
    expect([code, last], String(stderr)).toEqual([0, ['p0-r2', 'p1-r2', 'p2-r2']])
  },
)

test.concurrent('--tail --follow skips nothing in a partition that comes back', async ({
  expect,
  onTestFinished,
}) => {
  const topic = await site.createScratch()
  const proxy = await startBrokerProxy(site.addresses, { broken: { index: 1, how: 'silent' } })
  const consumer = session.start(
    `exec jackdaw consume ${topic} --tail 1 --follow --output plain -b ${proxy.addresses[0]}`,
  )
  onTestFinished(async () => {
    consumer.child.kill('SIGKILL')
    await consumer.finished.finally(proxy.close)
  })
  await until(() => expect(String(consumer.stderr())).toContain('still trying'))
  await session.sh(
    `printf 'p1-r3\\np1-r4\\n' | jackdaw produce ${topic} --partition 1 -b ${site.direct}`,
  )
  proxy.repair()
  await until(() => expect(String(consumer.stdout())).toContain('p1-r4'))
  expect(String(consumer.stdout()).match(/p1-r./g)).toEqual(['p1-r2', 'p1-r3', 'p1-r4'])
})

test.concurrent('a read never succeeds after it has called a leader silent', async ({
  expect,
  onTestFinished,
}) => {
  const proxy = await startBrokerProxy(site.addresses, {
    broken: { index: 1, how: 'stalled', from: 'Fetch' },
  })
  onTestFinished(proxy.close)
  // The silence shows just after this deadline, while the empty read is being explained.
  const { code, stderr } = await session.sh(
    `jackdaw consume orders --timeout 3200ms -b ${proxy.addresses[0]}`,
  )
  expect([code, stderr.includes("doesn't respond")], stderr).not.toEqual([0, true])
})

interface Wait {
  /** `NEW` is a topic like `orders`, and a group whose coordinator isn't broker 2. */
  readonly line: string
  /** A command that writes its standard input. */
  readonly input?: string
  /** The brokers die once the command has sent this many requests of this API. */
  readonly after: readonly [count: number, api: string]
  /** By default, only broker 2 does. */
  readonly killsAll?: true
  /** The group `NEW` has a member meanwhile. */
  readonly hasMember?: true
  /** What stderr says. */
  readonly named: RegExp
  /** It reports the outage and goes on. Any other command has to fail. */
  readonly keepsTrying?: true
  readonly isSampled?: true
}

const fetching = [4, 'Fetch'] as const
const lost = /out of reach at the timeout: partition 1 of \w+: broker 2/
const unreachable = /broker 2.*unreachable/
const sampled = { isSampled: true } as const

// biome-ignore format: one row per line
const waits: readonly Wait[] = [
  { line: 'consume orders --from-beginning --timeout 10s', after: fetching, named: lost, ...sampled },
  { line: 'consume orders --timeout 10s', after: fetching, killsAll: true, named: lost, ...sampled },
  { line: 'consume orders --partition 1 --timeout 10s', after: [1, 'Fetch'], named: lost },
  { line: 'consume orders --tail 1 --follow --timeout 10s', after: fetching, named: lost },
  { line: 'consume NEW --group NEW --timeout 10s', after: fetching, named: lost },
  { line: 'consume orders -n 1 --timeout 10s', after: fetching, named: lost },
  { line: 'consume missing --timeout 10s', after: [4, 'Metadata'], killsAll: true, named: /out of reach at the timeout: the cluster/ },
  { line: 'consume missing --group FAR --timeout 10s', after: [1, 'SyncGroup'], named: /out of reach at the timeout: the coordinator of group \w+: broker 2/, ...sampled },
  { line: 'console-consumer --topic orders --timeout 10s', after: fetching, named: lost },
  { line: 'consume orders --timeout-ms 5000', after: fetching, named: /not read: the end of partition 1/ },
  { line: 'consume orders', after: fetching, named: unreachable, keepsTrying: true },
  { line: 'console-share-consumer --topic NEW --group NEW-share --output plain --timeout-ms 8000', after: [4, 'ShareFetch'], named: lost },
  { line: 'produce NEW --partition 1 --command-property delivery.timeout.ms=5000 --sync', input: 'seq 1000000', after: [2, 'Produce'], named: unreachable },
  { line: 'lag NEAR --until-lag 5 --timeout 8s', after: [6, 'ListOffsets'], named: /no answer for orders-1.*broker 2/ },
  { line: 'lag --until-lag 5 --timeout 8s', after: [4, 'ListGroups'], named: /no answer for some groups.*: broker 2/ },
  { line: 'lag NEAR --watch', after: [6, 'ListOffsets'], named: /no answer for orders-1.*broker 2/, keepsTrying: true },
  { line: 'groups reset NEW --to-latest --execute --wait --timeout 8000', after: [2, 'DescribeGroups'], killsAll: true, hasMember: true, named: /unreachable|didn't answer/ },
]

describe.concurrent('a broker dies during the command', () => {
  test.for(waits.filter(({ isSampled }) => runsAll || isSampled))(
    '$line',
    async (wait, { expect, onTestFinished }) => {
      const { after, killsAll, hasMember, named, keepsTrying } = wait
      const names = { ...site.names, NEW: /NEW/.test(wait.line) ? await site.createScratch() : '' }
      const line = wait.line.replace(/NEW|NEAR|FAR/g, (name) => names[name as 'NEW'])
      const proxy = await startBrokerProxy(site.addresses)
      const start = (words: string, address: string, input?: string) => {
        const command = session.start(
          `${input ? `${input} |` : 'exec'} jackdaw ${words} -b ${address}`,
        )
        onTestFinished(async () => {
          command.child.kill('SIGKILL')
          await command.finished.finally(proxy.close)
        })
        return command
      }
      if (hasMember) {
        const member = start(`consume ${names.NEW} --group ${names.NEW}`, site.direct)
        await until(() => expect(String(member.stdout())).toContain('r2'))
      }
      const command = start(line, proxy.addresses[0]!, wait.input)
      const [count, api] = after
      const countSent = () => proxy.traffic.requests.filter((sent) => sent === api).length
      await until(() => expect(countSent(), String(command.stderr())).toBeGreaterThanOrEqual(count))
      for (const index of killsAll ? [0, 1, 2] : [1]) proxy.kill(index)
      if (keepsTrying) return until(() => expect(String(command.stderr())).toMatch(named))
      const { code, stderr } = await command.finished
      expect([code, String(stderr)]).toEqual([1, expect.stringMatching(named)])
    },
  )

  test('a read succeeds if the broker is back before its deadline', async ({
    expect,
    onTestFinished,
  }) => {
    const proxy = await startBrokerProxy(site.addresses, {
      broken: { index: 1, how: 'dead', from: 'Fetch' },
    })
    onTestFinished(proxy.close)
    const consumer = session.start(
      `exec jackdaw consume orders --from-beginning --timeout 10s -b ${proxy.addresses[0]}`,
    )
    await until(() => expect(String(consumer.stderr())).toContain(proxy.addresses[1]))
    proxy.repair()
    const { code, stdout, stderr } = await consumer.finished
    expect([code, String(stdout)], String(stderr)).toEqual([0, expect.stringContaining('p1-r2')])
  })
})
