import { type ChildProcess, type StdioOptions, spawn, spawnSync } from 'node:child_process'
import { closeSync, existsSync, openSync, readFileSync, readlinkSync } from 'node:fs'
import type { Socket } from 'node:net'
import tty from 'node:tty'
import { orNull } from '../base/or-null.ts'
import { isIgnoringHangUp } from './ending-signals.ts'
import { type Settings, withoutInherited } from './inherited-descriptors.ts'
import { dropLocalPreloads } from './node-options.ts'
import { isWindows } from './platform.ts'
import { lendTerminal } from './terminal-modes.ts'
import { timers } from './timers.ts'
import * as windows from './windows/identity.ts'

/** The only access to other processes of this machine. */
export interface Processes {
  /**
   * Starts a process that outlives this one and appends its output to a file. Resolves with its id.
   * It doesn't get the preloads in NODE_OPTIONS that depend on this process's directory.
   */
  startDetached(command: Detached): Promise<DetachedProcess>
  /**
   * Runs a command with the input and output of this process, and forwards signals to it. Rejects
   * if the command does not exist.
   */
  startForeground(command: Foreground): Promise<DetachedProcess>
  /**
   * Distinguishes a process from a later one with the same id. Null if there is no such process.
   */
  identity(pid: number): string | null
  /** Whether the process is suspended (SIGSTOP). Null if the machine does not tell. */
  isPaused(pid: number): boolean | null
  /**
   * Returns false if the process does not exist. On Windows, only a process that has called
   * `receiveSignals` can handle a signal or be paused, and delivery is asynchronous.
   */
  signal(pid: number, signal: NodeJS.Signals): boolean | Promise<boolean>
}

export interface Detached {
  readonly file: string
  readonly args: readonly string[]
  readonly outputFile: string
  readonly cwd: string
  /** Whether the new process keeps this one alive. */
  readonly keepAlive?: boolean
  /** Its standard input stays open until this process ends, and `send` writes to it. */
  readonly isAttached?: boolean
  /**
   * The new process's settings. It inherits one of the caller's descriptors only if these, its
   * arguments or the environment name that descriptor.
   */
  readonly settings?: Settings
}

export interface Foreground {
  readonly file: string
  readonly args: readonly string[]
  readonly env: { readonly [name: string]: string | undefined }
  /** Whether this is a user's program, which may leave the terminal's modes changed. */
  readonly borrowsTerminal?: boolean
  /** The descriptor of a file that replaces its standard input. */
  readonly input?: number
  /** Called when this process gets a signal that asks the command to stop. */
  readonly onStopSignal?: (signal: string) => void
}

export interface DetachedProcess {
  readonly pid: number
  /** Resolves if the process ends while this one still runs. */
  readonly ended: Promise<{ code: number | null; signal: string | null }>
  /** Resolves when an attached process calls `reportReady`, or ends. */
  readonly ready?: Promise<void>
  send(text: string): void
}

const posixProcesses: Processes = { startDetached, startForeground, identity, isPaused, signal }

const windowsProcesses: Processes = {
  startDetached,
  startForeground: startInConsole,
  identity: windows.identity,
  isPaused: windows.isPaused,
  signal: signalOverPipe,
}

export const systemProcesses = isWindows ? windowsProcesses : posixProcesses

/** Makes the signals of `Processes.signal` arrive as events of `process`, as they do on POSIX. */
export async function receiveSignals(): Promise<void> {
  if (isWindows) await (await import('./windows/signals.ts')).receiveSignals()
}

/** An `outputFile` that discards the output. */
export const nullDevice = isWindows ? '\\\\.\\nul' : '/dev/null'

function startDetached({
  file,
  args,
  outputFile,
  cwd,
  keepAlive = false,
  isAttached = false,
  settings,
}: Detached): Promise<DetachedProcess> {
  const { NODE_OPTIONS } = process.env
  const env = NODE_OPTIONS
    ? { ...process.env, NODE_OPTIONS: dropLocalPreloads(NODE_OPTIONS) }
    : undefined
  const output = openSync(outputFile, 'a', 0o600)
  try {
    const child = withoutInherited(
      isAttached ? ['pipe', output, output, 'pipe'] : ['ignore', output, output],
      { args, settings },
      (stdio) => spawn(file, args, { detached: true, windowsHide: true, cwd, env, stdio }),
    )
    if (!keepAlive) child.unref()
    if (!isAttached) return whenSpawned(child)
    holdOpen(child)
    const ready = whenClosed(child.stdio[3] as Socket)
    return whenSpawned(child).then((spawned) => ({ ...spawned, ready }))
  } finally {
    closeSync(output)
  }
}

const toStdio = ({ input }: Foreground): StdioOptions => [input ?? 'inherit', 'inherit', 'inherit']

const handedOn = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2'] as const

async function startForeground(command: Foreground): Promise<DetachedProcess> {
  const { file, args, env, borrowsTerminal = false, onStopSignal } = command
  const takeTerminalBack = borrowsTerminal ? lendTerminal(isInForeground) : () => {}
  const isAtTerminal = tty.isatty(0)
  // A shell sends SIGHUP to its job's whole process group, and a Node.js program wouldn't inherit
  // that it's ignored. So under `nohup`, a user's program gets a session of its own.
  const detached = borrowsTerminal && isIgnoringHangUp()
  const handOn = (name: NodeJS.Signals) => {
    if (!detached) child.kill(name)
    else if (child.pid !== undefined && (child.exitCode ?? child.signalCode) === null)
      orNull(() => process.kill(-child.pid!, name))
  }
  for (const name of handedOn) {
    if (detached && name === 'SIGHUP') continue
    // A terminal sends these signals to both processes. A second one would stop the command at
    // once.
    const isSentTwice = isAtTerminal && (name === 'SIGINT' || name === 'SIGQUIT')
    process.on(name, () => {
      if (!name.startsWith('SIGUSR')) onStopSignal?.(name)
      if (!isSentTwice) handOn(name)
    })
  }
  // Only now: a signal without a handler would end this process and leave the command running.
  const child = spawn(file, args, { env, detached, stdio: toStdio(command) }).once(
    'exit',
    takeTerminalBack,
  )
  return whenSpawned(child)
}

/** STATUS_CONTROL_C_EXIT, the exit code of a Windows program that doesn't handle Ctrl-C. */
const interruptedExitCode = 0xc000013a

/** Windows sends Ctrl-C and Ctrl-Break to every process of a console, so nothing is forwarded. */
async function startInConsole(command: Foreground): Promise<DetachedProcess> {
  const { resolveCommand } = await import('./windows/command-line.ts')
  const { file, args, windowsVerbatimArguments } = resolveCommand(command)
  for (const name of ['SIGINT', 'SIGBREAK'])
    process.on(name, () => command.onStopSignal?.('SIGINT'))
  const { env } = command
  const child = await whenSpawned(
    spawn(file, args, { env, stdio: toStdio(command), windowsVerbatimArguments }),
  )
  const ended = child.ended.then((end) =>
    end.code === interruptedExitCode ? { code: null, signal: 'SIGINT' } : end,
  )
  return { ...child, ended }
}

function whenSpawned(child: ChildProcess): Promise<DetachedProcess> {
  const ended = new Promise<{ code: number | null; signal: string | null }>((resolve) => {
    child.once('exit', (code, name) => resolve({ code, signal: name }))
  })
  return new Promise((resolve, reject) => {
    child.once('error', reject)
    const send = (text: string) => void child.stdin?.write(text)
    child.once('spawn', () => resolve({ pid: child.pid as number, ended, send }))
  })
}

function whenClosed(pipe: Socket): Promise<void> {
  return new Promise((resolve) => {
    pipe.on('error', () => {})
    pipe.once('close', () => resolve())
    pipe.unref().resume()
  })
}

/** If a child were garbage-collected, its standard input would be closed. */
const attached = new Set<ChildProcess>()

function holdOpen(child: ChildProcess): void {
  attached.add(child)
  child.once('exit', () => attached.delete(child))
  // A killed broker has closed its side.
  child.stdin!.on('error', () => {})
  ;(child.stdin as Socket).unref()
}

/** No other process can get the ID of a child until this one has seen its exit. */
export const isAttachedChild = (pid: number): boolean =>
  [...attached].some((child) => child.pid === pid)

/** `unknown`: a process has the id, but nothing tells whether it's the recorded one. */
export type Liveness = 'alive' | 'ended' | 'unknown'

export interface RecordedProcess {
  readonly pid: number
  readonly identity: string | null
}

export function checkProcess(
  { identity }: Pick<Processes, 'identity'>,
  recorded: RecordedProcess,
): Liveness {
  const now = identity(recorded.pid)
  if (now === null || recorded.identity === null) return 'ended'
  // Either side may have been unable to run `ps`.
  if (!recorded.identity.includes('@')) return 'unknown'
  if (now === recorded.identity) return 'alive'
  // On Windows, the recorded process would still hold its lock.
  return now.includes('@') || isWindows ? 'ended' : 'unknown'
}

/** Whether the recorded process may still run. That isn't enough to send it a signal. */
export const isAlive = (
  processes: Pick<Processes, 'identity'>,
  recorded: RecordedProcess,
): boolean => checkProcess(processes, recorded) !== 'ended'

/** Also true for a zombie. */
export function exists(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

/**
 * The id and the start time: in clock ticks since the start of the machine on Linux, otherwise in
 * milliseconds since the epoch. Only the id if the system doesn't tell.
 */
function identity(pid: number): string | null {
  if (!exists(pid)) return null
  const found = statOf(pid) ?? askPs(pid, identityMaxAgeMs)
  if (found === null) return exists(pid) ? `${pid}` : null
  return found.state === 'Z' ? null : `${pid}@${found.startTime}`
}

let isProcForeign: boolean | undefined

/**
 * Whether /proc, and so `ps`, numbers the processes as another PID namespace does. That happens in
 * a sandbox that keeps the outer /proc (pid_namespaces(7)).
 */
export function hasForeignProc(): boolean {
  isProcForeign ??= checkProc()
  return isProcForeign
}

function checkProc(): boolean {
  try {
    if (readlinkSync('/proc/self') !== String(process.pid)) return true
    // The two IDs may be equal by chance. This line has one for each namespace from that of /proc.
    return /^NSpid:\t\d+\t\d/m.test(readFileSync('/proc/self/status', 'latin1'))
  } catch {
    // The link leads nowhere if this process has no ID in that namespace.
    return existsSync('/proc/1') && !existsSync('/proc/self')
  }
}

/** The path from which a process was started, even if that is deleted. Null if it's unknown. */
export function findExecutable(pid: number): string | null {
  return orNull(() =>
    hasForeignProc() ? null : readlinkSync(`/proc/${pid}/exe`).replace(/ \(deleted\)$/, ''),
  )
}

/** The command line of a process. Null if the system doesn't tell. */
export function readArguments(pid: number): string[] | null {
  return orNull(() =>
    hasForeignProc() ? null : readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').slice(0, -1),
  )
}

/** Without a start time where that would take running `ps`. */
export const describeThisProcess = (): RecordedProcess => ({
  pid: process.pid,
  identity: canPollProcesses() ? systemProcesses.identity(process.pid) : String(process.pid),
})

interface PsAnswer {
  readonly state: string
  readonly isInForeground: boolean
  readonly startTime: number
}

const psAnswers = new Map<number, { answer: PsAnswer | null; askedAt: number }>()
/** No system reuses a process id within this time. */
const identityMaxAgeMs = 1000
const stateMaxAgeMs = 100

/** Null if `ps` doesn't tell. It's setuid on macOS, so sandboxes refuse to run it. */
function askPs(pid: number, maxAgeMs: number): PsAnswer | null {
  if (hasForeignProc()) return null
  const known = psAnswers.get(pid)
  if (known !== undefined && timers.monotonic() - known.askedAt < maxAgeMs) return known.answer
  const { stdout } = spawnSync('ps', ['-o', 'stat=', '-o', 'lstart=', '-p', String(pid)], {
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C', TZ: 'UTC' },
  })
  const [, state, flags = '', started] = /^\s*(\S)(\S*)\s+(.*\d)/.exec(stdout ?? '') ?? []
  const startTime = Date.parse(`${started} UTC`)
  const isKnown = state !== undefined && !Number.isNaN(startTime)
  const answer = isKnown ? { state, isInForeground: flags.includes('+'), startTime } : null
  psAnswers.set(pid, { answer, askedAt: timers.monotonic() })
  return answer
}

/** The start time from `ps` in milliseconds since the epoch. Null if `ps` does not tell. */
export const startOf = (pid: number): number | null =>
  askPs(pid, identityMaxAgeMs)?.startTime ?? null

function isPaused(pid: number): boolean | null {
  const found = statOf(pid) ?? (exists(pid) ? askPs(pid, stateMaxAgeMs) : null)
  return found && found.state === 'T'
}

/** False if another job has this process's terminal, and true if the system doesn't tell. */
export const isInForeground = (): boolean =>
  (statOf(process.pid) ?? askPs(process.pid, 0))?.isInForeground ?? true

/** Whether `Processes.isPaused` works without starting a program, so that a broker can poll it. */
export const canPollProcesses = (): boolean => isWindows || statOf(process.pid) !== null

interface ProcessStat {
  readonly state: string
  readonly group: number
  /** Also true without a controlling terminal. */
  readonly isInForeground: boolean
  readonly startTime: string
}

/** Null on systems without a /proc of their own. */
export function statOf(pid: number): ProcessStat | null {
  if (hasForeignProc()) return null
  try {
    // QEMU's user mode makes up a process's own file, with another start time than others read. It
    // leaves the main thread's alone (open_self_stat in linux-user/syscall.c).
    const thread = `/proc/${pid}/task/${pid}/stat`
    const path = pid === process.pid && existsSync(thread) ? thread : `/proc/${pid}/stat`
    // Idle brokers poll this, and Node reads UTF-8 without allocating a buffer.
    const stat = readFileSync(path, 'utf8')
    // The name is in brackets and may contain blanks. The start time is the 20th field after it.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    const [group, foregroundGroup] = [Number(fields[2]), Number(fields[5])]
    const isInForeground = foregroundGroup === -1 || foregroundGroup === group
    return { state: fields[0]!, group, isInForeground, startTime: fields[19]! }
  } catch {
    return null
  }
}

function signalOverPipe(pid: number, name: NodeJS.Signals): boolean | Promise<boolean> {
  if (name === 'SIGSTOP' && windows.isPaused(pid)) return true
  const exists = signal(pid, name === 'SIGKILL' ? name : 0)
  // A paused process can't read its pipe.
  windows.resume(pid)
  if (!exists || name === 'SIGKILL' || name === 'SIGCONT') return exists
  return import('./windows/signals.ts').then(async ({ deliver }) => {
    if (await deliver(pid, name)) return true
    // Like a process without a handler, one without a pipe is terminated.
    return signal(pid, name === 'SIGINT' || name === 'SIGTERM' ? name : 0)
  })
}

function signal(pid: number, name: NodeJS.Signals | 0): boolean {
  psAnswers.delete(pid)
  try {
    process.kill(pid, name)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false
    throw error
  }
}
