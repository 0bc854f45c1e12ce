/**
 * The brokers of a home: which exist, which run, and how to stop them. Each is a process that
 * outlives its starter.
 */

import { dirname } from 'node:path'
import { hostAndPort } from '../broker/network/listener-addresses.ts'
import { type BrokerProcess, parseStatus, pauseMarkerPath } from '../broker/status-file.ts'
import { type Clock, pollUntil } from '../host/clock.ts'
import type { Disk } from '../host/disk.ts'
import { isSameFile } from '../host/files.ts'
import type { Ports } from '../host/ports.ts'
import { isAlive, type Processes } from '../host/processes.ts'
import type { Random } from '../host/random.ts'
import { isSocketMissing } from '../host/socket-files.ts'
import { isConnectingDenied } from '../host/unix-sockets.ts'
import {
  checkBroker,
  findByLock,
  findEvidence,
  hasRefused,
  isConfirmed,
  isDisplaced,
  probeBroker,
} from './broker-identity.ts'
import { dataPath, type Home, parseBrokerFileName, statusFilePath, supervisorPath } from './home.ts'
import { awaitPreviousBrokers, listNotedBrokers } from './previous-brokers.ts'

export interface ClusterHost {
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  readonly processes: Processes
  readonly ports: Ports
}

export interface BrokerStatus {
  readonly id: number
  readonly state: 'running' | 'starting' | 'stopping' | 'stopped' | 'paused'
  /** The status file of the broker. Null if it does not run. */
  readonly brokerProcess: BrokerProcess | null
}

export type { BrokerProcess }

/** An error that the user can correct. The message says how. */
export class ClusterError extends Error {
  override name = 'ClusterError'
}

/** With at most nine brokers, their ports and sockets are easy to tell apart. */
export const brokersMax = 9
/** The protocol has 32 bits for an ID, and negative ones mean "no broker". */
export const brokerIdMax = 2 ** 31 - 1

/** The pause between two checks of another process. It adds at most 2% to a longer wait. */
export const nextPollMs = (waitedMs: number): number => Math.min(25, Math.max(2, waitedMs / 50))
const stopTimeoutMs = 60_000
/** A broker looks for its run files every second. */
const restoreTimeoutMs = 5000
const restorePollMs = 20

/** The brokers of this home, by id. */
export function brokerIds({ disk }: Pick<ClusterHost, 'disk'>, home: Pick<Home, 'root'>): number[] {
  if (disk.stat(home.root) === null) return []
  return disk
    .list(home.root)
    .flatMap(({ name }) => parseBrokerFileName(name) ?? [])
    .sort((a, b) => a - b)
}

export function statusOf(host: ClusterHost, home: Home): BrokerStatus[] {
  return brokerIds(host, home).map((id) => {
    const brokerProcess = runningProcess(host, home, id)
    const isPaused = brokerProcess !== null && isBrokerPaused(host, home, brokerProcess)
    return { id, state: isPaused ? 'paused' : (brokerProcess?.state ?? 'stopped'), brokerProcess }
  })
}

export const areAllStopped = (host: ClusterHost, home: Home): boolean =>
  statusOf(host, home).every(({ state }) => state === 'stopped')

/** Makes `statusOf` and the other checks find the brokers that only their sockets reveal. */
export async function probeBrokers(host: ClusterHost, home: Home): Promise<void> {
  const recorded = brokerIds(host, home).flatMap((id) => readStatus(host, home, id) ?? [])
  await Promise.all(recorded.map((broker) => probeBroker(host, broker)))
}

/**
 * Like `statusOf`, but gives brokers time to restore a deleted status file or socket. Throws if
 * this process may not use their sockets.
 */
export async function settledStatusOf(host: ClusterHost, home: Home): Promise<BrokerStatus[]> {
  await probeBrokers(host, home)
  let brokers: BrokerStatus[] = []
  const isSettled = () => {
    brokers = statusOf(host, home)
    return !brokers.some(lacksRunFiles)
  }
  await pollUntil(host.clock, isSettled, { timeoutMs: restoreTimeoutMs, intervalMs: restorePollMs })
  const running = brokers.find(({ state }) => state === 'running')?.brokerProcess
  if (running && (await isConnectingDenied(running.socket))) {
    throw new ClusterError(
      `the cluster in ${home.root} is running, but this system doesn't permit Unix sockets\n` +
        `Connect with --bootstrap-server ${running.address}, or use a temporary cluster with "jackdaw run -- COMMAND".`,
    )
  }
  return brokers
}

function lacksRunFiles({ state, brokerProcess }: BrokerStatus): boolean {
  if (brokerProcess === null || state === 'paused') return false
  const { hasNoStatusFile = false, socket } = brokerProcess
  return hasNoStatusFile || (state === 'running' && Boolean(socket) && isSocketMissing(socket))
}

export function isBrokerPaused(host: ClusterHost, home: Home, { id, pid }: BrokerProcess): boolean {
  const marker = pauseMarkerPath(statusFilePath(home, id))
  return host.processes.isPaused(pid) ?? Number(textOf(host, marker)) === pid
}

/** Compose files give unrelated clusters the same ID, so a broker's address must match too. */
export function isHomeOf(
  host: ClusterHost,
  home: Home,
  { clusterId, nodes }: { clusterId: string | null; nodes: { host: string; port: number }[] },
): boolean {
  return statusOf(host, home).some(({ brokerProcess }) => {
    if (brokerProcess?.clusterId !== clusterId) return false
    const { socket, address, addresses } = brokerProcess
    const known = [address, ...Object.values(addresses ?? {})]
    return nodes.some((node) => node.host === socket || known.includes(hostAndPort(node)))
  })
}

/** The brokers that answer: neither starting nor paused. */
export function answeringBrokers(host: ClusterHost, home: Home): BrokerProcess[] {
  return statusOf(host, home).flatMap(({ state, brokerProcess }) =>
    state === 'running' && brokerProcess !== null ? brokerProcess : [],
  )
}

/**
 * The status file of a running broker, or else what its lock tells. Ignores the file of a killed
 * broker, and one that came with a copy or a backup.
 */
export function runningProcess(host: ClusterHost, home: Home, id: number): BrokerProcess | null {
  const path = statusFilePath(home, id)
  const recorded = readStatus(host, home, id)
  const isServing =
    recorded !== null && checkBroker(host, recorded) !== 'ended' && !isDisplaced(recorded)
  if (isServing && !isCopied(host, path, recorded)) return recorded
  const holder = findByLock(id, dataPath(home, id))
  if (holder === null || (holder.pid === recorded?.pid && hasRefused(recorded))) return null
  // A symbolic link in the copy may lead to the log directory of the original.
  const isOriginals = (other: BrokerProcess) =>
    other.pid === holder.pid && other.identity === holder.identity && isCopied(host, path, other)
  const isRecorded = isServing && holder.pid === recorded.pid
  return isRecorded || listNotedBrokers(home).some(isOriginals) ? null : holder
}

/** The status file as it is, whether its broker runs or not. */
export function readStatus(host: ClusterHost, home: Home, id: number): BrokerProcess | null {
  const text = textOf(host, statusFilePath(home, id))
  return text === null ? null : parseStatus(text)
}

/** The home was copied while its broker ran. That broker serves the other home. */
function isCopied({ disk }: ClusterHost, path: string, { file }: BrokerProcess): boolean {
  if (file === undefined || file === path) return false
  return disk.stat(dirname(dirname(file))) !== null && !isSameFile(dirname(file), dirname(path))
}

/** Returns false if the broker has ended. Never signals a process that may be another program. */
export async function signalBroker(
  host: ClusterHost,
  broker: BrokerProcess,
  ...signals: NodeJS.Signals[]
): Promise<boolean> {
  const { id, pid } = broker
  const evidence = isConfirmed(host, broker) ? 'lasting' : await findEvidence(host, broker)
  if (evidence === 'foreign') {
    throw new ClusterError(
      `broker ${id} was started in another container or sandbox, so it was left alone\n` +
        'Repeat the command there.',
    )
  }
  if (evidence === null || (evidence === 'active' && signals.includes('SIGSTOP'))) {
    if (checkBroker(host, broker) === 'ended') return false
    const problem =
      evidence === null
        ? `can't confirm that process ${pid} is broker ${id}`
        : `nothing here could confirm that process ${pid} is broker ${id} once it's paused`
    const commands = signals.map((signal) => `kill -${signal.slice('SIG'.length)} ${pid}`)
    throw new ClusterError(
      `${problem}, so it was left alone\n` +
        `Repeat the command in a shell that can run ps, or check the process and run "${commands.join('; ')}".`,
    )
  }
  const reached = []
  for (const signal of signals) reached.push(await host.processes.signal(pid, signal))
  return reached[0]!
}

/** Null if the file does not exist. It may disappear at any time. */
function textOf({ disk }: ClusterHost, path: string): string | null {
  // Creating the error would take most of the time of a poll.
  if (disk.stat(path) === null) return null
  try {
    return Buffer.from(disk.readFile(path)).toString()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null
    throw error
  }
}

export type StopSignal = 'SIGTERM' | 'SIGKILL'

/**
 * Resolves with the ids of the stopped brokers when they have ended. Ignores brokers that do not
 * run. It finds the brokers before it returns, so the caller may delete the home meanwhile.
 */
export async function stopBrokers(
  host: ClusterHost,
  home: Home,
  ids: readonly number[],
  signal: StopSignal = 'SIGTERM',
): Promise<number[]> {
  // Otherwise the supervisor would take the end for a crash.
  for (const id of ids) leaveAlone(host, home, id)
  const running = ids.flatMap((id) => runningProcess(host, home, id) ?? [])
  // A paused process gets the signal only after it continues.
  const reached = await Promise.all(
    running.map((broker) => signalBroker(host, broker, signal, 'SIGCONT')),
  )
  const stopping = running.filter((_, index) => reached[index])
  for (const { id } of stopping) host.disk.remove(pauseMarkerPath(statusFilePath(home, id)))
  let left = stopping
  const isLeft = (broker: BrokerProcess) => {
    const liveness = checkBroker(host, broker)
    // Without `ps`, a zombie looks like any process, but it has given up its files.
    if (liveness === 'unknown') return runningProcess(host, home, broker.id)?.pid === broker.pid
    return liveness === 'alive'
  }
  const haveEnded = () => {
    left = left.filter(isLeft)
    return left.length === 0
  }
  if (
    !(await pollUntil(host.clock, haveEnded, { timeoutMs: stopTimeoutMs, intervalMs: nextPollMs }))
  )
    throw new ClusterError(stillThere(left))
  await awaitPreviousBrokers(host, home, ids)
  return stopping.map(({ id }) => id)
}

/** No supervisor starts this broker again. */
export function leaveAlone({ disk }: ClusterHost, home: Home, id: number): void {
  disk.remove(supervisorPath(home, id))
}

/** Whether a running supervisor restarts the broker after a crash. */
export function isSupervised(host: ClusterHost, home: Home, id: number): boolean {
  const [pid, identity] = textOf(host, supervisorPath(home, id))?.trim().split(' ') ?? []
  return identity !== undefined && isAlive(host.processes, { pid: Number(pid), identity })
}

function stillThere(brokerProcesses: readonly BrokerProcess[]): string {
  const names = brokerProcesses.map(({ id, pid }) => `broker ${id} (process ${pid})`).join(', ')
  return (
    `${names} did not stop within ${stopTimeoutMs / 1000} s\n` +
    `Run "jackdaw kill --hard ${brokerProcesses.map(({ id }) => id).join(' ')}" to force it.`
  )
}
