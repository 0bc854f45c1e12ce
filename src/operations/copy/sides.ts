import { listTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { ConnectOptions } from '../../inspect/connect-options.ts'

export type Side = {
  readonly cluster: Cluster
  /** For messages. */
  readonly name: string
  readonly isLocal: boolean
  readonly clusterId: string
  /** Who the cluster takes this client for, such as `User:ann`. Null if only the broker knows. */
  readonly principal: string | null
  readonly brokerCount: number
  /** The options that lead a suggested command to this cluster. */
  readonly connect: ConnectOptions
}

export type Sides = { readonly source: Side; readonly target: Side }

/** Compose files and tutorials give unrelated clusters the same ID, but topic IDs are random. */
export async function isSameCluster({ source, target }: Sides): Promise<boolean> {
  if (source.clusterId !== target.clusterId) return false
  const [ours, theirs] = await Promise.all([listTopics(source.cluster), listTopics(target.cluster)])
  const ids = new Map(theirs.map(({ name, topicId }) => [name, topicId]))
  if (ours.some(({ name, topicId }) => ids.get(name) === topicId)) return true
  const listAddresses = ({ cluster }: Side) =>
    [...cluster.cache.brokers.values()].map(({ host, port }) => `${host}:${port}`)
  return listAddresses(source).some((address) => listAddresses(target).includes(address))
}
