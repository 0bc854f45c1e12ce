/** A reset names the partitions that it leaves out, and a gate keeps the sample that passed. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { previewReset } from '../../../src/operations/groups/reset.ts'
import { startBrokerProxy } from '../../support/broker-proxy.ts'
import { newSession } from '../session.ts'

const session = newSession()
const sentence = 'orders-1 and orders-2 are left out, because billing has no commit there.'
let address: string
beforeAll(async () => {
  const { code, stderr } = await session.sh(`jackdaw start --no-registry &&
    jackdaw topics create orders -p 3 && for p in 0 1 2; do seq 9 | jackdaw produce orders -p $p; done &&
    jackdaw groups reset billing --topic orders:0 --to-offset 7 --execute`)
  expect(code, stderr).toBe(0)
  address = (await session.status()).brokers[0]!.address
})
afterAll(() => session.end())

test.each([
  ['a named topic leaves nothing out', 'jackdaw groups reset billing --topic orders:0 --to-latest'],
  [
    'a script for Kafka stays as it is',
    'consumer-groups --bootstrap-server @ --reset-offsets --group billing --all-topics --to-latest --dry-run',
  ],
])('%s', async (_, line) => {
  const { code, stderr } = await session.sh(line.replace('@', address))
  expect([code, stderr]).toEqual([0, expect.not.stringContaining('left out')])
})

test('the preview of top and the web UI names them, and has no remedy for a shift', async () => {
  const cluster = new Cluster({ bootstrap: parseBootstrap(address) })
  onTestFinished(() => cluster.close())
  const latest = await previewReset(cluster, { group: 'billing', target: { to: 'latest' } })
  expect(latest.problems).toEqual([sentence, expect.stringContaining('Choose a topic')])
  const shift = await previewReset(cluster, { group: 'billing', target: { to: 'shift', by: 1n } })
  expect(shift.problems).toEqual([sentence])
})

test('a pipe gets them on stderr, and the suggested option resets the rest', async () => {
  const reset = 'jackdaw groups reset billing --to-latest --execute'
  const { code, stdout, stderr } = await session.sh(reset)
  expect([code, stdout.trim().split('\n').length]).toEqual([0, 2])
  expect(stderr).toContain(sentence)
  expect((await session.sh('jackdaw lag billing --max-lag 0')).code).toBe(1)
  await session.sh(`${reset} ${/"(--topic .*)"/.exec(stderr)![1]}`)
  expect((await session.sh('jackdaw lag billing --max-lag 0')).code).toBe(0)
})

test('--until-lag confirms the list without a second sample', async () => {
  const proxy = await startBrokerProxy([address])
  onTestFinished(proxy.close)
  const { code, stdout } = await session.sh(`jackdaw lag --until-lag 99 -b ${proxy.addresses[0]}`)
  const count = (api: string) => proxy.traffic.requests.filter((name) => name === api).length
  expect([code, count('ListGroups'), count('OffsetFetch')]).toEqual([0, 2, 1])
  expect(stdout).not.toContain('/s')
})
