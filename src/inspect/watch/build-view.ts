/** Turns the measurements of a Watch into the view that `top` and the web UI display. */

import { getOrCreate } from '../../base/get-or-create.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { LocalEvidence } from '../../client/local-evidence.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { offsetsTopic } from '../../protocol/names.ts'
import { type DiskEvidence, type Evidence, isFencedProcess } from '../findings/evidence.ts'
import { judge, sortWorstFirst, toView } from '../findings/finding.ts'
import { listFindings } from '../findings/list-findings.ts'
import { listOutOfSync } from '../findings/partitions.ts'
import { type Judgment, judgeContact } from '../judgment.ts'
import { Unknown } from '../tally.ts'
import type { BrokerView, ClusterView, GroupView, LocalBroker, TopicView } from '../types.ts'
import type { Brokers } from './brokers.ts'
import type { Events } from './events.ts'
import type { GroupSamples } from './group-samples.ts'
import { isSilence } from './problems.ts'
import { stepMs } from './series.ts'
import type { TopicSamples } from './topic-samples.ts'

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
  readonly localEvidence: LocalEvidence | null
  readonly disks: readonly DiskEvidence[]
  readonly connections: Brokers
  readonly listingErrors: ReadonlyMap<number, KafkaError | null>
  readonly offsetErrors: ReadonlyMap<number, KafkaError | null>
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
  const isSilent = measured.failure !== null && isSilence(measured.failure)
  // The leaders and in-sync replicas are those of the last metadata, which no banner calls old.
  const isUnconfirmed = measured.failure !== null && !isSilent
  const findContact = (id: number) =>
    isUnconfirmed ? new Unknown('failed') : measured.connections.findContact(id)
  for (const topic of measured.topics.values())
    topic.countUnanswered((id) => judgeContact(findContact(id), outage))
  const topics = sortedViews<TopicView>(measured.topics.values(), ({ name }) => name)
  const controllerId = isSilent || leaderId instanceof Unknown ? null : leaderId
  const brokers = buildBrokerViews(measured, controllerId)
  measured.events.brokers(now, brokers)
  if (!(leaderId instanceof Unknown)) measured.events.controller(now, leaderId)
  const ids = [...cache.brokers.keys()]
  const evidence = toEvidence(measured, brokers)
  const findings = sortWorstFirst(listFindings(evidence, { isConsole: true }))
  const hasRefused = evidence.brokers.some(
    ({ listingError, isLate }) => isLate || listingError !== undefined,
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
    hasUnlistedGroups: ids.some(isDown) || hasRefused || hasOfflineGroups || isUnconfirmed,
    findings: findings.map((finding) => toView(finding, measured.localEvidence?.target ?? {})),
    problems: judge(findings).problems.map(({ text }) => text),
    events: measured.events.latest,
    stepMs,
  }
}

function toEvidence(measured: Measurements, brokers: readonly BrokerView[]): Evidence {
  const { cache, connections, failure, localEvidence: local } = measured
  const isSilent = failure !== null && isSilence(failure)
  const hasMetadata = cache.clusterId !== null
  const isLocal = measured.local.length > 0
  const processes = isLocal && hasMetadata && failure === null ? (local?.brokers ?? []) : []
  const fenced = processes.filter((broker) => isFencedProcess(broker, cache.brokers))
  return {
    local,
    contact:
      failure === null
        ? 'answered'
        : { isSilent, message: isSilent && isLocal ? '' : failure.message },
    brokers: brokers.map(({ id, state }) => {
      if (!cache.brokers.has(id))
        return { id, state: fenced.some((broker) => broker.id === id) ? 'fenced' : state }
      const isDown = connections.findOutage(id) !== null
      return {
        id,
        state,
        isLate: connections.findContact(id) instanceof Unknown,
        listingError: isDown ? undefined : measured.listingErrors.get(id)?.message,
        offsetsError: isDown ? undefined : measured.offsetErrors.get(id)?.message,
      }
    }),
    quorum: measured.judgment,
    topics: [...measured.topics.values()].map(({ evidence }) => evidence),
    disks: measured.disks,
  }
}

function buildBrokerViews(measured: Measurements, controllerId: number | null): BrokerView[] {
  const counts = new Map<number, { leads: number; replicas: number; behind: number }>()
  const countOf = (id: number) =>
    getOrCreate(counts, id, () => ({ leads: 0, replicas: 0, behind: 0 }))
  const { brokers } = measured.cache
  for (const id of [...brokers.keys(), ...measured.local.map((each) => each.id)]) countOf(id)
  for (const { evidence } of measured.topics.values()) {
    if (evidence.isInternal) continue
    for (const partition of evidence.partitions) {
      if (partition.leader !== null) countOf(partition.leader).leads++
      for (const id of partition.replicas) countOf(id).replicas++
      for (const id of listOutOfSync(partition)) countOf(id).behind++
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
