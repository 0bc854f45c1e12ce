/** Turns the findings about the cluster as a whole into the causes and notes of `jackdaw why`. */
import { capitalize, nameBrokers, plural } from '../../base/format.ts'
import { groupBy } from '../../base/group-by.ts'
import type { DataReport } from '../../client/local-evidence.ts'
import { formatCommand } from '../connect-options.ts'
import type { Evidence, TopicEvidence } from '../findings/evidence.ts'
import {
  type AffectedPartition,
  type ClusterFinding,
  describeFaultCount,
  type FindingKind,
  judge,
} from '../findings/finding.ts'
import { listFindings, listPartitionFindings } from '../findings/list-findings.ts'
import { abridgeReports } from '../findings/reports.ts'
import { listRemedyWords, outageEffects } from '../judgment.ts'
import { Unknown } from '../tally.ts'
import type { Finding } from './cause.ts'
import type { Facts } from './facts.ts'
import { namesOf } from './why-lag.ts'

export interface ClusterDiagnosis {
  /** The causes and notes that concern what was asked about. */
  readonly findings: readonly Finding[]
  readonly faults: readonly Finding[]
  /** They are about other topics, or about the past, so they decide nothing. */
  readonly asides: readonly Finding[]
  /** False if something rules out "No problems found". */
  readonly allowsAllClear: boolean
  /** What to add to the verdict, with a leading space. */
  readonly reservations: string
}

/** Records still arrive in spite of these, so the verdict only has to name them. */
const survivable: readonly FindingKind[] = ['absent-broker', 'under-replicated']

export function diagnoseCluster(facts: Facts): ClusterDiagnosis {
  const { asked, topics, local, impaired = [] } = facts
  const names = new Set([asked, ...topics.map(({ name }) => name)])
  const isOwnLoss = ({ kind, topic }: DataReport) =>
    kind === 'loss' &&
    (asked === null || topic === asked || topics.some((at) => at.name === topic && !at.isInternal))
  const all = listFindings(
    toEvidence(facts, (report) => report.kind !== 'loss' || isOwnLoss(report)),
  )
  const isElsewhere = ({ fault }: ClusterFinding) =>
    asked !== null && fault?.topic != null && !names.has(fault.topic)
  const own = all.filter((finding) => !isElsewhere(finding))
  const { faults } = judge(own)
  const ofOthers = listPartitionFindings(impaired.filter(({ name }) => !names.has(name)))
  return {
    findings: [
      ...own.flatMap((finding) => describeFinding(finding, facts)),
      ...describeFullDisks(own),
      ...findSmallTopics(facts, own),
    ],
    faults: faults.map(describeFault),
    asides: [
      ...describeRecovery(local?.reports.filter((report) => !isOwnLoss(report)) ?? []),
      ...all.filter(isElsewhere).map(describeFault),
      ...ofOthers
        .filter(({ severity }) => severity !== 'note')
        .flatMap((finding) => describeFinding(finding, facts))
        .map((finding) => ({ ...finding, command: ['why', finding.topics![0]!], isNote: true })),
    ],
    allowsAllClear: judge(own.filter(({ kind }) => !survivable.includes(kind))).isAllClear,
    reservations: listReservations(own)
      .map((sentence) => ` ${sentence}`)
      .join(''),
  }
}

function toEvidence(facts: Facts, isWanted: (report: DataReport) => boolean): Evidence {
  const { brokers, topics, local = null, outage = null } = facts
  const impaired = new Map(facts.impaired?.map((topic) => [topic.name, topic]))
  return {
    local: local && { ...local, reports: local.reports.filter(isWanted) },
    // What hasn't answered is a gap of the diagnosis.
    contact: 'answered',
    brokers: brokers.map(({ id, isRunning }) => ({ id, state: isRunning ? 'running' : 'fenced' })),
    quorum: { controllerId: new Unknown('unasked'), outage },
    topics: topics.map(
      (topic): TopicEvidence => ({
        ...(impaired.get(topic.name) ?? topic),
        minIsr: topic.inSyncMin,
      }),
    ),
    disks: brokers.flatMap(({ id: brokerId, fullDirectories }) =>
      fullDirectories.map((path) => ({ brokerId, path })),
    ),
  }
}

function listReservations(findings: readonly ClusterFinding[]): string[] {
  const { problems, faults } = judge(findings)
  const down = problems.flatMap(({ kind, brokerId }) => (kind === 'absent-broker' ? brokerId! : []))
  const isSaid = ({ kind }: ClusterFinding) =>
    kind === 'absent-broker' || (kind === 'under-replicated' && down.length > 0)
  const verb = down.length === 1 ? 'is' : 'are'
  return [
    ...(down.length === 0
      ? []
      : [`the cluster is running without ${nameBrokers(down)}, which ${verb} down`]),
    ...problems.flatMap((finding) => (isSaid(finding) ? [] : finding.text)),
    ...(faults.length === 0 ? [] : [describeFaultCount(faults.length)]),
  ].map((text) => `${capitalize(text)}.`)
}

const ofCluster = { topic: null, group: null }

const describeFault = ({ text, remedies, fault }: ClusterFinding): Finding => ({
  ...ofCluster,
  kind: 'fault',
  text: `${capitalize(text)}.`,
  evidence: fault?.error ? ['A cause with that error may only be the effect of this fault.'] : [],
  command: remedies[0]!,
})

function describeFinding(finding: ClusterFinding, facts: Facts): Finding[] {
  const { kind, remedies, partitions = [], reports = [] } = finding
  const text = `${capitalize(finding.text)}.`
  switch (kind) {
    case 'no-majority': {
      const [command = ['top'], ...later] = remedies
      const target = facts.local?.target ?? {}
      const evidence = [
        outageEffects,
        ...(remedies.length === 0 ? ['Check that most of its controllers are running.'] : []),
        ...later.map((next) => `After the command below, run "${formatCommand(next, target)}".`),
      ]
      const whole = facts.outage ? `${capitalize(facts.outage.text)}.` : text
      return [{ ...ofCluster, kind, text: whole, evidence, command }]
    }
    case 'cut-off': {
      const evidence = ['Clients that use it get outdated metadata, or no response.']
      return [{ ...ofCluster, kind, text, evidence, command: remedies[0] ?? ['logs'] }]
    }
    case 'data-lost': {
      const evidence = [
        ...abridgeReports(reports),
        'The command below recovers nothing, and dismisses all loss reports.',
      ]
      const topics = reports.flatMap(({ topic }) => topic ?? [])
      const command = ['status', '--dismiss-losses']
      return [{ ...ofCluster, kind, topics, text, evidence, command }]
    }
    case 'no-leader': {
      const what = "no leader, so clients can't produce or consume there."
      return [{ kind, stage: 'no-leader', ...describePartitions(partitions, facts, what) }]
    }
    case 'too-few-in-sync': {
      const { isr, replicas, minIsr } = partitions[0]!
      const where = partitions.length > 1 ? `In ${namesOf(partitions.slice(0, 1))}, ` : ''
      const what = 'too few in-sync replicas, so writes with acks=all are rejected.'
      const described = describePartitions(partitions, facts, what, [
        `${where}${isr.length} of ${replicas.length} replicas ${isr.length === 1 ? 'is' : 'are'} in sync, and min.insync.replicas is ${minIsr}.`,
        "Consumers don't get records that are written with acks=1 in the meantime, either.",
      ])
      return [{ kind, stage: 'write-rejected', ...described }]
    }
    case 'moving': {
      const command = ['reassign-partitions', '--list']
      return [{ ...ofCluster, kind, text, evidence: [], command, isNote: true }]
    }
    default:
      return []
  }
}

/** One finding for all partitions with the same damage, however many topics the brokers had. */
function describePartitions(
  some: readonly Pick<AffectedPartition, 'topic' | 'partition' | 'replicas'>[],
  { brokers, timelines, local }: Facts,
  what: string,
  evidence: readonly string[] = [],
): Omit<Finding, 'kind'> {
  const isDown = (id: number) => !brokers.some((broker) => broker.id === id && broker.isRunning)
  const names = [...new Set(some.map(({ topic }) => topic))]
  const down = [...new Set(some.flatMap(({ replicas }) => replicas.filter(isDown)))].sort(
    (a, b) => a - b,
  )
  const isOne = down.length === 1
  // Only local brokers have a timeline, and only those can be started from here.
  const states = down.map(
    (id) => local?.brokers.find((at) => at.id === id) ?? { id, state: 'stopped' },
  )
  const [remedy] = timelines === null ? [] : listRemedyWords(states)
  return {
    topic: names.length === 1 ? names[0]! : null,
    topics: names,
    group: null,
    text: `${namesOf(some)} ${some.length === 1 ? 'has' : 'have'} ${what}`,
    evidence: [
      ...evidence,
      ...(names.length > 1
        ? [`That is ${plural(some.length, 'partition')} in ${names.length} topics.`]
        : []),
      ...(down.length === 0
        ? []
        : [
            `Broker ${down.join(' and ')}, which ${isOne ? 'has' : 'have'} a replica, ${isOne ? 'is' : 'are'} offline: stopped, paused or cut off.`,
          ]),
    ],
    command: remedy ?? ['topics', '--describe', '--topic', names[0]!],
  }
}

function describeFullDisks(findings: readonly ClusterFinding[]): Finding[] {
  const disks = findings.filter(({ kind }) => kind === 'disk-full')
  return [...groupBy(disks, ({ brokerId }) => brokerId)].map(([id, ofBroker]) => ({
    ...ofCluster,
    kind: 'disk-full',
    text: `The disk of broker ${id} is full or has failed, so the broker is rejecting writes.`,
    evidence: [`Its data is in ${ofBroker.map(({ path }) => path).join(', ')}.`],
    command: ['log-dirs', '--describe', '--broker-list', String(id)],
  }))
}

/** Only a cluster without a timeline can be an older Kafka, which doesn't cap the minimum. */
function findSmallTopics(facts: Facts, findings: readonly ClusterFinding[]): Finding[] {
  if (facts.timelines !== null || findings.some(({ kind }) => kind === 'too-few-in-sync')) return []
  const small = facts.topics.flatMap(({ name: topic, inSyncMin, partitions }) =>
    partitions
      // Azure Event Hubs names a leader, but no replicas.
      .filter(({ leader, replicas }) => leader !== null && replicas.length > 0)
      .filter(({ replicas }) => replicas.length < inSyncMin)
      .map((partition) => ({ ...partition, topic })),
  )
  if (small.length === 0) return []
  const described = describePartitions(small, facts, 'fewer replicas than min.insync.replicas.', [
    'Kafka 4 accepts writes with acks=all anyway, but older versions may not.',
  ])
  return [{ kind: 'too-few-in-sync', ...described, isNote: true }]
}

function describeRecovery(reports: readonly DataReport[]): Finding[] {
  if (reports.length === 0) return []
  const text = 'A broker has failed or found damage.'
  const evidence = abridgeReports(reports)
  return [{ ...ofCluster, kind: 'recovery', text, evidence, command: ['status'], isNote: true }]
}
