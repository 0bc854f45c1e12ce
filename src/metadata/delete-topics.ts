/** DeleteTopics, by name or by id (KIP-516). */
import { zeroUuid } from '../base/uuid.ts'
import type { deleteTopics } from '../protocol/apis/delete-topics.ts'
import type { RequestOf, SentResponseOf } from '../protocol/schema.ts'
import { addRecord, brokerConfigs, type Step } from './controller-state.ts'
import { attempt, type Fault, fault, noFault } from './faults.ts'
import { type MutationQuota, mutationQuota } from './mutation-quota.ts'
import { record } from './records.ts'

type Request = RequestOf<typeof deleteTopics>
type Response = SentResponseOf<typeof deleteTopics>
type Answer = Response['responses'][number]

/** One distinct entry of a request. */
export interface Deletion {
  readonly name: string | null
  readonly topicId: string
  /** How often the request names it. */
  times: number
}

/** The first version with the error THROTTLING_QUOTA_EXCEEDED. */
const quotaErrorSince = 5

export function removeTopics(step: Step, request: Request): Response {
  const requested = listDeletions(request)
  if (!brokerConfigs(step).get('delete.topic.enable')) {
    return answerOf(requested.map((each) => refusal(each, fault('TOPIC_DELETION_DISABLED'))))
  }
  const ids = new Set(requested.filter(({ name }) => name === null).map(({ topicId }) => topicId))
  const names = new Set(
    requested.filter(({ topicId }) => topicId === zeroUuid).map(({ name }) => name),
  )
  const quota = mutationQuota(step, quotaErrorSince)
  const answers = requested.flatMap((each) => removeTopic(step, each, { ids, names, quota }))
  return { throttleTimeMs: quota.throttleMs, responses: answers }
}

export function listDeletions({ topics, topicNames }: Request): Deletion[] {
  const named = topicNames.map((name) => ({ name, topicId: zeroUuid }))
  const found = new Map<string, Deletion>()
  for (const { name, topicId } of [...topics, ...named]) {
    const key = JSON.stringify([name, topicId])
    const known = found.get(key)
    if (known === undefined) found.set(key, { name, topicId, times: 1 })
    else known.times++
  }
  return [...found.values()]
}

interface Others {
  /** The topics that the request names by id and by name. */
  readonly ids: ReadonlySet<string>
  readonly names: ReadonlySet<string | null>
  readonly quota: MutationQuota
}

/** One result, or none if another entry of the request names the same topic and has the result. */
function removeTopic(step: Step, requested: Deletion, { ids, names, quota }: Others): Answer[] {
  const refused = findDeletionFault(requested)
  if (refused !== null) return [refusal(requested, refused)]
  const { topicsByName, topicsById } = step.image
  const byName = requested.name !== null
  const topic = byName ? topicsByName.get(requested.name) : topicsById.get(requested.topicId)
  if (topic === undefined) {
    return [refusal(requested, fault(byName ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'UNKNOWN_TOPIC_ID'))]
  }
  const { name, id: topicId } = topic
  if (!byName && names.has(name)) return []
  if (byName && ids.has(topicId)) {
    const message = 'The provided topic name maps to an ID that was already supplied.'
    return [{ name, topicId, ...fault('INVALID_REQUEST', message) }]
  }
  const refusedByQuota = attempt(() => quota.charge(topic.partitions.length))
  if (refusedByQuota.errorCode !== 0) return [{ name, topicId, ...refusedByQuota }]
  addRecord(step, record('removeTopic', 0, { topicId }))
  return [{ name, topicId, ...noFault }]
}

export function findDeletionFault({ name, topicId, times }: Deletion): Fault | null {
  const invalid = (message: string) => fault('INVALID_REQUEST', message)
  if (name === null && topicId === zeroUuid) {
    return invalid('Neither topic name nor id were specified.')
  }
  if (name !== null && topicId !== zeroUuid) {
    return invalid('You may not specify both topic name and topic id.')
  }
  if (times === 1) return null
  return invalid(name === null ? 'Duplicate topic id.' : 'Duplicate topic name.')
}

const refusal = ({ name, topicId }: Deletion, why: Fault): Answer => ({ name, topicId, ...why })

const answerOf = (responses: Response['responses']): Response => ({ throttleTimeMs: 0, responses })
