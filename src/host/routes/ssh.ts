/** Streams through the system's `ssh -W`, which opens no local port and uses the user's config. */
import { existsSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { Duplex } from 'node:stream'
import { terminalText } from '../../base/terminal-text.ts'
import { pollUntil, systemClock } from '../clock.ts'
import { makeTemporaryFolder } from '../private-folder.ts'
import { type Dial, formatTcpAddress, RouteFailed } from './dial.ts'
import { findSupervisor } from './ssh-login.ts'
import { type SshProcess, socketDirectoryBytesMax, startSsh } from './ssh-process.ts'

/** ssh doesn't report success, so the stream opens at once, and a failure ends it. */
export const dialOverSsh =
  (destination: string): Dial =>
  async (address) => {
    const target = formatTcpAddress(address)
    const login = await findSupervisor(destination).useLogin()
    const { options, master, usersSocket } = login
    const ssh = startSsh(destination, [...options, '-W', target])
    const stream = new SshStream(ssh)
    let hasData = false
    // Only the master hears why the server has refused a forward.
    let masterLog = ''
    const listen = (chunk: Buffer) => {
      if (!hasData) masterLog += chunk
    }
    master?.child.stderr.on('data', listen)
    ssh.child.stdout.on('data', (chunk) => {
      hasData = true
      login.unansweredSince = undefined
      if (!stream.push(chunk)) ssh.child.stdout.pause()
    })
    void ssh.ended.then(async () => {
      master?.child.stderr.off('data', listen)
      if (hasData || ssh.child.exitCode === 0) return void stream.push(null)
      const isOfTarget = /open failed|[sS]tdio forwarding (request )?failed/.test(ssh.readLog())
      if (!isOfTarget) return void stream.destroy(ssh.explainExit())
      login.unansweredSince = undefined
      if (usersSocket !== undefined && !ssh.readLog().includes('open failed')) {
        masterLog = await askUsersMaster(destination, usersSocket, target)
      }
      stream.destroy(explainForward(`${masterLog}\n${ssh.readLog()}`, destination, target))
    })
    return stream
  }

const askPolling = { timeoutMs: 3000, intervalMs: 10 }

/**
 * Returns a log with the server's reason for refusing a forward. The user's master only passes that
 * on to a client in proxy mode, which can't use -W. So this forwards a private socket once.
 */
async function askUsersMaster(destination: string, control: string, target: string) {
  const directory = makeTemporaryFolder('jackdaw-ssh-', socketDirectoryBytesMax)
  const socket = join(directory, 's')
  const proxyMode = ['-F', '/dev/null', '-S', control.replaceAll('%', '%%'), '-O', 'proxy']
  const ssh = startSsh(destination, [...proxyMode, '-N', '-L', `${socket}:${target}`], {
    directory,
  })
  const waitFor = (isDone: () => boolean) =>
    pollUntil(systemClock, () => isDone() || ssh.child.exitCode !== null, askPolling)
  await waitFor(() => existsSync(socket))
  const client = connect(socket).on('error', () => {})
  await waitFor(() => /open failed.*\n/s.test(ssh.readLog()))
  client.destroy()
  ssh.stop()
  return ssh.readLog()
}

/** It has the methods of a socket that an HTTP agent calls. */
class SshStream extends Duplex {
  readonly #ssh: SshProcess

  constructor(ssh: SshProcess) {
    super({
      read: () => void ssh.child.stdout.resume(),
      // If ssh has ended, its exit explains more than the broken pipe does.
      write: (chunk, _, done) => void ssh.child.stdin.write(chunk, () => done()),
      final: (done) => void ssh.child.stdin.end(() => done()),
      destroy(error, done) {
        const { child } = ssh
        child.kill()
        for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy()
        done(error)
      },
    })
    this.#ssh = ssh
  }

  unref(): void {
    this.#ssh.unref()
  }

  ref(): void {}
  setKeepAlive(): void {}
  setTimeout(): void {}
}

/** The log may also have the reasons of other streams that were opened at the same time. */
function explainForward(log: string, destination: string, target: string): RouteFailed {
  const reasons = [...new Set([...log.matchAll(/open failed: (.*\S)/g)].map(([, text]) => text!))]
  if (reasons.length > 0 && reasons.every((text) => text.includes('administratively prohibited'))) {
    return new RouteFailed(
      `ssh ${destination} can't reach ${target}: administratively prohibited; the server's AllowTcpForwarding and PermitOpen must allow it`,
      'forbidden',
    )
  }
  const reason = terminalText(reasons.join(', or ') || 'the server refused the forward')
  return new RouteFailed(`ssh ${destination} can't reach ${target}: ${reason}`, 'target')
}
