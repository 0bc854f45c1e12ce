/** Encodes what a user has typed with the schemas of a topic, as `jackdaw produce` does. */

import { UserError } from '../../base/user-error.ts'
import type { Header } from '../../protocol/batch/headers.ts'
import { jsonLayout } from '../../record-json/json-layout.ts'
import { readRecordJson } from '../../record-json/record-json.ts'
import { RecordEncoder, RecordError } from '../../registry/client/encode-record.ts'
import type { Side } from '../../registry/client/frames.ts'
import type { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { planTargets, type Wanted } from '../../registry/client/targets.ts'
import { createExample } from '../../schemas/example.ts'
import type { PartFault, PartSchema, TopicSchemas, Written } from '../api.ts'

const lineWidth = 72
const messagesMax = 100
const isScalar = (text: string): boolean => /^(true|false|-?(0|[1-9]\d*)(\.\d+)?)$/.test(text)
const implied: Wanted = { schema: undefined, message: undefined }

export async function readTopicSchemas(
  registry: SchemaRegistry | null,
  topic: string,
): Promise<TopicSchemas> {
  if (registry === null) return { key: null, value: null }
  const wanted = { key: implied, value: implied }
  const { draft } = await planTargets(registry, topic, wanted, { needsHistory: false })
  const describe = (side: Side): PartSchema | null => {
    const { schema } = draft[side]
    if (schema === undefined) return null
    const messages = schema.parsed.codec.listMessages?.().slice(0, messagesMax) ?? []
    const examples = (messages.length === 0 ? [undefined] : messages).map((message) => {
      const json = createExample(schema.parsed, message)?.json ?? ''
      const text = /^[[{]/.test(json) ? jsonLayout(json, lineWidth).join('\n') : json
      return { message, text: json.startsWith('"') ? (JSON.parse(json) as string) : text }
    })
    return { title: schema.title, examples }
  }
  return { key: describe('key'), value: describe('value') }
}

interface Part {
  readonly topic: string
  readonly side: Side
  readonly written: Written
  readonly headers: readonly Header[]
}

/** The headers come back changed if one of them names the schema. */
export async function encodePart(
  registry: SchemaRegistry | null,
  { topic, side, written: { text, schema = {} }, headers }: Part,
): Promise<{ bytes: Uint8Array | null; headers: readonly Header[] } | { fault: PartFault }> {
  if (registry === null) throw new UserError('no schema registry is configured for this cluster')
  const { message, origin } = schema
  const wanted = { key: implied, value: implied, [side]: { schema: 'latest', message } }
  const { draft } = await planTargets(registry, topic, wanted, {
    needsHistory: origin !== undefined,
  })
  const others = JSON.stringify({
    // Marks the line as a record, even if the value's schema would accept all of it.
    timestampType: 'CreateTime',
    [`${side}Schema`]: origin === undefined ? undefined : JSON.parse(origin),
    headers: headers.map(({ key, value }) => ({
      key,
      value: value && { base64: Buffer.from(value).toString('base64') },
    })),
  })
  const encode = (json: string) =>
    readRecordJson(new RecordEncoder(draft).encode(`{"${side}":${json},${others.slice(1)}`))
  try {
    const record = encode(JSON.stringify(text))
    if (isScalar(text) && encodesOtherwise(() => encode(text)[side], record[side])) {
      const reason = `${text} fits more than one type of this union. Name the type, as in {"string": "${text}"} or {"long": 1}`
      return { fault: { side, path: null, text: reason } }
    }
    return { bytes: record[side], headers: record.headers }
  } catch (error) {
    if (!(error instanceof RecordError)) throw error
    const reason = error.cause instanceof Error ? error.cause.message : null
    const path = /^(\S+): /.exec(reason ?? '')?.[1] ?? null
    return { fault: { side, path, text: reason ?? `The record ${error.message}` } }
  }
}

/** A form has no quotes to tell the number 12 from the string "12". */
function encodesOtherwise(encode: () => Uint8Array | null, bytes: Uint8Array | null): boolean {
  try {
    return !Buffer.from(encode() ?? []).equals(bytes ?? Buffer.alloc(0))
  } catch (error) {
    if (error instanceof RecordError) return false
    throw error
  }
}
