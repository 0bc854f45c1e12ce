/** Runs the system's `ssh`, ends it with this process, and explains its failures. */

import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { rmSync } from 'node:fs'
import type { Socket } from 'node:net'
import { terminalText } from '../../base/terminal-text.ts'
import { listEndingSignals } from '../ending-signals.ts'
import { isWindows } from '../platform.ts'
import { hasForeignProc } from '../processes.ts'
import { RouteFailed } from './dial.ts'

export interface SshProcess {
  readonly child: ChildProcessWithoutNullStreams
  /** Resolves when ssh has ended and its output has been read. */
  readonly ended: Promise<void>
  /** Explains an exit before the login was complete. */
  explainExit(): RouteFailed
  /** The end of its stderr. */
  readLog(): string
  /** Lets this process end while ssh is still running. */
  unref(): void
  /** Ends ssh and its proxy commands. */
  stop(): void
}

export interface SshOptions {
  /** Removed when ssh ends. */
  readonly directory?: string | undefined
  /** Ctrl-C reaches all processes of a terminal, but a consumer still has offsets to commit. */
  readonly survivesInterrupt?: boolean
}

/** A socket's path has at most 103 bytes on macOS, and ssh appends 17 while it creates it. */
export const socketDirectoryBytesMax = 80

const cleanUps = new Set<() => void>()
const logCharactersMax = 4096
/** A POSIX shell's exit code. */
const commandNotFound = 127

process.on('exit', () => {
  for (const cleanUp of cleanUps) cleanUp()
})

export function startSsh(
  destination: string,
  options: readonly string[],
  { directory, survivesInterrupt = false }: SshOptions = {},
): SshProcess {
  // At a lower log level, ssh wouldn't say why the server can't reach a target.
  const args = ['-o', 'LogLevel=INFO', ...options, '--', destination]
  // Windows ends a process's children with it.
  const watcher = isWindows ? null : startWatcher(directory)
  const child = watcher
    ? spawnWatched(args, watcher, survivesInterrupt)
    : spawn('ssh', args, { windowsHide: true })
  const cleanUp = () => {
    cleanUps.delete(cleanUp)
    // Only the watcher ends the children too. It must not act on the ID of a process that is gone.
    if (watcher !== null && child.exitCode === null && child.signalCode === null) {
      watcher.stdin!.destroy()
    } else {
      child.kill()
      watcher?.kill('SIGKILL')
    }
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true })
  }
  cleanUps.add(cleanUp)
  let log = ''
  let startFailure: RouteFailed | undefined
  child.stdin.on('error', () => {})
  child.stderr.on('data', (chunk) => {
    log = (log + chunk).slice(-logCharactersMax)
  })
  const failToStart = (code: string | undefined) => {
    const text = `ssh could not be started (${code}): is OpenSSH installed?`
    startFailure = new RouteFailed(text, 'refused')
    cleanUp()
  }
  child.on('error', ({ code }: NodeJS.ErrnoException) => failToStart(code))
  child.on('exit', (code) => {
    if (code === commandNotFound) failToStart('ENOENT')
    cleanUp()
    // A ProxyCommand or a ControlPersist master can keep stderr open after ssh has ended.
    setTimeout(() => child.stderr.destroy(), 200).unref()
  })
  return {
    child,
    ended: new Promise((resolve) => child.on('close', () => resolve())),
    explainExit: () => startFailure ?? explainLog(log, destination),
    readLog: () => log,
    stop: cleanUp,
    unref() {
      child.unref()
      for (const pipe of [child.stdin, child.stdout, child.stderr]) (pipe as Socket).unref()
    },
  }
}

export async function succeeds({ child, ended }: SshProcess): Promise<boolean> {
  child.stdout.resume()
  await ended
  return child.exitCode === 0
}

/**
 * A signal without a handler ends this process without an `exit` event, and an ssh that is still
 * connecting doesn't notice that its input has closed. So a shell waits for that on its behalf.
 * Handling the signals here instead would postpone Ctrl-C during a prompt, which blocks. The ssh of
 * a ProxyJump would outlive its parent for the same reason.
 */
function startWatcher(directory = ''): ChildProcess {
  const children = hasForeignProc() ? ':' : 'cat "/proc/$1/task/$1/children" || pgrep -P "$1"'
  const script = `trap "" HUP INT QUIT TERM
tree() { echo "$1"; for c in $(${children}); do tree "$c"; done; }
read -r pid; read -r line; [ -z "$pid" ] || kill $(tree "$pid"); [ -z "$1" ] || rm -rf "$1"`
  const watcher = spawn('/bin/sh', ['-c', script, 'sh', directory], {
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  watcher.on('error', () => {}).unref()
  ;(watcher.stdin as Socket).unref()
  return watcher
}

/** The child reports its own ID before it becomes ssh, so it's watched whenever we die. */
function spawnWatched(args: readonly string[], watcher: ChildProcess, survivesInterrupt: boolean) {
  const ignored = [
    ...(survivesInterrupt ? ['INT'] : []),
    ...(listEndingSignals().includes('SIGHUP') ? [] : ['HUP']),
  ]
  const script = `${ignored.map((name) => `trap "" ${name}; `).join('')}echo $$ >&3; exec ssh "$@" 3>&-`
  return spawn('/bin/sh', ['-c', script, 'ssh', ...args], {
    stdio: ['pipe', 'pipe', 'pipe', watcher.stdin],
  }) as ChildProcessWithoutNullStreams
}

function explainLog(log: string, destination: string): RouteFailed {
  const lines = log.split(/[\r\n]+/).filter((line) => line.trim() !== '')
  const text = terminalText(lines.at(-1)?.replace(/^ssh: /, '') ?? 'it ended without a reason')
  const isRefused = /Permission denied|Host key verification|authentication failures|Bad /.test(log)
  return new RouteFailed(`ssh ${destination} failed: ${text}`, isRefused ? 'refused' : 'hop')
}
