import type { ReusableBuffers } from '../../base/reusable-buffers.ts'
import type { Access } from '../../metadata/authorizer.ts'
import { vote } from '../../protocol/apis/vote.ts'
import type { Principal } from '../../protocol/principal.ts'
import type { AnyApi, Api, RequestOf, SentResponseOf, Shape } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'

/** Where a request comes from, and its header. */
export interface Call {
  readonly apiVersion: number
  readonly correlationId: number
  readonly clientId: string | null
  /** Such as `127.0.0.1`. For group members, Kafka shows it with a slash in front. */
  readonly clientHost: string
  /** Who the client is. Without authentication it is anonymous. */
  readonly principal: Principal
  /** Whether the client uses a unix socket. Only the owner of the cluster can open it. */
  readonly isOwner: boolean
  /** What the client may do. Null: everything. */
  readonly access: Access | null
  /** The listener that received the request. The response has the brokers' endpoints for it. */
  readonly listener: string
  /** The handlers of this listener by API key. */
  readonly served: ReadonlyMap<number, Handler>
  /**
   * Aborted when the connection is closed, the client sends no more, or the broker stops. A request
   * that waits must then be answered with what there is.
   */
  readonly disconnected: AbortSignal
  /** For records that go into the response. Absent if nothing reports that they have been sent. */
  readonly buffers?: ReusableBuffers
}

/** Only a listener of the quorum serves Vote requests. */
export const isOnControllerListener = ({ served }: Pick<Call, 'served'>): boolean =>
  served.has(vote.key)

export interface Handler {
  readonly api: AnyApi
  /** Null: there is no response, as for Produce with acks=0. */
  // biome-ignore lint/suspicious/noExplicitAny: the registry holds handlers of every API
  handle(broker: Broker, request: any, call: Call): Promise<any> | any
}

/**
 * Declares a handler. It translates a request into an event and an outcome into a response. Rules
 * belong in a core.
 */
export function handler<Req extends Shape, Res extends Shape>(
  api: Api<Req, Res>,
  handle: (
    broker: Broker,
    request: RequestOf<Api<Req, Res>>,
    call: Call,
  ) => Promise<SentResponseOf<Api<Req, Res>> | null> | SentResponseOf<Api<Req, Res>> | null,
): Handler {
  return { api, handle }
}

/** Thrown to close the client's connection, for a request that breaks the protocol. */
export class CloseConnection extends Error {
  override name = 'CloseConnection'
  /** The topic that the failed request was about, for the client timeline. */
  topic = ''
  /** Set if the request was rejected before it reached its handler. */
  request: RejectedRequest | null = null
}

export interface RejectedRequest {
  readonly api: string
  readonly apiVersion: number
  readonly lowestVersion: number
}
