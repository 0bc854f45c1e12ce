/** Creates and changes the target's topics as planned. */

import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import type { TopicDescription } from '../../client/admin/describe-topics.ts'
import { awaitTopic } from '../../client/admin/propagation.ts'
import { createPartitions, createTopics, type NewTopic } from '../../client/admin/topics.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isHarmful, pinDifferences } from '../effective-settings.ts'
import { journalConfigs, journalTopic } from '../journal-topic.ts'
import { compareWithBrokers } from './config-rules.ts'
import type { Side } from './sides.ts'
import { conflictError, creationError, type TargetPlan } from './target-topic.ts'
import { readTopicConfigs, setTopicConfigs, toEffective } from './topic-configs.ts'

/** The replication factor of the journal, if the target has that many brokers. */
const journalReplicas = 3

/** Returns the topic as it is afterwards, and the configs that it needed beyond the plan. */
export async function prepareTarget(
  target: Side,
  name: string,
  { existing, partitions, replicationFactor, settings, changes, required }: TargetPlan,
): Promise<{ copy: TopicDescription; pinned: Record<string, string> }> {
  if (existing === null) {
    const { configs } = settings
    const copy = await ensureTopic(target, { name, partitions, replicationFactor, configs })
    if (required === null) return { copy, pinned: {} }
    // The plan only knew the controller's defaults, which can differ from each broker's.
    const brokers = (await readTopicConfigs(target, name)) ?? []
    const harmful = compareWithBrokers(required, brokers.map(toEffective)).filter(isHarmful)
    const pinned = pinDifferences(harmful)
    await setTopicConfigs(target, name, pinned).catch((cause) => {
      throw cause instanceof KafkaError ? conflictError(target, name, harmful, cause) : cause
    })
    return { copy, pinned }
  }
  await setTopicConfigs(target, name, changes)
  if (existing.partitions.length === partitions) return { copy: existing, pinned: {} }
  const counts = new Map([[name, { count: partitions }]])
  const added = (await createPartitions(target.cluster, counts)).get(name)!
  // Another copy may have added them.
  if (!added.ok && added.error.error !== 'INVALID_PARTITIONS') throw added.error
  return { copy: await awaitTopic(target.cluster, name, partitions), pinned: {} }
}

export async function createJournal(target: Side): Promise<void> {
  const replicationFactor = Math.min(journalReplicas, target.brokerCount)
  const topic = { name: journalTopic, partitions: 1, replicationFactor, configs: journalConfigs }
  await ensureTopic(target, topic)
}

/** The configs that an existing journal needs to keep its records. Throws if they can't be set. */
export async function planJournalConfigs(target: Side): Promise<Record<string, string>> {
  // Without permission to see the configs, the journal's sequence numbers still reveal a loss.
  const brokers = (await readTopicConfigs(target, journalTopic)) ?? []
  const required = new Map(Object.entries(journalConfigs))
  const configs = pinDifferences(compareWithBrokers(required, brokers.map(toEffective)))
  await setTopicConfigs(target, journalTopic, configs, { validateOnly: true }).catch((cause) => {
    if (!(cause instanceof KafkaError)) throw cause
    const values = Object.entries(configs).map(([name, value]) => `${name}=${value}`)
    throw new UserError(
      `${journalTopic} of ${target.name} would delete the progress of the copy, and its configs ` +
        `can't be changed: ${terminalText(cause.message)}\n` +
        `Ask an administrator to set ${values.join(', ')} on it.`,
      { cause },
    )
  })
  return configs
}

/** Creates the topic, unless another copy has just done so. */
async function ensureTopic(
  target: Side,
  topic: NewTopic & { readonly partitions: number },
): Promise<TopicDescription> {
  const created = (await createTopics(target.cluster, [topic])).get(topic.name)!
  if (!created.ok && created.error.error !== 'TOPIC_ALREADY_EXISTS') {
    throw creationError(target, topic.name, created.error)
  }
  return awaitTopic(target.cluster, topic.name, topic.partitions)
}
