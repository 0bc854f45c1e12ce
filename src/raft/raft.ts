/**
 * KRaft (KIP-595, 630, 835, 996) as a pure state machine. `step` takes an event and returns
 * effects. The caller completes all writes of a step before it sends any of the step's messages.
 */
import { handleChangeRequest, handleChangeTimeout } from './change-voters.ts'
import {
  handleVoteFailure,
  handleVoteRequest,
  handleVoteResponse,
  hasLostMajority,
  requestMissingVotes,
  startPreVote,
} from './elect.ts'
import {
  askOutsideVoters,
  becomeFollower,
  handleBeginEpochRequest,
  handleEndEpochRequest,
  handleFetchFailure,
  handleFetchResponse,
  handleFetchTimeout,
  handleLeaderExit,
  handleSnapshotResponse,
  learnLeader,
  sendFetch,
} from './follow.ts'
import {
  advanceHighWatermark,
  answerReadyFetches,
  checkQuorum,
  endFetchWait,
  handleBeginEpochResponse,
  handleFetchRequest,
  handleSnapshotRequest,
  handleVotersAppended,
  resign,
  sendBeginEpoch,
  stepDown,
} from './lead.ts'
import { type LogView, raiseViewStart } from './log-view.ts'
import type {
  QuorumState,
  RaftEffect,
  RaftEvent,
  RaftRequest,
  RaftResponse,
  Timer,
} from './messages.ts'
import {
  arm,
  enterRole,
  mayBeCandidate,
  otherVoters,
  quorumStateOf,
  type RaftNode,
  type Role,
  type Step,
  type Timing,
} from './node.ts'
import { becomeUnattached, waitForElection, waitForTimeSlot } from './unattached.ts'
import { currentVoters, replaceVoters } from './voter-history.ts'
import type { ReplicaKey, VoterSet } from './voters.ts'

export function newNode(options: {
  key: ReplicaKey
  /** From the configuration, the snapshot and the log, in this order. */
  voterSets: readonly VoterSet[]
  bootstrap?: readonly number[]
  timing: Timing
  log: LogView
  /** The last state that was written; null on the first start. */
  state: QuorumState | null
  /** An offset that is known to be committed, at least the end of the snapshot. */
  highWatermark: bigint
  seed: number
}): RaftNode {
  const { state, voterSets, bootstrap = [], ...given } = options
  return {
    ...given,
    bootstrap,
    isRejoining: false,
    voterSets: [...voterSets],
    voters: currentVoters({ voterSets: [...voterSets] }).voters,
    role: 'unattached',
    epoch: state?.leaderEpoch ?? 0,
    leaderId: state?.leaderId ?? -1,
    abandonedLeaderId: -1,
    votedFor: state?.leaderId === options.key.id ? options.key : (state?.votedFor ?? null),
    votes: new Map(),
    unreachable: new Set(),
    lastFetchId: 0,
    leading: null,
    following: null,
  }
}

export function step(node: RaftNode, event: RaftEvent, now: number): RaftEffect[] {
  const step: Step = { node, now, effects: [] }
  const { epoch, leaderId, votedFor } = node
  handleEvent(step, event)
  const changed = node.epoch !== epoch || node.leaderId !== leaderId || node.votedFor !== votedFor
  // Goes first: the vote and the epoch must be on disk before any message relies on them.
  // A rejoining node promises nothing, and a state that it wrote would hide that it lost one.
  const isDue = !node.isRejoining && (changed || event.kind === 'rejoined')
  if (isDue) step.effects.unshift({ kind: 'persist', state: quorumStateOf(node) })
  // After a start the caller does not know the leader yet, even if the node does.
  const known = event.kind !== 'started' && node.leaderId === leaderId && node.epoch === epoch
  if (!known) {
    step.effects.push({ kind: 'leader', leaderId: node.leaderId, epoch: node.epoch })
  }
  return step.effects
}

function handleEvent(step: Step, event: RaftEvent): void {
  const { node } = step
  switch (event.kind) {
    case 'started':
      return handleStart(step)
    case 'timeout':
      return handleTimeout(step, event.timer)
    case 'request':
      return handleRequest(step, event.requestId, event.request)
    case 'response':
      return handleResponse(step, event.from, event.request, event.response)
    case 'request-failed':
      return handleFailure(step, event.to, event.request)
    case 'peer-disconnected':
      if (node.role === 'leader') node.unreachable.add(event.id)
      return node.role === 'follower' && node.leaderId === event.id
        ? handleLeaderExit(step)
        : undefined
    case 'appended':
      // Also applies after this node has lost the leadership: the batch is in the log.
      node.log.endOffset = event.endOffset
      return node.role === 'leader' ? answerReadyFetches(step) : undefined
    case 'flushed':
      if (node.leading === null || event.endOffset <= node.leading.flushedOffset) return
      node.leading.flushedOffset = event.endOffset
      return advanceHighWatermark(step)
    case 'snapshot-taken':
      return raiseViewStart(node.log, event.startOffset, event.snapshotId)
    case 'snapshot-installed':
      return replaceVoters(node, event.voterSet)
    case 'change-voters':
      return handleChangeRequest(step, event)
    case 'voters-appended':
      return handleVotersAppended(step, event)
    case 'rejoined':
      node.isRejoining = false
      return node.role === 'unattached' ? waitForElection(step) : undefined
    case 'resign':
      return node.role === 'leader' ? resign(step) : undefined
  }
}

function handleStart(step: Step): void {
  const { node } = step
  // A restarted leader may have lost records that it had sent, so it does not lead this epoch
  // again.
  const { leaderId } = node
  node.leaderId = -1
  if (leaderId >= 0 && leaderId !== node.key.id) return becomeFollower(step, leaderId)
  enterRole(step, 'unattached')
  if (!mayBeCandidate(node)) return arm(step, 'retry', 0)
  // A single voter needs no election timeout. The others do not wait for it either: a pre-vote does
  // not disturb a live leader.
  const rivals = otherVoters(node)
  if (rivals.length === 0) startPreVote(step)
  else waitForTimeSlot(step, rivals)
}

/**
 * The timers of each role. A timeout may arrive after the role that set the timer has ended; it is
 * ignored then.
 */
const timersOf: { readonly [role in Role]: readonly Timer[] } = {
  unattached: ['election', 'retry'],
  prospective: ['election', 'retry'],
  candidate: ['election', 'retry'],
  leader: ['check-quorum', 'begin-epoch', 'fetch-wait', 'change'],
  follower: ['fetch', 'retry'],
  resigned: ['election'],
}

function handleTimeout(step: Step, timer: Timer): void {
  if (!timersOf[step.node.role].includes(timer)) return
  switch (timer) {
    case 'election':
      return handleElectionTimeout(step)
    case 'fetch':
      return handleFetchTimeout(step)
    case 'retry':
      return step.node.role === 'prospective' || step.node.role === 'candidate'
        ? requestMissingVotes(step)
        : sendFetch(step)
    case 'check-quorum':
      return checkQuorum(step)
    case 'begin-epoch':
      return sendBeginEpoch(step)
    case 'fetch-wait':
      return endFetchWait(step)
    case 'change':
      return handleChangeTimeout(step)
  }
}

/** No majority in time: start again with a pre-vote. */
function handleElectionTimeout(step: Step): void {
  const { node } = step
  if (node.role === 'resigned') return becomeUnattached(step, node.epoch + 1)
  if (hasLostMajority(node)) askOutsideVoters(step)
  // If the other voters still follow the leader that this node gave up, the leader may be alive.
  // Try it again.
  if (node.role === 'prospective' && node.abandonedLeaderId >= 0) {
    return becomeFollower(step, node.abandonedLeaderId)
  }
  startPreVote(step)
}

function handleRequest(step: Step, requestId: number, request: RaftRequest): void {
  switch (request.kind) {
    case 'vote':
      if (request.epoch > step.node.epoch && step.node.role === 'leader')
        stepDown(step, request.epoch)
      return handleVoteRequest(step, requestId, request)
    case 'begin-epoch':
      if (request.epoch > step.node.epoch && step.node.role === 'leader')
        stepDown(step, request.epoch)
      return handleBeginEpochRequest(step, requestId, request)
    case 'end-epoch':
      if (request.epoch > step.node.epoch && step.node.role === 'leader')
        stepDown(step, request.epoch)
      return handleEndEpochRequest(step, requestId, request)
    case 'fetch':
      return handleFetchRequest(step, requestId, request)
    case 'fetch-snapshot':
      return handleSnapshotRequest(step, requestId, request)
  }
}

function handleResponse(
  step: Step,
  from: number,
  request: RaftRequest,
  response: RaftResponse,
): void {
  const { node } = step
  if (response.epoch > node.epoch) {
    if (node.role === 'leader') stepDown(step, response.epoch)
    else if (response.leaderId < 0) becomeUnattached(step, response.epoch)
  }
  // Ignore responses from an older epoch. A response that names a new leader counts for that alone.
  if (response.epoch < node.epoch) return handleFailure(step, from, request)
  const { epoch, leaderId } = response
  if (leaderId >= 0 && learnLeader(step, { epoch, leaderId, announced: false })) return
  switch (response.kind) {
    case 'vote':
      return request.kind === 'vote' ? handleVoteResponse(step, from, request, response) : undefined
    case 'begin-epoch':
      return request.epoch === node.epoch ? handleBeginEpochResponse(step, from) : undefined
    case 'end-epoch':
      return
    case 'fetch':
      return request.kind === 'fetch'
        ? handleFetchResponse(step, from, request, response)
        : undefined
    case 'fetch-snapshot':
      return request.kind === 'fetch-snapshot'
        ? handleSnapshotResponse(step, from, request, response)
        : undefined
  }
}

function handleFailure(step: Step, to: number, request: RaftRequest): void {
  switch (request.kind) {
    case 'vote':
      return handleVoteFailure(step, request)
    case 'fetch':
    case 'fetch-snapshot':
      return handleFetchFailure(step, to, request)
    case 'begin-epoch':
    case 'end-epoch':
      return
  }
}
