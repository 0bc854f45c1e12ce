/** A record as a tree of fields, which keeps types, all digits of numbers and binary data. */
import { isUtf8 } from 'node:buffer'
import { groupBy } from '../base/group-by.ts'
import { elementsOf, isJson, membersOf, withoutBlanks } from '../record-json/json-text.ts'
import { base64In } from '../record-json/record-json.ts'
import type { Step } from './field-path.ts'

export interface Node {
  /** `text` is outside JSON. `json` is nested too deeply to be split. */
  readonly type:
    | 'object'
    | 'array'
    | 'string'
    | 'number'
    | 'boolean'
    | 'null'
    | 'json'
    | 'text'
    | 'bytes'
  /** Of a leaf: the content of a string or text, base64 for bytes, and otherwise JSON. */
  readonly text: string
  readonly children?: ReadonlyMap<Step, Node>
  /** What follows each child of a text. */
  readonly separators?: readonly string[]
  /** The object or array was the content of a JSON string. */
  readonly isQuoted?: boolean
}

export interface Parts {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly (readonly [name: string, value: Uint8Array | null])[]
}

const depthMax = 64
/** Columns or markup first, so that a name with one more word shifts only its own column. */
const textLevels = [/([|,;&\t<>\n])/, /( +)/]
const textCharactersMax = 64 * 1024

export const makeObject = (members: Iterable<readonly [Step, Node]>): Node => ({
  type: 'object',
  text: '',
  children: new Map(members),
})

export const makeArray = (elements: readonly Node[]): Node => ({
  type: 'array',
  text: '',
  children: new Map(elements.entries()),
})

/** The root has the members `key`, `value` and `headers`. A repeated header is an array. */
export function parseParts({ key, value, headers }: Parts): Node {
  const named = [...groupBy(headers, ([name]) => name)].map(([name, all]) => {
    const values = all.map(([, bytes]) => parseBytes(bytes, 'headers'))
    return [name, values.length === 1 ? values[0]! : makeArray(values)] as const
  })
  return makeObject([
    ['key', parseBytes(key, 'key')],
    ['value', parseBytes(value, 'value')],
    ['headers', makeObject(named)],
  ])
}

export function parseBytes(bytes: Uint8Array | null, part: string): Node {
  if (bytes === null) return { type: 'null', text: 'null' }
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  if (!isUtf8(buffer)) return { type: 'bytes', text: buffer.toString('base64') }
  const text = buffer.toString()
  if (part !== 'headers' && isContainer(text)) return parseJson(text.trim(), 0)
  // Binary data may happen to be UTF-8, and has no words.
  const hasWords = part === 'value' && text.length <= textCharactersMax && !/[\0-\x08]/.test(text)
  return parseText(text, hasWords ? textLevels : [])
}

const isContainer = (text: string): boolean => /^\s*[[{]/.test(text) && isJson(text)

function parseText(text: string, [separator, ...rest]: readonly RegExp[]): Node {
  if (separator === undefined) return { type: 'text', text }
  const pieces = text.split(separator)
  if (pieces.length === 1) return parseText(text, rest)
  const words = pieces.filter((_, i) => i % 2 === 0).map((word) => parseText(word, rest))
  const separators = pieces.filter((_, i) => i % 2 === 1)
  return { type: 'text', text: '', children: new Map(words.entries()), separators }
}

function parseJson(json: string, depth: number): Node {
  const first = json[0]!
  if (first === '"') {
    const text = JSON.parse(json) as string
    if (depth >= depthMax || !isContainer(text)) return { type: 'string', text }
    return { ...parseJson(text.trim(), depth), isQuoted: true }
  }
  if (first !== '{' && first !== '[')
    return {
      type: first === 'n' ? 'null' : 'tf'.includes(first) ? 'boolean' : 'number',
      text: json,
    }
  if (depth >= depthMax) return { type: 'json', text: withoutBlanks(json) }
  return first === '['
    ? makeArray(elementsOf(json).map((text) => parseJson(text, depth + 1)))
    : makeObject(membersOf(json).map(({ name, text }) => [name, parseJson(text, depth + 1)]))
}

/** The content of a key, a value or a leaf, without the quotes that JSON would add. */
export function formatContent(node: Node): string {
  const { type, text, children, separators } = node
  if (children === undefined) return text
  if (type !== 'text') return formatJson(node)
  return [...children.values()]
    .map((word, i) => formatContent(word) + (separators![i] ?? ''))
    .join('')
}

export function formatJson(node: Node): string {
  const { type, text, children, isQuoted } = node
  if (type === 'bytes') return `{"base64":"${text}"}`
  if (type === 'text' || type === 'string') return JSON.stringify(formatContent(node))
  if (children === undefined) return text
  const json =
    type === 'array'
      ? `[${[...children.values()].map(formatJson).join(',')}]`
      : `{${[...children].map(([name, child]) => `${JSON.stringify(name)}:${formatJson(child)}`).join(',')}}`
  return isQuoted ? JSON.stringify(json) : json
}

/** A key or a value as `readRecordJson` takes it. */
export function formatPart(node: Node): string {
  const json = formatJson(node)
  return node.type === 'object' && base64In(json) !== null ? JSON.stringify(json) : json
}

/** Sorts the members of every object, whose order means nothing in JSON. */
export function sortMembers(node: Node): Node {
  if (node.children === undefined || node.type === 'text') return node
  const children = [...node.children].map(([step, child]) => [step, sortMembers(child)] as const)
  if (node.type === 'object') children.sort(([a], [b]) => (a < b ? -1 : 1))
  return { ...node, children: new Map(children) }
}

/** Visits every node below the root, parents first. */
export function walk(
  { children }: Node,
  visit: (node: Node, steps: readonly Step[]) => void,
  above: readonly Step[] = [],
): void {
  for (const [step, child] of children ?? []) {
    const steps = [...above, step]
    visit(child, steps)
    walk(child, visit, steps)
  }
}
