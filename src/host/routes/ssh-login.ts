/**
 * One SSH login, which all streams of this process share through a control socket. It's replaced
 * when its connection dies: ssh's keep-alives end a master that we started, and a master that was
 * already running is left behind when it stops answering.
 */
import { closeSync, existsSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { deferred } from '../../base/deferred.ts'
import { getOrCreate } from '../../base/get-or-create.ts'
import { orNull } from '../../base/or-null.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { pause, systemClock } from '../clock.ts'
import { listHandledSignals } from '../ending-signals.ts'
import { isWindows } from '../platform.ts'
import { makeTemporaryFolder } from '../private-folder.ts'
import { RouteFailed } from './dial.ts'
import { readConfig, type SshConfig } from './ssh-config.ts'
import { type SshProcess, socketDirectoryBytesMax, startSsh, succeeds } from './ssh-process.ts'

export interface SshLogin {
  /** The options with which an `ssh -W` uses this login. */
  readonly options: readonly string[]
  /** Null if the master isn't ours, or if each stream has to log in. */
  readonly master: SshProcess | null
  /** The control socket, if the master is the user's. */
  readonly usersSocket?: string | undefined
  /** Whether it's a master that may have no keep-alives. */
  readonly isUnsupervised?: boolean
  /** When the first stream was opened since the server last sent anything. Streams reset it. */
  unansweredSince?: number | undefined
}

const connectTimeoutSeconds = 10
/** With ssh's default ServerAliveCountMax, a dead connection ends after 15 to 20 seconds. */
const keepAliveSeconds = 5
const deadAfterMs = 15_000
const noticeAfterMs = 5000
/** The limit for a login if nobody can answer a prompt. */
const unattendedTimeoutMs = 30_000
/** How long a failure stands. Repeating a rejected login could get the account locked. */
const failureKeptMs = { target: 1000, forbidden: 1000, hop: 1000, refused: 60_000 }
const pollMs = 10
const checkMasterMs = 1000

const supervisors = new Map<string, SshSupervisor>()

export function findSupervisor(destination: string): SshSupervisor {
  return getOrCreate(supervisors, destination, () => new SshSupervisor(destination))
}

let isStopping = false

class SshSupervisor {
  /** Receives a sentence when the login takes long or is lost. */
  warn: (text: string) => void = () => {}
  readonly #destination: string
  #login: Promise<SshLogin> | null = null
  #hasLoggedIn = false
  #avoidsUsersMaster = false

  constructor(destination: string) {
    this.#destination = destination
  }

  /** The login for a new stream. */
  async useLogin(): Promise<SshLogin> {
    const pending = this.#logIn()
    const login = await pending
    const now = systemClock.monotonic()
    login.unansweredSince ??= now
    if (!login.isUnsupervised || now - login.unansweredSince < deadAfterMs) return login
    if (this.#login === pending) {
      this.warn(`the shared login of ssh ${this.#destination} doesn't respond; logging in again`)
      this.#avoidsUsersMaster = true
      this.#login = null
    }
    return this.useLogin()
  }

  /**
   * Resolves when the login has succeeded or failed, or when a command has handled a signal and
   * needs to stop. Listening to any other signal would keep it from ending the process.
   */
  async waitForLogin(): Promise<void> {
    if (isStopping) return
    const signals = listHandledSignals()
    const stopped = deferred<void>()
    const stop = () => {
      isStopping = true
      stopped.resolve()
    }
    for (const name of signals) process.on(name, stop)
    await Promise.race([this.#logIn().catch(() => {}), stopped.promise])
    for (const name of signals) process.off(name, stop)
  }

  #logIn(): Promise<SshLogin> {
    if (this.#login !== null) return this.#login
    const forget = () => {
      this.#login = null
    }
    this.#login = this.#open()
    this.#login.then(
      ({ master }) => {
        this.#hasLoggedIn = true
        master?.child.once('exit', (code) => {
          forget()
          if (code === 255) this.warn(`ssh ${this.#destination} has lost its connection`)
        })
      },
      ({ fault = 'hop' }: RouteFailed) => setTimeout(forget, failureKeptMs[fault]).unref(),
    )
    return this.#login
  }

  async #open(): Promise<SshLogin> {
    // OpenSSH for Windows has no ControlMaster.
    const config = isWindows ? null : await readConfig(this.#destination)
    if (config?.get('controlmaster') === undefined) return { options: [], master: null }
    const { isSet } = config
    // With a count of 0, ssh disconnects instead of sending the first keep-alive.
    const addsKeepAlives = !config.setsKeepAlives && config.get('serveralivecountmax') !== '0'
    const keepAlive = addsKeepAlives ? ['-o', `ServerAliveInterval=${keepAliveSeconds}`] : []
    const options = ['-N', '-o', 'ClearAllForwardings=yes', ...keepAlive]
    // The limit would include the prompts of a jump host.
    if (!['connecttimeout', 'proxyjump', 'proxycommand'].some(isSet)) {
      options.push('-o', `ConnectTimeout=${connectTimeoutSeconds}`)
    }
    if (isSet('forkafterauthentication')) options.push('-o', 'ForkAfterAuthentication=no')
    if (isSet('controlpath') && !this.#avoidsUsersMaster) {
      const shared = {
        // A stream logs in by itself if the master has ended.
        options: ['-o', 'ControlMaster=no', ...keepAlive],
        master: null,
        usersSocket: config.get('controlpath'),
      }
      if (await this.#hasUsersMaster()) return { ...shared, isUnsupervised: !config.setsKeepAlives }
      // Without ControlPersist, the user's other sessions would join a master that ends with us.
      if (isSet('controlmaster') && isSet('controlpersist')) {
        await this.#startUsersMaster(options, config)
        return shared
      }
    }
    return this.#startOwnMaster(options, config)
  }

  #hasUsersMaster(): Promise<boolean> {
    return succeeds(startSsh(this.#destination, ['-O', 'check']))
  }

  /**
   * With ControlPersist, the ssh that gets the control socket moves to the background, and stays as
   * configured. One that loses it to another command would never expire, so it must stay our child.
   */
  async #startUsersMaster(options: string[], config: SshConfig): Promise<void> {
    // `auto` replaces a stale socket, where `yes` would stay in the foreground without one.
    const ssh = startSsh(this.#destination, [...options, '-o', 'ControlMaster=auto'])
    ssh.child.stdin.end()
    ssh.child.on('exit', () => ssh.child.stdout.destroy())
    const hasLost = () => ssh.readLog().includes('disabling multiplexing')
    let checkedAt = systemClock.monotonic()
    await this.#supervise(ssh, config, async () => {
      if (ssh.child.exitCode === 0 || hasLost()) return true
      // If the socket appeared just before ssh started, ssh has silently joined that master.
      if (systemClock.monotonic() - checkedAt < checkMasterMs) return false
      checkedAt = systemClock.monotonic()
      return this.#hasUsersMaster()
    })
    if (hasLost()) ssh.stop()
    else ssh.unref()
  }

  async #startOwnMaster(options: string[], config: SshConfig): Promise<SshLogin> {
    const directory = makeTemporaryFolder('jackdaw-ssh-', socketDirectoryBytesMax)
    const socket = join(directory, 's')
    const control = ['-S', socket.replaceAll('%', '%%')]
    const master = startSsh(
      this.#destination,
      [...options, ...control, '-o', 'ControlMaster=yes', '-o', 'ControlPersist=no'],
      { directory, survivesInterrupt: true },
    )
    // ssh creates the socket after the login, and has no other way to report success.
    await this.#supervise(master, config, () => existsSync(socket))
    master.unref()
    // Each stream listens to it.
    master.child.stderr.setMaxListeners(0)
    return { options: [...control, '-o', 'ControlMaster=no'], master }
  }

  /** Waits for the login, without a limit if someone may be answering a prompt. */
  async #supervise(
    ssh: SshProcess,
    config: SshConfig,
    isDone: () => boolean | Promise<boolean>,
  ): Promise<void> {
    const isAttended = !config.isSet('batchmode') && canPrompt()
    // The user's timeout applies to a jump host and then to the server.
    const usersMs = 2 * 1000 * (Number(config.get('connecttimeout')) || 0)
    const limitMs = isAttended ? Number.POSITIVE_INFINITY : Math.max(unattendedTimeoutMs, usersMs)
    const proxy = config.isSet('proxycommand') ? 'its ProxyCommand' : config.get('proxyjump')
    const route = proxy === undefined ? '' : ` through ${terminalText(proxy)}`
    // Without a proxy, ssh has a connect timeout, so a longer wait is at a prompt.
    let isNoticeDue = !isAttended || proxy !== undefined
    let hasEnded = false
    void succeeds(ssh).then(() => {
      hasEnded = true
    })
    const startedAt = systemClock.monotonic()
    while (!(await isDone())) {
      if (hasEnded && !(await isDone())) throw ssh.explainExit()
      const waitedMs = systemClock.monotonic() - startedAt
      if (isNoticeDue && waitedMs >= noticeAfterMs) {
        isNoticeDue = false
        this.warn(`waiting for ssh ${this.#destination} to log in${route}`)
      }
      if (waitedMs >= limitMs) {
        ssh.stop()
        const text = `ssh ${this.#destination} didn't log in${route} within ${limitMs / 1000} s; run "ssh -v ${this.#destination}" to see where it stops`
        // A command that has been working keeps trying.
        throw new RouteFailed(text, this.#hasLoggedIn ? 'hop' : 'refused')
      }
      await pause(systemClock, pollMs)
    }
  }
}

/** ssh prompts on the controlling terminal, even in a pipeline, or through SSH_ASKPASS. */
function canPrompt(): boolean {
  const { SSH_ASKPASS, SSH_ASKPASS_REQUIRE, DISPLAY, WAYLAND_DISPLAY } = process.env
  if (SSH_ASKPASS_REQUIRE === 'force') return true
  if (SSH_ASKPASS && SSH_ASKPASS_REQUIRE !== 'never' && (DISPLAY || WAYLAND_DISPLAY)) return true
  return orNull(() => closeSync(openSync('/dev/tty', 'r'))) !== null
}
