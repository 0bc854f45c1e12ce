/** What each error means for the client that got it, and which command helps. */

import { bytesText } from '../../base/format.ts'
import { findFamily, pickFor, remedies, settingNames } from '../../client/libraries.ts'
import { parseRefusalReason } from '../../protocol/reasons.ts'
import { meetsMinIsr } from '../findings/partitions.ts'
import { isDeparture } from '../groups/churn.ts'
import { explainDenial } from './acl-causes.ts'
import {
  alterTopic,
  type Candidate,
  describeTopicConfigs,
  removalText,
  secondsText,
} from './cause.ts'
import { type Clients, describeClient, isOpen, type Refusal } from './clients.ts'
import type { Facts } from './facts.ts'
import {
  findRun,
  isCommitRefusal,
  isConnectionRefusal,
  isJoinRefusal,
  isMembershipError,
  isOfDataPath,
  isPersistent,
  isProducerRefusal,
  isTooOld,
  persistent,
} from './refusals.ts'
import { isRoutine } from './stages.ts'

type Explained = {
  readonly why: string
  readonly command: readonly string[]
  readonly evidence?: readonly string[]
  readonly candidates?: readonly Candidate[]
  /** The rejected records stay lost, even if the client's other records are accepted. */
  readonly isFinal?: boolean
  /** The cluster has changed, so the same request wouldn't fail for this reason now. */
  readonly isResolved?: boolean
  /** Nothing shows that the error holds anything up. */
  readonly isNote?: boolean
  readonly isFenced?: boolean
}

/** An error between successes is worth a note from this many on. */
const recurringCount = 5
const brokerConfigs = ['configs', '--describe', '--all', '--entity-type', 'brokers']

/** Null if the error isn't worth reporting. */
export function explainRefusal(refusal: Refusal, facts: Facts, clients: Clients): Explained | null {
  const { error, topic } = refusal
  if (error === 'CONNECTION_CLOSED') return explainClosing(refusal, facts, clients)
  if (error === 'UNKNOWN_TOPIC_OR_PARTITION') {
    // A topic that doesn't exist has a finding of its own.
    if (!facts.topicNames.includes(topic) || !isPersistent(refusal, facts, clients)) return null
  }
  return (
    explainAccessError(refusal, facts) ??
    explainGroupError(refusal, facts) ??
    explainTransactionError(refusal, clients) ??
    explainTopicError(refusal, facts) ??
    explainUnknown(refusal, facts, clients)
  )
}

function explainClosing(refusal: Refusal, facts: Facts, clients: Clients): Explained | null {
  const { topic, reason } = refusal
  const family = findFamily(refusal.connection === undefined ? [] : [refusal.connection])
  const hidden = parseRefusalReason(reason, 'unacknowledged')
  const inner =
    hidden && topic
      ? explainRefusal({ ...refusal, api: 'Produce', error: hidden }, facts, clients)
      : null
  if (inner) {
    const remedy = pickFor(family, remedies.waitForReplicas)
    const evidence = [
      ...(inner.evidence ?? []),
      `With acks=0, the producer never sees the error, ${hidden}. ${remedy}`,
    ]
    return { ...inner, evidence, isFinal: true }
  }
  // A port scanner or a health check sends no valid request, but its bytes may pass for a header.
  const { clientId, connection } = refusal
  const isClient =
    connection !== undefined &&
    (connection.metadataAt >= 0 || connection.library !== '' || connection.activities.length > 0)
  if (!isTooOld(refusal)) {
    if (clientId === '' || !(isClient || isConnectionRefusal(refusal))) return null
    return { why: reason, command: ['logs'], isFinal: isProducerRefusal(refusal) }
  }
  if (clientId === '' && !isClient) return null
  return {
    why: `it sends ${refusal.api} version ${refusal.apiVersion}, which is too old for Kafka 4 and for Jackdaw. Upgrade its client library, or raise the broker version in its settings`,
    evidence: [`The lowest supported version of ${refusal.api} is ${refusal.lowestVersion}.`],
    command: ['logs'],
  }
}

function explainAccessError(refusal: Refusal, facts: Facts): Explained | null {
  const { api, topic, group, principal, error, reason } = refusal
  switch (error) {
    case 'LOGIN_FAILED':
    case 'TLS_HANDSHAKE_FAILED':
      return {
        why: error === 'LOGIN_FAILED' ? reason : `the TLS handshake failed: ${reason}`,
        evidence: ["To test the client's settings, pass them to this command:"],
        command: ['doctor', '--command-config', 'client.properties'],
      }
    case 'TOPIC_AUTHORIZATION_FAILED': {
      const operation = isProducerRefusal(refusal)
        ? 'WRITE'
        : /Fetch$|Commit$|Acknowledge$/.test(api) && api !== 'OffsetFetch'
          ? 'READ'
          : 'DESCRIBE'
      return {
        why: `${principal} isn't authorized to ${operation === 'WRITE' ? 'write to' : operation === 'READ' ? 'read' : facts.topicNames.includes(topic) ? 'describe' : 'describe or create'} ${topic || 'a topic'}`,
        ...(topic === ''
          ? { command: ['acls', '--list', '--principal', principal] }
          : explainDenial(refusal, { type: 'TOPIC', name: topic, operation }, facts)),
      }
    }
    case 'GROUP_AUTHORIZATION_FAILED': {
      // Monitoring tools send these requests too.
      const isLookup = api === 'FindCoordinator' || api === 'OffsetFetch'
      const action = isLookup ? 'access' : isCommitRefusal(refusal) ? 'commit offsets for' : 'join'
      return {
        why: `${principal} isn't authorized to ${action} group ${group}`,
        ...explainDenial(refusal, { type: 'GROUP', name: group, operation: 'READ' }, facts),
      }
    }
    case 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED':
    case 'CLUSTER_AUTHORIZATION_FAILED':
      return {
        why: `${principal} isn't authorized to ${error.startsWith('CLUSTER') ? 'initialize a producer' : 'use its transactional.id'}`,
        command: ['acls', '--list', '--principal', principal],
      }
    default:
      return null
  }
}

function explainGroupError(refusal: Refusal, facts: Facts): Explained | null {
  const { api, group, error, reason } = refusal
  const members = ['consumer-groups', '--describe', '--group', group, '--members']
  const family = findFamily(refusal.connection === undefined ? [] : [refusal.connection])
  switch (error) {
    case 'INCONSISTENT_GROUP_PROTOCOL': {
      const assignor = facts.groups.find((known) => known.group.id === group)?.detail.assignor
      // librdkafka refuses a list of eager and cooperative assignors, and has no custom ones.
      const advice =
        family === 'librdkafka'
          ? `Give all members the same ${pickFor(family, settingNames.assignors)}. To switch, stop them all first.`
          : `To switch, first deploy all members with both in ${pickFor(family, settingNames.assignors)}, or stop them all.`
      return {
        why: `it has no assignor or protocol in common with the members of group ${group}`,
        evidence: [
          `It offers ${reason || 'another protocol'}${assignor ? `, and the group uses ${assignor}` : ''}. ${advice}`,
        ],
        command: members,
      }
    }
    case 'UNSUPPORTED_ASSIGNOR':
      return {
        why: "its group.remote.assignor isn't in group.consumer.assignors",
        command: brokerConfigs,
      }
    case 'INVALID_SESSION_TIMEOUT':
      return {
        why: `its ${pickFor(family, settingNames.sessionTimeout)} is outside group.min.session.timeout.ms and group.max.session.timeout.ms`,
        command: brokerConfigs,
      }
    case 'GROUP_MAX_SIZE_REACHED':
      return { why: `group ${group} has reached its maximum size`, command: members }
    case 'FENCED_INSTANCE_ID':
    case 'UNRELEASED_INSTANCE_ID':
      return {
        why: `another member of group ${group} has the same group.instance.id`,
        command: members,
        isFinal: error === 'FENCED_INSTANCE_ID',
      }
    case 'OFFSET_METADATA_TOO_LARGE':
      return {
        why: 'the metadata of its commits exceeds offset.metadata.max.bytes',
        command: brokerConfigs,
      }
    case 'MISSING_SOURCE_TOPICS':
    case 'INCORRECTLY_PARTITIONED_TOPICS':
      return {
        why:
          error === 'MISSING_SOURCE_TOPICS'
            ? 'a source topic of its topology is missing'
            : "the partition counts of its topology's topics don't fit together",
        evidence: [reason],
        command: ['topics', '--describe'],
      }
    case 'GROUP_ID_NOT_FOUND': {
      const type = facts.groups.find((known) => known.group.id === group)?.group.type
      if (!type || !api.endsWith('GroupHeartbeat') || api.toLowerCase().startsWith(type))
        return null
      return {
        why: `${group} is a ${type} group, which it can't join with ${api}`,
        evidence: ['All types of groups share one namespace. Give the client another group ID.'],
        command: ['groups', '--list'],
      }
    }
    default:
      return null
  }
}

function explainTopicError(refusal: Refusal, facts: Facts): Explained | null {
  const { api, topic, error, reason } = refusal
  const topicFacts = facts.topics.find(({ name }) => name === topic)
  const describe = ['topics', '--describe', '--topic', topic]
  const describeConfigs = describeTopicConfigs(topic)
  switch (error) {
    case 'RECORD_LIST_TOO_LARGE':
      return {
        why: `its batches are larger than the segment.bytes of ${topic}`,
        command: describeConfigs,
        isFinal: true,
      }
    case 'MESSAGE_TOO_LARGE': {
      const limit = Number(
        parseRefusalReason(reason, 'sizeLimit') ?? topicFacts?.bytesMax ?? 1 << 20,
      )
      const current = topicFacts?.bytesMax ?? limit
      if (current > limit) {
        return {
          why: `its records were too large for ${topic} (max.message.bytes was ${bytesText(limit)})`,
          evidence: [`The limit has since been raised to ${bytesText(current)}.`],
          command: describeConfigs,
          isFinal: true,
          isResolved: true,
        }
      }
      return {
        why: `its records are too large for ${topic} (max.message.bytes is ${bytesText(limit)})`,
        command: alterTopic(topic, `max.message.bytes=${limit * 10}`),
        isFinal: true,
      }
    }
    case 'NOT_ENOUGH_REPLICAS':
    case 'NOT_ENOUGH_REPLICAS_AFTER_APPEND': {
      const isMinUnknown = facts.unanswered?.includes('DescribeConfigs')
      const isInSync = topicFacts?.partitions.every((partition) =>
        meetsMinIsr(partition, isMinUnknown ? Infinity : topicFacts.inSyncMin),
      )
      // Fault injection causes this error with all replicas in sync.
      const isResolved = isInSync === true && facts.now - refusal.lastAt > persistent.agoMs
      return {
        why:
          isInSync && !isResolved
            ? `it reported too few in-sync replicas for acks=all, although ${topic} has enough now`
            : `${topic} ${isResolved ? 'had' : 'has'} too few in-sync replicas for acks=all`,
        command: describe,
        isResolved,
      }
    }
    case 'KAFKA_STORAGE_ERROR':
      return {
        why: `the disk that holds ${topic} is full or has failed`,
        command: ['log-dirs', '--describe'],
      }
    case 'INVALID_RECORD':
      return {
        why: `its records are invalid for ${topic}${topicFacts?.isCompacted ? '. A compacted topic requires a key on every record' : ''}`,
        command: describeConfigs,
        isFinal: true,
      }
    case 'INVALID_TIMESTAMP':
      return {
        why: `the timestamps of its records are outside the limits of ${topic}`,
        command: describeConfigs,
        isFinal: true,
      }
    case 'CORRUPT_MESSAGE':
    case 'UNSUPPORTED_COMPRESSION_TYPE':
    case 'INVALID_REQUIRED_ACKS':
      return api === 'Produce'
        ? {
            why:
              error === 'INVALID_REQUIRED_ACKS'
                ? 'its acks setting is invalid'
                : `its records are invalid for ${topic}`,
            command: describe,
            isFinal: true,
          }
        : null
    case 'INVALID_TOPIC_EXCEPTION':
      return {
        why: `${topic} isn't a topic name that clients can use`,
        command: ['topics', '--list'],
      }
    default:
      return null
  }
}

function explainTransactionError(refusal: Refusal, clients: Clients): Explained | null {
  switch (refusal.error) {
    case 'INVALID_TRANSACTION_TIMEOUT':
      return {
        why: "its transaction timeout is outside the broker's limit, transaction.max.timeout.ms",
        command: brokerConfigs,
      }
    case 'INVALID_PRODUCER_EPOCH':
    case 'PRODUCER_FENCED':
      return explainFencing(refusal, clients)
    default:
      return null
  }
}

/** The broker also bumps a producer's epoch when it aborts a transaction that has timed out. */
function explainFencing({ connection, firstAt, lastAt }: Refusal, clients: Clients): Explained {
  const command = ['transactions', 'list']
  // The broker fences the old producer first, and completes the new one's start only afterwards.
  const rival = clients.list('init-producer').find(
    (start) =>
      start.name === connection?.transactionalId &&
      start.firstAt > (connection.activities[0]?.firstAt ?? firstAt) &&
      start.connection !== connection &&
      // `connection` is that of the last occurrence.
      start.connection.openedAt <= lastAt,
  )?.connection
  if (rival !== undefined) {
    return {
      why: 'it was fenced by another producer with the same transactional.id',
      isFenced: true,
      evidence: [`${describeClient(rival)} initialized ${rival.transactionalId} after it.`],
      command,
      isFinal: true,
    }
  }
  return {
    why: 'its producer epoch is no longer valid',
    candidates: [
      {
        text: 'Its transaction took longer than transaction.timeout.ms, so the broker aborted it.',
        check: 'Compare the time from the first send to the commit with that setting.',
      },
      {
        text: 'Another producer uses the same transactional.id.',
        check: 'Each running instance needs its own.',
      },
      {
        text: "A power failure took the coordinator's last writes.",
        check: 'If the machine has crashed, start the producer again.',
      },
    ],
    command,
  }
}

/** Any error is reported if it persists, recurs, or was the last thing that a client got. */
export function explainUnknown(refusal: Refusal, facts: Facts, clients: Clients): Explained | null {
  const { api, error, group, topic, reason } = refusal
  const command = group
    ? ['why', group, '--timeline']
    : topic
      ? ['topics', '--describe', '--topic', topic]
      : ['logs']
  const evidence = reason && api !== 'JoinGroup' ? [reason] : []
  const requests = `its ${api} requests${topic && ` for ${topic}`}`
  if (isOfDataPath(refusal) && isPersistent(refusal, facts, clients)) {
    // Each heartbeat gets this until its member rejoins, which the group's findings cover.
    if (error === 'REBALANCE_IN_PROGRESS' && !isCommitRefusal(refusal)) return null
    const known =
      error === 'UNSTABLE_OFFSET_COMMIT'
        ? explainPendingOffsets(refusal, clients)
        : error === 'UNKNOWN_MEMBER_ID'
          ? explainUnknownMember(refusal, facts, clients)
          : null
    return known ?? { why: `${requests} keep failing with ${error}`, evidence, command }
  }
  if (isRoutine(error) || (/^(UNKNOWN_TOPIC_|GROUP_ID_NOT)/.test(error) && !isJoinRefusal(refusal)))
    return null
  const { run, isOngoing } = findRun(refusal, facts.now)
  const isRecurring = isOngoing && run.length >= recurringCount
  const mayBeFatal =
    isOfDataPath(refusal) && !isMembershipError(refusal) && error !== 'OFFSET_OUT_OF_RANGE'
  if (!isRecurring && !mayBeFatal) return null
  const why =
    clients.sumRefusals(refusal).count === 1
      ? `one of ${requests} failed with ${error}`
      : `${requests} failed with ${error}`
  return { why, evidence, command, isNote: true, isFinal: isRecurring }
}

function explainPendingOffsets({ group }: Refusal, clients: Clients): Explained {
  const commit = clients
    .list('commit-in-transaction')
    .filter(({ name }) => name === group)
    .sort((a, b) => b.lastAt - a.lastAt)[0]
  const ids = new Set(
    clients.connections.flatMap(({ clientId, transactionalId }) =>
      clientId === commit?.connection.clientId ? (transactionalId ?? []) : [],
    ),
  )
  const id = commit?.connection.transactionalId ?? (ids.size === 1 ? [...ids][0] : undefined)
  return {
    why: `an open transaction holds the offsets of group ${group}, so it can't learn where to start`,
    evidence: [
      `${id === undefined ? 'A producer' : `Producer ${id}`} sent offsets to a transaction and hasn't ended it. The broker aborts it after its timeout.`,
    ],
    command:
      id === undefined
        ? ['transactions', 'list']
        : ['transactions', 'forceTerminateTransaction', '--transactionalId', id],
  }
}

function explainUnknownMember(refusal: Refusal, facts: Facts, clients: Clients): Explained | null {
  const { group, clientId, connection } = refusal
  const command = ['why', group, '--timeline']
  const known = facts.groups.find((candidate) => candidate.group.id === group)
  const removal = known?.events.findLast((event) => {
    const member = isDeparture(event) ? clients.findMembership(group, event.memberId) : undefined
    // Clients may share an ID, so it must be this connection or the only client with that ID.
    return (
      member?.connection.clientId === clientId &&
      (member.connection === connection ||
        !known.detail.members.some((other) => other.clientId === clientId))
    )
  })
  if (removal === undefined) {
    if (!isCommitRefusal(refusal)) return null
    return {
      why: `it commits offsets for group ${group} without being a member`,
      candidates: [
        {
          text: 'It assigns itself partitions, and shares its group ID with consumers that subscribe.',
          check: 'Give it a group ID of its own.',
        },
      ],
      command: ['consumer-groups', '--describe', '--group', group, '--members'],
    }
  }
  const isFetching = clients
    .list('fetch')
    .some(
      (fetch) =>
        fetch.connection.clientId === clientId &&
        isOpen(fetch.connection) &&
        fetch.connection.openedAt < removal.at &&
        fetch.lastAt > Math.max(removal.at, facts.now - persistent.forMs),
    )
  const family = findFamily(connection === undefined ? [] : [connection])
  return {
    why: `it is no longer a member of group ${group}, and hasn't rejoined`,
    evidence: [
      `It ${removal.kind === 'left' ? 'left' : 'was removed'} ${secondsText(facts.now - removal.at)} ago${removal.reason ? `: ${removalText(removal.reason)}` : ''}.`,
      ...(isFetching ? ["It's still fetching, so records may be processed twice."] : []),
    ],
    candidates: [
      {
        text: 'The application keeps the client from rejoining.',
        check:
          family === 'franz-go'
            ? remedies.stayInGroup[family]
            : 'A thread dump shows whether its handler or a rebalance callback is blocked.',
      },
    ],
    command,
  }
}
