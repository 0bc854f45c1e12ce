/** One SSH login, which all streams of this process share through a control socket. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { deferred } from '../../base/deferred.ts'
import { pause, systemClock } from '../clock.ts'
import { isWindows } from '../platform.ts'
import { makeTemporaryFolder } from '../private-folder.ts'
import type { RouteFailed } from './dial.ts'
import { type SshProcess, startSsh } from './ssh-process.ts'

export interface SshLogin {
  /** The options with which an `ssh -W` uses this login. */
  readonly options: readonly string[]
  /** Null if the master isn't ours, or if each stream has to log in. */
  readonly master: SshProcess | null
}

const logins = new Map<string, Promise<SshLogin>>()

/** How long a failure stands. Repeating a rejected login could get the account locked. */
const failureKeptMs = { target: 1000, hop: 1000, refused: 60_000 }
const connectTimeoutSeconds = 10
/** A socket's path has at most 103 bytes on macOS, and ssh appends 17 while it creates it. */
const directoryBytesMax = 80
const pollMs = 10

/** Logs in unless this process has. It has no time limit, because ssh may be prompting. */
export function logIn(destination: string): Promise<SshLogin> {
  const known = logins.get(destination)
  if (known !== undefined) return known
  const login = openLogin(destination)
  const forget = () => logins.delete(destination)
  login.then(
    ({ master }) => master?.child.once('exit', forget),
    ({ fault = 'hop' }: RouteFailed) => setTimeout(forget, failureKeptMs[fault]).unref(),
  )
  logins.set(destination, login)
  return login
}

let isStopping = false

/**
 * Resolves when the login has succeeded or failed, or when a command has handled a signal and needs
 * to stop. Listening to any other signal would keep it from ending the process.
 */
export async function waitForLogin(destination: string): Promise<void> {
  if (isStopping) return
  const signals = ['SIGHUP', 'SIGINT', 'SIGTERM'].filter((name) => process.listenerCount(name) > 0)
  const stopped = deferred<void>()
  const stop = () => {
    isStopping = true
    stopped.resolve()
  }
  for (const name of signals) process.on(name, stop)
  await Promise.race([logIn(destination).catch(() => {}), stopped.promise])
  for (const name of signals) process.off(name, stop)
}

const separateLogins: SshLogin = { options: [], master: null }
const usersMaster: SshLogin = { options: ['-o', 'ControlMaster=no'], master: null }

async function openLogin(destination: string): Promise<SshLogin> {
  // OpenSSH for Windows has no ControlMaster.
  const config = isWindows ? null : await readConfig(destination)
  if (!config?.has('controlmaster')) return separateLogins
  const isSet = (name: string) => !/^(no|none|false)$/.test(config.get(name) ?? 'none')
  const options = ['-N', '-o', 'ClearAllForwardings=yes']
  // The limit would include the prompts of a jump host.
  if (!['connecttimeout', 'proxyjump', 'proxycommand'].some(isSet)) {
    options.push('-o', `ConnectTimeout=${connectTimeoutSeconds}`)
  }
  if (isSet('controlpath')) {
    if (await succeeds(startSsh(destination, ['-O', 'check']))) return usersMaster
    // Without ControlPersist, the user's other sessions would join a master that ends with us.
    if (isSet('controlmaster') && isSet('controlpersist')) {
      return startUsersMaster(destination, options)
    }
  }
  if (isSet('forkafterauthentication')) options.push('-o', 'ForkAfterAuthentication=no')
  return startOwnMaster(destination, options)
}

/** The effective configuration. Null if this ssh can't print it. */
async function readConfig(destination: string): Promise<Map<string, string> | null> {
  const ssh = startSsh(destination, ['-G'])
  let text = ''
  ssh.child.stdin.end()
  ssh.child.stdout.on('data', (chunk) => {
    text += chunk
  })
  if (!(await succeeds(ssh))) return null
  return new Map([...text.matchAll(/^(\w+) (.*)$/gm)].map(([, name, value]) => [name!, value!]))
}

async function succeeds({ child, ended }: SshProcess): Promise<boolean> {
  child.stdout.resume()
  await ended
  return child.exitCode === 0
}

/** With ControlPersist, ssh moves to the background after the login, and stays as configured. */
async function startUsersMaster(destination: string, options: string[]): Promise<SshLogin> {
  // `auto` replaces a stale socket, where `yes` would stay in the foreground without one.
  const ssh = startSsh(destination, [...options, '-f', '-o', 'ControlMaster=auto'])
  ssh.child.on('exit', () => ssh.child.stdout.destroy())
  if (await succeeds(ssh)) return usersMaster
  throw ssh.explainExit()
}

async function startOwnMaster(destination: string, options: string[]): Promise<SshLogin> {
  const directory = makeTemporaryFolder('jackdaw-ssh-', directoryBytesMax)
  const socket = join(directory, 's')
  const control = ['-S', socket.replaceAll('%', '%%')]
  const master = startSsh(
    destination,
    [...options, ...control, '-o', 'ControlMaster=yes', '-o', 'ControlPersist=no'],
    { directory, survivesInterrupt: true },
  )
  let hasEnded = false
  void succeeds(master).then(() => {
    hasEnded = true
  })
  // ssh creates the socket after the login, and has no other way to report success.
  while (!existsSync(socket)) {
    if (hasEnded) throw master.explainExit()
    await pause(systemClock, pollMs)
  }
  master.unref()
  // Each stream listens to it.
  master.child.stderr.setMaxListeners(0)
  return { options: [...control, '-o', 'ControlMaster=no'], master }
}
