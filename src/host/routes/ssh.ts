/** Streams through the system's `ssh -W`, which opens no local port and uses the user's config. */
import { type ChildProcess, spawn } from 'node:child_process'
import { Duplex } from 'node:stream'
import { terminalText } from '../../base/terminal-text.ts'
import { isWindows } from '../platform.ts'
import { type Dial, formatTcpAddress, RouteFailed } from './dial.ts'

const running = new Set<ChildProcess>()
const stderrCharactersMax = 4096

process.on('exit', () => {
  for (const child of running) child.kill()
})

/**
 * A signal without a handler ends this process without an `exit` event, and an ssh that is still
 * connecting doesn't notice that its input has closed. So a shell waits for that on its behalf.
 * Handling the signals here instead would postpone Ctrl-C during a prompt, which blocks.
 */
function endWithThisProcess(child: ChildProcess): void {
  // Windows ends a process's children with it.
  if (isWindows || child.pid === undefined) return
  const script = 'read -r line || kill "$1"'
  const watcher = spawn('/bin/sh', ['-c', script, 'sh', String(child.pid)], {
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  watcher.on('error', () => {})
  child.on('exit', () => watcher.kill('SIGKILL'))
}

/** ssh doesn't report success, so the stream opens at once, and a failure ends it. */
export const dialOverSsh =
  (destination: string): Dial =>
  async (address) => {
    const target = formatTcpAddress(address)
    // At a lower log level, ssh wouldn't say why the server can't reach the target.
    const options = ['-o', 'LogLevel=INFO', '-W', target]
    const child = spawn('ssh', [...options, '--', destination], { windowsHide: true })
    running.add(child)
    endWithThisProcess(child)
    const stream = new Duplex({
      read: () => void child.stdout.resume(),
      // If ssh has ended, its exit explains more than the broken pipe does.
      write: (chunk, _, done) => void child.stdin.write(chunk, () => done()),
      final: (done) => void child.stdin.end(() => done()),
      destroy(error, done) {
        child.kill()
        for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy()
        done(error)
      },
    })
    let stderr = ''
    let hasData = false
    child.stdin.on('error', () => {})
    child.stderr.on('data', (chunk) => {
      stderr = (stderr + chunk).slice(-stderrCharactersMax)
    })
    child.stdout.on('data', (chunk) => {
      hasData = true
      if (!stream.push(chunk)) child.stdout.pause()
    })
    child.on('error', ({ code }: NodeJS.ErrnoException) => {
      const text = `ssh could not be started (${code}): is OpenSSH installed?`
      stream.destroy(new RouteFailed(text, 'refused'))
    })
    const end = () => {
      running.delete(child)
      if (hasData || child.exitCode === 0) stream.push(null)
      else stream.destroy(explainExit(stderr, destination, target))
    }
    child.on('close', end)
    // A ProxyCommand or a ControlPersist master can keep stderr open after ssh has ended.
    child.on('exit', () => setTimeout(() => child.stderr.destroy(), 200).unref())
    return stream
  }

function explainExit(stderr: string, destination: string, target: string): RouteFailed {
  const lines = stderr.split(/[\r\n]+/).filter((line) => line.trim() !== '')
  const text = terminalText(lines.at(-1)?.replace(/^ssh: /, '') ?? 'it ended without a reason')
  if (/open failed|[sS]tdio forwarding (request )?failed/.test(stderr)) {
    const reason = /open failed: (.*\S)/.exec(stderr)?.[1] ?? text
    return new RouteFailed(
      `ssh ${destination} can't reach ${target}: ${terminalText(reason)}`,
      'target',
    )
  }
  const isRefused = /Permission denied|Host key verification|authentication failures|Bad /.test(
    stderr,
  )
  return new RouteFailed(`ssh ${destination} failed: ${text}`, isRefused ? 'refused' : 'hop')
}
