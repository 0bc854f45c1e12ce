/** Explains the errors that brokers have sent to clients, unless those have succeeded since. */
import { plural, timeText } from '../../base/format.ts'
import { isChangelogOrRepartition } from '../../protocol/names.ts'
import { type Finding, secondsText, timesText } from './cause.ts'
import { type Clients, describeClient, isOwnTool, type Refusal } from './clients.ts'
import { explainRefusal, explainUnknown } from './explain-refusal.ts'
import type { Facts, Quota } from './facts.ts'
import {
  hasSucceededSince,
  isConnectionRefusal,
  isOfDataPath,
  isProducerRefusal,
  ongoingMs,
  persistent,
} from './refusals.ts'
import { findSimilarName } from './similar-name.ts'

export type RefusalFinding = Finding & { readonly refusal: Refusal }

type Described = Finding & { readonly isFenced?: boolean | undefined }

const recentMs = 5 * 60_000
const throttledMinMs = 1000

const isLookup = ({ api }: Refusal): boolean =>
  /^(Metadata|FindCoordinator|OffsetFetch|Fetch|List\w+|\w*Describe\w*)$/.test(api)

/** All of the cluster, most recent first. */
export function findRefusals(facts: Facts, clients: Clients): RefusalFinding[] {
  const findings = new Map<string, RefusalFinding>()
  for (const refusal of clients.refusals) {
    // An error from ApiVersions is part of the version negotiation.
    if (refusal.lastAt < facts.now - recentMs || refusal.api === 'ApiVersions') continue
    // Our own tools report their errors themselves.
    if (
      !isOfDataPath(refusal) &&
      (refusal.error === 'NONE' || refusal.connection?.isUnixSocket !== false)
    )
      continue
    // They and the registry also look things up to learn what a user may see.
    const isOwn = refusal.connection !== undefined && isOwnTool(refusal.connection)
    if (isOwn && isLookup(refusal) && refusal.error.endsWith('_AUTHORIZATION_FAILED')) continue
    // Any tool that asks for the offsets of a share group gets this answer.
    if (refusal.api === 'OffsetFetch' && refusal.error === 'GROUP_ID_NOT_FOUND') continue
    const finding: Described | null =
      refusal.error === 'NONE'
        ? describeThrottling(refusal, facts, clients)
        : (describeUnknownTopic(refusal, facts, clients) ??
          describeRefusal(refusal, facts, clients))
    if (finding === null) continue
    // Producers that fence each other are one cause.
    const what = finding.isFenced ? 'fenced' : finding.text
    const key = `${what}\n${refusal.group}\n${refusal.connection?.transactionalId}`
    if (!findings.has(key)) findings.set(key, { ...finding, refusal })
  }
  return [...findings.values()]
}

function describeRefusal(refusal: Refusal, facts: Facts, clients: Clients): Described | null {
  const explained = isOfDataPath(refusal)
    ? explainRefusal(refusal, facts, clients)
    : explainUnknown(refusal, facts, clients)
  if (explained === null) return null
  const hasSucceeded = hasSucceededSince(refusal, clients)
  if (hasSucceeded && !explained.isFinal) return null
  const { clientId, clientHost, error, api, lastAt, listener, connection } = refusal
  const { count } = clients.sumRefusals(refusal)
  const ago = `most recently ${secondsText(facts.now - lastAt)} ago`
  const library = connection?.library ? ` (${connection.library} ${connection.libraryVersion})` : ''
  const isConnection = isConnectionRefusal(refusal)
  const isOld = facts.now - lastAt > ongoingMs
  // A restart fences the old instance once. Two that compete keep fencing each other.
  const isReplaced = /FENCED|PRODUCER_EPOCH/.test(error) && explained.isFinal === true
  const isOver =
    explained.isResolved ||
    (isOld && (isConnection || error === 'CONNECTION_CLOSED' || hasSucceeded || isReplaced))
  return {
    kind: 'refused',
    stage: isProducerRefusal(refusal) ? 'write-rejected' : 'requests-fail',
    topic: refusal.topic || null,
    group: refusal.group || null,
    text: `The broker ${isOld || isOver || explained.isNote ? 'rejected' : 'is rejecting'} ${isConnection && !isProducerRefusal(refusal) ? 'connections' : 'requests'} from ${clientId || `a client on ${clientHost}`}: ${explained.why}.`,
    evidence: [
      isConnection
        ? `It closed ${plural(count, 'connection')} from ${clientHost}${library} on listener ${listener}, ${ago}.`
        : `${plural(count, `${api} request`)} from ${clientHost}${library} ${/_TOPICS$/.test(error) ? 'got the status' : 'failed with'} ${error}, ${ago}.`,
      ...(explained.evidence ?? []),
    ],
    candidates: explained.candidates ?? [],
    command: explained.command,
    isFenced: explained.isFenced,
    isNote: isOver || explained.isNote === true,
  }
}

function describeUnknownTopic(
  refusal: Refusal,
  { topicNames, now }: Facts,
  clients: Clients,
): Finding | null {
  const { error, topic, count, lastAt, connection } = refusal
  if (error !== 'UNKNOWN_TOPIC_OR_PARTITION' || topic === '' || topicNames.includes(topic))
    return null
  // A client may check once whether a topic exists, as our own tools do.
  if (count < 2 || now - lastAt > ongoingMs || connection === undefined || connection.isUnixSocket)
    return null
  const isOfStreams = isChangelogOrRepartition(topic)
  const similar = isOfStreams ? null : findSimilarName(topic, topicNames)
  const isCreatable = similar === null && !isOfStreams
  return {
    kind: 'missing',
    topic,
    group: null,
    text: `${describeClient(connection)} is asking for topic ${topic}, which doesn't exist${similar === null ? '.' : `; did you mean ${similar}?`}`,
    evidence: [
      `It asked ${timesText(clients.sumRefusals(refusal).count)}, most recently ${secondsText(now - lastAt)} ago.`,
      ...(isOfStreams
        ? [
            "Kafka Streams creates such topics itself. Its log says why it hasn't, for example because joined topics have different partition counts.",
          ]
        : []),
    ],
    command: isCreatable ? ['topics', '--create', '--topic', topic] : ['topics', '--list'],
    isNote: connection.closedAt >= 0,
  }
}

function describeThrottling(
  refusal: Refusal,
  { quotas, now, unanswered }: Facts,
  clients: Clients,
): Finding | null {
  const { clientId, principal, lastAt, topic } = refusal
  if (refusal.throttledMs < throttledMinMs || lastAt < now - ongoingMs) return null
  const { count, throttledMs, firstAt } = clients.sumRefusals(refusal)
  const isForUser = ({ entity }: Quota) =>
    entity.includes('users') && principal === `User:${entity.at(-1)}`
  const quota =
    quotas.find(isForUser) ??
    quotas.find((candidate) => candidate.clientId === clientId) ??
    quotas.find(({ entity }) => entity.includes('--entity-default'))
  const isLifted = quota === undefined && !unanswered?.includes('DescribeClientQuotas')
  return {
    kind: 'throttled',
    topic: topic || null,
    group: null,
    text: `${quota === undefined ? 'The broker throttled' : 'A quota is throttling'} ${clientId || 'a client'}${topic === '' ? '' : ` on ${topic}`}.`,
    evidence: [
      `The broker delayed ${plural(count, 'request')} by a total of ${timeText(throttledMs)} over ${secondsText(lastAt - firstAt)}.`,
      ...(isLifted ? ['No quota for its user or client ID is set now.'] : []),
    ],
    command:
      quota === undefined
        ? ['configs', '--describe', '--entity-type', 'clients']
        : ['configs', '--alter', ...quota.entity, '--delete-config', quota.names.join(',')],
    isNote: isLifted && now - lastAt > persistent.agoMs,
  }
}
