/** Asks the brokers where the topics have records that an empty read hasn't seen. */
import { listOffsets } from '../../../client/admin/offsets.ts'
import type { Consumer } from '../../../client/consumer.ts'
import { orThrow } from '../../../client/result.ts'
import { byTopic } from '../../../client/topic-partition.ts'
import type { Unseen } from './empty-read.ts'
import type { Ledger, Span } from './ledger.ts'
import type { ConsumePlan } from './plan.ts'
import { keepWithRecords, listPartitions, timeoutMs } from './remaining-records.ts'

interface Given {
  readonly plan: ConsumePlan
  readonly ledger: Ledger
  /** The topics in which the group had no committed offsets when the read began. */
  readonly newTopics: ReadonlySet<string>
  /** Whether the filters have seen any record. */
  readonly hasRecords: boolean
}

/** Returns the first kind that applies. Throws a KafkaError if a broker doesn't respond. */
export async function findUnseen(
  consumer: Consumer,
  { plan, ledger, newTopics, hasRecords }: Given,
): Promise<Unseen> {
  const all = await listLogs(consumer, plan)
  // The read has already said that its topic doesn't exist.
  if (all.length === 0) return { kind: 'none known' }
  const logs = all.filter(({ start, end }) => start < end)
  const hasAny = async (
    spans: readonly Span[],
    isolationLevel = consumer.settings.isolationLevel,
  ) => {
    const reader = { cluster: consumer.cluster, settings: { isolationLevel } }
    for (const span of spans) {
      if (span.start < span.end && (await keepWithRecords(reader, [span])).length > 0) return true
    }
    return false
  }
  const listTopics = (spans: readonly Span[]) => [...new Set(spans.map(({ topic }) => topic))]

  const before = logs.flatMap((log) => {
    const end = ledger.findRange(log).start
    return end !== null && log.start < end ? { ...log, end } : []
  })
  const ofNewTopics = before.filter(({ topic }) => newTopics.has(topic))
  if (await hasAny(ofNewTopics)) return { kind: 'new group', topics: listTopics(ofNewTopics) }
  // A partition without records loses nothing by a reset.
  const formatScope = ([topic, own]: [string, readonly Span[]]) =>
    own.length === logs.filter((log) => log.topic === topic).length
      ? topic
      : `${topic}:${own.map(({ partition }) => partition).join(',')}`
  if (await hasAny(before)) return { kind: 'before', topics: [...byTopic(before)].map(formatScope) }
  if (plan.group !== undefined && plan.selection?.until !== undefined) {
    const after = logs.map((log) => ({ ...log, start: ledger.findRange(log).end ?? log.end }))
    if (await hasAny(after)) return { kind: 'after' }
  }
  const chosen = plan.partition === undefined ? plan.selection?.partitions : [plan.partition]
  const others = logs.filter(({ partition }) => chosen?.includes(partition) === false)
  if (await hasAny(others)) return { kind: 'other partitions' }
  // A record may have arrived since, or be in a partition of another member.
  if (hasRecords || (await hasAny(logs))) return { kind: 'none known' }
  return { kind: (await hasAny(logs, 'read_uncommitted')) ? 'uncommitted' : 'empty' }
}

async function listLogs(consumer: Consumer, { topics }: ConsumePlan): Promise<Span[]> {
  const partitions = await listPartitions(consumer, topics)
  const lookUp = async (spec: 'earliest' | 'latest') => {
    const asked = partitions.map((at) => ({ ...at, spec }))
    const found = await listOffsets(consumer.cluster, asked, { timeoutMs })
    return asked.map((at) => orThrow(found.get(at)!).offset)
  }
  const [starts, ends] = await Promise.all([lookUp('earliest'), lookUp('latest')])
  return partitions.map((at, index) => ({ ...at, start: starts[index]!, end: ends[index]! }))
}
