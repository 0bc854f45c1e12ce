/**
 * An example value of a JSON schema. Constraints can't be solved in general, so each node proposes
 * a few values, and the validator picks the first that fits.
 */
import { examples, exampleValuesMax, requiredValuesMax } from '../example-values.ts'
import { DataError } from '../format.ts'
import { isJsonObject, JsonNumber, type JsonValue } from '../json-value.ts'
import {
  type ArrayNode,
  followed,
  type Node,
  type NumberNode,
  type ObjectNode,
  type Others,
  type StringNode,
} from './model/nodes.ts'
import { validate } from './validate/validate.ts'

const formatted = new Map([
  ['date', examples.date],
  ['time', `${examples.time}Z`],
  ['date-time', examples.timestamp],
  ['duration', 'PT1S'],
  ['uuid', examples.uuid],
  ['email', 'user@example.com'],
  ['hostname', 'example.com'],
  ['ipv4', '192.0.2.1'],
  ['ipv6', '2001:db8::1'],
  ['uri', 'https://example.com/'],
  ['json-pointer', '/name'],
  ['relative-json-pointer', '0'],
])
const anyValues: JsonValue[] = [examples.text, examples.one, false, new Map(), [], null]

/** Undefined if the schema has no finite value. The value may miss a constraint. */
export function draftExample(root: Node): JsonValue | undefined {
  const open = new Set<Node>()
  let count = 0

  function draft(given: Node): JsonValue | undefined {
    const proposals = propose(given)
    const fitting = proposals.find((value) => fits(given, value))
    return fitting === undefined ? proposals[0] : fitting
  }
  const draftOther = (node: Others) => (typeof node === 'object' ? draft(node) : examples.text)

  function propose(given: Node): JsonValue[] {
    const node = followed(given)
    if (open.has(node) || ++count > requiredValuesMax) return []
    open.add(node)
    const proposals = proposeByKind(node)
    open.delete(node)
    return given.default != null ? [given.default, ...proposals] : proposals
  }

  function proposeByKind(node: Node): JsonValue[] {
    switch (node.kind) {
      case 'never':
        return []
      case 'null':
        return [null]
      case 'boolean':
        return [false, true]
      case 'const':
        return [node.value]
      case 'enum':
        return [...node.values.values()]
      case 'string':
        return proposeStrings(node)
      case 'number':
        return proposeNumbers(node)
      case 'array':
        return proposeArrays(node)
      case 'object':
        return proposeObjects(node)
      case 'combined': {
        const parts = node.schemas.map(propose)
        const all = parts.flat().sort((a, b) => Number(a === null) - Number(b === null))
        const objects = parts.map(([first]) => first).filter(isJsonObject)
        if (node.criterion !== 'allOf' || objects.length < 2) return all.slice(0, exampleValuesMax)
        return [
          new Map(objects.flatMap((object) => [...object])),
          ...all.slice(0, exampleValuesMax),
        ]
      }
      default:
        return anyValues
    }
  }

  function proposeArrays(node: ArrayNode): JsonValue[] {
    const { firstItems = [], items, otherItems, contains, minItems = 0, isUnique } = node
    const first = firstItems.map(draft).filter((item) => item !== undefined)
    const rest = contains ?? items ?? otherItems
    const pool = typeof rest === 'object' ? propose(rest).filter((v) => fits(rest, v)) : anyValues
    const missing = Math.max(minItems - first.length, first.length === 0 ? 1 : 0)
    if (pool.length === 0 || missing > exampleValuesMax) return [first]
    const others = Array.from(
      { length: missing },
      (_, at) => pool[isUnique ? at % pool.length : 0]!,
    )
    count += missing
    return [[...first, ...others], first, []]
  }

  function proposeObjects({ properties, required, otherProperties }: ObjectNode): JsonValue[] {
    const members = new Map<string, JsonValue>()
    for (const name of new Set([...properties.keys(), ...required])) {
      const isRequired = required.has(name)
      if (!isRequired && count > exampleValuesMax) continue
      const node = properties.get(name)
      const value = draftOther(node ?? otherProperties)
      if (value === undefined && isRequired) return []
      if (value !== undefined && (isRequired || fits(node!, value))) members.set(name, value)
    }
    const least = new Map([...members].filter(([name]) => required.has(name)))
    return [members, least, new Map([...members, ['key', examples.text]])]
  }

  return draft(root)
}

function proposeStrings({ format = '', minLength = 0, maxLength }: StringNode): string[] {
  const length = Math.min(minLength, requiredValuesMax)
  const sized = [examples.text, 'TEXT', '1'].map((text) =>
    text.padEnd(length, text).slice(0, maxLength),
  )
  return formatted.has(format) ? [formatted.get(format)!, ...sized] : sized
}

function proposeNumbers(node: NumberNode): JsonNumber[] {
  const bounds = [node.minimum, node.exclusiveMinimum, node.maximum, node.exclusiveMaximum]
  const known = bounds.filter((bound) => bound !== undefined)
  const limits = known.map(({ text }) => Number(text))
  const step = Number(node.multipleOf?.text ?? 1)
  const near = limits.flatMap((limit) =>
    [0, 1, -1].map((by) => (Math.round(limit / step) + by) * step),
  )
  const middle = (Math.min(...limits) + Math.max(...limits)) / 2
  const numbers = [1, step, 2, 3, 0, ...near, middle].filter(Number.isFinite)
  return [...numbers.map((n) => new JsonNumber(String(Number(n.toPrecision(15))))), ...known]
}

function fits(node: Node, value: JsonValue): boolean {
  try {
    validate(node, value, 0)
    return true
  } catch (error) {
    if (error instanceof DataError) return false
    throw error
  }
}
