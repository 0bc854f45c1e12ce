/** Says in words whether partitions are healthy, and why they aren't. */
import { exactText, joinWords, plural } from '../../../base/format.ts'
import type { Cluster } from '../../../client/cluster.ts'
import type { QuorumOutage } from '../../../client/quorum-outage.ts'
import { checkQuorum } from '../../../inspect/check-quorum.ts'
import { formatOutage, judgeContact } from '../../../inspect/judgment.ts'
import { Tally, Unknown } from '../../../inspect/tally.ts'
import type { TopicHealth } from '../../../inspect/watch/columns.ts'
import type { Measurement } from '../../../inspect/watch/measure-topics.ts'
import { type Cell, toned } from '../../output/sheet.ts'
import type { Run } from '../../run/admin-tool.ts'
import type { PartitionView } from './topic-view.ts'

export type Replicas = Pick<PartitionView, 'leader' | 'replicas' | 'isr' | 'reassignment'>

/** A replica that a reassignment is still adding isn't expected to be in sync. */
export const listOutOfSync = ({ replicas, isr, reassignment }: Replicas): number[] =>
  replicas.filter((id) => !isr.includes(id) && !reassignment?.adding.includes(id))

type State = 'offline' | 'unreachable' | 'underReplicated' | 'healthy'

export interface Signs {
  /** Empty if no broker was asked, so that the metadata alone decides. */
  readonly contacts: Measurement['contacts']
  readonly outage: QuorumOutage | null
}

/** `isLate` says that another answer is missing, which is a reason to ask the quorum too. */
export async function readSigns(
  cluster: Cluster,
  contacts: Signs['contacts'],
  isLate = false,
): Promise<Signs> {
  const mustAsk = isLate || [...contacts.values()].some((contact) => contact !== 'answered')
  return { contacts, outage: (await checkQuorum(cluster, { mustAsk })).outage }
}

/** Each partition counts for its worst problem. A frozen leader stays in the metadata for a while. */
function classify(partition: Replicas, { contacts, outage }: Signs): State | Unknown {
  if (partition.leader === null) return 'offline'
  const contact = judgeContact(contacts.get(partition.leader) ?? 'answered', outage)
  if (contact === 'unreachable') return 'unreachable'
  if (listOutOfSync(partition).length > 0) return 'underReplicated'
  return contact instanceof Unknown ? contact : 'healthy'
}

const tallyPartitions = (partitions: readonly Replicas[], signs: Signs, isComplete = true) =>
  new Tally(
    partitions.map((partition) => classify(partition, signs)),
    { isComplete },
  )

export function countProblems(
  partitions: readonly Replicas[],
  signs: Signs,
): Required<TopicHealth> {
  const tally = tallyPartitions(partitions, signs)
  return {
    offline: tally.count('offline'),
    unreachable: tally.count('unreachable'),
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
  const { contacts, outage } = signs
  if (outage !== null)
    return toned([...lead, ...describeCounts(tally), formatOutage(outage)].join(' '), 'bad')
  const outOfSync = new Set(partitions.flatMap(listOutOfSync))
  const findTrouble = (id: number): Trouble | null => {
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
  ]
  const isBad = tally.count('offline', 'unreachable') > 0
  const isImpaired = tally.count('underReplicated') > 0
  return toned(sentences.join(' '), isBad ? 'bad' : isImpaired ? 'warning' : 'plain')
}

/** The singular and the plural. */
type Predicate = readonly [one: string, many: string]

const troubles = {
  offline: ['is offline', 'are offline'],
  refusing: ['refuses connections', 'refuse connections'],
  late: ["hasn't answered yet", "haven't answered yet"],
  failed: ["couldn't be asked", "couldn't be asked"],
  lagging: ['is out of sync', 'are out of sync'],
} as const satisfies Record<string, Predicate>

type Trouble = keyof typeof troubles

function describeCounts(tally: Tally<State>): string[] {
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

function formatShare(count: number, { total, isComplete }: Tally<State>): string {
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

async function listRemedies(ids: readonly number[], run: Run): Promise<string[]> {
  if (ids.length === 0 || run.target.server.kind !== 'local') return []
  const { describeRemedies } = await import('../../local/absent-brokers.ts')
  return describeRemedies(new Set(ids), run.machine, run.options.text('home'))
}
