/** Decides what must change so that the new brokers keep everything that the old ones keep. */
import { brokerConfigs } from '../../protocol/configs/broker.ts'
import {
  compareTopicConfigs,
  type Difference,
  type EffectiveConfigs,
  isHarmful,
  pinDifferences,
} from '../effective-settings.ts'

export interface TopicPlan {
  /** The harmful differences. Setting each source value on the topic removes them. */
  readonly pins: readonly Difference[]
  /** The configs in which the old brokers disagree, so that no single value is safe. */
  readonly conflicts: readonly string[]
  /** Where a new broker keeps more. */
  readonly gains: readonly Difference[]
}

/**
 * `sources` and `targets`: the topic's effective configs on each old and each new broker. A topic
 * config applies to the old brokers too, so a pin takes the most generous of their values.
 */
export function planTopic(
  sources: readonly EffectiveConfigs[],
  targets: readonly EffectiveConfigs[],
): TopicPlan {
  const widest = new Map(sources[0])
  for (const source of sources) {
    const pinned = pinDifferences(compareTopicConfigs(source, widest))
    for (const [name, value] of Object.entries(pinned)) widest.set(name, value)
  }
  const differences = targets.flatMap((target) => compareTopicConfigs(widest, target))
  const conflicts = sources
    .flatMap((source) => compareTopicConfigs(source, widest))
    .filter(isHarmful)
    .map(({ name }) => name)
  const distinct = (all: Difference[]) => [...new Map(all.map((one) => [one.name, one])).values()]
  const pins = distinct(differences.filter(isHarmful))
  const gains = distinct(differences.filter(({ name }) => !pins.some((pin) => pin.name === name)))
  return { pins, conflicts: [...new Set(conflicts)], gains }
}

type Named = { readonly name: string; readonly configs: EffectiveConfigs }

/** Committed offsets expire by a broker config, which no topic config can pin. */
export function findShorterGroupRetention(
  sources: readonly Named[],
  targets: readonly Named[],
): string[] {
  const config = brokerConfigs['offsets.retention.minutes']
  const parse = ({ configs }: Named) => Number(configs.get(config.name) ?? config.default)
  const longest = Math.max(...sources.map(parse))
  return targets
    .filter((target) => parse(target) < longest)
    .map(
      ({ name }) => `${name}: committed offsets would expire sooner; set ${config.name}=${longest}`,
    )
}
