/** A proto3 enum is open: it encodes any number, but a service knows only the declared ones. */
import { groupBy } from '../../base/group-by.ts'
import { type Framed, readPrefix, type Side } from '../../registry/client/frames.ts'
import { fetchParsed } from '../../registry/client/record-schemas.ts'
import { SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { formatPath, type Step } from '../field-path.ts'
import { type Encoder, encodeInput, type InputRecord } from '../input.ts'
import { type Node, parseBytes, walk } from '../record-tree.ts'

type Frame = Framed & { readonly topic: string; readonly part: Side }
type Decoders = Map<Framed['schema'], (data: Uint8Array) => string>

/**
 * An encoder for copies of the examples that also rejects undeclared enum values. Such a value
 * decodes to a number where the example decodes to a name.
 */
export async function closeEnums(
  examples: readonly InputRecord[],
  encode: Encoder,
  registryUrl: string,
): Promise<Encoder> {
  const frames = encodeInput(examples, encode).flatMap((encoded, i) =>
    listFrames(examples[i]!, encoded),
  )
  const decoders = await fetchDecoders(frames, registryUrl)
  const numbers = new Set(listFields(frames, decoders, 'number'))
  const names = new Set(listFields(frames, decoders, 'string').filter((at) => !numbers.has(at)))
  return (record) => {
    const encoded = encode(record)
    if (typeof encoded === 'string') return encoded
    const field = listFields(listFrames(record, encoded), decoders, 'number').find((at) =>
      names.has(at),
    )
    return field === undefined ? encoded : `${record.origin}: ${field} is an enum`
  }
}

/** Only the parts that the encoder wrote. A binary key may merely look like a frame. */
const listFrames = (plain: InputRecord, encoded: InputRecord): Frame[] =>
  (['key', 'value'] as const).flatMap((part) => {
    const bytes = encoded.bytes[part]
    const framed = bytes && bytes !== plain.bytes[part] && readPrefix(bytes, 0, bytes.length)
    return framed ? { ...framed, part, topic: plain.topic } : []
  })

/** Only Protobuf schemas get one. */
async function fetchDecoders(frames: readonly Frame[], registryUrl: string): Promise<Decoders> {
  const registry = new SchemaRegistry([{ url: registryUrl }])
  const decoders: Decoders = new Map()
  for (const [schema, [first]] of groupBy(frames, ({ schema }) => schema)) {
    const { codec } = (await fetchParsed(registry, schema, `${first!.topic}-${first!.part}`)).parsed
    if (codec.listMessages) decoders.set(schema, (data) => codec.decode(data, 'plain', true))
  }
  return decoders
}

function listFields(frames: readonly Frame[], decoders: Decoders, type: Node['type']): string[] {
  const fields: string[] = []
  for (const { topic, part, schema, data } of frames) {
    const json = decoders.get(schema)?.(data)
    if (json === undefined) continue
    const add = (node: Node, steps: readonly Step[]) => {
      if (node.type === type) fields.push(`${formatPath(steps)} in ${topic}`)
    }
    walk(parseBytes(Buffer.from(json), part), add, [part])
  }
  return fields
}
