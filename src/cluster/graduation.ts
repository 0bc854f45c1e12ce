/**
 * The record in a cluster directory that its cluster is migrating or has migrated to other nodes
 * (docs/concepts/graduation.md). It only holds the user's choices; progress is read from the
 * cluster itself.
 */

import { hostAndPort } from '../broker/network/listener-addresses.ts'
import { removeFiles, removeIfEmpty } from '../host/files.ts'
import { brokerIds, ClusterError, type ClusterHost } from './brokers.ts'
import {
  graduationNotePath,
  graduationPath,
  type Home,
  listGraduationFiles,
  ownerOnly,
} from './home.ts'

export interface NodeListener {
  readonly name: string
  readonly host: string
  readonly port: number
}

/** A node outside of the home, with its listeners as others reach them. */
export interface OtherNode {
  readonly id: number
  /** The user's properties file, and the completed one with which the node starts. */
  readonly file: string
  readonly readyFile: string
  /** Of the user's file. */
  readonly digest: string
  /** Null if the node is no broker. */
  readonly forClients: NodeListener | null
  readonly forBrokers: NodeListener | null
  /** Null if the node is no controller. */
  readonly controller: NodeListener | null
  /**
   * The authorizer's configs in the completed file, because a running node doesn't report them.
   * Absent in notes of earlier releases.
   */
  readonly authorizerConfigs?: { readonly [name: string]: string }
}

export interface Graduation {
  readonly clusterId: string
  readonly nodes: readonly OtherNode[]
  /** By broker of the home, the listeners that it opens for the other nodes. */
  readonly opened: { readonly [id: number]: readonly NodeListener[] }
  readonly interBrokerListener: string
  /**
   * By local broker, the `--override`s that protect records or restrict access. A restart would
   * drop them. Absent in notes of earlier releases.
   */
  readonly overrides?: { readonly [id: number]: { readonly [name: string]: string } }
  /** Whether the cluster ends up on the other nodes, or in the home. */
  readonly target: 'away' | 'home'
  /** Whether the target is the place from which the cluster came. */
  readonly isTurnedBack: boolean
  /** `agreed`: the user has agreed to the last step. `gone`: the home has no part any more. */
  readonly phase: 'moving' | 'agreed' | 'gone'
  /** Whether the nodes know each other by a certificate. */
  readonly hasTls: boolean
  /** The limit of each broker for copies, in bytes per second. */
  readonly throttle: number | null
  /** The least number of replicas of each partition afterwards. */
  readonly replicationFactor: number | null
  /** By topic id, how many replicas its partitions had before they got those of the move. */
  readonly copies: { readonly [topicId: string]: number }
}

type DiskHost = Pick<ClusterHost, 'disk'>

/** Null if the cluster is in its home and does not move. */
export function readGraduation({ disk }: DiskHost, home: Home): Graduation | null {
  const path = graduationNotePath(home)
  if (disk.stat(path) === null) return null
  try {
    return JSON.parse(Buffer.from(disk.readFile(path)).toString())
  } catch (error) {
    throw error instanceof SyntaxError ? new ClusterError(`${path} is corrupt`) : error
  }
}

export function writeGraduation({ disk }: DiskHost, home: Home, graduation: Graduation): void {
  const text = `${JSON.stringify(graduation, null, 2)}\n`
  disk.replaceFile(graduationNotePath(home), Buffer.from(text), ownerOnly)
}

export function removeGraduation({ disk }: DiskHost, home: Home): void {
  removeFiles(disk, listGraduationFiles(home, brokerIds({ disk }, home)))
  removeIfEmpty(graduationPath(home))
}

/** The bootstrap servers of the other nodes. */
export const addressesOf = ({ nodes }: Graduation): string =>
  nodes
    .flatMap(({ forClients }) => forClients ?? [])
    .map(hostAndPort)
    .join(',')

/** Where the cluster is, and what the user can do. */
export function graduationNote(graduation: Graduation, home: Home): string {
  const addresses = addressesOf(graduation)
  if (graduation.phase === 'gone') {
    return (
      `the cluster of ${home.root} now runs on ${addresses}: add --bootstrap-server ` +
      `${addresses}. Run "jackdaw graduate --from" to migrate it back, or "jackdaw reset" to ` +
      'start a new one'
    )
  }
  const way = graduation.target === 'away' ? 'to' : 'back from'
  const back = graduation.isTurnedBack ? '' : ', or "jackdaw graduate --back" to roll back'
  return `the cluster is migrating ${way} ${addresses}: run "jackdaw graduate" to resume${back}`
}

/** The brokers of such a home would wait in vain for their quorum. */
export function assertNotGone(host: DiskHost, home: Home): void {
  const graduation = readGraduation(host, home)
  if (graduation?.phase === 'gone') throw new ClusterError(graduationNote(graduation, home))
}

/** For work that needs all brokers of the cluster in the home. */
export function assertNotMoving(host: DiskHost, home: Home): void {
  const graduation = readGraduation(host, home)
  if (graduation !== null) throw new ClusterError(graduationNote(graduation, home))
}
