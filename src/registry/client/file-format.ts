/** Decodes keys and values with a local schema file, without a registry. */
import { UserError } from '../../base/user-error.ts'
import { isJson, withoutBlanks } from '../../record-json/json-text.ts'
import type { PartFormat } from '../../record-json/part-formats.ts'
import { DataError, SchemaError } from '../../schemas/format.ts'
import { resolveMessage } from './encode-value.ts'
import { readPrefix } from './frames.ts'
import { decodeText } from './origin.ts'
import { listWarnings, parseLocalSchema, readSchemaFile } from './schema-file.ts'

/** The data may be bare, or have the prefix of Confluent's serializers, whose ID is ignored. */
export function readFileFormat(
  path: string,
  message?: { readonly name: string | undefined; readonly option: string },
): PartFormat {
  const { title, schema, warnings } = parseFile(path)
  const { codec, type } = schema
  const chosen = message && resolveMessage(codec, message.name, message.option)
  const indexes = codec.encodeIndexes?.(chosen)

  function tryDecode(data: Uint8Array): string | null {
    try {
      return decodeText(codec, data)
    } catch (error) {
      if (error instanceof DataError) return null
      throw error
    }
  }

  /** Avro ignores excess bytes, so it would also read data that has another schema or framing. */
  function decodeAll(data: Uint8Array): string | null {
    const text = tryDecode(data)
    const hasExcess = type === 'AVRO' && data.length > 0 && tryDecode(data.subarray(0, -1)) !== null
    return hasExcess ? null : text
  }

  return {
    name: title,
    warnings,
    decode(bytes) {
      const bare = decodeAll(indexes === undefined ? bytes : Buffer.concat([indexes, bytes]))
      if (bare !== null) return bare
      const framed = readPrefix(bytes, 0, bytes.length)
      return framed && decodeAll(framed.data)
    },
    normalize(text) {
      return isJson(text) && /^\s*[[{]/.test(text) ? withoutBlanks(text) : text
    },
  }
}

function parseFile(path: string) {
  const local = readSchemaFile(path, path)
  try {
    return { title: local.title, schema: parseLocalSchema(local), warnings: listWarnings(local) }
  } catch (cause) {
    if (!(cause instanceof SchemaError)) throw cause
    throw new UserError(`${path} is not a valid schema: ${cause.message}`, { cause })
  }
}
