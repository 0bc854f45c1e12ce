import { nearest } from '../../../base/nearest.ts'
import { groupConfigs } from '../../../protocol/configs/group.ts'
import { topicConfigs } from '../../../protocol/configs/topic.ts'

/** Configurations that Kafka has removed, and their replacements. */
const former: { readonly [name: string]: string } = {
  'message.format.version': 'Kafka 4 no longer needs it, so remove it',
  'message.timestamp.difference.max.ms':
    'Use message.timestamp.before.max.ms and message.timestamp.after.max.ms instead',
}

const tables = { topic: topicConfigs, group: groupConfigs }

/** Suggests a name for an error such as `Unknown topic config name: retention.m`. */
export function unknownConfigHint(message: string): string | null {
  const match = /Unknown (topic|group) config name: (\S+)$/.exec(message)
  if (match === null) return null
  if (Object.hasOwn(former, match[2]!)) return former[match[2]!]!
  const meant = nearest(match[2]!, Object.keys(tables[match[1] as keyof typeof tables]))
  return meant === null ? null : `Did you mean ${meant}?`
}
