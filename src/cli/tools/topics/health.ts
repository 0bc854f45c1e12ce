/** Says in words whether partitions are healthy, and why they aren't. */
import { exactText, joinWords, plural } from '../../../base/format.ts'
import type { TopicHealth } from '../../../inspect/watch/columns.ts'
import { type Cell, toned } from '../../output/sheet.ts'
import type { Run } from '../../run/admin-tool.ts'
import type { PartitionView } from './topic-view.ts'

export type Replicas = Pick<PartitionView, 'leader' | 'replicas' | 'isr' | 'reassignment'>

/** A replica that a reassignment is still adding isn't expected to be in sync. */
export const listOutOfSync = ({ replicas, isr, reassignment }: Replicas): number[] =>
  replicas.filter((id) => !isr.includes(id) && !reassignment?.adding.includes(id))

/** Each partition counts for its worst problem. */
export function countProblems(
  partitions: readonly Replicas[],
  silentBrokers: readonly number[],
): Required<TopicHealth> {
  const counts = { offline: 0, unreachable: 0, underReplicated: 0 }
  for (const partition of partitions) {
    if (partition.leader === null) counts.offline++
    else if (silentBrokers.includes(partition.leader)) counts.unreachable++
    else if (listOutOfSync(partition).length > 0) counts.underReplicated++
  }
  return counts
}

/** `lead` precedes the verdict. `silentBrokers` is null if no broker was asked. */
export async function judgeHealth(
  partitions: readonly Replicas[],
  {
    lead = [],
    silentBrokers,
  }: { lead?: readonly string[]; silentBrokers: readonly number[] | null },
  run: Run,
): Promise<Cell> {
  const holders = [...new Set(partitions.flatMap(({ replicas }) => replicas))].sort((a, b) => a - b)
  const offline = holders.filter((id) => !run.cluster.cache.brokers.has(id))
  const silent = holders.filter((id) => silentBrokers?.includes(id) && !offline.includes(id))
  // The metadata may list a broker for some seconds after it has stopped.
  const outOfSync = new Set(partitions.flatMap(listOutOfSync))
  const lagging = holders.filter(
    (id) => outOfSync.has(id) && !offline.includes(id) && !silent.includes(id),
  )
  const counts = countProblems(partitions, silentBrokers ?? [])
  const problems = [
    ...describeCounts(counts, partitions.length),
    ...describeBrokers(offline, ['is offline', 'are offline']),
    ...describeBrokers(silent, ["didn't answer within a second"]),
    ...describeBrokers(lagging, ['is out of sync', 'are out of sync']),
  ]
  if (problems.length === 0) {
    const subject = partitions.length === 1 ? 'The partition has' : 'Every partition has'
    return toned([...lead, `${subject} a leader and is in sync.`].join(' '), 'good')
  }
  const remedies = await listRemedies([...offline, ...silent, ...lagging], run)
  const tone = counts.offline + counts.unreachable > 0 ? 'bad' : 'warning'
  return toned([...lead, ...problems, ...remedies].join(' '), tone)
}

const phrases = {
  offline: ['has no leader', 'have no leader'],
  unreachable: ['is unreachable', 'are unreachable'],
  underReplicated: ['is under-replicated', 'are under-replicated'],
} as const

function describeCounts(counts: Required<TopicHealth>, total: number): string[] {
  const kinds = (['offline', 'unreachable', 'underReplicated'] as const).filter(
    (kind) => counts[kind] > 0,
  )
  const clauses = kinds.map((kind, index) => {
    const count = counts[kind]
    const subject = index === 0 ? formatShare(count, total) : `${exactText(count)} more`
    return `${subject} ${phrases[kind][count === 1 ? 0 : 1]}`
  })
  return clauses.length === 0 ? [] : [`${clauses.join(', and ')}.`]
}

function formatShare(count: number, total: number): string {
  if (count < total) return `${exactText(count)} of ${plural(total, 'partition')}`
  return total === 1 ? 'The partition' : `All ${plural(total, 'partition')}`
}

function describeBrokers(ids: readonly number[], [one, many = one]: [string, string?]): string[] {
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
