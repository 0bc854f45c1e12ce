/**
 * A group that has read everything can still be behind transaction markers and aborted records, and
 * only a fetch shows that. This handles the lags for which the leader didn't answer that fetch.
 */
import { keyOf } from '../../client/topic-partition.ts'
import { transactionsTopic } from '../lag/topic-gaps.ts'
import type { GroupPartitionView } from '../types.ts'
import type { Clients } from './clients.ts'
import { type Facts, findLog, type Gap, type GroupFacts } from './facts.ts'

/** Returns the facts with an unknown lag wherever it may hold no record. Null if there is none. */
export function doubtLags(facts: Facts, clients: Clients | null): Facts | null {
  const doubted = new Set(facts.groups.flatMap((group) => listDoubtful(group, facts, clients)))
  if (doubted.size === 0) return null
  const groups = facts.groups.map((group): GroupFacts => {
    const partitions = group.detail.partitions.map((at) =>
      doubted.has(at) ? { ...at, lag: null } : at,
    )
    return { ...group, detail: { ...group.detail, partitions } }
  })
  const open = new Map([...doubted].filter((at) => !isOneBehind(at)).map((at) => [keyOf(at), at]))
  const gaps = [...open.values()].map((at): Gap => {
    const leader = findLog(facts, at)?.leader ?? null
    return {
      subject: 'records',
      name: `${at.topic} ${at.partition}`,
      reason: 'failed',
      brokers: leader === null ? [] : [leader],
      message:
        "the leader didn't answer a fetch, and the lag may be only transaction markers or aborted records",
    }
  })
  return { ...facts, groups, gaps: [...(facts.gaps ?? []), ...gaps] }
}

/** This is where every group rests that has read a whole transaction. */
const isOneBehind = ({ lag }: GroupPartitionView): boolean => lag === 1n

function listDoubtful(
  { group, detail, partitions }: GroupFacts,
  facts: Facts,
  clients: Clients | null,
): GroupPartitionView[] {
  // The brokers count a share group's lag, and no fetch changes it.
  if (group.type === 'share') return []
  const unconfirmed = new Set(partitions.filter(({ isUnconfirmed }) => isUnconfirmed).map(keyOf))
  return detail.partitions.filter((at) => {
    if (!at.lag || at.end === null || !unconfirmed.has(keyOf(at))) return false
    if (clients === null) return isOneBehind(at) || !facts.hasNoTransactions
    const from = Number(at.end - at.lag)
    // The writes may have gone to a leader that has since stopped or restarted.
    const isSeen = clients.traceEnd(at).some(({ offset }) => offset > from)
    return (
      facts.topicNames.includes(transactionsTopic) &&
      (!isSeen || clients.mayHaveTransactions(at, from))
    )
  })
}
