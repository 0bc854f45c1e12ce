import { parseJsonOrNull } from '../base/or-null.ts'
import type { Build } from './build.ts'
import type { ActiveFaults } from './faults/fault-notice.ts'
import type { Standing } from './recovery/quorum-order.ts'

/** A running broker, as it describes itself in its status file so that other processes find it. */
export interface BrokerProcess {
  readonly id: number
  readonly pid: number
  /** Tells this process from a later one with the same pid. */
  readonly identity: string | null
  readonly state: 'starting' | 'running' | 'stopping'
  readonly roles: readonly string[]
  readonly clusterId: string
  /** The path of the unix socket; empty if there is none. */
  readonly socket: string
  /** host:port of the first TCP listener; empty if there is none. */
  readonly address: string
  /** host:port of each TCP listener, by its name. Absent in files of earlier releases. */
  readonly addresses?: { readonly [listener: string]: string }
  /** The TCP listeners that authenticate their clients, by name. Absent in earlier releases. */
  readonly authenticating?: {
    readonly [listener: string]: { readonly protocol: string; readonly mechanisms: string[] }
  }
  /** Which tokens are accepted where a listener expects no issuer or no audience. */
  readonly tokenWarnings?: readonly string[]
  /** host:port of the controller's TCP listener. Absent if there is none. */
  readonly controllerAddress?: string
  /**
   * How often the broker has read `jackdaw.remote.file` again, and why it could not obey it. Absent
   * in files of earlier releases.
   */
  readonly remote?: { readonly reloads: number; readonly fault: string | null }
  /** Absent if the broker has no authorizer. */
  readonly authorizer?: { readonly superUsers: string[]; readonly allowsWithoutAcl: boolean }
  /** The IDs of the metadata quorum's voters. Absent in files of earlier releases. */
  readonly voters?: readonly number[]
  /** Present once the metadata quorum has had no leader for a second. */
  readonly standing?: Standing
  /** Present while an injected fault is active. Absent in files of earlier releases. */
  readonly faults?: ActiveFaults
  /** Whom a starting node waits for, if that takes a while and they aren't in its home. */
  readonly waiting?: string
  readonly dataDirectory: string
  /** All of `log.dirs`, with any override. Absent in files of earlier releases. */
  readonly logDirs?: readonly string[]
  /**
   * The directories that the broker can't outlive: the locked one with its metadata log, then that
   * of its cluster. Absent in files of earlier releases.
   */
  readonly directories?: readonly { readonly path: string; readonly inode: number | null }[]
  /** Only the lock on `dataDirectory` names this process, so the other fields are empty. */
  readonly hasNoStatusFile?: true
  readonly startedAt: number
  /** Absent in files of earlier releases. Null if the broker runs from the sources. */
  readonly build?: Build | null
  /** The path of its Node.js. Absent in files of earlier releases. */
  readonly executable?: string
  /** The path of this file. Absent in files of earlier releases. */
  readonly file?: string
  /** Whether the overrides file beside this one is this process's. Absent in earlier releases. */
  readonly hasOverridesFile?: true
  /** The registry port that a container's broker wants. A container has no overrides file to show it. */
  readonly containerRegistryPort?: number | undefined
  /** The process with which the broker ends. Absent if it outlives its starter. */
  readonly starter?: { readonly pid: number; readonly identity: string | null }
}

/**
 * A broker logs this every ten seconds while it opens many partitions. "jackdaw start" then goes on
 * waiting.
 */
export const openingPartitions = 'opening partitions'

/**
 * Where the system doesn't tell which processes are suspended, `jackdaw pause` writes the broker's
 * process id to this file. The broker removes it when it resumes.
 */
export const pauseMarkerPath = (statusFile: string): string =>
  statusFile.replace(/(\.json)?$/, '.paused')

/**
 * Before it stops a broker, `jackdaw reset` writes the broker's `startedAt` to this file, so that
 * the broker doesn't flush what is about to be deleted.
 */
export const discardMarkerPath = (statusFile: string): string =>
  statusFile.replace(/(\.json)?$/, '.discard')

export const formatStatus = (status: BrokerProcess): string => `${JSON.stringify(status)}\n`

/** Null: the file is incomplete, or something else. */
export function parseStatus(text: string): BrokerProcess | null {
  const status = parseJsonOrNull<BrokerProcess>(text)
  return typeof status?.pid === 'number' && typeof status.id === 'number' ? status : null
}
