import type { AnyApi, Shape, Type } from '../../protocol/schema.ts'

type Value = { [name: string]: unknown }

/**
 * The response with this error code for all that a request names. It follows from the declarations:
 * where the response has an error code for each topic or partition, the request has a list of them.
 */
export function errorResponse(api: AnyApi, request: Value, errorCode: number): Value {
  return structOf(api.response.fields, request, errorCode)
}

function structOf(fields: Shape, requested: Value, errorCode: number): Value {
  const entries = Object.entries(fields).map(([name, type]) => {
    if (name === 'errorCode') return [name, errorCode]
    const nested = fieldsIn(type)
    if (nested === null || !holdsErrorCode(nested)) return [name, fieldValue(name, type, requested)]
    const items = listIn(requested, name)
    return [name, items.map((item) => structOf(nested, itemOf(nested, item), errorCode))]
  })
  return Object.fromEntries(entries)
}

const fieldsIn = (type: Type<unknown>): Shape | null =>
  type.kind === 'array' ? (type.of?.fields ?? null) : null

const holdsErrorCode = (fields: Shape): boolean =>
  Object.entries(fields).some(([name, type]) => {
    const nested = fieldsIn(type)
    return name === 'errorCode' || (nested !== null && holdsErrorCode(nested))
  })

/** The list with the same name, or the only one. Produce has `responses` for `topicData`. */
function listIn(requested: Value, name: string): readonly unknown[] {
  const same = requested[name]
  if (Array.isArray(same)) return same
  return Object.values(requested).find((each) => Array.isArray(each)) ?? []
}

/** A list may hold bare numbers or names. They belong to the field that says which one it is. */
function itemOf(fields: Shape, item: unknown): Value {
  if (typeof item === 'object' && item !== null) return item as Value
  const kinds = typeof item === 'number' ? ['int32'] : ['string', 'uuid']
  const field = Object.entries(fields).find(
    ([name, { kind }]) => name !== 'errorMessage' && kinds.includes(kind),
  )
  return field === undefined ? {} : { [field[0]]: item }
}

function fieldValue(name: string, type: Type<unknown>, requested: Value): unknown {
  const given = requested[name]
  const fits = given !== undefined && typeof given === typeof type.zero && type.kind !== 'array'
  if (fits) return given
  // The writer knows the other defaults.
  if ('optional' in type && type.kind !== 'records') return undefined
  if (type.kind === 'struct') return structOf(type.fields!, {}, 0)
  return type.kind === 'string' && type.nullableFrom === 0 ? null : type.zero
}
