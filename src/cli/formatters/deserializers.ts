import { javaDouble, javaFloat } from '../../base/java-double.ts'
import { configError, illegalArgument, javaError, noSuchClass } from '../../compat/exceptions.ts'
import { charsetNamed } from '../../compat/java/charset.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import type { Deserialize } from './default.ts'

/**
 * Kafka's deserializers, by class name. The result is the `toString` of the Java object. Properties
 * with the deserializer's prefix, such as `value.deserializer.`, configure it.
 */
export function deserializerOf(
  name: string,
  properties: ReadonlyMap<string, string>,
  prefix: string,
): Deserialize {
  const simple = name.startsWith(serialization) ? name.slice(serialization.length) : ''
  if (simple === 'StringDeserializer') return stringDeserializer(properties, prefix)
  if (simple === 'ListDeserializer') {
    throw configError(
      'Not able to determine the list class because it was neither passed via the constructor nor set in the config.',
    )
  }
  const known = Object.hasOwn(deserializers, simple) ? deserializers[simple] : undefined
  if (known !== undefined) return known
  throw noDeserializer(name, simple)
}

/**
 * Java's exception for a class that does not exist or is not a deserializer. We know only the
 * classes of Kafka's serialization package and some of Java's own.
 */
function noDeserializer(name: string, simple: string): ToolError {
  if (/^(Des|S)erializer$|^Serde$/.test(simple)) {
    return javaError('java.lang.NoSuchMethodException', `${name}.<init>()`)
  }
  const isBeside = simple === 'Serdes' || serializers.includes(simple)
  if (!isBeside && !/^java\.(lang|util)\./.test(name)) {
    return noSuchClass(name, 'deserializer')
  }
  const app = "in unnamed module of loader 'app'"
  const where = isBeside
    ? `${name} and ${serialization}Deserializer are ${app}`
    : `${name} is in module java.base of loader 'bootstrap'; ${serialization}Deserializer is ${app}`
  return javaError(
    'java.lang.ClassCastException',
    `class ${name} cannot be cast to class ${serialization}Deserializer (${where})`,
  )
}

const serialization = 'org.apache.kafka.common.serialization.'

const deserializers: { readonly [name: string]: Deserialize } = {
  ShortDeserializer: (bytes) => String(ensureSize(bytes, 2, 'Short').readInt16BE()),
  IntegerDeserializer: (bytes) => String(ensureSize(bytes, 4, 'Integer').readInt32BE()),
  LongDeserializer: (bytes) => String(ensureSize(bytes, 8, 'Long').readBigInt64BE()),
  // Kafka's messages for these two types do not name the type.
  FloatDeserializer: (bytes) => javaFloat(ensureSize(bytes, 4, '').readFloatBE()),
  DoubleDeserializer: (bytes) => javaDouble(ensureSize(bytes, 8, '').readDoubleBE()),
  BooleanDeserializer: boolean,
  UUIDDeserializer: uuid,
  BytesDeserializer: bytesText,
  ByteBufferDeserializer: (bytes) =>
    `java.nio.HeapByteBuffer[pos=0 lim=${bytes.length} cap=${bytes.length}]`,
  // Kafka's tool prints the Java identity of the array, which is useless. We print the text.
  ByteArrayDeserializer: (bytes) => Buffer.from(bytes).toString(),
  VoidDeserializer: () => {
    throw illegalArgument('Data should be null for a VoidDeserializer.')
  },
}

const serializers = ['String', 'List', ...Object.keys(deserializers)].map((each) =>
  each.replace(/Deserializer$|$/, 'Serializer'),
)

function serializationError(message: string, cause?: unknown): ToolError {
  const exception = 'org.apache.kafka.common.errors.SerializationException'
  return javaError(exception, message, { cause })
}

function ensureSize(bytes: Uint8Array, size: number, type: string): Buffer {
  if (bytes.length !== size) {
    throw serializationError(`Size of data received by ${type}Deserializer is not ${size}`)
  }
  return Buffer.from(bytes.buffer, bytes.byteOffset, size)
}

function boolean(bytes: Uint8Array): string {
  const [byte] = ensureSize(bytes, 1, 'Boolean')
  if (byte === 0) return 'false'
  if (byte === 1) return 'true'
  throw serializationError(
    `Unexpected byte received by BooleanDeserializer: ${(byte! << 24) >> 24}`,
  )
}

function uuid(bytes: Uint8Array): string {
  const text = Buffer.from(bytes).toString()
  const parts = text.split('-')
  if (parts.length !== 5 || !parts.every((part) => /^[0-9a-fA-F]+$/.test(part))) {
    throw serializationError('Error parsing data into UUID')
  }
  const widths = [8, 4, 4, 4, 12]
  return parts
    .map((part, i) => part.slice(-widths[i]!).padStart(widths[i]!, '0').toLowerCase())
    .join('-')
}

// Printable ASCII characters stay, except the backslash. Other bytes become \xNN.
function bytesText(bytes: Uint8Array): string {
  return [...bytes]
    .map((byte) =>
      byte >= 0x20 && byte <= 0x7e && byte !== 0x5c
        ? String.fromCharCode(byte)
        : `\\x${byte.toString(16).toUpperCase().padStart(2, '0')}`,
    )
    .join('')
}

/** The configured encoding. As in Kafka, headers use the property for values. */
function encodingOf(properties: ReadonlyMap<string, string>, prefix: string): string {
  const side = prefix.startsWith('key') ? 'key' : 'value'
  return (
    properties.get(`${prefix}.${side}.deserializer.encoding`) ??
    properties.get(`${prefix}.deserializer.encoding`) ??
    'UTF-8'
  )
}

function stringDeserializer(properties: ReadonlyMap<string, string>, prefix: string): Deserialize {
  const name = encodingOf(properties, prefix)
  try {
    return charsetNamed(name)
  } catch (cause) {
    throw serializationError(`Unsupported encoding ${name}`, cause)
  }
}
