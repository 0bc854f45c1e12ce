/** Serves the schemas of a cluster over HTTP. */

import { describeCluster } from '../../client/admin/cluster.ts'
import type { Cluster } from '../../client/cluster.ts'
import { serveHandedHttp } from '../../host/http.ts'
import { inUrl, isEverywhere } from '../../host/http-hosts.ts'
import { listenOn } from '../../host/listen-on.ts'
import { ownAddresses } from '../../host/machine-facts.ts'
import { systemRandom } from '../../host/random.ts'
import { uuidText } from '../../schemas/guid.ts'
import type { RegistryResponse } from '../core/request.ts'
import type { Callers } from './callers.ts'
import { registryHandler, startRegistryServer } from './http-server.ts'
import type { IdMemory } from './id-memory.ts'
import { groupId, Leadership } from './leadership.ts'
import { LiveRegistry, type LiveRequest } from './live-registry.ts'
import { SchemaTopic } from './schema-topic.ts'

export interface ServeOptions {
  readonly address: string
  /** The first one that is free. 0 stands for any. */
  readonly ports: readonly number[]
  readonly readOnly: boolean
  /** Returns the refusal for a request that isn't served. By default, all are. */
  readonly admit?: (request: LiveRequest) => Promise<RegistryResponse | null>
  readonly warn: (text: string) => void
}

export interface ServedRegistry {
  readonly url: string
  end(): Promise<void>
}

export async function serveRegistry(
  cluster: Cluster,
  { address, ports, readOnly, admit, warn }: ServeOptions,
): Promise<ServedRegistry> {
  const { topic, liveAt } = await readSchemas(cluster, warn)
  if (!readOnly) await topic.check()
  let live: LiveRegistry
  const server = await listenOn({ address, ports }, (port) =>
    startRegistryServer({
      ...{ address, port, ...serverOptions(warn) },
      respond: async (request) => (await admit?.(request)) ?? live.respond(request),
    }),
  )
  const host = ['0.0.0.0', '::'].includes(address) ? '127.0.0.1' : inUrl(address)
  const leadership = readOnly ? null : leadershipOf(cluster, { host, port: server.port })
  live = liveAt(leadership)
  return {
    url: `http://${host}:${server.port}`,
    async end() {
      server.close()
      await leadership?.leave()
    },
  }
}

export interface HandedOptions {
  readonly address: string
  readonly port: number
  readonly memory: IdMemory
  readonly callers: Callers
  /** A certificate and its key in PEM, for HTTPS. */
  readonly identity: string | null
}

/**
 * Answers the connections that a broker hands over from its port. `ended` resolves when the broker
 * stops.
 */
export async function serveHandedRegistry(
  cluster: Cluster,
  { address, port, memory, callers, identity }: HandedOptions,
  warn: (text: string) => void,
): Promise<Pick<ServedRegistry, 'end'> & { readonly ended: Promise<void> }> {
  const { liveAt } = await readSchemas(cluster, warn, memory)
  const leadership = leadershipOf(cluster, { host: addressForOthers(address), port })
  const live = liveAt(leadership, callers)
  const handle = registryHandler({
    ...{ address, port, ...serverOptions(warn) },
    respond: (request) => live.respond(request),
  })
  return { ended: serveHandedHttp(handle, identity).ended, end: () => leadership.leave() }
}

async function readSchemas(
  cluster: Cluster,
  warn: (text: string) => void,
  memory: IdMemory | null = null,
) {
  const { clusterId } = await describeCluster(cluster)
  const topic = new SchemaTopic(cluster, warn, memory)
  await topic.readToEnd()
  const identity = { kafkaClusterId: clusterId ?? '', groupId }
  const liveAt = (leadership: Leadership | null, callers: Callers | null = null) =>
    new LiveRegistry(cluster, { topic, leadership, identity, callers })
  return { topic, liveAt }
}

/** Under this address, the other registries of the cluster pass changes on. */
function addressForOthers(address: string): string {
  if (!isEverywhere(address)) return inUrl(address)
  return ownAddresses()?.find((each) => /^(?!127\.)[\d.]+$/.test(each)) ?? '127.0.0.1'
}

const leadershipOf = (cluster: Cluster, { host, port }: { host: string; port: number }) =>
  new Leadership(cluster, { version: 1, host, port, master_eligibility: true, scheme: 'http' })

const serverOptions = (warn: (text: string) => void) => ({
  newRequestId: () => uuidText(systemRandom.bytes(16)),
  onError: (error: unknown) =>
    warn(error instanceof Error ? (error.stack ?? error.message) : `${error}`),
})
