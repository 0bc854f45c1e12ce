/** What retention has deleted in a local cluster, and what it will delete after a grace period. */

import { listSome, plural } from '../base/format.ts'
import { groupBy } from '../base/group-by.ts'
import { requestAtAllBrokers } from '../client/admin/at-all-brokers.ts'
import type { Cluster } from '../client/cluster.ts'
import { keyOf, type TopicPartition } from '../client/topic-partition.ts'
import { within } from '../client/within.ts'
import { describeExpiry } from '../protocol/apis/describe-expiry.ts'
import { formatKeepArguments, keepBeforeConfig } from '../protocol/configs/keep-before.ts'
import { KafkaError } from '../protocol/errors.ts'
import type { ResponseOf } from '../protocol/schema.ts'
import { countReverted, mergeRanges, type Reverted, readNotedRanges } from './lag/reverted.ts'

type Response = ResponseOf<typeof describeExpiry>
type Range = TopicPartition & { readonly from: number; readonly to: number }

export interface DueData {
  readonly topics: readonly string[]
  readonly groups: readonly string[]
  readonly leftMs: number
  /** The arguments of `configs` that keep everything. */
  readonly keepArguments: readonly string[]
}

export interface KeptData {
  readonly topics: readonly string[]
  readonly keepBefore: string
}

export interface DeletedRecords {
  readonly topic: string
  /** In offsets, so it includes transaction markers. */
  readonly count: number
  readonly firstAt: number
  readonly lastAt: number
  readonly configs: readonly string[]
}

export interface Expiry {
  /** Null if no grace period is keeping anything. */
  readonly due: DueData | null
  /** Absent unless `jackdaw.keep.before` is keeping records that have expired. */
  readonly kept?: KeptData
  readonly records: readonly DeletedRecords[]
  readonly offsets: Response['expiredOffsets']
}

const nothing: Expiry = { due: null, records: [], offsets: [] }
/** Long enough to hear from the other brokers if one hangs. */
const defaultPatienceMs = 8000

/** Only local brokers report it. It only adds explanations, so a failure yields nothing. */
export async function readExpiry(
  cluster: Cluster,
  patienceMs = defaultPatienceMs,
): Promise<Expiry> {
  const outcome = await within(cluster.settings.host.clock, patienceMs, requestExpiry(cluster))
  return outcome.ended ? outcome.value : nothing
}

async function requestExpiry(cluster: Cluster): Promise<Expiry> {
  try {
    if ((await cluster.any()).version(describeExpiry) === null) return nothing
    const responses = await requestAtAllBrokers(cluster, (connection) =>
      connection.call(describeExpiry, {}),
    )
    return mergeExpiry(
      [...responses.values()].flatMap((response) => response ?? []),
      mergeRanges(await readNotedRanges(cluster)),
    )
  } catch (error) {
    if (error instanceof KafkaError) return nothing
    throw error
  }
}

export function mergeExpiry(
  responses: readonly Response[],
  reverted: ReadonlyMap<string, Reverted>,
): Expiry {
  const count = (ranges: readonly Range[]) => countRecords(ranges, reverted)
  const byTopic = <R extends Range>(ranges: readonly R[]) =>
    [...groupBy(ranges, ({ topic }) => topic)].filter(([, own]) => count(own) > 0)
  const topics = byTopic(responses.flatMap(({ dueRecords }) => dueRecords)).map(([topic]) => topic)
  const groups = [...new Set(responses.flatMap(({ dueGroups }) => dueGroups))]
  const holding = responses.filter(
    ({ dueRecords, dueGroups }) => dueRecords.length + dueGroups.length > 0,
  )
  const kept = byTopic(responses.flatMap(({ keptRecords }) => keptRecords)).map(([topic]) => topic)
  const keepBefore = responses.find(({ keptRecords }) => keptRecords.length > 0)?.keepBefore ?? ''
  return {
    ...(kept.length > 0 && { kept: { topics: kept.sort(), keepBefore } }),
    due:
      topics.length + groups.length === 0
        ? null
        : {
            topics: topics.sort(),
            groups: groups.sort(),
            leftMs: Math.min(...holding.map(({ graceLeftMs }) => graceLeftMs)),
            keepArguments: formatKeepArguments(Math.max(...responses.map(({ now }) => now))),
          },
    records: byTopic(responses.flatMap(({ deletedRecords }) => deletedRecords)).map(
      ([topic, own]) => ({
        topic,
        count: count(own),
        firstAt: Math.min(...own.map(({ at }) => at)),
        lastAt: Math.max(...own.map(({ at }) => at)),
        configs: [...new Set(own.map(({ config }) => config))],
      }),
    ),
    offsets: responses.flatMap(({ expiredOffsets }) => expiredOffsets).sort((a, b) => a.at - b.at),
  }
}

/** Replicas report overlapping ranges, and records that a revert removed were gone already. */
function countRecords(ranges: readonly Range[], reverted: ReadonlyMap<string, Reverted>): number {
  let count = 0
  for (const [key, own] of groupBy(ranges, keyOf)) {
    let reached = 0
    for (const { from, to } of own.toSorted((a, b) => a.from - b.from)) {
      const start = Math.max(from, reached)
      if (to <= start) continue
      count += to - start - Number(countReverted(reverted.get(key), BigInt(start), BigInt(to)))
      reached = to
    }
  }
  return count
}

const namesMax = 10

function listNames(kind: string, names: readonly string[]): string {
  return `${kind}${names.length === 1 ? '' : 's'} ${listSome(names, namesMax)}`
}

export function describeDue({ topics, groups, leftMs }: DueData): string {
  const parts = [
    ...(topics.length > 0
      ? [`records of ${listNames('topic', topics)} are older than retention.ms`]
      : []),
    ...(groups.length > 0
      ? [
          `committed offsets of ${listNames('group', groups)} are older than offsets.retention.minutes`,
        ]
      : []),
  ]
  const left =
    leftMs < 60_000 ? 'at the next check' : `in ${plural(Math.floor(leftMs / 60_000), 'minute')}`
  return `${parts.join(', and ')}; they can be deleted ${left}`
}

export const describeKept = ({ topics, keepBefore }: KeptData): string =>
  `${keepBeforeConfig}=${keepBefore} keeps records of ${listNames('topic', topics)} that are older than retention.ms`

export function describeDeleted({
  topic,
  count,
  firstAt,
  lastAt,
  configs,
}: DeletedRecords): string {
  const [first, last] = [firstAt, lastAt].map(formatMoment)
  const when = first === last ? `at ${last}` : `between ${first} and ${last}`
  return `deleted ${plural(count, 'record')} from ${topic} ${when}, because ${configs.join(' or ')} was exceeded`
}

export const formatMoment = (at: number): string => `${new Date(at).toISOString().slice(0, 16)}Z`
