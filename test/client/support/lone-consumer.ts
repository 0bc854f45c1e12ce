/** A scripted cluster with one topic, and a consumer that reads it without a rebalance. */
import type { ConsumerOptions } from '../../../src/client/consumer/settings.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import { controlKey } from '../../../src/protocol/batch/control.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import type { BatchFields } from '../../../src/protocol/batch/fields.ts'
import { recordValue } from '../../../src/protocol/batch/reader.ts'
import { endOffset, ScriptedCluster, type ScriptedPartition } from './scripted-cluster.ts'
import { play } from './time.ts'

/** A batch at the end of the log. */
export function append(
  partition: ScriptedPartition,
  values: readonly string[],
  fields: BatchFields = {},
) {
  const batch = encodeBatch(
    {
      baseOffset: endOffset(partition),
      partitionLeaderEpoch: partition.leaderEpoch,
      baseTimestamp: 1n,
      ...fields,
    },
    fields.control === true
      ? [{ key: controlKey(values[0] === 'COMMIT' ? 'COMMIT' : 'ABORT'), value: Buffer.alloc(6) }]
      : values.map((value) => ({ key: null, value: Buffer.from(value) })),
  )
  partition.batches.push(batch)
}

export async function begin(
  leaders: readonly number[],
  options: ConsumerOptions = {},
  { brokers = 1 }: { brokers?: number } = {},
) {
  const cluster = await ScriptedCluster.start(brokers)
  const partitions = cluster.addTopic('t', leaders)
  const consumer = new Consumer(cluster.options(), { autoOffsetReset: 'earliest', ...options })
  const assign = () => consumer.assign(leaders.map((_, partition) => ({ topic: 't', partition })))
  /** Values of the next `count` records, or of those that come within a second. */
  const read = (count: number, timeoutMs = 1000) =>
    play(
      cluster.clock,
      (async () => {
        const values: string[] = []
        while (values.length < count) {
          const run = await consumer.poll(timeoutMs)
          if (run === null) break
          while (values.length < count && run.next()) {
            values.push(Buffer.from(recordValue(run.cursor)!).toString())
          }
        }
        return values
      })(),
    )
  return { cluster, partitions, consumer, assign, read }
}

export const at = (partition = 0) => ({ topic: 't', partition })
