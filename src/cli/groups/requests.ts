import { topicError } from '../../client/admin/at-leaders.ts'
import { describeGroups, type GroupDescription } from '../../client/admin/describe-groups.ts'
import { groupOffsets } from '../../client/admin/group-offsets.ts'
import {
  type GroupFilter,
  type GroupListing,
  listGroups,
  readsTopics,
} from '../../client/admin/list-groups.ts'
import type { Cluster } from '../../client/cluster.ts'
import { knowTopics } from '../../client/know-topics.ts'
import { orThrow, type Result } from '../../client/result.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { executionError, javaError, runtimeError } from '../../compat/exceptions.ts'
import { groupsInOrder } from '../../compat/java/group-order.ts'
import type { ToolError } from '../../compat/tool-error.ts'
import type { LagSource } from '../../inspect/lag/offsets.ts'
import type { Committed } from '../../inspect/lag/rows.ts'
import { isToolGroup } from '../../inspect/tool-groups.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Options } from '../options/options.ts'
import type { Gaps } from '../output/gaps.ts'
import type { Machine } from '../run/machine.ts'
import { isOfAnyType } from './checks.ts'
import type { GroupView } from './describe/view.ts'

/** The cluster, and the timeout for a request. */
export type Admin = LagSource & { readonly timeoutMs: number; readonly gaps?: Gaps | undefined }

/** If a request fails, it throws the exception of Kafka's tool. Only a report passes `gaps`. */
export function adminOf(cluster: Cluster, timeoutMs: number, gaps?: Gaps): Admin {
  return {
    cluster,
    timeoutMs,
    gaps,
    acceptGap: gaps?.accept,
    failure: (error, of) =>
      of === 'groups' ? executionError(error) : runtimeError(executionError(error)),
  }
}

/** 0 unless the user has set `--timeout`. An invalid value is reported later, in Kafka's order. */
export const readUserTimeoutMs = (options: Options): number =>
  options.has('timeout') ? Number(options.text('timeout')) || 0 : 0

/** The arguments of each action. */
export type Run = {
  readonly options: Options
  readonly admin: Admin
  readonly machine: Machine
  /** Whether the cluster is the local one, whose brokers `jackdaw start` can start. */
  readonly isLocal?: boolean
  /** How much of `--timeout` has gone into waiting for the local cluster. */
  readonly waitedMs?: number
}

/** The ids in `--group`, or the ids of all groups. */
export async function selectGroups({ options, admin }: Run): Promise<readonly string[]> {
  if (!options.has('all-groups')) return options.all('group')
  if (options.has('any-type')) return listUserGroups(admin)
  if (!isOfAnyType(options)) return (await listConsumerGroups(admin)).map(({ group }) => group)
  const groups = await listInOrder(admin, {}, { isFiltered: false })
  return groups.filter(readsTopics).map(({ groupId }) => groupId)
}

/** Groups of every type that consume topics, without those that tools have left behind. */
async function listUserGroups(admin: Admin): Promise<string[]> {
  const groups = await listInOrder(admin, {}, { isFiltered: false })
  return groups
    .filter((group) => readsTopics(group) && !isToolGroup(group))
    .map(({ groupId }) => groupId)
}

export type ListedGroup = { readonly group: string; readonly type: string; readonly state: string }

const capitalized = (word: string) => word.charAt(0).toUpperCase() + word.slice(1)

/**
 * Lists the groups of the classic and the consumer protocol. Other tools handle share and streams
 * groups.
 */
export async function listConsumerGroups(
  admin: Admin,
  filter: { states: readonly string[]; types: readonly string[] } | null = null,
): Promise<ListedGroup[]> {
  const groups = await listInOrder(admin, filter ?? {}, { isFiltered: filter !== null })
  return groups.filter(isConsumerGroup).map(listed)
}

export function isConsumerGroup({ protocolType, type }: GroupListing): boolean {
  const isOfConsumers = protocolType === 'consumer' || protocolType === ''
  return isOfConsumers && ['classic', 'consumer'].includes((type ?? 'classic').toLowerCase())
}

export const listed = ({ groupId, state, type }: GroupListing): ListedGroup => ({
  group: groupId,
  type: capitalized(type ?? 'classic'),
  state: state ?? 'Unknown',
})

/** Lists groups in the order of Kafka's tools, and throws their exceptions. */
export async function listInOrder(
  { cluster, timeoutMs, acceptGap }: Admin,
  filter: GroupFilter,
  { isFiltered }: { isFiltered: boolean },
): Promise<GroupListing[]> {
  // Without a filter of the user, Kafka's tools wrap the exception in one more RuntimeException.
  const wrapped = (error: ToolError) => (isFiltered ? error : runtimeError(error))
  const { groups, errors } = await listGroups(cluster, { timeoutMs, ...filter }).catch(
    (cause: unknown) => {
      if (!(cause instanceof KafkaError) || cause.error === 'BROKER_NOT_AVAILABLE') throw cause
      throw wrapped(nobodyFound(cause))
    },
  )
  for (const error of errors) {
    if (!acceptGap?.({ part: 'some groups' }, error)) throw wrapped(executionError(error))
  }
  return groupsInOrder(groups)
}

const nobodyFound = (cause: KafkaError): ToolError =>
  executionError(
    javaError(
      'org.apache.kafka.common.KafkaException',
      'Failed to find brokers to send ListGroups',
      { cause },
    ),
  )

/**
 * Describes groups, sorted by id. Like Kafka's tool, it fails if any of the groups cannot be
 * described, unless it's for a report that can show the others.
 */
export async function describeInOrder(
  { cluster, timeoutMs, acceptGap }: Admin,
  groupIds: readonly string[],
  describe = describeGroups,
): Promise<GroupView[]> {
  const ids = [...new Set(groupIds)].sort()
  const results = await describe(cluster, ids, { timeoutMs })
  return ids.flatMap((group) => {
    const result = results.get(group)!
    if (result.ok) return [viewOf(result.value)]
    if (ids.length > 1 && acceptGap?.({ group }, result.error)) return []
    throw executionError(result.error)
  })
}

type Described = Omit<GroupDescription, 'type' | 'protocolType'> & { readonly type?: string }

/** Describes groups of one type. */
export type Describe = (
  ...call: Parameters<typeof describeGroups>
) => Promise<Map<string, Result<Described>>>

export function viewOf(description: Described): GroupView {
  return {
    group: description.groupId,
    type: description.type,
    state: description.state,
    coordinator: description.coordinator,
    strategy: description.assignor,
    groupEpoch: description.groupEpoch,
    targetAssignmentEpoch: description.targetAssignmentEpoch,
    members: description.members.map((member) => ({
      consumerId: member.memberId,
      instanceId: member.instanceId,
      clientId: member.clientId,
      host: member.host,
      assignment: member.assignment,
      subscription: member.subscription,
      target: member.targetAssignment,
      epoch: member.memberEpoch,
      upgraded: member.upgraded,
    })),
  }
}

/** The committed offsets of a group, by partition. */
export async function readCommittedOffsets(
  { cluster, timeoutMs }: Admin,
  group: string,
): Promise<Map<string, TopicPartition & Committed>> {
  const results = await groupOffsets(cluster, new Map([[group, null]]), { timeoutMs })
  const result = results.get(group)!
  if (!result.ok) throw executionError(result.error)
  return new Map(
    result.value.map(({ topic, partition, result: each }) => [
      keyOf({ topic, partition }),
      { topic, partition, ...orThrow(each) },
    ]),
  )
}

/**
 * Kafka's admin client looks topics up before it requests their offsets, and logs the ones that do
 * not exist.
 */
export async function ensureTopics(
  admin: Admin,
  partitions: readonly TopicPartition[],
  logError: (message: string, error: KafkaError) => void,
): Promise<void> {
  await knowTopics(admin, partitions)
  for (const { topic, partition } of partitions) {
    const error = admin.cluster.cache.topics.get(topic)?.error ?? 'UNKNOWN_TOPIC_OR_PARTITION'
    const plain = new KafkaError(error, errorTexts[error])
    if (error === 'UNKNOWN_TOPIC_OR_PARTITION') {
      logError(`Received unknown topic error for topic ${topic}`, plain)
      const lead = `Failed to fetch metadata for partition ${topic}-${partition}`
      const why = `${lead} because metadata for topic \`${topic}\` could not be found`
      throw runtimeError(executionError(new KafkaError(error, why)))
    }
    if (error === 'INVALID_TOPIC_EXCEPTION') {
      logError(`Received invalid topic error for topic ${topic} in \`Metadata\` response`, plain)
      throw runtimeError(executionError(topicError(admin.cluster, { topic, partition })))
    }
  }
}
