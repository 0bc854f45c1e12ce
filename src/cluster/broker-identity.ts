/**
 * Tells whether a process is still the broker that a file names. The lock on its log directory
 * decides, and the process table only where the lock doesn't tell.
 */
import type { BrokerProcess } from '../broker/status-file.ts'
import { type Clock, pollUntil } from '../host/clock.ts'
import { findInode, findLockHolder, type LockHolder } from '../host/lock-holder.ts'
import { checkProcess, type Liveness, type Processes } from '../host/processes.ts'

interface Host {
  readonly clock: Clock
  readonly processes: Processes
}

/** More than two renewals of the lock. */
const renewalWaitMs = 2500
const renewalPollMs = 50

const findHolder = ({ directories, dataDirectory }: BrokerProcess): LockHolder | null =>
  findLockHolder(directories?.[0]?.path ?? dataDirectory ?? '')

function findOwnLock(broker: BrokerProcess): LockHolder | null {
  const holder = findHolder(broker)
  return holder?.identity === broker.identity ? holder : null
}

export function checkBroker(
  { processes }: Pick<Host, 'processes'>,
  broker: BrokerProcess,
): Liveness {
  const holder = findHolder(broker)
  if (holder?.identity === broker.identity) return holder.liveness
  const liveness = checkProcess(processes, broker)
  const hasSuccessor = holder !== null && holder.pid !== broker.pid && !isDisplaced(broker)
  return liveness === 'unknown' && hasSuccessor ? 'ended' : liveness
}

/** Its directory was deleted, moved or replaced. It exits as soon as it gets to run. */
export const isDisplaced = ({ directories = [] }: BrokerProcess): boolean =>
  directories.some(({ path, inode }) => findInode(path) !== inode)

/** Apache Kafka may hold the lock of a killed broker, so the process table must not object. */
export const isConfirmed = (host: Pick<Host, 'processes'>, broker: BrokerProcess): boolean =>
  checkBroker(host, broker) === 'alive' && checkProcess(host.processes, broker) !== 'ended'

/** Confirms a broker without the kernel's lock or a start time: only it renews its `.lock`. */
export async function isRenewing({ clock }: Host, broker: BrokerProcess): Promise<boolean> {
  const before = findOwnLock(broker)?.text
  if (before === undefined) return false
  const hasChanged = () => (findOwnLock(broker)?.text ?? before) !== before
  return pollUntil(clock, hasChanged, { timeoutMs: renewalWaitMs, intervalMs: renewalPollMs })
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
