/** Reads the committed records of a range of offsets. */
import type { Cluster } from '../../client/cluster.ts'
import type { RecordRun } from '../../client/consumer/record-run.ts'
import { Consumer } from '../../client/consumer.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { CopyRange } from './plan.ts'
import type { Range } from './ranges.ts'

/**
 * How often to check whether a range has been read. Retention may delete its last records, and poll
 * then returns nothing.
 */
export const pollMs = 200
/** A cluster that sends nothing for so long ends the copy. */
export const silenceMsMax = 60_000
const fetchBytesMax = 4 * 1024 * 1024
const prefetchBytes = 2 * 1024 * 1024
/** The records exist already. A fetch that waits at the end would only hold up the next one. */
const fetchMaxWaitMs = 10

export function openConsumer(cluster: Cluster, autoOffsetReset: 'earliest' | 'none'): Consumer {
  return new Consumer(cluster, {
    enableAutoCommit: false,
    isolationLevel: 'read_committed',
    autoOffsetReset,
    allowAutoCreateTopics: false,
    fetchMaxBytes: fetchBytesMax,
    prefetchBytes,
    fetchMaxWaitMs,
  })
}

export const silenceError = (topic: string): KafkaError =>
  new KafkaError(
    'REQUEST_TIMED_OUT',
    `received no records from ${topic} for ${silenceMsMax / 1000} s`,
  )

/** The offset of the first committed record in the ranges. */
export async function findFirstRecord(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
  ranges: readonly Range[],
): Promise<bigint | null> {
  let found: bigint | null = null
  for (const range of ranges) {
    await readRange(cluster, { topic, partition, ...range }, (run) => {
      found = run.offset()
      return false
    })
    if (found !== null) break
  }
  return found
}

/** Calls `visit` at each record that still exists, until it returns false. */
export async function readRange(
  cluster: Cluster,
  range: CopyRange,
  visit: (run: RecordRun) => boolean | Promise<boolean>,
): Promise<void> {
  const { clock } = cluster.settings.host
  const consumer = openConsumer(cluster, 'earliest')
  try {
    consumer.assign([range])
    consumer.seek(range, range.start)
    let heardAt = clock.monotonic()
    while ((consumer.position(range) ?? range.start) < range.end) {
      const run = await consumer.poll(pollMs)
      if (run !== null) heardAt = clock.monotonic()
      else if (clock.monotonic() - heardAt > silenceMsMax) throw silenceError(range.topic)
      while (run?.next()) {
        const goesOn = run.offset() < range.end && visit(run)
        if (goesOn !== true && !(await goesOn)) return
      }
    }
  } finally {
    await consumer.close()
  }
}
