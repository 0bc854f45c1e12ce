/**
 * Writes records as lines of JSON (see record-json.ts). The bytes are copied once, without
 * conversion to strings where possible.
 */
import { isUtf8 } from 'node:buffer'
import type { OutputBuffer } from '../base/output-buffer.ts'
import { type Place, readVarint } from '../base/varint.ts'
import { headerKeyText } from '../protocol/batch/headers.ts'
import { containerText } from './json-container.ts'
import { withoutBlanks } from './json-text.ts'
import { base64In } from './record-json.ts'
import type { RecordView } from './record-view.ts'

const piece = (text: string) => Buffer.from(text)
const timestampName = piece(',"timestamp":')
const created = piece(',"timestampType":"CreateTime","key":')
const appended = piece(',"timestampType":"LogAppendTime","key":')
const valueName = piece(',"value":')
const headersName = piece(',"headers":[')
const headerStart = piece('{"key":')
const lineEnd = piece('}\n')
const closingBracket = 0x5d
const nullWord = piece('null')
const comma = 0x2c
const quote = 0x22
const backslash = 0x5c
const closingBrace = 0x7d

/** The escape sequences of ASCII characters that need one. Null for the others. */
const escapes: readonly (Uint8Array | null)[] = Array.from({ length: 128 }, (_, byte) => {
  const written = JSON.stringify(String.fromCharCode(byte)).slice(1, -1)
  return written.length === 1 ? null : piece(written)
})

export class RecordJsonWriter {
  readonly #embedsJson: boolean
  #hasDecodedValue = false
  #hasPlainValue = false
  #topic = ''
  #partition = -1
  #leaderEpoch = -1
  /**
   * The text before the offset, and between offset and timestamp, is the same for all records of a
   * batch.
   */
  #head: Uint8Array = nullWord
  #middle: Uint8Array = nullWord
  readonly #place: Place = { bytes: nullWord, position: 0, end: 0 }

  /**
   * With `embedsJson`, a key or value that is a JSON object or array is written as JSON instead of
   * a string.
   */
  constructor({ embedsJson = false } = {}) {
    this.#embedsJson = embedsJson
  }

  write(record: RecordView, out: OutputBuffer): void {
    const { topic, partition, leaderEpoch, cursor } = record
    if (topic !== this.#topic || partition !== this.#partition) this.#name(topic, partition)
    if (leaderEpoch !== this.#leaderEpoch) this.#lead(leaderEpoch)
    out.all(this.#head)
    out.integer(cursor.offset())
    out.all(this.#middle)
    out.integer(cursor.timestamp())
    out.all(cursor.appendTime === null ? created : appended)
    const keyText = this.#part(out, cursor.bytes, cursor.keyStart, cursor.keyEnd)
    out.all(valueName)
    const valueText = this.#part(out, cursor.bytes, cursor.valueStart, cursor.valueEnd)
    out.all(headersName)
    if (cursor.headerCount > 0) this.#headers(record, out)
    out.byte(closingBracket)
    if (keyText !== null) out.text(`,"keyText":${JSON.stringify(keyText)}`)
    if (valueText !== null) out.text(`,"valueText":${JSON.stringify(valueText)}`)
    const { origins, keyFormat, valueFormat } = record
    if (origins !== undefined && !(this.#embedsJson && origins.areImplied())) {
      if (origins.key) out.text(`,"keySchema":${origins.key()}`)
      if (origins.value) out.text(`,"valueSchema":${origins.value()}`)
    }
    if (this.#embedsJson && cursor.valueStart >= 0) {
      if (origins?.value) this.#hasDecodedValue = true
      else this.#hasPlainValue = true
      // Without their origins, decoded values look like any other JSON.
      if (this.#hasDecodedValue && this.#hasPlainValue) out.text(',"mixedSchemas":true')
    }
    if (keyFormat !== undefined) out.text(`,"keyFormat":${JSON.stringify(keyFormat)}`)
    if (valueFormat !== undefined) out.text(`,"valueFormat":${JSON.stringify(valueFormat)}`)
    out.all(lineEnd)
  }

  /** Writes a key or a value. Returns its text if embedding it has dropped whitespace. */
  #part(out: OutputBuffer, bytes: Uint8Array, start: number, end: number): string | null {
    const json = this.#findEmbeddable(bytes, start, end)
    if (json === null) {
      writePart(out, bytes, start, end)
      return null
    }
    out.text(/[\n\r]/.test(json) ? withoutBlanks(json) : json)
    return losesWhitespace(json) ? json : null
  }

  /** An object such as `{"base64": "…"}` stays a string, because a reader would decode it. */
  #findEmbeddable(bytes: Uint8Array, start: number, end: number): string | null {
    if (!this.#embedsJson || start < 0) return null
    const json = containerText(bytes.subarray(start, end))
    return json === null || base64In(json.trimStart()) !== null ? null : json
  }

  #headers({ cursor }: RecordView, out: OutputBuffer): void {
    const { bytes } = cursor
    const place = this.#place
    place.bytes = bytes
    place.position = cursor.headersStart
    place.end = cursor.headersEnd
    for (let i = 0; i < cursor.headerCount; i++) {
      if (i > 0) out.byte(comma)
      out.all(headerStart)
      const keyEnd = readVarint(place) + place.position
      if (!writeText(out, bytes, place.position, keyEnd)) {
        out.text(JSON.stringify(headerKeyText(bytes.subarray(place.position, keyEnd))))
      }
      place.position = keyEnd
      out.all(valueName)
      const size = readVarint(place)
      const valueStart = size < 0 ? -1 : place.position
      const json = this.#findEmbeddable(bytes, valueStart, valueStart + size)
      if (json === null || losesWhitespace(json))
        writePart(out, bytes, valueStart, valueStart + size)
      else out.text(json)
      if (size > 0) place.position += size
      out.byte(closingBrace)
    }
  }

  #name(topic: string, partition: number): void {
    this.#topic = topic
    this.#partition = partition
    this.#head = piece(`{"topic":${JSON.stringify(topic)},"partition":${partition},"offset":`)
    this.#lead(this.#leaderEpoch)
  }

  #lead(leaderEpoch: number): void {
    this.#leaderEpoch = leaderEpoch
    this.#middle = Buffer.concat([piece(`,"leaderEpoch":${leaderEpoch}`), timestampName])
  }
}

/** A line of JSON can't keep line breaks in an embedded value, or whitespace around it. */
const losesWhitespace = (json: string): boolean => /[\n\r]/.test(json) || json.trim() !== json

function writePart(out: OutputBuffer, bytes: Uint8Array, start: number, end: number): void {
  if (start < 0) out.all(nullWord)
  else if (!writeText(out, bytes, start, end)) {
    const part = Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start)
    out.text(`{"base64":"${part.toString('base64')}"}`)
  }
}

/** Writes a JSON string. If the bytes are not valid UTF-8, it writes nothing and returns false. */
function writeText(out: OutputBuffer, source: Uint8Array, start: number, end: number): boolean {
  const size = end - start
  const began = out.length
  const target = out.room(size + 2)
  let at = began
  target[at++] = quote
  let from = start
  for (; from < end; from++) {
    const byte = source[from]!
    if (byte >= 0x80 || byte < 0x20 || byte === quote || byte === backslash) break
    target[at++] = byte
  }
  if (from < end) {
    const rest = source.subarray(from, end)
    if (!isUtf8(rest)) return false
    out.length = at
    writeEscaped(out, rest)
    out.byte(quote)
    return true
  }
  target[at++] = quote
  out.length = at
  return true
}

/** Copies each range of bytes that need no escape at once. */
function writeEscaped(out: OutputBuffer, source: Uint8Array): void {
  let start = 0
  for (let at = 0; at < source.length; at++) {
    const byte = source[at]!
    if (byte >= 0x80) continue
    const written = escapes[byte]!
    if (written === null) continue
    out.slice(source, start, at)
    out.all(written)
    start = at + 1
  }
  out.slice(source, start, source.length)
}
