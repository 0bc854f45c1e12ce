/**
 * Checks that the journals still describe the two topics. If they don't, resuming would skip or
 * duplicate records.
 */

import { larger } from '../../base/bigint.ts'
import { UserError } from '../../base/user-error.ts'
import type { TopicDescription } from '../../client/admin/describe-topics.ts'
import { listEpochEnds } from '../../client/admin/epoch-ends.ts'
import { describeProducers, describeTransaction } from '../../client/admin/transactions.ts'
import { without } from '../../client/offset-ranges.ts'
import { findFirstRecord, readOffsets } from '../../client/read-committed.ts'
import { orThrow } from '../../client/result.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { journalTopic } from '../journal-topic.ts'
import { backwards, type Journals, type Link, presentOffsets, sharedOffsets } from './journal.ts'
import { listPartitions, readLogs } from './plan.ts'
import type { Side, Sides } from './sides.ts'
import { transactionalIdPrefix } from './step-writer.ts'

export type LinkedTopics = {
  readonly origin: TopicDescription
  readonly copy: TopicDescription
  readonly link: Link
}

const againHint =
  'Use --again to copy the topic from the beginning, or --as NAME to copy it into a new topic.'

/** Throws unless the journals have every step of earlier copies between the topics. */
export async function ensureJournalsComplete(
  sides: Sides,
  journals: Journals,
  topics: LinkedTopics,
): Promise<void> {
  const { copy, link } = topics
  const logs = await readLogs(sides.target.cluster, listPartitions(copy))
  const directions = [
    { side: sides.target, journal: journals.target, history: journals.target.history(link) },
    {
      side: sides.source,
      journal: journals.source,
      history: journals.source.history(backwards(link)),
    },
  ]
  // A copy only starts a link after this check, so its start vouches for the other direction too.
  const hasStart = directions.some(({ history }) => history?.hasStart)
  const isUnused = [...logs.values()].every(({ end }) => end === 0n)
  for (const { side, journal, history } of directions) {
    const isKnown = history === null ? hasStart || isUnused : history.hasStart
    if (!history?.hasGap && (isKnown || !journal.isTruncated)) continue
    throw new UserError(
      `${journalTopic} of ${side.name} has lost records, so it's unknown which records of ` +
        `${copy.name} were already copied\n${againHint}`,
    )
  }
  if (isUnused) return
  if (
    journals.target.listSources(link).length === 0 &&
    (await hasCommittedCopy(sides.target, copy))
  ) {
    throw new UserError(
      `an earlier copy wrote to ${copy.name}, but ${journalTopic} of ${sides.target.name} has no ` +
        `record of it, so its records would be duplicated\n${againHint}`,
    )
  }
  if (!journals.source.isHidden) return
  for (const [partition, log] of logs) {
    // Only records that the target didn't get from the source can have been copied to the source.
    const { written } = journals.target.copied(link, partition)
    const start = larger(log.start, written[0]?.start ?? 0n)
    const gaps = without({ start, end: log.end }, written)
    const at = { topic: copy.name, partition }
    if ((await findFirstRecord(sides.target.cluster, at, gaps)) === null) continue
    throw new UserError(
      `not authorized to read ${journalTopic} on ${sides.source.name}, so records that were ` +
        `copied there from ${copy.name} would come back as duplicates\n` +
        `Ask for READ permission on ${journalTopic}. ${againHint}`,
    )
  }
}

/** The broker remembers the producer of a copy for a while, even if the journal was deleted. */
async function hasCommittedCopy({ cluster }: Side, copy: TopicDescription): Promise<boolean> {
  try {
    const producers: bigint[] = []
    for (const { partition } of copy.partitions) {
      const active = await describeProducers(cluster, { topic: copy.name, partition })
      for (const { producerId, coordinatorEpoch } of active) {
        if (coordinatorEpoch >= 0) producers.push(producerId)
      }
    }
    // Asking about a transaction would create the coordinator's topic in a cluster without one.
    if (producers.length === 0) return false
    const last = await describeTransaction(cluster, transactionalIdPrefix + copy.name)
    return last.state === 'CompleteCommit' && producers.includes(last.producerId)
  } catch (error) {
    if (error instanceof KafkaError) return false
    throw error
  }
}

/**
 * After a rollback or an unclean election, a partition reuses offsets for other records. The end of
 * a leader epoch reveals that even if the log has since grown again (KIP-320).
 */
export async function ensureNoRollback(
  { source, target }: Sides,
  journals: Journals,
  { origin, copy, link }: LinkedTopics,
): Promise<void> {
  const forwards = (partition: number) => journals.target.copied(link, partition)
  const back = (partition: number) => journals.source.copied(backwards(link), partition)
  const checks = [
    { side: source, topic: origin, offsets: presentOffsets, read: forwards, written: back },
    { side: target, topic: copy, offsets: sharedOffsets, read: back, written: forwards },
  ]
  for (const { side, topic, offsets, read, written } of checks) {
    const { cluster } = side
    const refuse = (partition: number, what: string, reached: bigint) =>
      new UserError(
        `${topic.name}-${partition} of ${side.name} ${what}, but an earlier copy reached ` +
          `${reached}: it was rolled back or lost records\n${againHint}`,
      )
    const ends = await readOffsets(cluster, listPartitions(topic), 'latest', 'read_uncommitted')
    for (const [partition, end] of ends) {
      const reached = offsets(journals, link, partition).at(-1)?.end ?? 0n
      if (end < reached) throw refuse(partition, `ends at offset ${end}`, reached)
    }
    const marks = topic.partitions.flatMap(({ partition }) =>
      [...read(partition).sourceEpochs, ...written(partition).targetEpochs].map(
        ([leaderEpoch, reached]) => ({ topic: topic.name, partition, leaderEpoch, reached }),
      ),
    )
    if (marks.length === 0) continue
    for (const [{ partition, leaderEpoch, reached }, found] of await listEpochEnds(
      cluster,
      marks,
    )) {
      const end = orThrow(found)
      if (end !== null && end < reached) {
        throw refuse(partition, `has different records from offset ${end}`, reached)
      }
      const current = cluster.leaderOf(topic.name, partition)?.epoch ?? -1
      if (end === null && current >= 0 && current < leaderEpoch) {
        throw refuse(partition, `is back at leader epoch ${current}`, reached)
      }
    }
  }
}
