/**
 * The network between the machines. Like TCP it keeps the order of the bytes and loses none while
 * the connection lives. It can be slow, a path can be cut in one or both directions, and
 * connections can break.
 */
import { int16At, int32At } from '../../../src/base/bytes.ts'
import type { Address, Net, ServerSocket, Socket, SocketEvents } from '../../../src/host/net.ts'
import { completeRollback } from '../../../src/protocol/apis/complete-rollback.ts'
import { apis } from '../../../src/protocol/apis/index.ts'
import { prepareRollback } from '../../../src/protocol/apis/prepare-rollback.ts'
import { rollBackMetadata } from '../../../src/protocol/apis/roll-back-metadata.ts'
import type { SeededRandom } from '../random.ts'
import type { Trace } from '../trace.ts'
import type { Life, Machine } from './machine.ts'

interface Listener {
  readonly machine: Machine
  readonly life: Life
  readonly accept: (socket: Socket) => SocketEvents
}

const heldMs = 40
const apiNames = new Map(
  [...apis, prepareRollback, rollBackMetadata, completeRollback].map(({ key, name }) => [
    key,
    name,
  ]),
)

export class SimNet {
  readonly trace: Trace
  readonly #random: SeededRandom
  readonly #listeners = new Map<string, Listener>()
  readonly #pairs = new Set<Pair>()
  /** Paths on which nothing passes, as `from to`. */
  readonly cuts = new Set<string>()
  /** Now and then a message takes longer, by up to this much. */
  hiccupMs = 0
  /** Every message takes this much longer. */
  slowMs = 0
  /** The address from which every connection seems to come. */
  clientHost = '10.0.0.1'
  /** The number of requests from machines that aren't brokers. */
  clientRequests = 0
  /** Called when a request is sent. A cut that it makes holds this request back too. */
  onRequest: ((request: { api: string; from: Machine; to: Machine }) => void) | null = null

  constructor(random: SeededRandom, trace: Trace) {
    this.#random = random
    this.trace = trace
  }

  of(machine: Machine): Net {
    return {
      listen: async (address, accept) => this.#listen(machine, address, accept),
      connect: (address, events) => this.#connect(machine, address, events),
    }
  }

  /** Stops everything between two machines, in both directions. */
  cut(a: Machine, b: Machine): void {
    this.cuts.add(`${a.name} ${b.name}`).add(`${b.name} ${a.name}`)
  }

  heal(a: Machine, b: Machine): void {
    this.cuts.delete(`${a.name} ${b.name}`)
    this.cuts.delete(`${b.name} ${a.name}`)
  }

  isCut(from: Machine, to: Machine): boolean {
    return this.cuts.size > 0 && this.cuts.has(`${from.name} ${to.name}`)
  }

  latency(): number {
    const usual = this.slowMs + 0.2 + this.#random.number() * 2
    return this.#random.chance(0.03) ? usual + this.#random.number() * this.hiccupMs : usual
  }

  /** Breaks connections, each with this probability. */
  break(chance: number): void {
    for (const pair of [...this.#pairs]) if (this.#random.chance(chance)) pair.break()
  }

  /** A process has ended. Its connections close, as soon as the paths are open. */
  ended(machine: Machine): void {
    for (const [key, listener] of this.#listeners) {
      if (listener.machine === machine) this.#listeners.delete(key)
    }
    for (const pair of [...this.#pairs]) pair.lost(machine)
  }

  #listen(
    machine: Machine,
    address: Address,
    accept: (socket: Socket) => SocketEvents,
  ): ServerSocket {
    const key = keyOf(address)
    this.#listeners.set(key, { machine, life: machine.life, accept })
    return {
      address,
      close: async () => void this.#listeners.delete(key),
    }
  }

  #connect(from: Machine, address: Address, events: SocketEvents): Promise<Socket> {
    return new Promise((resolve, reject) => {
      const attempt = () => {
        const listener = this.#listeners.get(keyOf(address))
        const host = 'host' in address ? address.host : address.path
        const isUnreachable =
          this.cuts.has(`${from.name} ${host}`) || this.cuts.has(`${host} ${from.name}`)
        // TCP repeats the first packet until it arrives.
        if (isUnreachable) return void from.after(heldMs, attempt)
        if (listener === undefined) {
          const refused = Object.assign(new Error(`connect ECONNREFUSED ${keyOf(address)}`), {
            code: 'ECONNREFUSED',
            address: host,
            ...('port' in address && { port: address.port }),
          })
          return reject(refused)
        }
        const pair = new Pair(this, from, listener.machine, () => this.#pairs.delete(pair))
        this.#pairs.add(pair)
        pair.client.events = events
        // The kernel accepts the connection, even if the process is paused.
        listener.machine.after(this.latency(), () => {
          if (pair.isOver) return
          pair.server.events = listener.accept(pair.server)
          pair.server.deliver()
        })
        resolve(pair.client)
      }
      from.after(this.latency(), attempt)
    })
  }
}

const keyOf = (address: Address): string =>
  'path' in address ? address.path : `${address.host}:${address.port}`

/** A copy, because the sender may overwrite its buffers after the write. */
function copyOf(pieces: readonly Uint8Array[]): Uint8Array {
  let size = 0
  for (const piece of pieces) size += piece.length
  const copy = new Uint8Array(size)
  let position = 0
  for (const piece of pieces) {
    copy.set(piece, position)
    position += piece.length
  }
  return copy
}

/** The two ends of one connection. */
class Pair {
  readonly client: End
  readonly server: End
  readonly #net: SimNet
  /** The API of each request without a response, by its correlation id. */
  readonly #requests = new Map<number, string>()
  readonly #forget: () => void
  isOver = false

  constructor(net: SimNet, from: Machine, to: Machine, forget: () => void) {
    this.#net = net
    this.client = new End(net, from, this)
    this.server = new End(net, to, this)
    this.client.other = this.server
    this.server.other = this.client
    this.#forget = forget
  }

  /** Adds each request or response in these bytes to the trace. */
  trace(from: End, bytes: Uint8Array): void {
    const isRequest = from === this.client
    for (let at = 0; at + 8 <= bytes.length; at += 4 + int32At(bytes, at)) {
      const correlationId = int32At(bytes, at + (isRequest ? 8 : 4))
      if (isRequest) this.#requests.set(correlationId, apiNames.get(int16At(bytes, at + 4)) ?? '?')
      const what = isRequest ? 'request' : 'response'
      const api = this.#requests.get(correlationId)
      if (isRequest) from.machine.initiatives++
      if (isRequest && !from.machine.name.startsWith('broker')) this.#net.clientRequests++
      if (!isRequest) this.#requests.delete(correlationId)
      else this.#net.onRequest?.({ api: api!, from: from.machine, to: from.other.machine })
      this.#net.trace.add(
        from.machine.name,
        '->',
        from.other.machine.name,
        what,
        correlationId,
        api,
      )
    }
  }

  break(): void {
    this.#net.trace.add(
      'network',
      'breaks',
      this.client.machine.name,
      '->',
      this.server.machine.name,
    )
    this.over()
    for (const end of [this.client, this.server]) end.closedSoon(new Error('read ECONNRESET'))
  }

  lost(machine: Machine): void {
    for (const end of [this.client, this.server]) {
      if (end.machine === machine) end.hangUp()
    }
  }

  over(): void {
    this.isOver = true
    this.#forget()
  }
}

class End implements Socket {
  readonly remoteHost: string
  readonly machine: Machine
  readonly #net: SimNet
  readonly #pair: Pair
  events: SocketEvents | null = null
  other!: End
  /** What is on its way to this end. */
  readonly #arriving: (Uint8Array | 'end')[] = []
  #isUnderWay = false
  #isPaused = false
  #isClosed = false

  constructor(net: SimNet, machine: Machine, pair: Pair) {
    this.#net = net
    this.remoteHost = net.clientHost
    this.machine = machine
    this.#pair = pair
  }

  write(pieces: readonly Uint8Array[]): boolean {
    if (this.#isClosed) return true
    const bytes = copyOf(pieces)
    this.#pair.trace(this, bytes)
    this.other.#receive(bytes)
    return true
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.deliver()
  }

  end(): void {
    this.hangUp()
  }

  destroy(): void {
    this.hangUp()
  }

  /** Closes this end. The other end learns it after all data that was sent. */
  hangUp(): void {
    if (this.#isClosed) return
    this.closedSoon()
    this.other.#receive('end')
  }

  closedSoon(cause?: Error): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#arriving.length = 0
    this.machine.after(0, () => this.events?.close(cause))
  }

  #receive(piece: Uint8Array | 'end'): void {
    if (this.#isClosed) return
    this.#arriving.push(piece)
    if (!this.#isUnderWay) this.#carry()
  }

  /**
   * Delivers one piece after the other, which keeps their order. While the path is cut, it tries
   * again later.
   */
  #carry(): void {
    this.#isUnderWay = true
    const isCut = this.#net.isCut(this.other.machine, this.machine)
    const delayMs = isCut ? heldMs : this.#net.latency()
    this.machine.after(delayMs, () => {
      if (this.#net.isCut(this.other.machine, this.machine)) return this.#carry()
      this.#isUnderWay = false
      this.deliver()
    })
  }

  deliver(): void {
    if (this.events === null || this.#isPaused || this.#isUnderWay || this.#isClosed) return
    for (const piece of this.#arriving.splice(0)) {
      if (piece === 'end') {
        this.#pair.over()
        return this.closedSoon()
      }
      this.events.data(piece)
    }
  }
}
