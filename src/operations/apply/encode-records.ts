/** Writes the records of a file of topics with the schemas of their topic. */

import { membersOf } from '../../record-json/json-text.ts'
import { base64In } from '../../record-json/record-json.ts'
import { encodeValue, resolveMessage } from '../../registry/client/encode-value.ts'
import { prefixData } from '../../registry/client/frames.ts'
import { DataError, LimitError, type SchemaCodec } from '../../schemas/format.ts'
import {
  type Fault,
  type RecordPart,
  recordParts,
  type WantedRecord,
  type WantedTopic,
} from './topic-file.ts'

export type PartSchemas = {
  readonly [part in RecordPart]?: { readonly id: number; readonly codec: SchemaCodec }
}

export function encodeRecords(
  { name, records, schemas: wanted }: WantedTopic,
  schemas: PartSchemas,
): { readonly records: readonly WantedRecord[]; readonly faults: readonly Fault[] } {
  const faults: Fault[] = []
  const encoded = records.map((record) => {
    const parts: { [part in RecordPart]?: Uint8Array | null } = {}
    const members = new Map(membersOf(record.json).map((member) => [member.name, member.text]))
    for (const part of recordParts) {
      const schema = schemas[part]
      const json = members.get(part) ?? 'null'
      // Bytes are what `jackdaw consume` has printed, and have their schema already.
      if (schema === undefined || json === 'null' || base64In(json) !== null) continue
      try {
        const message = resolveMessage(schema.codec, wanted[part]?.message, '"message"')
        const data = encodeValue(json, schema.codec, message)
        parts[part] = data && prefixData(schema.id, data)
      } catch (error) {
        if (!(error instanceof DataError)) throw error
        const title = `the schema of topic ${name}`
        const verdict =
          error instanceof LimitError ? error.formatVerdict(title) : `does not match ${title}`
        faults.push({ path: record.path, message: `the ${part} ${verdict}: ${error.message}` })
      }
    }
    return { ...record, value: { ...record.value, ...parts } }
  })
  return { records: encoded, faults }
}
