/** Says in words whether partitions are healthy, and why they aren't. */
import { capitalize, exactText, joinWords, plural } from '../../../base/format.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { formatRemedies } from '../../../client/quorum-outage.ts'
import { checkQuorum } from '../../../inspect/check-quorum.ts'
import type { TopicEvidence } from '../../../inspect/findings/evidence.ts'
import { toView } from '../../../inspect/findings/finding.ts'
import { findCuts, listPartitionFindings } from '../../../inspect/findings/list-findings.ts'
import {
  isBelowMinIsr,
  listOutOfSync,
  type PartitionState,
  type Replicas,
  type Signs,
  tallyPartitions,
} from '../../../inspect/findings/partitions.ts'
import { formatOutage } from '../../../inspect/judgment.ts'
import { type Tally, Unknown } from '../../../inspect/tally.ts'
import type { TopicHealth } from '../../../inspect/watch/columns.ts'
import { type Cell, toned } from '../../output/sheet.ts'
import type { Run } from '../../run/admin-tool.ts'

/** `isLate` says that another answer is missing, which is a reason to ask the quorum too. */
export async function readSigns(
  cluster: Cluster,
  contacts: Signs['contacts'],
  isLate = false,
): Promise<Signs> {
  const mustAsk = isLate || [...contacts.values()].some((contact) => contact !== 'answered')
  const { outage } = await checkQuorum(cluster, { mustAsk })
  const cuts = findCuts(cluster.outages.localEvidence, outage)
  return { contacts, outage, cutOff: cuts.map(({ brokerId }) => brokerId!) }
}

export const lateNote = "The controller hasn't listed the reassignments yet."

/** The lines before the verdict, for what its counts don't say. */
export const describeReplication = (topics: readonly TopicEvidence[]): Cell[] =>
  listPartitionFindings(topics)
    .filter(({ kind }) => kind === 'too-few-in-sync' || kind === 'moving')
    .map(({ severity, text }) => toned(`${capitalize(text)}.`, severity === 'note' ? 'dim' : 'bad'))

export function countProblems(
  { partitions, minIsr }: Pick<TopicEvidence, 'partitions' | 'minIsr'>,
  signs: Signs,
): Required<TopicHealth> {
  const tally = tallyPartitions(partitions, signs)
  return {
    offline: tally.count('offline'),
    unreachable: tally.count('unreachable'),
    belowMinIsr: partitions.filter((partition) => isBelowMinIsr(partition, minIsr)).length,
    underReplicated: tally.count('underReplicated'),
    unconfirmed: tally.unknownCount,
  }
}

interface Evidence {
  /** The sentences before the verdict. */
  readonly lead?: readonly string[]
  readonly signs: Signs
  /** False if some topic's partitions are unknown. */
  readonly isComplete: boolean
}

export async function judgeHealth(
  partitions: readonly Replicas[],
  { lead = [], signs, isComplete }: Evidence,
  run: Run,
): Promise<Cell> {
  const tally = tallyPartitions(partitions, signs, isComplete)
  const { contacts, outage, cutOff } = signs
  if (outage !== null)
    return toned([...lead, ...describeCounts(tally), formatOutage(outage)].join(' '), 'bad')
  const outOfSync = new Set(partitions.flatMap(listOutOfSync))
  const findTrouble = (id: number): Trouble | null => {
    if (cutOff.includes(id)) return 'cutOff'
    if (!run.cluster.cache.brokers.has(id)) return 'offline'
    const contact = contacts.get(id)
    if (contact === 'unreachable') return 'refusing'
    if (contact instanceof Unknown) return contact.reason === 'late' ? 'late' : 'failed'
    // The metadata may list a broker for some seconds after it has stopped.
    return outOfSync.has(id) ? 'lagging' : null
  }
  const holders = [...new Set(partitions.flatMap(({ replicas }) => replicas))].sort((a, b) => a - b)
  const troubled = holders.filter((id) => findTrouble(id) !== null)
  if (tally.isAll('healthy') && troubled.length === 0) {
    const subject = partitions.length === 1 ? 'The partition has' : 'Every partition has'
    if (partitions.some(({ replicas }) => replicas.length === 0))
      return [...lead, `${subject} a leader. The cluster doesn't report replicas.`].join(' ')
    return toned([...lead, `${subject} a leader and is in sync.`].join(' '), 'good')
  }
  const sentences = [
    ...lead,
    ...describeCounts(tally),
    ...Object.entries(troubles).flatMap(([trouble, words]) =>
      describeBrokers(
        troubled.filter((id) => findTrouble(id) === trouble),
        words,
      ),
    ),
    ...(isComplete ? [] : ["Some topics couldn't be described."]),
    ...(await listRemedies(troubled, run)),
    ...listCutRemedies(troubled, run.cluster),
  ]
  const isBad = tally.count('offline', 'unreachable') > 0
  const isImpaired = tally.count('underReplicated') > 0
  return toned(sentences.join(' '), isBad ? 'bad' : isImpaired ? 'warning' : 'plain')
}

/** The singular and the plural. */
type Predicate = readonly [one: string, many: string]

const troubles = {
  offline: ['is offline', 'are offline'],
  cutOff: ['is cut off', 'are cut off'],
  refusing: ['refuses connections', 'refuse connections'],
  late: ["hasn't answered yet", "haven't answered yet"],
  failed: ["couldn't be asked", "couldn't be asked"],
  lagging: ['is out of sync', 'are out of sync'],
} as const satisfies Record<string, Predicate>

type Trouble = keyof typeof troubles

function describeCounts(tally: Tally<PartitionState>): string[] {
  const counts: [number, Predicate][] = [
    [tally.count('offline'), ['has no leader', 'have no leader']],
    [tally.count('unreachable'), ['is unreachable', 'are unreachable']],
    [tally.count('underReplicated'), ['is under-replicated', 'are under-replicated']],
    [tally.unknownCount, ['is unconfirmed', 'are unconfirmed']],
  ]
  const clauses = counts
    .filter(([count]) => count > 0)
    .map(([count, predicate], index) => {
      const subject = index === 0 ? formatShare(count, tally) : `${exactText(count)} more`
      return `${subject} ${predicate[count === 1 ? 0 : 1]}`
    })
  return clauses.length === 0 ? [] : [`${clauses.join(', and ')}.`]
}

function formatShare(count: number, { total, isComplete }: Tally<PartitionState>): string {
  if (count < total || !isComplete) return `${exactText(count)} of ${plural(total, 'partition')}`
  return total === 1 ? 'The partition' : `All ${plural(total, 'partition')}`
}

function describeBrokers(ids: readonly number[], [one, many]: Predicate): string[] {
  if (ids.length === 0) return []
  return [
    ids.length === 1
      ? `Broker ${ids[0]} ${one}.`
      : `Brokers ${joinWords(ids.map(String))} ${many}.`,
  ]
}

function listCutRemedies(ids: readonly number[], { outages }: Cluster): string[] {
  const local = outages.localEvidence
  const cuts = findCuts(local, null).filter(({ brokerId }) => ids.includes(brokerId!))
  return formatRemedies([...new Set(cuts.flatMap((cut) => toView(cut, local!.target).commands))])
}

async function listRemedies(ids: readonly number[], run: Run): Promise<string[]> {
  if (ids.length === 0 || run.target.server.kind !== 'local') return []
  const { describeRemedies } = await import('../../local/absent-brokers.ts')
  return describeRemedies(new Set(ids), run.machine, run.options.text('home'))
}
