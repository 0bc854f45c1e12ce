/** Compares the records of one partition on both sides. */
import { smaller } from '../../base/bigint.ts'
import { plural } from '../../base/format.ts'
import { listOffsets, type OffsetSpec, toTimeSpec } from '../../client/admin/offsets.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { startOfLast } from '../../inspect/messages/last-records.ts'
import type { Slice } from '../copy/plan.ts'
import type { Sides } from '../copy/sides.ts'
import { DigestTable } from './digest-table.ts'
import type { Findings, TopicPair } from './findings.ts'
import { type Listing, type Match, matchRecords } from './match-records.ts'
import {
  RecordEncoder,
  type Resolvers,
  readListing,
  recordsMax,
  rejectSize,
  type Span,
  visitRecords,
} from './read-listing.ts'

export type PartitionJob = TopicPair & {
  readonly sides: Sides
  readonly partition: number
  readonly slice: Slice
  /** The `cleanup.policy` of each side. */
  readonly policies: Readonly<Record<keyof Sides, readonly string[]>>
  readonly resolvers: Readonly<Record<keyof Sides, Resolvers>>
}

/** The offsets that the same records have on both sides. Both lists ascend. */
export type Alignment = {
  readonly source: Float64Array
  readonly target: Float64Array
  readonly highWatermarks: Readonly<Record<keyof Sides, bigint>>
}

export type PartitionResult = {
  readonly matched: number
  /** Records that only the target has. */
  readonly foreign: number
  /** Records that only the target has compacted so far. */
  readonly compacted: number
  /** Null if the records differ. */
  readonly alignment: Alignment | null
}

type Reading = {
  readonly span: Span
  readonly highWatermark: bigint
  readonly encoder: RecordEncoder
  readonly listing: Listing
}

export async function comparePartition(
  job: PartitionJob,
  findings: Findings,
): Promise<PartitionResult> {
  const { sides, topic, name, partition, policies, resolvers } = job
  const isSliced = Object.values(job.slice).some((limit) => limit !== undefined)
  const withKeys = policies.source.includes('compact')
  const table = new DigestTable()
  const read = async (side: keyof Sides, { span, highWatermark }: Extent) => {
    const encoder = new RecordEncoder(resolvers[side])
    const listing = await readListing(span, { encoder, table, withKeys })
    return { span, highWatermark, encoder, listing }
  }
  const selection = await selectSource(job)
  // Transaction markers can take up to half of the offsets, and compaction any share.
  if (!withKeys && selection.span.end - selection.span.start > 2 * recordsMax) throw rejectSize(job)
  const source = await read('source', selection)
  const sourceNumbers = table.size
  const copy = { topic: name, partition }
  const bounds = isSliced ? source.listing : null
  const target = await read('target', await selectTarget(sides.target.cluster, copy, bounds))
  const match = matchRecords(source.listing, target.listing, {
    numbers: table.size,
    firstOffset: Number(selection.firstOffset),
    targetCompacts: policies.target.includes('compact'),
  })
  const problems = await describeMismatches(job, source, target, match)
  const gaps = Number(source.span.end - source.span.start) - source.listing.offsets.length
  if (match.foreign.count > 0 && gaps > 0) {
    const aborted = await countAborted(source, table, sourceNumbers)
    if (aborted > 0) {
      problems.push(`${sides.target.name} has ${plural(aborted, 'record')} of aborted transactions`)
    }
  }
  if (match.stale.count > 0 && !isSliced && !policies.source.includes('delete')) {
    problems.push(
      `${sides.target.name} has values for ${plural(match.stale.count, 'key')} that ` +
        `${sides.source.name} has deleted or never had, starting at offset ` +
        `${target.listing.offsets[match.stale.firstIndex]}`,
    )
  }
  // With --to, the source may have the later records too.
  if (match.superseded.count > 0 && problems.length === 0 && job.slice.to === undefined) {
    problems.push(
      `${sides.target.name} has another latest value for ${plural(match.superseded.count, 'key')}, ` +
        `starting with the key at offset ${source.listing.offsets[match.superseded.firstIndex]} of the source`,
    )
  }
  if (target.span.end < target.highWatermark && match.missing.count === 0) {
    problems.push(
      `an open transaction in ${sides.target.name} hides the offsets from ${target.span.end}, ` +
        "which can't be compared",
    )
  }
  const alignment = problems.length === 0 ? align(source, target, match) : null
  if (selection.heldBack > 0n) {
    problems.push(
      `an open transaction in ${sides.source.name} holds back ` +
        `${plural(selection.heldBack, 'offset')}, starting at ${selection.stableEnd}`,
    )
  }
  for (const problem of problems) findings.differences.add(`${topic}-${partition}: ${problem}`)
  const foreign = isSliced ? 0 : match.foreign.count
  return { matched: match.matched, foreign, compacted: match.compacted.count, alignment }
}

type Extent = { readonly span: Span; readonly highWatermark: bigint }

async function findOffset(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
  spec: OffsetSpec,
  isolationLevel: 'read_committed' | 'read_uncommitted' = 'read_uncommitted',
): Promise<bigint> {
  const asked = { topic, partition, spec }
  return orThrow((await listOffsets(cluster, [asked], { isolationLevel })).get(asked)!).offset
}

async function readExtent(cluster: Cluster, { topic, partition }: TopicPartition): Promise<Extent> {
  const at = { topic, partition }
  const start = await findOffset(cluster, at, 'earliest')
  const highWatermark = await findOffset(cluster, at, 'latest')
  const stable = await findOffset(cluster, at, 'latest', 'read_committed')
  return { span: { cluster, ...at, start, end: smaller(stable, highWatermark) }, highWatermark }
}

async function selectSource({ sides, topic, partition, slice }: PartitionJob) {
  const { cluster } = sides.source
  const at = { topic, partition }
  const { span, highWatermark } = await readExtent(cluster, at)
  const findTime = async (time: bigint) => {
    const offset = await findOffset(cluster, at, time < 0n ? 0n : time)
    return offset < 0n ? highWatermark : smaller(offset, highWatermark)
  }
  const stop = slice.to === undefined ? highWatermark : await findTime(toTimeSpec(slice.to))
  let start = slice.from === undefined ? span.start : await findTime(toTimeSpec(slice.from))
  let firstOffset = start
  if (slice.last !== undefined) {
    const bounds = { count: slice.last, begin: span.start, end: span.end, isCommittedOnly: true }
    firstOffset = await startOfLast(cluster, at, bounds)
    // Earlier records of the same millisecond may be identical, and would look like duplicates.
    let timestamp = -1n
    const first = { ...span, start: firstOffset, end: smaller(firstOffset + 1n, span.end) }
    await visitRecords(first, 'read_uncommitted', (record) => {
      timestamp = record.timestamp()
    })
    start = timestamp < 0n ? firstOffset : smaller(await findTime(timestamp), firstOffset)
  }
  const stableEnd = span.end > firstOffset ? span.end : firstOffset
  return {
    span: { ...span, start, end: smaller(stop, span.end) },
    highWatermark,
    firstOffset,
    stableEnd,
    heldBack: stop - stableEnd,
  }
}

/** With `selected`, it skips the records that are older than any of those. */
async function selectTarget(
  cluster: Cluster,
  at: TopicPartition,
  selected: { readonly oldestTimestamp: bigint | null } | null,
): Promise<Extent> {
  const extent = await readExtent(cluster, at)
  if (selected === null) return extent
  const { oldestTimestamp } = selected
  if (oldestTimestamp !== null && oldestTimestamp < 0n) return extent
  const found = oldestTimestamp === null ? -1n : await findOffset(cluster, at, oldestTimestamp)
  return { ...extent, span: { ...extent.span, start: found < 0n ? extent.span.end : found } }
}

async function describeMismatches(
  { sides, policies }: PartitionJob,
  source: Reading,
  target: Reading,
  match: Match,
): Promise<string[]> {
  const { missing, repeated, reordered } = match
  const there = sides.target.name
  const problems: string[] = []
  if (missing.count > 0) {
    const cause =
      target.span.end < target.highWatermark
        ? `; an open transaction there hides the offsets from ${target.span.end}`
        : await describeChange(source, target, match)
    problems.push(
      `${there} lacks ${plural(missing.count, 'record')}, starting at offset ` +
        `${source.listing.offsets[missing.firstIndex]} of the source${cause}`,
    )
  }
  if (repeated.count > 0) {
    const hasDeleted = source.span.start > 0n || policies.source.includes('compact')
    const doubt = hasDeleted ? ', unless the source had earlier identical records' : ''
    problems.push(
      `${there} has ${plural(repeated.count, 'duplicate')}, starting with the record at its offset ` +
        `${target.listing.offsets[repeated.firstIndex]}${doubt}`,
    )
  }
  // Among identical records, a gap or a duplicate also looks like a change of order.
  if (problems.length === 0 && reordered.count > 0) {
    const { firstIndex } = reordered
    problems.push(
      `the order differs: offset ${source.listing.offsets[firstIndex]} of the source is offset ` +
        `${target.listing.offsets[match.partners[firstIndex]!]} in ${there}, before its predecessor`,
    )
  }
  return problems
}

/** Compares the first missing record with the one that the target has in its place. */
async function describeChange(source: Reading, target: Reading, match: Match): Promise<string> {
  const { partners, missing } = match
  const place = partners.subarray(0, missing.firstIndex).findLast((index) => index >= 0) ?? -1
  const offset = target.listing.offsets[place + 1]
  if (offset === undefined || partners.includes(place + 1)) return ''
  const original = await readParts(source, source.listing.offsets[missing.firstIndex]!)
  const copy = await readParts(target, offset)
  if (original === null || copy === null) return ''
  const parts = (['key', 'value', 'headers', 'timestamp'] as const).filter(
    (part) => !original[part].equals(copy[part]),
  )
  if (parts.length === 0) return ''
  return `; the record in its place, at offset ${offset}, differs in its ${parts.join(' and ')}`
}

async function readParts({ span, encoder }: Reading, offset: number) {
  const found: ReturnType<RecordEncoder['split']>[] = []
  const one = { ...span, start: BigInt(offset), end: BigInt(offset + 1) }
  await visitRecords(one, 'read_uncommitted', (record) => found.push(encoder.split(record)))
  return found[0] ?? null
}

/** Counts the records that the target has committed, and that the source has only aborted. */
async function countAborted(source: Reading, table: DigestTable, sourceNumbers: number) {
  const targetNumbers = table.size
  let count = 0
  await visitRecords(source.span, 'read_uncommitted', (record) => {
    const number = table.intern(source.encoder.encode(record))
    if (number > sourceNumbers && number <= targetNumbers) count++
  })
  return count
}

function align(source: Reading, target: Reading, { partners }: Match): Alignment {
  const paired = partners.filter((index) => index >= 0)
  return {
    source: source.listing.offsets.filter((_, index) => partners[index]! >= 0),
    target: Float64Array.from(paired, (index) => target.listing.offsets[index]!),
    highWatermarks: { source: source.highWatermark, target: target.highWatermark },
  }
}
