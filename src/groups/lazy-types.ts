/**
 * Share and streams groups, which most clusters never have. The broker loads their handlers with
 * the first such group or request, and registers them here. Replaying their records needs no
 * handler.
 */
import type { Step } from './effects.ts'
import type { GroupEvent, RequestEvent } from './events.ts'
import type { Group } from './group.ts'

export type LazyGroupType = 'share' | 'streams'

/** The events that aren't specific to share or streams groups. */
export type CommonEvent = Exclude<GroupEvent, { readonly kind: `${LazyGroupType}-${string}` }>

/** Handles every event of a group of its type, and the requests that are specific to that type. */
export type GroupHandler = (step: Step, event: GroupEvent) => void

/** Filled by the broker, because a pure core can't import asynchronously. */
export const loadedHandlers = new Map<LazyGroupType, GroupHandler>()

export const findLazyTypeOfGroup = ({ share, streams }: Group): LazyGroupType | null =>
  share !== null ? 'share' : streams !== null ? 'streams' : null

export const findLazyTypeOfEvent = ({ kind }: RequestEvent | GroupEvent): LazyGroupType | null =>
  kind.startsWith('share-') ? 'share' : kind.startsWith('streams-') ? 'streams' : null

/**
 * Null if neither the group nor the event has a lazy type. Otherwise the handler must be loaded.
 */
export function findLazyHandler(group: Group, event: GroupEvent): GroupHandler | null {
  const type = findLazyTypeOfGroup(group) ?? findLazyTypeOfEvent(event)
  return type === null ? null : loadedHandlers.get(type)!
}
