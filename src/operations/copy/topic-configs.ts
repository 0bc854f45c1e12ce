/**
 * Reads and sets the configs of a topic. Each broker applies its own defaults, so all are asked.
 */

import {
  type ConfigEntry,
  describeConfigs,
  incrementalAlterConfigs,
} from '../../client/admin/configs.ts'
import { orThrow } from '../../client/result.ts'
import { Unavailable } from '../../client/unavailable.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { EffectiveConfigs } from '../effective-settings.ts'
import { listBrokers, type Side } from './sides.ts'

/** One list for each broker. Null if the user may not describe the configs. */
export async function readTopicConfigs(
  side: Side,
  name: string,
): Promise<(readonly ConfigEntry[])[] | null> {
  const { cluster } = side
  const { cache, outages } = cluster
  const resource = { type: 'topic', name } as const
  // A broker may not know a new topic yet.
  const read = (atBroker: number) =>
    cluster.retrying({ callName: 'describeConfigs' }, async (attempt) => {
      attempt.begin()
      const result = (await describeConfigs(cluster, [resource], { atBroker })).get(resource)!
      if (result.ok || !(result.error instanceof Unavailable)) return [orThrow(result)]
      // A broker that is being replaced won't serve the topic, so its defaults don't matter.
      await cluster.metadata([name])
      if (!cache.brokers.has(atBroker)) return []
      const mayFailOver = cache.topics
        .get(name)
        ?.partitions.some(({ partition }) => outages.hasSuccessor({ topic: name, partition }))
      if (outages.isOut(atBroker, mayFailOver === true)) throw result.error
      throw new KafkaError('REQUEST_TIMED_OUT', result.error.message)
    })
  try {
    return (await Promise.all((await listBrokers(side)).map(read))).flat()
  } catch (error) {
    if (error instanceof KafkaError && error.error === 'TOPIC_AUTHORIZATION_FAILED') return null
    throw error
  }
}

export const toEffective = (entries: readonly ConfigEntry[]): EffectiveConfigs =>
  new Map(entries.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])))

export async function setTopicConfigs(
  { cluster }: Side,
  name: string,
  configs: Readonly<Record<string, string>>,
  { validateOnly = false } = {},
): Promise<void> {
  const resource = { type: 'topic', name } as const
  const changes = Object.entries(configs).map(
    ([config, value]) => ({ operation: 'set', name: config, value }) as const,
  )
  if (changes.length === 0) return
  const changed = await incrementalAlterConfigs(cluster, new Map([[resource, changes]]), {
    validateOnly,
  })
  orThrow(changed.get(resource)!)
}
