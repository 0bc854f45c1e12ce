/** What a cluster hides or doesn't report isn't called empty or zero. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { type ProxyOptions, startBrokerProxy } from '../../support/broker-proxy.ts'
import { hasBrowser, missingBrowser, startBrowser, visit } from '../../support/browser.ts'
import { runFullScreen } from '../../support/full-screen.ts'
import { freePorts } from '../../support/ports.ts'
import { end } from '../../support/processes.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession } from '../session.ts'

function omitReplicas({ topics }: { topics: { partitions: object[] }[] }): void {
  for (const partition of topics.flatMap(({ partitions }) => partitions))
    Object.assign(partition, { replicaNodes: [], isrNodes: [] })
}

/** The responses of Azure Event Hubs for groups without members, and for all partitions. */
const eventHubs: ProxyOptions = {
  edits: {
    Metadata: omitReplicas,
    DescribeTopicPartitions: omitReplicas,
    ListGroups: (response: object) => Object.assign(response, { groups: [] }),
    DescribeGroups({ groups }: { groups: { groupState: string }[] }) {
      for (const group of groups) group.groupState = 'Dead'
    },
  },
}

describe.skipIf(!hasTerminals)('missing evidence (needs `script` of util-linux)', () => {
  const session = newSession()
  let address: string
  const show = async (line: string) =>
    (await atTerminal(session, `jackdaw ${line}`)).text.replace(/\s+/g, ' ')
  async function startProxy(options: ProxyOptions): ReturnType<typeof startBrokerProxy> {
    const proxy = await startBrokerProxy([address], options)
    onTestFinished(() => proxy.close())
    return proxy
  }
  beforeAll(async () => {
    const { code, stderr } =
      await session.sh(`jackdaw start --no-registry --override allow.everyone.if.no.acl.found=true \\
        --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer &&
      seq 30 | jackdaw produce orders && seq 500 | jackdaw produce salaries &&
      consumer-groups --reset-offsets --group payroll --group both --topic salaries --to-earliest --execute &&
      jackdaw groups reset both --topic orders --to-latest --execute &&
      jackdaw groups reset billing --topic orders --to-earliest --execute &&
      acls --add --allow-principal User:other --operation All --topic salaries --group orders &&
      acls --add --allow-principal User:ANONYMOUS --operation Describe --topic audit --topic trail &&
      for name in audit trail; do
        jackdaw produce $name first && jackdaw groups reset $name --topic $name --to-earliest --execute
      done`)
    expect(code, stderr).toBe(0)
    address = (await session.status()).brokers[0]!.address
  })
  afterAll(() => session.end())

  test.for([
    ['lag orders', 'billing 30'],
    ['lag orders --max-lag 100', 'Not authorized to access group: orders'],
    ['lag', 'groups audit, trail: the oldest unread record'],
    ['lag both', 'both is caught up on orders.'],
    ['topics describe salaries', 'you may not describe a topic named salaries'],
    ['topics describe nothing', 'there is no topic nothing'],
    ["topics list --topic 'sal.*'", 'or you may not see them'],
    ['groups reset payroll --to-earliest', 'payroll has no offsets, or you may not see them'],
  ])('a restricted user runs %s', async ([line, expected]) => {
    expect(await show(`${line} -b ${address}`)).toContain(expected)
  })

  test("only the local cluster's counts are exact without a topic for transactions", async () => {
    const { addresses } = await startProxy({})
    const reset = 'groups reset both --topic orders --to-earliest'
    expect(await show(reset)).toContain('replay 30 records')
    expect(await show(`${reset} -b ${address}`)).toContain('replay 30 records')
    expect(await show(`${reset} -b ${addresses[0]}`)).toContain('up to 30 records')
  })

  test("topics list doesn't explain a mark that only internal topics have", async () => {
    const text = await show('topics list')
    expect(text).toContain('≤')
    expect(text).not.toContain('≤ counts')
  })

  test("doctor doesn't call it ok that no port of the local cluster responds", async () => {
    const other = newSession()
    onTestFinished(() => other.end())
    const [port] = await freePorts(1)
    await other.sh(
      `jackdaw start --no-registry --override advertised.listeners=PLAINTEXT://127.0.0.1:${port}`,
    )
    const { text, code } = await atTerminal(other, 'jackdaw doctor')
    expect(text).toMatch(/^ok +1 of 1 socket responds\nfailed/)
    expect(code).toBe(1)
  })

  test('a dead group with offsets exists, and an empty list of replicas is unknown', async () => {
    const target = `-b ${(await startProxy(eventHubs)).addresses[0]}`
    expect(await show(`lag billing ${target}`)).toContain('billing has a lag of 30 records')
    const why = await show(`why billing ${target}`)
    expect(why).toContain('no active members')
    expect(why).not.toContain('min.insync.replicas')
    expect(await show(`topics describe orders ${target}`)).not.toMatch(/0 replicas|in sync/)
    const { stdout } = await session.sh(`jackdaw export ${target}`)
    expect(stdout).toContain('orders')
    expect(stdout).not.toContain('replicas: 0')
  })

  test('lag --watch shares one request for configs between its rounds', async () => {
    const { addresses, traffic } = await startProxy({})
    const count = (api: string) => traffic.requests.filter((name) => name === api).length
    const watch = runFullScreen(
      session,
      `jackdaw lag billing --watch --interval 50ms -b ${addresses[0]}`,
    )
    await watch.until(() => count('OffsetFetch') > 3)
    watch.type('\x03')
    await watch.finished
    expect(count('DescribeConfigs')).toBe(1)
  })

  test.skipIf(!hasBrowser)(
    `the web UI doesn't call hidden offsets absent${missingBrowser}`,
    async () => {
      const ui = session.start(`exec jackdaw ui --no-open --port 0 -b ${address}`)
      onTestFinished(async () => void (await end(ui, 'SIGINT')))
      await ui.outputs((output) => output.includes('token='), 30_000)
      const browser = await startBrowser()
      onTestFinished(() => browser.close())
      const { page } = await visit(browser, /http\S+/.exec(ui.stdout().toString())![0])
      page.setDefaultTimeout(30_000)
      await page.getByRole('heading', { name: 'Cluster' }).waitFor()
      await page.goto(new URL('/groups/payroll', page.url()).href)
      await page.getByText('It has no offsets, or you may not see them.').first().waitFor()
      expect(await page.locator('body').textContent()).not.toMatch(/no committed|hasn't consumed/)
    },
  )
})
