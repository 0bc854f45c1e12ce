/**
 * Control sockets over loopback TCP, for a directory that does without Unix sockets. Every user can
 * connect to a port, or take it once it's free. So each listener publishes its port with a new
 * secret, in a file that only the owner can read, and both sides authenticate with that secret.
 */
import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import {
  authenticateServer,
  createAuthenticatingServer,
  socketError,
} from './mutual-authentication.ts'
import { SocketFile } from './socket-files.ts'
import { listingPath } from './unix-sockets.ts'

interface Listing {
  readonly port: number
  readonly secret: string
}

const host = '127.0.0.1'
const ownerOnly = 0o600

/**
 * `accept` gets only authenticated connections. Replaces the listing of a previous listener, so the
 * caller must hold the lock on its log directory.
 */
export async function listenOnLoopback(
  path: string,
  accept: (socket: net.Socket) => void,
): Promise<SocketFile> {
  const { server, secret } = createAuthenticatingServer(accept)
  await once(server.listen({ host, port: 0, exclusive: true }), 'listening')
  // A connection that cannot be accepted must not end the listener.
  server.on('error', () => {})
  const listing: Listing = { port: (server.address() as net.AddressInfo).port, secret }
  const file = listingPath(path)
  const publish = () => {
    fs.writeFileSync(`${file}.tmp`, JSON.stringify(listing), { mode: ownerOnly })
    fs.renameSync(`${file}.tmp`, file)
  }
  try {
    publish()
    return new SocketFile(server, file, publish)
  } catch (error) {
    server.close()
    throw error
  }
}

/** Rejects with ECONNREFUSED unless the listener that wrote the listing answers. */
export async function connectOverLoopback(path: string): Promise<net.Socket> {
  const { port, secret }: Listing = JSON.parse(fs.readFileSync(listingPath(path), 'utf8'))
  const socket = net.connect({ host, port, noDelay: true }).on('error', () => {})
  try {
    await authenticateServer(socket, secret)
    return socket.resume()
  } catch (cause) {
    socket.destroy()
    throw socketError('connect', 'ECONNREFUSED', path, cause)
  }
}
