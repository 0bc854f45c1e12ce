/** Answers all HTTP requests of a simulated command with the cluster's real schema registry. */
import { vi } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { HttpClient, HttpFailure } from '../../../src/host/http-client.ts'
import { groupId, Leadership } from '../../../src/registry/server/leadership.ts'
import { LiveRegistry } from '../../../src/registry/server/live-registry.ts'
import { SchemaTopic } from '../../../src/registry/server/schema-topic.ts'
import { SeededRandom } from '../../sim/random.ts'
import { clusterId } from '../../sim/world/broker.ts'
import { Machine } from '../../sim/world/machine.ts'
import type { SimulatedCluster } from './cluster.ts'

export const registryUrl = 'http://registry.invalid'

export function serveRegistry(simulated: SimulatedCluster): void {
  if (vi.isMockFunction(HttpClient.prototype.send)) return
  let live: LiveRegistry | undefined
  vi.spyOn(HttpClient.prototype, 'send').mockImplementation(async ({ method, path, body = '' }) => {
    const { client, isRegistryDown } = simulated
    if (isRegistryDown) throw new HttpFailure(registryUrl, new Error('connect ECONNREFUSED'), false)
    live ??= openRegistry(simulated)
    const sender = { contentType: 'application/json', login: null, ownerToken: null }
    // A forwarded request is never forwarded again.
    const response = await live.respond({ method, path, body, ...sender, isForwarded: true })
    await new Promise<void>((resolve) => client.after(0, resolve))
    const { status, body: text } = response
    return { url: registryUrl, status, headers: {}, text }
  })
}

function openRegistry({ time, net, bootstrap }: SimulatedCluster): LiveRegistry {
  const clock = new Machine('registry', time)
  const host = { clock, net: net.of(clock), random: new SeededRandom(1) }
  const cluster = new Cluster({ bootstrap: parseBootstrap(bootstrap), host })
  const own = { version: 1, host: clock.name, port: 8081, scheme: 'http' } as const
  return new LiveRegistry(cluster, {
    topic: new SchemaTopic(cluster, () => {}),
    leadership: new Leadership(cluster, { ...own, master_eligibility: true }),
    identity: { kafkaClusterId: clusterId, groupId },
  })
}
