/** The registry's requests and responses, and helpers that read a request. */
import { type JsonValue, parseJson } from '../../schemas/json-value.ts'
import { parseInteger, readObject } from './fields.ts'
import type { Json } from './json-text.ts'
import type { RegistryRecord } from './records.ts'
import { Refusal } from './refusal.ts'
import type { RegistryState } from './state.ts'

export interface RegistryRequest {
  readonly method: string
  /** Includes the query string. */
  readonly path: string
  readonly accept?: string | undefined
  readonly contentType?: string | undefined
  readonly body?: string | undefined
}

export interface RegistryResponse {
  readonly status: number
  readonly contentType?: string
  /** The Allow header. */
  readonly allow?: string
  readonly body: string
}

/** Identifies this registry in responses. */
export interface RegistryIdentity {
  readonly kafkaClusterId: string
  /** The group in which a cluster's registries elect their leader. */
  readonly groupId: string
}

/** A request that has been routed to an endpoint. */
export interface Call {
  readonly state: RegistryState
  readonly identity: RegistryIdentity
  /** The path parameters. */
  readonly parts: readonly string[]
  readonly query: URLSearchParams
  readonly body: string
}

export interface Result {
  readonly status?: number
  readonly body?: Json
  /** A schema's stored text, sent instead of `body`. */
  readonly text?: string
  readonly records?: readonly RegistryRecord[]
}

export const isSet = ({ query }: Call, name: string): boolean =>
  query.get(name)?.toLowerCase() === 'true'

const notFound = () => new Refusal(404, 'HTTP 404 Not Found')

export function parsePathInteger(text: string): number {
  const number = parseInteger(text)
  if (number === undefined) throw notFound()
  return number
}

function integerParameter({ query }: Call, name: string): number | undefined {
  const text = query.get(name)
  return text === null || text.trim() === '' ? undefined : parsePathInteger(text)
}

/** Applies the `offset` and `limit` parameters. */
export function paginate<T>(call: Call, list: readonly T[], max = Number.POSITIVE_INFINITY): T[] {
  const offset = integerParameter(call, 'offset') ?? 0
  const limit = integerParameter(call, 'limit') ?? 0
  if (offset < 0) throw new Refusal(400, `offset must not be negative (was ${offset})`)
  return list.slice(offset, offset + (limit > 0 ? Math.min(limit, max) : max))
}

/** `argument` is Confluent's name for the body, which appears in its error message. */
export function readBody(
  { body }: Call,
  type: string,
  argument: string,
): ReadonlyMap<string, JsonValue> {
  const value = body.trim() === '' ? null : parseJson(body)
  if (value === null) throw new Refusal(422, `${argument} must not be null (was null)`)
  return readObject(type, value)
}
