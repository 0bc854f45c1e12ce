/** A broker stops responding, or comes back, while a command is running. */
import { afterAll, beforeAll, test } from 'vitest'
import { startBrokerProxy } from '../../support/broker-proxy.ts'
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
