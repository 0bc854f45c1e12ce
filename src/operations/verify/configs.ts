/** Compares the configs of topics and groups, and quotas. */
import { type ConfigEntry, describeResource } from '../../client/admin/configs.ts'
import { orThrow } from '../../client/result.ts'
import { quotaText, readGroupConfigs, readQuotas } from '../cluster-settings.ts'
import type { Side, Sides } from '../copy/sides.ts'
import type { Findings } from './findings.ts'

/** A topic's configs as one broker resolves them. */
export type TopicConfigs = ReadonlyMap<string, Pick<ConfigEntry, 'value' | 'source'>>

export async function readTopicConfigs(side: Side, name: string): Promise<TopicConfigs[]> {
  const read = async (atBroker: number) => {
    const described = await describeResource(side.cluster, { type: 'topic', name }, { atBroker })
    return new Map(orThrow(described).map((entry) => [entry.name, entry]))
  }
  return Promise.all((await side.cluster.listBrokers()).map(read))
}

export const listPolicies = (configs: TopicConfigs): string[] =>
  configs.get('cleanup.policy')?.value?.match(/\w+/g) ?? []

/** Lower values keep or accept less. Each applies only under the given cleanup policy, if any. */
const limits: Readonly<Record<string, string | null>> = {
  'retention.ms': 'delete',
  'retention.bytes': 'delete',
  'delete.retention.ms': 'compact',
  'min.compaction.lag.ms': 'compact',
  'max.message.bytes': null,
  'max.decompressed.message.bytes': null,
}

function readLimit(configs: TopicConfigs, name: string): number {
  const policy = limits[name] ?? null
  const limit = Number(configs.get(name)?.value ?? -1)
  const isOff = limit < 0 || (policy !== null && !listPolicies(configs).includes(policy))
  return isOff ? Number.POSITIVE_INFINITY : limit
}

/**
 * Each config that differs is `harmful` if the target can lose records or change them through it.
 */
export function diffTopicConfigs(
  source: TopicConfigs,
  target: TopicConfigs,
): { text: string; isHarmful: boolean }[] {
  const compacts = (configs: TopicConfigs) => listPolicies(configs).includes('compact')
  const isLower = (name: string) => readLimit(target, name) < readLimit(source, name)
  const isHarmful = (name: string, value: string | null) => {
    if (name === 'message.timestamp.type') return value === 'LogAppendTime'
    if (name === 'unclean.leader.election.enable') return value === 'true'
    if (name !== 'cleanup.policy') return Object.hasOwn(limits, name) && isLower(name)
    const startsDeleting =
      !listPolicies(source).includes('delete') && ['retention.ms', 'retention.bytes'].some(isLower)
    return startsDeleting || (compacts(target) && !compacts(source))
  }
  return [...source].flatMap(([name, original]) => {
    const value = target.get(name)?.value ?? null
    if (value === original.value) return []
    if (
      name === 'cleanup.policy' &&
      `${listPolicies(source).sort()}` === `${listPolicies(target).sort()}`
    ) {
      return []
    }
    const harms = value !== null && isHarmful(name, value)
    // A config that the target doesn't report is one that its release of Kafka doesn't have.
    const matters = (Object.hasOwn(limits, name) && target.has(name)) || name === 'cleanup.policy'
    // Other defaults differ between any two distributions of Kafka.
    if (!harms && !matters && original.source !== 'DYNAMIC_TOPIC_CONFIG') return []
    return [{ text: `${name} is ${value ?? 'not set'}, not ${original.value}`, isHarmful: harms }]
  })
}

/** Of these groups, or of all. */
export async function compareGroupConfigs(
  { source, target }: Sides,
  groups: readonly string[] | null,
  findings: Findings,
): Promise<void> {
  const originals = await readGroupConfigs(source.cluster, groups)
  if (originals.size === 0) return
  const copies = await readGroupConfigs(target.cluster, [...originals.keys()])
  for (const [group, configs] of originals) {
    compareValues(`group ${group} in ${target.name}`, configs, copies.get(group), findings)
  }
}

export async function compareQuotas({ source, target }: Sides, findings: Findings): Promise<void> {
  const originals = await readQuotas(source.cluster)
  if (originals.length === 0) return
  const present = await readQuotas(target.cluster)
  const copies = new Map(present.map((entry) => [quotaText(entry), entry.quotas]))
  for (const original of originals) {
    const subject = quotaText(original)
    compareValues(`${subject} in ${target.name}`, original.quotas, copies.get(subject), findings)
  }
}

function compareValues<T>(
  subject: string,
  originals: ReadonlyMap<string, T>,
  copies: ReadonlyMap<string, T> | undefined,
  findings: Findings,
): void {
  for (const [name, original] of originals) {
    const copy = copies?.get(name)
    if (copy === original) continue
    findings.differences.add(`${subject}: ${name} is ${copy ?? 'not set'}, not ${original}`)
  }
}
