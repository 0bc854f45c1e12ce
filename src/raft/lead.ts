/**
 * A leader: it announces itself to the voters, answers fetches, advances the high watermark, and
 * resigns when a majority stops fetching.
 */
import { abandonChange, completeChange } from './change-voters.ts'
import { extendView, positionOf } from './log-view.ts'
import type { FetchResponse, RaftEvent, RaftRequest } from './messages.ts'
import {
  answer,
  arm,
  enterRole,
  type Leading,
  otherVoters,
  type Replica,
  responseHeader,
  type Step,
  type WaitingFetch,
} from './node.ts'
import { becomeUnattached } from './unattached.ts'
import { addVoterSets, currentVoters } from './voter-history.ts'
import {
  isSame,
  isVoter,
  majorityOffset,
  majorityTime,
  type Voter,
  type VoterSet,
} from './voters.ts'

type Fetch = Extract<RaftRequest, { kind: 'fetch' }>
type FetchSnapshot = Extract<RaftRequest, { kind: 'fetch-snapshot' }>

export function becomeLeader(step: Step): void {
  const { node, now } = step
  const granting = node.voters
    .filter(({ id }) => node.votes.get(id) === true)
    .map(({ id, directoryId }) => ({ id, directoryId }))
  enterRole(step, 'leader')
  node.leaderId = node.key.id
  const epochStartOffset = node.log.endOffset
  node.leading = {
    epochStartOffset,
    since: now,
    flushedOffset: epochStartOffset,
    replicas: new Map(),
    unacknowledged: new Set(otherVoters(node).map(({ id }) => id)),
    waitingFetches: [],
    change: null,
  }
  // The leader can commit only records of its own epoch. An older record may be on a majority of
  // the nodes and still be overwritten (Raft §5.4.2).
  const voterSet = unwrittenVoters(node)
  step.effects.push({ kind: 'append-leader-change', epoch: node.epoch, granting, voterSet })
  const endOffset = epochStartOffset + (voterSet === null ? 1n : 3n)
  extendView(node.log, endOffset, [{ epoch: node.epoch, startOffset: epochStartOffset }])
  if (voterSet !== null) addVoterSets(node, [{ ...voterSet, offset: endOffset - 1n }])
  watchVoters(step)
}

/**
 * The voters, if only the formatted directory names them so far. New nodes learn them from the log.
 */
function unwrittenVoters(node: Step['node']): VoterSet | null {
  const current = currentVoters(node)
  return current.offset < 0n && current.kraftVersion > 0 ? current : null
}

/** Starts the timers and messages that other voters need. */
function watchVoters(step: Step): void {
  if (otherVoters(step.node).length > 0) arm(step, 'check-quorum', checkQuorumMs(step))
  sendBeginEpoch(step)
}

/** The new voters are in this leader's log. They count from now on, committed or not. */
export function handleVotersAppended(
  step: Step,
  { voterSet, endOffset }: Extract<RaftEvent, { kind: 'voters-appended' }>,
): void {
  const { node } = step
  addVoterSets(node, [voterSet])
  node.log.endOffset = endOffset
  const { leading } = node
  if (leading === null) return
  if (leading.change !== null) leading.change.offset = voterSet.offset
  for (const { id } of otherVoters(node))
    if (!leading.replicas.has(id)) leading.unacknowledged.add(id)
  watchVoters(step)
  answerReadyFetches(step)
  advanceHighWatermark(step)
}

/**
 * Sends BeginQuorumEpoch to every voter that has not acknowledged this leader or has stopped
 * fetching.
 */
export function sendBeginEpoch(step: Step): void {
  const { node, now } = step
  const { unacknowledged, replicas, since } = node.leading!
  const intervalMs = node.timing.fetchTimeoutMs / 2
  for (const { id: to, directoryId } of otherVoters(node)) {
    const silent = now - (replicas.get(to)?.lastFetchAt ?? since) >= intervalMs
    if (!silent && !unacknowledged.has(to)) continue
    const { epoch, key } = node
    const voter = { id: to, directoryId }
    step.effects.push({
      kind: 'send',
      to,
      request: { kind: 'begin-epoch', epoch, voter, leaderId: key.id },
    })
  }
  if (otherVoters(node).length > 0) arm(step, 'begin-epoch', intervalMs)
}

export function handleBeginEpochResponse(step: Step, from: number): void {
  step.node.leading?.unacknowledged.delete(from)
}

export function handleFetchRequest(step: Step, requestId: number, request: Fetch): void {
  const { node } = step
  const error = requestError(step, request.epoch)
  if (error !== null) return answer(step, requestId, fetchResponse(step, { error }))
  const position = positionOf(node.log, request.fetchOffset, request.lastFetchedEpoch)
  if (position.kind === 'diverging') {
    return answer(step, requestId, fetchResponse(step, { diverging: position.at }))
  }
  if (position.kind === 'snapshot') {
    updateReplica(step, request)
    return answer(step, requestId, fetchResponse(step, { snapshotId: position.id }))
  }
  updateReplica(step, request).endOffset = request.fetchOffset
  advanceHighWatermark(step)
  // A leader resigns when this fetch commits its removal from the voters.
  if (requestError(step, request.epoch) !== null) {
    return answer(step, requestId, fetchResponse(step, { error: 'NOT_LEADER_OR_FOLLOWER' }))
  }
  const { replica, fetchOffset, highWatermark, waitMs } = request
  const fetch: WaitingFetch = {
    requestId,
    replica,
    fetchOffset,
    highWatermark,
    until: step.now + waitMs,
  }
  const leading = node.leading!
  // A replica has one fetch in flight, so a new one replaces the one that waits.
  const stale = leading.waitingFetches.filter((each) => sameReplica(each, fetch))
  leading.waitingFetches = leading.waitingFetches.filter((each) => !sameReplica(each, fetch))
  for (const each of stale) answer(step, each.requestId, fetchResponse(step, {}))
  if (waitMs <= 0 || hasNews(step, fetch)) return answerFetch(step, fetch)
  leading.waitingFetches.push(fetch)
  armFetchWait(step, leading)
}

const sameReplica = (one: WaitingFetch, other: WaitingFetch): boolean =>
  one.replica.id >= 0 &&
  one.replica.id === other.replica.id &&
  one.replica.directoryId === other.replica.directoryId

export function requestError(step: Step, epoch: number) {
  const { node } = step
  if (epoch < node.epoch) return 'FENCED_LEADER_EPOCH' as const
  if (epoch > node.epoch) return 'UNKNOWN_LEADER_EPOCH' as const
  return node.role === 'leader' ? null : ('NOT_LEADER_OR_FOLLOWER' as const)
}

function updateReplica(step: Step, request: Fetch | FetchSnapshot): Replica {
  const { node, now } = step
  const { replicas, unacknowledged } = node.leading!
  const { replica: key } = request
  unacknowledged.delete(key.id)
  let replica = replicas.get(key.id)
  if (replica === undefined || replica.key.directoryId !== key.directoryId) {
    replica = { key, endOffset: -1n, lastFetchAt: now, caughtUpAt: -1, leaderEndAtFetch: -1n }
    replicas.set(key.id, replica)
  }
  if (request.kind === 'fetch') {
    if (request.fetchOffset >= node.log.endOffset) replica.caughtUpAt = now
    else if (replica.leaderEndAtFetch >= 0n && request.fetchOffset >= replica.leaderEndAtFetch) {
      replica.caughtUpAt = Math.max(replica.caughtUpAt, replica.lastFetchAt)
    }
    replica.leaderEndAtFetch = node.log.endOffset
  }
  replica.lastFetchAt = now
  node.unreachable.delete(replica.key.id)
  return replica
}

/**
 * Advances the high watermark to the offset that a majority has reached, if that offset lies in
 * this epoch.
 */
export function advanceHighWatermark(step: Step): void {
  const { node } = step
  const { epochStartOffset, flushedOffset } = node.leading!
  const ends = node.voters.map((voter) =>
    isSame(voter, node.key) ? flushedOffset : (replicaOf(step, voter)?.endOffset ?? -1n),
  )
  const offset = majorityOffset(ends)
  if (offset <= epochStartOffset || offset <= node.highWatermark) return
  node.highWatermark = offset
  step.effects.push({ kind: 'high-watermark', offset })
  answerReadyFetches(step)
  completeChange(step)
  // A leader that was removed from the voters resigns once its removal is committed.
  const isOut = currentVoters(node).offset < offset && !isVoter(node.voters, node.key)
  if (isOut) resign(step)
}

/**
 * What the leader knows of a voter. A node with the same id and another directory does not count.
 */
function replicaOf({ node }: Step, voter: Voter): Replica | undefined {
  const replica = node.leading!.replicas.get(voter.id)
  return replica !== undefined && isSame(voter, replica.key) ? replica : undefined
}

/** Answers the waiting fetches for which there is news, or whose time is up. */
export function answerReadyFetches(step: Step): void {
  const leading = step.node.leading!
  const { waitingFetches } = leading
  if (waitingFetches.length === 0) return
  const ready = waitingFetches.filter((each) => each.until <= step.now || hasNews(step, each))
  leading.waitingFetches = waitingFetches.filter((each) => !ready.includes(each))
  for (const each of ready) answerFetch(step, each)
  armFetchWait(step, leading)
}

/** Answers all waiting fetches together, so that an idle leader wakes once for all followers. */
export function endFetchWait(step: Step): void {
  const leading = step.node.leading!
  for (const fetch of leading.waitingFetches.splice(0)) answerFetch(step, fetch)
  armFetchWait(step, leading)
}

function hasNews({ node }: Step, { fetchOffset, highWatermark }: WaitingFetch): boolean {
  return fetchOffset < node.log.endOffset || highWatermark < node.highWatermark
}

function answerFetch(step: Step, { requestId, fetchOffset }: WaitingFetch): void {
  const response = fetchResponse(step, {})
  if (fetchOffset >= step.node.log.endOffset) return answer(step, requestId, response)
  step.effects.push({ kind: 'answer-with-records', requestId, fetchOffset, response })
}

function armFetchWait(step: Step, { waitingFetches }: Leading): void {
  if (waitingFetches.length === 0)
    return void step.effects.push({ kind: 'disarm', timer: 'fetch-wait' })
  const at = waitingFetches.reduce(
    (earliest, { until }) => Math.min(earliest, until),
    Number.MAX_VALUE,
  )
  step.effects.push({ kind: 'arm', timer: 'fetch-wait', at })
}

function fetchResponse(step: Step, say: Partial<FetchResponse>): FetchResponse {
  const { node } = step
  return {
    kind: 'fetch',
    ...responseHeader(node, 'NONE'),
    highWatermark: node.highWatermark,
    startOffset: node.log.startOffset,
    diverging: null,
    snapshotId: null,
    records: null,
    ...say,
  }
}

export function handleSnapshotRequest(step: Step, requestId: number, request: FetchSnapshot): void {
  const error = requestError(step, request.epoch)
  const { snapshotId, position } = request
  if (error !== null) {
    const empty = { snapshotId, size: 0, position: 0, bytes: new Uint8Array(0) }
    return answer(step, requestId, {
      kind: 'fetch-snapshot',
      ...responseHeader(step.node, error),
      ...empty,
    })
  }
  updateReplica(step, request)
  step.effects.push({ kind: 'answer-with-snapshot', requestId, snapshotId, position })
}

/** Resigns if no majority has fetched lately: another leader may have been elected (KIP-835). */
export function checkQuorum(step: Step): void {
  const { node, now } = step
  const { since } = node.leading!
  const times = node.voters.map((voter) =>
    isSame(voter, node.key) ? now : (replicaOf(step, voter)?.lastFetchAt ?? since),
  )
  const left = majorityTime(times) + checkQuorumMs(step) - now
  // At least 1 ms, or a clock that rounds down would fire this timer without end.
  if (left > 0) return arm(step, 'check-quorum', Math.max(left, 1))
  resign(step)
}

const checkQuorumMs = ({ node }: Step): number => node.timing.fetchTimeoutMs * 1.5

/** Hands over the leadership. The voter with the longest log is the preferred successor. */
export function resign(step: Step): void {
  const { node } = step
  const leading = node.leading!
  const { replicas, waitingFetches } = leading
  const { epoch, key } = node
  const end = ({ id }: Voter) => replicas.get(id)?.endOffset ?? -1n
  const successors = otherVoters(node)
    .toSorted((a, b) => (end(a) < end(b) ? 1 : end(a) > end(b) ? -1 : 0))
    .map(({ id, directoryId }) => ({ id, directoryId }))
  abandonChange(step, leading)
  enterRole(step, 'resigned')
  node.leaderId = -1
  for (const each of waitingFetches) {
    answer(step, each.requestId, fetchResponse(step, { error: 'NOT_LEADER_OR_FOLLOWER' }))
  }
  for (const { id: to } of otherVoters(node)) {
    const request = { kind: 'end-epoch', epoch, leaderId: key.id, successors } as const
    step.effects.push({ kind: 'send', to, request })
  }
  arm(step, 'election', node.timing.electionTimeoutMs)
}

/**
 * Another node has a newer epoch. The waiting fetches get an error, so that their senders look for
 * the new leader.
 */
export function stepDown(step: Step, epoch: number): void {
  const { leading } = step.node
  const waitingFetches = leading?.waitingFetches ?? []
  abandonChange(step, leading)
  becomeUnattached(step, epoch)
  for (const each of waitingFetches) {
    answer(step, each.requestId, fetchResponse(step, { error: 'FENCED_LEADER_EPOCH' }))
  }
}
