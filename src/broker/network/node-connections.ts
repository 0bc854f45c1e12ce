/**
 * Connections to other nodes: one for each node, opened for the first request.
 *
 * When a connection breaks and a new one is refused, the node's process has ended. So its death is
 * noticed at once, before its session times out.
 */
import { type Clock, pause } from '../../host/clock.ts'
import type { Address, Net } from '../../host/net.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { AnyApi, RequestOf, ResponseOf } from '../../protocol/schema.ts'
import { addressOf } from '../../wire/address.ts'
import { Connection, type ConnectionOptions } from '../../wire/connection.ts'
import type { Endpoint } from '../metadata/endpoints.ts'

/** How to connect to a listener that is not PLAINTEXT. */
export type ConnectionSecurity = Pick<ConnectionOptions, 'net' | 'authenticate'>

export interface NodeConnectionsOptions {
  readonly net: Net
  /** For connections over TCP. Absent or undefined: the listeners of the nodes are PLAINTEXT. */
  readonly security?: (() => Promise<ConnectionSecurity> | undefined) | undefined
  readonly clock: Clock
  readonly clientId: string
  readonly connectTimeoutMs: number
  readonly requestTimeoutMs: number
  /** Null: the node's address is unknown. */
  readonly addressOf: (nodeId: number) => Address | null
  /** Called when the process of a node that was connected has ended. */
  readonly onGone?: (nodeId: number) => void
}

export const connectTimeoutMs = 1000
// A dying process closes its connections one by one, and its listener at any time in between.
const reconnectsMax = 20
const reconnectDelayMs = 10

export class NodeConnections {
  readonly #options: NodeConnectionsOptions
  readonly #open = new Map<number, Promise<Connection>>()
  #closed = false

  constructor(options: NodeConnectionsOptions) {
    this.#options = options
  }

  /** Rejects with a KafkaError if there is no response in time. */
  async call<A extends AnyApi>(
    to: number,
    api: A,
    request: RequestOf<A>,
    options: { timeoutMs: number },
  ): Promise<ResponseOf<A>> {
    const connection = await this.#connection(to)
    return connection.call(api, request as never, options)
  }

  /** Opens a connection if there is none, so that the end of the node's process is noticed. */
  watch(nodeId: number): void {
    if (!this.#closed) this.#connection(nodeId).catch(() => {})
  }

  /**
   * Closes the connection to this node and fails its pending requests. The next call reconnects.
   */
  drop(nodeId: number): void {
    const open = this.#open.get(nodeId)
    this.#open.delete(nodeId)
    open?.then(
      (connection) => connection.close(),
      () => {},
    )
  }

  close(): void {
    this.#closed = true
    for (const nodeId of [...this.#open.keys()]) this.drop(nodeId)
  }

  #connection(nodeId: number): Promise<Connection> {
    const known = this.#open.get(nodeId)
    if (known !== undefined) return known
    const opening = this.#connect(nodeId)
    this.#open.set(nodeId, opening)
    opening.then(
      (connection) => connection.onClose(() => this.#lost(nodeId, opening)),
      () => this.#forget(nodeId, opening),
    )
    return opening
  }

  async #connect(nodeId: number): Promise<Connection> {
    const { clock, clientId, connectTimeoutMs, requestTimeoutMs, addressOf } = this.#options
    const address = this.#closed ? null : addressOf(nodeId)
    if (address === null) {
      throw new KafkaError('BROKER_NOT_AVAILABLE', `node ${nodeId} has no known address`)
    }
    const { net, security } = this.#options
    const secured = await ('path' in address ? undefined : security?.())
    return Connection.open({
      ...{ clock, clientId, address, connectTimeoutMs, requestTimeoutMs },
      ...secured,
      net: net.to?.(nodeId, secured?.net) ?? secured?.net ?? net,
    })
  }

  #lost(nodeId: number, opening: Promise<Connection>): void {
    if (!this.#forget(nodeId, opening) || this.#options.onGone === undefined) return
    void this.#checkIsGone(nodeId)
  }

  /**
   * Tries to connect again. A process that hangs, or only closed an idle connection, still accepts
   * a connection. A dead one refuses it.
   */
  async #checkIsGone(nodeId: number): Promise<void> {
    for (let attempt = 0; attempt < reconnectsMax && !this.#closed; attempt++) {
      try {
        await this.#connection(nodeId)
        return
      } catch (error) {
        if (isRefused(error)) return this.#closed ? undefined : this.#options.onGone?.(nodeId)
        if (error instanceof KafkaError && error.error === 'REQUEST_TIMED_OUT') return
      }
      await pause(this.#options.clock, reconnectDelayMs)
    }
  }

  /** False if the connection was dropped before, because there may be a new one already. */
  #forget(nodeId: number, opening: Promise<Connection>): boolean {
    return this.#open.get(nodeId) === opening && this.#open.delete(nodeId)
  }
}

/** Whether no process listens on the port or on the socket's path. */
export function isRefused(error: unknown): boolean {
  const cause =
    error instanceof KafkaError ? (error.cause as NodeJS.ErrnoException | undefined) : undefined
  return cause?.code === 'ECONNREFUSED' || cause?.code === 'ENOENT'
}

export interface BrokerConnectionsOptions {
  readonly host: { readonly net: Net; readonly clock: Clock }
  readonly brokerId: number
  /** Part of the client id. */
  readonly purpose: string
  readonly requestTimeoutMs: number
  readonly endpointOf: (id: number) => Endpoint | null
  readonly security?: NodeConnectionsOptions['security']
}

/** Connections to the other brokers at the endpoints that they have registered. */
export function brokerConnections(options: BrokerConnectionsOptions): NodeConnections {
  const { host, brokerId, purpose, requestTimeoutMs, endpointOf, security } = options
  return new NodeConnections({
    net: host.net,
    security,
    clock: host.clock,
    clientId: `broker-${brokerId}-${purpose}`,
    connectTimeoutMs,
    requestTimeoutMs,
    addressOf: (id) => {
      const endpoint = endpointOf(id)
      return endpoint === null ? null : addressOf(endpoint.host, endpoint.port)
    },
  })
}
