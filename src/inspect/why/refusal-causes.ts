/** Explains the errors that brokers have sent to clients. */

import { bytesText, plural, timeText } from '../../base/format.ts'
import type { Refusal } from '../../client/admin/history.ts'
import { alterTopic, type Cause, roundedMs } from './cause.ts'
import type { Facts, TopicFacts } from './facts.ts'

type Explained = {
  readonly why: string
  readonly command: readonly string[]
  /** Whether a later record shows that the error has passed. */
  readonly passes?: boolean
}

const throttledAgoMs = 60_000
const throttledMinMs = 1000n

export function refusalCauses(facts: Facts): Cause[] {
  const { asked, topics, groups, refusals, now } = facts
  const clients = new Set(
    groups.flatMap(({ detail }) => detail.members.map(({ clientId }) => clientId)),
  )
  const isAsked = ({ topic, group, clientId }: Refusal) =>
    asked === null ||
    topics.some(({ name, isInternal }) => name === topic && !isInternal) ||
    group === asked ||
    (topic === '' && group === '' && clients.has(clientId))
  const causes = new Map<string, Cause>()
  for (const refusal of [...refusals].reverse().filter(isAsked)) {
    const topic = topics.find(({ name }) => name === refusal.topic)
    const cause =
      refusal.error === 'NONE' ? throttled(refusal, facts) : refused(refusal, { topic, now })
    if (cause !== null && !causes.has(cause.text)) causes.set(cause.text, cause)
  }
  return [...causes.values()]
}

function refused(
  refusal: Refusal,
  { topic, now }: { readonly topic: TopicFacts | undefined; readonly now: number },
): Cause | null {
  const explained = explain(refusal, topic)
  if (explained === null) return null
  const at = Number(refusal.lastAt)
  const isWrittenSince = topic?.partitions.some(({ writtenAt }) => (writtenAt ?? 0) > at) ?? false
  if (explained.passes && isWrittenSince) return null
  const { clientId, clientHost, error, count, api } = refusal
  return {
    kind: 'refused',
    topic: refusal.topic || null,
    group: refusal.group || null,
    text: `The broker is rejecting requests from ${clientId || 'a client'}: ${explained.why}.`,
    evidence: [
      `${plural(count, `${api} request`)} from ${clientHost} failed with ${error}, most recently ${timeText(roundedMs(now - at))} ago.`,
    ],
    command: explained.command,
  }
}

function explain(refusal: Refusal, facts: TopicFacts | undefined): Explained | null {
  const { api, topic, group, principal, error } = refusal
  const isProducer = api === 'Produce' || api === 'InitProducerId'
  const describe = ['topics', '--describe', '--topic', topic]
  const allow = (...what: string[]) => ['acls', '--add', '--allow-principal', principal, ...what]
  switch (error) {
    case 'TOPIC_AUTHORIZATION_FAILED': {
      const may = { Produce: 'write to', Fetch: 'read' }[api] ?? 'describe'
      const operation = { Produce: 'write', Fetch: 'read' }[api] ?? 'describe'
      return {
        why: `${principal} isn't authorized to ${may} ${topic}`,
        command: allow('--operation', operation, '--topic', topic),
      }
    }
    case 'GROUP_AUTHORIZATION_FAILED':
      return {
        why: `${principal} isn't authorized to join group ${group}`,
        command: allow('--operation', 'read', '--group', group),
      }
    case 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED':
    case 'CLUSTER_AUTHORIZATION_FAILED':
      return {
        why: `${principal} isn't authorized to initialize a producer`,
        command: ['acls', '--list', '--principal', principal],
      }
    case 'MESSAGE_TOO_LARGE':
    case 'RECORD_LIST_TOO_LARGE': {
      const limit = facts?.bytesMax ?? 1 << 20
      return {
        why: `its records are too large for ${topic} (max.message.bytes is ${bytesText(limit)})`,
        command: alterTopic(topic, `max.message.bytes=${limit * 10}`),
      }
    }
    case 'NOT_ENOUGH_REPLICAS':
    case 'NOT_ENOUGH_REPLICAS_AFTER_APPEND':
      return {
        why: `${topic} has too few in-sync replicas for acks=all`,
        command: describe,
        passes: true,
      }
    case 'KAFKA_STORAGE_ERROR':
      return {
        why: `the disk that holds ${topic} is full or has failed`,
        command: ['log-dirs', '--describe'],
        passes: true,
      }
    case 'INVALID_RECORD':
      return {
        why: `its records are invalid for ${topic}. A compacted topic requires a key on every record`,
        command: ['configs', '--describe', '--entity-type', 'topics', '--entity-name', topic],
      }
    case 'INVALID_PRODUCER_EPOCH':
    case 'PRODUCER_FENCED':
      return {
        why: 'it was fenced by another producer with the same transactional.id',
        command: ['transactions', 'list'],
      }
    case 'INVALID_TIMESTAMP':
    case 'CORRUPT_MESSAGE':
    case 'UNSUPPORTED_COMPRESSION_TYPE':
    case 'INVALID_REQUIRED_ACKS':
      return isProducer ? { why: `its records are invalid for ${topic}`, command: describe } : null
    // The others are part of normal work, such as a new leader.
    default:
      return null
  }
}

function throttled(refusal: Refusal, { quotas, now }: Facts): Cause | null {
  const { clientId, throttledMs, firstAt, lastAt, topic, count } = refusal
  if (throttledMs < throttledMinMs || Number(lastAt) < now - throttledAgoMs) return null
  const quota = quotas.find((each) => each.clientId === clientId) ?? quotas[0]
  return {
    kind: 'throttled',
    topic: topic || null,
    group: null,
    text: `A quota is throttling ${clientId || 'a client'}${topic === '' ? '' : ` on ${topic}`}.`,
    evidence: [
      `The broker delayed ${plural(count, 'request')} by a total of ${timeText(Number(throttledMs))} over ${timeText(Math.max(1000, Number(lastAt - firstAt)))}.`,
    ],
    command:
      quota === undefined
        ? ['configs', '--describe', '--entity-type', 'clients']
        : ['configs', '--alter', ...quota.entity, '--delete-config', quota.names.join(',')],
  }
}
