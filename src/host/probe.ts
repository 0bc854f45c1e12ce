/** Finds out which protocol a server at an address speaks. Leaves no connection open. */

import net from 'node:net'
import type { Duplex } from 'node:stream'
import tls from 'node:tls'
import { type Address, connectToStandIn } from './net.ts'
import { type Dial, RouteFailed } from './routes/dial.ts'

/**
 * What arrived in time: bytes, the end of the connection, or nothing. Throws if it cannot connect.
 */
export type Answer =
  | { readonly kind: 'bytes'; readonly bytes: Uint8Array }
  | { readonly kind: 'closed' | 'silent' }

/** Resolves with a connected socket. */
function dial(address: Address, timeoutMs: number): Promise<net.Socket> {
  let timer: NodeJS.Timeout
  return new Promise<net.Socket>((resolve, reject) => {
    let socket: net.Socket | undefined
    timer = setTimeout(() => {
      socket?.destroy()
      reject(Object.assign(new Error('timed out'), { code: 'ETIMEDOUT', ...address }))
    }, timeoutMs)
    const standIn = connectToStandIn(address)
    if (standIn !== null) standIn.then(resolve, reject)
    else socket = net.connect(address, () => resolve(socket!)).on('error', reject)
  }).finally(() => clearTimeout(timer))
}

/** Sends bytes and waits for the first ones that come back. */
export async function exchange(
  address: Address,
  bytes: Uint8Array,
  timeoutMs: number,
  route?: Dial,
): Promise<Answer> {
  const socket: Duplex = await (route && 'host' in address
    ? route(address)
    : dial(address, timeoutMs))
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => end({ kind: 'silent' }), timeoutMs)
    socket.on('close', () => clearTimeout(timer))
    const end = (answer: Answer) => {
      socket.destroy()
      resolve(answer)
    }
    socket.on('data', (chunk) => end({ kind: 'bytes', bytes: chunk }))
    socket.on('end', () => end({ kind: 'closed' }))
    socket.on('error', (error) =>
      error instanceof RouteFailed ? reject(error) : end({ kind: 'closed' }),
    )
    socket.write(bytes)
  })
}

/** Connects and hangs up. Rejects if it can't connect. */
export async function connectOnly(address: Address, timeoutMs: number): Promise<void> {
  const socket = await dial(address, timeoutMs)
  socket.destroy()
}

/**
 * The name in the certificate of a TLS server, whoever signed it. Null if the server does not speak
 * TLS.
 */
export function readTlsName(address: Address, timeoutMs: number): Promise<string | null> {
  return new Promise((resolve) => {
    const socket = tls.connect({ ...address, rejectUnauthorized: false })
    const end = (name: string | null) => {
      socket.destroy()
      resolve(name)
    }
    socket.setTimeout(timeoutMs, () => end(null))
    socket.on('secureConnect', () => {
      const name = socket.getPeerCertificate().subject?.CN
      end(Array.isArray(name) ? name.join(', ') : (name ?? ''))
    })
    socket.on('error', (error) => end(isRefusal(error) ? '' : null))
    socket.on('end', () => end(null))
  })
}

/** Only a server that speaks TLS answers with an alert. */
const isRefusal = ({ message }: Error): boolean => /alert/i.test(message)

/** What a TLS server reveals to any client. */
export interface TlsPeer {
  /** Such as `TLSv1.3`. */
  readonly protocol: string
  /** The common names in its certificate. */
  readonly name: string
  readonly issuer: string
  /** As in the certificate, such as `Dec 23 16:51:37 2026 GMT`. */
  readonly validFrom: string
  readonly validTo: string
  /** Why the certificate is not valid for this address. Null if it is. */
  readonly nameFault: string | null
}

/**
 * Null if the server does not speak TLS. `refused` if it ends the handshake, for example because it
 * requires a certificate of the client. Rejects if the server cannot be reached.
 */
export async function readTlsPeer(
  address: { readonly host: string; readonly port: number },
  timeoutMs: number,
  route?: Dial,
): Promise<TlsPeer | 'refused' | null> {
  const stream = route && { socket: await route(address) }
  return new Promise((resolve, reject) => {
    const { host } = address
    const servername = net.isIP(host) === 0 ? { servername: host } : {}
    const socket = tls.connect({ ...address, ...servername, ...stream, rejectUnauthorized: false })
    let isConnected = stream !== undefined
    const end = (peer: TlsPeer | 'refused' | null) => {
      socket.destroy()
      resolve(peer)
    }
    socket.setTimeout(timeoutMs, () => {
      const cause = Object.assign(new Error('timed out'), { code: 'ETIMEDOUT', ...address })
      return isConnected ? end(null) : socket.destroy(cause)
    })
    socket.once('connect', () => {
      isConnected = true
    })
    socket.once('secureConnect', () => {
      const certificate = socket.getPeerCertificate()
      const nameOf = ({ CN }: { CN?: string | string[] } = {}) => [CN ?? 'nobody'].flat().join(', ')
      // A server logs a failure if the connection ends during the handshake, so close it only now.
      socket.end()
      socket.resume()
      resolve({
        protocol: socket.getProtocol() ?? 'TLS',
        name: nameOf(certificate.subject),
        issuer: nameOf(certificate.issuer),
        validFrom: certificate.valid_from,
        validTo: certificate.valid_to,
        nameFault: tls.checkServerIdentity(host, certificate)?.message ?? null,
      })
    })
    socket.once('error', (error) => {
      if (!isConnected || error instanceof RouteFailed) return reject(error)
      end(isRefusal(error) ? 'refused' : null)
    })
    socket.once('end', () => end(null))
  })
}
