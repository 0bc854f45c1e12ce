/** Reads a range of offsets in one partition. */
import { UserError } from '../base/user-error.ts'
import { KafkaError } from '../protocol/errors.ts'
import type { IdentifiedPartition } from './committed.ts'
import type { RecordRun } from './consumer/record-run.ts'
import type { Consumer } from './consumer.ts'
import { TopicDeleted } from './deleted-topic.ts'
import { keyOf } from './topic-partition.ts'

/** `end` is exclusive. Without a topic ID, the range is of the topic in the cached metadata. */
export type PartitionRange = IdentifiedPartition & { readonly start: bigint; readonly end: bigint }

/** Returns false to stop reading. */
export type RecordVisitor = (run: RecordRun, offset: bigint) => boolean | Promise<boolean>

/**
 * How often to check whether a range has been read. Retention may delete its last records, and poll
 * then returns nothing.
 */
export const pollMs = 200
/** A read fails if the cluster sends nothing for this long. */
export const silenceMsMax = 60_000

export const silenceError = (topic: string): KafkaError =>
  new KafkaError(
    'REQUEST_TIMED_OUT',
    `received no records from ${topic} for ${silenceMsMax / 1000} s`,
  )

/**
 * Visits each record that still exists, then closes the consumer. Throws if the log is truncated
 * meanwhile, because the records that were visited may no longer be in it, and if the topic is
 * deleted. The consumer's `onDeletion` must be `stay`.
 */
export async function visitRange(
  consumer: Consumer,
  range: PartitionRange,
  visit: RecordVisitor,
): Promise<void> {
  const { clock } = consumer.cluster.settings.host
  try {
    consumer.bind(range.topic, range.topicId)
    consumer.assign([range])
    consumer.seek(range, range.start)
    let previous = range.start - 1n
    let heardAt = clock.monotonic()
    while ((consumer.position(range) ?? range.start) < range.end) {
      const run = await consumer.poll(pollMs)
      if (run === null && consumer.isDeleted(range.topic)) {
        const rest = `offsets ${previous + 1n} to ${range.end - 1n} of ${keyOf(range)}`
        throw new TopicDeleted(range.topic, `${range.topic} was deleted before ${rest} were read`)
      }
      if (run === null && clock.monotonic() - heardAt > silenceMsMax)
        throw silenceError(range.topic)
      while (run?.next()) {
        const offset = run.offset()
        if (offset >= range.end) return
        if (offset <= previous)
          throw new UserError(`${keyOf(range)} was truncated while it was read`)
        previous = offset
        const goesOn = visit(run, offset)
        // Awaiting only promises keeps a synchronous visitor fast.
        if (goesOn !== true && !(await goesOn)) return
      }
      // The time that the visitor took isn't the cluster's silence.
      if (run !== null) heardAt = clock.monotonic()
    }
  } finally {
    await consumer.close()
  }
}
