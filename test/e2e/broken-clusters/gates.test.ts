/** No gate passes while the coordinator of the only group with a lag hasn't loaded yet. */
import { afterAll, beforeAll, describe, type TestContext, test } from 'vitest'
import { type ProxyOptions, startBrokerProxy } from '../../support/broker-proxy.ts'
import { runsAll } from '../../support/level.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'
import { openSite, type Site } from './site.ts'

const session = newSession()
let site: Site
beforeAll(async () => {
  site = await openSite({ isApache: process.env.JACKDAW_BROKER === 'apache' })
  await site.commit(site.names.NEAR, 'orders', 3n)
})
afterAll(() => site?.close().finally(session.end))

const limits = ['--max-lag 5', '--max-time-lag 1ms', '--until-lag 5']
const scopes = ['lag', 'lag --topic orders', 'consumer-groups --describe --all-groups', 'lag FAR']
/** The sample has each limit and each scope of all groups once. */
const gates = scopes.flatMap((scope, index) =>
  limits.filter((_, other) => runsAll || other === index).map((limit) => `${scope} ${limit}`),
)

async function start(line: string, options: ProxyOptions, { onTestFinished }: TestContext) {
  const proxy = await startBrokerProxy(site.addresses, options)
  onTestFinished(proxy.close)
  const named = line.replace(/FAR|NEAR/, (name) => site.names[name as 'FAR'])
  const { finished } = session.start(`exec jackdaw ${named} -b ${proxy.addresses[0]}`)
  return { proxy, finished }
}

describe.concurrent("the coordinator hasn't loaded yet", () => {
  test.for(gates)('%s fails if it never does', async (gate, context) => {
    const { finished } = await start(`${gate} --timeout 5000`, { loadingIndex: 1 }, context)
    const { code, stderr } = await finished
    context.expect(code, String(stderr)).toBe(gate.includes('--until-lag') ? 1 : 2)
    context.expect(String(stderr)).toMatch(/NOT_COORDINATOR/)
  })

  test.for(gates)('%s waits for it, and finds the lag', async (gate, context) => {
    const { proxy, finished } = await start(`${gate} --timeout 15000`, { loadingIndex: 1 }, context)
    await until(() => context.expect(proxy.traffic.refusals).toBeGreaterThan(1))
    proxy.repair()
    const { code, stderr } = await finished
    context
      .expect([code, String(stderr)])
      .toEqual([1, context.expect.stringContaining(site.names.FAR)])
  })
})

describe.concurrent('on a healthy cluster', () => {
  test.for(['lag --max-lag 6', 'lag --topic orders --until-lag 6'])(
    '%s passes without a warning',
    async (gate, context) => {
      const { code, stderr } = await (await start(gate, {}, context)).finished
      context.expect([code, String(stderr)]).toEqual([0, ''])
    },
  )

  test('a gate on a named group sends the same requests as a report', async (context) => {
    const listRequests = async (line: string) => {
      const { proxy, finished } = await start(line, {}, context)
      context.expect((await finished).code).toBe(0)
      return proxy.traffic.requests.filter((api) => /Group|Coordinator/.test(api)).sort()
    }
    const report = await listRequests('lag NEAR')
    context.expect(await listRequests('lag NEAR --max-lag 0')).toEqual(report)
    context.expect(await listRequests('lag NEAR --until-lag 0')).toEqual(report)
  })
})
