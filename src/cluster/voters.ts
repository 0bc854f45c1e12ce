/**
 * Decides which brokers of a local cluster vote in its metadata quorum. Every broker is a
 * controller and can vote. The number of voters is odd: one of one or two brokers, three of three
 * or four, five of more. An even number would survive no more failures than the odd number below
 * it.
 */
import { socketVoterEndpoint } from '../broker/quorum/node-addresses.ts'

/** The number of voters in a cluster of this size. */
export function votersWanted(brokers: number): number {
  return brokers >= 5 ? 5 : brokers >= 3 ? 3 : 1
}

/**
 * The address of a local broker among the voters. Its unix socket is not an address that Kafka
 * could read.
 */
export const voterListeners = (id: number) => [socketVoterEndpoint(id)]

export interface Electorate {
  /** The current voters. */
  readonly voters: readonly number[]
  /** The connected brokers that can vote, including current voters. */
  readonly able: readonly number[]
  /** The voters that are starting, or that aren't in this home. Nothing shows that they're absent. */
  readonly unknown?: readonly number[]
  readonly leaderId: number
  /** A broker that is removed for good. */
  readonly leaving?: number | undefined
  /** Whether an earlier change may have stopped between two steps. */
  readonly isUnfinished?: boolean
}

export interface VoterStep {
  readonly kind: 'add' | 'remove'
  readonly id: number
}

/**
 * Changes one voter at a time. A step only commits with a majority of the voters that it leaves, so
 * the result is null unless that majority is connected before the first step and after each one.
 *
 * New voters come first and absent spare voters next, because both strengthen the majority. The
 * leaving voter follows, and then the other spare ones.
 */
export function voterSteps(electorate: Electorate): VoterStep[] | null {
  const { voters, able, unknown = [], leaderId, leaving, isUnfinished = false } = electorate
  const isPresent = (id: number) => able.includes(id) || unknown.includes(id)
  const staying = voters.filter((id) => id !== leaving)
  const free = able.filter((id) => id !== leaving && !voters.includes(id)).sort((a, b) => a - b)
  const wanted = votersWanted(staying.length + free.length)
  const coming = free.slice(0, Math.max(wanted - staying.length, 0))
  const count = staying.length + coming.length
  const leavers = voters.filter((id) => id === leaving)
  // Unless a voter leaves, a quorum keeps the size that it was started with. Only the even number
  // that an interrupted change has left is rounded down.
  const isHalfway = (leaving !== undefined || isUnfinished) && count % 2 === 0
  const spareCount = leavers.length > 0 ? Math.max(count - wanted, 0) : Number(isHalfway)
  // Absent voters lose their votes first, and the leader last, because that forces an election.
  const rank = (id: number) =>
    able.includes(id) ? 2 + Number(id === leaderId) : Number(isPresent(id))
  const spares = staying.toSorted((a, b) => rank(a) - rank(b) || b - a).slice(0, spareCount)
  const going = [...spares.filter((id) => !isPresent(id)), ...leavers, ...spares.filter(isPresent)]

  const hasMajority = (ids: readonly number[]) => 2 * ids.filter(isPresent).length > ids.length
  const listLeft = (index: number) =>
    [...voters, ...coming].filter((id) => !going.slice(0, index + 1).includes(id))
  if (!hasMajority(voters) || !going.every((_, index) => hasMajority(listLeft(index)))) return null
  return [
    ...coming.map((id) => ({ kind: 'add', id }) as const),
    ...going.map((id) => ({ kind: 'remove', id }) as const),
  ]
}
