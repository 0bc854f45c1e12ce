/**
 * Compares the configs that are in force for a topic in two places. It doesn't matter whether a
 * value comes from the topic, a dynamic broker config, an override or a default: only its effect on
 * the records counts.
 */
import { splitCommas } from '../base/split-commas.ts'

/** Every config of a topic as one broker resolves it, such as DescribeConfigs returns them. */
export type EffectiveConfigs = ReadonlyMap<string, string>

/**
 * What the target's value does, compared with the source's: it `deletes` records that the source
 * keeps, `rejects` records that the source accepts, `alters` records, or `keeps` more.
 */
export type Effect = 'deletes' | 'rejects' | 'alters' | 'keeps'

export type Difference = {
  readonly name: string
  readonly source: string
  readonly target: string
  readonly effect: Effect
}

type Limit = {
  readonly name: string
  /** The effect of a lower value in the target. */
  readonly effect: Effect
  /** The cleanup policy without which the config has no effect. */
  readonly policy?: 'delete' | 'compact'
  /** The config that has the same job in other releases of Kafka (KIP-937). */
  readonly alias?: string
}

const timestampDifference = 'message.timestamp.difference.max.ms'
const timestampBefore = 'message.timestamp.before.max.ms'

const limits: readonly Limit[] = [
  { name: 'retention.ms', effect: 'deletes', policy: 'delete' },
  { name: 'retention.bytes', effect: 'deletes', policy: 'delete' },
  { name: 'min.compaction.lag.ms', effect: 'deletes', policy: 'compact' },
  { name: 'max.compaction.lag.ms', effect: 'deletes', policy: 'compact' },
  { name: 'delete.retention.ms', effect: 'deletes', policy: 'compact' },
  { name: 'max.message.bytes', effect: 'rejects' },
  { name: 'max.decompressed.message.bytes', effect: 'rejects' },
  { name: timestampBefore, effect: 'rejects', alias: timestampDifference },
  { name: 'message.timestamp.after.max.ms', effect: 'rejects', alias: timestampDifference },
  { name: timestampDifference, effect: 'rejects', alias: timestampBefore },
]

/** Configs that are harmful in the target only with certain values. */
const switches: readonly { name: string; values: readonly string[]; effect: Effect }[] = [
  { name: 'message.timestamp.type', values: ['CreateTime', 'LogAppendTime'], effect: 'alters' },
  // Size limits apply to the stored batches, so decompressing them can exceed a limit.
  { name: 'compression.type', values: ['uncompressed'], effect: 'rejects' },
  { name: 'unclean.leader.election.enable', values: ['true'], effect: 'deletes' },
]

/**
 * Returns the differences that affect records. Setting the source's value for every harmful one
 * (`pinDifferences`) leaves no harmful difference. A config that either side doesn't report isn't
 * compared.
 */
export function compareTopicConfigs(
  source: EffectiveConfigs,
  target: EffectiveConfigs,
): Difference[] {
  const differences: Difference[] = []
  const policy = comparePolicies(source, target)
  if (policy !== null) differences.push(policy)
  // Pinning the policy activates limits that have no effect in the target yet.
  const targetPolicies = parsePolicies(policy?.effect === 'deletes' ? source : target)
  const shared = parsePolicies(source).filter((name) => targetPolicies.includes(name))
  for (const { name, effect, policy: required, alias = name } of limits) {
    const [from, to] = [source.get(name) ?? source.get(alias), target.get(name)]
    if (from === undefined || to === undefined) continue
    if (required !== undefined && !shared.includes(required)) continue
    const values = { name, source: from, target: to }
    if (parseLimit(to) < parseLimit(from)) differences.push({ ...values, effect })
    else if (parseLimit(to) > parseLimit(from) && effect === 'deletes') {
      differences.push({ ...values, effect: 'keeps' })
    }
  }
  for (const { name, values, effect } of switches) {
    const [from, to] = [source.get(name), target.get(name)]
    if (from === undefined || to === undefined || from === to || !values.includes(to)) continue
    differences.push({ name, source: from, target: to, effect })
  }
  return differences
}

export const isHarmful = ({ effect }: Difference): boolean => effect !== 'keeps'

/** The topic configs that remove the harmful differences. */
export const pinDifferences = (differences: readonly Difference[]): Record<string, string> =>
  Object.fromEntries(differences.filter(isHarmful).map(({ name, source }) => [name, source]))

const consequences: Record<Effect, string> = {
  deletes: 'can delete records that the source keeps',
  rejects: 'can reject records that the source accepts',
  alters: 'changes the timestamps of records',
  keeps: 'keeps more than the source',
}

/** `retention.ms=1000 (source: -1) can delete records that the source keeps` */
export const describeDifference = ({ name, source, target, effect }: Difference): string =>
  `${name}=${target} (source: ${source}) ${consequences[effect]}`

function comparePolicies(source: EffectiveConfigs, target: EffectiveConfigs): Difference | null {
  const name = 'cleanup.policy'
  if (!source.has(name) || !target.has(name)) return null
  const [from, to] = [findActivePolicies(source), findActivePolicies(target)]
  const values = { name, source: source.get(name)!, target: target.get(name)! }
  // A policy that both sides list differs only in its limits, which are compared separately.
  if (to.some((policy) => !parsePolicies(source).includes(policy))) {
    return { ...values, effect: 'deletes' }
  }
  const keepsMore = from.some((policy) => !parsePolicies(target).includes(policy))
  return keepsMore ? { ...values, effect: 'keeps' } : null
}

export const parsePolicies = (configs: EffectiveConfigs): string[] =>
  splitCommas(configs.get('cleanup.policy') ?? 'delete')

/** `delete` removes nothing if both retention limits are off. */
function findActivePolicies(configs: EffectiveConfigs): string[] {
  const isUnlimited = ['retention.ms', 'retention.bytes'].every((name) =>
    configs.get(name)?.startsWith('-'),
  )
  return parsePolicies(configs).filter((policy) => policy !== 'delete' || !isUnlimited)
}

const unlimited = 0x7fffffffffffffffn

/** A negative limit is no limit. */
export const parseLimit = (text: string): bigint => (BigInt(text) < 0n ? unlimited : BigInt(text))
