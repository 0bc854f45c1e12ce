/**
 * Sticky assignment for members with the same subscription, as in the constrained assignment of
 * Kafka's `AbstractStickyAssignor`. Each member keeps its partitions up to its quota, and the
 * others are given to the members in turn. Quotas differ by one at most.
 */

import { compareText } from '../../base/compare-names.ts'
import { keyOf, type TopicPartition } from '../topic-partition.ts'
import type { Assignments, GroupMember, GroupTopics } from './assignor.ts'
import type { Claims } from './claims.ts'
import { type Racks, racksOf } from './racks.ts'

type State = {
  readonly racks: Racks
  readonly minQuota: number
  readonly maxQuota: number
  /** The number of members that get more than `minQuota`. */
  readonly overMinQuotaMax: number
  overMinQuotaCount: number
  readonly assignments: Assignments
  /** Members that still get partitions. Those at `minQuota` get at most one. */
  belowMinQuota: string[]
  atMinQuota: string[]
  /** The owners of partitions that they may not keep. */
  readonly revoked: Map<string, string>
}

/** `transferring`: the assigned partitions that another member still has to revoke. */
export function assignConstrained(
  topics: GroupTopics,
  members: readonly GroupMember[],
  claims: Claims,
): { assignments: Assignments; transferring: Set<string> } {
  const names = [...new Set(members.flatMap((each) => each.topics))].sort(compareText)
  const all = names.flatMap((topic) =>
    Array.from({ length: topics.partitionCounts.get(topic) ?? 0 }, (_, partition) => ({
      topic,
      partition,
    })),
  )
  const state: State = {
    racks: racksOf(topics, members),
    minQuota: Math.floor(all.length / members.length),
    maxQuota: Math.ceil(all.length / members.length),
    overMinQuotaMax: all.length % members.length,
    overMinQuotaCount: 0,
    assignments: new Map(members.map(({ memberId }) => [memberId, []])),
    belowMinQuota: [],
    atMinQuota: [],
    revoked: new Map(),
  }
  const kept = keepOwned(state, members, claims)
  const left = all.filter((each) => !kept.has(keyOf(each)))
  state.belowMinQuota.sort(compareText)
  state.atMinQuota.sort(compareText)
  const transferring = new Set<string>()
  const assign = (partition: TopicPartition, memberId: string): number => {
    const key = keyOf(partition)
    const owner = state.revoked.get(key) ?? memberId
    if (owner !== memberId || claims.contested.has(key)) transferring.add(key)
    const list = state.assignments.get(memberId)!
    list.push(partition)
    return list.length
  }
  assignRest(state, assignByRack(state, left, assign), assign)
  return { assignments: state.assignments, transferring }
}

type Assign = (partition: TopicPartition, memberId: string) => number

function keepOwned(state: State, members: readonly GroupMember[], claims: Claims): Set<string> {
  const { minQuota, maxQuota, overMinQuotaMax, racks } = state
  const kept = new Set<string>()
  for (const { memberId } of members) {
    const claimed = claims.owned.get(memberId)!.filter((each) => !claims.contested.has(keyOf(each)))
    const far = claimed.filter((each) => racks.isFar(memberId, each))
    const owned = claimed
      .filter((each) => !far.includes(each))
      .sort((a, b) => a.partition - b.partition || compareText(a.topic, b.topic))
    let quota = owned.length
    if (owned.length < minQuota) state.belowMinQuota.push(memberId)
    else if (owned.length >= maxQuota && state.overMinQuotaCount < overMinQuotaMax) {
      quota = maxQuota
      state.overMinQuotaCount++
      if (state.overMinQuotaCount === overMinQuotaMax) state.atMinQuota = []
    } else {
      quota = minQuota
      if (state.overMinQuotaCount < overMinQuotaMax) state.atMinQuota.push(memberId)
    }
    for (const each of owned.slice(0, quota)) kept.add(keyOf(each))
    for (const each of [...far, ...owned.slice(quota)]) state.revoked.set(keyOf(each), memberId)
    state.assignments.get(memberId)!.push(...owned.slice(0, quota))
  }
  return kept
}

/** Assigns partitions to members in the same rack. Returns the others. */
function assignByRack(
  state: State,
  left: readonly TopicPartition[],
  assign: Assign,
): TopicPartition[] {
  const { racks, belowMinQuota, atMinQuota, minQuota, maxQuota } = state
  if (!racks.matter) return [...left]
  let next = 0
  return left.filter((partition) => {
    const index = racks.nextNear(partition, belowMinQuota, next)
    if (index >= 0) {
      const memberId = belowMinQuota[index]!
      if (assign(partition, memberId) >= minQuota) {
        belowMinQuota.splice(index, 1)
        atMinQuota.push(memberId)
        next = index
      } else next = index + 1
      return false
    }
    const other = racks.nextNear(partition, atMinQuota, 0)
    if (other < 0) return true
    if (assign(partition, atMinQuota[other]!) >= maxQuota) atMinQuota.splice(other, 1)
    return false
  })
}

function assignRest(state: State, left: readonly TopicPartition[], assign: Assign): void {
  const { belowMinQuota, atMinQuota, minQuota } = state
  let next = 0
  for (const partition of left) {
    if (next >= belowMinQuota.length) next = 0
    if (belowMinQuota.length === 0) {
      assign(partition, atMinQuota.shift()!)
      continue
    }
    const memberId = belowMinQuota[next]!
    if (assign(partition, memberId) === minQuota) {
      belowMinQuota.splice(next, 1)
      atMinQuota.push(memberId)
    } else next++
  }
}
