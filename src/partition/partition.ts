/**
 * One replica of a partition, as its broker sees it: its role, the in-sync replicas, the high
 * watermark.
 *
 *              lead                    follow
 *   offline ─────────▶ leading ◀─────────────▶ following
 *      ▲                  │                       │
 *      └──────────────────┴───────── resign ──────┘
 *
 * Invariant: the high watermark goes back only when a follower truncates its log, or when a
 * rollback replaces the logs of all replicas. A leader moves it only to an offset that every
 * in-sync replica has.
 *
 * Sources: KIP-101 and KIP-279 (leader epochs), KIP-497 (the controller changes the in-sync
 * replicas).
 */
import { assert } from '../base/assert.ts'
import { expandInSync, isJoining, outOfSync } from './in-sync.ts'
import { type Follower, never, type Partition, type Role } from './partition-state.ts'

/** The partition in the metadata. */
export interface Assignment {
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly replicas: readonly number[]
  readonly inSync: readonly number[]
  readonly minInSync: number
  readonly lagTimeMaxMs: number
}

export interface FollowerFetch {
  readonly replicaId: number
  readonly brokerEpoch: bigint
  readonly fetchOffset: bigint
  readonly logStartOffset: bigint
}

export type PartitionEvent =
  | { kind: 'assigned'; assignment: Assignment; logEndOffset: bigint }
  | { kind: 'configured'; minInSync: number }
  | { kind: 'appended'; logEndOffset: bigint }
  | { kind: 'truncated'; logEndOffset: bigint }
  /** Damage or a missed rollback has cut the log. The next event assigns the replica's role. */
  | { kind: 'repaired'; logEndOffset: bigint }
  /**
   * A rollback is about to replace the log. Records that wait for replicas count as replicated:
   * otherwise their producers would send them again, into the new log.
   */
  | { kind: 'rolling-back' }
  /** The log is that of a checkpoint. The next event assigns the new leader epoch. */
  | { kind: 'rolled-back'; logEndOffset: bigint }
  | { kind: 'fetched'; by: FollowerFetch; eligible: boolean }
  /**
   * At the time of this event, a follower that has had everything since its last `fetched` repeated
   * that fetch. Records may have been appended after it.
   */
  | { kind: 'fetched-again'; replicaId: number }
  /** A broker joined, left, or is about to shut down. */
  | { kind: 'brokers-changed'; isEligible: (brokerId: number, brokerEpoch: bigint) => boolean }
  /** The high watermark in the leader's response to a fetch. */
  | { kind: 'leader-watermark'; highWatermark: bigint }
  | { kind: 'check-in-sync' }
  | { kind: 'proposal-refused'; partitionEpoch: number }

export type PartitionEffect =
  | { kind: 'began-leading'; leaderEpoch: number }
  | { kind: 'began-following'; leaderId: number; leaderEpoch: number }
  | { kind: 'resigned' }
  | { kind: 'high-watermark'; offset: bigint }
  | {
      kind: 'propose'
      inSync: readonly number[]
      /**
       * The broker epoch of each member when it had caught up (KIP-903). If a member has restarted
       * since, the controller refuses the proposal. −1 for the leader, and for a member that has
       * not fetched from this leader yet.
       */
      brokerEpochs: readonly bigint[]
      partitionEpoch: number
      leaderEpoch: number
    }

const moves = {
  offline: ['leading', 'following'],
  leading: ['following', 'offline', 'leading'],
  following: ['leading', 'offline', 'following'],
} as const satisfies Record<Role, readonly Role[]>

export function newPartition(
  brokerId: number,
  { logEndOffset, highWatermark }: { logEndOffset: bigint; highWatermark: bigint },
): Partition {
  return {
    brokerId,
    role: 'offline',
    leaderId: -1,
    leaderEpoch: -1,
    partitionEpoch: -1,
    replicas: [],
    inSync: [],
    proposed: null,
    minInSync: 1,
    lagTimeMaxMs: 0,
    followers: new Map(),
    logEndOffset,
    epochStartOffset: logEndOffset,
    highWatermark,
  }
}

export function step(partition: Partition, event: PartitionEvent, now: number): PartitionEffect[] {
  switch (event.kind) {
    case 'assigned':
      return handleAssignment(partition, event, now)
    case 'configured':
      partition.minInSync = event.minInSync
      return advanceHighWatermark(partition, now)
    case 'appended':
      partition.logEndOffset = event.logEndOffset
      return advanceHighWatermark(partition, now)
    case 'truncated':
    case 'repaired':
      assert(event.kind === 'repaired' || partition.role !== 'leading', 'a leader never truncates')
      partition.logEndOffset = event.logEndOffset
      // The log is shorter than the high watermark only after an unclean leader election.
      if (partition.highWatermark > event.logEndOffset) partition.highWatermark = event.logEndOffset
      return []
    case 'rolling-back':
      partition.highWatermark = partition.logEndOffset
      return []
    case 'rolled-back':
      partition.logEndOffset = event.logEndOffset
      // Every replica that may be in sync has these records, because the checkpoint waited for
      // them.
      partition.highWatermark = event.logEndOffset
      return []
    case 'fetched':
      return partition.role === 'leading' ? handleFetch(partition, event, now) : []
    case 'fetched-again':
      return handleSameFetch(partition, event.replicaId, now)
    case 'brokers-changed':
      for (const [id, follower] of partition.followers) {
        follower.isEligible = event.isEligible(id, follower.brokerEpoch)
      }
      return advanceHighWatermark(partition, now)
    case 'leader-watermark':
      return partition.role === 'following'
        ? followHighWatermark(partition, event.highWatermark)
        : []
    case 'check-in-sync':
      return partition.role === 'leading' ? checkInSync(partition, now) : []
    case 'proposal-refused':
      return handleRefusal(partition, event.partitionEpoch, now)
  }
}

function handleAssignment(
  partition: Partition,
  { assignment, logEndOffset }: { assignment: Assignment; logEndOffset: bigint },
  now: number,
): PartitionEffect[] {
  if (assignment.partitionEpoch <= partition.partitionEpoch) return []
  const newEpoch = assignment.leaderEpoch > partition.leaderEpoch
  partition.partitionEpoch = assignment.partitionEpoch
  partition.leaderEpoch = assignment.leaderEpoch
  partition.leaderId = assignment.leaderId
  partition.replicas = assignment.replicas
  for (const [id, follower] of partition.followers) {
    // A follower that was removed has to catch up again before the high watermark waits for it.
    if (partition.inSync.includes(id) && !assignment.inSync.includes(id))
      follower.caughtUpAt = never
  }
  partition.inSync = assignment.inSync
  partition.minInSync = assignment.minInSync
  partition.lagTimeMaxMs = assignment.lagTimeMaxMs
  partition.proposed = null
  partition.logEndOffset = logEndOffset
  if (assignment.leaderId === partition.brokerId) return becomeLeader(partition, newEpoch, now)
  partition.followers.clear()
  if (assignment.leaderId < 0 || !assignment.replicas.includes(partition.brokerId)) {
    const changed = partition.role !== 'offline'
    if (changed) enterRole(partition, 'offline')
    return changed ? [{ kind: 'resigned' }] : []
  }
  const changed = newEpoch || partition.role !== 'following'
  enterRole(partition, 'following')
  const { leaderId, leaderEpoch } = assignment
  return changed ? [{ kind: 'began-following', leaderId, leaderEpoch }] : []
}

function becomeLeader(partition: Partition, newEpoch: boolean, now: number): PartitionEffect[] {
  const began = newEpoch || partition.role !== 'leading'
  enterRole(partition, 'leading')
  if (began) {
    partition.epochStartOffset = partition.logEndOffset
    partition.followers.clear()
  }
  const others = partition.replicas.filter((id) => id !== partition.brokerId)
  for (const id of partition.followers.keys()) {
    if (!others.includes(id)) partition.followers.delete(id)
  }
  for (const id of others) {
    // In-sync followers count as caught up at first: they have had no time to fetch from a new
    // leader.
    const caughtUpAt = partition.inSync.includes(id) ? now : never
    if (!partition.followers.has(id)) partition.followers.set(id, unknownFollower(caughtUpAt))
  }
  const effects: PartitionEffect[] = began
    ? [{ kind: 'began-leading', leaderEpoch: partition.leaderEpoch }]
    : []
  return [...effects, ...advanceHighWatermark(partition, now)]
}

const unknownFollower = (caughtUpAt: number): Follower => ({
  logEndOffset: -1n,
  logStartOffset: -1n,
  caughtUpAt,
  lastFetchLeaderEnd: -1n,
  lastFetchAt: 0,
  brokerEpoch: -1n,
  isEligible: false,
})

function handleFetch(
  partition: Partition,
  { by, eligible }: { by: FollowerFetch; eligible: boolean },
  now: number,
): PartitionEffect[] {
  const follower = partition.followers.get(by.replicaId)
  if (follower === undefined) return []
  if (by.brokerEpoch >= 0n && follower.brokerEpoch >= 0n) {
    // Ignore a fetch from before the follower's restart. The follower may have lost records since.
    if (by.brokerEpoch < follower.brokerEpoch) return []
    if (by.brokerEpoch > follower.brokerEpoch) follower.caughtUpAt = never
  }
  if (by.fetchOffset >= partition.logEndOffset) follower.caughtUpAt = now
  else if (by.fetchOffset >= follower.lastFetchLeaderEnd && follower.lastFetchAt > 0) {
    follower.caughtUpAt = Math.max(follower.caughtUpAt, follower.lastFetchAt)
  }
  follower.logEndOffset = by.fetchOffset
  follower.logStartOffset = by.logStartOffset
  follower.brokerEpoch = by.brokerEpoch
  follower.isEligible = eligible
  follower.lastFetchLeaderEnd = partition.logEndOffset
  follower.lastFetchAt = now
  const effects = eligible ? propose(partition, expandInSync(partition, by.replicaId)) : []
  return [...effects, ...advanceHighWatermark(partition, now)]
}

function handleSameFetch(partition: Partition, replicaId: number, now: number): PartitionEffect[] {
  const follower = partition.followers.get(replicaId)
  // A follower that was removed from the in-sync replicas has to catch up again.
  if (follower === undefined || follower.caughtUpAt === never) return []
  if (follower.logEndOffset < follower.lastFetchLeaderEnd) return []
  follower.caughtUpAt = Math.max(follower.caughtUpAt, now)
  follower.lastFetchAt = Math.max(follower.lastFetchAt, now)
  return []
}

function followHighWatermark(partition: Partition, leaderWatermark: bigint): PartitionEffect[] {
  const offset = leaderWatermark < partition.logEndOffset ? leaderWatermark : partition.logEndOffset
  if (offset <= partition.highWatermark) return []
  partition.highWatermark = offset
  return [{ kind: 'high-watermark', offset }]
}

function checkInSync(partition: Partition, now: number): PartitionEffect[] {
  const behind = outOfSync(partition, now)
  const rest = partition.inSync.filter((id) => !behind.includes(id))
  const effects = behind.length === 0 ? [] : propose(partition, rest)
  // The high watermark may have waited for a follower that has now taken too long to join.
  return [...effects, ...advanceHighWatermark(partition, now)]
}

function propose(partition: Partition, inSync: readonly number[] | null): PartitionEffect[] {
  // One proposal at a time: the next one must name the partition epoch that results from this one.
  if (inSync === null || partition.proposed !== null) return []
  partition.proposed = inSync
  const { partitionEpoch, leaderEpoch, followers } = partition
  const brokerEpochs = inSync.map((id) => followers.get(id)?.brokerEpoch ?? -1n)
  return [{ kind: 'propose', inSync, brokerEpochs, partitionEpoch, leaderEpoch }]
}

/**
 * Handles a refused proposal. An accepted one takes effect with the next assignment; until then the
 * high watermark waits for the proposed replicas.
 */
function handleRefusal(
  partition: Partition,
  partitionEpoch: number,
  now: number,
): PartitionEffect[] {
  // Ignore the refusal of an earlier proposal: newer metadata have arrived since.
  if (partition.partitionEpoch !== partitionEpoch) return []
  partition.proposed = null
  return advanceHighWatermark(partition, now)
}

/**
 * Advances a leader's high watermark to the offset that all replicas have that are in sync,
 * proposed, or about to join.
 */
function advanceHighWatermark(partition: Partition, now: number): PartitionEffect[] {
  if (partition.role !== 'leading') return []
  // With too few replicas in sync the high watermark stays: the controller might elect an eligible
  // leader replica that lacks the newest records (KIP-966).
  if (partition.inSync.length < partition.minInSync) return []
  const ids = new Set([...partition.inSync, ...(partition.proposed ?? [])])
  for (const id of partition.followers.keys()) if (isJoining(partition, id, now)) ids.add(id)
  const ends = [partition.logEndOffset]
  for (const id of ids) {
    if (id !== partition.brokerId) ends.push(partition.followers.get(id)?.logEndOffset ?? -1n)
  }
  const offset = highWatermarkOf(partition.highWatermark, ends)
  if (offset === partition.highWatermark) return []
  partition.highWatermark = offset
  return [{ kind: 'high-watermark', offset }]
}

function enterRole(partition: Partition, role: Role): void {
  const allowed: readonly Role[] = moves[partition.role]
  assert(allowed.includes(role), `a partition cannot go from ${partition.role} to ${role}`)
  partition.role = role
}

/** `min.insync.replicas`, but never more than there are replicas, as in Kafka 4.3 with KIP-966. */
export function minInSync(configured: number, replicas: number): number {
  return Math.min(configured, replicas)
}

/** The offset up to which every in-sync replica has the log. It never goes back. */
export function highWatermarkOf(current: bigint, logEndOffsets: Iterable<bigint>): bigint {
  let lowest: bigint | null = null
  for (const end of logEndOffsets) {
    if (lowest === null || end < lowest) lowest = end
  }
  return lowest === null || lowest < current ? current : lowest
}

/**
 * The lowest log start offset of all live replicas (KIP-107). A replica on a broker that is down
 * does not count: it learns the leader's log start offset when it returns.
 */
export function lowWatermarkOf(
  { followers }: Pick<Partition, 'followers'>,
  logStartOffset: bigint,
  isAlive: (replicaId: number) => boolean,
): bigint {
  let lowest = logStartOffset
  for (const [id, follower] of followers) {
    if (follower.logStartOffset < lowest && isAlive(id)) lowest = follower.logStartOffset
  }
  return lowest
}
