/**
 * Listens on one address. Accepts connections within the connection limit, and closes those that
 * have been idle for too long.
 */
import type { Cancel } from '../../host/clock.ts'
import type { Address, Net, ServerSocket, Socket, SocketEvents } from '../../host/net.ts'
import type { Broker } from '../broker.ts'
import type { Handler } from '../handlers/handler.ts'
import type { ClientSession } from './client-session.ts'
import type { Arrival, ConnectionLimit } from './connection-limit.ts'
import { ConnectionLog } from './connection-log.ts'
import { ServerConnection } from './server-connection.ts'

export interface ServerOptions {
  readonly net: Pick<Net, 'listen'>
  readonly broker: Broker
  readonly handlers: ReadonlyMap<number, Handler>
  /** The listener's name, as in `listeners`. */
  readonly name: string
  readonly address: Address
  /** socket.request.max.bytes */
  readonly requestBytesMax: number
  /** Shared by all listeners of the broker. */
  readonly limit: ConnectionLimit
  /** Whether brokers connect here without waiting for limits. New listeners can change that. */
  readonly isProtected: () => boolean
  /** connections.max.idle.ms. Negative: no limit. */
  readonly idleMsMax: number
  /** Requests wait for this promise. */
  readonly ready: Promise<void>
  /** Finds out who a client is. Absent: the listener does not ask. */
  readonly newSession?: (socket: Socket) => ClientSession
}

const idleCheckMsMax = 30_000
/** As many as an operating system usually keeps for a program that does not accept them. */
const waitingMax = 511

export class Server {
  readonly #options: ServerOptions & { readonly log: ConnectionLog }
  readonly #connections = new Set<ServerConnection>()
  /** Sockets that wait for a limit, or that are not accepted and closed later. */
  readonly #waiting = new Set<Socket>()
  #socket: ServerSocket | null = null
  #address: Address
  #cancelIdleCheck: Cancel = () => {}

  constructor(options: ServerOptions) {
    this.#options = { ...options, log: new ConnectionLog(options.broker, options.name) }
    this.#address = options.address
  }

  get address(): Address {
    return this.#address
  }

  get connectionCount(): number {
    return this.#connections.size
  }

  /** Throws if `listen` could not use the address now. */
  async tryAddress(): Promise<void> {
    const socket = await this.#options.net.listen(this.#address, refused)
    await socket.close()
  }

  get isListening(): boolean {
    return this.#socket !== null
  }

  async listen(): Promise<void> {
    const { net, log } = this.#options
    this.#socket = await net.listen(this.#address, (socket) => this.#accept(socket))
    this.#address = this.#socket.address
    this.#socket.onRefused?.((reason) => log.add('warn', 'connection refused', { reason }))
    this.#scheduleIdleCheck()
  }

  /** Accepts no more connections, and closes the others after the responses to current requests. */
  async close(graceMs: number): Promise<void> {
    this.#cancelIdleCheck()
    const closed = this.#socket?.close()
    const connections = [...this.#connections]
    for (const each of this.#waiting) each.destroy()
    for (const each of connections) each.finish()
    await this.#allClosed(connections, graceMs)
    for (const each of this.#connections) each.destroy()
    await closed
    this.#options.log.close()
  }

  #allClosed(connections: readonly ServerConnection[], graceMs: number): Promise<void> {
    const { clock } = this.#options.broker
    return new Promise((resolve) => {
      const cancel = clock.schedule(graceMs, resolve, { keepAlive: true })
      Promise.all(connections.map(({ whenClosed }) => whenClosed)).then(() => {
        cancel()
        resolve()
      })
    })
  }

  #accept(socket: Socket): SocketEvents {
    const { broker, name, limit, isProtected, log } = this.#options
    // The client has gone before its address was read. ACLs could not tell from where its requests
    // came.
    if (!('path' in this.#address) && socket.remoteHost === '') return refused(socket)
    if (limit.waitingCount >= waitingMax && !isProtected()) {
      const reason = `${waitingMax} others are waiting`
      log.add('warn', 'connection refused', { client: socket.remoteHost, reason })
      return refused(socket)
    }
    let connection: ServerConnection | null = null
    const arrival = {
      listener: name,
      host: socket.remoteHost,
      get isProtected() {
        return isProtected()
      },
    }
    const cancel = limit.arrive(arrival, {
      admit: () => {
        connection = this.#open(socket, arrival)
      },
      wait: (reached) =>
        log.add('warn', 'a connection is waiting', {
          client: socket.remoteHost,
          reason: `${reached} is reached`,
        }),
      refuse: (reached, closeAfterMs) => {
        log.add('info', 'connection refused', {
          client: socket.remoteHost,
          reason: `${reached} is reached`,
        })
        if (closeAfterMs === 0) socket.destroy()
        else broker.clock.schedule(closeAfterMs, () => socket.destroy())
      },
    })
    if (connection !== null) return connection
    return this.#whileWaiting(socket, { connection: () => connection, cancel })
  }

  #open(socket: Socket, arrival: Arrival): ServerConnection {
    const { limit } = this.#options
    const connection = new ServerConnection(socket, this.#options)
    this.#connections.add(connection)
    if (this.#waiting.delete(socket)) socket.resume()
    limit.add(connection, arrival)
    connection.whenClosed.then(() => {
      this.#connections.delete(connection)
      limit.remove(connection)
    })
    return connection
  }

  /** A waiting connection is not read from. What the client sends stays in the operating system. */
  #whileWaiting(
    socket: Socket,
    { connection, cancel }: { connection: () => ServerConnection | null; cancel: () => void },
  ): SocketEvents {
    socket.pause()
    this.#waiting.add(socket)
    return {
      data: (chunk) => connection()?.data(chunk),
      room: () => connection()?.room() ?? null,
      drain: () => connection()?.drain(),
      // A client that ends its connection while it is waiting has given up.
      ended: () => {
        const admitted = connection()
        if (admitted === null) socket.destroy()
        else admitted.ended()
      },
      close: (cause) => {
        cancel()
        this.#waiting.delete(socket)
        connection()?.close(cause)
      },
    }
  }

  #scheduleIdleCheck(): void {
    const { idleMsMax, broker } = this.#options
    if (idleMsMax < 0) return
    this.#cancelIdleCheck = broker.clock.schedule(Math.min(idleMsMax, idleCheckMsMax), () => {
      const since = broker.clock.monotonic() - idleMsMax
      for (const each of this.#connections) each.closeIfIdle(since)
      this.#scheduleIdleCheck()
    })
  }
}

function refused(socket: Socket): SocketEvents {
  socket.destroy()
  return { data() {}, drain() {}, close() {} }
}
