import { expect, test } from 'vitest'
import { examineBrokers } from '../../../src/cli/connect/reachability.ts'
import type { Node } from '../../../src/client/admin/cluster.ts'
import type { Cluster } from '../../../src/client/cluster.ts'

test('a broker that advertises no host fails without a connection, which would reach localhost', async () => {
  const cluster = { cache: { updateBrokers() {} } } as unknown as Cluster
  const [check] = await examineBrokers(cluster, [{ id: 1, host: '', port: 9092 } as Node], 1000)
  expect(check!.fault).toMatchObject({
    verdict: 'bad',
    text: 'broker 1 advertises :9092, which has no host',
  })
})
