/** Streams through the system's `ssh -W`, which opens no local port and uses the user's config. */
import { Duplex } from 'node:stream'
import { terminalText } from '../../base/terminal-text.ts'
import { type Dial, formatTcpAddress, RouteFailed } from './dial.ts'
import { logIn } from './ssh-login.ts'
import { type SshProcess, startSsh } from './ssh-process.ts'

/** ssh doesn't report success, so the stream opens at once, and a failure ends it. */
export const dialOverSsh =
  (destination: string): Dial =>
  async (address) => {
    const target = formatTcpAddress(address)
    const { options, master } = await logIn(destination)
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
      if (!stream.push(chunk)) ssh.child.stdout.pause()
    })
    void ssh.ended.then(() => {
      master?.child.stderr.off('data', listen)
      if (hasData || ssh.child.exitCode === 0) return void stream.push(null)
      const log = `${masterLog}\n${ssh.readLog()}`
      const isOfTarget = /open failed|[sS]tdio forwarding (request )?failed/.test(ssh.readLog())
      stream.destroy(isOfTarget ? explainForward(log, destination, target) : ssh.explainExit())
    })
    return stream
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
      'refused',
    )
  }
  const reason = terminalText(reasons.join(', or ') || 'the server refused the forward')
  return new RouteFailed(`ssh ${destination} can't reach ${target}: ${reason}`, 'target')
}
