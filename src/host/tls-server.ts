/** A listener that speaks TLS. */
import type net from 'node:net'
import { duplexPair } from 'node:stream'
import tls from 'node:tls'
import { CorkedWriter } from './corked-writer.ts'
import { type Handshake, Handshakes } from './handshakes.ts'
import {
  attach,
  HandshakeFailed,
  listenRaw,
  type Net,
  rejectedCertificatePrefix,
  type Socket,
  type SocketEvents,
  withoutMapping,
} from './net.ts'
import { nodeInternals } from './node-internals.ts'
import { receiveDecrypted, receiveFor, receivingInstead } from './receive-buffers.ts'
import { contextOptions, hungUp, reasonOf, type TlsContext } from './tls.ts'

/** `requested`: a client may have a certificate. If it sends one, the certificate must be valid. */
export type ClientAuth = 'none' | 'requested' | 'required'

export type TlsServerOptions = TlsContext & { readonly clientAuth: ClientAuth }

export class TlsServer {
  readonly #server: tls.Server
  readonly #handshakes = new Handshakes()
  /** The connections whose handshake has begun, by the socket that Node's server has. */
  readonly #begun = new Map<net.Socket, TlsConnection>()

  /** Throws if a certificate or key cannot be used, for example if they do not belong together. */
  constructor(options: TlsServerOptions) {
    this.#server = tls.createServer({
      ...serverOptions(options),
      // `Handshakes` has a limit for the time, which is reached earlier.
      handshakeTimeout: 120_000,
    })
    trustPartialChains(this.#server, options)
    this.#server.on('secureConnection', (secured) => this.#of(secured)?.finish(secured))
    this.#server.on('tlsClientError', (error, secured) => {
      this.#of(secured)?.fail(refusalOf(secured) ?? reasonOf(error))
    })
  }

  /** New connections use the new certificates. Open ones stay as they are. */
  renew(context: TlsContext): void {
    this.#server.setSecureContext(contextOptions(context))
    trustPartialChains(this.#server, context)
  }

  listen: Net['listen'] = (address, accept) =>
    listenRaw(address, (accepted) => this.#accept(accepted, accept), { pauseOnConnect: true })

  #accept(accepted: net.Socket, accept: (socket: Socket) => SocketEvents): void {
    let receiver: TlsConnection | undefined
    // Until the first message is complete, a connection needs no buffer of its own.
    const raw = receivingInstead(
      accepted,
      receiveFor(() => receiver),
    )
    const onData = (chunk: Buffer) => receiver!.data(chunk)
    if (raw === accepted) raw.on('data', onData)
    const connection = new TlsConnection(raw, {
      handshakes: this.#handshakes,
      begin: () => {
        raw.off('data', onData)
        this.#begun.set(raw, connection)
        this.#server.emit('connection', raw)
      },
      end: () => this.#begun.delete(raw),
    })
    receiver = connection
    connection.start(accept)
  }

  /** Node's server reports only the new socket, not the one below it. */
  #of(secured: tls.TLSSocket): TlsConnection | undefined {
    const parent = nodeInternals.getParent(secured)
    if (parent !== undefined) return this.#begun.get(parent)
    if (secured.remotePort === undefined) return undefined
    const ends = ['remoteAddress', 'remotePort', 'localAddress', 'localPort'] as const
    return [...this.#begun].find(([raw]) => ends.every((end) => raw[end] === secured[end]))?.[1]
  }
}

const serverOptions = ({ clientAuth, ...context }: TlsServerOptions): tls.TlsOptions => ({
  ...contextOptions(context),
  requestCert: clientAuth !== 'none',
  rejectUnauthorized: clientAuth === 'required',
})

/**
 * Node's server does not hand the option `allowPartialTrustChain` on to its context. If Node's
 * internals aren't as expected, a client's chain must end in a trusted root, which is stricter.
 */
function trustPartialChains(server: tls.Server, { authorities }: TlsContext): void {
  if (authorities !== null) nodeInternals.allowPartialTrustChain(server)
}

/**
 * Lets a client with one context connect to a server with the other one, in memory. Throws
 * HandshakeFailed if one of them refuses.
 */
export async function ensureConnects(client: TlsContext, server: TlsServerOptions): Promise<void> {
  const [near, far] = duplexPair()
  const trial = tls.createServer(serverOptions(server))
  trustPartialChains(trial, server)
  try {
    const accepted = new Promise<void>((resolve, reject) => {
      const decide = (secured: tls.TLSSocket, error?: Error) => {
        const refusal = refusalOf(secured)
        if (refusal !== null) reject(new Error(refusal))
        else if (error !== undefined) reject(error)
        else resolve()
      }
      trial.once('secureConnection', (secured) => decide(secured))
      trial.once('tlsClientError', (error, secured) => decide(secured, error))
    })
    const connected = new Promise<void>((resolve, reject) => {
      const socket = tls.connect({
        socket: near,
        secureContext: tls.createSecureContext(contextOptions(client)),
        checkServerIdentity: () => undefined,
      })
      socket.once('secureConnect', resolve)
      socket.on('error', (error) => {
        // The server knows why it has hung up.
        if (!hungUp(error)) reject(error)
      })
    })
    trial.emit('connection', far)
    await Promise.all([accepted, connected])
  } catch (cause) {
    throw new HandshakeFailed(reasonOf(cause as Error), { cause })
  } finally {
    near.destroy()
    far.destroy()
  }
}

interface TlsConnectionOptions {
  readonly handshakes: Handshakes
  /** Lets Node begin the handshake. The first message is in the buffer of the socket. */
  readonly begin: () => void
  /** The handshake has ended, in either way. */
  readonly end: () => void
}

const nothing = Buffer.alloc(0)

/**
 * A connection from its start on. The server gets it before the handshake, because connection
 * limits also count unfinished handshakes. Until the first message is complete, a connection should
 * take little memory.
 */
class TlsConnection implements Socket, Handshake {
  readonly remoteHost: string
  readonly #raw: net.Socket
  readonly #options: TlsConnectionOptions
  #events!: SocketEvents
  /** Null: before the end of the handshake. */
  #socket: Socket | null = null
  #certificate: Uint8Array | null = null
  #isPaused = false
  #received = nothing
  #hasFirstMessage = false
  #failure: Error | undefined

  constructor(raw: net.Socket, options: TlsConnectionOptions) {
    this.#raw = raw
    this.#options = options
    this.remoteHost = withoutMapping(raw.remoteAddress ?? '')
  }

  start(accept: (socket: Socket) => SocketEvents): void {
    const raw = this.#raw
    raw.setNoDelay(true)
    raw.on('error', (error) => {
      this.#failure ??= error
    })
    // Node reports why it has refused a certificate only after the end of the connection.
    raw.on('close', () => setImmediate(() => this.#handleClose()))
    this.#events = accept(this)
    raw.on('end', this.#hungUp)
    if (!this.#isPaused && !raw.destroyed) this.#options.handshakes.expect(this)
  }

  get peerCertificate(): Uint8Array | null {
    return this.#certificate
  }

  write(pieces: readonly Uint8Array[]): boolean {
    return this.#socket?.write(pieces) ?? true
  }

  /**
   * A connection that is paused before its first message waits for a connection limit. It may wait
   * for any time, so the limits for handshakes do not apply.
   */
  pause(): void {
    this.#isPaused = true
    if (this.#socket !== null) return this.#socket.pause()
    if (this.#hasFirstMessage) return
    this.#options.handshakes.remove(this)
    this.#raw.pause()
  }

  resume(): void {
    this.#isPaused = false
    if (this.#socket !== null) return this.#socket.resume()
    if (this.#hasFirstMessage) return
    this.#options.handshakes.expect(this)
    this.#raw.resume()
  }

  end(): void {
    if (this.#socket === null) this.#raw.destroy()
    else this.#socket.end()
  }

  destroy(): void {
    if (this.#socket === null) this.#raw.destroy()
    else this.#socket.destroy()
  }

  /**
   * Waits for the client's first message before OpenSSL allocates memory for the connection. A
   * client that does not speak TLS is recognized by its first byte.
   */
  data(chunk: Uint8Array): void {
    this.#received = Buffer.concat([this.#received, chunk])
    // The client can only continue after the answer to its first message.
    if (this.#hasFirstMessage) return void this.#raw.pause()
    const received = this.#received
    if (received[0] !== handshakeType) {
      return this.fail('the client does not speak TLS: it needs a different security.protocol')
    }
    if (received.length < recordHeaderBytes) return
    const recordBytes = recordHeaderBytes + received.readUInt16BE(recordHeaderBytes - 2)
    if (received.length < Math.min(recordBytes, recordBytesMax)) return
    this.#hasFirstMessage = true
    this.#options.handshakes.enqueue(this)
  }

  /** A client that hangs up during the handshake has no use for the rest. */
  readonly #hungUp = (): void => void this.#raw.destroy()

  begin(): void {
    const raw = this.#raw
    raw.off('end', this.#hungUp)
    raw.allowHalfOpen = false
    raw.pause()
    raw.unshift(this.#received)
    this.#received = nothing
    this.#options.begin()
  }

  finish(secured: tls.TLSSocket): void {
    const certificate = secured.getPeerX509Certificate()
    const refusal = certificate === undefined ? null : refusalOf(secured)
    if (refusal !== null) return this.fail(refusal)
    this.#end()
    this.#certificate = certificate?.raw ?? null
    secured.allowHalfOpen = true
    receiveDecrypted(
      secured,
      receiveFor(() => this.#events),
    )
    attach(
      secured,
      (socket) => {
        this.#socket = socket
        return this.#events
      },
      new CorkedWriter(secured),
    )
    if (this.#isPaused) secured.pause()
  }

  fail(reason: string): void {
    this.#failure = new HandshakeFailed(reason)
    this.#end()
    this.#raw.destroy()
  }

  #end(): void {
    this.#options.handshakes.remove(this)
    this.#options.end()
  }

  #handleClose(): void {
    if (this.#socket !== null) return
    this.#end()
    this.#events.close(this.#failure)
  }
}

//  0      1         3        5
//  | type | version | length | content … |  (RFC 8446, section 5.1)
const recordHeaderBytes = 5
const handshakeType = 0x16
const recordBytesMax = 1 << 14

/** Why the client's certificate is not accepted. Null if Node has found no fault. */
function refusalOf({ authorizationError }: tls.TLSSocket): string | null {
  // For a server, this is a code such as CERT_HAS_EXPIRED, whatever the type says.
  const code = authorizationError as unknown as string | null | undefined
  if (!code) return null
  return rejectedCertificatePrefix + (refusalTexts[code] ?? code.toLowerCase().replaceAll('_', ' '))
}

const refusalTexts: Readonly<Record<string, string>> = {
  // Node has no code for these reasons.
  UNSPECIFIED: 'its signature is too weak, such as SHA-1, or its key too short',
  // Unlike Java, OpenSSL also checks the trusted authority.
  INVALID_PURPOSE: "invalid purpose (its key usage, or its CA's, doesn't allow clientAuth)",
}
