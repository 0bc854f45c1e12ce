/** Splits input in each of the formats that `detectFormat` recognizes. */
import { elementsOf, isJson, withoutBlanks } from '../record-json/json-text.ts'
import { convertKcatJson } from '../record-json/kcat-json.ts'
import { isRecordJson } from '../record-json/record-json.ts'
import { ConvertingCutter } from './converting-cutter.ts'
import type { Detected } from './detect.ts'
import { rejectRecord } from './input-error.ts'
import { JsonCutter, RecordLineCutter, ValueCutter } from './json-cutter.ts'
import { limitLineBytes } from './limits.ts'
import { LineCutter } from './line-cutter.ts'
import type { Cutter } from './parts.ts'
import { kafkaException } from './reader.ts'
import { ValuesOnly } from './values-only.ts'

interface ValueOptions {
  readonly requiresUtf8: boolean
  /** The size of the largest record. */
  readonly limit?: number | undefined
}

/** For the items `record` and `kcat`. Returns JSON records. */
export function cutRecords({ items, isLines }: Detected, limit?: number): Cutter {
  if (items !== 'kcat') return new JsonCutter(limit)
  return convertKcat(isLines ? new RecordLineCutter(limit) : new ValueCutter(limit))
}

export const convertKcat = (cutter: Cutter): Cutter =>
  new ConvertingCutter(cutter, (line, number) => {
    try {
      return convertKcatJson(line)
    } catch (error) {
      throw rejectRecord(number, error as Error)
    }
  })

/** Returns a bare value for each line. */
export function cutValueLines(
  items: Detected['items'],
  { requiresUtf8, limit = Number.POSITIVE_INFINITY }: ValueOptions,
): Cutter {
  const lines =
    items === 'value'
      ? new RecordLineCutter(limit)
      : new LineCutter({ replaces: false, lineBytesMax: limitLineBytes(limit) })
  return new ValuesOnly(lines, { requiresUtf8 })
}

/** For bare objects that may span lines. `wrap` turns each into a JSON record. */
export function cutValueObjects(
  head: Buffer,
  wrap: (value: Buffer) => string,
  { requiresUtf8, limit }: ValueOptions,
): Cutter {
  const isArray = /^\s*\[/.test(head.toString('latin1', 0, 1024))
  return new ConvertingCutter(
    new ValuesOnly(new ValueCutter(limit), { requiresUtf8 }),
    (object, number) => {
      const json = object.toString()
      if (!isJson(json)) throw kafkaException(`Line ${number} is not valid JSON`)
      // The indentation of an element belongs to the array.
      return wrap(isArray && /[\n\r]/.test(json) ? Buffer.from(withoutBlanks(json)) : object)
    },
  )
}

/** The bare values of a `list`, which must be valid JSON. */
export const listElementValues = (array: string): string[] => elementsOf(array).map(parseElement)

/** The value for an element of an array that doesn't start with an object. */
function parseElement(json: string, index: number): string {
  const reject = (problem: string) => kafkaException(`Element ${index + 1} of the array ${problem}`)
  if (isRecordJson(json)) throw reject('is a whole record, but the array starts with a bare value')
  if (!json.startsWith('"')) return withoutBlanks(json)
  const text = JSON.parse(json) as string
  if (/\p{Surrogate}/u.test(text))
    throw reject("has half of a surrogate pair, which UTF-8 can't store")
  return text
}
