/** A user's program together with every process that it starts. */
import {
  type ChildProcess,
  type ChildProcessWithoutNullStreams,
  type SpawnOptionsWithoutStdio,
  spawn,
  spawnSync,
} from 'node:child_process'
import { randomUUID } from 'node:crypto'
import type { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { readText } from './lock-mark.ts'
import { isWindows } from './platform.ts'
import { hasForeignProc, statOf, systemProcesses } from './processes.ts'
import { namesIn } from './user.ts'
import { resolveCommand } from './windows/command-line.ts'
import { systemProgram } from './windows/profile.ts'

/** Windows can only kill another program. */
export const canSignalServices = !isWindows

export interface ServiceCommand {
  /** A program and its arguments, or a command line for the shell. */
  readonly command: readonly string[] | string
  readonly env: { readonly [name: string]: string | undefined }
  onLine(line: string, stream: 'out' | 'err'): void
}

export interface ProcessCommand {
  readonly words: readonly string[]
  /** Its working directory, if the system tells. Otherwise this process's. */
  readonly directory: string
}

/**
 * Descendants inherit this variable. It identifies those that have left the process group, such as
 * an application that Gradle's daemon has started.
 */
const markerName = 'JACKDAW_DRILL_PROCESS'

const running = new Set<ServiceProcess>()
process.on('exit', () => {
  for (const service of running) service.signal('SIGKILL')
})

export class ServiceProcess {
  /** How the first process ended: its exit code or a signal. Null while it runs. */
  exit: number | string | null = null
  /** Resolves when the first process has ended and its output has been read. */
  readonly closed: Promise<void>
  readonly #child: ChildProcess
  readonly #marker: string
  readonly #watchdog: ChildProcess | null
  #members: number[] = []

  /** Rejects if the program can't be started. */
  static start({ command, env, onLine }: ServiceCommand): Promise<ServiceProcess> {
    const id = randomUUID()
    const options = { env: { ...env, [markerName]: id }, detached: !isWindows, windowsHide: true }
    const child =
      typeof command === 'string'
        ? spawn(command, { ...options, shell: true })
        : spawnProgram(command, options)
    return new Promise((resolve, reject) => {
      child.on('error', reject)
      child.once('spawn', () => {
        // Some services stop at the end of their input, so only a shell command gets it.
        if (typeof command === 'string') child.stdin.end()
        createInterface(child.stdout).on('line', (line) => onLine(line, 'out'))
        createInterface(child.stderr).on('line', (line) => onLine(line, 'err'))
        resolve(new ServiceProcess(child, `${markerName}=${id}`))
      })
    })
  }

  private constructor(child: ChildProcess, marker: string) {
    this.#child = child
    this.#marker = marker
    this.#watchdog = isWindows ? null : startWatchdog(child.pid!)
    this.closed = new Promise((resolve) => child.once('close', () => resolve()))
    child.once('exit', (code, signal) => {
      this.exit = code ?? signal
    })
    running.add(this)
  }

  /** Finds the descendants again. Returns whether any process is left. */
  scan(): boolean {
    this.#members = isWindows ? [] : findMarked(this.#marker)
    return this.exit === null || this.#members.length > 0
  }

  /** The command lines of the processes that the last `scan` found. */
  listCommands(): ProcessCommand[] {
    return this.#members.map(readCommand)
  }

  /** Reaches the process group, and the other descendants that the last `scan` found. */
  signal(signal: 'SIGTERM' | 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    const pid = this.#child.pid!
    if (isWindows) {
      if (this.exit !== null || signal === 'SIGSTOP' || signal === 'SIGCONT') return
      const args = ['/pid', `${pid}`, '/t', '/f']
      const { status } = spawnSync(systemProgram('taskkill.exe'), args, { windowsHide: true })
      // Callers wait for the exit, and taskkill can fail. Under Wine 8, it rejects /t.
      if (status !== 0) this.#child.kill('SIGKILL')
      return
    }
    send(-pid, signal)
    // Many programs skip their orderly shutdown at a second SIGTERM.
    for (const member of this.#members) if (findGroup(member) !== pid) send(member, signal)
    if (signal === 'SIGKILL' && this.scan())
      for (const member of this.#members) send(member, signal)
  }

  /** Call it once `scan` finds nothing. */
  release(): void {
    running.delete(this)
    this.#watchdog?.kill('SIGKILL')
    const { stdin, stdout, stderr } = this.#child
    stdin!.destroy()
    // A daemon that was running before may have inherited them.
    for (const stream of [stdout, stderr]) if (!stream!.destroyed) (stream as Socket).unref()
  }
}

function spawnProgram(
  [file, ...args]: readonly string[],
  options: SpawnOptionsWithoutStdio & Pick<ServiceCommand, 'env'>,
): ChildProcessWithoutNullStreams {
  if (!isWindows) return spawn(file!, args, options)
  const { windowsVerbatimArguments, ...line } = resolveCommand({
    file: file!,
    args,
    env: options.env,
  })
  return spawn(line.file, line.args, { ...options, windowsVerbatimArguments })
}

/** Kills the process group if this process is killed, which closes the watchdog's input. */
function startWatchdog(group: number): ChildProcess {
  const script = `read line; kill -s KILL -- -${group}`
  return spawn('/bin/sh', ['-c', script], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  }).on('error', () => {})
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    void systemProcesses.signal(pid, signal)
  } catch (error) {
    // macOS reports a group of zombies this way.
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') throw error
  }
}

/** The living processes that were started with this environment variable. */
function findMarked(marker: string): number[] {
  if (process.platform !== 'linux') {
    const lines = runPs(['-axEww', '-o', 'pid=,command=']).split('\n')
    return lines.filter((line) => line.includes(marker)).map((line) => Number.parseInt(line, 10))
  }
  if (hasForeignProc()) return []
  return namesIn('/proc')
    .filter((name) => /^\d+$/.test(name) && readProcessFile(name, 'environ').includes(marker))
    .map(Number)
}

const readCommand = (pid: number): ProcessCommand =>
  process.platform === 'linux'
    ? { words: readProcessFile(`${pid}`, 'cmdline').split('\0'), directory: `/proc/${pid}/cwd` }
    : { words: runPs(['-ww', '-o', 'command=', '-p', `${pid}`]).split(/\s+/), directory: '.' }

const findGroup = (pid: number): number =>
  statOf(pid)?.group ?? Number(runPs(['-o', 'pgid=', '-p', `${pid}`]))

const runPs = (args: readonly string[]): string =>
  spawnSync('ps', args, { encoding: 'latin1', maxBuffer: 1 << 28 }).stdout ?? ''

/** Empty if the process has ended, or belongs to another user. */
function readProcessFile(pid: string, name: string): string {
  return readText(`/proc/${pid}/${name}`)
}
