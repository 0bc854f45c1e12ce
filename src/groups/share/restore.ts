/** Gives a share group the partitions that it had at a checkpoint. */
import { reply, type Step } from '../effects.ts'
import type { GroupRequest } from '../events.ts'
import { deleteState } from './offsets.ts'
import { initialize } from './share-state.ts'
import { newShareGroup, type SharedTopic, type SharedTopics } from './state.ts'
import { raiseShareEpoch, subscribedNames } from './target.ts'

/**
 * Members stay, and keep the partitions of their topics. All share state is initialized again in a
 * new epoch, so that share coordinators refuse writes from before the rollback.
 */
export function restoreShareGroup(step: Step, event: GroupRequest<'share-restore'>): void {
  step.group.share ??= newShareGroup(step.group.id)
  const group = step.group.share
  const subscribed = subscribedNames(group)
  const wanted = wantedTopics(step, event.topics, subscribed)
  const surplus = [...group.initializing, ...group.initialized].filter(([id, { partitions }]) =>
    [...partitions].some((each) => !wanted.get(id)?.partitions.has(each)),
  )
  const names = new Map([
    ...group.deleting,
    ...surplus.map(([id, { name }]) => [id, name] as const),
  ])
  raiseShareEpoch(step, group)
  reply(step, event.requestId, {
    error: 'NONE',
    message: null,
    deleting: names.size === 0 ? [] : deleteState(step, group, names),
    initialize: wanted.size === 0 ? null : initialize(step, group, wanted, () => -1n),
    subscribed: [...subscribed],
  })
}

function wantedTopics(
  { world }: Step,
  saved: GroupRequest<'share-restore'>['topics'],
  subscribed: ReadonlySet<string>,
): SharedTopics {
  const savedByName = new Map(saved.map(({ name, partitions }) => [name, new Set(partitions)]))
  const wanted = new Map<string, SharedTopic>()
  for (const name of new Set([...savedByName.keys(), ...subscribed])) {
    const topic = world.topics.byName(name)
    if (topic === undefined) continue
    const partitions = Array.from({ length: topic.partitionCount }, (_, each) => each).filter(
      (each) => subscribed.has(name) || savedByName.get(name)!.has(each),
    )
    wanted.set(topic.id, { name, partitions: new Set(partitions) })
  }
  return wanted
}
