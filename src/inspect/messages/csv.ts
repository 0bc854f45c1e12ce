/** Records as CSV (RFC 4180) for a spreadsheet, with a row for each record. */
import { isDate } from '../../base/is-date.ts'
import { recordKey, recordValue } from '../../protocol/batch/reader.ts'
import { fieldTexts } from '../../record-json/json-path.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import { fieldName } from './field-name.ts'
import { readText } from './message-view.ts'

/** Without this mark, spreadsheets read UTF-8 as another encoding. */
const byteOrderMark = '\ufeff'

/** `fields` are paths such as `$.customer.city`. */
export const csvHead = (fields: readonly string[]): string =>
  byteOrderMark +
  row(['time (UTC)', 'partition', 'offset', 'key', ...fields.map(fieldName), 'value'])

/** `fields` are the steps of the paths. */
export function csvRow(
  { partition, cursor }: RecordView,
  fields: readonly (readonly string[])[],
): string {
  const value = recordValue(cursor)
  return row([
    timeOf(cursor.timestamp()),
    String(partition),
    String(cursor.offset()),
    textOf(recordKey(cursor)),
    ...fieldTexts(value === null ? '' : Buffer.from(value).toString(), fields),
    textOf(value),
  ])
}

/** The form that every spreadsheet takes for a time. */
function timeOf(at: bigint): string {
  if (at < 0n) return ''
  if (!isDate(at)) return String(at)
  return new Date(Number(at)).toISOString().replace('T', ' ').replace('Z', '')
}

function textOf(part: Uint8Array | null): string | null {
  if (part === null) return null
  const bytes = Buffer.from(part.buffer, part.byteOffset, part.length)
  return readText(bytes) ?? `0x${bytes.toString('hex')}`
}

const row = (cells: readonly (string | null)[]): string => `${cells.map(cell).join(',')}\r\n`

const formula = /^[=+\-@\t\r]/
const number = /^[-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i

/** A spreadsheet would run a text that begins like a formula, unless an apostrophe precedes it. */
function cell(text: string | null): string {
  if (text === null) return ''
  const shown = formula.test(text) && !number.test(text) ? `'${text}` : text
  return /[",;\t\r\n]|^ | $/.test(shown) ? `"${shown.replaceAll('"', '""')}"` : shown
}
