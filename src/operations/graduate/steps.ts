/**
 * Decides the next step of a move from what the cluster looks like. Nothing else counts, so a move
 * can end anywhere and go on later. The way back is a move with other brokers as its goal.
 *
 *   join ─▶ copy ─▶ lead ─▶ ask ─▶ add-voter ─▶ drop ─▶ remove-voter ─▶ leave
 *
 * Until `ask`, the old nodes keep all replicas and all votes. They can go on alone at any time.
 */

import type { Voter } from '../../client/admin/quorum.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { Move } from '../replicas.ts'

export interface SeenPartition extends TopicPartition {
  readonly topicId?: string | null
  readonly leader: number | null
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** How many replicas it needs on the brokers of the goal. */
  readonly copies: number
}

export interface ClusterState {
  /** The brokers that are alive. */
  readonly brokers: readonly number[]
  readonly partitions: readonly SeenPartition[]
  readonly voters: readonly Voter[]
  readonly observers: readonly Voter[]
  readonly controllerId: number
}

/** The nodes on which the cluster ends up. All others leave. */
export interface TargetState {
  readonly brokers: readonly number[]
  readonly controllers: readonly number[]
  /** So many of the controllers vote. */
  readonly voterCount: number
  readonly isAgreed: boolean
}

/** `left` counts the partitions that need the step, and `moves` are those that begin it now. */
export type Step =
  | { readonly kind: 'join'; readonly ids: readonly number[] }
  | { readonly kind: 'offline'; readonly partition: SeenPartition }
  | {
      readonly kind: 'copy' | 'lead' | 'drop'
      readonly moves: readonly Move[]
      readonly left: number
    }
  | { readonly kind: 'add-voter' | 'remove-voter'; readonly voter: Voter }
  | { readonly kind: 'ask' | 'leave' }

const copyingMax = 100
/** Clients of a partition wait while its new leader takes over all others of the same round. */
const handedOverAtOnce = 10
/** A very large cluster takes more at once, so that a step needs no more rounds than this. */
const roundsMax = 200

export function nextStep(seen: ClusterState, goal: TargetState): Step {
  const following = [...seen.voters, ...seen.observers]
  const missing = [
    ...goal.brokers.filter((id) => !seen.brokers.includes(id)),
    ...goal.controllers.filter((id) => !following.some((each) => each.id === id)),
  ]
  if (missing.length > 0) return { kind: 'join', ids: [...new Set(missing)].sort((a, b) => a - b) }

  const stays = (id: number) => goal.brokers.includes(id)
  const staying = ({ replicas }: SeenPartition) => replicas.filter(stays)
  const leaving = ({ replicas }: SeenPartition) => replicas.filter((id) => !stays(id))
  const lacksCopies = (each: SeenPartition) => staying(each).length < each.copies
  const moving = seen.partitions.filter((each) => leaving(each).length > 0 || lacksCopies(each))
  const offline = moving.find(({ leader }) => leader === null)
  if (offline !== undefined) return { kind: 'offline', partition: offline }

  const waiting = moving.filter(lacksCopies)
  const copying = moving.filter(
    (each) => !lacksCopies(each) && !staying(each).every((id) => each.isr.includes(id)),
  )
  if (waiting.length + copying.length > 0) {
    const next = waiting.slice(0, Math.max(0, copyingMax - copying.length))
    const moves = withCopies(next, seen.partitions, goal.brokers)
    return { kind: 'copy', moves, left: waiting.length + copying.length }
  }

  const atOnce = Math.max(handedOverAtOnce, Math.ceil(seen.partitions.length / roundsMax))
  const round = (
    kind: 'lead' | 'drop',
    all: readonly SeenPartition[],
    replicasOf: (each: SeenPartition) => number[],
  ): Step => {
    const moves = all.slice(0, atOnce).map((each) => moveOf(each, replicasOf(each)))
    return { kind, moves, left: all.length }
  }
  // The controller gives a partition back to its first replica.
  const led = moving.filter(({ leader, replicas }) => !stays(leader!) || !stays(replicas[0]!))
  if (led.length > 0) return round('lead', led, (each) => [...staying(each), ...leaving(each)])
  if (!goal.isAgreed) return { kind: 'ask' }

  const votes = (id: number) => seen.voters.some((each) => each.id === id)
  if (goal.controllers.filter(votes).length < goal.voterCount) {
    const id = goal.controllers.find((each) => !votes(each))
    return { kind: 'add-voter', voter: seen.observers.find((each) => each.id === id)! }
  }
  if (moving.length > 0) return round('drop', moving, staying)
  // The active controller goes last, so that there is only one election.
  const [voter] = seen.voters
    .filter(({ id }) => !goal.controllers.includes(id))
    .sort((a, b) => Number(a.id === seen.controllerId) - Number(b.id === seen.controllerId))
  return voter === undefined ? { kind: 'leave' } : { kind: 'remove-voter', voter }
}

const moveOf = ({ topic, partition }: TopicPartition, replicas: readonly number[]): Move => ({
  topic,
  partition,
  replicas,
})

/** Adds replicas so that the brokers get equal shares of the leaderships, and of the replicas. */
function withCopies(
  partitions: readonly SeenPartition[],
  all: readonly SeenPartition[],
  brokers: readonly number[],
): Move[] {
  const loads = new Map(brokers.map((id) => [id, { leads: 0, replicas: 0 }]))
  const count = (id: number, isFirst: boolean) => {
    const load = loads.get(id)!
    load.replicas++
    if (isFirst) load.leads++
  }
  const ownOf = ({ replicas }: SeenPartition) => replicas.filter((id) => loads.has(id))
  for (const each of all) for (const [index, id] of ownOf(each).entries()) count(id, index === 0)
  return partitions.map((each) => {
    const replicas = [...each.replicas]
    for (let index = ownOf(each).length; index < each.copies; index++) {
      const by = index === 0 ? 'leads' : 'replicas'
      const [least] = brokers
        .filter((id) => !replicas.includes(id))
        .sort((a, b) => loads.get(a)![by] - loads.get(b)![by])
      replicas.push(least!)
      count(least!, index === 0)
    }
    return moveOf(each, replicas)
  })
}
