/** Reads the offsets, configs and open transactions of topics. */

import { describeConfigs } from '../../client/admin/configs.ts'
import type { TopicDescription } from '../../client/admin/describe-topics.ts'
import { type IsolationLevel, listOffsets, type OffsetSpec } from '../../client/admin/offsets.ts'
import { findFirstRecords } from '../../client/admin/record-times.ts'
import { describeProducers, listTransactions } from '../../client/admin/transactions.ts'
import type { Cluster } from '../../client/cluster.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { lacksReplica } from '../findings/partitions.ts'
import type { OpenTransaction, TopicFacts } from './facts.ts'
import { type Gaps, isGone, orEmpty } from './gaps.ts'

/** Each needs a request of its own. */
const transactionsMax = 20
/** Each partition costs a fetch of one batch. */
const abortChecksMax = 200

type Offsets = (
  partitions: readonly TopicPartition[],
  spec: OffsetSpec,
  isolationLevel?: IsolationLevel,
) => Promise<Map<string, { readonly offset: bigint; readonly timestamp: bigint }>>

/** The result skips partitions without a leader, and notes other failures as gaps. */
export function prepareOffsets(
  cluster: Cluster,
  described: readonly TopicDescription[],
  gaps: Gaps,
): Offsets {
  const led = new Set(
    described.flatMap(({ name: topic, partitions }) =>
      partitions.flatMap(({ partition, leader }) =>
        leader === null ? [] : [keyOf({ topic, partition })],
      ),
    ),
  )
  return async (partitions, spec, isolationLevel = 'read_uncommitted') => {
    const wanted = partitions
      .filter((at) => led.has(keyOf(at)))
      .map(({ topic, partition }) => ({ topic, partition, spec }))
    if (wanted.length === 0) return new Map()
    const found = await listOffsets(cluster, wanted, { isolationLevel })
    for (const [at, result] of found) {
      // Only an age depends on the newest timestamp, which older brokers can't look up.
      if (result.ok || spec === 'max-timestamp' || isGone(result.error)) continue
      const name = `${at.topic} ${at.partition}`
      gaps.add({ subject: 'offsets', name }, result.error)
    }
    return new Map([...found].flatMap(([at, each]) => (each.ok ? [[keyOf(at), each.value]] : [])))
  }
}

/** How many records were ever written. Null if the end of a partition is unknown. */
export async function countRecords(
  topic: string,
  described: readonly TopicDescription[],
  offsets: Offsets,
): Promise<number | null> {
  const { partitions = [] } = described.find(({ name }) => name === topic) ?? {}
  const all = partitions.map(({ partition }) => ({ topic, partition }))
  const ends = [...(await offsets(all, 'latest')).values()]
  return ends.length < all.length ? null : ends.reduce((sum, { offset }) => sum + Number(offset), 0)
}

export async function readTopics(
  cluster: Cluster,
  topics: readonly TopicDescription[],
  offsets: Offsets,
  gaps: Gaps,
): Promise<TopicFacts[]> {
  const partitions = topics
    .filter(({ isInternal }) => !isInternal)
    .flatMap(({ name, partitions }) =>
      partitions.map(({ partition }) => ({ topic: name, partition })),
    )
  const [starts, ends, stable, newest, configs] = await Promise.all([
    offsets(partitions, 'earliest'),
    offsets(partitions, 'latest'),
    offsets(partitions, 'latest', 'read_committed'),
    offsets(partitions, 'max-timestamp'),
    readConfigs(cluster, topics, gaps),
  ])
  const held = partitions.filter((at) => {
    const [last, end] = [stable.get(keyOf(at)), ends.get(keyOf(at))]
    return last !== undefined && end !== undefined && last.offset < end.offset
  })
  const transactions = await openTransactions(cluster, held.slice(0, transactionsMax), gaps)
  const filled = partitions.flatMap((at) => {
    const [start, end] = [starts.get(keyOf(at))?.offset, stable.get(keyOf(at))?.offset]
    return start !== undefined && end !== undefined && end > start
      ? { ...at, offset: start, end }
      : []
  })
  const aborted = await findOnlyAborted(cluster, filled.slice(0, abortChecksMax))
  return topics.map(({ name, isInternal, partitions: described }) => {
    const logs = filled.filter(({ topic }) => topic === name)
    const config = (key: string) => configs.get(name)?.get(key)
    const bytesMax = config('max.message.bytes')
    return {
      name,
      isInternal,
      inSyncMin: Number(config('min.insync.replicas') ?? 1),
      bytesMax: bytesMax === undefined ? null : Number(bytesMax),
      isCompacted: config('cleanup.policy')?.includes('compact') ?? false,
      hasAppendTimes: config('message.timestamp.type') === 'LogAppendTime',
      retentionMs: Number(config('retention.ms') ?? -1),
      hasOnlyAborted: logs.length > 0 && logs.every((log) => aborted.has(keyOf(log))),
      transactions: transactions.filter(({ topic }) => topic === name),
      partitions: described.map(({ partition, leader, replicas, isr }) => {
        const key = keyOf({ topic: name, partition })
        const time = newest.get(key)?.timestamp ?? -1n
        return {
          partition,
          leader,
          replicas,
          isr,
          start: starts.get(key)?.offset ?? null,
          end: ends.get(key)?.offset ?? null,
          stable: stable.get(key)?.offset ?? null,
          writtenAt: time < 0n ? null : Number(time),
        }
      }),
    }
  })
}

/** The keys of the partitions that have records, but none for a `read_committed` consumer. */
async function findOnlyAborted(
  cluster: Cluster,
  logs: readonly (TopicPartition & { readonly offset: bigint; readonly end: bigint })[],
): Promise<Set<string>> {
  const findFirst = (some: typeof logs, isolationLevel: IsolationLevel) =>
    orEmpty(async () =>
      some.length === 0 ? [] : [...(await findFirstRecords(cluster, some, { isolationLevel }))],
    )
  const hidden = (await findFirst(logs, 'read_committed')).flatMap(([log, first]) =>
    first.ok && first.value.timestamp === null && first.value.offset >= log.end ? log : [],
  )
  const written = await findFirst(hidden, 'read_uncommitted')
  return new Set(
    written.flatMap(([log, first]) =>
      first.ok && first.value.timestamp !== null && first.value.offset < log.end ? keyOf(log) : [],
    ),
  )
}

async function readConfigs(
  cluster: Cluster,
  topics: readonly TopicDescription[],
  gaps: Gaps,
): Promise<Map<string, Map<string, string | null>>> {
  const resources = topics.map(({ name }) => ({ type: 'topic' as const, name }))
  const names = [
    'min.insync.replicas',
    'max.message.bytes',
    'cleanup.policy',
    'retention.ms',
    'message.timestamp.type',
  ]
  const found = await describeConfigs(cluster, resources, { names })
  for (const [index, { name, isInternal, partitions }] of topics.entries()) {
    const result = found.get(resources[index]!)!
    // Without min.insync.replicas, it's unknown whether a missing replica blocks writes.
    const isDetail = !partitions.some(lacksReplica)
    if (!result.ok && !isGone(result.error) && !(isInternal && isDetail))
      gaps.add({ subject: 'configs', name, isDetail }, result.error)
  }
  return new Map(
    [...found].flatMap(([{ name }, result]) =>
      result.ok ? [[name, new Map(result.value.map((each) => [each.name, each.value]))]] : [],
    ),
  )
}

async function openTransactions(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  gaps: Gaps,
): Promise<OpenTransaction[]> {
  if (partitions.length === 0) return []
  const wanted = { subject: 'transactional-ids', isDetail: true } as const
  const listed = await gaps.attempt(
    wanted,
    listTransactions(cluster, { onError: (_, error) => gaps.add(wanted, error) }),
  )
  const known = new Map(listed?.map((each) => [each.producerId, each]))
  const found = await Promise.all(
    partitions.map(async ({ topic, partition }) => {
      const producers = await gaps.attempt(
        {
          subject: 'transactions',
          name: `${topic} ${partition}`,
        },
        describeProducers(cluster, { topic, partition }),
      )
      return (producers ?? [])
        .filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0n)
        .map(({ producerId, currentTxnStartOffset, lastTimestamp }) => ({
          topic,
          partition,
          producerId,
          transactionalId: known.get(producerId)?.transactionalId ?? null,
          isHanging: /^(Complete|Empty)/.test(known.get(producerId)?.state ?? ''),
          firstOffset: currentTxnStartOffset,
          writtenAt: Number(lastTimestamp),
        }))
    }),
  )
  return found.flat()
}
