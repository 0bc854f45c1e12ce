import { javaError } from '../compat/exceptions.ts'
import { javaPattern } from '../compat/java/regex/pattern.ts'
import { isJavaTrue } from '../compat/java/text.ts'
import type { KnownSettings } from '../compat/setting-faults.ts'
import type { ToolError } from '../compat/tool-error.ts'

/**
 * How to parse a line: `headers<delimiter>key<separator>value`, where headers and key are optional.
 */
export type ReaderSettings = {
  readonly parseKey: boolean
  readonly keySeparator: Uint8Array
  readonly parseHeaders: boolean
  readonly headersDelimiter: Uint8Array
  /** Null if the separator is a regular expression that is more than plain text. */
  readonly headersSeparator: Uint8Array | null
  /** Splits with a regular expression, as Kafka's tool does. */
  readonly splitHeaders: (text: string) => string[]
  readonly headersKeySeparator: string
  readonly ignoreError: boolean
  readonly nullMarker: string | null
}

/** The properties of Kafka's LineMessageReader. */
export const readerSettingNames: KnownSettings = {
  'parse.key': 'boolean',
  'key.separator': 'text',
  'parse.headers': 'boolean',
  'headers.delimiter': 'text',
  'headers.separator': 'text',
  'headers.key.separator': 'text',
  'ignore.error': 'boolean',
  'null.marker': 'text',
}

export function kafkaException(message: string): ToolError {
  return javaError('org.apache.kafka.common.KafkaException', message)
}

/** Reads the properties of Kafka's LineMessageReader. Throws if two separators are equal. */
export function readerSettings(properties: ReadonlyMap<string, string>): ReaderSettings {
  const keySeparator = properties.get('key.separator') ?? '\t'
  const delimiter = properties.get('headers.delimiter') ?? '\t'
  const separator = properties.get('headers.separator') ?? ','
  const headersKeySeparator = properties.get('headers.key.separator') ?? ':'
  const nullMarker = properties.get('null.marker') ?? null
  const pattern = javaPattern(separator)
  ensureApart('headers.delimiter', delimiter, 'headers.separator', separator)
  ensureApart('headers.delimiter', delimiter, 'headers.key.separator', headersKeySeparator)
  ensureApart('headers.separator', separator, 'headers.key.separator', headersKeySeparator)
  if (nullMarker !== null) {
    ensureApart('null.marker', nullMarker, 'key.separator', keySeparator)
    ensureApart('null.marker', nullMarker, 'headers.separator', separator)
    ensureApart('null.marker', nullMarker, 'headers.delimiter', delimiter)
    ensureApart('null.marker', nullMarker, 'headers.key.separator', headersKeySeparator)
  }
  return {
    parseKey: isJavaTrue(properties.get('parse.key')),
    keySeparator: Buffer.from(keySeparator),
    parseHeaders: isJavaTrue(properties.get('parse.headers')),
    headersDelimiter: Buffer.from(delimiter),
    headersSeparator: literal.test(separator) ? Buffer.from(separator) : null,
    splitHeaders: pattern.split,
    headersKeySeparator,
    ignoreError: isJavaTrue(properties.get('ignore.error')),
    nullMarker,
  }
}

const literal = /^[^\\.[\]{}()*+?^$|]+$/

function ensureApart(name: string, value: string, otherName: string, other: string): void {
  if (value === other) throw kafkaException(`${name} and ${otherName} may not be equal`)
}
