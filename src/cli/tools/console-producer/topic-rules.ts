/** What a topic's configs require of each record. */
import { describeConfigs } from '../../../client/admin/configs.ts'
import { createTopics } from '../../../client/admin/topics.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { isMissing } from '../../connect/missing-topics.ts'

/** Limits that are unknown or don't apply are infinite. */
export type TopicRules = {
  readonly topic: string
  /** If not, these are the rules that it will get. */
  readonly exists: boolean
  readonly batchBytesMax: number
  readonly needsKey: boolean
  /** How far a timestamp may be from the current time. */
  readonly beforeMaxMs: number
  readonly afterMaxMs: number
  /** The age of a timestamp at which the broker deletes its record. */
  readonly retentionMs: number
}

const names = [
  'max.message.bytes',
  'cleanup.policy',
  'retention.ms',
  'message.timestamp.type',
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
]

/** A user who may write to the topic but not describe its configs gets no rules. */
export async function readTopicRules(cluster: Cluster, topic: string): Promise<TopicRules> {
  let exists = true
  let configs: ReadonlyMap<string, string | null> = new Map()
  try {
    exists = !(await isMissing(topic, cluster))
    configs = await (exists ? readConfigs : readDefaults)(cluster, topic)
  } catch (error) {
    // The producer will report its own error, but shouldn't wait for a broker a second time.
    if (!(error instanceof KafkaError) || error.error === 'BROKER_NOT_AVAILABLE') throw error
  }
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
    needsKey: policy.includes('compact'),
    beforeMaxMs: readLimit('message.timestamp.before.max.ms', keepsTimestamps),
    afterMaxMs: readLimit('message.timestamp.after.max.ms', keepsTimestamps),
    retentionMs: readLimit('retention.ms', keepsTimestamps && policy.includes('delete')),
  }
}

async function readConfigs(cluster: Cluster, name: string): Promise<Map<string, string | null>> {
  const resource = { type: 'topic', name } as const
  const result = (await describeConfigs(cluster, [resource], { names })).get(resource)
  return new Map(result?.ok ? result.value.map((entry) => [entry.name, entry.value]) : [])
}

async function readDefaults(
  cluster: Cluster,
  name: string,
): Promise<ReadonlyMap<string, string | null>> {
  const result = (await createTopics(cluster, [{ name }], { validateOnly: true })).get(name)!
  return result.ok ? result.value.configs : new Map()
}
