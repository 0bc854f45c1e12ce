/**
 * The state of one node of the metadata quorum, and its roles (KIP-595, pre-vote of KIP-996).
 *
 *                    ┌──────────────┐ no majority in time
 *                    ▼              │
 *   unattached ─▶ prospective ─▶ candidate ─▶ leader ─▶ resigned
 *      ▲  │          ▲   │          │           │          │
 *      │  └─▶ follower ◀─┴──────────┘           │          │
 *      └──────────┴──── a newer epoch ──────────┴──────────┘
 *
 * An observer does not vote. It is unattached or a follower. A leader that was removed from the
 * voters leads until its removal is committed.
 *
 * Invariants: the epoch never goes back; a node votes at most once in an epoch; the high watermark
 * never goes back.
 */
import { assert } from '../base/assert.ts'
import type { LogView } from './log-view.ts'
import type { ErrorCode, QuorumState, RaftEffect, RaftResponse, Timer } from './messages.ts'
import { isSame, isVoter, type ReplicaKey, type Voter, type VoterSet } from './voters.ts'

export type Role = 'unattached' | 'prospective' | 'candidate' | 'leader' | 'follower' | 'resigned'

const moves = {
  unattached: ['unattached', 'prospective', 'follower'],
  prospective: ['prospective', 'candidate', 'follower', 'unattached'],
  candidate: ['leader', 'prospective', 'follower', 'unattached'],
  leader: ['resigned', 'unattached'],
  follower: ['follower', 'prospective', 'unattached'],
  resigned: ['unattached', 'follower'],
} as const satisfies Record<Role, readonly Role[]>

/** Named after the settings `controller.quorum.*`. */
export interface Timing {
  readonly electionTimeoutMs: number
  readonly electionBackoffMaxMs: number
  readonly fetchTimeoutMs: number
  readonly retryBackoffMs: number
  /** How long a leader holds a fetch for which it has nothing new. */
  readonly fetchWaitMs: number
}

/** What a leader knows of another replica. */
export interface Replica {
  readonly key: ReplicaKey
  endOffset: bigint
  lastFetchAt: number
  caughtUpAt: number
  /** The leader's end offset when it received that fetch. */
  leaderEndAtFetch: bigint
}

export interface WaitingFetch {
  readonly requestId: number
  readonly replica: ReplicaKey
  readonly fetchOffset: bigint
  readonly highWatermark: bigint
  readonly until: number
}

export interface Leading {
  /** Where this epoch began. The high watermark may move only past this offset (Raft §5.4.2). */
  readonly epochStartOffset: bigint
  readonly since: number
  flushedOffset: bigint
  readonly replicas: Map<number, Replica>
  /** Voters that have not acknowledged this leader yet. */
  readonly unacknowledged: Set<number>
  waitingFetches: WaitingFetch[]
  /**
   * The change of voters in progress. `offset` is null until the change is in the log. `requestId`
   * is null when no request waits for it.
   */
  change: { requestId: number | null; offset: bigint | null } | null
}

export interface Following {
  /** The one fetch in flight. The node ignores any other response. */
  pendingFetchId: number | null
  /** Whether the leader has answered in this epoch. If so, this node refuses pre-votes. */
  answered: boolean
  /** Whether this node has had everything that the leader had committed. */
  hasCaughtUp: boolean
  snapshot: { readonly endOffset: bigint; readonly epoch: number; position: number } | null
}

export interface RaftNode {
  readonly key: ReplicaKey
  readonly timing: Timing
  /** The voters of the last entry of `voterSets`. */
  voters: readonly Voter[]
  voterSets: VoterSet[]
  /** Nodes to ask for the leader if this node doesn't know the voters, or can't reach them. */
  readonly bootstrap: readonly number[]
  role: Role
  epoch: number
  /** −1: unknown. */
  leaderId: number
  /**
   * The leader of this epoch that this node has given up, or −1. The node follows it again only
   * after a BeginQuorumEpoch request from it.
   */
  abandonedLeaderId: number
  votedFor: ReplicaKey | null
  log: LogView
  /** −1: unknown. */
  highWatermark: bigint
  /** The votes or pre-votes received so far: true if granted, false if refused. */
  votes: Map<number, boolean>
  /**
   * Voters that a candidate could not reach. On a leader: nodes that disconnected and have not
   * fetched since.
   */
  unreachable: Set<number>
  leading: Leading | null
  following: Following | null
  /**
   * This node has lost votes or records that others may rely on. Like a node with a new disk, it
   * only observes: it neither votes nor stands, and its fetches don't count towards a majority.
   */
  isRejoining: boolean
  /** The id of the last fetch that this node sent. */
  lastFetchId: number
  /** The state of the random number generator, so that a run can be repeated. */
  seed: number
}

/** The context of one call of `step`: the node, the time, and the effects so far. */
export interface Step {
  readonly node: RaftNode
  readonly now: number
  readonly effects: RaftEffect[]
}

export function enterRole(step: Step, role: Role): void {
  const { node } = step
  const allowed: readonly Role[] = moves[node.role]
  assert(allowed.includes(role), `a node cannot go from ${node.role} to ${role}`)
  node.role = role
  node.leading = null
  node.following = null
  node.votes = new Map()
  node.unreachable = new Set()
  for (const timer of timers) step.effects.push({ kind: 'disarm', timer })
}

const timers = [
  'election',
  'fetch',
  'retry',
  'check-quorum',
  'begin-epoch',
  'fetch-wait',
  'change',
] as const

export function arm(step: Step, timer: Timer, delayMs: number): void {
  step.effects.push({ kind: 'arm', timer, at: step.now + delayMs })
}

/** A random number from 0 up to, but not including, 1 (xorshift32). */
export function random(node: RaftNode): number {
  let x = node.seed | 0 || 0x9e3779b9
  x ^= x << 13
  x ^= x >>> 17
  x ^= x << 5
  node.seed = x
  return (x >>> 0) / 0x100000000
}

/**
 * What the quorum-state file holds. As in Kafka, a leader's vote for itself is not written. A
 * resigned leader is still written as the leader: Apache Kafka would otherwise read its vote as
 * that of a candidate, and refuse to start when another node names it as the leader of that epoch.
 */
export function quorumStateOf({ key, leaderId, epoch, votedFor, role }: RaftNode): QuorumState {
  const hasLed = leaderId === key.id || role === 'resigned'
  return {
    leaderId: hasLed ? key.id : leaderId,
    leaderEpoch: epoch,
    votedFor: hasLed ? null : votedFor,
  }
}

export function beginEpoch(node: RaftNode, epoch: number): void {
  assert(epoch > node.epoch, 'an epoch never goes back')
  node.epoch = epoch
  node.leaderId = -1
  node.abandonedLeaderId = -1
  node.votedFor = null
}

/**
 * Whether this node may start an election. Voters may, and so may a leader that has removed itself,
 * until it knows that its removal is committed: it may be the only node that has this record, and
 * then no voter with a shorter log can win. It does not count its own vote (Raft thesis, §4.2.2).
 */
export function mayBeCandidate({ key, voterSets, highWatermark, isRejoining }: RaftNode): boolean {
  if (isRejoining) return false
  const current = voterSets.at(-1)!
  if (isVoter(current.voters, key)) return true
  const before = voterSets.at(-2)
  return current.offset >= highWatermark && before !== undefined && isVoter(before.voters, key)
}

export function otherVoters(node: RaftNode): readonly Voter[] {
  return node.voters.filter(({ id }) => id !== node.key.id)
}

/**
 * Whether a request means this node. A request without a directory id means any node with the id.
 */
export function isAddressedTo({ key: own }: RaftNode, key: ReplicaKey): boolean {
  return key.id < 0 || isSame(key, own)
}

/** The fields that every response has. */
export function responseHeader(node: RaftNode, error: ErrorCode) {
  return { error, epoch: node.epoch, leaderId: node.leaderId }
}

export function answer(step: Step, requestId: number, response: RaftResponse): void {
  step.effects.push({ kind: 'answer', requestId, response })
}
