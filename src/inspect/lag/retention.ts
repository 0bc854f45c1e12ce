/** Reads when retention deletes records of a partition, whether or not they have been read. */
import { describeLogDirs } from '../../client/admin/log-dirs.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { Denials } from '../denials.ts'
import { hasLostRecords, type LagOffsets } from './compute.ts'
import type { LagSource } from './offsets.ts'
import { TopicConfigs } from './topic-configs.ts'

export type Retention = {
  /** The age at which records are deleted. Null if age does not matter. */
  readonly retentionMs: number | null
  /**
   * The size of the partition above which its oldest records are deleted. Null if size does not
   * matter.
   */
  readonly retentionBytes: number | null
  /**
   * The size of the partition on disk. Null if there is no limit on the size, or if no broker
   * reports it.
   */
  readonly sizeBytes: number | null
}

export const keepsAll: Retention = { retentionMs: null, retentionBytes: null, sizeBytes: null }

/** By the name of the partition. A partition that keeps all its records is left out. */
export async function readRetentions(
  source: LagSource,
  partitions: readonly TopicPartition[],
  denials = new Denials(source.cluster.settings.host.clock),
  configs = new TopicConfigs(source, denials),
): Promise<Map<string, Retention>> {
  const limits = await readLimits(configs, new Set(partitions.map(({ topic }) => topic)))
  const sized = partitions.filter(({ topic }) => limits.get(topic)?.retentionBytes != null)
  const needsSizes = sized.length > 0 && denials.find('sizes') === null
  const sizes = needsSizes ? await readSizes(source, sized, denials) : new Map<string, number>()
  return new Map(
    partitions.flatMap((each) => {
      const limit = limits.get(each.topic)
      const sizeBytes = sizes.get(keyOf(each)) ?? null
      return limit === undefined ? [] : [[keyOf(each), { ...limit, sizeBytes }]]
    }),
  )
}

type Limits = Pick<Retention, 'retentionMs' | 'retentionBytes'>

async function readLimits(
  configs: TopicConfigs,
  topics: ReadonlySet<string>,
): Promise<Map<string, Limits>> {
  const described = await configs.read([...topics])
  const found = new Map<string, Limits>()
  for (const [name, result] of described) {
    if (!result.ok) continue
    const value = (config: string) => result.value.find((each) => each.name === config)?.value
    const limit = (config: string) => {
      const number = Number(value(config) ?? -1)
      return number < 0 ? null : number
    }
    if (!(value('cleanup.policy') ?? 'delete').includes('delete')) continue
    found.set(name, {
      retentionMs: limit('retention.ms'),
      retentionBytes: limit('retention.bytes'),
    })
  }
  return found
}

/** Replicas can start at different offsets. The largest replica counts. */
async function readSizes(
  { cluster, timeoutMs }: LagSource,
  of: readonly TopicPartition[],
  denials: Denials,
): Promise<Map<string, number>> {
  const sizes = new Map<string, number>()
  const answers = await Promise.all(
    [...cluster.cache.brokers.keys()].map((id) =>
      // One attempt to connect is enough: a broker that has just stopped is still listed.
      cluster
        .broker(id)
        .then(() => describeLogDirs(cluster, id, { timeoutMs, of }))
        .catch((error) => {
          // Without an answer from a broker its sizes are unknown. The rest of the report does not
          // need them.
          if (!(error instanceof KafkaError)) throw error
          denials.note(error, 'sizes')
          return []
        }),
    ),
  )
  for (const { replicas } of answers.flat()) {
    for (const { isFuture, sizeBytes, ...at } of replicas) {
      if (isFuture) continue
      sizes.set(keyOf(at), Math.max(sizes.get(keyOf(at)) ?? 0, Number(sizeBytes)))
    }
  }
  return sizes
}

type Backlog = LagOffsets &
  Retention & { readonly unread: bigint | null; readonly timeLagMs: number | null }

type Rates = {
  readonly produced: number | null
  readonly consumed: number | null
  readonly trend: string | null
}

/** True if unread records have already been deleted, or will be if the rates stay the same. */
export function isEndangered(row: Backlog, { produced, consumed, trend }: Rates): boolean {
  if (row.unread === null || row.unread === 0n) return false
  if (hasLostRecords(row)) return true
  if (trend === null || consumed === null || produced === null) return false
  const neededMs = (Number(row.unread) / consumed) * 1000
  return goesByAge(row, neededMs) || goesBySize(row, produced, neededMs)
}

/**
 * The group needs `unread / consumed` to read the newest unread record. Retention deletes the
 * oldest one after `retention − age`. Records are in danger if retention is faster and at least
 * half of the retention time has passed.
 */
function goesByAge({ retentionMs, timeLagMs }: Backlog, neededMs: number): boolean {
  if (retentionMs === null || timeLagMs === null) return false
  const leftMs = retentionMs - timeLagMs
  return leftMs < neededMs && leftMs < retentionMs / 2
}

/**
 * Retention by size deletes the oldest unread record once it and all later records exceed the
 * limit. The estimate takes all records as equally large.
 */
function goesBySize(row: Backlog, produced: number, neededMs: number): boolean {
  const { retentionBytes, sizeBytes, logStartOffset, logEndOffset, unread } = row
  if (retentionBytes === null || sizeBytes === null || !produced) return false
  const recordBytes = sizeBytes / Number(logEndOffset! - (logStartOffset ?? 0n))
  const leftBytes = retentionBytes - Number(unread) * recordBytes
  const leftMs = (leftBytes / (produced * recordBytes)) * 1000
  return leftMs < neededMs && leftBytes < retentionBytes / 2
}
