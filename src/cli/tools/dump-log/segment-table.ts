/** The rows with which `dump-log --topic` shows a segment at a terminal. */
import { basename } from 'node:path'
import { bytesText, plural } from '../../../base/format.ts'
import { type Cell, type Sheet, sheetOf, toned } from '../../output/sheet.ts'
import type { BatchEntry, Entry } from './entries.ts'

/** One batch, or several that follow each other. */
interface Row {
  batches: number
  /** Null in the formats before Kafka 0.11, whose batches state neither. */
  readonly firstOffset: bigint | null
  records: number | null
  lastOffset: bigint
  compression: string
  bytes: number
  kind: 'data' | 'marker' | 'damaged'
}

export interface Segment {
  readonly name: string
  readonly rows: readonly Row[]
  /** Bytes at the end that aren't a whole batch. */
  readonly trailingBytes: number
  /** The records before the log's start. A damaged or compacted batch may hide some. */
  readonly deleted: { records: number; isLowerBound: boolean }
  /** Whether `--max-bytes` has ended the read before the end of the file. */
  readonly isCutOff: boolean
}

/** A longer segment shows this many batches at each end, and any that are damaged. */
const batchesAtEachEnd = 5

export function summarizeSegment(
  path: string,
  entries: Iterable<Entry>,
  logStart: bigint,
): Omit<Segment, 'isCutOff'> {
  const rows: Row[] = []
  const latest: Row[] = []
  let trailingBytes = 0
  const deleted = { records: 0, isLowerBound: false }
  for (const entry of entries) {
    if (entry.kind === 'trailing') trailingBytes = entry.bytes
    if (entry.kind !== 'batch') continue
    const newest = toRow(entry)
    countDeleted(deleted, newest, logStart)
    if (latest.push(newest) <= batchesAtEachEnd) continue
    const row = latest.shift()!
    const last = rows.length > batchesAtEachEnd ? rows.at(-1) : undefined
    if (last === undefined || [last.kind, row.kind].includes('damaged')) rows.push(row)
    else fold(last, row)
  }
  return { name: basename(path), rows: [...rows, ...latest], trailingBytes, deleted }
}

/** A batch's header doesn't say which of its offsets compaction has left. */
function countDeleted(deleted: Segment['deleted'], row: Row, logStart: bigint): void {
  const { firstOffset, lastOffset, records } = row
  if (logStart <= (firstOffset ?? 0n)) return
  const keptMax = Math.max(0, Number(lastOffset - logStart) + 1)
  deleted.records += Math.max(0, (records ?? 0) - keptMax)
  const isDense = firstOffset !== null && records === Number(lastOffset - firstOffset) + 1
  deleted.isLowerBound ||= records === null || (keptMax > 0 && records > 0 && !isDense)
}

function toRow({ header, lastOffset, compression, size, isValid }: BatchEntry): Row {
  const kind = !isValid ? 'damaged' : header?.isControl ? 'marker' : 'data'
  const records = { damaged: null, marker: 0, data: header?.count ?? null }[kind]
  const firstOffset = header?.baseOffset ?? null
  return { batches: 1, firstOffset, lastOffset, records, compression, bytes: size, kind }
}

function fold(into: Row, row: Row): void {
  into.batches++
  into.lastOffset = row.lastOffset
  into.records = into.records === null || row.records === null ? null : into.records + row.records
  into.bytes += row.bytes
  // Markers are never compressed, whatever the producer's codec.
  if (row.kind === 'marker') return
  const isUniform = into.kind === 'marker' || into.compression === row.compression
  into.compression = isUniform ? row.compression : 'mixed'
  into.kind = row.kind
}

export function tabulateSegments(segments: readonly Segment[]): Sheet {
  const lines = segments.flatMap(({ name, rows }): { label: Cell; row?: Row }[] => {
    if (rows.length === 0) return [{ label: name }]
    const describeFold = ({ batches }: Row) =>
      batches > 1 ? toned(`  … ${countBatches(batches)}`, 'dim') : ''
    return rows.map((row, index) => ({ label: index === 0 ? name : describeFold(row), row }))
  })
  const notes = segments
    .filter(({ trailingBytes }) => trailingBytes > 0)
    .map(({ name, trailingBytes }) =>
      toned(`${name} ends with ${bytesText(trailingBytes)} that aren't a whole batch.`, 'bad'),
    )
  return sheetOf(
    lines,
    [
      ['SEGMENT', 'left', ({ label }) => label],
      ['OFFSETS', 'right', ({ row }) => (row ? formatOffsets(row) : null)],
      ['RECORDS', 'count', ({ row }) => (row ? formatRecords(row) : null)],
      ['COMPRESSION', 'left', ({ row }) => row?.compression ?? null],
      ['SIZE', 'right', ({ row }) => (row ? bytesText(row.bytes) : null)],
    ],
    { notes },
  )
}

const formatOffsets = ({ firstOffset, lastOffset }: Row): string =>
  firstOffset === lastOffset ? `${lastOffset}` : `${firstOffset ?? '?'}-${lastOffset}`

function formatRecords({ kind, batches, records }: Row): Cell {
  if (kind === 'damaged') return toned(kind, 'bad')
  return kind === 'marker' && batches === 1 ? toned(kind, 'dim') : `${records ?? '?'}`
}

const countBatches = (count: number): string => plural(count, 'batch').replace(/s$/, 'es')

/** The closing lines, about everything that was read. */
export function describeSegments(segments: readonly Segment[]): string[] {
  const rows = segments.flatMap((segment) => segment.rows)
  const sum = (field: 'batches' | 'records' | 'bytes') =>
    rows.reduce((total, row) => total + (row[field] ?? 0), 0)
  const bound = rows.some(({ records }) => records === null) ? 'at least ' : ''
  const contents = `${bound}${plural(sum('records'), 'record')} in ${countBatches(sum('batches'))}`
  const damaged = rows.filter(({ kind }) => kind === 'damaged').length
  const cutShort = segments.filter(({ trailingBytes }) => trailingBytes > 0).length
  const cutOff = segments.filter(({ isCutOff }) => isCutOff).length
  return [
    ...(rows.length < sum('batches') ? ['To list every batch, add --output plain.'] : []),
    `Read ${plural(segments.length, 'segment')}: ${contents}, ${bytesText(sum('bytes'))}.`,
    ...describeDeleted(segments),
    ...(cutOff > 0
      ? [
          `--max-bytes cut the read short in ${plural(cutOff, 'segment')}, so this isn't everything.`,
        ]
      : []),
    ...(damaged > 0 ? [`The checksum is wrong in ${countBatches(damaged)}.`] : []),
    ...(cutShort > 0 ? [`${plural(cutShort, 'segment')} couldn't be read to the end.`] : []),
  ]
}

function describeDeleted(segments: readonly Segment[]): string[] {
  const count = segments.reduce((sum, { deleted }) => sum + deleted.records, 0)
  const isLowerBound = segments.some(({ deleted }) => deleted.isLowerBound)
  if (count === 0) return isLowerBound ? ['Some of these records may be deleted.'] : []
  const subject = `${isLowerBound ? 'at least ' : ''}${plural(count, 'deleted record')}`
  return [`That includes ${subject}, which consumers can't read.`]
}
