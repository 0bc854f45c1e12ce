/**
 * Some sandboxes deny Unix sockets, which are both a broker's control sockets and, on Linux, the
 * locks on its directories. Only a new temporary directory may do without them, because no other
 * process can hold it yet. A file in that directory says so to every process that uses it.
 */
import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import { dirname, join } from 'node:path'
import { UserError } from '../base/user-error.ts'
import { readText } from './lock-mark.ts'
import { isWindows } from './platform.ts'
import { userId } from './user.ts'

const markerName = 'no-unix-sockets'

/** The error of an attempt, if it failed. */
type Outcome = { readonly code?: string | undefined }

export class UnixSocketsDenied extends UserError {
  /** The message has no line break, because `start` only shows the last line of a broker's log. */
  constructor(cause?: unknown) {
    super(
      'this system doesn\'t permit Unix sockets, which a lasting cluster requires. Use a temporary cluster, with "jackdaw run -- COMMAND", or allow Unix sockets in your sandbox.',
      { cause },
    )
  }
}

/**
 * Seccomp filters mostly choose EPERM, and systemd EAFNOSUPPORT. AppArmor's and SELinux's EACCES
 * may also be about the permissions of a path, so it only counts in a new directory.
 */
export const isDenial = ({ code }: Outcome): boolean => code === 'EPERM' || code === 'EAFNOSUPPORT'

/** Tries the socket's directory first, so that a listener usually notices nothing. */
export async function isConnectingDenied(socket: string): Promise<boolean> {
  if (isWindows || !fs.existsSync(socket)) return false
  return isDenial(await tryConnecting(dirname(socket))) && isDenial(await tryConnecting(socket))
}

function tryConnecting(path: string): Promise<Outcome> {
  const client = net.connect(path)
  return once(client, 'connect')
    .then(
      () => ({}),
      (error) => error,
    )
    .finally(() => client.destroy())
}

/** Lets a directory that this process has just created do without Unix sockets, if it has to. */
export async function exemptIfDenied(directory: string): Promise<void> {
  if (isWindows) return
  const abstract = process.platform === 'linux' ? [`\0${directory}`] : []
  const denials = await Promise.all([join(directory, 'probe'), ...abstract].map(isDenied))
  if (denials.includes(true)) fs.writeFileSync(join(directory, markerName), identify(directory))
}

async function isDenied(path: string): Promise<boolean> {
  const server = net.createServer((connection) => connection.destroy())
  const { code }: Outcome = await once(server.listen({ path, exclusive: true }), 'listening').then(
    () => tryConnecting(path),
    (error) => error,
  )
  server.close()
  return isDenial({ code }) || code === 'EACCES'
}

/** A copy of the directory isn't exempt. */
const identify = (directory: string): string => `${fs.statSync(directory, { bigint: true }).ino}\n`

/** Whether this directory, or one above it, does without Unix sockets. */
export function isExempt(directory: string): boolean {
  try {
    return fs.existsSync(directory) && hasMarker(fs.realpathSync(directory))
  } catch (error) {
    // A reset can remove the directory between any two of these calls.
    if ((error as Outcome).code === 'ENOENT') return false
    throw error
  }
}

function hasMarker(directory: string): boolean {
  for (let path = directory; ; path = dirname(path)) {
    const marker = join(path, markerName)
    const isOwn = fs.existsSync(marker) && fs.lstatSync(marker).uid === userId()
    if (isOwn && readText(marker) === identify(path)) return true
    if (path === dirname(path)) return false
  }
}

/** The file that says where a control socket of an exempt directory listens instead. */
export const listingPath = (socket: string): string => `${socket}.port`
