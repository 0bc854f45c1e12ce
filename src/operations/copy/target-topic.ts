/** Plans the topic that receives the copied records, so that it keeps what the source keeps. */

import { plural } from '../../base/format.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import type { ConfigEntry } from '../../client/admin/configs.ts'
import type { TopicDescription } from '../../client/admin/describe-topics.ts'
import { createTopics, type NewTopic } from '../../client/admin/topics.ts'
import { findFirstRecord, readOffsets, readRange } from '../../client/read-committed.ts'
import { formatCommand } from '../../inspect/connect-options.ts'
import { KafkaError } from '../../protocol/errors.ts'
import {
  compareTopicConfigs,
  type Difference,
  describeDifference,
  type EffectiveConfigs,
  isHarmful,
  pinDifferences,
} from '../effective-settings.ts'
import {
  findRequiredConfigs,
  keepsEverything,
  reconcile,
  unlimitedRetention,
  withConfigs,
} from './config-rules.ts'
import { listPartitions, type Plan } from './plan.ts'
import type { Side, Sides } from './sides.ts'
import { readTopicConfigs, setTopicConfigs, toEffective } from './topic-configs.ts'
import { type CopiedSettings, settingsForCopy } from './topic-settings.ts'

export type TargetPlan = {
  /** Null if the topic is to be created. */
  readonly existing: TopicDescription | null
  readonly partitions: number
  readonly replicationFactor: number
  /** Of a new topic. For an existing one, those of the source that it doesn't get. */
  readonly settings: CopiedSettings
  /** The configs to set on an existing topic. */
  readonly changes: Readonly<Record<string, string>>
  /** What a new topic must have on every broker. Null if that isn't enforced. */
  readonly required: EffectiveConfigs | null
  /** The topic's configs after the changes, as far as they are known. */
  readonly effective: EffectiveConfigs
  readonly keepsMore: readonly Difference[]
  readonly warnings: readonly string[]
  /** The number of offsets in the existing topic. */
  readonly offsets: bigint
  /** The end offset of each existing partition. */
  readonly ends: ReadonlyMap<number, bigint>
}

type Wanted = {
  readonly origin: TopicDescription
  /** The origin's configs on each broker. Null if the user may not read them. */
  readonly sourceConfigs: readonly (readonly ConfigEntry[])[] | null
  readonly name: string
  readonly existing: TopicDescription | null
  readonly records: Plan
  /** An earlier copy has connected the two topics. */
  readonly isLinked: boolean
  /** The topic keeps its records forever. */
  readonly keeps: boolean
  readonly isSample: boolean
  /** If false, a harmful difference only causes a warning. */
  readonly checksConfigs: boolean
  readonly now: number
}

const skipHint = 'or copy anyway with --no-config-check'

/** Changes nothing. Throws if the target can't take the topic, or would lose its records. */
export function planTarget(sides: Sides, wanted: Wanted): Promise<TargetPlan> {
  return wanted.existing === null
    ? planNew(sides, wanted)
    : planExisting(sides, wanted, wanted.existing)
}

async function planNew({ source, target }: Sides, wanted: Wanted): Promise<TargetPlan> {
  const { origin, sourceConfigs, name, keeps, checksConfigs } = wanted
  if (sourceConfigs === null) {
    throw new UserError(
      `not authorized to describe the configs of ${origin.name} on ${source.name}\n` +
        `Ask for DESCRIBE_CONFIGS permission, or create ${name} in ${target.name} first.`,
    )
  }
  const partitions = origin.partitions.length
  const validate = async (more: Partial<NewTopic>) => {
    const topics = [{ name, partitions, ...more }]
    return (await createTopics(target.cluster, topics, { validateOnly: true })).get(name)!
  }
  const replicas = Math.min(origin.partitions[0]!.replicas.length, target.brokerCount)
  // A topic from a laptop must not have fewer replicas than the target's own topics.
  const usual = await validate({})
  const replicationFactor = Math.max(replicas, (usual.ok && usual.value.replicationFactor) || 0)
  const defaults: EffectiveConfigs = new Map(
    [...(usual.ok ? usual.value.configs : [])].flatMap(([config, value]) =>
      value === null ? [] : [[config, value]],
    ),
  )
  const kept = keeps ? unlimitedRetention : {}
  const required = withConfigs(findRequiredConfigs(sourceConfigs.map(toEffective)), kept)
  const chosen = settingsForCopy(sourceConfigs[0]!, { replicas: replicationFactor })
  const configs: Record<string, string> = { ...chosen.configs, ...kept }
  const compare = () => compareTopicConfigs(required, withConfigs(defaults, configs))
  if (checksConfigs) {
    Object.assign(configs, pinDifferences(compare()))
    // A user who may not describe configs doesn't learn the defaults, so none is relied on.
    for (const config of defaults.size === 0 ? alwaysPinned : []) {
      if (required.has(config)) configs[config] = required.get(config)!
    }
  }
  const omitted = [...chosen.omitted]
  let result = await validate({ replicationFactor, configs })
  if (!result.ok && result.error.error === 'INVALID_CONFIG') {
    // Another release of Kafka may not know every config.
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
  const harmful = compare().filter(isHarmful)
  if (checksConfigs && harmful.length > 0) {
    throw new UserError(
      `${describeConflicts(target, name, harmful)}\n` +
        `${target.name} rejects the source's value. Change its default, ${skipHint}.`,
    )
  }
  return {
    ...{ existing: null, partitions, replicationFactor, changes: {}, offsets: 0n },
    ends: new Map(),
    settings: { configs, omitted },
    required: checksConfigs ? required : null,
    effective: withConfigs(defaults, configs),
    keepsMore: compare().filter((difference) => !isHarmful(difference)),
    warnings: harmful.map((difference) => describeConflicts(target, name, [difference])),
  }
}

/** The configs that lose or alter records silently. */
const alwaysPinned = [
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'min.compaction.lag.ms',
  'max.compaction.lag.ms',
  'delete.retention.ms',
  'message.timestamp.type',
]

async function planExisting(
  sides: Sides,
  wanted: Wanted,
  existing: TopicDescription,
): Promise<TargetPlan> {
  const { source, target } = sides
  const { origin, sourceConfigs, name, records, keeps, now } = wanted
  const isStrict = wanted.checksConfigs && !wanted.isSample
  const at = listPartitions(existing)
  const [own, starts, ends] = await Promise.all([
    readTopicConfigs(target, name),
    readOffsets(target.cluster, at, 'earliest'),
    readOffsets(target.cluster, at, 'latest', 'read_uncommitted'),
  ])
  const offsets = [...ends].reduce(
    (sum, [partition, end]) => sum + end - starts.get(partition)!,
    0n,
  )
  const warnings = await checkPartitions(sides, wanted, existing, offsets)
  const current = (own ?? [[]]).map(toEffective)
  const kept = Object.fromEntries(
    Object.entries(keeps ? unlimitedRetention : {}).filter(([config, value]) =>
      current.some((configs) => configs.get(config) !== value),
    ),
  )
  const required =
    sourceConfigs === null ? keepsEverything : findRequiredConfigs(sourceConfigs.map(toEffective))
  const entries = own?.[0] ?? []
  const { pinned, conflicts, keepsMore } = reconcile(required, {
    brokers: current.map((configs) => withConfigs(configs, kept)),
    explicit: new Set(
      entries.filter((entry) => entry.source === 'DYNAMIC_TOPIC_CONFIG').map((entry) => entry.name),
    ),
    hasRecords: offsets > 0n,
    ageMs: (await mayHaveRecords(source, records)) ? now - (records.firstTime ?? now) : null,
  })
  const harmful = [...conflicts, ...pinned]
  if (own === null || (sourceConfigs === null && harmful.length > 0)) {
    const topic = own === null ? `${name} on ${target.name}` : `${origin.name} on ${source.name}`
    const text = `not authorized to describe the configs of ${topic}, so the copy may keep less than the source`
    if (isStrict) throw new UserError(`${text}\nAsk for DESCRIBE_CONFIGS permission, ${skipHint}.`)
    warnings.push(text)
  } else if (!isStrict) {
    warnings.push(...harmful.map((difference) => describeConflicts(target, name, [difference])))
  } else if (conflicts.length > 0) throw conflictError(target, name, conflicts)
  const changes = { ...(isStrict ? pinDifferences(pinned) : {}), ...kept }
  await setTopicConfigs(target, name, changes, { validateOnly: true }).catch((cause) => {
    if (!(cause instanceof KafkaError) || !isStrict || pinned.length === 0) throw cause
    throw conflictError(target, name, pinned, cause)
  })
  const effective = withConfigs(current[0]!, changes)
  const replicationFactor = existing.partitions[0]!.replicas.length
  const differing = Object.entries(
    settingsForCopy(sourceConfigs?.[0] ?? [], { replicas: replicationFactor }).configs,
  )
    .filter(([config, value]) => effective.get(config) !== value)
    .filter(([config]) => !keepsMore.some((difference) => difference.name === config))
  return {
    ...{ existing, replicationFactor, offsets, ends, changes, effective, keepsMore, warnings },
    required: null,
    partitions: Math.max(existing.partitions.length, origin.partitions.length),
    settings: { configs: Object.fromEntries(differing), omitted: [] },
  }
}

/** After a copy in the other direction, the only new offsets may be its transaction markers. */
async function mayHaveRecords({ cluster }: Side, { ranges }: Plan): Promise<boolean> {
  if (ranges.some(({ start, end }) => end - start > 1n)) return true
  for (const range of ranges) {
    const { topic, partition } = range
    if ((await findFirstRecord(cluster, { topic, partition }, [range])) !== null) return true
  }
  return false
}

/** Producers hash a key by the partition count, so another count separates a key's records. */
async function checkPartitions(
  { source, target }: Sides,
  { origin, name, records, isLinked, isSample }: Wanted,
  existing: TopicDescription,
  offsets: bigint,
): Promise<string[]> {
  const [has, needs] = [existing.partitions.length, origin.partitions.length]
  const count = `${describeTopic(target, name)} has ${plural(has, 'partition')}`
  const hint = 'Use --as NAME to copy into a new topic.'
  if (has < needs && !isLinked && offsets > 0n) {
    throw new UserError(`${count}, but the copy needs ${needs}\n${hint}`)
  }
  if (has <= needs || records.ranges.length === 0) return []
  const text =
    `${count}, but the source has ${needs}: producers will write a key to a different ` +
    'partition than its copied records'
  let hasKeys = false
  for (const range of isLinked || isSample ? [] : records.ranges) {
    await readRange(source.cluster, range, ({ cursor }) => {
      hasKeys = cursor.keyStart >= 0
      return false
    })
    if (hasKeys) throw new UserError(`${text}\n${hint}`)
  }
  return [text]
}

export const describeTopic = (side: Side, name: string): string =>
  side.isLocal ? `the local topic ${name}` : `the topic ${name} of ${side.name}`

const describeConflicts = (target: Side, name: string, conflicts: readonly Difference[]): string =>
  `in ${describeTopic(target, name)}, ${conflicts.map(describeDifference).join(', and ')}`

export function conflictError(
  target: Side,
  name: string,
  conflicts: readonly Difference[],
  cause?: KafkaError,
): UserError {
  const values = conflicts.map(
    ({ name: config, source }) => `${config}=${source.includes(',') ? `[${source}]` : source}`,
  )
  const command = formatCommand(
    ['configs', '--alter', '--topic', name, '--add-config', values.join(',')],
    target.connect,
  )
  const rejected =
    cause === undefined ? '' : `The change was rejected: ${terminalText(cause.message)}\n`
  return new UserError(
    `${describeConflicts(target, name, conflicts)}\n${rejected}` +
      `Run "${command}", use --as NAME to copy into a new topic, ${skipHint}.`,
    { cause },
  )
}

export const creationError = (target: Side, name: string, cause: KafkaError): UserError =>
  new UserError(
    `${target.name} could not create the topic ${name}: ${terminalText(cause.message)}`,
    { cause },
  )
