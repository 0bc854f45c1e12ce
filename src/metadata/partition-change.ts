/**
 * Changes one partition: completes reassignments, updates the eligible leader replicas, and elects
 * a leader (KIP-455, 704, 841, 966). All changes of partitions use this code. So a leader always
 * comes from the in-sync set or from the eligible replicas, unless an unclean election is allowed
 * or both are empty. Then the replicas' logs decide.
 */
import { type BestReplica, findBestReplica, type KnownLog } from './best-replica.ts'
import type { PartitionImage } from './image.ts'
import { type RecordOf, record } from './records.ts'

export const noLeader = -1
const noLeaderChange = -2
const recovering = 1

/**
 * Which replicas may lead. `online`: the current leader, or another replica with all acknowledged
 * records. `preferred`: the first replica, if it has them. `unclean`: if there is none, the best
 * live replica, except those that a reassignment is adding, which may be empty. It waits while
 * another replica is starting. `last-resort`: also those replicas, and without that wait.
 */
export type Election = 'online' | 'preferred' | 'unclean' | 'last-resort'

/** The requested changes. Absent fields stay as they are. */
export interface PartitionTarget {
  readonly isr?: readonly number[]
  readonly replicas?: readonly number[]
  readonly removing?: readonly number[]
  readonly adding?: readonly number[]
  readonly leaderRecoveryState?: number
  readonly directories?: ReadonlyMap<number, string>
  readonly election?: Election
  /** Brokers that may have lost records, and are not eligible as leaders. */
  readonly uncleanShutdown?: readonly number[]
  /** An empty replica. Unless it is the only one, it leads only after an unclean election. */
  readonly empty?: number
}

export interface PartitionRules {
  /** Whether a broker is active and the replica's directory is online. */
  readonly acceptable: (brokerId: number) => boolean
  /** Whether a broker that isn't acceptable yet may be so in a moment. */
  readonly isStarting: (brokerId: number) => boolean
  readonly findLog: (brokerId: number) => KnownLog
  /** Replicas that have left the in-sync set, although no leader has run without them since. */
  readonly stillInSync?: readonly number[] | undefined
  readonly recordVersion: number
  readonly minInSync: number
  readonly elr: boolean
  readonly directories: boolean
  readonly epochBumpOnShrink: boolean
  readonly defaultDirectory: (brokerId: number) => string
}

interface Draft {
  isr: readonly number[]
  replicas: readonly number[]
  removing: readonly number[]
  adding: readonly number[]
  elr: readonly number[]
  lastKnownElr: readonly number[]
  lastInSync: readonly number[] | undefined
}

type ChangeFields = {
  -readonly [K in keyof RecordOf<'partitionChange'>['value']]?: RecordOf<'partitionChange'>['value'][K]
}

/** The record that fulfils the request as far as the rules allow. Null if nothing changes. */
export function partitionChange(
  at: { topicId: string; partitionId: number },
  partition: PartitionImage,
  target: PartitionTarget,
  rules: PartitionRules,
): RecordOf<'partitionChange'> | null {
  const draft = finishReassignment({
    isr: target.isr ?? partition.isr,
    replicas: target.replicas ?? partition.replicas,
    removing: target.removing ?? partition.removingReplicas,
    adding: target.adding ?? partition.addingReplicas,
    elr: partition.elr,
    lastKnownElr: partition.lastKnownElr,
    lastInSync: undefined,
  })
  const empty = draft.replicas.length > 1 ? (target.empty ?? null) : null
  draft.lastKnownElr = draft.lastKnownElr.filter((id) => id !== empty)
  if (rules.elr) {
    const unsafe = [...(target.uncleanShutdown ?? []), ...(empty === null ? [] : [empty])]
    draft.elr = eligible(partition, draft, unsafe, rules.minInSync)
    draft.lastInSync = listLastInSync(partition, draft, rules)
  }
  const change: ChangeFields = {}
  const unclean = elect(partition, draft, target.election ?? 'online', rules, change)
  if (
    change.leader === undefined &&
    !partition.replicas.every((id) => draft.replicas.includes(id))
  ) {
    // The new epoch tells the removed replicas about the change.
    change.leader = partition.leader
  }
  if (unclean || !rules.elr || draft.isr.length >= rules.minInSync) draft.elr = []
  if (!same(draft.elr, partition.elr)) change.eligibleLeaderReplicas = [...draft.elr]
  const mayBeEmpty = draft.isr.length > 0 || rules.elr
  if (change.isr === undefined && mayBeEmpty && !same(draft.isr, partition.isr)) {
    change.isr = [...draft.isr]
  }
  bumpOnShrink(partition, rules, change)
  rememberLastLeader(partition, rules, change)
  rememberLastInSync(partition, draft, rules, change)
  if (empty !== null && (change.lastKnownElr ?? partition.lastKnownElr).includes(empty)) {
    change.lastKnownElr = []
  }
  assign(partition, draft, target.directories, rules, change)
  const { leaderRecoveryState } = target
  if (leaderRecoveryState !== undefined && leaderRecoveryState !== partition.leaderRecoveryState) {
    change.leaderRecoveryState = leaderRecoveryState
  }
  if (Object.keys(change).length === 0) return null
  return record('partitionChange', rules.recordVersion, { ...at, ...change })
}

export function isReassigning({
  addingReplicas,
  removingReplicas,
}: Pick<PartitionImage, 'addingReplicas' | 'removingReplicas'>): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0
}

/**
 * A reassignment is complete when the added replicas are in sync. One that lowers the replication
 * factor waits for all remaining replicas, because the removed ones may be the only copies
 * (KAFKA-19975).
 */
function finishReassignment(draft: Draft): Draft {
  const { adding, removing } = draft
  if (!isReassigning({ addingReplicas: adding, removingReplicas: removing })) return draft
  const isr = draft.isr.filter((id) => !removing.includes(id))
  const replicas = draft.replicas.filter((id) => !removing.includes(id))
  const awaited = adding.length < removing.length ? replicas : adding
  if (replicas.length === 0 || !awaited.every((id) => isr.includes(id))) return draft
  return { ...draft, isr, replicas, adding: [], removing: [] }
}

/**
 * While the in-sync set is below the minimum, a replica that leaves it stays eligible, because
 * nothing can be acknowledged without it (KIP-966).
 */
function eligible(
  partition: PartitionImage,
  { isr, elr, replicas }: Draft,
  uncleanShutdown: readonly number[],
  minInSync: number,
): readonly number[] {
  if (isr.length >= minInSync) return []
  const candidates = new Set([...elr, ...partition.isr])
  // A replica that was removed and comes back is empty.
  return [...candidates]
    .filter((id) => replicas.includes(id) && !isr.includes(id) && !uncleanShutdown.includes(id))
    .sort((a, b) => a - b)
}

/** Unlike the eligible replicas, this set keeps a replica that may have lost records. */
function listLastInSync(
  partition: PartitionImage,
  { isr, replicas }: Draft,
  { stillInSync = [] }: PartitionRules,
): readonly number[] | undefined {
  const { lastInSync = [], elr } = partition
  // Another controller has emptied the in-sync set, and may have dropped eligible replicas since.
  if (partition.isr.length === 0 && partition.lastInSync === undefined) return undefined
  const members = [...lastInSync, ...stillInSync, ...elr, ...partition.isr, ...isr]
  const left = replicas.filter((id) => members.includes(id))
  return left.length === 0 ? undefined : left
}

/** Every change of the in-sync set repeats the field, or else clears it. */
function rememberLastInSync(
  partition: PartitionImage,
  draft: Draft,
  rules: PartitionRules,
  change: ChangeFields,
): void {
  const isr = change.isr ?? (same(draft.replicas, partition.replicas) ? null : draft.isr)
  if (isr === null || !rules.elr || isr.length >= rules.minInSync || draft.replicas.length === 1)
    return
  if (draft.lastInSync !== undefined) change.lastInSync = [...draft.lastInSync]
}

/** Elects a leader. Returns true if it may lack acknowledged records. */
function elect(
  partition: PartitionImage,
  draft: Draft,
  election: Election,
  rules: PartitionRules,
  change: ChangeFields,
): boolean {
  const { leader, unclean, isLossy } = elected(partition, draft, election, rules)
  // Earlier releases could leave a leader that is not in sync. Elect a new one.
  const stays = leader === noLeader || draft.isr.includes(leader)
  if (leader === partition.leader && stays) return false
  change.leader = leader
  if (draft.elr.includes(leader)) {
    draft.isr = [leader]
    draft.elr = draft.elr.filter((id) => id !== leader)
  }
  if (!unclean) return false
  change.isr = [leader]
  draft.lastInSync = isLossy ? [leader] : [...new Set([...(draft.lastInSync ?? []), leader])]
  if (isLossy) change.lossyElection = { leaderEpoch: partition.leaderEpoch + 1, leader }
  if (partition.leaderRecoveryState !== recovering) change.leaderRecoveryState = recovering
  return true
}

function elected(
  partition: PartitionImage,
  { isr, elr, replicas, adding, lastKnownElr, ...draft }: Draft,
  election: Election,
  { acceptable, isStarting, findLog, ...rules }: PartitionRules,
): { leader: number; unclean: boolean; isLossy: boolean } {
  const comparesLogs = () =>
    replicas.length > 1 && replicas.every((id) => findLog(id) !== 'foreign')
  const isDamaged = (id: number) => {
    const log = findLog(id)
    return typeof log === 'string' ? undefined : log.isDamaged
  }
  // Without eligible replicas, the last one stays in the in-sync set, whatever it has lost.
  const needsReport = !rules.elr && partition.leader === noLeader && comparesLogs()
  const valid = (id: number) =>
    (isr.includes(id) || (isr.length === 0 && elr.includes(id))) && acceptable(id)
  const mayLead = (id: number) => valid(id) && (!needsReport || isDamaged(id) === false)
  const clean = (leader: number) => ({ leader, unclean: false, isLossy: false })
  const unclean = ({ id, isLossy }: BestReplica) => ({ leader: id, unclean: true, isLossy })
  const preferred = replicas[0]
  if (election === 'preferred' && preferred !== undefined && mayLead(preferred))
    return clean(preferred)
  if (valid(partition.leader)) return clean(partition.leader)
  const online = replicas.find(mayLead)
  if (online !== undefined) return clean(online)
  const lastLeader = lastKnownElr.length === 1 ? lastKnownElr[0] : undefined
  const lastInSync = rules.elr || partition.isr.length === 0 ? draft.lastInSync : partition.isr
  const contest = { findLog, lastLeader, lastInSync }
  if (rules.elr ? isr.length === 0 && elr.length === 0 : needsReport && isr.every(isDamaged)) {
    const last = lastLeader === undefined ? undefined : { id: lastLeader, isLossy: false }
    const best = comparesLogs() ? findBestReplica({ ...contest, ids: replicas }) : last
    if (best !== undefined && acceptable(best.id)) return unclean(best)
  }
  if (election !== 'unclean' && election !== 'last-resort') return clean(noLeader)
  const isReturning = (id: number) => !acceptable(id) && isStarting(id)
  if (election === 'unclean' && replicas.some(isReturning)) return clean(noLeader)
  const live = replicas.filter(acceptable)
  const settled = live.filter((id) => !adding.includes(id))
  const ids = settled.length === 0 && election === 'last-resort' ? live : settled
  const id = comparesLogs() && ids.length > 1 ? findBestReplica({ ...contest, ids })?.id : ids[0]
  if (id === undefined) return clean(noLeader)
  // Only its report tells whether a replica that was in sync still has all records.
  const isUnreported = lastInSync?.includes(id) && comparesLogs() && findLog(id) === 'awaited'
  if (election === 'unclean' && isUnreported) return clean(noLeader)
  const isComplete = replicas.length === 1 || (lastInSync?.includes(id) && !isDamaged(id))
  return unclean({ id, isLossy: !isComplete })
}

function bumpOnShrink(
  partition: PartitionImage,
  rules: PartitionRules,
  change: ChangeFields,
): void {
  if (!rules.epochBumpOnShrink || change.leader !== undefined) return
  const { isr } = change
  if (isr !== undefined && isr !== null && !partition.isr.every((id) => isr.includes(id))) {
    change.leader = partition.leader
  }
}

/**
 * While no replica is in sync, `lastKnownElr` holds the last leader. If the leader had left before,
 * it holds the last in-sync replica. Apache Kafka stores -1 in that case, and the partition can
 * never have a leader again.
 */
function rememberLastLeader(
  partition: PartitionImage,
  { elr }: PartitionRules,
  change: ChangeFields,
): void {
  if (!elr) {
    if (partition.lastKnownElr.length > 0) change.lastKnownElr = []
    return
  }
  const { lastKnownElr } = partition
  const leader = change.leader ?? noLeaderChange
  const emptied = change.isr !== undefined && change.isr !== null && change.isr.length === 0
  const last =
    partition.leader === noLeader ? (lastKnownElr[0] ?? partition.isr.at(-1)) : partition.leader
  if (emptied && last !== undefined && !same(lastKnownElr, [last])) {
    change.lastKnownElr = [last]
  } else if (
    (leader >= 0 || (partition.leader !== noLeader && leader !== noLeader)) &&
    lastKnownElr.length > 0
  ) {
    change.lastKnownElr = []
  }
}

function assign(
  partition: PartitionImage,
  draft: Draft,
  moved: ReadonlyMap<number, string> | undefined,
  rules: PartitionRules,
  change: ChangeFields,
): void {
  if (rules.directories && draft.replicas.length > 0) {
    const known = (id: number) => partition.directories[partition.replicas.indexOf(id)]
    const directories = draft.replicas.map(
      (id) => moved?.get(id) ?? known(id) ?? rules.defaultDirectory(id),
    )
    if (!same(directories, partition.directories)) change.directories = directories
  }
  if (draft.replicas.length > 0 && !same(draft.replicas, partition.replicas)) {
    change.replicas = [...draft.replicas]
  }
  if (!same(draft.removing, partition.removingReplicas))
    change.removingReplicas = [...draft.removing]
  if (!same(draft.adding, partition.addingReplicas)) change.addingReplicas = [...draft.adding]
}

function same<T>(one: readonly T[], other: readonly T[]): boolean {
  return one.length === other.length && one.every((each, i) => each === other[i])
}
