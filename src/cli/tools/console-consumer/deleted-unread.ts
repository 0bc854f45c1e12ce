/** Keeps a read with an end from moving its group past records that were deleted unread. */

import { formatRecordsMax, joinSome } from '../../../base/format.ts'
import { listOffsets } from '../../../client/admin/offsets.ts'
import type { Consumer } from '../../../client/consumer.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { within } from '../../../client/within.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import {
  confirmCommit,
  hasLostRecords,
  type LagOffsets,
  sumDeleted,
} from '../../../inspect/lag/compute.ts'
import { readReverted } from '../../../inspect/lag/reverted.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import { adviseReset } from '../../groups/accept-loss.ts'
import type { Call } from '../../run/invocation.ts'
import type { Span } from './ledger.ts'

type Loss = TopicPartition & LagOffsets

/**
 * Throws before anything is printed, because `consume > batch && load batch` would skip a batch
 * that a failed read has committed. A failed lookup is no obstacle: the ledger then meets the loss.
 * For a load, a partition without a commit counts from offset 0, because its commit may have expired.
 */
export async function refuseDeleted(
  consumer: Consumer,
  { timeoutMs, isLoad }: { timeoutMs: number; isLoad: boolean },
  call: Call,
): Promise<void> {
  const { cluster } = consumer
  const asked = consumer.listSubscribedTopics().flatMap((topic) => {
    const { partitions = [] } = cluster.cache.topics.get(topic) ?? {}
    return partitions.map(({ partition }) => ({ topic, partition, spec: 'earliest' as const }))
  })
  if (asked.length === 0) return
  const readCommits = async (partitions: readonly TopicPartition[]) => {
    const found = await consumer.committed(partitions, { timeoutMs }).catch(ignoreKafkaError)
    return new Map(
      found?.flatMap(({ result, ...at }) => (result.ok ? [[keyOf(at), result.value.offset]] : [])),
    )
  }
  const [commits, starts] = await Promise.all([
    readCommits(asked),
    listOffsets(cluster, asked, { timeoutMs }).catch(ignoreKafkaError),
  ])
  const spans = [...(starts ?? [])].flatMap(([{ topic, partition }, logStart]) => {
    const commit = commits.get(keyOf({ topic, partition }))
    if (!logStart.ok || commit === undefined || (commit < 0n && !isLoad)) return []
    return { topic, partition, start: commit < 0n ? 0n : commit, end: logStart.value.offset }
  })
  const doubted = await findLosses(consumer, spans, timeoutMs)
  if (doubted.length === 0) return
  const later = await readCommits(doubted)
  const losses = doubted
    .filter((row) => later.has(keyOf(row)))
    .map((row) => ({ ...row, currentOffset: confirmCommit(row, later.get(keyOf(row))!) }))
    .filter(hasLostRecords)
  if (losses.length === 0) return
  const group = { id: consumer.settings.groupId!, type: null }
  const uncommitted = losses.map(keyOf).filter((key) => later.get(key)! < 0n)
  const doubt = `${group.id} has no committed offset for ${joinSome(uncommitted)}: the group is new there, or its offsets have expired`
  const hints = [
    ...(uncommitted.length > 0 ? [doubt] : []),
    adviseReset(group, losses, cluster, call),
    `to go past deleted records in every run, add --command-property auto.offset.reset=earliest${isLoad ? ' before --exec' : ''}`,
  ]
  throw new ToolError(`${describeLosses(losses, group.id)}, so nothing was read or committed`, {
    hint: hints.join('\n'),
  })
}

/** The spans from a group's commit to the start of the log that count as a loss. */
export async function findLosses(
  { cluster }: Consumer,
  spans: readonly Span[],
  timeoutMs: number,
): Promise<Loss[]> {
  const doubted = spans
    .map(({ start, end, ...at }) => ({
      ...at,
      currentOffset: start,
      logStartOffset: end,
      logEndOffset: null,
    }))
    .filter(hasLostRecords)
  if (doubted.length === 0) return []
  const found = await within(cluster.settings.host.clock, timeoutMs, readReverted(cluster, doubted))
  return doubted
    .map((row) => ({ ...row, reverted: found.ended ? found.value.get(keyOf(row)) : undefined }))
    .filter(hasLostRecords)
}

export const describeLosses = (losses: readonly Loss[], group: string): string =>
  `${formatRecordsMax(sumDeleted(losses))} were deleted before ${group} read them`
