import type { ErrorName, KafkaError } from '../../protocol/errors.ts'
import { describeBrokerState, type Judgment, noQuorumLeader } from '../judgment.ts'
import { formatGroupNotes } from '../lag/notes.ts'
import type {
  BrokerView,
  ClusterView,
  GroupDetail,
  GroupView,
  LocalBroker,
  TopicView,
} from '../types.ts'

/**
 * Errors that mean that no broker has answered. Other errors, such as a refused login, are an
 * answer.
 */
const withoutAnswer: readonly ErrorName[] = [
  'NETWORK_EXCEPTION',
  'REQUEST_TIMED_OUT',
  'BROKER_NOT_AVAILABLE',
]

/** Whether the error means that no broker of the cluster answers. */
export const isSilence = ({ error }: KafkaError): boolean => withoutAnswer.includes(error)

/** Null unless all brokers of a local cluster are stopped or paused. */
export function outageOf(brokers: readonly Pick<LocalBroker, 'state'>[]): string | null {
  const states = new Set(brokers.map(({ state }) => state))
  if (states.size === 0 || states.has('running') || states.has('unreachable')) return null
  return states.has('stopped') ? 'the cluster is stopped' : 'the cluster is paused'
}

/** Why a group looks as it did some time ago. Null if its coordinator answers. */
export function oldGroup(
  { brokers, isSilent }: Pick<ClusterView, 'brokers' | 'isSilent'>,
  { coordinator }: Pick<GroupDetail, 'coordinator'>,
): string | null {
  const broker = brokers.find(({ id }) => id === coordinator)
  if (isSilent || broker === undefined || broker.state === 'running') return null
  const reason = `The group's coordinator, broker ${broker.id}, is ${broker.state}`
  return `${reason}. The data shown here is stale.`
}

/** The sentences that every view shows with a group's figures. */
export const listNotesOfGroup = ({ notes = [], isHeld }: GroupView): readonly string[] =>
  isHeld ? [...notes, 'some records are waiting for an open transaction'] : notes

/** The groups' notes, each with the groups that it concerns. */
export function listGroupNotes(groups: readonly GroupView[]): string[] {
  const notes = groups.flatMap((group) =>
    listNotesOfGroup(group).map((text) => ({ id: group.id, text })),
  )
  return formatGroupNotes(notes)
}

/** Whether this sentence of `problemsOf` means that clients can't use some partitions. */
export const isOutage = (problem: string): boolean =>
  problem.endsWith(' are offline') || problem === noQuorumLeader

/** Describes the problems of a cluster, with a sentence for each. The worst comes first. */
export function problemsOf({
  brokers,
  topics,
  judgment,
  failure,
  isReady,
}: {
  brokers: readonly BrokerView[]
  topics: readonly TopicView[]
  judgment: Judgment | null
  failure: KafkaError | null
  /** Whether the cluster has ever answered. */
  isReady: boolean
}): string[] {
  // The rest would repeat it with old numbers.
  if (failure !== null && isSilence(failure)) {
    const isLocal = brokers.some(({ canSignal }) => canSignal)
    const reason = isLocal ? '' : `: ${failure.message}`
    return [outageOf(brokers) ?? `no broker is reachable${reason}`]
  }
  const problems: string[] = failure === null ? [] : [failure.message]
  if (!isReady) return problems
  const offline = countOf(topics, (topic) => topic.offline)
  if (offline !== null) problems.push(`${offline} offline`)
  if (judgment?.outage) problems.push(judgment.outage.problem)
  else if (judgment?.controllerId === null) problems.push(noQuorumLeader)
  for (const { id, state } of brokers) {
    if (state !== 'running') problems.push(describeBrokerState({ id, state }))
  }
  const underReplicated = countOf(topics, (topic) => topic.underReplicated)
  if (underReplicated !== null) problems.push(`${underReplicated} under-replicated`)
  return problems
}

/**
 * Counts partitions as the consoles do everywhere else: without those of internal topics, which
 * are named for themselves. Null if there is none.
 */
function countOf(topics: readonly TopicView[], of: (topic: TopicView) => number): string | null {
  const texts = [false, true].flatMap((isInternal) => {
    const some = topics.filter((topic) => topic.isInternal === isInternal)
    const count = some.reduce((sum, topic) => sum + of(topic), 0)
    const total = some.reduce((sum, topic) => sum + topic.partitions, 0)
    return count === 0 ? [] : [`${count} of ${total} ${isInternal ? 'internal ' : ''}partitions`]
  })
  return texts.length === 0 ? null : `${texts.join(' and ')} are`
}
