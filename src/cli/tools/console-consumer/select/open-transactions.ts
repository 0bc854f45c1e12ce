/** Explains why a read of committed records ended before the end of the log. */
import { type IsolationLevel, listOffsets } from '../../../../client/admin/offsets.ts'
import type { Consumer } from '../../../../client/consumer.ts'
import type { TopicPartition } from '../../../../client/topic-partition.ts'
import { KafkaError } from '../../../../protocol/errors.ts'

/** A consumer that has timed out shouldn't wait long for a broker again. */
const timeoutMs = 2000

export const describeHeldBack = ({ topic, partition }: TopicPartition, offset: bigint): string =>
  `partition ${partition} of ${topic} has an open transaction, so the records from offset ` +
  `${offset} on aren't included; to read them now, add --isolation-level read_uncommitted`

/** One sentence for each of the consumer's partitions that has an open transaction. */
export async function listHeldBack(consumer: Consumer): Promise<string[]> {
  const asked = consumer.assignment().map((at) => ({ ...at, spec: 'latest' as const }))
  if (asked.length === 0 || consumer.settings.isolationLevel !== 'read_committed') return []
  const lookUp = (isolationLevel: IsolationLevel) =>
    listOffsets(consumer.cluster, asked, { isolationLevel, timeoutMs })
  try {
    // The log's end comes first, so that a later stable offset is only below it in a transaction.
    const logEnds = await lookUp('read_uncommitted')
    return [...(await lookUp('read_committed'))].flatMap(([at, stable]) => {
      const end = logEnds.get(at)
      const isHeld = stable.ok && end?.ok && stable.value.offset < end.value.offset
      return isHeld ? describeHeldBack(at, stable.value.offset) : []
    })
  } catch (error) {
    if (error instanceof KafkaError) return []
    throw error
  }
}
