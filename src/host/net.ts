import { existsSync } from 'node:fs'
import net from 'node:net'
import { dirname } from 'node:path'
import type { Duplex } from 'node:stream'
import { CorkedWriter, writeNow } from './corked-writer.ts'
import { openFilesFault } from './open-files.ts'
import { isWindows } from './platform.ts'
import type { PortHolder } from './ports.ts'
import { receiveFor, receivingInstead } from './receive-buffers.ts'
import { refuseShadowing } from './shadowed-port.ts'
import { correctRefusal, SocketFile } from './socket-files.ts'
import { isDenial, isExempt, listingPath, UnixSocketsDenied } from './unix-sockets.ts'

/**
 * The path of a control socket, or a host and port. A control socket is a unix socket, a named pipe
 * on Windows, or a loopback port in a temporary cluster that may not use unix sockets.
 */
export type Address =
  | { readonly path: string }
  | {
      readonly host: string
      readonly port: number
      /** For a listener on `::` beside another one on 0.0.0.0. */
      readonly ipv6Only?: boolean
    }

export interface SocketEvents {
  /** The chunk is valid only during the call: its buffer is used again. */
  data(chunk: Uint8Array): void
  /**
   * Where the next bytes may be written, if the receiver knows how many it needs. `data` then gets
   * the beginning of this buffer.
   */
  room?(): Uint8Array | null
  /** The write buffer is empty again after `write` has returned false. */
  drain(): void
  /**
   * The other side sends no more, but may still read. Without this callback the connection is then
   * closed.
   */
  ended?(): void
  /**
   * Called exactly once, whichever side ends the connection. `cause` is the error that broke it, if
   * any.
   */
  close(cause?: Error): void
}

/** A stream of bytes in both directions. */
export interface Socket {
  /** For example `127.0.0.1`. Empty for a unix socket. */
  readonly remoteHost: string
  /**
   * The client's certificate in DER. It is known when the first data arrive. Null: the client has
   * none.
   */
  readonly peerCertificate?: Uint8Array | null
  /** Writes all pieces in order. Returns false if the caller should wait for `drain`. */
  write(pieces: readonly Uint8Array[]): boolean
  pause(): void
  resume(): void
  /** Sends what is buffered, then closes. */
  end(): void
  destroy(): void
}

export interface ServerSocket {
  readonly address: Address
  /** Sets the function that learns why a connection was closed before it was accepted. */
  onRefused?(refused: (reason: string) => void): void
  /** Stops listening. Open connections stay open. */
  close(): Promise<void>
}

/** The other side has the wrong certificate or does not speak TLS. A retry does not help. */
export class HandshakeFailed extends Error {
  override name = 'HandshakeFailed'
}

/** How a `HandshakeFailed` begins if the client's certificate is at fault. Tools recognize it. */
export const rejectedCertificatePrefix = "the client's certificate was rejected: "

/** The only access to other processes over a network. */
export interface Net {
  connect(address: Address, events: SocketEvents): Promise<Socket>
  listen(address: Address, accept: (socket: Socket) => SocketEvents): Promise<ServerSocket>
  /**
   * The process that listens on this port. Null if there is none, or if the system does not report
   * it.
   */
  portHolder?(port: number): Promise<PortHolder | null>
  /**
   * The network between this broker and another node of the cluster, if it can fail on its own.
   * `over` opens the connections, for example with TLS; this `Net` by default.
   */
  to?(nodeId: number, over?: Net): Net
  /**
   * Another way to listen, for example with TLS, whose connections fail like those of this `Net`.
   */
  accepting?(listen: Net['listen']): Net['listen']
}

export const systemNet: Net = {
  connect,
  listen,
  portHolder: async (port) => (await import('./ports.ts')).portHolder(port),
}

function connect(address: Address, events: SocketEvents): Promise<Socket> {
  const standIn = connectToStandIn(address)
  if (standIn !== null) return standIn.then((raw) => attachStandIn(raw, () => events))
  return new Promise((resolve, reject) => {
    const raw = net.connect({ ...address, onread: receiveFor(() => events) })
    const fail = (error: Error) =>
      reject('path' in address ? correctRefusal(error, address.path) : error)
    raw.once('error', fail)
    raw.once('connect', () => {
      raw.off('error', fail)
      resolve(attach(raw, () => events))
    })
  })
}

function listen(address: Address, accept: (socket: Socket) => SocketEvents): Promise<ServerSocket> {
  if (isWindows && 'path' in address) return listenOnPipe(address, accept)
  if ('path' in address && isExempt(dirname(address.path))) return listenOnLoopback(address, accept)
  const take = (accepted: net.Socket) => {
    let events: SocketEvents | undefined
    const raw = receivingInstead(
      accepted,
      receiveFor(() => events),
    )
    const acceptNoting = (socket: Socket) => {
      events = accept(socket)
      return events
    }
    attach(raw, acceptNoting, new CorkedWriter(raw))
  }
  return listenRaw(address, take, { pauseOnConnect: true })
}

/** Connects to what stands in for a unix socket. Null if the address is to be used as it is. */
export function connectToStandIn(address: Address): Promise<net.Socket> | null {
  if (!('path' in address)) return null
  const { path } = address
  if (isWindows) return import('./windows/pipes.ts').then((pipes) => pipes.connectToPipe(path))
  if (!existsSync(listingPath(path)) && (existsSync(path) || !isExempt(dirname(path)))) return null
  return import('./loopback-sockets.ts').then((sockets) => sockets.connectOverLoopback(path))
}

const attachStandIn = (raw: net.Socket, accept: (socket: Socket) => SocketEvents): Socket =>
  attach(raw, (socket) => accept({ ...socket, remoteHost: '' }))

async function listenOnLoopback(
  address: { readonly path: string },
  accept: (socket: Socket) => SocketEvents,
): Promise<ServerSocket> {
  const sockets = await import('./loopback-sockets.ts')
  const file = await sockets.listenOnLoopback(address.path, (raw) => attachStandIn(raw, accept))
  return { address, close: () => new Promise((resolve) => file.close(resolve)) }
}

async function listenOnPipe(
  address: { readonly path: string },
  accept: (socket: Socket) => SocketEvents,
): Promise<ServerSocket> {
  const pipes = await import('./windows/pipes.ts')
  const server = await pipes.listenOnPipe(address.path, (raw) => attach(raw, accept))
  return { address, close: async () => server.close() }
}

/** Hands out Node's own sockets, for a listener that adds a protocol such as TLS. */
export async function listenRaw(
  address: Address,
  accept: (raw: net.Socket) => void,
  options: net.ServerOpts = {},
): Promise<ServerSocket> {
  if ('port' in address) await refuseShadowing(address.host, address.port)
  // A client may send its requests, shut down its side, and then read the responses.
  let refused = (_reason: string): void => {}
  const server = net.createServer({ ...options, allowHalfOpen: true }, (raw) => {
    // Only brokers of the same cluster and its owner use unix sockets.
    const fault = 'path' in address ? null : openFilesFault(raw)
    if (fault === null) return accept(raw)
    raw.destroy()
    refused(fault)
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.once('listening', () => {
      server.off('error', reject)
      resolve()
    })
    // A worker of node:cluster would otherwise share its primary's listener.
    server.listen({ ...address, exclusive: true })
  }).catch((error) => {
    throw 'path' in address && isDenial(error) ? new UnixSocketsDenied(error) : error
  })
  const file = 'path' in address ? new SocketFile(server, address.path) : null
  const bound = server.address()
  const actual =
    'path' in address || typeof bound !== 'object' || bound === null
      ? address
      : { host: address.host, port: bound.port }
  // A connection that cannot be accepted must not end the listener.
  server.on('error', () => {})
  return {
    address: actual,
    onRefused: (listener) => {
      refused = listener
    },
    close: () => new Promise((resolve) => (file ?? server).close(() => resolve())),
  }
}

/** Wraps a socket of Node, or a stream that stands in for one. */
export function attach(
  raw: Duplex & Partial<Pick<net.Socket, 'setNoDelay' | 'remoteAddress' | 'destroySoon'>>,
  accept: (socket: Socket) => SocketEvents,
  writer: Pick<Socket, 'write'> = { write: (pieces) => writeNow(raw, pieces) },
): Socket {
  raw.setNoDelay?.(true)
  let cause: Error | undefined
  const socket: Socket = {
    remoteHost: withoutMapping(raw.remoteAddress ?? ''),
    write(pieces) {
      if (raw.destroyed || raw.writableEnded) return true
      return writer.write(pieces)
    },
    pause: () => void raw.pause(),
    resume: () => void raw.resume(),
    end: () => (raw.destroySoon ? raw.destroySoon() : void raw.end(() => raw.destroy())),
    destroy: () => void raw.destroy(),
  }
  const events = accept(socket)
  raw.on('data', (chunk) => events.data(chunk))
  raw.on('drain', () => events.drain())
  // After an error, such as a TLS alert, only `close` reports the end, because it has the cause.
  raw.on('end', () => (events.ended === undefined || cause ? raw.end() : events.ended()))
  raw.on('error', (error) => {
    cause = error
  })
  raw.on('close', () => events.close(cause))
  return socket
}

/**
 * A listener on all interfaces sees IPv4 addresses as IPv6 addresses (RFC 4291, section 2.5.5.2).
 */
export const withoutMapping = (host: string): string => host.replace(/^::ffff:/, '')
