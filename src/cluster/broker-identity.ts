/**
 * Tells whether a process is still the broker that a file names. The lock on its log directory
 * decides, and the process table only where the lock doesn't tell. Where neither can see the
 * broker, as in a sandbox or an emulator, its socket has the last word.
 *
 * The holder of the lock is confirmed by its start time (from /proc on Linux, and from `ps` on
 * macOS if that can run), and on Windows by a file that it locks. A /proc of another PID namespace
 * counts as missing, and a lock from an earlier boot as dead. A connection to the socket, or a
 * renewal of `.lock`, also confirms a process ID if `.lock` was written in the same PID namespace.
 */
import { dirname } from 'node:path'
import type { BrokerProcess } from '../broker/status-file.ts'
import { type Clock, pollUntil, systemClock } from '../host/clock.ts'
import { isListening } from '../host/listener-probe.ts'
import { findInode, findLockHolder, type LockFile, readLockFile } from '../host/lock-holder.ts'
import { isWrittenHere, patienceMs } from '../host/lock-mark.ts'
import {
  checkProcess,
  exists,
  isAttachedChild,
  type Liveness,
  type Processes,
} from '../host/processes.ts'
import { isExempt } from '../host/unix-sockets.ts'

interface Host {
  readonly clock: Clock
  readonly processes: Processes
}

/** More than two renewals of the lock. */
const renewalWaitMs = 2500
const renewalPollMs = 50

/** What `probeBroker` has learned, for the checks that can't wait for a connection. */
const answerTimes = new Map<string, number>()
const refusals = new Set<string>()
const identify = ({ pid, startedAt }: BrokerProcess): string => `${pid} ${startedAt}`

export const findDirectory = ({ directories, dataDirectory }: BrokerProcess): string =>
  directories?.[0]?.path ?? dataDirectory ?? ''

function findOwnLock(broker: BrokerProcess): LockFile | null {
  const lock = readLockFile(findDirectory(broker))
  return lock?.mark.identity === broker.identity ? lock : null
}

export function checkBroker(host: Pick<Host, 'processes'>, broker: BrokerProcess): Liveness {
  if (hasRefused(broker)) return 'ended'
  const liveness = checkRecords(host, broker)
  const answeredAt = answerTimes.get(identify(broker))
  if (liveness !== 'ended' || answeredAt === undefined) return liveness
  // Like a holder in another container, it lives for as long as it renews its lock.
  const lock = findOwnLock(broker)
  const isSilent = !lock || systemClock.now() - Math.max(answeredAt, lock.renewedAt) > patienceMs
  return isSilent ? 'ended' : 'unknown'
}

function checkRecords({ processes }: Pick<Host, 'processes'>, broker: BrokerProcess): Liveness {
  const holder = findLockHolder(findDirectory(broker))
  if (holder?.identity === broker.identity) return holder.liveness
  const liveness = checkProcess(processes, broker)
  const hasSuccessor = holder !== null && holder.pid !== broker.pid && !isDisplaced(broker)
  return liveness === 'unknown' && hasSuccessor ? 'ended' : liveness
}

/** Tries the socket of a broker that the lock and the process table don't show to be alive. */
export async function probeBroker(host: Host, broker: BrokerProcess): Promise<void> {
  const liveness = checkRecords(host, broker)
  if (liveness === 'alive' || !broker.socket) return
  if (findOwnLock(broker)?.mark.hasFileLock !== false) return
  // The other threads of a zombie keep its socket open for a moment.
  if (exists(broker.pid) && host.processes.identity(broker.pid) === null) return
  const answers = await isListening(broker.socket)
  if (answers && liveness === 'ended') answerTimes.set(identify(broker), systemClock.now())
  // Until a broker runs, the socket may be its predecessor's.
  if (answers === false && broker.state === 'running') refusals.add(identify(broker))
}

/** Whether `probeBroker` has found the broker's socket without a listener. */
export const hasRefused = (broker: BrokerProcess): boolean => refusals.has(identify(broker))

/** Its directory was deleted, moved or replaced. It exits as soon as it gets to run. */
export const isDisplaced = ({ directories = [] }: BrokerProcess): boolean =>
  directories.some(({ path, inode }) => findInode(path) !== inode)

/** Apache Kafka may hold the lock of a killed broker, so the process table must not object. */
export const isConfirmed = (host: Pick<Host, 'processes'>, broker: BrokerProcess): boolean =>
  checkBroker(host, broker) === 'alive' && checkProcess(host.processes, broker) !== 'ended'

/**
 * The evidence that the broker's process ID is still the broker's:
 *
 * - `lasting`: it can be found again while the broker is suspended.
 * - `active`: the broker has to run to provide it.
 * - `foreign`: none, because the ID may be one of another container or sandbox.
 */
export async function findEvidence(
  host: Host,
  broker: BrokerProcess,
): Promise<'lasting' | 'active' | 'foreign' | null> {
  if (isConfirmed(host, broker)) return 'lasting'
  if (checkBroker(host, broker) === 'ended') return null
  if (isAttachedChild(broker.pid)) return 'lasting'
  const lock = findOwnLock(broker)
  if (lock === null) return null
  if (!isWrittenHere(lock.mark) || !exists(broker.pid)) return 'foreign'
  if (broker.socket && (await isListening(broker.socket))) {
    // A suspended broker can't complete the handshake of a loopback port.
    return isExempt(dirname(broker.socket)) ? 'active' : 'lasting'
  }
  const hasChanged = () => (findOwnLock(broker) ?? lock).text !== lock.text
  const limits = { timeoutMs: renewalWaitMs, intervalMs: renewalPollMs }
  return (await pollUntil(host.clock, hasChanged, limits)) ? 'active' : null
}

/** What the lock on its log directory tells about a broker that has no status file. */
export function findByLock(id: number, dataDirectory: string): BrokerProcess | null {
  const holder = findLockHolder(dataDirectory)
  if (holder === null || holder.liveness === 'ended' || holder.pid === process.pid) return null
  return {
    id,
    pid: holder.pid,
    identity: holder.identity,
    dataDirectory,
    hasNoStatusFile: true,
    state: 'starting',
    roles: [],
    clusterId: '',
    socket: '',
    address: '',
    startedAt: 0,
  }
}
