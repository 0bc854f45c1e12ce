/** Encodes what a user has typed with the schemas of a topic, as `jackdaw produce` does. */

import { isDeepStrictEqual } from 'node:util'
import { markBorrowed } from '../../base/borrowed-mark.ts'
import { UserError } from '../../base/user-error.ts'
import type { Header } from '../../protocol/batch/headers.ts'
import { jsonLayout } from '../../record-json/json-layout.ts'
import {
  messageOptions,
  RecordEncoder,
  RecordError,
  type RegisteredSchema,
  type Target,
} from '../../registry/client/encode-record.ts'
import { resolveMessage } from '../../registry/client/encode-value.ts'
import type { Side } from '../../registry/client/frames.ts'
import { parseOrigin } from '../../registry/client/origin.ts'
import type { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { planTargets, type Wanted } from '../../registry/client/targets.ts'
import { createExample } from '../../schemas/example.ts'
import { DataError, LimitError, type SchemaCodec } from '../../schemas/format.ts'
import type { PartFault, PartSchema, TopicSchemas, Written } from '../api.ts'

const lineWidth = 72
const messagesMax = 100
const isScalar = (text: string): boolean =>
  /^(null|true|false|-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?)$/.test(text)
const implied: Wanted = { schema: undefined, message: undefined }

export async function readTopicSchemas(
  registry: SchemaRegistry | null,
  topic: string,
): Promise<TopicSchemas> {
  if (registry === null) return { key: null, value: null }
  const wanted = { key: implied, value: implied }
  const { draft } = await planTargets(registry, topic, wanted, { needsHistory: false })
  const describe = ({ schema }: Target) => (schema ? describeSchema(schema, registry) : null)
  return { key: describe(draft.key), value: describe(draft.value) }
}

function describeSchema(
  { title, guid, parsed }: RegisteredSchema,
  registry: SchemaRegistry,
): PartSchema {
  const messages = parsed.codec.listMessages?.().slice(0, messagesMax) ?? []
  const examples = (messages.length === 0 ? [undefined] : messages).map((message) => {
    const json = createExample(parsed, message)?.json ?? ''
    const text = /^[[{]/.test(json) ? jsonLayout(json, lineWidth).join('\n') : json
    return { message, text: json.startsWith('"') ? (JSON.parse(json) as string) : text }
  })
  return { title: markBorrowed(title, registry.isBorrowed), guid, examples }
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
  const { message } = schema
  const origin = schema.origin === undefined ? undefined : parseOrigin(schema.origin, 'origin')
  const refuse = (reason: string, path: string | null = null) => ({
    fault: { side, path, text: reason },
  })
  const wanted = { key: implied, value: implied }
  const { draft } = await planTargets(registry, topic, wanted, {
    needsHistory: origin !== undefined,
  })
  const { subject, versions } = draft[side]
  const version = origin ? versions.find(({ guid }) => guid === origin.guid) : versions.at(-1)
  if (version === undefined) {
    return refuse(
      origin === undefined
        ? `The registry has no subject ${subject} that you can read. Clear "Encode with" to write plain text.`
        : `Schema ${origin.id} isn't a version of ${subject}. Register it there, or clear "Encode with" to copy the bytes.`,
    )
  }
  if (origin === undefined && schema.guid !== undefined && schema.guid !== version.guid) {
    const latest = describeSchema(version, registry)
    const isDropped =
      message !== undefined && !latest.examples.some((example) => example.message === message)
    const reason = `The schema has changed, and the latest is now ${version.title}${isDropped ? `, which has no message ${message}` : ''}. Check the ${side}, and produce it again.`
    return { fault: { ...refuse(reason).fault, latest } }
  }
  // This comes after the check of the version, because a newer one may lack the message.
  const target = {
    ...draft[side],
    message: resolveMessage(version.parsed.codec, message, messageOptions[side]),
  }
  if (text !== schema.originalText && isAmbiguous(text, version.parsed.codec)) {
    const other = text === 'null' ? 'or select "no key" or "no value"' : 'or {"long": 1}'
    return refuse(
      `${text} fits more than one type of this union. Name the type, as in {"string": "${text}"} ${other}`,
    )
  }
  const line = JSON.stringify({
    [side]: text,
    // Marks the line as a record, even if the value's schema would accept all of it.
    timestampType: 'CreateTime',
    [`${side}Schema`]: origin,
    headers: headers.map(({ key, value }) => ({
      key,
      value: value && { base64: Buffer.from(value).toString('base64') },
    })),
  })
  try {
    const record = new RecordEncoder({ ...draft, [side]: target }).encode(line)
    return { bytes: record[side], headers: record.headers }
  } catch (error) {
    if (!(error instanceof RecordError)) throw error
    const { cause } = error
    return cause instanceof DataError && !(cause instanceof LimitError)
      ? refuse(cause.message, cause.field)
      : refuse(`The record ${error.message}`)
  }
}

/** A form has no quotes to tell the number 12 from the string "12", or null from "null". */
function isAmbiguous(text: string, codec: SchemaCodec): boolean {
  if (!isScalar(text)) return false
  try {
    const [bare, quoted] = [text, JSON.stringify(text)].map((json) => codec.encode(json, 'plain'))
    return !isDeepStrictEqual(bare, quoted)
  } catch (error) {
    if (error instanceof DataError) return false
    throw error
  }
}
