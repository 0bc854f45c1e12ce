/**
 * Kinds of groups that most clusters never have. A broker loads the code that decides for them with
 * the first such group or request, and adds it here. Their records can be applied without it.
 */
import type { Step } from './effects.ts'
import type { GroupEvent, RequestEvent } from './events.ts'
import type { Group } from './group.ts'

export type RareKind = 'share' | 'streams'

/** The events that groups of other kinds have, too. */
export type UsualEvent = Exclude<GroupEvent, { readonly kind: `${RareKind}-${string}` }>

/** Handles all events of the groups of its kind, and the requests that only its kind has. */
export type RareHandler = (step: Step, event: GroupEvent) => void

/** The code that is loaded. */
export const rareHandlers = new Map<RareKind, RareHandler>()

export const kindOfGroup = ({ share, streams }: Group): RareKind | null =>
  share !== null ? 'share' : streams !== null ? 'streams' : null

export const kindOfRequest = ({ kind }: RequestEvent | GroupEvent): RareKind | null =>
  kind.startsWith('share-') ? 'share' : kind.startsWith('streams-') ? 'streams' : null

/** Null: neither the group nor the event is of a rare kind. */
export function rareHandler(group: Group, event: GroupEvent): RareHandler | null {
  const kind = kindOfGroup(group) ?? kindOfRequest(event)
  return kind === null ? null : rareHandlers.get(kind)!
}
