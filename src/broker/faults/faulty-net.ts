/**
 * The network of a broker, which a test can cut or slow down. A cut acts like a network that loses
 * every packet: connections stay open, nothing arrives, and new connections do not open. What was
 * sent waits until the cut ends, as in TCP.
 *
 * Unix sockets that this broker listens on are never affected, because tools end the faults there.
 */
import type { Cancel, Clock } from '../../host/clock.ts'
import type { Address, Net, ServerSocket, Socket, SocketEvents } from '../../host/net.ts'
import type { PortHolder } from '../../host/ports.ts'

export interface NetworkFault {
  readonly id: string
  /** The broker that is cut off or slow. −1: all are slow. */
  readonly brokerId: number
  /** `none`: the broker is only slow. */
  readonly cutFrom: 'none' | 'brokers' | 'everybody'
  /** What the broker sends arrives later by this time. */
  readonly delayMs: number
  /** The fault ends after this time. 0: only `remove` ends it. */
  readonly durationMs: number
}

/** A client of the broker, or another node of the cluster. */
type Peer = number | 'client'

export interface FaultyNetOptions {
  readonly net: Net
  readonly clock: Clock
  readonly brokerId: number
}

export class FaultyNet implements Net {
  readonly #options: FaultyNetOptions
  readonly #faults = new Map<string, { readonly fault: NetworkFault; readonly cancel: Cancel }>()
  readonly #links = new Set<Link>()
  /** Connections that open when a cut ends. */
  #waiting: (() => void)[] = []
  /** Called when a fault has begun or ended. */
  onChange: () => void = () => {}

  constructor(options: FaultyNetOptions) {
    this.#options = options
  }

  /** Most brokers never have a fault, and look no further. */
  get isActive(): boolean {
    return this.#faults.size > 0
  }

  get connectionCount(): number {
    return this.#links.size
  }

  ids(): string[] {
    return [...this.#faults.keys()]
  }

  list(): NetworkFault[] {
    return [...this.#faults.values()].map(({ fault }) => fault)
  }

  add(fault: NetworkFault): void {
    this.remove(fault.id)
    const { id, durationMs } = fault
    const { clock } = this.#options
    const cancel = durationMs > 0 ? clock.schedule(durationMs, () => this.remove(id)) : () => {}
    this.#faults.set(id, { fault, cancel })
    this.onChange()
  }

  remove(id: string): void {
    const found = this.#faults.get(id)
    if (found === undefined) return
    found.cancel()
    this.#faults.delete(id)
    const waiting = this.#waiting
    this.#waiting = []
    for (const each of waiting) each()
    for (const link of this.#links) link.continue()
    this.onChange()
  }

  clear(): void {
    for (const id of this.ids()) this.remove(id)
  }

  isCut(peer: Peer): boolean {
    const { brokerId: own } = this.#options
    return [...this.#faults.values()].some(({ fault: { brokerId, cutFrom } }) => {
      if (cutFrom === 'none') return false
      if (peer === 'client') return brokerId === own && cutFrom === 'everybody'
      return brokerId === own || brokerId === peer
    })
  }

  delayMs(): number {
    const own = [...this.#faults.values()]
      .filter(({ fault: { brokerId } }) => brokerId === this.#options.brokerId || brokerId < 0)
      .map(({ fault }) => fault.delayMs)
    return Math.max(0, ...own)
  }

  connect(address: Address, events: SocketEvents): Promise<Socket> {
    return this.#options.net.connect(address, events)
  }

  async portHolder(port: number): Promise<PortHolder | null> {
    return (await this.#options.net.portHolder?.(port)) ?? null
  }

  to(nodeId: number, over = this.#options.net): Net {
    return {
      listen: (address, accept) => this.listen(address, accept),
      connect: async (address, events) => {
        while (this.isActive && this.isCut(nodeId)) {
          await new Promise<void>((resolve) => void this.#waiting.push(resolve))
        }
        const link = this.#link(nodeId)
        link.events = events
        try {
          link.socket = await over.connect(address, link)
        } catch (error) {
          // A connection that was not opened is not closed either.
          this.#links.delete(link)
          throw error
        }
        return link
      },
    }
  }

  listen(address: Address, accept: (socket: Socket) => SocketEvents): Promise<ServerSocket> {
    const { net } = this.#options
    return this.accepting((...args) => net.listen(...args))(address, accept)
  }

  accepting(listen: Net['listen']): Net['listen'] {
    return (address, accept) => {
      if ('path' in address) return listen(address, accept)
      return listen(address, (socket) => {
        const link = this.#link('client')
        link.socket = socket
        link.events = accept(link)
        return link
      })
    }
  }

  #link(peer: Peer): Link {
    const link = new Link(this, peer, {
      clock: this.#options.clock,
      onClose: () => void this.#links.delete(link),
    })
    this.#links.add(link)
    return link
  }
}

/** Beyond this the sender is told to wait, as by a full socket. */
const waitingBytesMax = 1 << 20

interface Outgoing {
  readonly dueAt: number
  /** Null: the end of the stream. */
  readonly bytes: Uint8Array | null
}

/** One connection, between the system's socket and the code that uses it. */
class Link implements Socket, SocketEvents {
  socket!: Socket
  events!: SocketEvents
  readonly #net: FaultyNet
  readonly #peer: Peer
  readonly #clock: Clock
  readonly #onClose: () => void
  readonly #outgoing: Outgoing[] = []
  #outgoingBytes = 0
  /** What has arrived during a cut. */
  readonly #arrived: (() => void)[] = []
  #isFull = false
  #isPaused = false
  /** The code has closed the connection. During a cut the other side does not learn of it. */
  #isAbandoned = false
  #cancel: Cancel = () => {}

  constructor(net: FaultyNet, peer: Peer, options: { clock: Clock; onClose: () => void }) {
    this.#net = net
    this.#peer = peer
    this.#clock = options.clock
    this.#onClose = options.onClose
  }

  get remoteHost(): string {
    return this.socket.remoteHost
  }

  get peerCertificate(): Uint8Array | null {
    return this.socket.peerCertificate ?? null
  }

  get #isCut(): boolean {
    return this.#net.isActive && this.#net.isCut(this.#peer)
  }

  write(pieces: readonly Uint8Array[]): boolean {
    if (!this.#net.isActive && this.#outgoing.length === 0) return this.socket.write(pieces)
    // A copy, because the sender may overwrite its buffers after the write.
    this.#send(Buffer.concat(pieces))
    this.#isFull = this.#outgoingBytes > waitingBytesMax
    return !this.#isFull
  }

  pause(): void {
    this.#isPaused = true
    this.socket.pause()
  }

  resume(): void {
    this.#isPaused = false
    if (this.#arrived.length === 0) this.socket.resume()
  }

  end(): void {
    if (!this.#net.isActive && this.#outgoing.length === 0) this.socket.end()
    else this.#send(null)
  }

  destroy(): void {
    if (this.#isAbandoned) return
    if (!this.#isCut) return this.socket.destroy()
    this.#isAbandoned = true
    this.#clock.schedule(0, () => this.events.close())
  }

  room(): Uint8Array | null {
    const isDirect = !this.#net.isActive && this.#arrived.length === 0
    return isDirect ? (this.events.room?.() ?? null) : null
  }

  data(chunk: Uint8Array): void {
    if (!this.#net.isActive && this.#arrived.length === 0) this.events.data(chunk)
    else {
      const copy = Uint8Array.from(chunk)
      this.#receive(() => this.events.data(copy))
    }
  }

  drain(): void {
    if (this.#outgoing.length === 0) this.events.drain()
  }

  ended(): void {
    this.#receive(() => {
      if (this.events.ended === undefined) this.socket.end()
      else this.events.ended()
    })
  }

  close(cause?: Error): void {
    this.#receive(() => {
      this.#cancel()
      this.#onClose()
      this.events.close(cause)
    })
  }

  /** Called when a fault has ended. */
  continue(): void {
    if (this.#isCut) return
    if (this.#isAbandoned) {
      this.#onClose()
      return this.socket.destroy()
    }
    const arrived = this.#arrived.splice(0)
    for (const deliver of arrived) deliver()
    if (arrived.length > 0 && !this.#isPaused) this.socket.resume()
    this.#flush()
  }

  #receive(deliver: () => void): void {
    if (this.#isAbandoned) return
    if (this.#arrived.length === 0 && !this.#isCut) return deliver()
    this.#arrived.push(deliver)
    this.socket.pause()
  }

  #send(bytes: Uint8Array | null): void {
    this.#outgoing.push({ bytes, dueAt: this.#clock.monotonic() + this.#net.delayMs() })
    this.#outgoingBytes += bytes?.length ?? 0
    this.#flush()
  }

  #flush(): void {
    this.#cancel()
    const now = this.#clock.monotonic()
    for (let next = this.#outgoing[0]; next !== undefined; next = this.#outgoing[0]) {
      if (this.#isCut) return
      if (next.dueAt > now) {
        this.#cancel = this.#clock.schedule(next.dueAt - now, () => this.#flush())
        return
      }
      this.#outgoing.shift()
      this.#outgoingBytes -= next.bytes?.length ?? 0
      if (next.bytes === null) this.socket.end()
      else this.socket.write([next.bytes])
    }
    if (!this.#isFull) return
    this.#isFull = false
    this.events.drain()
  }
}
