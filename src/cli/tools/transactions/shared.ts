import type { Cluster } from '../../../client/cluster.ts'
import { knowTopics } from '../../../client/know-topics.ts'
import { illegalArgument, textOf } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { refuseMissingPartitions } from '../../../inspect/messages/existing-topic.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import type { Options } from '../../options/options.ts'
import { prettyTable } from '../../output/kafka-tables.ts'
import { adminTopicRefusedEvent } from '../../output/log.ts'
import type { Shown } from '../../output/show.ts'
import { isKafkaScript } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import type { TransactionsOption } from './declaration.ts'

/** One value in all output formats. `none` is the sentence for an empty table. */
export const shownTable = (
  json: () => unknown,
  head: string[],
  rows: string[][],
  none?: string,
): Shown => ({
  json,
  ...(none === undefined ? {} : { none }),
  plain: () => prettyTable([head, ...rows]),
  table: () => ({ head, rows, shapes: head.map(() => 'left') }),
})

export const placeOf = (options: Options<TransactionsOption>) => ({
  topic: options.text('topic')!,
  partition: options.integer('partition')!,
})

/** A script for Kafka waits for a missing partition instead, as it does with Kafka's tool. */
export async function ensurePartition(
  cluster: Cluster,
  options: Options<TransactionsOption>,
  machine: Machine,
): Promise<void> {
  if (isKafkaScript(machine) || !options.has('partition')) return
  const named = [placeOf(options)]
  await knowTopics({ cluster }, named)
  await refuseMissingPartitions(cluster, named)
}

/** Runs `work`. If the request fails, the message says what was tried, and why it failed. */
export async function orFail<T>(
  what: string,
  work: () => Promise<T>,
  why: (error: KafkaError) => string | undefined = () => undefined,
): Promise<T> {
  try {
    return await work()
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    throw inOneLine(illegalArgument(`${what}: ${why(error) ?? textOf(error)}`))
  }
}

/** Kafka's tool adds advice for its own logs, which is of no use to a person here. */
export function inOneLine(error: ToolError): ToolError {
  const stderr = `${textOf(error)}. Enable debug logging for additional detail.\n`
  return new ToolError(error.message, { output: { stderr }, cause: error })
}

/**
 * Waits for the answer. If the metadata refuses the topic, logs that as Kafka's admin client does.
 */
export async function logRefusedTopic<T>(
  topic: string,
  machine: Machine,
  answer: Promise<T>,
): Promise<T> {
  return answer.catch((error: unknown) => {
    if (!(error instanceof KafkaError) || !isKafkaScript(machine)) throw error
    const { error: name, message } = error
    const isOfMetadata = message.startsWith('Failed to fetch metadata')
    if (
      name === 'INVALID_TOPIC_EXCEPTION' ||
      (name === 'TOPIC_AUTHORIZATION_FAILED' && isOfMetadata)
    ) {
      machine.stderr.write(adminTopicRefusedEvent(machine.clock, topic, name))
    }
    throw error
  })
}
