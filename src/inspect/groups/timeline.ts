/**
 * Describes the rebalances of a group in plain words, from the history that Jackdaw's brokers
 * record.
 */
import { durationText } from '../../base/duration.ts'
import { groupEvents, type HistoryEvent } from '../../client/admin/history.ts'
import type { Cluster } from '../../client/cluster.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { memberReasons } from '../../protocol/reasons.ts'
import { movedLines } from './moved-lines.ts'

export interface TimelineEvent {
  readonly at: number
  /** One of the kinds in docs/concepts/lag.md, such as `timed-out`. */
  readonly kind: string
  /** Describes the event in a sentence. */
  readonly text: string
  /** The partitions that moved to another member. Each pair of members has a line. */
  readonly moved: readonly string[]
}

export interface Timeline {
  /** The newest event comes first. */
  readonly events: readonly TimelineEvent[]
  /** The reason why events are missing. Null if there are all. */
  readonly missing: string | null
}

export const noHistoryText =
  "These brokers don't record group history. Only local Jackdaw brokers do, for clients on the same machine."

export async function readTimeline(
  cluster: Cluster,
  group: string,
  { since = 0 }: { since?: number } = {},
): Promise<Timeline> {
  try {
    const { events, unreachable } = await groupEvents(cluster, [group], { since })
    const missing =
      unreachable.length === 0
        ? null
        : `Events recorded by broker ${unreachable.join(' and ')} are missing because it is unreachable.`
    return { events: timelineOf(events.get(group)!), missing }
  } catch (error) {
    if (!(error instanceof KafkaError) || error.error !== 'UNSUPPORTED_VERSION') throw error
    return { events: [], missing: noHistoryText }
  }
}

/** Expects the oldest event first, as the client returns them. */
export function timelineOf(events: readonly HistoryEvent[]): TimelineEvent[] {
  const nameOf = nameMembers(events)
  const timeline: TimelineEvent[] = []
  let beganAt: number | null = null
  for (const event of events) {
    const at = Number(event.timestamp)
    if (event.kind === 'rebalance-began') beganAt ??= at
    const tookMs = event.kind === 'assigned' && beganAt !== null ? at - beganAt : null
    // Without members, no partitions are assigned, so the rebalance has ended.
    if (event.kind === 'assigned' || event.kind === 'emptied') beganAt = null
    const text = describeEvent(event, { nameOf, tookMs })
    timeline.push({ at, kind: event.kind, text, moved: movedLines(event, nameOf) })
  }
  return timeline.reverse()
}

/**
 * Names members by their client ids. If several have the same one, the end of the member id is
 * added.
 */
export function nameMembers(
  events: readonly Pick<HistoryEvent, 'memberId' | 'clientId' | 'groupInstanceId'>[],
): Naming['nameOf'] {
  const members = new Map<string, string>()
  for (const { memberId, clientId, groupInstanceId } of events) {
    if (memberId !== null) members.set(memberId, groupInstanceId ?? clientId ?? memberId)
  }
  const counts = new Map<string, number>()
  for (const name of members.values()) counts.set(name, (counts.get(name) ?? 0) + 1)
  return (memberId) => {
    const name = members.get(memberId)
    if (name === undefined) return memberId
    return counts.get(name) === 1 ? name : `${name} (…${memberId.slice(-4)})`
  }
}

type Naming = { readonly nameOf: (memberId: string) => string; readonly tookMs: number | null }

function describeEvent(event: HistoryEvent, { nameOf, tookMs }: Naming): string {
  const { kind, memberId, clientHost, brokerId } = event
  const who = memberId === null ? 'a member' : nameOf(memberId)
  const why = reasonOf(event, nameOf)
  switch (kind) {
    case 'joined':
      return `${who} joined from ${clientHost?.replace(/^\//, '')}${why}`
    case 'left':
    case 'timed-out':
    case 'fenced':
      return `${who} ${describeDeparture(event, nameOf)}`
    case 'rebalance-began':
      return `rebalance started${why}`
    case 'assigned': {
      const took = tookMs === null ? '' : ` after ${durationText(tookMs)}`
      return `rebalance completed${took}: ${sharesOf(event, nameOf)}`
    }
    case 'taken-over':
      return `broker ${brokerId} became the group coordinator: ${sharesOf(event, nameOf)}`
    case 'emptied':
      return 'the group became empty'
    default:
      return `${kind.replaceAll('-', ' ')}${why}`
  }
}

/** The sentence without the member's name. */
export function describeDeparture(event: HistoryEvent, nameOf: Naming['nameOf']): string {
  const { kind } = event
  const verb = kind === 'left' ? 'left' : kind === 'fenced' ? 'was fenced' : 'was removed'
  return `${verb}${reasonOf(event, nameOf)}`
}

/** Reasons that only repeat the event. */
const emptyReasons = new Set([
  '',
  memberReasons.notProvided,
  memberReasons.firstHeartbeat,
  memberReasons.left,
])

function reasonOf({ reason }: HistoryEvent, nameOf: (memberId: string) => string): string {
  if (reason === null || emptyReasons.has(reason)) return ''
  // A reason may name members by their ids, which end with a UUID.
  const named = reason.replaceAll(/[^\s,]{22,}/g, nameOf)
  return `: ${named.replaceAll(/\b(\d+) ms\b/g, (_, ms) => durationText(Number(ms)))}`
}

function sharesOf({ assigned }: HistoryEvent, nameOf: (memberId: string) => string): string {
  if (assigned.length === 0) return 'no partitions assigned'
  return assigned
    .map(({ memberId, partitions }) => `${nameOf(memberId)} has ${partitions}`)
    .join(', ')
}
