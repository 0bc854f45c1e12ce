/** Copies the planned records, topic by topic, and reports the progress. */

import { bytesText, exactText, plural } from '../../base/format.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import { zeroUuid } from '../../base/uuid.ts'
import type { TopicDescription } from '../../client/admin/describe-topics.ts'
import { offsetsIn, without } from '../../client/offset-ranges.ts'
import { isFenced } from '../../client/producer/transaction.ts'
import { openConsumer } from '../../client/read-committed.ts'
import type { Clock } from '../../host/clock.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { type Journals, type Link, presentOffsets, type Waiting } from './journal.ts'
import { type CopyRange, findMissingRanges } from './plan.ts'
import { RecordCopier } from './record-copier.ts'
import type { RecordIds } from './record-ids.ts'
import type { CopyReporter } from './reporter.ts'
import { toResult } from './reporter.ts'
import type { Side, Sides } from './sides.ts'
import { StepWriter } from './step-writer.ts'
import { hasSteps, type TopicPlan } from './topics.ts'

/** Lets the caller stop a copy: set `isRequested`, then call `wake` to end a wait for records. */
export type Interruption = { isRequested: boolean; wake: () => void }

/** A topic that exists in the target. */
export type ReadyTopic = TopicPlan & { readonly copy: TopicDescription; readonly link: Link }

export type TransferOptions = {
  readonly sides: Sides
  readonly journals: Journals
  /** By the source's topic. A topic without an entry is copied unchanged. */
  readonly ids: ReadonlyMap<string, RecordIds>
  readonly isTransactional: boolean
  readonly again: boolean
  /** The lines name their topic. */
  readonly isOfMany: boolean
  readonly interruption: Interruption
  readonly reporter: CopyReporter
  readonly clock: Clock
}

/**
 * Returns false if the target has refused the records of a topic. The other topics are copied all
 * the same. Any other failure is thrown.
 */
export async function transfer(
  topics: readonly ReadyTopic[],
  options: TransferOptions,
): Promise<boolean> {
  const { sides, journals, again, interruption, reporter } = options
  // All at first, so that a copy without --again can go on after an interruption.
  if (again) {
    for (const topic of topics) if (topic.target.existing !== null) await forget(topic, options)
  }
  const left = topics.filter(hasSteps)
  if (left.length === 0) return true
  // The ends of the ranges are known by now, so this has every record in them that is a copy.
  await journals.source.catchUp(waitingFor(sides.source, options))
  let isComplete = true
  do {
    const topic = left.shift()!
    const writer = writerOf(topic, options)
    try {
      if (topic.target.offsets > 0n && (await writer.followsAbort())) {
        reporter.warn(
          `${topic.name} contains aborted records from an earlier copy: only consumers with ` +
            'isolation.level=read_committed skip them',
        )
      }
      await writer.fence()
      await journals.target.catchUp({
        isStopped: () => interruption.isRequested,
        // A killed copy may have been in a later topic, which this one is going to fence anyway.
        async onBlocked() {
          waitingFor(sides.target, options).onBlocked()
          for (const later of left) await writerOf(later, options).fence()
        },
      })
      await copyTopic(topic, writer, options)
    } catch (error) {
      if (isFenced(error)) throw fencedError(topic, error)
      if (error !== writer.failure || writer.failure?.fate !== 'final') throw error
      reporter.warn(refusalText(sides.target, topic.name, writer.failure))
      isComplete = false
    } finally {
      await writer.close()
    }
  } while (left.length > 0 && !interruption.isRequested)
  return isComplete
}

async function forget(topic: ReadyTopic, options: TransferOptions): Promise<void> {
  const writer = writerOf(topic, options)
  try {
    await writer.fence()
    await writer.forget()
  } finally {
    await writer.close()
  }
}

const writerOf = (
  { name, link }: ReadyTopic,
  { sides, journals, isTransactional }: TransferOptions,
) => new StepWriter(sides.target.cluster, { name, link, journal: journals.target, isTransactional })

export function waitingFor(
  { name }: Side,
  { interruption, reporter }: Pick<TransferOptions, 'interruption' | 'reporter'>,
): Waiting {
  return {
    isStopped: () => interruption.isRequested,
    onBlocked: () => reporter.warn(`waiting for the open transaction of another copy into ${name}`),
  }
}

/** If the copy ends early, reports the remaining offsets. */
async function copyTopic(
  { origin, copy, link, bounds, newlyLost, target }: ReadyTopic,
  writer: StepWriter,
  options: TransferOptions,
): Promise<void> {
  const { sides, journals, isOfMany, interruption, reporter, clock } = options
  const startedAt = clock.monotonic()
  // Another copy may have gone on since the plan.
  const ranges = findMissingRanges(bounds, (partition) => presentOffsets(journals, link, partition))
  for (const { partition, start, end } of newlyLost) writer.noteLost(partition, { start, end })
  // Without a step, a later run couldn't tell whether a partition has lost records since this one.
  for (const { partition, log, selected } of bounds) {
    if (log.start >= log.end && !journals.target.history(link)?.partitions.has(partition))
      writer.noteEmpty(partition, selected.start, target.ends.get(partition) ?? 0n)
  }
  const ids = options.ids.get(origin.name) ?? null
  const consumer = openConsumer(sides.source.cluster, 'none')
  consumer.bind(origin.name, origin.topicId)
  interruption.wake = () => consumer.wakeup()
  const progress = reporter.trackRecords(Number(offsetsIn(ranges)))
  let size = 0
  let isFinished = false
  const copier = new RecordCopier({
    ...{ consumer, writer, ranges, clock, ids },
    isStopped: () => interruption.isRequested,
    beforeCommit() {
      ensureSame(sides.source, origin)
      ensureSame(sides.target, copy)
    },
    onCopied(records, bytes) {
      size += bytes
      progress?.add(records, bytes)
    },
  })
  try {
    await copier.run()
    isFinished = !interruption.isRequested
  } finally {
    await consumer.close()
    progress?.clear()
    const count = `${isOfMany ? `${origin.name}: ` : ''}copied ${plural(writer.records, 'record')}`
    const left = ranges.flatMap((range) =>
      without(range, writer.committed.get(range.partition) ?? []).map((part) => ({
        ...range,
        ...part,
      })),
    )
    const seconds = ((clock.monotonic() - startedAt) / 1000).toFixed(1)
    // The balance accounts for offsets that the source has deleted.
    if (isFinished || left.length === 0)
      reporter.info(
        toResult(`${count}, ${bytesText(size)}, in ${seconds} s`, {
          startsWithName: isOfMany,
        }),
      )
    else {
      reporter.info(`${count}, then stopped; these offsets remain`)
      reporter.table(tabulateRanges(left))
    }
  }
  if (ids !== null) reportIds(ids, sides.target, reporter)
}

/** A producer follows a name to a new topic, whose offsets the journal would give to the old one. */
function ensureSame({ cluster, name: side }: Side, { name, topicId }: TopicDescription): void {
  const current = cluster.cache.topics.get(name)?.topicId ?? zeroUuid
  if (topicId === null || current === zeroUuid || current === topicId) return
  throw new UserError(`${name} was deleted and recreated in ${side} during the copy`)
}

const fencedError = ({ name }: ReadyTopic, cause: unknown): UserError =>
  new UserError(
    `another copy took over ${name}, or this one stalled or was throttled until its transaction ` +
      'timed out. No record was copied twice.',
    { cause },
  )

function refusalText(target: Side, name: string, { error, message }: KafkaError): string {
  const hint =
    error === 'MESSAGE_TOO_LARGE' ? ' (the limit is the topic config max.message.bytes)' : ''
  return `${target.name} rejected records for ${name}: ${terminalText(message)}${hint}`
}

function reportIds(
  { changed, unknown, hasRegistry }: RecordIds,
  target: Side,
  reporter: CopyReporter,
) {
  const parts = (count: number) =>
    count === 1 ? '1 key or value' : `${exactText(count)} keys and values`
  const where = target.isLocal ? 'here' : `in ${target.name}`
  if (changed > 0) reporter.info(`${parts(changed)} rewritten with the schema ID used ${where}`)
  if (unknown === 0) return
  const source = target.isLocal ? 'the other cluster' : 'the source'
  const reason = hasRegistry
    ? `the registry of ${source} has no matching schema`
    : `the registry of ${source} is unknown (specify it with --from-registry URL)`
  reporter.warn(`${parts(unknown)} may have a schema, but ${reason}. They are copied unchanged.`)
}

function tabulateRanges(ranges: readonly CopyRange[]): string[][] {
  const rows = ranges.map(({ partition, start, end }) => [partition, start, end - 1n].map(String))
  return [['PARTITION', 'FROM', 'TO'], ...rows]
}
