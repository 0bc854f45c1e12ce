/**
 * Notices members that come and go. Each of them makes the group distribute its partitions again,
 * and with many clients nothing is read meanwhile.
 */
import type { HistoryEvent } from '../../client/admin/history.ts'

/** A constant change of members. */
export interface Churn {
  readonly rebalances: number
  readonly overMs: number
  /** The share of this time in which the partitions were being distributed. */
  readonly pausedShare: number
  /** The client ids of the members that left, the latest first, each once. */
  readonly left: readonly string[]
  /** The reason of the last member that was removed, in the broker's words. Null if all left. */
  readonly removedBecause: string | null
}

/** What `churnOf` needs of an event. The kinds are those in docs/concepts/lag.md. */
export type MemberEvent = {
  readonly at: number
  readonly kind: string
  /** The client id of the member. */
  readonly name: string | null
  readonly memberId?: string | null
  readonly reason?: string | null
}

export const memberEvents = (events: readonly HistoryEvent[]): MemberEvent[] =>
  events.map(({ timestamp, kind, memberId, clientId, groupInstanceId, reason }) => ({
    at: Number(timestamp),
    kind,
    name: groupInstanceId ?? clientId,
    memberId,
    reason,
  }))

export const churnWindowMs = 5 * 60_000
const departuresMin = 3
/** In a rolling restart, the members that replace the old ones stay. */
const replacementsLeftMin = 2
/** The members count as settled after a few of their usual cycles without a departure. */
const settledMs = { min: 20_000, max: 90_000 }

export const isDeparture = ({ kind }: { readonly kind: string }): boolean =>
  kind === 'left' || kind === 'timed-out' || kind === 'fenced'

export const lastDeparture = (events: readonly MemberEvent[]): MemberEvent | undefined =>
  events.findLast(isDeparture)

/** How many members joined after the first departure, and have left again. */
function countReplacementsLeft(events: readonly MemberEvent[]): number {
  const joined = new Set<string | null>()
  let count = 0
  for (const event of events.slice(events.findIndex(isDeparture))) {
    const member = event.memberId ?? event.name
    if (event.kind === 'joined') joined.add(member)
    else if (isDeparture(event) && joined.delete(member)) count++
  }
  return count
}

/** Expects the oldest event first. Null if the members stay. */
export function churnOf(events: readonly MemberEvent[], now: number): Churn | null {
  const recent = events.filter(({ at }) => at > now - churnWindowMs)
  const gone = recent.filter(isDeparture).reverse()
  if (gone.length < departuresMin || countReplacementsLeft(recent) < replacementsLeftMin)
    return null
  const cycleMs = (gone[0]!.at - gone.at(-1)!.at) / (gone.length - 1)
  if (now - gone[0]!.at > Math.min(settledMs.max, Math.max(settledMs.min, 3 * cycleMs))) return null
  const first = recent[0]!.at
  let pausedMs = 0
  let beganAt: number | null = null
  for (const { kind, at } of recent) {
    if (kind === 'rebalance-began') beganAt ??= at
    if (kind !== 'assigned' && kind !== 'emptied') continue
    if (beganAt !== null) pausedMs += at - beganAt
    beganAt = null
  }
  if (beganAt !== null) pausedMs += now - beganAt
  return {
    rebalances: recent.filter(({ kind }) => kind === 'assigned').length,
    overMs: now - first,
    pausedShare: now > first ? pausedMs / (now - first) : 0,
    left: [...new Set(gone.flatMap(({ name }) => name ?? []))],
    removedBecause: gone.find(({ kind }) => kind !== 'left')?.reason ?? null,
  }
}

type Observed = {
  readonly state: string
  readonly members: readonly { readonly memberId: string; readonly clientId: string }[]
}

const rebalancing = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling']

/** The events between two descriptions of a group, for brokers that keep no history. */
export function eventsBetween(before: Observed, after: Observed, at: number): MemberEvent[] {
  const missingIn = (other: Observed) => {
    const ids = new Set(other.members.map(({ memberId }) => memberId))
    return ({ memberId }: { memberId: string }) => !ids.has(memberId)
  }
  const left = before.members.filter(missingIn(after))
  const joined = after.members.filter(missingIn(before))
  const was = rebalancing.includes(before.state)
  const is = rebalancing.includes(after.state)
  const hasChanged = left.length + joined.length > 0
  return [
    ...left.map(({ clientId, memberId }) => ({ at, kind: 'left', name: clientId, memberId })),
    ...joined.map(({ clientId, memberId }) => ({ at, kind: 'joined', name: clientId, memberId })),
    ...(is && !was ? [{ at, kind: 'rebalance-began', name: null }] : []),
    ...(!is && (was || hasChanged) && after.members.length > 0
      ? [{ at, kind: 'assigned', name: null }]
      : []),
    ...(after.members.length === 0 && before.members.length > 0
      ? [{ at, kind: 'emptied', name: null }]
      : []),
  ]
}
