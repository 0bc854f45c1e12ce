/**
 * Tests records during a search. Most batches are excluded by their bytes, without decoding them.
 */

import { type Place, readVarint } from '../../base/varint.ts'
import type { CurrentRecord } from '../../protocol/batch/cursor.ts'
import { recordHeaders, recordKey, recordValue } from '../../protocol/batch/reader.ts'
import { unescapeJson } from '../../record-json/json-escapes.ts'
import type { RecordDecoder, RecordView } from '../../record-json/record-view.ts'
import { type Answer, type Condition, joinConditions, parseWhere } from '../../record-json/where.ts'
import { listWhereHints } from '../../record-json/where-hint.ts'
import { type ByteSearch, byteSearch, PatternSearch } from './byte-search.ts'
import type { PatternGuard } from './pattern-guard.ts'
import type { MessageFilter } from './types.ts'

export type RecordFilter = {
  /** Whether a record in these bytes can match. */
  mayMatch(bytes: Uint8Array, start: number, end: number): boolean
  readonly matches: Test
  /** Set if records may have schemas. The bytes of such records say nothing about them. */
  readonly decoded?: {
    readonly decoder: RecordDecoder
    readonly matches: Test
    /** The registry's error, if it has left a record undecoded that is part of the search. */
    readonly findFailure: (decoded: RecordView) => string | null
  }
}

/** A promise stands for a slow regular expression, and gives null if the search is aborted. */
type Test = (record: RecordView) => Answer | Promise<Answer | null>

type Given = {
  readonly now: number
  readonly since?: number | undefined
  readonly until?: number | undefined
  readonly guard?: PatternGuard
  readonly signal?: AbortSignal | undefined
  readonly onLocalTime?: (notice: string) => void
}

/** Whether the filter needs records to be decoded. A period alone doesn't. */
export const readsContent = ({ text = '', key, where = [] }: MessageFilter): boolean =>
  text !== '' || key !== undefined || where.length > 0

/** Null if every record matches. Throws a ConditionError. */
export function recordFilter(
  { text = '', ignoresCase = false, key, where = [] }: MessageFilter,
  { now, since, until, guard, signal, onLocalTime }: Given,
): RecordFilter | null {
  const searches: Pick<ByteSearch, 'find'>[] = []
  const conditions: Condition[] = []
  if (since !== undefined) conditions.push(({ cursor }) => cursor.timestamp() >= since)
  if (until !== undefined) conditions.push(({ cursor }) => cursor.timestamp() < until)
  if (key !== undefined) {
    const wanted = Buffer.from(key)
    if (wanted.length > 0) searches.push(byteSearch(key))
    conditions.push(({ cursor }) => hasKey(cursor, wanted))
  }
  if (text !== '') {
    const search = byteSearch(text, { ignoresCase })
    const escapes = byteSearch(findEscapePrefix(text))
    searches.push({
      find: (bytes, from) => Math.min(search.find(bytes, from), escapes.find(bytes, from)),
    })
    conditions.push(
      ({ cursor }) =>
        contains(cursor, search) ||
        (contains(cursor, escapes) && containsEscaped(cursor, text, ignoresCase)),
    )
  }
  for (const each of where) {
    conditions.push(
      parseWhere(each, { now, name: 'the filter', guardPattern: guard?.guardPattern, onLocalTime }),
    )
    for (const hint of listWhereHints(each)) searches.push(new PatternSearch(hint))
  }
  if (conditions.length === 0) return null
  const meetsAll = joinConditions(conditions)
  return {
    mayMatch: (bytes, start, end) => searches.every((search) => search.find(bytes, start) < end),
    matches: guard === undefined ? meetsAll : (record) => guard.test(meetsAll, record, signal),
  }
}

/** How each JSON escape sequence for a character of the text begins. */
function findEscapePrefix(text: string): string {
  if (/["\\/\p{Cc}]/u.test(text)) return '\\'
  return /^\p{ASCII}*$/u.test(text) ? '\\u00' : '\\u'
}

function containsEscaped(cursor: CurrentRecord, text: string, ignoresCase: boolean): boolean {
  const fold = (some: string) => (ignoresCase ? some.toLowerCase() : some)
  const headers = recordHeaders(cursor).map(({ value }) => value)
  return [recordValue(cursor), recordKey(cursor), ...headers].some(
    (part) =>
      part !== null && fold(unescapeJson(Buffer.from(part).toString())).includes(fold(text)),
  )
}

function hasKey({ bytes, keyStart, keyEnd }: CurrentRecord, wanted: Uint8Array): boolean {
  if (keyStart < 0 || keyEnd - keyStart !== wanted.length) return false
  for (let i = 0; i < wanted.length; i++) if (bytes[keyStart + i] !== wanted[i]) return false
  return true
}

/** Key, value and headers follow each other in the bytes, in this order. */
function contains(cursor: CurrentRecord, search: ByteSearch): boolean {
  const { bytes, keyStart, keyEnd, valueStart, valueEnd } = cursor
  const isIn = (start: number, end: number) =>
    start >= 0 && search.find(bytes, start) + search.size <= end
  return (
    isIn(keyStart, keyEnd) ||
    isIn(valueStart, valueEnd) ||
    (cursor.headerCount > 0 && isInHeader(cursor, isIn))
  )
}

function isInHeader(
  { bytes, headersStart, headersEnd, headerCount }: CurrentRecord,
  isIn: (start: number, end: number) => boolean,
): boolean {
  if (!isIn(headersStart, headersEnd)) return false
  const place: Place = { bytes, position: headersStart, end: headersEnd }
  for (let i = 0; i < 2 * headerCount; i++) {
    const size = readVarint(place)
    if (size > 0 && isIn(place.position, place.position + size)) return true
    if (size > 0) place.position += size
  }
  return false
}
