/**
 * The brokers of a home: which exist, which run, and how to stop them. Each is a process that
 * outlives its starter.
 */

import { hostAndPort } from '../broker/network/listener-addresses.ts'
import { type BrokerProcess, parseStatus } from '../broker/status-file.ts'
import { type Clock, pollUntil } from '../host/clock.ts'
import type { Disk } from '../host/disk.ts'
import { isSameFile } from '../host/files.ts'
import type { Ports } from '../host/ports.ts'
import { isAlive, type Processes } from '../host/processes.ts'
import type { Random } from '../host/random.ts'
import { type Home, statusFilePath, supervisorPath } from './home.ts'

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

/** The pause between two checks of another process. */
export const pollMs = 2
const stopTimeoutMs = 60_000

/** The brokers of this home, by id. */
export function brokerIds({ disk }: Pick<ClusterHost, 'disk'>, home: Pick<Home, 'root'>): number[] {
  if (disk.stat(home.root) === null) return []
  return disk
    .list(home.root)
    .flatMap(({ name }) => /^broker-(\d+)\.properties$/.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b)
}

export function statusOf(host: ClusterHost, home: Home): BrokerStatus[] {
  return brokerIds(host, home).map((id) => {
    const brokerProcess = runningProcess(host, home, id)
    const isPaused = brokerProcess !== null && host.processes.isPaused(brokerProcess.pid) === true
    return { id, state: isPaused ? 'paused' : (brokerProcess?.state ?? 'stopped'), brokerProcess }
  })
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

/** The status file of a running broker. The file of a killed broker is ignored. */
export function runningProcess(host: ClusterHost, home: Home, id: number): BrokerProcess | null {
  const path = statusFilePath(home, id)
  const text = textOf(host, path)
  const brokerProcess = text === null ? null : parseStatus(text)
  return brokerProcess !== null &&
    lives(host, brokerProcess) &&
    !isCopied(host, path, brokerProcess)
    ? brokerProcess
    : null
}

/** The home was copied while its broker ran. That broker serves the other home. */
const isCopied = (
  { disk }: Pick<ClusterHost, 'disk'>,
  path: string,
  { file }: BrokerProcess,
): boolean =>
  file !== undefined && file !== path && disk.stat(file) !== null && !isSameFile(file, path)

const lives = ({ processes }: ClusterHost, brokerProcess: BrokerProcess): boolean =>
  isAlive(processes, brokerProcess)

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
 * run.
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
  const reached = await Promise.all(running.map(({ pid }) => host.processes.signal(pid, signal)))
  const stopping = running.filter((_, index) => reached[index])
  // A paused process gets the signal only after it continues.
  for (const { pid } of stopping) await host.processes.signal(pid, 'SIGCONT')
  let left = stopping
  const haveEnded = () => {
    left = left.filter((brokerProcess) => lives(host, brokerProcess))
    return left.length === 0
  }
  if (!(await pollUntil(host.clock, haveEnded, { timeoutMs: stopTimeoutMs, intervalMs: pollMs })))
    throw new ClusterError(stillThere(left))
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
    'Run "jackdaw kill --hard" to force it.'
  )
}
