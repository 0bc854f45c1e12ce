import type { TopicPartition } from '../../../client/topic-partition.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { isJavaInteger } from '../../../compat/java/numbers.ts'
import { javaSplit } from '../../../compat/java/text.ts'

/** Parses `--topic`, which names a whole topic or some of its partitions (`orders:0,2`). */
export function parseTopicArguments(texts: readonly string[]): {
  partitions: TopicPartition[]
  topics: string[]
} {
  return {
    partitions: texts.filter((text) => text.includes(':')).flatMap(parsePartitions),
    topics: texts.filter((text) => !text.includes(':')),
  }
}

function parsePartitions(text: string): TopicPartition[] {
  const parts = javaSplit(text, ':')
  const [topic, numbers] = parts
  if (parts.length !== 2 || topic === undefined || numbers === undefined) {
    throw illegalArgument(`Invalid topic arg '${text}', expected topic name and partitions`)
  }
  return javaSplit(numbers, ',').map((number) => {
    // Kafka's message has two quotes at the end.
    if (!isJavaInteger(number)) {
      throw illegalArgument(`Invalid partition '${number}' specified in topic arg '${text}''`)
    }
    return { topic, partition: Number(number) }
  })
}
