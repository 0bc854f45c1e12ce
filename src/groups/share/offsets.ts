/**
 * The offsets of a share group for administrators: DescribeShareGroupOffsets,
 * AlterShareGroupOffsets and DeleteShareGroupOffsets. Share coordinators keep the offsets.
 */
import { zeroUuid } from '../../base/uuid.ts'
import type { TopicPartitions } from '../consumer/partitions.ts'
import { type Fault, fault } from '../consumer/validate.ts'
import { reply, type Step } from '../effects.ts'
import type { GroupRequest, OutcomeOf, RequestId } from '../events.ts'
import { persistDeletion, persistShareState } from './persist.ts'
import { initialize } from './share-state.ts'
import { newShareGroup, type SharedTopic, type ShareGroup } from './state.ts'

const done = { error: 'NONE', message: null } as const
const unknownTopic = { error: 'UNKNOWN_TOPIC_OR_PARTITION', message: null } as const

function offsetsFault(step: Step): Fault | null {
  const { id, share } = step.group
  if (id === '') return fault('INVALID_GROUP_ID', 'The group id is empty.')
  if ((share?.members.size ?? 0) > 0) return fault('NON_EMPTY_GROUP', 'The group is not empty.')
  return null
}

export const groupNotFound = ({ group }: Step): Fault =>
  fault('GROUP_ID_NOT_FOUND', `Group ${group.id} not found.`)

/** The partitions that have offsets. */
export function shareOffsets(step: Step, requestId: RequestId<'share-offsets'>): void {
  const { share } = step.group
  if (share === null) return reply(step, requestId, { ...groupNotFound(step), topics: [] })
  const topics = [...share.initialized].map(([topicId, { partitions }]) => ({
    topicId,
    partitions: [...partitions],
  }))
  reply(step, requestId, { ...done, topics })
}

/** Initializes the share state again. An unknown group is created. */
export function alterShareOffsets(step: Step, event: GroupRequest<'share-alter-offsets'>): void {
  const wrong = offsetsFault(step)
  if (wrong !== null) {
    return reply(step, event.requestId, { ...wrong, topics: [], initialize: null })
  }
  const changed = new Map<string, SharedTopic>()
  const offsets = new Map<string, bigint>()
  const topics = event.topics.map(({ name, partitions }) => {
    const topic = step.world.topics.byName(name)
    const exists = ({ partition }: { partition: number }) =>
      partition >= 0 && partition < (topic?.partitionCount ?? 0)
    const known = partitions.filter(exists)
    for (const { partition, startOffset } of known) {
      offsets.set(`${topic!.id}-${partition}`, startOffset)
    }
    if (known.length > 0) {
      changed.set(topic!.id, { name, partitions: new Set(known.map(({ partition }) => partition)) })
    }
    return {
      name,
      topicId: topic?.id ?? zeroUuid,
      partitions: partitions.map((each) => ({
        partition: each.partition,
        ...(exists(each) ? done : unknownTopic),
      })),
    }
  })
  if (changed.size === 0) {
    return reply(step, event.requestId, { ...done, topics, initialize: null })
  }
  step.group.share ??= newShareGroup(step.group.id)
  const startOffset = (id: string, partition: number) => offsets.get(`${id}-${partition}`)!
  const initialization = initialize(step, step.group.share, changed, startOffset)
  reply(step, event.requestId, { ...done, topics, initialize: initialization })
}

type DeleteOutcome = OutcomeOf<GroupRequest<'share-delete-offsets'>>

export function deleteShareOffsets(step: Step, event: GroupRequest<'share-delete-offsets'>): void {
  const { share: group } = step.group
  const wrong = offsetsFault(step) ?? (group === null ? groupNotFound(step) : null)
  if (wrong !== null) return reply(step, event.requestId, { ...wrong, topics: [], deleting: [] })
  const names = new Map<string, string>()
  const topics: DeleteOutcome['topics'][number][] = event.topicNames.map((name) => {
    const topic = step.world.topics.byName(name)
    if (topic === undefined) return { name, topicId: zeroUuid, ...unknownTopic }
    if (!group!.initialized.has(topic.id) && !group!.deleting.has(topic.id)) {
      const message = 'There is no offset information to delete.'
      return { name, topicId: zeroUuid, ...unknownTopic, message }
    }
    names.set(topic.id, name)
    return { name, topicId: topic.id, ...done }
  })
  const deleting = names.size === 0 ? [] : deleteState(step, group!, names)
  reply(step, event.requestId, { ...done, topics, deleting })
}

/** Deletes the share state of the topics, in as far as it exists. */
export function deleteState(
  step: Step,
  group: ShareGroup,
  names: ReadonlyMap<string, string>,
): TopicPartitions[] {
  const isOther = ([topicId]: readonly [string, unknown]) => !names.has(topicId)
  const deleting = [...names.keys()].map((topicId) => {
    // After a failed deletion, some of the partitions may still have state.
    const count = step.world.topics.byId(topicId)?.partitionCount ?? 0
    return { topicId, partitions: Array.from({ length: count }, (_, partition) => partition) }
  })
  persistShareState(step, group, {
    initializing: new Map([...group.initializing].filter(isOther)),
    initialized: new Map([...group.initialized].filter(isOther)),
    deleting: new Map([...group.deleting, ...names]),
  })
  return deleting
}

export function shareStateDeleted(step: Step, event: GroupRequest<'share-state-deleted'>): void {
  const { share } = step.group
  if (share !== null) forgetDeleted(step, share, event.topicIds)
  reply(step, event.requestId, done)
}

function forgetDeleted(step: Step, group: ShareGroup, topicIds: readonly string[]): void {
  if (!topicIds.some((id) => group.deleting.has(id))) return
  const deleting = new Map([...group.deleting].filter(([id]) => !topicIds.includes(id)))
  persistShareState(step, group, { deleting })
}

/**
 * The share state goes first. If that fails, the group stays, so that a second DeleteGroups can
 * repeat it.
 */
export function deleteShareGroup(step: Step, event: GroupRequest<'delete-group'>): void {
  const group = step.group.share!
  if (group.members.size > 0) return reply(step, event.requestId, { error: 'NON_EMPTY_GROUP' })
  forgetDeleted(step, group, event.deletedTopicIds ?? [])
  const names = new Map([
    ...group.deleting,
    ...[...group.initializing, ...group.initialized].map(([id, { name }]) => [id, name] as const),
  ])
  if (names.size > 0) {
    return reply(step, event.requestId, {
      error: 'NONE',
      deleting: deleteState(step, group, names),
    })
  }
  persistDeletion(step)
  reply(step, event.requestId, { error: 'NONE' })
}
