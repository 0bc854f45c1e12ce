/**
 * Which partitions have share state. Share coordinators keep the state itself. The broker calls
 * them and reports the results.
 */

import { groupBy } from '../../base/group-by.ts'
import { reply, type Step } from '../effects.ts'
import type { GroupRequest } from '../events.ts'
import { isWithin } from '../world.ts'
import type { Initialization, SharePartition } from './events.ts'
import { persistShareState } from './persist.ts'
import type { SharedTopic, SharedTopics, ShareGroup } from './state.ts'
import { raiseShareEpoch } from './target.ts'

/** Begins to initialize a member's partitions that have no state. Null: there are none. */
export function initializeSubscribed(
  step: Step,
  group: ShareGroup,
  topicNames: readonly string[],
): Initialization | null {
  const { topics, config } = step.world
  const missing = new Map<string, SharedTopic>()
  for (const name of topicNames) {
    const topic = topics.byName(name)
    if (topic === undefined) continue
    const call = group.calls.get(topic.id)
    const isWaiting =
      call !== undefined &&
      isWithin(step.world, call.since, config.groupShareInitializeRetryIntervalMs)
    const known = group.initialized.get(topic.id)?.partitions ?? new Set()
    // The call under way may set offsets. Other partitions follow when it has ended.
    if (isWaiting && group.initializing.has(topic.id)) continue
    if (known.size >= topic.partitionCount) continue
    const all = Array.from({ length: topic.partitionCount }, (_, partition) => partition)
    missing.set(topic.id, { name, partitions: new Set(all.filter((each) => !known.has(each))) })
  }
  // A partition that was added to a known topic is read from its start, so that the records that
  // arrived before this heartbeat aren't skipped (KAFKA-20742).
  const startOffset = (topicId: string, partition: number) => {
    const known = group.initialized.get(topicId)?.partitions
    return known !== undefined && [...known].every((older) => older < partition) ? 0n : -1n
  }
  return missing.size === 0 ? null : initialize(step, group, missing, startOffset)
}

export function initialize(
  step: Step,
  group: ShareGroup,
  topics: SharedTopics,
  startOffset: (topicId: string, partition: number) => bigint,
): Initialization {
  // An earlier call, or a leader's write of the present state, may still be on its way. A new epoch
  // keeps it from changing the state later.
  const mayHaveState = ([topicId, { partitions }]: readonly [string, SharedTopic]): boolean =>
    group.initializing.has(topicId) ||
    [...partitions].some((partition) => group.initialized.get(topicId)?.partitions.has(partition))
  if ([...topics].some(mayHaveState)) raiseShareEpoch(step, group)
  const stateEpoch = group.epoch
  const deleting = new Map(group.deleting)
  for (const topicId of topics.keys()) {
    deleting.delete(topicId)
    group.calls.set(topicId, { stateEpoch, since: step.world.now })
  }
  persistShareState(step, group, { initializing: union(group.initializing, topics), deleting })
  const partitions = [...topics].flatMap(([topicId, each]) =>
    [...each.partitions].map((partition) => ({
      topicId,
      partition,
      startOffset: startOffset(topicId, partition),
    })),
  )
  return { stateEpoch, partitions }
}

/** Partitions that a share coordinator refused are tried again with a later heartbeat. */
export function initialized(step: Step, event: GroupRequest<'share-initialized'>): void {
  const { share: group } = step.group
  if (group === null) {
    const message = `Group ${step.group.id} not found.`
    return reply(step, event.requestId, { error: 'GROUP_ID_NOT_FOUND', message })
  }
  // A later call, or the deletion of the topic, makes a result worthless.
  const isLatest = (topicId: string) =>
    group.calls.get(topicId)?.stateEpoch === event.stateEpoch && group.initializing.has(topicId)
  const named = (results: readonly SharePartition[]): SharedTopics =>
    new Map(
      [...groupBy(results, ({ topicId }) => topicId)]
        .filter(([topicId]) => isLatest(topicId))
        .map(([topicId, each]) => {
          const { name } = group.initializing.get(topicId)!
          return [topicId, { name, partitions: new Set(each.map(({ partition }) => partition)) }]
        }),
    )
  const done = named(event.done)
  const failed = named(event.failed)
  // A call that has timed out may still arrive. It must not reset what the next call initializes.
  if (failed.size > 0 && group.epoch === event.stateEpoch) raiseShareEpoch(step, group)
  const answered = union(done, failed)
  if (answered.size > 0) {
    persistShareState(step, group, {
      initializing: difference(group.initializing, answered),
      initialized: union(group.initialized, done),
    })
  }
  reply(step, event.requestId, { error: 'NONE', message: null })
}

function union(a: SharedTopics, b: SharedTopics): SharedTopics {
  const all = new Map(a)
  for (const [topicId, { name, partitions }] of b) {
    const known = all.get(topicId)?.partitions ?? []
    all.set(topicId, { name, partitions: new Set([...known, ...partitions]) })
  }
  return all
}

function difference(a: SharedTopics, b: SharedTopics): SharedTopics {
  const left = [...a].map(([topicId, { name, partitions }]) => {
    const removed = b.get(topicId)?.partitions
    const rest = new Set([...partitions].filter((each) => !removed?.has(each)))
    return [topicId, { name, partitions: rest }] as const
  })
  return new Map(left.filter(([, { partitions }]) => partitions.size > 0))
}

/** The share coordinators delete the state of deleted topics by themselves. */
export function dropDeletedTopics(step: Step, group: ShareGroup): void {
  const exists = ([topicId]: readonly [string, unknown]) =>
    step.world.topics.byId(topicId) !== undefined
  const all = [...group.initializing, ...group.initialized, ...group.deleting]
  if (all.every(exists)) return
  persistShareState(step, group, {
    initializing: new Map([...group.initializing].filter(exists)),
    initialized: new Map([...group.initialized].filter(exists)),
    deleting: new Map([...group.deleting].filter(exists)),
  })
}
