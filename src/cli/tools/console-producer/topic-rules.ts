/** What a topic's configs require of each record. */
import { describeResource } from '../../../client/admin/configs.ts'
import type { ReadConfig } from '../../../operations/expired-records.ts'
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
  readonly readConfig: ReadConfig
  /** How many partitions a missing topic will get. */
  readonly defaultPartitionCount: number
}

const names = [
  'max.message.bytes',
  'cleanup.policy',
  'retention.ms',
  'message.timestamp.type',
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
]

/** There are no rules if the configs are late, or if the user may write but not describe them. */
export async function readTopicRules(wait: FirstWait): Promise<TopicRules> {
  const { topic } = wait
  const exists = (await wait.findTopic()) !== null
  const trial = exists ? null : await wait.tryCreation()
  const configs = exists ? await readConfigs(wait) : (trial?.configs ?? new Map<string, null>())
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
    readConfig: (name) => configs.get(name),
    defaultPartitionCount: trial?.partitions ?? 1,
  }
}

async function readConfigs(wait: FirstWait): Promise<ReadonlyMap<string, string | null>> {
  const resource = { type: 'topic', name: wait.topic } as const
  const result = await wait.tryCall((limit) =>
    describeResource(wait.cluster, resource, { names, ...limit }),
  )
  return new Map(result?.ok ? result.value.map(({ name, value }) => [name, value]) : [])
}
