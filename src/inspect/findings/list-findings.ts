/**
 * The one list of findings about a cluster. `status`, `doctor`, `why`, `top` and the web UI collect
 * evidence in their own ways, but none of them judges it.
 */
import { describeLeaderless, nameBrokers, plural } from '../../base/format.ts'
import type { InjectedFault, LocalEvidence } from '../../client/local-evidence.ts'
import type { QuorumOutage } from '../../client/quorum-outage.ts'
import { describeBrokerState, listRemedyWords, noQuorumLeader } from '../judgment.ts'
import { Unknown } from '../tally.ts'
import type { BrokerEvidence, Evidence, TopicEvidence } from './evidence.ts'
import type { AffectedPartition, ClusterFinding, FindingKind, Severity } from './finding.ts'
import { isBelowMinIsr, isUnderReplicated, lacksReplica, listCopying } from './partitions.ts'

interface Wording {
  /** A console hides internal topics, so it counts them apart, and has one line for an outage. */
  readonly isConsole?: boolean
  /** The text is for a terminal. Pipes and JSON keep their words, such as `1 of 1 partitions`. */
  readonly isScreen?: boolean
}

/** Causes come before their effects. */
export function listFindings(evidence: Evidence, wording: Wording = {}): ClusterFinding[] {
  const { local, contact, topics } = evidence
  const brokers = mergeBrokers(evidence)
  const cuts = findCuts(local, evidence.quorum?.outage ?? null)
  const ofData = [...findDisks(evidence), ...findReports(local)]
  if (contact !== 'answered' && !(contact instanceof Unknown) && contact.isSilent) {
    // The rest would repeat it with old numbers.
    const ofSilence = findSilence(brokers, contact.message, wording)
    return [...ofSilence, ...cuts, ...ofData, ...findFaults(local), ...findAddition(local)]
  }
  return [
    ...findFailure(evidence),
    ...findAbsentBrokers(brokers, cuts, evidence),
    ...cuts,
    ...ofData,
    ...findQuorumTrouble(evidence),
    ...listPartitionFindings(topics, wording),
    ...findUnanswered(evidence),
    ...findFaults(local),
    ...findAddition(local),
  ]
}

const finding = (
  kind: FindingKind,
  severity: Severity,
  text: string,
  details: Partial<ClusterFinding> = {},
): ClusterFinding => ({ kind, severity, text, remedies: [], ...details })

/** A process knows better than the metadata, which lists a broker for a while after its end. */
function mergeBrokers({ brokers, local }: Evidence): BrokerEvidence[] {
  const merged = new Map(brokers.map((broker) => [broker.id, broker]))
  for (const { id, state } of local?.brokers ?? []) {
    if (state !== 'running' || !merged.has(id)) merged.set(id, { id, state })
  }
  return [...merged.values()].sort((a, b) => a.id - b.id)
}

/** Null unless all of these brokers are stopped or paused. */
export function describeHalt(brokers: readonly Pick<BrokerEvidence, 'state'>[]): string | null {
  const isHalted = brokers.every(({ state }) => state === 'stopped' || state === 'paused')
  if (brokers.length === 0 || !isHalted) return null
  const isStopped = brokers.some(({ state }) => state === 'stopped')
  return isStopped ? 'the cluster is stopped' : 'the cluster is paused'
}

function findSilence(
  brokers: readonly BrokerEvidence[],
  reason: string,
  { isConsole }: Wording,
): ClusterFinding[] {
  const silence = `no broker is reachable${reason === '' ? '' : `: ${reason}`}`
  if (isConsole) return [finding('no-contact', 'outage', describeHalt(brokers) ?? silence)]
  const absent = brokers.filter(({ state }) => state !== 'running')
  const isExplained = absent.length > 0 && absent.length === brokers.length
  return [
    ...absent.map((broker) => describeAbsence(broker, 'outage')),
    ...(isExplained ? [] : [finding('no-contact', 'outage', silence)]),
  ]
}

const findFailure = ({ contact }: Evidence): ClusterFinding[] =>
  contact === 'answered' || contact instanceof Unknown
    ? []
    : [finding('no-contact', 'problem', contact.message)]

const describeAbsence = (broker: BrokerEvidence, severity: Severity): ClusterFinding =>
  finding('absent-broker', severity, describeBrokerState(broker), {
    brokerId: broker.id,
    remedies: listRemedyWords([broker]),
  })

function findAbsentBrokers(
  brokers: readonly BrokerEvidence[],
  cuts: readonly ClusterFinding[],
  evidence: Evidence,
): ClusterFinding[] {
  const cutIds = cuts.map(({ brokerId }) => brokerId)
  const isEffectOfCut = ({ id, state }: BrokerEvidence) =>
    cutIds.includes(id) && (state === 'fenced' || state === 'unreachable')
  // No client misses a node that the cluster doesn't list, such as a dedicated controller.
  const isListed = (id: number) => evidence.brokers.some((broker) => broker.id === id)
  return brokers
    .filter((broker) => broker.state !== 'running' && !isEffectOfCut(broker))
    .map((broker) => describeAbsence(broker, isListed(broker.id) ? 'problem' : 'warning'))
}

const endFaults = [['fail', '--end']]

/** The only broker of a cluster has no others to lose, but it can lose its clients. */
const isHarmfulCut = (fault: InjectedFault, { brokers }: LocalEvidence): boolean =>
  fault.type === 'cut-off' && (brokers.length > 1 || fault.from === 'everybody')

export function findCuts(
  local: LocalEvidence | null,
  outage: QuorumOutage | null,
): ClusterFinding[] {
  if (local === null) return []
  const injected = local.faults.filter((fault) => isHarmfulCut(fault, local))
  if (injected.length > 0) {
    return injected.map((fault) =>
      finding('cut-off', 'problem', fault.effect, {
        brokerId: fault.brokers[0]!,
        remedies: endFaults,
        fault,
      }),
    )
  }
  // Without a majority, the brokers only differ in how soon they notice.
  if (outage !== null) return []
  return local.isolated.map((brokerId) =>
    finding('cut-off', 'problem', `broker ${brokerId} is cut off from the controller`, {
      brokerId,
    }),
  )
}

const findFaults = (local: LocalEvidence | null): ClusterFinding[] =>
  (local?.faults ?? [])
    .filter((fault) => !isHarmfulCut(fault, local!))
    .map((fault) =>
      finding('fault', 'fault', `injected fault: ${fault.effect}`, { remedies: endFaults, fault }),
    )

const findAddition = (local: LocalEvidence | null): ClusterFinding[] =>
  local?.unfinishedAddition
    ? [finding('unfinished-addition', 'note', local.unfinishedAddition, { remedies: [['start']] })]
    : []

function findDisks({ local, disks = [] }: Evidence): ClusterFinding[] {
  const measured = local?.fullDisks ?? []
  const reported = disks.filter(
    ({ brokerId, path }) => !measured.some((at) => at.brokerId === brokerId && at.path === path),
  )
  return [
    ...measured.map((disk) =>
      finding('disk-full', 'problem', `the disk that holds ${disk.path} is full`, disk),
    ),
    ...reported.map(({ brokerId, path, isFull }) => {
      const state = isFull ? 'is full' : 'is full or has failed'
      const text = `the disk that holds ${path} on broker ${brokerId} ${state}`
      return finding('disk-full', 'problem', text, { brokerId, path })
    }),
  ]
}

function findReports(local: LocalEvidence | null): ClusterFinding[] {
  const select = (wanted: string) => local?.reports.filter(({ kind }) => kind === wanted) ?? []
  const [losses, damage] = [select('loss'), select('damage')]
  return [
    finding('data-lost', 'warning', 'data was lost', { reports: losses }),
    finding('damage', 'problem', "a coordinator's log is damaged", { reports: damage }),
  ].filter(({ reports }) => reports!.length > 0)
}

function findQuorumTrouble({ quorum, local }: Evidence): ClusterFinding[] {
  if (quorum === null) return []
  const { controllerId, outage } = quorum
  if (outage !== null) {
    const remedies = listRemedyWords(outage.absent)
    return [finding('no-majority', 'outage', outage.problem, { remedies })]
  }
  if (typeof controllerId === 'number') return []
  const running = local?.brokers.filter(({ state }) => state === 'running') ?? []
  const hasNone = running.length > 0 && running.every(({ lacksController }) => lacksController)
  if (controllerId === null || hasNone) return [finding('no-majority', 'outage', noQuorumLeader)]
  // Other clusters may forbid the request, or fail it in their own ways.
  const isExpected = local !== null && ['late', 'failed'].includes(controllerId.reason)
  return isExpected ? [describeUnknown('the metadata quorum', controllerId)] : []
}

function findUnanswered({ contact, brokers }: Evidence): ClusterFinding[] {
  const texts = [
    ...brokers.flatMap(({ id, isLate }) => (isLate ? `broker ${id} didn't answer a request` : [])),
    ...brokers.flatMap(({ id, listingError }) =>
      listingError === undefined ? [] : `broker ${id} didn't list its groups: ${listingError}`,
    ),
    ...brokers.flatMap(({ id, offsetsError }) =>
      offsetsError === undefined ? [] : `broker ${id} didn't return some offsets: ${offsetsError}`,
    ),
  ]
  return [
    ...(contact instanceof Unknown ? [describeUnknown('the running brokers', contact)] : []),
    ...texts.map((text) => finding('unanswered', 'unknown', text)),
  ]
}

const describeUnknown = (subject: string, { reason }: Unknown): ClusterFinding =>
  finding(
    'unanswered',
    'unknown',
    reason === 'late' ? `no answer yet from ${subject}` : `${subject} couldn't be asked`,
  )

/** The part of the list that `topics` needs. */
export function listPartitionFindings(
  topics: readonly TopicEvidence[],
  { isConsole = false, isScreen = isConsole }: Wording = {},
): ClusterFinding[] {
  const impaired = topics.flatMap(({ name: topic, minIsr, partitions }) =>
    partitions
      .filter((partition) => partition.leader === null || lacksReplica(partition))
      .map((partition): AffectedPartition => ({ ...partition, topic, minIsr })),
  )
  const find = (
    [kind, severity]: [FindingKind, Severity],
    isAffected: (partition: AffectedPartition) => boolean,
    describe: (partitions: readonly AffectedPartition[]) => string,
  ) => {
    const partitions = impaired.filter(isAffected)
    return partitions.length === 0
      ? []
      : [finding(kind, severity, describe(partitions), { partitions })]
  }
  const formatShare = (some: readonly AffectedPartition[]) =>
    describeShare(some, topics, { isConsole, isScreen })
  return [
    ...find(
      ['no-leader', 'outage'],
      ({ leader }) => leader === null,
      (some) => (isConsole ? `${formatShare(some)} offline` : describeLeaderless(some.length)),
    ),
    ...find(
      ['too-few-in-sync', 'problem'],
      (partition) => isBelowMinIsr(partition, partition.minIsr),
      ({ length }) =>
        `${plural(length, 'partition')} ${length === 1 ? 'is' : 'are'} below min.insync.replicas, so writes with acks=all fail there`,
    ),
    ...find(
      ['under-replicated', 'warning'],
      isUnderReplicated,
      (some) => `${formatShare(some)} under-replicated`,
    ),
    ...find(['moving', 'note'], (partition) => listCopying(partition).length > 0, describeMoves),
  ]
}

/** The subject and verb of a sentence, such as `2 of 6 partitions are`. */
function describeShare(
  partitions: readonly AffectedPartition[],
  topics: readonly TopicEvidence[],
  { isConsole: countsApart, isScreen }: Required<Wording>,
): string {
  const shares = [false, true].flatMap((isApart) => {
    const some = topics.filter(({ isInternal }) => (countsApart && isInternal) === isApart)
    const names = new Set(some.map(({ name }) => name))
    const count = partitions.filter(({ topic }) => names.has(topic)).length
    const total = some.reduce((sum, topic) => sum + topic.partitions.length, 0)
    const noun = isApart ? 'internal partition' : 'partition'
    return count === 0 ? [] : [`${count} of ${total} ${noun}${isScreen && total === 1 ? '' : 's'}`]
  })
  return `${shares.join(' and ')} ${isScreen && partitions.length === 1 ? 'is' : 'are'}`
}

function describeMoves(partitions: readonly AffectedPartition[]): string {
  const copying = partitions.flatMap(listCopying)
  const ids = [...new Set(copying)].sort((a, b) => a - b)
  return `a reassignment is adding ${plural(copying.length, 'replica')} to ${nameBrokers(ids)}`
}
