import type { OutputBuffer } from '../../base/output-buffer.ts'
import { javaError } from '../../compat/exceptions.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import { recordKey, recordValue } from '../../protocol/batch/reader.ts'
import { decodeKey, decodeValue } from '../../protocol/records/framing.ts'
import {
  type CoordinatorRecords,
  groupRecords,
  shareRecords,
  transactionRecords,
} from '../../protocol/records/registry.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import type { Formatter } from './formatter.ts'
import { messageJson } from './message-json.ts'

/**
 * Print the records of Kafka's internal topics as JSON. Like Kafka's tool, they print nothing
 * between the records. Each formatter selects some record types.
 */
export const offsetsFormatter = formatter(groupRecords, (type) => type === 0 || type === 1)
export const groupMetadataFormatter = formatter(groupRecords, (type) => type === 2)
export const transactionLogFormatter = formatter(transactionRecords, () => true)
export const shareGroupFormatter = formatter(groupRecords, (type) => type >= 9 && type <= 15)
export const shareGroupStateFormatter = formatter(shareRecords, () => true)

function formatter(records: CoordinatorRecords, isShown: (type: number) => boolean): Formatter {
  return {
    write({ cursor }: RecordView, out: OutputBuffer) {
      const key = recordKey(cursor)
      if (key === null) return
      try {
        const text = recordJson(records, key, recordValue(cursor), isShown)
        if (text !== null) out.text(text)
      } catch (cause) {
        throw runtime(
          `Could not read record at offset ${cursor.offset()} due to: ${(cause as Error).message}`,
          cause,
        )
      }
    },
  }
}

function recordJson(
  records: CoordinatorRecords,
  keyBytes: Uint8Array,
  valueBytes: Uint8Array | null,
  isShown: (type: number) => boolean,
): string | null {
  const key = readPart('key', keyBytes, () => decodeKey(records, keyBytes))
  if (key === undefined || !isShown(key.schema.type)) return null
  const keyJson = `{"type":${key.schema.type},"data":${messageJson(key.schema, key.version, key.value)}}`
  if (valueBytes === null) return `{"key":${keyJson},"value":null}`
  const value = readPart('value', valueBytes, () =>
    decodeValue(records, key.schema.type, valueBytes),
  )
  const valueJson = `{"version":${value.version},"data":${messageJson(value.schema, value.version, value.value)}}`
  return `{"key":${keyJson},"value":${valueJson}}`
}

/** Reads a key or value, with the error messages of Kafka's formatter. */
function readPart<T>(part: 'key' | 'value', bytes: Uint8Array, read: () => T): T {
  if (bytes.length < versionBytes) throw runtime(`Could not read version from ${part}'s buffer.`)
  try {
    return read()
  } catch (cause) {
    const version = Buffer.from(bytes).readInt16BE()
    throw runtime(
      `Could not read record with version ${version} from ${part}'s buffer due to: ${(cause as Error).message}.`,
      cause,
    )
  }
}

const versionBytes = 2

function runtime(message: string, cause?: unknown): ToolError {
  return javaError('java.lang.RuntimeException', message, { cause })
}
