/** Finds the errors and the throttling in a response of any API. */
import type { MetadataImage } from '../../metadata/image.ts'
import { fetch } from '../../protocol/apis/fetch.ts'
import { findCoordinator } from '../../protocol/apis/find-coordinator.ts'
import { joinGroup } from '../../protocol/apis/join-group.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { produce } from '../../protocol/apis/produce.ts'
import { saslAuthenticate } from '../../protocol/apis/sasl-authenticate.ts'
import { saslHandshake } from '../../protocol/apis/sasl-handshake.ts'
import { code, errorName } from '../../protocol/errors.ts'
import type { AnyApi, RequestOf } from '../../protocol/schema.ts'
import type { RefusedRequest } from './refusals.ts'

type Topics = Pick<MetadataImage, 'topicsById'>

/** The fields that Kafka's responses have in common, at any depth. */
type Part = {
  readonly errorCode?: number
  readonly errorMessage?: string | null | undefined
  readonly partitionErrorCode?: number
  readonly throttleTimeMs?: number
  readonly name?: string | null | undefined
  readonly topic?: string
  readonly topicName?: string
  readonly topicId?: string | undefined
  readonly groupId?: string | null
  readonly key?: string
  readonly responses?: readonly Part[]
  readonly partitions?: readonly Part[]
  readonly partitionResponses?: readonly Part[]
}

/** Newer versions have topic ids instead of names. Empty if there is neither. */
export const findTopicName = (
  { name, topic, topicName, topicId }: Omit<Part, 'partitions'>,
  image: Topics,
): string => name || topic || topicName || (topicId && image.topicsById.get(topicId)?.name) || ''

/** A quick test, so that a successful Produce or Fetch allocates nothing. */
export function mayHaveRefusals({ key }: AnyApi, response: unknown): boolean {
  // A failed login is recorded when its connection is closed, along with the reason.
  if (key !== produce.key && key !== fetch.key) {
    return key !== saslAuthenticate.key && key !== saslHandshake.key
  }
  const { errorCode, throttleTimeMs, responses } = response as Part
  if (errorCode || throttleTimeMs) return true
  for (const topic of responses ?? []) {
    for (const partition of topic.partitionResponses ?? topic.partitions ?? []) {
      if (partition.errorCode) return true
    }
  }
  return false
}

type Answered = { readonly api: AnyApi; readonly request: unknown; readonly response: unknown }

/** A member gets this at each first join (KIP-394). */
const memberIdRequired = code('MEMBER_ID_REQUIRED')
/** An error for many topics at once must not evict the errors of other clients. */
const refusalsMax = 20

/** Errors whose name says little, and whose message is the same at each attempt. */
const explainedErrors =
  /^(GROUP_ID_NOT_FOUND|INVALID_REQUEST|INVALID_REGULAR_EXPRESSION|STREAMS_INVALID_TOPOLOGY)/

/** One refusal for each error, topic and group. */
export function findRefusals(
  { api, request, response }: Answered,
  image: Topics,
): RefusedRequest[] {
  const found = new Map<string, RefusedRequest>()
  const lookup =
    api.key === findCoordinator.key ? (request as RequestOf<typeof findCoordinator>) : null
  const findsGroup = lookup?.keyType === 0
  // The errors of partitions in metadata describe the cluster, not the request.
  const depthMax = api.key === metadata.key ? 1 : 3

  function visit(part: Part, depth: number, named: Part | null, outerGroup: string): void {
    const holder = part.name || part.topic || part.topicName || part.topicId ? part : named
    const group = part.groupId || (findsGroup && part.key) || outerGroup
    const errorCode = part.errorCode || part.partitionErrorCode
    if (errorCode && errorCode !== memberIdRequired && found.size < refusalsMax) {
      const topic = holder === null ? '' : findTopicName(holder, image)
      const refused = { api: api.name, error: errorName(errorCode), topic, group }
      found.set(`${errorCode} ${topic} ${group}`, {
        ...refused,
        reason: explainedErrors.test(refused.error)
          ? (part.errorMessage ?? '')
          : listAssignors(api, request),
      })
    }
    if (depth === depthMax) return
    for (const field in part) {
      const items = part[field as keyof Part]
      if (!Array.isArray(items) || typeof items[0] !== 'object') continue
      for (const item of items) if (item !== null) visit(item, depth + 1, holder, group)
    }
  }

  const group = (findsGroup ? lookup.key : (request as Part | null)?.groupId) ?? ''
  visit(response as Part, 0, null, group)
  const { throttleTimeMs: throttledMs, responses } = response as Part
  if (!throttledMs) return [...found.values()]
  const topic = responses?.[0] === undefined ? '' : findTopicName(responses[0], image)
  return [...found.values(), { api: api.name, error: 'NONE', topic, group, throttledMs }]
}

const listAssignors = ({ key }: AnyApi, request: unknown): string =>
  key === joinGroup.key
    ? (request as RequestOf<typeof joinGroup>).protocols.map(({ name }) => name).join(', ')
    : ''
