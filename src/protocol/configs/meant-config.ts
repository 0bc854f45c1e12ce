/** Suggests the topic or group config that an unknown name stands for. */
import { type Configs, own } from '../configs.ts'
import { groupConfigs } from './group.ts'
import {
  type ConfigPlace,
  formatMeantConfig,
  listBrokerSynonyms,
  suggestConfig,
} from './suggest.ts'
import { topicConfigs } from './topic.ts'
import { isIgnored } from './unsupported.ts'

const tables = { topic: topicConfigs, group: groupConfigs } as const

/** Such as `retention.ms`, or `retention.ms=30d` for another unit. Null for a valid name. */
export function findMeantConfig(
  kind: keyof typeof tables,
  typed: string,
  value: string | undefined,
  { takesDurations }: Pick<ConfigPlace, 'takesDurations'>,
): string | null {
  const configs: Configs = tables[kind]
  if (own(configs, typed) !== undefined) return null
  const meant = suggestConfig(typed, value, {
    names: Object.keys(configs),
    configs,
    synonyms: listBrokerSynonyms(configs),
    isIgnored: (name) => isIgnored(kind, name),
    takesDurations,
  })
  return meant && formatMeantConfig(meant)
}
