import { plural } from '../base/format.ts'
import { recordKey, recordValue } from '../protocol/batch/reader.ts'
import type { PartFormat } from './part-formats.ts'
import { type RecordDecoder, type RecordView, withParts } from './record-view.ts'

export type Formats = {
  readonly key?: PartFormat | undefined
  readonly value?: PartFormat | undefined
  /** Whether a misfit may end the read, so that it's never printed. */
  readonly areRequired?: boolean
}

const readers = { key: recordKey, value: recordValue }
type Side = keyof typeof readers

const describeMisfit = (side: Side, { length }: Uint8Array, formatName: string): string =>
  `${side} (${plural(length, 'byte')}) isn't a valid ${formatName}`

/** The first part of this result of `decode` that neither its format nor a registry has decoded. */
export function findMisfit({ formatNames }: RecordDecoder, decoded: RecordView) {
  for (const side of ['value', 'key'] as const) {
    const name = formatNames?.[side]
    const isDecoded = decoded[`${side}Format`] ?? decoded[side === 'key' ? 'keySchema' : 'schema']
    // A string keeps its bytes in any case.
    const bytes = isDecoded || !name || name === 'string' ? null : readers[side](decoded.cursor)
    if (bytes !== null) return { side, problem: describeMisfit(side, bytes, name!) }
  }
  return null
}

/**
 * Decodes keys and values with the formats that the user chose. A part that has no format, or
 * doesn't fit it, is left to `fallback`. `report` gets the first misfit of each side.
 */
export function withFormats(
  fallback: RecordDecoder | null,
  formats: Formats,
  report: (problem: string) => void = () => {},
): RecordDecoder {
  const reported = new Set<Side>()

  function decodePart(side: Side, { cursor }: RecordView): { text?: string; problem?: string } {
    const format = formats[side]
    const bytes = readers[side](cursor)
    if (format === undefined || bytes === null) return {}
    const text = format.decode(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length))
    if (text !== null) return { text }
    return { problem: describeMisfit(side, bytes, format.name) }
  }

  function decodeOrReport(side: Side, record: RecordView): string | undefined {
    const { text, problem } = decodePart(side, record)
    if (problem !== undefined && !reported.has(side)) {
      reported.add(side)
      const place = `${record.topic} ${record.partition}:${record.cursor.offset()}`
      const fate = formats.areRequired ? '' : `; such ${side}s are printed undecoded`
      report(`${place}: the ${problem}${fate}`)
    }
    return text
  }

  /** A string keeps its bytes, so it doesn't count as decoded. */
  const nameFormat = (side: Side, text: string | undefined) =>
    text === undefined || formats[side]!.name === 'string' ? undefined : formats[side]!.name

  const normalizeKey = formats.key?.normalize ?? fallback?.normalizeKey
  return {
    ...(normalizeKey && { normalizeKey }),
    formatNames: {
      key: formats.key?.name ?? fallback?.formatNames?.key,
      value: formats.value?.name ?? fallback?.formatNames?.value,
    },
    mayHaveSchema: () => true,
    decode(record, use) {
      const key = decodeOrReport('key', record)
      const value = decodeOrReport('value', record)
      if (key === undefined && value === undefined) return fallback?.decode(record, use) ?? record
      const merge = (rest: RecordView): RecordView =>
        withParts(rest, {
          key: key ?? recordKey(rest.cursor),
          value: value ?? recordValue(rest.cursor),
          schema: rest.schema,
          keySchema: rest.keySchema,
          origins: rest.origins,
          keyFormat: nameFormat('key', key) ?? rest.keyFormat,
          valueFormat: nameFormat('value', value) ?? rest.valueFormat,
        })
      if (fallback === null || !fallback.mayHaveSchema(record.cursor)) return merge(record)
      // Hide the decoded parts: a number often starts like a schema ID.
      const rest = fallback.decode(
        withParts(record, {
          key: key === undefined ? recordKey(record.cursor) : null,
          value: value === undefined ? recordValue(record.cursor) : null,
          schema: undefined,
          keySchema: undefined,
        }),
        use,
      )
      return rest instanceof Promise ? rest.then(merge) : merge(rest)
    },
    problemOf(record, only) {
      const value = decodePart('value', record)
      const problem = value.problem ?? (only ? undefined : decodePart('key', record).problem)
      if (problem !== undefined) return `The ${problem}`
      return value.text === undefined ? (fallback?.problemOf(record, only) ?? null) : null
    },
    findFailure: (decoded) => fallback?.findFailure?.(decoded) ?? null,
    lacksRegistry: () => fallback?.lacksRegistry?.() ?? false,
    refresh: () => fallback?.refresh(),
  }
}
