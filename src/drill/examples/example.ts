/** An example record: the fields that can be varied, and copies in which they are. */
import { membersOf } from '../../record-json/json-text.ts'
import { base64In, formatPart } from '../../record-json/record-json.ts'
import { formatPath, type Step } from '../field-path.ts'
import { type InputRecord, parseRecord } from '../input.ts'
import { formatContent, type Node, parseBytes, walk } from '../record-tree.ts'
import { shiftBytes } from './variants.ts'

export interface Field {
  readonly steps: readonly Step[]
  /** Such as `$.order.id`. */
  readonly path: string
  readonly text: string
}

/** The new text of a field. */
export type Edit = (field: Field) => string

const dateOrTime =
  /^(\d{4}-\d\d-\d\d[T ]?)?(\d\d:\d\d(:\d\d([.,]\d+)?)?( ?(Z|UTC|[+-]\d\d:?\d\d))?)?$/

export class Example {
  readonly record: InputRecord
  /** The strings, numbers and words, except for dates. */
  readonly fields: readonly Field[]
  readonly #members: ReadonlyMap<string, string>
  readonly #parts = new Map<string, Node>()

  constructor(record: InputRecord) {
    this.record = record
    this.#members = new Map(membersOf(record.json.trim()).map(({ name, text }) => [name, text]))
    for (const part of ['key', 'value'] as const)
      if (!this.#isBinary(part)) this.#parts.set(part, parseBytes(record.bytes[part], part))
    const fields: Field[] = []
    const add = ({ type, text, children }: Node, steps: readonly Step[]) => {
      const isText = type === 'string' || type === 'number' || type === 'text'
      if (isText && !children && /^\P{Cc}+$/u.test(text) && !dateOrTime.test(text))
        fields.push({ steps, path: formatPath(steps), text })
    }
    walk({ type: 'object', text: '', children: this.#parts }, add)
    for (const { key, value } of record.bytes.headers)
      add(parseBytes(value, 'headers'), ['headers', key])
    this.fields = fields
  }

  #isBinary(part: 'key' | 'value'): boolean {
    const bytes = this.record.bytes[part]
    if (bytes === null || bytes.length === 0) return false
    const hasControls = bytes.some((byte) => byte < 9)
    return hasControls || base64In(this.#members.get(part) ?? '') !== null
  }

  get hasBinaryKey(): boolean {
    return this.#isBinary('key')
  }

  /** `keyStep` varies a binary key. The copy has no partition, so that copies reach all of them. */
  copy(edit: Edit, keyStep: number): InputRecord {
    const { topic, origin, bytes } = this.record
    const texts = new Map(
      this.fields.flatMap((field) => {
        const text = edit(field)
        return text === field.text ? [] : [[field.path, text] as const]
      }),
    )
    const members = new Map(this.#members)
    members.delete('partition')
    for (const [part, node] of this.#parts) {
      const edited = replaceLeaves(node, [part], texts)
      if (edited === node) continue
      const content = formatContent(edited)
      members.set(part, members.get(part)!.startsWith('"') ? JSON.stringify(content) : content)
      members.delete(`${part}Text`)
    }
    if (this.hasBinaryKey) members.set('key', formatPart(shiftBytes(bytes.key!, keyStep)))
    const headers = bytes.headers.map(({ key, value }) => {
      const text = texts.get(formatPath(['headers', key])) ?? value
      const json = formatPart(text === null ? null : Buffer.from(text))
      return `{"key":${JSON.stringify(key)},"value":${json}}`
    })
    members.set('headers', `[${headers.join(',')}]`)
    const json = [...members].map(([name, text]) => `${JSON.stringify(name)}:${text}`).join(',')
    return parseRecord(topic, `{${json}}`, origin)
  }
}

/** Returns the node itself if nothing in it changes. */
function replaceLeaves(
  node: Node,
  steps: readonly Step[],
  texts: ReadonlyMap<string, string>,
): Node {
  if (node.children === undefined) {
    const text = texts.get(formatPath(steps))
    return text === undefined ? node : { ...node, text }
  }
  const children = [...node.children].map(
    ([step, child]) => [step, replaceLeaves(child, [...steps, step], texts)] as const,
  )
  const isSame = children.every(([step, child]) => child === node.children!.get(step))
  return isSame ? node : { ...node, children: new Map(children) }
}
