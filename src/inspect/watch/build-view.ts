/** Turns the measurements of a Watch into the view that `top` and the web UI display. */
import type { Cluster } from '../../client/cluster.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { offsetsTopic } from '../../protocol/names.ts'
import { type Judgment, judgeContact } from '../judgment.ts'
import { Unknown } from '../tally.ts'
import type { BrokerView, ClusterView, GroupView, LocalBroker, TopicView } from '../types.ts'
import type { Brokers } from './brokers.ts'
import type { Events } from './events.ts'
import type { GroupSamples } from './group-samples.ts'
import { isSilence, problemsOf } from './problems.ts'
import { stepMs } from './series.ts'
import { isInternalTopic, type TopicSamples } from './topic-samples.ts'

interface Measurements {
  readonly name: string
  readonly isLocal: boolean
  readonly mayHide: boolean
  readonly cache: Cluster['cache']
  readonly topics: ReadonlyMap<string, TopicSamples>
  readonly groups: ReadonlyMap<string, GroupSamples>
  /** Replica sizes by broker, topic and partition. */
  readonly sizes: ReadonlyMap<number, ReadonlyMap<string, ReadonlyMap<number, bigint>>>
  readonly local: readonly LocalBroker[]
  readonly connections: Brokers
  readonly listingErrors: ReadonlyMap<number, KafkaError | null>
  /** Building a view records broker and controller changes here. */
  readonly events: Events
  /** Null until the quorum has been checked. */
  readonly judgment: Judgment | null
  readonly failure: KafkaError | null
  /** When a broker last responded. */
  readonly answeredAt: number
  readonly now: number
}

export function buildView(measured: Measurements): ClusterView {
  const { cache, now, judgment } = measured
  const { controllerId: leaderId = new Unknown('late'), outage = null } = judgment ?? {}
  const isDown = (id: number) => measured.connections.findOutage(id) !== null
  const findContact = (id: number) => measured.connections.findContact(id)
  for (const topic of measured.topics.values())
    topic.countUnanswered((id) => judgeContact(findContact(id), outage))
  const topics = sortedViews<TopicView>(measured.topics.values(), ({ name }) => name)
  const isSilent = measured.failure !== null && isSilence(measured.failure)
  const controllerId = isSilent || leaderId instanceof Unknown ? null : leaderId
  const brokers = buildBrokerViews(measured, controllerId)
  measured.events.brokers(now, brokers)
  if (!(leaderId instanceof Unknown)) measured.events.controller(now, leaderId)
  const ids = [...cache.brokers.keys()]
  const refusals = ids.flatMap((id) => {
    const error = isDown(id) ? undefined : measured.listingErrors.get(id)
    return error == null ? [] : `broker ${id} didn't list its groups: ${error.message}`
  })
  const late = ids.flatMap((id) =>
    findContact(id) instanceof Unknown ? `broker ${id} didn't answer a request` : [],
  )
  const hasOfflineGroups = topics.some(({ name, offline }) => name === offsetsTopic && offline > 0)
  return {
    at: isSilent ? measured.answeredAt : now,
    isSilent,
    clusterId: cache.clusterId ?? '',
    name: measured.name,
    controllerId,
    isControllerUnknown: leaderId instanceof Unknown,
    isChecking: judgment === null,
    outage: isSilent ? null : outage,
    isLocal: measured.isLocal,
    brokers,
    topics,
    groups: sortedViews<GroupView>(measured.groups.values(), ({ id }) => id),
    mayHide: measured.mayHide,
    isLoadingGroups: ids.some((id) => !isDown(id) && !measured.listingErrors.has(id)),
    hasUnlistedGroups: ids.some(isDown) || refusals.length > 0 || hasOfflineGroups,
    problems: problemsOf({
      brokers,
      topics,
      judgment,
      failure: measured.failure,
      isReady: cache.clusterId !== null,
    }).concat(isSilent ? [] : [...late, ...refusals]),
    events: measured.events.latest,
    stepMs,
  }
}

function buildBrokerViews(measured: Measurements, controllerId: number | null): BrokerView[] {
  const counts = new Map<number, { leads: number; replicas: number; behind: number }>()
  const countOf = (id: number) => {
    let count = counts.get(id)
    if (count === undefined) {
      count = { leads: 0, replicas: 0, behind: 0 }
      counts.set(id, count)
    }
    return count
  }
  const { brokers } = measured.cache
  for (const id of [...brokers.keys(), ...measured.local.map((each) => each.id)]) countOf(id)
  for (const { metadata } of measured.topics.values()) {
    if (isInternalTopic(metadata)) continue
    for (const { leaderId, replicas, isr } of metadata.partitions) {
      if (leaderId >= 0) countOf(leaderId).leads++
      for (const id of replicas) {
        const count = countOf(id)
        count.replicas++
        if (!isr.includes(id)) count.behind++
      }
    }
  }
  return [...counts]
    .sort(([a], [b]) => a - b)
    .map(([id, count]): BrokerView => {
      const known = brokers.get(id)
      const local = measured.local.find((each) => each.id === id)
      // On a socket, the metadata names other sockets, which have no port.
      const [, host = known?.port ? known.host : '', port = known?.port ?? 0] =
        /^(.*):(\d+)$/.exec(local?.address ?? '') ?? []
      const isReachable = measured.connections.findContact(id) !== 'unreachable'
      return {
        id,
        host,
        port: Number(port),
        rack: known?.rack ?? null,
        state: local?.state ?? (isReachable ? 'running' : 'unreachable'),
        isController: id === controllerId,
        ...count,
        ...(measured.judgment?.outage && { isUnconfirmed: true }),
        bytes: sumSizes(measured.sizes.get(id)),
        canSignal: local !== undefined,
      }
    })
}

function sortedViews<V>(samples: Iterable<{ view(): V }>, nameOf: (view: V) => string): V[] {
  const views = [...samples].map((each) => each.view())
  return views.sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1))
}

function sumSizes(
  sizes: ReadonlyMap<string, ReadonlyMap<number, bigint>> | undefined,
): bigint | null {
  if (sizes === undefined) return null
  let sum = 0n
  for (const ofTopic of sizes.values()) for (const size of ofTopic.values()) sum += size
  return sum
}
