/** The topic that takes the copied records. */

import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import {
  type ConfigEntry,
  describeConfigs,
  incrementalAlterConfigs,
} from '../../client/admin/configs.ts'
import { describeTopics, type TopicDescription } from '../../client/admin/describe-topics.ts'
import { createPartitions, createTopics, type NewTopic } from '../../client/admin/topics.ts'
import { orThrow } from '../../client/result.ts'
import { topicConfigs } from '../../protocol/configs/topic.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { readOffsets } from './plan.ts'
import type { Side, Sides } from './sides.ts'
import { type CopiedSettings, settingsForCopy } from './topic-settings.ts'

export type TargetPlan = {
  /** Null if the topic is to be created. */
  readonly existing: TopicDescription | null
  readonly partitions: number
  readonly replicationFactor: number
  /** Of a new topic. For an existing one, those of the source that it does not have. */
  readonly settings: CopiedSettings
  /** Whether `retention.ms` of the existing topic becomes −1. */
  readonly setsRetention: boolean
  /** The offsets that the existing topic has. */
  readonly offsets: bigint
  /** The value of a configuration, as far as it is known before the topic exists. */
  valueOf(name: string): string
}

type Wanted = {
  readonly origin: TopicDescription
  readonly name: string
  readonly existing: TopicDescription | null
  /** An earlier copy has connected the two topics. */
  readonly isLinked: boolean
  /** The topic keeps its records for ever. */
  readonly keeps: boolean
}

/** Changes nothing. Throws if the target cannot take the topic. */
export async function planTarget(sides: Sides, wanted: Wanted): Promise<TargetPlan> {
  const entries = await configsOf(sides.source, wanted.origin.name).catch((error) => {
    // A topic that exists keeps its configurations, so those of the source only serve a remark.
    const isDenied = error instanceof KafkaError && error.error === 'TOPIC_AUTHORIZATION_FAILED'
    if (isDenied && wanted.existing !== null) return []
    throw error
  })
  return wanted.existing === null
    ? planNew(sides.target, entries, wanted)
    : planExisting(sides.target, entries, wanted, wanted.existing)
}

async function configsOf({ cluster }: Side, name: string): Promise<readonly ConfigEntry[]> {
  const resource = { type: 'topic', name } as const
  return orThrow((await describeConfigs(cluster, [resource])).get(resource)!)
}

async function planNew(
  target: Side,
  entries: readonly ConfigEntry[],
  { origin, name, keeps }: Wanted,
): Promise<TargetPlan> {
  const partitions = origin.partitions.length
  const validate = async (more: Partial<NewTopic>) => {
    const topics = [{ name, partitions, ...more }]
    return (await createTopics(target.cluster, topics, { validateOnly: true })).get(name)!
  }
  const replicas = Math.min(origin.partitions[0]!.replicas.length, target.brokerCount)
  // A topic from a laptop must not have fewer replicas than the target's own topics.
  const usual = await validate({})
  const replicationFactor = Math.max(replicas, (usual.ok && usual.value.replicationFactor) || 0)
  const chosen = settingsForCopy(entries, { replicas: replicationFactor })
  const configs: Record<string, string> = { ...chosen.configs }
  if (keeps) configs['retention.ms'] = '-1'
  const omitted = [...chosen.omitted]
  let result = await validate({ replicationFactor, configs })
  if (!result.ok && result.error.error === 'INVALID_CONFIG') {
    // Another release of Kafka may not know each configuration.
    for (const [config, value] of Object.entries(configs)) {
      const alone = await validate({ replicationFactor, configs: { [config]: value } })
      if (alone.ok) continue
      delete configs[config]
      omitted.push({ name: config, why: `was rejected: ${terminalText(alone.error.message)}` })
    }
    result = await validate({ replicationFactor, configs })
  }
  // Another copy may have created the topic just now.
  if (!result.ok && result.error.error !== 'TOPIC_ALREADY_EXISTS') {
    throw creationError(target, name, result.error)
  }
  const defaults = new Map(result.ok ? result.value.configs : [])
  return {
    ...{ existing: null, partitions, replicationFactor, setsRetention: false, offsets: 0n },
    settings: { configs, omitted },
    valueOf: (config) =>
      configs[config] ??
      defaults.get(config) ??
      String(topicConfigs[config as keyof typeof topicConfigs].default),
  }
}

async function planExisting(
  target: Side,
  entries: readonly ConfigEntry[],
  { origin, name, isLinked, keeps }: Wanted,
  existing: TopicDescription,
): Promise<TargetPlan> {
  const at = { topic: name, partitions: existing.partitions.map(({ partition }) => partition) }
  const [own, starts, ends] = await Promise.all([
    configsOf(target, name),
    readOffsets(target.cluster, at, 'earliest'),
    readOffsets(target.cluster, at, 'latest', 'read_uncommitted'),
  ])
  const offsets = [...ends].reduce((sum, [each, end]) => sum + end - starts.get(each)!, 0n)
  const [has, needs] = [existing.partitions.length, origin.partitions.length]
  // More partitions would move the keys of the topic's own records.
  if (has < needs && !isLinked && offsets > 0n) {
    throw new UserError(
      `${topicText(target, name)} has ${has} partitions, but the copy needs ${needs}\n` +
        'Use --as NAME to copy into a new topic.',
    )
  }
  const ownValue = (config: string) => own.find((each) => each.name === config)?.value ?? ''
  const replicationFactor = existing.partitions[0]!.replicas.length
  const differing = Object.entries(
    settingsForCopy(entries, { replicas: replicationFactor }).configs,
  )
    .filter(([config, value]) => ownValue(config) !== value)
    .filter(([config]) => !keeps || config !== 'retention.ms')
  return {
    ...{ existing, replicationFactor, offsets, valueOf: ownValue },
    partitions: Math.max(has, needs),
    settings: { configs: Object.fromEntries(differing), omitted: [] },
    setsRetention: keeps && ownValue('retention.ms') !== '-1',
  }
}

export const topicText = (side: Side, name: string): string =>
  side.isLocal ? `the local topic ${name}` : `the topic ${name} of ${side.name}`

const creationError = (target: Side, name: string, cause: KafkaError): UserError =>
  new UserError(
    `${target.name} could not create the topic ${name}: ${terminalText(cause.message)}`,
    { cause },
  )

/** Creates or changes the topic, and returns it as it is then. */
export async function prepareTarget(
  target: Side,
  name: string,
  { existing, partitions, replicationFactor, settings, setsRetention }: TargetPlan,
): Promise<TopicDescription> {
  const { cluster } = target
  if (existing === null) {
    return ensureTopic(target, { name, partitions, replicationFactor, configs: settings.configs })
  }
  if (setsRetention) {
    const resource = { type: 'topic', name } as const
    const change = { operation: 'set', name: 'retention.ms', value: '-1' } as const
    const changed = await incrementalAlterConfigs(cluster, new Map([[resource, [change]]]))
    orThrow(changed.get(resource)!)
  }
  if (existing.partitions.length === partitions) return existing
  const added = (await createPartitions(cluster, new Map([[name, { count: partitions }]]))).get(
    name,
  )!
  // Another copy may have added them.
  if (!added.ok && added.error.error !== 'INVALID_PARTITIONS') throw added.error
  return awaitTopic(target, name, partitions)
}

/** Creates the topic, unless another copy has just done so. */
export async function ensureTopic(
  target: Side,
  topic: NewTopic & { readonly partitions: number },
): Promise<TopicDescription> {
  const created = (await createTopics(target.cluster, [topic])).get(topic.name)!
  if (!created.ok && created.error.error !== 'TOPIC_ALREADY_EXISTS') {
    throw creationError(target, topic.name, created.error)
  }
  return awaitTopic(target, topic.name, topic.partitions)
}

/** Brokers learn of a change after the controller has answered. */
function awaitTopic({ cluster }: Side, name: string, count: number): Promise<TopicDescription> {
  return cluster.retrying({ callName: 'describeTopics' }, async (attempt) => {
    attempt.begin()
    const topic = orThrow((await describeTopics(cluster, [name])).get(name)!)
    // The producer takes the partitions from the cache.
    await cluster.metadata([name])
    const cached = cluster.cache.topics.get(name)?.partitions.length ?? 0
    if (Math.min(topic.partitions.length, cached) >= count) return topic
    throw new KafkaError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      `not all partitions of ${name} are available yet`,
    )
  })
}
