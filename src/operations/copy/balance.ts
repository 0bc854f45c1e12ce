/** Asks both clusters again after a copy, and names every selected record that the target lacks. */

import { plural } from '../../base/format.ts'
import { inParallel } from '../../base/in-parallel.ts'
import { UserError } from '../../base/user-error.ts'
import { describeTopics, type TopicDescription } from '../../client/admin/describe-topics.ts'
import { describeProducers, listTransactions } from '../../client/admin/transactions.ts'
import { addRange, intersect, offsetsIn, type Range } from '../../client/offset-ranges.ts'
import { findFirstRecord } from '../../client/read-committed.ts'
import { orThrow } from '../../client/result.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { ensureNoRollback } from './continuity.ts'
import { backwards, type Journals, linkKey, presentOffsets } from './journal.ts'
import { listPartitions, readLogs } from './plan.ts'
import { findExpired, findRemainders, type Remainder } from './remainder.ts'
import type { Side, Sides } from './sides.ts'
import type { ReadyTopic } from './transfer.ts'

export type Balance = {
  /** One line for each partition and cause. Empty if the target has everything. */
  readonly remainders: readonly string[]
  /** Records that the target lacks by its own doing. */
  readonly notes: readonly string[]
}

/** The journals must be up to date. Throws if a topic was replaced or rolled back. */
export async function drawBalance(
  sides: Sides,
  journals: Journals,
  topics: readonly ReadyTopic[],
): Promise<Balance> {
  await ensureSameTopics(
    sides.source,
    topics.map(({ origin }) => origin),
  )
  await ensureSameTopics(
    sides.target,
    topics.map(({ copy }) => copy),
  )
  const states = await inParallel(topics, async (topic) => {
    await ensureNoRollback(sides, journals, topic)
    // The target comes first, so that records that expire on both sides meanwhile don't count.
    const targetLogs = await readLogs(sides.target.cluster, listPartitions(topic.copy))
    const sourceLogs = await readLogs(sides.source.cluster, listPartitions(topic.origin))
    return { topic, targetLogs, sourceLogs, expired: new Map<number, Range[]>() }
  })
  const trimmed = states.filter(({ topic, targetLogs }) =>
    [...targetLogs].some(([partition, { start }]) => {
      const [first] = journals.target.copied(topic.link, partition).written
      return first !== undefined && first.start < start
    }),
  )
  const byKey = new Map(trimmed.map((state) => [linkKey(state.topic.link), state]))
  await journals.target.replay(
    trimmed.map(({ topic }) => topic.link),
    (key, { partition, runs }) => {
      const { targetLogs, expired } = byKey.get(key)!
      const ranges = expired.get(partition) ?? []
      expired.set(partition, ranges)
      for (const range of findExpired(runs, targetLogs.get(partition)!.start))
        addRange(ranges, range)
    },
  )
  const remainders: string[] = []
  const notes: string[] = []
  for (const { topic, sourceLogs, targetLogs, expired } of states) {
    for (const bounds of topic.bounds) {
      const { partition, selected } = bounds
      const log = sourceLogs.get(partition)!
      const found = findRemainders({
        selected,
        newlyLost: topic.newlyLost.filter((range) => range.partition === partition),
        stableEnd: bounds.log.end,
        logStart: log.start,
        present: presentOffsets(journals, topic.link, partition),
        expired: expired.get(partition) ?? [],
      })
      for (const remainder of found) {
        const text = await explain(sides, bounds, remainder, log.end)
        if (text !== null) remainders.push(`${keyOf(bounds)}: ${text}`)
      }
      const { read } = journals.source.copied(backwards(topic.link), partition)
      const gone = offsetsIn(intersect(read, { start: 0n, end: targetLogs.get(partition)!.start }))
      if (gone === 0n) continue
      notes.push(
        `${keyOf(bounds)}: up to ${plural(gone, 'record')} came from ${sides.target.name}, which ` +
          "has since deleted them; they aren't copied back without --again",
      )
    }
  }
  return { remainders, notes }
}

/** A request by name would reach a new topic, in which the journal's offsets mean nothing. */
export async function ensureSameTopics(
  side: Side,
  topics: readonly TopicDescription[],
): Promise<void> {
  const current = await describeTopics(
    side.cluster,
    topics.map(({ name }) => name),
  )
  for (const { name, topicId } of topics) {
    const found = current.get(name)!
    const isMissing = !found.ok && found.error.error === 'UNKNOWN_TOPIC_OR_PARTITION'
    if (!isMissing && orThrow(found).topicId === topicId) continue
    throw new UserError(`${name} was deleted in ${side.name} during the copy`)
  }
}

/** Null if the offsets turn out to hold no committed record. */
async function explain(
  { source, target }: Sides,
  at: TopicPartition,
  { cause, ranges }: Remainder,
  stableEnd: bigint,
): Promise<string | null> {
  const [first, last] = [ranges[0]!.start, ranges.at(-1)!.end - 1n]
  const offsets = first === last ? `offset ${first}` : `offsets ${first} to ${last}`
  const records = `up to ${plural(offsetsIn(ranges), 'record')} (${offsets})`
  switch (cause) {
    case 'deleted in source':
      return `${source.name} deleted ${records} before they could be copied`
    case 'deleted in target':
      return (
        `${target.name} has deleted the copies of ${records}, which ${source.name} still has. ` +
        'To copy the topic again and retain it, use --again --keep.'
      )
    case 'not copied':
      return `the copy didn't reach ${records}`
    case 'open transaction': {
      if (stableEnd > last && (await findFirstRecord(source.cluster, at, ranges)) === null) {
        return null
      }
      const ids = stableEnd > last ? [] : await findOpenTransactions(source, at, last)
      const named = ids.length === 0 ? '' : ` (transactional ID ${ids.join(', ')})`
      const next = stableEnd > last ? 'It has ended, so copy again.' : 'Copy again after it ends.'
      return `an open transaction${named} held back ${records}. ${next}`
    }
  }
}

/** Empty if the cluster doesn't tell. */
async function findOpenTransactions(
  { cluster }: Side,
  at: TopicPartition,
  lastOffset: bigint,
): Promise<string[]> {
  try {
    const open = (await describeProducers(cluster, at))
      .filter(({ currentTxnStartOffset: start }) => start >= 0n && start <= lastOffset)
      .map(({ producerId }) => producerId)
    return (await listTransactions(cluster, { onError() {} }))
      .filter(({ producerId }) => open.includes(producerId))
      .map(({ transactionalId }) => transactionalId)
  } catch (error) {
    if (error instanceof KafkaError) return []
    throw error
  }
}
