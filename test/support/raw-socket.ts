/** Sends malformed and hostile requests to a broker. Each function uses its own connections. */
import net from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { encode, requestHeaderVersion } from '../../src/protocol/codec.ts'
import { requestHeader } from '../../src/protocol/headers.ts'
import type { AnyApi } from '../../src/protocol/schema.ts'

export type Target = { host: string; port: number }

const connections = new Set<net.Socket>()

export function connect(target: Target): Promise<net.Socket> {
  return new Promise((resolve, reject) => {
    const socket = net.connect(target)
    connections.add(socket)
    socket.once('close', () => connections.delete(socket))
    // The broker is expected to close the connection.
    socket.on('error', () => {})
    socket.once('error', reject)
    socket.once('connect', () => resolve(socket))
  })
}

export function closeAll(): void {
  for (const socket of connections) socket.destroy()
}

/** A frame: length, header and body. */
export function frame(
  api: AnyApi,
  version: number,
  body: Uint8Array,
  { correlationId = 7, clientId = 'attack' as string | null } = {},
): Buffer {
  const header = encode(requestHeader, requestHeaderVersion(api, version), {
    requestApiKey: api.key,
    requestApiVersion: version,
    correlationId,
    clientId,
  })
  return prefixed(Buffer.concat([header, body]))
}

export function prefixed(content: Uint8Array): Buffer {
  const size = Buffer.alloc(4)
  size.writeInt32BE(content.length)
  return Buffer.concat([size, content])
}

/**
 * Sends the bytes, shuts down the sending side, and resolves with the whole response. A request
 * that waits for other clients (JoinGroup, a long poll) may have none, so the connection is closed
 * after `patienceMs`.
 */
export async function send(
  target: Target,
  bytes: Uint8Array,
  { patienceMs = 300 } = {},
): Promise<Buffer> {
  const socket = await connect(target)
  const received: Buffer[] = []
  return new Promise((resolve) => {
    const timer = setTimeout(() => socket.destroy(), patienceMs)
    socket.on('data', (chunk) => received.push(chunk))
    socket.on('close', () => {
      clearTimeout(timer)
      resolve(Buffer.concat(received))
    })
    socket.end(bytes)
  })
}

/**
 * Opens and closes this many connections, several hundred at once. Every third one sends an
 * incomplete request.
 */
export async function flood(target: Target, count: number, atOnce = 200): Promise<void> {
  for (let done = 0; done < count; done += atOnce) {
    const batch = Math.min(atOnce, count - done)
    await Promise.all(
      Array.from({ length: batch }, async (_, index) => {
        const socket = await connect(target)
        if (index % 3 === 0) socket.write(Buffer.from('0000', 'hex'))
        const closed = new Promise((resolve) => socket.once('close', resolve))
        if (index % 2 === 0) socket.destroy()
        else socket.end()
        socket.resume()
        await closed
      }),
    )
  }
}

const requestsPerWrite = 200

/**
 * Sends requests without reading the responses, until the broker accepts no more or closes the
 * connection. The connection stays open.
 */
export async function deaf(target: Target, request: Buffer, count: number): Promise<net.Socket> {
  const socket = await connect(target)
  socket.pause()
  for (let sent = 0; sent < count && !socket.destroyed; sent += requestsPerWrite) {
    const requests = Array<Buffer>(Math.min(requestsPerWrite, count - sent)).fill(request)
    if (!socket.write(Buffer.concat(requests)) && !(await roomWithin(socket, 200))) break
    // The kernel takes megabytes without a wait. Meanwhile, this process would read none of the
    // responses on its other connections, and their requests would time out.
    await nextTurn()
  }
  return socket
}

function roomWithin(socket: net.Socket, ms: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), ms)
    socket.once('drain', () => {
      clearTimeout(timer)
      resolve(true)
    })
  })
}
