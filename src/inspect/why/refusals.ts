/** Classifies the errors in a broker's timeline, and finds out whether they persist. */

import { refusalPrefixes } from '../../protocol/reasons.ts'
import type { Clients, Refusal } from './clients.ts'
import type { Facts } from './facts.ts'

/** A client that is still trying does so within this time. */
export const ongoingMs = 60_000
/** An error that clients retry, such as for a new leader, is a cause only if it persists. */
export const persistent = { count: 3, forMs: 10_000, agoMs: 5000 }

export const isConnectionRefusal = ({ api }: Refusal): boolean => api === 'Connection'
/** Kafka 4 removed the versions that are older than Kafka 2.1's (KIP-896). */
export const isTooOld = ({ apiVersion, lowestVersion }: Refusal): boolean =>
  apiVersion < lowestVersion
export const isOldConsumer = (refusal: Refusal): boolean =>
  isTooOld(refusal) && /^(Fetch|ListOffsets|Offset(Fetch|Commit|ForLeaderEpoch))$/.test(refusal.api)
export const isProducerRefusal = ({ api, error, reason }: Refusal): boolean =>
  error === 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED' ||
  ['Produce', 'InitProducerId', 'AddPartitionsToTxn', 'EndTxn'].includes(api) ||
  reason.startsWith(refusalPrefixes.unacknowledged) ||
  reason.startsWith(refusalPrefixes.noRecords)
export const isJoinRefusal = ({ api }: Refusal): boolean =>
  api === 'JoinGroup' || api === 'FindCoordinator' || api.endsWith('GroupHeartbeat')
const isMove = ({ error }: Refusal): boolean =>
  /^(NOT_LEADER_OR_FOLLOWER|NOT_COORDINATOR|FENCED_LEADER_EPOCH)$/.test(error)
export const isCommitRefusal = ({ api }: Refusal): boolean => api.endsWith('OffsetCommit')

/** The client's membership has ended, which is usually the result of something else. */
export const isMembershipError = ({ error }: Refusal): boolean =>
  /^(UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION|(FENCED|STALE)_MEMBER_EPOCH|REBALANCE_IN_PROGRESS)$/.test(
    error,
  )

/** The requests that move records. */
export const isOfDataPath = (refusal: Refusal): boolean =>
  isConnectionRefusal(refusal) ||
  refusal.error === 'CONNECTION_CLOSED' ||
  isProducerRefusal(refusal) ||
  isJoinRefusal(refusal) ||
  isCommitRefusal(refusal) ||
  /^(Fetch|Share(Fetch|Acknowledge)|Metadata|ListOffsets|OffsetFetch|SyncGroup|Heartbeat|AddOffsetsToTxn)$/.test(
    refusal.api,
  )

/**
 * Whether the client has since done what it was refused. Many clients share their library's default
 * id, so an older connection with the same id proves nothing.
 */
export function hasSucceededSince(refusal: Refusal, clients: Clients): boolean {
  const { clientId, clientHost, principal, listener, lastAt, topic, group } = refusal
  return clients.connections.some((connection) => {
    if (connection.host !== clientHost || connection.listener !== listener) return false
    // A failed handshake has no client id.
    if (connection.clientId !== clientId && (clientId !== '' || !isConnectionRefusal(refusal)))
      return false
    const transactionalId = refusal.connection?.transactionalId
    if (transactionalId && (connection.transactionalId ?? transactionalId) !== transactionalId)
      return false
    // After a move, the client retries at another broker, where it may have a connection already.
    const isRetry =
      connection === refusal.connection ||
      (isMove(refusal) && connection.brokerId !== refusal.connection?.brokerId)
    // An old client gets its metadata, so only the request that it was refused proves an upgrade.
    if (
      isConnectionRefusal(refusal) ||
      (refusal.error === 'CONNECTION_CLOSED' && !isTooOld(refusal))
    )
      return connection.openedAt > lastAt && connection.metadataAt >= 0
    if (connection.principal !== principal && !(connection.openedAt > lastAt)) return false
    const hasJoined = connection.memberships.some(
      (member) => member.group === group && (isRetry ? member.heardAt : member.joinedAt) > lastAt,
    )
    if (hasJoined && (isJoinRefusal(refusal) || /Heartbeat|SyncGroup/.test(refusal.api)))
      return true
    const isLater = (at: number) => at > lastAt && !isPartOfRefused(refusal, at)
    return connection.activities.some(
      (activity) =>
        isLater(isRetry ? activity.lastAt : activity.firstAt) &&
        (topic === '' || activity.topic === topic) &&
        (group === '' || activity.name === group) &&
        activity.kind.startsWith(findActivityKind(refusal)) &&
        activity.kind !== 'find-group',
    )
  })
}

/** A broker notes the offsets in a response just before its errors. */
const sameResponseMs = 50

/** A lookup that is refused for one partition still answers for the others, to no avail. */
const isPartOfRefused = ({ api, times }: Refusal, at: number): boolean =>
  api === 'OffsetFetch' && times.some((time) => time >= at && time - at <= sameResponseMs)

/** Empty if any activity on the topic or group shows success. */
const findActivityKind = (refusal: Refusal): string =>
  refusal.api === 'InitProducerId'
    ? 'init-producer'
    : isProducerRefusal(refusal)
      ? 'produce'
      : isCommitRefusal(refusal)
        ? 'commit'
        : refusal.api === 'Fetch' || (refusal.api === 'ListOffsets' && isTooOld(refusal))
          ? 'fetch'
          : refusal.api === 'OffsetFetch'
            ? 'resume'
            : ''

/** The occurrences since the last long break. Each move of a leader brings a burst of its own. */
export function findRun({ times, firstAt, lastAt }: Refusal, now: number) {
  const start = times.findLastIndex((at, index) => at - (times[index - 1] ?? at) > 1.5 * ongoingMs)
  const run = times.slice(Math.max(0, start))
  const gapMs = (lastAt - run[0]!) / Math.max(1, run.length - 1)
  const since = start < 0 ? firstAt : run[0]!
  const isOngoing =
    run.length >= persistent.count &&
    lastAt - since >= persistent.forMs &&
    now - lastAt <= Math.max(persistent.agoMs, 2 * gapMs)
  return { run, isOngoing }
}

/** The client keeps getting the error, and hasn't succeeded in between. */
export function isPersistent(refusal: Refusal, { now }: Facts, clients: Clients): boolean {
  const { run, isOngoing } = findRun(refusal, now)
  if (!isOngoing) return false
  const lastAt = Math.min(refusal.lastAt - persistent.forMs, run.at(-persistent.count)!)
  return !hasSucceededSince({ ...refusal, lastAt }, clients)
}
