/** The rules for one partition, which every screen shares. */
import type { QuorumOutage } from '../../client/quorum-outage.ts'
import { judgeContact } from '../judgment.ts'
import { type Contact, Tally, Unknown } from '../tally.ts'

export interface Replicas {
  readonly leader: number | null
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** Absent unless the partition is known to be reassigned. */
  readonly reassignment?: { readonly adding: readonly number[] }
}

type Sets = Omit<Replicas, 'leader'>

/** Only then can a partition have any of the states below, so only then are details requested. */
export const lacksReplica = ({ replicas, isr }: Sets): boolean => isr.length < replicas.length

/** A replica that a reassignment is still adding isn't expected to be in sync. */
export const listOutOfSync = ({ replicas, isr, reassignment }: Sets): number[] =>
  replicas.filter((id) => !isr.includes(id) && !reassignment?.adding.includes(id))

export const isUnderReplicated = (partition: Sets): boolean =>
  lacksReplica(partition) && listOutOfSync(partition).length > 0

/** The replicas that a reassignment is still copying. */
export const listCopying = ({ isr, reassignment }: Sets): number[] =>
  reassignment?.adding.filter((id) => !isr.includes(id)) ?? []

/** Replicas that a reassignment adds don't count. */
export const countReplicas = ({ replicas, reassignment }: Sets): number =>
  replicas.length - (reassignment?.adding.length ?? 0)

/** A broker never requires more in-sync replicas than a partition has replicas. */
export const meetsMinIsr = ({ isr, replicas }: Sets, minIsr: number): boolean =>
  isr.length >= Math.min(minIsr, replicas.length)

export const isBelowMinIsr = (partition: Replicas, minIsr = 1): boolean =>
  partition.leader !== null && !meetsMinIsr(partition, minIsr)

export type PartitionState = 'offline' | 'unreachable' | 'underReplicated' | 'healthy'

export interface Signs {
  /** Empty if no broker was asked, so that the metadata alone decides. */
  readonly contacts: ReadonlyMap<number, Contact>
  readonly outage: QuorumOutage | null
  /** The local brokers that are cut off, which the metadata only shows after a while. */
  readonly cutOff: readonly number[]
}

/** Each partition counts for its worst problem. A frozen leader stays in the metadata for a while. */
function classify(
  partition: Replicas,
  { contacts, outage, cutOff }: Signs,
): PartitionState | Unknown {
  if (partition.leader === null) return 'offline'
  const contact = judgeContact(contacts.get(partition.leader) ?? 'answered', outage)
  if (contact === 'unreachable') return 'unreachable'
  if (isUnderReplicated(partition)) return 'underReplicated'
  if (contact instanceof Unknown) return contact
  return partition.isr.some((id) => cutOff.includes(id)) ? new Unknown('failed') : 'healthy'
}

export const tallyPartitions = (
  partitions: readonly Replicas[],
  signs: Signs,
  isComplete = true,
): Tally<PartitionState> =>
  new Tally(
    partitions.map((partition) => classify(partition, signs)),
    { isComplete },
  )
