/**
 * A follower: it fetches from the leader, truncates what the leader does not have, and loads a
 * snapshot when the leader no longer has the records that come next.
 */
import { assert } from '../base/assert.ts'
import { startPreVote } from './elect.ts'
import {
  endOffsetOfEpoch,
  extendView,
  lastEpoch,
  type OffsetAndEpoch,
  resetView,
  truncateView,
} from './log-view.ts'
import type { FetchResponse, RaftRequest, RaftResponse } from './messages.ts'
import {
  answer,
  arm,
  beginEpoch,
  enterRole,
  isAddressedTo,
  mayBeCandidate,
  otherVoters,
  type RaftNode,
  random,
  responseHeader,
  type Step,
} from './node.ts'
import { abandonLeader, waitForElection, waitForTimeSlot } from './unattached.ts'
import { addVoterSets, truncateVoters, voterSetsOf } from './voter-history.ts'
import { isSame, type ReplicaKey } from './voters.ts'

type BeginEpoch = Extract<RaftRequest, { kind: 'begin-epoch' }>
type EndEpoch = Extract<RaftRequest, { kind: 'end-epoch' }>
type Fetch = Extract<RaftRequest, { kind: 'fetch' }>
type FetchSnapshot = Extract<RaftRequest, { kind: 'fetch-snapshot' }>
type SnapshotResponse = Extract<RaftResponse, { kind: 'fetch-snapshot' }>

/** Follows the leader of the node's current epoch. */
export function becomeFollower(step: Step, leaderId: number): void {
  const { node } = step
  assert(leaderId !== node.key.id, 'nobody follows itself')
  assert(node.leaderId === -1 || node.leaderId === leaderId, 'an epoch has one leader')
  node.leaderId = leaderId
  node.abandonedLeaderId = -1
  enterRole(step, 'follower')
  node.following = { pendingFetchId: null, answered: false, hasCaughtUp: false, snapshot: null }
  arm(step, 'fetch', node.timing.fetchTimeoutMs)
  sendFetch(step)
}

export function handleBeginEpochRequest(step: Step, requestId: number, request: BeginEpoch): void {
  const { node } = step
  if (request.epoch < node.epoch) {
    return answer(step, requestId, {
      kind: 'begin-epoch',
      ...responseHeader(node, 'FENCED_LEADER_EPOCH'),
    })
  }
  if (!isAddressedTo(node, request.voter)) {
    return answer(step, requestId, {
      kind: 'begin-epoch',
      ...responseHeader(node, 'INVALID_VOTER_KEY'),
    })
  }
  const { epoch, leaderId } = request
  learnLeader(step, { epoch, leaderId, announced: true })
  answer(step, requestId, { kind: 'begin-epoch', ...responseHeader(node, 'NONE') })
}

/**
 * Handles news of who leads an epoch, and returns true if it was new. `announced` means that the
 * leader itself said so in a BeginQuorumEpoch request. Only that brings back a leader that this
 * node has given up, because any other message may be older than the loss of the leader.
 */
export function learnLeader(
  step: Step,
  { epoch, leaderId, announced }: { epoch: number; leaderId: number; announced: boolean },
): boolean {
  const { node } = step
  if (epoch < node.epoch || leaderId === node.key.id) return false
  if (epoch === node.epoch) {
    if (node.role === 'leader' || node.role === 'resigned') return false
    if (node.role === 'follower' && node.leaderId === leaderId) return false
    if (node.abandonedLeaderId === leaderId && !announced) return false
  } else {
    beginEpoch(node, epoch)
    if (node.role === 'leader') enterRole(step, 'unattached')
  }
  becomeFollower(step, leaderId)
  return true
}

/**
 * The leader resigns. Its preferred successor starts an election at once, the other voters a little
 * later.
 */
export function handleEndEpochRequest(step: Step, requestId: number, request: EndEpoch): void {
  const { node } = step
  if (request.epoch < node.epoch) {
    return answer(step, requestId, {
      kind: 'end-epoch',
      ...responseHeader(node, 'FENCED_LEADER_EPOCH'),
    })
  }
  learnLeader(step, { ...request, announced: false })
  answer(step, requestId, { kind: 'end-epoch', ...responseHeader(node, 'NONE') })
  if (node.role !== 'follower' || node.leaderId !== request.leaderId || !mayBeCandidate(node))
    return
  stopFollowing(step)
  const place = request.successors.findIndex((each) => isSame(each, node.key))
  if (place === 0) return startPreVote(step)
  const { electionBackoffMaxMs } = node.timing
  arm(step, 'election', electionBackoffMaxMs * (Math.max(place, 1) + random(node)))
}

/**
 * The leader's process has ended, so no timeout is needed. The voters start elections one by one.
 * An observer asks for the new leader when the first of them has probably won.
 */
export function handleLeaderExit(step: Step): void {
  const { node } = step
  const isCandidate = mayBeCandidate(node)
  const rivals = otherVoters(node).filter(({ id }) => id !== node.leaderId)
  // The leader was the only voter. An observer goes on trying to reach it.
  if (!isCandidate && rivals.length === 0) return
  stopFollowing(step)
  if (isCandidate) waitForTimeSlot(step, rivals)
  else arm(step, 'retry', node.timing.electionBackoffMaxMs / 2)
}

/** Leaves the leader. The epoch and the vote stay as they are. */
function stopFollowing(step: Step): void {
  enterRole(step, 'unattached')
  abandonLeader(step.node)
}

export function handleFetchTimeout(step: Step): void {
  const { node } = step
  if (mayBeCandidate(node)) return startPreVote(step)
  stopFollowing(step)
  waitForElection(step)
}

/**
 * Sends the next fetch, unless one is in flight. An observer without a leader asks another node for
 * it.
 */
export function sendFetch(step: Step): void {
  const { node } = step
  if (node.role === 'unattached' && !mayBeCandidate(node)) return findLeader(step)
  const { following } = node
  if (following === null || following.pendingFetchId !== null) return
  const request = nextRequest(node)
  following.pendingFetchId = request.id
  step.effects.push({ kind: 'send', to: node.leaderId, request })
}

function findLeader(step: Step): void {
  const { node } = step
  const known = [...new Set([...otherVoters(node).map(({ id }) => id), ...node.bootstrap])]
  const to = known[Math.floor(random(node) * known.length)]
  if (to !== undefined) {
    step.effects.push({ kind: 'send', to, request: { ...fetchOf(node), waitMs: 0 } })
  }
  arm(step, 'retry', node.timing.fetchTimeoutMs / 4)
}

/**
 * A voter that was removed during its absence still counts itself as one, and the voters that it
 * knows may all be gone. Only a node that it doesn't know as a voter can then name the leader.
 */
export function askOutsideVoters(step: Step): void {
  const { node } = step
  // A negative ID stands for an address, which may be that of a voter or of this node.
  const others = node.bootstrap.filter((to) => to >= 0 && !node.voters.some(({ id }) => id === to))
  for (const to of others) {
    step.effects.push({ kind: 'send', to, request: { ...fetchOf(node), waitMs: 0 } })
  }
}

function nextRequest(node: RaftNode): Fetch | FetchSnapshot {
  const snapshot = node.following?.snapshot
  if (snapshot === null || snapshot === undefined) return fetchOf(node)
  const { endOffset, epoch, position } = snapshot
  const { epoch: leaderEpoch } = node
  const replica = chooseFetchKey(node)
  const snapshotId = { endOffset, epoch }
  const id = ++node.lastFetchId
  return { kind: 'fetch-snapshot', id, epoch: leaderEpoch, replica, snapshotId, position }
}

/** A static voter is known by its id alone, so a node that must not count leaves that out. */
const chooseFetchKey = ({ key, isRejoining }: RaftNode): ReplicaKey =>
  isRejoining ? { ...key, id: -1 } : key

function fetchOf(node: RaftNode): Fetch {
  return {
    kind: 'fetch',
    id: ++node.lastFetchId,
    epoch: node.epoch,
    replica: chooseFetchKey(node),
    fetchOffset: node.log.endOffset,
    lastFetchedEpoch: lastEpoch(node.log),
    highWatermark: node.highWatermark,
    waitMs: node.timing.fetchWaitMs,
  }
}

/**
 * Whether this is the response to the fetch in flight. A response to an earlier fetch may arrive
 * after the node has lost its leader and found it again. What it says about the log is outdated.
 */
function accept(step: Step, from: number, request: Fetch | FetchSnapshot): boolean {
  const { node } = step
  const { following } = node
  if (following === null || node.leaderId !== from || request.epoch !== node.epoch) return false
  if (following.pendingFetchId !== request.id) return false
  following.pendingFetchId = null
  return true
}

export function handleFetchResponse(
  step: Step,
  from: number,
  request: Fetch,
  response: FetchResponse,
): void {
  if (!accept(step, from, request)) return
  const { node } = step
  if (response.error !== 'NONE') return arm(step, 'retry', node.timing.retryBackoffMs)
  confirmLeader(step)
  if (response.diverging !== null) {
    const offset = findCommonEnd(node, response.diverging)
    if (offset < node.highWatermark) return void step.effects.push({ kind: 'lost-commits', offset })
    truncateLog(step, offset)
  } else if (response.snapshotId !== null) {
    node.following!.snapshot = { ...response.snapshotId, position: 0 }
  } else {
    const { records } = response
    if (records !== null && records.baseOffset === node.log.endOffset) {
      step.effects.push({ kind: 'append', records })
      extendView(node.log, records.endOffset, records.epochs)
      addVoterSets(node, voterSetsOf(node, records.voterRecords))
    }
    raiseHighWatermark(step, response.highWatermark)
    node.following!.hasCaughtUp ||= hasAllBelow(node, response.highWatermark)
  }
  sendFetch(step)
}

function confirmLeader(step: Step): void {
  step.node.following!.answered = true
  arm(step, 'fetch', step.node.timing.fetchTimeoutMs)
}

const findCommonEnd = ({ log }: RaftNode, diverging: OffsetAndEpoch): bigint =>
  lower(endOffsetOfEpoch(log, diverging.epoch).endOffset, diverging.endOffset)

function truncateLog(step: Step, offset: bigint): void {
  const { node } = step
  if (offset >= node.log.endOffset) return
  step.effects.push({ kind: 'truncate', offset })
  truncateView(node.log, offset)
  truncateVoters(node, offset)
}

function raiseHighWatermark(step: Step, leaderHighWatermark: bigint): void {
  const { node } = step
  const offset = lower(leaderHighWatermark, node.log.endOffset)
  if (offset <= node.highWatermark) return
  node.highWatermark = offset
  step.effects.push({ kind: 'high-watermark', offset })
}

/**
 * Until a new leader has committed a record of its own epoch, its high watermark may be lower than
 * that of the leader before it.
 */
function hasAllBelow({ log, epoch }: RaftNode, leaderHighWatermark: bigint): boolean {
  if (leaderHighWatermark > log.endOffset || lastEpoch(log) !== epoch) return false
  // A snapshot has only committed records.
  if (log.snapshot?.epoch === epoch) return leaderHighWatermark >= log.snapshot.endOffset
  return leaderHighWatermark > log.epochs.at(-1)!.startOffset
}

function lower(one: bigint, other: bigint): bigint {
  if (one < other) return one
  return other
}

export function handleSnapshotResponse(
  step: Step,
  from: number,
  request: FetchSnapshot,
  response: SnapshotResponse,
): void {
  if (!accept(step, from, request)) return
  const { node } = step
  const following = node.following!
  const { snapshot } = following
  if (response.error !== 'NONE' || snapshot === null) {
    // The leader has deleted this snapshot. The next fetch names a newer one.
    following.snapshot = null
    return arm(step, 'retry', node.timing.retryBackoffMs)
  }
  confirmLeader(step)
  const { endOffset, epoch } = snapshot
  const snapshotId = { endOffset, epoch }
  if (response.position === snapshot.position) {
    const { position, bytes } = response
    step.effects.push({ kind: 'write-snapshot', snapshotId, position, bytes })
    snapshot.position += bytes.length
  }
  if (snapshot.position >= response.size) {
    following.snapshot = null
    step.effects.push({ kind: 'install-snapshot', snapshotId })
    resetView(node.log, snapshotId)
    raiseHighWatermark(step, endOffset)
  }
  sendFetch(step)
}

export function handleFetchFailure(step: Step, to: number, request: Fetch | FetchSnapshot): void {
  if (accept(step, to, request)) arm(step, 'retry', step.node.timing.retryBackoffMs)
}
