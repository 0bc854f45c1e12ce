/**
 * The configurations of the metadata quorum: its voters and their addresses. The nodes of a local
 * cluster use unix sockets, other ones TCP.
 */
import type { Disk } from '../../host/disk.ts'
import type { Address } from '../../host/net.ts'
import type { Properties } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { NodeAddress } from '../quorum/node-addresses.ts'
import { own } from './jackdaw-configs.ts'
import type { Settings } from './settings.ts'

export const controllerListener = 'CONTROLLER'

/** Only the last `{id}` counts, because the name of a directory may contain one too. */
const placeholder = /\{id\}(?!.*\{id\})/s

/** The unix socket of a node's controller listener; null if the quorum uses TCP. */
export function controllerSocket(properties: Properties, nodeId: number): string | null {
  const pattern = own(properties, 'jackdaw.controller.socket')
  return pattern === null ? null : pattern.replace(placeholder, String(nodeId))
}

/** The node's part in the quorum. The voters in the metadata log override these. */
export interface QuorumConfig {
  /** The ids of the static voters, ascending. Empty: only this node. */
  readonly voterIds: readonly number[]
  /** What to do with a log directory that names no voters. */
  readonly fresh: 'static' | 'standalone' | 'join'
  /** Whether `Founding` has to decide that instead, if the node has no metadata. */
  readonly mayFound: boolean
  /**
   * Nodes that know the leader. Negative ids stand for `controller.quorum.bootstrap.servers`, whose
   * ids are unknown.
   */
  readonly bootstrapIds: readonly number[]
  readonly listenerName: string
  readonly isController: boolean
  readonly isBroker: boolean
  readonly isLocal: boolean
}

export function quorumConfig(
  properties: Properties,
  settings: Settings,
  { nodeId, endpoints }: { nodeId: number; endpoints: readonly { host: string; port: number }[] },
): QuorumConfig {
  const local = own(properties, 'jackdaw.voters').map(Number)
  const ids = local.length > 0 ? local : [...remoteVoters(settings).keys()]
  const peers = own(properties, 'jackdaw.peers').map(Number)
  const servers = bootstrapServers(settings)
  const roles = settings.get('process.roles')
  const isController = roles.includes('controller')
  const hasOtherPeers = peers.some((id) => id !== nodeId)
  const hasOthers =
    hasOtherPeers ||
    ids.length > 0 ||
    servers.some(
      ({ host, port }) => !endpoints.some((own) => own.host === host && own.port === port),
    )
  const isNamed = ids.includes(nodeId)
  const isStatic = isNamed || (peers.length === 0 && servers.length === 0)
  const fresh = isStatic ? 'static' : hasOthers || !isController ? 'join' : 'standalone'
  return {
    voterIds: ids.sort((a, b) => a - b),
    fresh,
    mayFound: isController && servers.length > 0 && ids.length === 0 && !hasOtherPeers,
    bootstrapIds: [...new Set([...ids, ...peers]), ...servers.map((_, index) => idOf(index))],
    listenerName: settings.get('controller.listener.names')?.[0] ?? controllerListener,
    isController,
    isBroker: roles.includes('broker'),
    isLocal: peers.length > 0,
  }
}

/** The id of a bootstrap server, as in Kafka's own clients. */
const idOf = (index: number): number => -2 - index
const indexOf = (id: number): number => -2 - id

/**
 * The unix socket of a node of this local cluster. For any other node, the address that the quorum
 * knows for it (`known`).
 */
export function voterAddress(
  properties: Properties,
  settings: Settings,
  { id, known, disk }: { id: number; known: NodeAddress | null; disk: Pick<Disk, 'stat'> },
): Address | null {
  if (id < 0) return bootstrapServers(settings)[indexOf(id)] ?? null
  const path = controllerSocket(properties, id)
  // `jackdaw.peers` lacks the brokers that were added after the start of this one.
  const file = own(properties, 'jackdaw.peer.file')?.replace(placeholder, String(id))
  if (path !== null && (file === undefined || disk.stat(file) !== null)) return { path }
  return known ?? remoteVoters(settings).get(id) ?? null
}

/** `controller.quorum.bootstrap.servers`: host:port, separated by commas. */
export const bootstrapServers = (settings: Settings): NodeAddress[] =>
  parseBootstrapServers(settings.get('controller.quorum.bootstrap.servers') ?? [])

export function parseBootstrapServers(values: readonly string[]): NodeAddress[] {
  return values.map((text) => {
    const match = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(text)
    if (match === null) {
      throw new KafkaError(
        'INVALID_CONFIG',
        `controller.quorum.bootstrap.servers: ${text} is not host:port`,
      )
    }
    return { host: match[1] ?? match[2] ?? '', port: Number(match[3]) }
  })
}

/** `controller.quorum.voters`: id@host:port, separated by commas. */
export function remoteVoters(settings: Settings): Map<number, NodeAddress> {
  const voters = new Map<number, NodeAddress>()
  for (const text of settings.get('controller.quorum.voters') ?? []) {
    const match = /^(\d+)@(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(text)
    if (match === null) {
      throw new KafkaError(
        'INVALID_CONFIG',
        `controller.quorum.voters: ${text} is not id@host:port`,
      )
    }
    voters.set(Number(match[1]), { host: match[2] ?? match[3] ?? '', port: Number(match[4]) })
  }
  return voters
}
