/** Watching a cluster sends no request that fails again and again, and changes no diagnosis. */
import { expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Watch } from '../../../src/inspect/watch/watch.ts'
import { startBrokerProxy } from '../../support/broker-proxy.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'

const rounds = 4

test('a monitor asks once for what is denied, and never for the offsets of a share group', async () => {
  const session = newSession()
  onTestFinished(() => session.end())
  const reserve = 'acls --add --allow-principal User:other --operation All'
  const setUp =
    await session.sh(`jackdaw start --no-registry --override allow.everyone.if.no.acl.found=true \\
      --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer &&
    seq 3 | jackdaw produce orders &&
    jackdaw groups reset secret --topic orders --to-latest --execute &&
    share-groups --reset-offsets --group workers --topic orders --to-earliest --execute &&
    ${reserve} --group secret && ${reserve} --topic __consumer_offsets && ${reserve} --topic orders &&
    acls --add --allow-principal 'User:*' --operation Describe --topic orders`)
  expect(setUp.code, setUp.stderr).toBe(0)
  const { address } = (await session.status()).brokers[0]!
  const proxy = await startBrokerProxy([address])
  onTestFinished(proxy.close)
  const count = (api: string) => proxy.traffic.requests.filter((name) => name === api).length
  const expectNoRepeats = (monitor: string) => {
    const apis = ['OffsetFetch', 'DescribeGroups', 'ConsumerGroupDescribe', 'Fetch']
    expect(apis.map(count), monitor).toEqual([1, 1, 0, 1])
    expect(count('DescribeConfigs'), monitor).toBeLessThanOrEqual(1)
    proxy.traffic.requests.length = 0
  }

  const cluster = new Cluster({ bootstrap: parseBootstrap(proxy.addresses[0]!) })
  const watch = new Watch(cluster, { name: 'test' })
  try {
    await until(() => expect(watch.groupPasses).toBeGreaterThanOrEqual(rounds))
  } finally {
    watch.close()
    cluster.close()
  }
  expect(watch.view.groups.map(({ id, lag }) => [id, lag])).toEqual([
    ['secret', null],
    ['workers', 3n],
  ])
  expectNoRepeats('top and the web UI')

  const lag = session.start(`exec jackdaw lag --watch --interval 50ms -b ${proxy.addresses[0]}`)
  await until(() => expect(count('ListGroups')).toBeGreaterThanOrEqual(rounds))
  lag.child.kill('SIGINT')
  await lag.finished
  expectNoRepeats('lag --watch')
  expect((await session.sh('jackdaw why')).stdout).not.toMatch(/reject/)
})
