/** Compares a cluster with a file of topics and lists the changes. It sends no requests. */
import { plural } from '../../base/format.ts'
import { topicConfigs } from '../../protocol/configs/topic.ts'
import { type Config, type ConfigValue, formatConfig, parseConfig } from '../../protocol/configs.ts'
import { topicsCollide } from '../../protocol/names.ts'
import type { Fault, WantedTopic } from './topic-file.ts'

export interface TopicNow {
  readonly partitions: number
  /** Null if the partitions have different numbers of replicas, or the cluster reports none. */
  readonly replicas: number | null
  /** The effective values, including defaults. */
  readonly configs: ReadonlyMap<string, ConfigNow>
  /** Whether the topic has never had a record. */
  readonly isUnused: boolean
}

export interface ConfigNow {
  readonly value: string | null
  /** Whether the value is set on the topic itself. */
  readonly isOwn: boolean
}

export interface ClusterNow {
  readonly brokers: number
  /** A clause that names the brokers that `brokers` leaves out, and how to bring them back. */
  readonly absent?: string | undefined
  /** The names of all topics in the cluster. */
  readonly names: ReadonlySet<string>
  /** The topics in the file that exist. */
  readonly topics: ReadonlyMap<string, TopicNow>
}

export interface Step<T> {
  readonly from: T
  readonly to: T
}

export interface ConfigStep extends Step<string | null> {
  readonly name: string
}

export type Change =
  | { readonly kind: 'create'; readonly topic: WantedTopic }
  /** The topic has more partitions than the file wants. Kafka cannot remove partitions. */
  | { readonly kind: 'recreate'; readonly topic: WantedTopic; readonly partitions: Step<number> }
  | {
      readonly kind: 'change'
      readonly topic: WantedTopic
      readonly partitions: Step<number> | null
      readonly replicas: Step<number | null> | null
      readonly configs: readonly ConfigStep[]
      readonly hasRecords: boolean
    }
  | { readonly kind: 'delete'; readonly name: string }

export interface Plan {
  readonly changes: readonly Change[]
  readonly faults: readonly Fault[]
}

export function planOf(
  wanted: readonly WantedTopic[],
  now: ClusterNow,
  {
    recreate = false,
    removable = [],
  }: {
    /** Whether topics with too many partitions may be deleted and created again. */
    recreate?: boolean
    /** Topics to delete if the file does not name them. */
    removable?: readonly string[]
  } = {},
): Plan {
  const faults = wanted.flatMap((topic) => faultsOf(topic, wanted, now, recreate))
  const changes = wanted.flatMap((topic) => changesOf(topic, now.topics.get(topic.name)))
  const names = new Set(wanted.map(({ name }) => name))
  const removed = removable.filter(
    (name) => !names.has(name) && now.names.has(name) && !name.startsWith('__'),
  )
  return {
    changes: [...changes, ...removed.map((name) => ({ kind: 'delete' as const, name }))],
    faults,
  }
}

function faultsOf(
  wantedTopic: WantedTopic,
  wanted: readonly WantedTopic[],
  { brokers, absent, names, topics }: ClusterNow,
  recreate: boolean,
): Fault[] {
  const { name, path, partitions, replicas, configs, records } = wantedTopic
  const faults: Fault[] = []
  const now = topics.get(name)
  if (now === undefined) {
    const others = [...names, ...wanted.map((each) => each.name)]
    const other = others.find((each) => each !== name && topicsCollide(each, name))
    if (other !== undefined) {
      const message = `topic ${name} conflicts with ${other}, because both have the same name in metrics`
      faults.push({ path, message })
    }
  }
  if (replicas !== null && replicas.value > brokers) {
    const counted = plural(brokers, absent === undefined ? 'broker' : 'running broker')
    const there = `there ${brokers === 1 ? 'is' : 'are'} ${counted}${absent === undefined ? '' : `, and ${absent}`}`
    const message = `topic ${name} cannot have ${replicas.value} replicas: ${there}`
    faults.push({ path: replicas.path, message })
  }
  if (now !== undefined && partitions !== null && partitions.value < now.partitions && !recreate) {
    const message =
      `topic ${name} has ${now.partitions} partitions, and Kafka cannot remove partitions; ` +
      'use --recreate to delete the topic and its records and recreate it with ' +
      `${partitions.value}`
    faults.push({ path: partitions.path, message })
  }
  const policy = 'cleanup.policy'
  const policies = configs.get(policy)?.value ?? now?.configs.get(policy)?.value ?? ''
  if (policies.includes('compact')) {
    const keyless = records.filter(({ value }) => value.key === null)
    const message = `topic ${name} is compacted, so each record needs a key`
    faults.push(...keyless.map((record) => ({ path: record.path, message })))
  }
  const count = partitions?.value ?? now?.partitions
  return count === undefined ? faults : [...faults, ...recordFaults(wantedTopic, count)]
}

/** Finds records for partitions that the topic will not have. */
export function recordFaults({ name, records }: WantedTopic, partitions: number): Fault[] {
  return records.flatMap(({ value: { partition }, path }) => {
    if (partition === null || partition < partitions) return []
    const message = `topic ${name} has no partition ${partition}, only 0 to ${partitions - 1}`
    return [{ path, message }]
  })
}

function changesOf(topic: WantedTopic, now: TopicNow | undefined): Change[] {
  if (now === undefined) return [{ kind: 'create', topic }]
  const partitions = stepOf(now.partitions, topic.partitions?.value)
  if (partitions !== null && partitions.to < partitions.from) {
    return [{ kind: 'recreate', topic, partitions }]
  }
  const replicas = stepOf<number | null>(now.replicas, topic.replicas?.value)
  const configs = configSteps(topic, now)
  const hasRecords = topic.records.length > 0 && now.isUnused
  const isSame = partitions === null && replicas === null && configs.length === 0 && !hasRecords
  return isSame ? [] : [{ kind: 'change', topic, partitions, replicas, configs, hasRecords }]
}

const stepOf = <T>(from: T, to: T | undefined): Step<T> | null =>
  to === undefined || from === to ? null : { from, to }

function configSteps({ configs }: WantedTopic, now: TopicNow): ConfigStep[] {
  return [...configs].flatMap(([name, { value: to }]) => {
    const there = now.configs.get(name)
    const from = there?.value ?? null
    const isSame =
      to === null ? there?.isOwn !== true : from !== null && shown(name, from) === shown(name, to)
    return isSame ? [] : [{ name, from, to }]
  })
}

/** The value in the form in which a broker returns it. For example, 0.50 becomes 0.5. */
function shown(name: string, text: string): string {
  if (!Object.hasOwn(topicConfigs, name)) return text.trim()
  const config: Config<ConfigValue> = topicConfigs[name as keyof typeof topicConfigs]
  const parsed = parseConfig(config, text)
  return (parsed.ok ? formatConfig(config, parsed.value) : null) ?? text.trim()
}
