/** Who may fetch and acknowledge records as a member of a share group (KIP-932). */
import { shareAcknowledge } from '../../protocol/apis/share-acknowledge.ts'
import { shareFetch } from '../../protocol/apis/share-fetch.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import type { RequestOf, SentResponseOf } from '../../protocol/schema.ts'
import { findGroupRefusal } from '../share/partitions/group-refusal.ts'
import { type Asked, atTop, type Gate, inOrder, needs, type Rule } from './rule.ts'

type ShareApi = typeof shareFetch | typeof shareAcknowledge
type Topic = RequestOf<typeof shareAcknowledge>['topics'][number]
type FetchedTopic = SentResponseOf<typeof shareFetch>['responses'][number]

const noLeader = { leaderId: 0, leaderEpoch: 0 }

/** READ on the group. */
function mayUseGroup(api: ShareApi): Gate<ShareApi> {
  const mayRead = needs<ShareApi>('READ', 'GROUP', ({ groupId }) => groupId!, atTop(api))
  return (asked) => {
    const { request, image } = asked
    if (request.groupId !== null) return mayRead(asked)
    const { error, message } = findGroupRefusal(image, request.groupId)!
    return { refused: { ...atTop(api)(request, code(error)), errorMessage: message } }
  }
}

interface RefusedTopic {
  readonly errorCode: number
  readonly partitions: Set<number>
}

/** The wanted partitions of the topics that the client may not read, by topic ID. */
function listRefused(
  { request, access, image }: Asked<ShareApi>,
  isWanted: (partition: Topic['partitions'][number]) => boolean,
): Map<string, RefusedTopic> {
  const refused = new Map<string, RefusedTopic>()
  for (const { topicId, partitions } of request.topics) {
    const wanted = partitions.filter(isWanted)
    if (wanted.length === 0) continue
    const name = image.topicsById.get(topicId)?.name
    if (name !== undefined && access.allows('READ', 'TOPIC', name)) continue
    const error: ErrorName = name === undefined ? 'UNKNOWN_TOPIC_ID' : 'TOPIC_AUTHORIZATION_FAILED'
    const topic = refused.get(topicId) ?? { errorCode: code(error), partitions: new Set() }
    for (const { partitionIndex } of wanted) topic.partitions.add(partitionIndex)
    refused.set(topicId, topic)
  }
  return refused
}

/** READ on the group and on each topic. */
export const mayAcknowledgeShares: Rule<typeof shareAcknowledge> = inOrder(
  mayUseGroup(shareAcknowledge) as Gate<typeof shareAcknowledge>,
  (asked) => {
    const refused = listRefused(asked, () => true)
    if (refused.size === 0) return null
    const topics = asked.request.topics.filter(({ topicId }) => !refused.has(topicId))
    const refusals = [...refused].map(([topicId, { errorCode, partitions }]) => ({
      topicId,
      partitions: [...partitions].map((partitionIndex) => ({
        partitionIndex,
        errorCode,
        currentLeader: noLeader,
      })),
    }))
    return {
      request: { ...asked.request, topics },
      complete: (response) =>
        response.errorCode === 0
          ? { ...response, responses: [...response.responses, ...refusals] }
          : response,
    }
  },
)

/**
 * READ on the group, and on each topic with acknowledgements. A refused partition still joins the
 * session, which outlives this request, so the handler authorizes every read from a session.
 */
export const mayFetchShares: Rule<typeof shareFetch> = inOrder(
  mayUseGroup(shareFetch) as Gate<typeof shareFetch>,
  (asked) => {
    const refused = listRefused(asked, (partition) => partition.acknowledgementBatches.length > 0)
    if (refused.size === 0) return null
    const topics = asked.request.topics.map((topic) =>
      refused.has(topic.topicId) ? removeAcknowledgements(topic) : topic,
    )
    return {
      request: { ...asked.request, topics },
      complete(response) {
        if (response.errorCode !== 0) return response
        const responses = new Map(response.responses.map((topic) => [topic.topicId, topic]))
        for (const [topicId, refusal] of refused) {
          const fetched = responses.get(topicId)?.partitions ?? []
          responses.set(topicId, { topicId, partitions: addRefusal(fetched, refusal) })
        }
        return { ...response, responses: [...responses.values()] }
      },
    }
  },
)

const removeAcknowledgements = ({ topicId, partitions }: Topic): Topic => ({
  topicId,
  partitions: partitions.map((partition) => ({ ...partition, acknowledgementBatches: [] })),
})

const nothingFetched = {
  errorCode: 0,
  currentLeader: noLeader,
  records: new Uint8Array(0),
  acquiredRecords: [],
}

function addRefusal(
  fetched: FetchedTopic['partitions'],
  { errorCode, partitions }: RefusedTopic,
): FetchedTopic['partitions'] {
  const results = new Map(fetched.map((partition) => [partition.partitionIndex, partition]))
  for (const partitionIndex of partitions) {
    const result = results.get(partitionIndex) ?? { ...nothingFetched, partitionIndex }
    results.set(partitionIndex, { ...result, acknowledgeErrorCode: errorCode })
  }
  return [...results.values()]
}
