/**
 * Each registry prints a schema in its own way. Karapace sorts the members of JSON objects and
 * keeps the notation of Avro's names, while Confluent's registry and ours do the opposite.
 */

import { parseAvro } from '../../schemas/avro/avro.ts'
import { SchemaError } from '../../schemas/format.ts'
import { javaNumber, jsonText } from '../../schemas/java-json.ts'
import { JsonError, type JsonNumber, parseJson, sortMembers } from '../../schemas/json-value.ts'
import { parseProtoFile } from '../../schemas/protobuf/syntax/parse-file.ts'
import { printProtoFile } from '../../schemas/protobuf/syntax/print-file.ts'
import type { SchemaContent } from './responses.ts'

const texts = new WeakMap<SchemaContent, string>()

/** A text that doesn't depend on which registry has stored the schema. It's only for comparing. */
export function toComparableText(content: SchemaContent): string {
  if (!texts.has(content)) texts.set(content, reprint(content))
  return texts.get(content)!
}

function reprint({ schema, schemaType, references }: SchemaContent): string {
  if (schemaType === 'PROTOBUF')
    return tryPrint(schema, () => printProtoFile(parseProtoFile(schema)))
  // Only the name of a referenced type is printed, so any definition will do.
  const placeholders = references.map(({ name }) => ({
    name,
    text: JSON.stringify({ type: 'record', name, fields: [] }),
  }))
  const json =
    schemaType === 'AVRO'
      ? tryPrint(schema, () => parseAvro(schema, { references: placeholders }).canonical)
      : schema
  return tryPrint(json, () => jsonText(sortMembers(parseJson(json)), printNumber))
}

/** Another registry may have accepted a schema that we can't parse. */
function tryPrint(original: string, print: () => string): string {
  try {
    return print()
  } catch (error) {
    if (error instanceof SchemaError || error instanceof JsonError) return original
    throw error
  }
}

/** `1.50` is `1.5`. A double has room for 15 digits, so longer numbers stay as they are. */
const printNumber = (number: JsonNumber): string =>
  number.text.length <= 15 ? javaNumber(number) : number.text
