/**
 * Reads and sets the configs of a topic. Each broker applies its own defaults, so all are asked.
 */

import {
  type ConfigEntry,
  describeTopicAtBrokers,
  incrementalAlterConfigs,
} from '../../client/admin/configs.ts'
import { orThrow } from '../../client/result.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { EffectiveConfigs } from '../effective-settings.ts'
import type { Side } from './sides.ts'

/** One list for each broker. Null if the user may not describe the configs. */
export async function readTopicConfigs(
  { cluster }: Side,
  name: string,
): Promise<(readonly ConfigEntry[])[] | null> {
  try {
    return await describeTopicAtBrokers(cluster, name)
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
