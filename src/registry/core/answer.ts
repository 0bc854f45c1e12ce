/**
 * Handles a request from the registry's state. A change returns records, which the server must
 * write to `_schemas`, read back and apply before it sends the response.
 */
import { SchemaError } from '../../schemas/format.ts'
import { JsonError } from '../../schemas/json-value.ts'
import { type Endpoint, findRoute } from './endpoints/table.ts'
import { FieldError } from './fields.ts'
import { compactJson } from './json-text.ts'
import { canRead, chooseType } from './media-types.ts'
import { parseTarget } from './path.ts'
import type { RegistryRecord } from './records.ts'
import { Refusal } from './refusal.ts'
import type { RegistryIdentity, RegistryRequest, RegistryResponse } from './request.ts'
import type { RegistryState } from './state.ts'

export interface Answer {
  /** Must be written in this order. */
  readonly records: readonly RegistryRecord[]
  readonly response: RegistryResponse
  /** The error code in the response, if the request is refused. */
  readonly refusalCode?: number
}

/** For any method but GET, the state must be caught up with the end of the topic. */
export function answer(
  state: RegistryState,
  request: RegistryRequest,
  identity: RegistryIdentity,
): Answer {
  const { method, path, accept, body = '' } = request
  if (/^[^?]*\/\//.test(path)) return { records: [], response: emptyNameResponse }
  let contentType: string | undefined
  try {
    const { segments, query } = parseTarget(state, path)
    const { parts, methods } = findRoute(segments)
    if (method === 'OPTIONS') return { records: [], response: describeMethods(methods) }
    const endpoint = methods.get(method === 'HEAD' ? 'GET' : method)
    if (endpoint === undefined) throw new Refusal(405, 'HTTP 405 Method Not Allowed')
    contentType = chooseType(accept)
    if (contentType === undefined) throw new Refusal(406, 'HTTP 406 Not Acceptable')
    if (body !== '' && !canRead(request.contentType)) {
      throw new Refusal(415, 'HTTP 415 Unsupported Media Type')
    }
    const result = endpoint({ state, identity, parts, query, body })
    const { status = 200, records = [] } = result
    if (status === 204) return { records, response: { status, body: '' } }
    const json = result.text ?? compactJson(result.body ?? null)
    return { records, response: { status, contentType, body: method === 'HEAD' ? '' : json } }
  } catch (error) {
    const refusal = toRefusal(error)
    return {
      records: [],
      response: refusalResponse(refusal, contentType),
      refusalCode: refusal.code,
    }
  }
}

export function refusalResponse(
  { code, message }: Refusal,
  contentType: string | undefined,
): RegistryResponse {
  const status = Number(String(code).slice(0, 3))
  const body = compactJson({ error_code: code, message })
  return { status, ...(contentType !== undefined && { contentType }), body }
}

/** Confluent's web server also responds with HTML here. */
const emptyNameResponse: RegistryResponse = {
  status: 400,
  contentType: 'text/html;charset=iso-8859-1',
  body: '<html><body>The path has two slashes together.</body></html>\n',
}

function describeMethods(methods: ReadonlyMap<string, Endpoint>): RegistryResponse {
  const names = [...(methods.has('GET') ? ['HEAD'] : []), ...methods.keys(), 'OPTIONS']
  const [allow, body] = [names.join(','), names.join(', ')]
  return { status: 200, contentType: 'text/plain', allow, body }
}

function toRefusal(error: unknown): Refusal {
  if (error instanceof Refusal) return error
  if (error instanceof JsonError || error instanceof FieldError) {
    return new Refusal(400, error.message)
  }
  // The topic contains an invalid schema.
  if (error instanceof SchemaError) return new Refusal(42201, error.message)
  throw error
}
