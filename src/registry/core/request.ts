/** A request to the registry, and what the registry answers. */
import { type JsonValue, parseJson } from '../../schemas/json-value.ts'
import { parseInteger, readObject } from './fields.ts'
import type { Json } from './json-text.ts'
import type { RegistryRecord } from './records.ts'
import { Refusal } from './refusal.ts'
import type { RegistryState } from './state.ts'

export interface RegistryRequest {
  readonly method: string
  /** With the query, as in the first line of an HTTP request. */
  readonly path: string
  readonly accept?: string | undefined
  readonly contentType?: string | undefined
  readonly body?: string | undefined
}

export interface RegistryResponse {
  readonly status: number
  readonly contentType?: string
  /** The methods that the path has. */
  readonly allow?: string
  readonly body: string
}

/** The registry that answers. */
export interface RegistryIdentity {
  readonly kafkaClusterId: string
  /** The group in which several registries of a cluster choose a leader. */
  readonly groupId: string
}

/** A request that has found its endpoint. */
export interface Call {
  readonly state: RegistryState
  readonly identity: RegistryIdentity
  /** The parts of the path that stand for a name or a number. */
  readonly parts: readonly string[]
  readonly query: URLSearchParams
  readonly body: string
}

export interface Result {
  readonly status?: number
  readonly body?: Json
  /** In place of `body`: the JSON of a schema as it is stored. */
  readonly text?: string
  readonly records?: readonly RegistryRecord[]
}

export const isSet = ({ query }: Call, name: string): boolean =>
  query.get(name)?.toLowerCase() === 'true'

const notFound = () => new Refusal(404, 'HTTP 404 Not Found')

export function integerPart(text: string): number {
  const number = parseInteger(text)
  if (number === undefined) throw notFound()
  return number
}

function integerParameter({ query }: Call, name: string): number | undefined {
  const text = query.get(name)
  return text === null || text.trim() === '' ? undefined : integerPart(text)
}

/** The part of a list that `offset` and `limit` name. */
export function page<T>(call: Call, list: readonly T[], max = Number.POSITIVE_INFINITY): T[] {
  const offset = integerParameter(call, 'offset') ?? 0
  const limit = integerParameter(call, 'limit') ?? 0
  if (offset < 0) throw new Refusal(400, `offset must not be negative (was ${offset})`)
  return list.slice(offset, offset + (limit > 0 ? Math.min(limit, max) : max))
}

/** `argument` is Confluent's name for the body, which its message shows. */
export function members(
  { body }: Call,
  type: string,
  argument: string,
): ReadonlyMap<string, JsonValue> {
  const value = body.trim() === '' ? null : parseJson(body)
  if (value === null) throw new Refusal(422, `${argument} must not be null (was null)`)
  return readObject(type, value)
}
