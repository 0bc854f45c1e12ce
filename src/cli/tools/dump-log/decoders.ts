/**
 * Turns keys and values into text: with one of Kafka's decoder classes, or as records of an
 * internal topic.
 */

import { int32At, int64At } from '../../../base/bytes.ts'
import { javaError, textOf } from '../../../compat/exceptions.ts'
import { javaUtf8 } from '../../../compat/java/text.ts'
import { Reader } from '../../../protocol/reader.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../protocol/records/consumer-protocol.ts'
import {
  decodeKey,
  decodeMetadataRecord,
  decodeValue,
  decodeVersioned,
} from '../../../protocol/records/framing.ts'
import {
  type CoordinatorRecords,
  groupRecords,
  metadataRecords,
  shareRecords,
  transactionRecords,
} from '../../../protocol/records/registry.ts'
import type { Message } from '../../../protocol/schema.ts'
import { base64Json, messageJson } from '../../formatters/message-json.ts'
import type { Options } from '../../options/options.ts'
import type { DumpLogOption } from './declaration.ts'
import type { Content, Part } from './entries.ts'

export type Undecoded = { offset: bigint; key: Uint8Array | null; value: Uint8Array | null }
export type Decoder = (record: Undecoded) => Content

/** If several of these options are given, Kafka's tool uses the first one in this order. */
export function chosenDecoder(options: Options<DumpLogOption>): Decoder {
  if (options.has('offsets-decoder')) return coordinatorDecoder(groupRecords)
  if (options.has('transaction-log-decoder')) return coordinatorDecoder(transactionRecords)
  if (options.has('cluster-metadata-decoder')) return metadataDecoder
  if (options.has('share-group-state-decoder')) return coordinatorDecoder(shareRecords)
  const value = classDecoder(options.text('value-decoder-class')!)
  const key = classDecoder(options.text('key-decoder-class')!)
  return (record) => ({
    key: record.key === null ? null : key(record.key),
    payload: record.value === null ? null : value(record.value),
  })
}

/** With any of these options, records are printed even without --print-data-log. */
export const decoderOptions = [
  'offsets-decoder',
  'transaction-log-decoder',
  'cluster-metadata-decoder',
  'remote-log-metadata-decoder',
  'share-group-state-decoder',
  'value-decoder-class',
  'key-decoder-class',
] as const

const classes: { readonly [name: string]: (bytes: Uint8Array) => string } = {
  StringDecoder: javaUtf8,
  // Kafka's tool prints the Java identity of the array, which is useless. We print the text.
  DefaultDecoder: javaUtf8,
  IntegerDecoder: (bytes) => String(int32At(ensureSize(bytes, 4), 0)),
  LongDecoder: (bytes) => String(int64At(ensureSize(bytes, 8), 0)),
}

function classDecoder(name: string): (bytes: Uint8Array) => string {
  const simple = /^org\.apache\.kafka\.tools\.api\.(\w+)$/.exec(name)?.[1] ?? ''
  if (Object.hasOwn(classes, simple)) return classes[simple]!
  // The class exists in every Java installation, but it is not a decoder.
  if (/^java\.(lang|util)\./.test(name)) {
    throw javaError('java.lang.ClassCastException', `class ${name}`)
  }
  throw javaError('java.lang.RuntimeException', 'Failed to load decoder class', {
    cause: javaError('java.lang.ClassNotFoundException', name),
  })
}

function ensureSize(bytes: Uint8Array, size: number): Uint8Array {
  if (bytes.length < size) throw javaError('java.nio.BufferUnderflowException', null)
  return bytes
}

function coordinatorDecoder(records: CoordinatorRecords): Decoder {
  return ({ offset, key, value }) => {
    if (key === null) {
      throw javaError(
        'java.lang.RuntimeException',
        `Failed to decode message at offset ${offset} using the specified decoder (message had a missing key)`,
      )
    }
    const skipped = (why: string): Content => ({ key: why, payload: null })
    try {
      const decoded = decodeKey(records, key)
      if (decoded === undefined) {
        return skipped(
          `Unknown record type ${new Reader(key).int16()} at offset ${offset}, skipping.`,
        )
      }
      const { schema, version, value: message } = decoded
      const keyJson = `{"type":"${schema.type}","data":${messageJson(schema, version, message)}}`
      return { key: { json: keyJson }, payload: valuePart(records, schema.type, value) }
    } catch (error) {
      return skipped(`Error at offset ${offset}, skipping. ${textOf(error)}`)
    }
  }
}

function valuePart(records: CoordinatorRecords, type: number, bytes: Uint8Array | null): Part {
  if (bytes === null) return '<DELETE>'
  const { schema, version, value } = decodeValue(records, type, bytes)
  const isOfConsumers =
    schema.name === 'GroupMetadataValue' &&
    (value as { protocolType?: string }).protocolType === 'consumer'
  const data = messageJson(schema, version, value, isOfConsumers ? memberJson : undefined)
  return { json: `{"version":"${version}","data":${data}}` }
}

const memberMessages: { readonly [field: string]: Message } = {
  subscription: consumerProtocolSubscription,
  assignment: consumerProtocolAssignment,
}

/** Decodes the subscription or the assignment of a consumer. Any other bytes become base64. */
function memberJson(bytes: Uint8Array, field: string): string {
  const message = memberMessages[field]
  if (message === undefined) return base64Json(bytes, field)
  try {
    const { schema, version, value } = decodeVersioned(message, bytes)
    return messageJson(schema, version, value)
  } catch {
    return base64Json(bytes, field)
  }
}

const metadataDecoder: Decoder = ({ offset, value: bytes }) => {
  try {
    if (bytes === null) throw javaError('java.lang.NullPointerException', 'It has no value.')
    const { schema, version, value } = decodeMetadataRecord(metadataRecords, bytes)
    const type = schema.name.replaceAll(/(?<=.)[A-Z]/g, '_$&').toUpperCase()
    const data = messageJson(schema, version, value)
    return {
      key: null,
      payload: { json: `{"type":"${type}","version":${version},"data":${data}}` },
    }
  } catch (error) {
    return { key: null, payload: `Error at ${offset}, skipping. ${textOf(error)}` }
  }
}
