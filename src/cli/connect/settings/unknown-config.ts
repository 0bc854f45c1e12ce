import { findMeantConfig } from '../../../protocol/configs/meant-config.ts'
import { isOwnCommand } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'

/** Configurations that Kafka has removed, and their replacements. */
const former: { readonly [name: string]: string } = {
  'message.format.version': 'Kafka 4 no longer needs it, so remove it',
  'message.timestamp.difference.max.ms':
    'Use message.timestamp.before.max.ms and message.timestamp.after.max.ms instead',
}

/**
 * Suggests a config for an error such as `Unknown topic config name: retention.m`. `argv` has its
 * value, unless that came from a file.
 */
export function unknownConfigHint(
  message: string,
  machine: Pick<Machine, 'argv' | 'verb'>,
): string | null {
  const [, kind, name] = /Unknown (topic|group) config name: (\S+)$/.exec(message) ?? []
  if (name === undefined) return null
  if (Object.hasOwn(former, name)) return former[name]!
  const value = machine.argv
    .flatMap((word) => word.replace(/^-[\w-]+=/, '').split(','))
    .map((pair) => pair.split('='))
    .findLast(([given]) => given!.trim() === name)?.[1]
  // Kafka's tools only take a duration at a terminal, and the corrected line may run in a script.
  const takesDurations = isOwnCommand(machine)
  const meant = findMeantConfig(kind as 'topic' | 'group', name, value, { takesDurations })
  return meant === null ? null : `Did you mean ${meant}?`
}
