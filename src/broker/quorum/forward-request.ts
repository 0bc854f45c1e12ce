/**
 * Forwards requests to the active controller (KIP-590). If it is another node, the requests of
 * clients are sent in an Envelope, and those of brokers as they are.
 */
import type { Clock } from '../../host/clock.ts'
import { addressBytes, addressText } from '../../protocol/address-bytes.ts'
import { envelope } from '../../protocol/apis/envelope.ts'
import {
  decodeFrom,
  encodeInto,
  requestHeaderVersion,
  responseHeaderVersion,
} from '../../protocol/codec.ts'
import { code, errorName, KafkaError } from '../../protocol/errors.ts'
import { requestHeader, responseHeader } from '../../protocol/headers.ts'
import { anonymous, ownerType, type Principal, type Requester } from '../../protocol/principal.ts'
import { Reader } from '../../protocol/reader.ts'
import { decodePrincipal, encodePrincipal } from '../../protocol/records/member-bytes.ts'
import type { AnyApi, RequestOf, ResponseOf } from '../../protocol/schema.ts'
import { Writer } from '../../protocol/writer.ts'
import type { ChangeNotifier } from './change-notifier.ts'
import type { Peers } from './peers.ts'

/** After these errors there may be another active controller. */
const retriable: ReadonlySet<string> = new Set([
  'NOT_CONTROLLER',
  'NETWORK_EXCEPTION',
  'REQUEST_TIMED_OUT',
  'BROKER_NOT_AVAILABLE',
])

const retryDelayMs = 50

export interface Forwarding<A extends AnyApi> {
  readonly nodeId: number
  readonly clock: Clock
  readonly peers: Peers
  readonly changes: ChangeNotifier
  /** The current leader; −1: there is none. */
  readonly leaderId: () => number
  /** Submits the request on this node. Null if it is not the active controller. */
  readonly submit: () => Promise<ResponseOf<A>> | null
}

export interface ForwardedRequest<A extends AnyApi> {
  readonly api: A
  readonly request: RequestOf<A>
  readonly timeoutMs: number
  /** Null for a request of this node itself. */
  readonly client: Requester | null
  /** Once it's aborted, the request isn't sent again. */
  readonly signal?: AbortSignal | undefined
}

/** Retries until the active controller has answered or the time is over. */
export async function forwardRequest<A extends AnyApi>(
  { nodeId, clock, peers, changes, leaderId, submit }: Forwarding<A>,
  { api, request, timeoutMs, client, signal }: ForwardedRequest<A>,
): Promise<ResponseOf<A>> {
  const until = clock.monotonic() + timeoutMs
  for (;;) {
    if (signal?.aborted) throw new KafkaError('NETWORK_EXCEPTION', 'the client has disconnected')
    const leftMs = until - clock.monotonic()
    const leader = leaderId()
    try {
      const own = submit()
      if (own !== null) return await own
      if (leader >= 0 && leader !== nodeId) {
        return await callController(peers, { to: leader, api, request, client, timeoutMs: leftMs })
      }
    } catch (error) {
      if (!(error instanceof KafkaError) || !retriable.has(error.error)) throw error
    }
    if (leftMs <= 0) {
      throw new KafkaError('REQUEST_TIMED_OUT', 'the metadata quorum has no reachable leader')
    }
    await changes.next(Math.min(leftMs, retryDelayMs))
  }
}

interface ControllerCall<A extends AnyApi> extends ForwardedRequest<A> {
  readonly to: number
}

/** Throws NOT_CONTROLLER if the node is not the active controller. */
async function callController<A extends AnyApi>(
  peers: Peers,
  { to, api, request, timeoutMs, client }: ControllerCall<A>,
): Promise<ResponseOf<A>> {
  if (!api.listeners.includes('broker')) {
    const response = await peers.call(to, api, request, { timeoutMs })
    const { errorCode } = response as { errorCode?: number }
    if (errorCode === code('NOT_CONTROLLER')) throw new KafkaError('NOT_CONTROLLER')
    return response
  }
  const version = client?.apiVersion ?? api.stable
  const wrapped = {
    requestData: encodeRequest(api, version, request, client?.clientId ?? null),
    // An Apache Kafka controller refuses an envelope without a principal.
    requestPrincipal: encodePrincipal({ tokenAuthenticated: false, ...senderOf(client) }),
    clientHostAddress: addressBytes(client?.clientHost ?? '0.0.0.0'),
  }
  const response = await peers.call(to, envelope, wrapped, { timeoutMs })
  if (response.errorCode !== 0) throw new KafkaError(errorName(response.errorCode))
  const reader = new Reader(response.responseData ?? new Uint8Array(0))
  decodeFrom(reader, responseHeader, responseHeaderVersion(api, version))
  return decodeFrom(reader, api.response, version) as ResponseOf<A>
}

function senderOf(client: Requester | null): Principal {
  const { name } = client?.principal ?? anonymous
  return client === null || client.isOwner ? { type: ownerType, name } : client.principal
}

function encodeRequest(
  api: AnyApi,
  version: number,
  request: unknown,
  clientId: string | null,
): Uint8Array {
  const writer = new Writer()
  const header = {
    requestApiKey: api.key,
    requestApiVersion: version,
    correlationId: 0,
    clientId: clientId ?? '',
  }
  encodeInto(writer, requestHeader, requestHeaderVersion(api, version), header)
  encodeInto(writer, api.request, version, request as never)
  return writer.toBuffer()
}

interface EnvelopeContent {
  readonly api: AnyApi
  readonly request: unknown
  readonly correlationId: number
  readonly client: Requester
}

/** Decodes the request in an Envelope. `apis`: the APIs that it may have. */
export function decodeEnvelope(
  { requestData, requestPrincipal, clientHostAddress }: RequestOf<typeof envelope>,
  apis: ReadonlyMap<number, AnyApi>,
): EnvelopeContent {
  const reader = new Reader(requestData)
  const key = reader.int16()
  const version = reader.int16()
  const api = apis.get(key)
  if (api === undefined || version < api.versions[0] || version > api.versions[1]) {
    throw new KafkaError('UNSUPPORTED_VERSION', `API ${key} version ${version} in an envelope`)
  }
  reader.position = 0
  const headerVersion = requestHeaderVersion(api, version)
  const { correlationId, clientId } = decodeFrom(reader, requestHeader, headerVersion)
  const request = decodeFrom(reader, api.request, version)
  const principal = requestPrincipal === null ? anonymous : decodePrincipal(requestPrincipal)
  const clientHost = addressText(clientHostAddress)
  // A delegation token can give a client a principal of any type.
  const isOwner = principal.type === ownerType && principal.tokenAuthenticated !== true
  return {
    api,
    request,
    correlationId,
    client: { principal, clientHost, clientId, apiVersion: version, isOwner },
  }
}

/** Encodes the response in an Envelope. */
export function encodeResponse(
  api: AnyApi,
  version: number,
  correlationId: number,
  response: unknown,
): Uint8Array {
  const writer = new Writer()
  encodeInto(writer, responseHeader, responseHeaderVersion(api, version), { correlationId })
  encodeInto(writer, api.response, version, response as never)
  return writer.toBuffer()
}
