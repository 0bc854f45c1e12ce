/** Records of JSON with a schema. Their data is the JSON text. */
import { javaHashMapOrder } from '../../protocol/java-hash-map.ts'
import { javaHashCode } from '../../protocol/names.ts'
import { DataError, type JsonForm, type SchemaCodec } from '../format.ts'
import { jsonText } from '../java-json.ts'
import { isJsonArray, isJsonObject, type JsonValue, parseJson } from '../json-value.ts'
import { refusing } from '../refusing.ts'
import { draftExample } from './example.ts'
import { followed, type Node } from './model/nodes.ts'
import { type MissingMember, validate } from './validate/validate.ts'
import { canonicalText } from './value-text.ts'

export interface CodecOptions {
  /** Confluent's tools can leave the check out, with `json.fail.invalid.schema=false`. */
  readonly isChecked: boolean
  /** Confluent's tools print the records of a newer draft than 7 as they are. */
  readonly isNewerDraft: boolean
}

export class JsonCodec implements SchemaCodec {
  readonly #root: Node
  readonly #options: CodecOptions

  constructor(root: Node, options: CodecOptions) {
    this.#root = root
    this.#options = options
  }

  decode(data: Uint8Array, form: JsonForm): string {
    return refusing(DataError, () => {
      const text = textOf(data)
      const value = parseJson(text)
      const isRebuilt = form !== 'plain' && this.#options.isChecked && !this.#options.isNewerDraft
      const missing = this.#check(value, text.length, isRebuilt)
      if (form === 'plain') return plainText(value)
      if (!isRebuilt) return canonicalText(value)
      addDefaults(missing)
      return canonicalText(inHashMapOrder(value))
    })
  }

  encode(json: string, form: JsonForm = 'standard'): Uint8Array {
    return refusing(DataError, () => {
      const value = parseJson(json, { rejectsDuplicates: form === 'plain' })
      this.#check(value, json.length)
      const text = form === 'plain' ? plainText(value) : canonicalText(value)
      return Buffer.from(withEscapedSurrogates(text))
    })
  }

  draftExample(): JsonValue | undefined {
    return refusing(DataError, () => draftExample(this.#root))
  }

  declares(member: string): boolean {
    const nodes = new Set([this.#root])
    // The loop also visits the nodes that it adds.
    for (const node of nodes) {
      if (node.kind === 'reference') nodes.add(node.target)
      if (node.kind === 'combined') for (const inner of node.schemas) nodes.add(inner)
      if (node.kind !== 'object') continue
      const { properties, required, patterns, otherProperties } = node
      if (properties.has(member) || required.has(member) || typeof otherProperties === 'object')
        return true
      if (patterns.some(([pattern]) => pattern.occursIn(member))) return true
    }
    return false
  }

  describesObject(): boolean {
    const verdicts = new Map<Node, boolean>()
    const isObject = (given: Node): boolean => {
      const node = followed(given)
      if (node.kind !== 'combined') return node.kind === 'object'
      if (!verdicts.has(node)) {
        // This ends a cycle of references.
        verdicts.set(node, false)
        const { criterion, schemas } = node
        verdicts.set(node, criterion === 'allOf' ? schemas.some(isObject) : schemas.every(isObject))
      }
      return verdicts.get(node)!
    }
    return isObject(this.#root)
  }

  #check(value: JsonValue, length: number, needsDefaults = false): readonly MissingMember[] {
    return this.#options.isChecked ? validate(this.#root, value, length, needsDefaults) : []
  }
}

/** Numbers stay as they were written. Jackson would turn `-0.0` into `0.0`. */
const plainText = (value: JsonValue): string => jsonText(value, ({ text }) => text)

const utf8 = new TextDecoder('utf-8', { fatal: true })

function textOf(data: Uint8Array): string {
  try {
    return utf8.decode(data)
  } catch {
    throw new DataError('the data is no text in UTF-8')
  }
}

/** Jackson writes characters above U+FFFF to a stream of bytes as two escapes. */
const withEscapedSurrogates = (json: string): string =>
  json.replace(/[\ud800-\udfff]/g, (half) => `\\u${half.charCodeAt(0).toString(16).toUpperCase()}`)

/** Confluent's console consumer shows the defaults of members that a record lacks. */
function addDefaults(missing: readonly MissingMember[]): void {
  for (const { object, name, value } of missing) (object as Map<string, JsonValue>).set(name, value)
}

function inHashMapOrder(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return value.map(inHashMapOrder)
  if (!isJsonObject(value)) return value
  const members = javaHashMapOrder([...value], { hash: ([name]) => javaHashCode(name) })
  return new Map(members.map(([name, member]) => [name, inHashMapOrder(member)]))
}
