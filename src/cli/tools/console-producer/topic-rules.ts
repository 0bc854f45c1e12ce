/** What a topic's configs require of each record. */
import { describeConfigs } from '../../../client/admin/configs.ts'
import { createTopics } from '../../../client/admin/topics.ts'
import type { Cluster } from '../../../client/cluster.ts'
import type { FirstWait } from './first-wait.ts'

/** Limits that are unknown or don't apply are infinite. */
export type TopicRules = {
  readonly topic: string
  /** If not, these are the rules that it will get. */
  readonly exists: boolean
  readonly batchBytesMax: number
  /** Null if it's unknown. */
  readonly isCompacted: boolean | null
  /** How far a timestamp may be from the current time. */
  readonly beforeMaxMs: number
  readonly afterMaxMs: number
  /** The age of a timestamp at which the broker deletes its record. */
  readonly retentionMs: number
  /** Whether `retention.ms` is set on the topic itself. */
  readonly hasOwnRetention: boolean
  /** How much time the records of one segment may span. Retention deletes whole segments. */
  readonly segmentMs: number
  /** How many partitions a missing topic will get. */
  readonly defaultPartitionCount: number
}

interface Described extends Partial<Pick<TopicRules, 'hasOwnRetention' | 'defaultPartitionCount'>> {
  readonly configs: ReadonlyMap<string, string | null>
}

const names = [
  'max.message.bytes',
  'cleanup.policy',
  'retention.ms',
  'segment.ms',
  'message.timestamp.type',
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
]

/** There are no rules if the configs are late, or if the user may write but not describe them. */
export async function readTopicRules(wait: FirstWait): Promise<TopicRules> {
  const { cluster, topic } = wait
  const exists = (await wait.findTopic()) !== null
  const read = exists ? readConfigs : readDefaults
  const described = await wait.tryCall(({ timeoutMs }) => read(cluster, topic, timeoutMs))
  const configs: Described['configs'] = described?.configs ?? new Map()
  const readLimit = (name: string, applies = true) => {
    const limit = Number(configs.get(name) || -1)
    return applies && limit >= 0 ? limit : Number.POSITIVE_INFINITY
  }
  const policy = configs.get('cleanup.policy') ?? ''
  const keepsTimestamps = configs.get('message.timestamp.type') !== 'LogAppendTime'
  return {
    topic,
    exists,
    batchBytesMax: readLimit('max.message.bytes'),
    isCompacted: configs.has('cleanup.policy') ? policy.includes('compact') : null,
    beforeMaxMs: readLimit('message.timestamp.before.max.ms', keepsTimestamps),
    afterMaxMs: readLimit('message.timestamp.after.max.ms', keepsTimestamps),
    retentionMs: readLimit('retention.ms', keepsTimestamps && policy.includes('delete')),
    hasOwnRetention: described?.hasOwnRetention ?? false,
    segmentMs: readLimit('segment.ms'),
    defaultPartitionCount: described?.defaultPartitionCount ?? 1,
  }
}

async function readConfigs(cluster: Cluster, name: string, timeoutMs: number): Promise<Described> {
  const resource = { type: 'topic', name } as const
  const result = (await describeConfigs(cluster, [resource], { names, timeoutMs })).get(resource)
  const entries = result?.ok ? result.value : []
  const retention = entries.find((entry) => entry.name === 'retention.ms')
  return {
    configs: new Map(entries.map((entry) => [entry.name, entry.value])),
    hasOwnRetention: retention?.source === 'DYNAMIC_TOPIC_CONFIG',
  }
}

async function readDefaults(cluster: Cluster, name: string, timeoutMs: number): Promise<Described> {
  const results = await createTopics(cluster, [{ name }], { validateOnly: true, timeoutMs })
  const result = results.get(name)!
  if (!result.ok) return { configs: new Map() }
  return { configs: result.value.configs, defaultPartitionCount: result.value.partitions ?? 1 }
}
