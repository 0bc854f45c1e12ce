/** Asks the cluster whether it would accept a plan, before anything is changed. */

import { type ConfigChange, incrementalAlterConfigs } from '../../client/admin/configs.ts'
import type { Resource } from '../../client/admin/resources.ts'
import { splitIfTooLarge } from '../../client/admin/split-batches.ts'
import {
  type CreatedTopic,
  createPartitions,
  createTopics,
  type NewTopic,
} from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { topicConfigs } from '../../protocol/configs/topic.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { type Change, recordFaults } from './plan.ts'
import type { Fault, WantedTopic } from './topic-file.ts'
import { findMeantEntry } from './topic-file.ts'

export interface Judgement {
  readonly faults: readonly Fault[]
  /**
   * The number of partitions and replicas of each new topic. If the file does not say it, the
   * cluster's defaults.
   */
  readonly created: ReadonlyMap<string, CreatedTopic>
}

export async function judge(cluster: Cluster, changes: readonly Change[]): Promise<Judgement> {
  const faults: Fault[] = []
  const created = new Map<string, CreatedTopic>()
  const refuse = (topic: WantedTopic, error: KafkaError) => faults.push(refusal(topic, error))
  const validateOnly = true

  // A topic that will be deleted and created again still exists, so another name is checked for it.
  const asked = new Map(
    changes.flatMap((change, index) => {
      if (change.kind === 'create') return [[change.topic.name, change.topic] as const]
      return change.kind === 'recreate' ? [[`apply-check-${index}`, change.topic] as const] : []
    }),
  )
  const topics = [...asked].map(([name, topic]) => ({ ...newTopic(topic), name }))
  const checked = await splitIfTooLarge(topics, (some) =>
    createTopics(cluster, some, { validateOnly }),
  )
  for (const [name, result] of checked) {
    const topic = asked.get(name)!
    if (!result.ok) refuse(topic, result.error)
    else {
      created.set(topic.name, result.value)
      const { partitions } = result.value
      if (topic.partitions === null && partitions !== null) {
        faults.push(...recordFaults(topic, partitions))
      }
    }
  }

  const byName = new Map(
    changes.flatMap((each) => (each.kind === 'change' ? [[each.topic.name, each.topic]] : [])),
  )
  const extended = await splitIfTooLarge([...morePartitions(changes)], (some) =>
    createPartitions(cluster, new Map(some), { validateOnly }),
  )
  for (const [name, result] of extended) {
    if (!result.ok) refuse(byName.get(name)!, result.error)
  }
  const configured = await splitIfTooLarge([...configChanges(changes)], (some) =>
    incrementalAlterConfigs(cluster, new Map(some), { validateOnly }),
  )
  for (const [{ name }, result] of configured) {
    if (!result.ok) refuse(byName.get(name)!, result.error)
  }
  return { faults, created }
}

/**
 * No request carries an empty value unless the config is set, so the cluster never checks its name.
 * `reported` has the configs that it lists for the topic.
 */
export function checkEmptyConfigs(
  { name, configs }: WantedTopic,
  reported: ReadonlyMap<string, unknown> | undefined,
): Fault[] {
  return [...configs].flatMap(([config, { value, path }]) => {
    if (value !== null || Object.hasOwn(topicConfigs, config) || reported?.has(config)) return []
    const meant = findMeantEntry(config, value)
    const advice = meant === null ? "if it's a topic, indent it less" : `did you mean "${meant}"?`
    return { path, message: `topic ${name}: Unknown topic config name: ${config}; ${advice}` }
  })
}

export function newTopic({ name, partitions, replicas, configs }: WantedTopic): NewTopic {
  const set = [...configs].flatMap(([config, { value }]) =>
    value === null ? [] : [[config, value]],
  )
  return {
    name,
    ...(partitions === null ? {} : { partitions: partitions.value }),
    ...(replicas === null ? {} : { replicationFactor: replicas.value }),
    configs: Object.fromEntries(set),
  }
}

export function morePartitions(changes: readonly Change[]): Map<string, { count: number }> {
  return new Map(
    changes.flatMap((change) =>
      change.kind === 'change' && change.partitions !== null
        ? [[change.topic.name, { count: change.partitions.to }]]
        : [],
    ),
  )
}

export function configChanges(changes: readonly Change[]): Map<Resource, ConfigChange[]> {
  return new Map(
    changes.flatMap((change) => {
      if (change.kind !== 'change' || change.configs.length === 0) return []
      const steps = change.configs.map(
        ({ name, to }): ConfigChange =>
          to === null ? { operation: 'delete', name } : { operation: 'set', name, value: to },
      )
      return [[{ type: 'topic', name: change.topic.name }, steps]]
    }),
  )
}

/**
 * The error is reported at the line of the configuration that the cluster's message names,
 * otherwise at the line of the topic.
 */
function refusal({ name, path, configs }: WantedTopic, { message }: KafkaError): Fault {
  const words = message.split(/[\s:'"]+/)
  const [config, given] = [...configs].find(([each]) => words.includes(each)) ?? []
  const meant = config === undefined ? null : findMeantEntry(config, given?.value)
  const advice = meant === null ? '' : `; did you mean "${meant}"?`
  return { path: given?.path ?? path, message: `topic ${name}: ${message}${advice}` }
}
