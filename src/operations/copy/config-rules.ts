/** Decides what a copy does about the differences between a topic's effective configs. */
import {
  compareTopicConfigs,
  type Difference,
  type EffectiveConfigs,
  isHarmful,
  parseLimit,
  pinDifferences,
} from '../effective-settings.ts'

const unlimited = '9223372036854775807'
const ageLimits = ['message.timestamp.before.max.ms', 'message.timestamp.difference.max.ms']

/** What `--keep` sets. */
export const unlimitedRetention = { 'retention.ms': '-1', 'retention.bytes': '-1' }

/** Stands in for a source whose configs are unknown. */
export const keepsEverything: EffectiveConfigs = new Map(
  Object.entries({ 'cleanup.policy': 'delete', ...unlimitedRetention }),
)

export const withConfigs = (
  configs: EffectiveConfigs,
  changes: Readonly<Record<string, string>>,
): EffectiveConfigs => new Map([...configs, ...Object.entries(changes)])

/**
 * The configs that a copy needs: the most generous ones among the source's brokers, except that
 * records keep their timestamps and are accepted at any age.
 */
export function findRequiredConfigs(brokers: readonly EffectiveConfigs[]): EffectiveConfigs {
  const generous = brokers.reduce((merged, configs) =>
    withConfigs(merged, pinDifferences(compareTopicConfigs(configs, merged))),
  )
  return withConfigs(generous, {
    'message.timestamp.type': 'CreateTime',
    ...Object.fromEntries(ageLimits.map((name) => [name, unlimited])),
  })
}

/** The differences on any of the target's brokers. For each config, a harmful one comes first. */
export function compareWithBrokers(
  required: EffectiveConfigs,
  brokers: readonly EffectiveConfigs[],
): Difference[] {
  const byName = new Map<string, Difference>()
  for (const difference of brokers.flatMap((configs) => compareTopicConfigs(required, configs))) {
    if (isHarmful(difference) || !byName.has(difference.name))
      byName.set(difference.name, difference)
  }
  return [...byName.values()]
}

export type ExistingTopic = {
  /** Its effective configs on each broker. */
  readonly brokers: readonly EffectiveConfigs[]
  /** The configs that somebody has set on the topic itself. */
  readonly explicit: ReadonlySet<string>
  /** Whether it has records, which a change of its configs could put at risk. */
  readonly hasRecords: boolean
  /** The age of the first record to copy. Null if there are no records to copy. */
  readonly ageMs: number | null
}

export type Reconciliation = {
  readonly pinned: readonly Difference[]
  /** Harmful differences that only the topic's owner can resolve. */
  readonly conflicts: readonly Difference[]
  readonly keepsMore: readonly Difference[]
}

/**
 * A value that the topic only inherits from its brokers is overridden. One that was chosen for the
 * topic isn't, and neither is one whose replacement could delete the topic's own records.
 */
export function reconcile(required: EffectiveConfigs, topic: ExistingTopic): Reconciliation {
  const { brokers, explicit, hasRecords, ageMs } = topic
  const differences = compareWithBrokers(required, brokers).filter(({ name, effect, target }) => {
    if (effect === 'deletes' || effect === 'keeps') return true
    if (ageMs === null) return false
    return !ageLimits.includes(name) || parseLimit(target) < ageMs
  })
  const harmful = differences.filter(isHarmful)
  const isRisky =
    hasRecords &&
    brokers.some((configs) =>
      compareTopicConfigs(configs, withConfigs(configs, pinDifferences(harmful))).some(
        ({ name, effect }) => name === 'cleanup.policy' && effect === 'deletes',
      ),
    )
  const isConflict = ({ name, effect }: Difference) =>
    explicit.has(name) ||
    (isRisky && name === 'cleanup.policy') ||
    (hasRecords && effect === 'alters')
  return {
    pinned: harmful.filter((difference) => !isConflict(difference)),
    conflicts: harmful.filter(isConflict),
    keepsMore: differences.filter((difference) => !isHarmful(difference)),
  }
}
