/**
 * Control sockets as named pipes. libuv creates pipes with the default security descriptor
 * (pipe_alloc_accept in src/win/pipe.c), and any user can take a free pipe name. So each listener
 * picks a random name and secret, and publishes them in the user's profile, under the path that a
 * unix socket would have. Both sides then authenticate with that secret.
 */

import { createHash, randomBytes } from 'node:crypto'
import fs from 'node:fs'
import net from 'node:net'
import { basename, dirname, join } from 'node:path'
import { pause, systemClock } from '../clock.ts'
import {
  authenticateServer,
  createAuthenticatingServer,
  socketError,
} from '../mutual-authentication.ts'
import { readableWhileHeld } from './held-files.ts'
import { isPaused } from './identity.ts'
import { runtimeDirectory } from './profile.ts'
import { retry } from './retry.ts'

/** Tests on other systems replace these with a temporary directory and unix sockets. */
export interface PipeSystem {
  readonly directory: string
  readonly namePrefix: string
  readonly openFlags: fs.OpenMode
  isPaused(pid: number): boolean | null
}

export interface PipeServer {
  /** Lets the process exit although the pipe is open. */
  unref(): void
  close(): void
}

interface Listing {
  readonly name: string
  readonly secret: string
  readonly pid: number
}

/**
 * The pipe of an elevated process is read-only for others. libuv then opens it for reading, and the
 * first write fails (open_named_pipe in src/win/pipe.c).
 */
const deniedCodes = ['EPERM', 'EACCES', 'EPIPE']
const resumePollMs = 100

const windowsPipes = (): PipeSystem => ({
  directory: runtimeDirectory(),
  namePrefix: '\\\\.\\pipe\\jackdaw-',
  openFlags: readableWhileHeld,
  isPaused,
})

/** `accept` gets only authenticated connections. Throws EADDRINUSE if the path has a listener. */
export async function listenOnPipe(
  path: string,
  accept: (socket: net.Socket) => void,
  system = windowsPipes(),
): Promise<PipeServer> {
  fs.mkdirSync(system.directory, { recursive: true })
  const file = findListing(path, system)
  if (fs.existsSync(file)) {
    if (await isListening(path, system)) throw socketError('listen', 'EADDRINUSE', path)
    retry(() => fs.rmSync(file, { force: true }))
  }
  const name = system.namePrefix + randomBytes(16).toString('hex')
  const { server, secret } = createAuthenticatingServer(accept)
  await new Promise<void>((resolve, reject) => server.on('error', reject).listen(name, resolve))
  let descriptor: number
  try {
    descriptor = retry(() => fs.openSync(file, system.openFlags))
    fs.writeSync(descriptor, JSON.stringify({ name, secret, pid: process.pid } satisfies Listing))
  } catch (error) {
    server.close()
    throw error
  }
  return {
    unref: () => void server.unref(),
    close() {
      if (!server.listening) return
      server.close()
      fs.closeSync(descriptor)
    },
  }
}

/** Rejects with ECONNREFUSED unless a process of this user listens at the path. */
export async function connectToPipe(path: string, system = windowsPipes()): Promise<net.Socket> {
  let socket: net.Socket | undefined
  let isDenied = false
  try {
    const { name, secret, pid } = readListing(path, system)
    // A pipe has a backlog of four. Each further attempt would block a thread until the listener
    // resumes (pipe_connect_thread_proc in libuv's src/win/pipe.c).
    while (system.isPaused(pid)) await pause(systemClock, resumePollMs)
    socket = net.connect(name).on('error', ({ code = '' }: NodeJS.ErrnoException) => {
      isDenied = deniedCodes.includes(code)
    })
    await authenticateServer(socket, secret)
    return socket.resume()
  } catch (cause) {
    socket?.destroy()
    throw Object.assign(socketError('connect', 'ECONNREFUSED', path, cause), { isDenied })
  }
}

/** Skips the handshake, which a paused listener wouldn't answer. */
function isListening(path: string, system: PipeSystem): Promise<boolean> {
  return new Promise<boolean>((resolve, reject) => {
    const socket = net.connect(readListing(path, system).name, () => {
      socket.destroy()
      resolve(true)
    })
    socket.on('error', reject)
  }).catch(() => false)
}

/** Every spelling of a path, including 8.3 names, leads to the same file. */
function findListing(path: string, { directory }: PipeSystem): string {
  const real = join(fs.realpathSync.native(dirname(path)), basename(path)).toLowerCase()
  return join(directory, `${createHash('sha256').update(real).digest('hex').slice(0, 32)}.pipe`)
}

const readListing = (path: string, system: PipeSystem): Listing =>
  JSON.parse(fs.readFileSync(findListing(path, system), 'utf8'))
