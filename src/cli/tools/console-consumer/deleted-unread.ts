/** Keeps a read with an end from moving its group past records that were deleted unread. */

import { formatRecordsMax } from '../../../base/format.ts'
import { listOffsets } from '../../../client/admin/offsets.ts'
import type { Consumer } from '../../../client/consumer.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { within } from '../../../client/within.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { hasLostRecords, type LagOffsets, sumDeleted } from '../../../inspect/lag/compute.ts'
import { readReverted } from '../../../inspect/lag/reverted.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import { adviseReset } from '../../groups/accept-loss.ts'
import type { Call } from '../../run/invocation.ts'
import type { Span } from './ledger.ts'

type Loss = TopicPartition & LagOffsets

/**
 * Throws before anything is printed, because `consume > batch && load batch` would skip a batch
 * that a failed read has committed. A failed lookup is no obstacle: the ledger then meets the loss.
 */
export async function refuseDeleted(
  consumer: Consumer,
  timeoutMs: number,
  call: Call,
): Promise<void> {
  const { cluster } = consumer
  const asked = consumer.listSubscribedTopics().flatMap((topic) => {
    const { partitions = [] } = cluster.cache.topics.get(topic) ?? {}
    return partitions.map(({ partition }) => ({ topic, partition, spec: 'earliest' as const }))
  })
  if (asked.length === 0) return
  const [commits, starts] = await Promise.all([
    consumer.committed(asked, { timeoutMs }).catch(ignoreKafkaError),
    listOffsets(cluster, asked, { timeoutMs }).catch(ignoreKafkaError),
  ])
  const logStarts = new Map([...(starts ?? [])].map(([at, start]) => [keyOf(at), start]))
  const toSpans = (committed: typeof commits): Span[] =>
    (committed ?? []).flatMap(({ result, ...at }) => {
      const logStart = logStarts.get(keyOf(at))
      if (!result.ok || !logStart?.ok || result.value.offset < 0n) return []
      return { ...at, start: result.value.offset, end: logStart.value.offset }
    })
  const doubted = await findLosses(consumer, toSpans(commits), timeoutMs)
  if (doubted.length === 0) return
  // A member may have committed these records between the two lookups.
  const confirmed = await consumer.committed(doubted, { timeoutMs }).catch(ignoreKafkaError)
  const losses = await findLosses(consumer, toSpans(confirmed), timeoutMs)
  if (losses.length === 0) return
  const group = { id: consumer.settings.groupId!, type: null }
  const hints = [
    adviseReset(group, losses, cluster, call),
    'to go past deleted records in every run, add --command-property auto.offset.reset=earliest',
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
