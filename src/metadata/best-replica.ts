/**
 * Compares the logs of replicas when none is known to have all acknowledged records (the balanced
 * recovery of KIP-966).
 *
 * A higher last epoch doesn't make a log better, because a leader commits the records of earlier
 * epochs without writing one of its own (Figure 8 of the Raft paper). So the replicas that were
 * last in sync decide which history is right, and any other can only continue it.
 */
import type { brokerHeartbeat } from '../protocol/apis/broker-heartbeat.ts'
import type { RequestOf } from '../protocol/schema.ts'

export type ReplicaLog = NonNullable<RequestOf<typeof brokerHeartbeat>['replicaLogs']>[number]

/**
 * What the controller knows of a replica's log. `awaited`: its broker runs, and hasn't reported
 * yet. `absent`: its broker doesn't run. `offline`: its log directory has failed, or its broker was
 * unregistered. `foreign`: its broker never reports, so Apache Kafka's rules apply.
 */
export type KnownLog = ReplicaLog | 'awaited' | 'absent' | 'offline' | 'foreign'

export interface Contest {
  /** In assignment order. */
  readonly ids: readonly number[]
  readonly findLog: (id: number) => KnownLog
  readonly lastLeader: number | undefined
  /** Undefined if the metadata don't say. */
  readonly lastInSync: readonly number[] | undefined
}

export interface BestReplica {
  readonly id: number
  /** Whether it may lack committed records. */
  readonly isLossy: boolean
}

type LogEnd = Pick<ReplicaLog, 'lastEpoch' | 'endOffset'>
type Candidate = ReplicaLog & { readonly id: number }

/** Undefined while a log that could be the best is unknown. */
export function findBestReplica(contest: Contest): BestReplica | undefined {
  const { ids, findLog, lastLeader, lastInSync } = contest
  const logs = ids.flatMap((id) => {
    const log = findLog(id)
    return typeof log === 'string' ? [] : { ...log, id }
  })
  const members = logs.filter(({ id }) => lastInSync?.includes(id))
  const intact = members.filter((log) => !log.isDamaged && !lacksCommitted(log, logs))
  const isAwaited = (id: number) => {
    const log = findLog(id)
    if (log === 'offline') return id === lastLeader
    if (log === 'absent') return intact.length === 0 || lastInSync!.includes(id)
    return typeof log === 'string'
  }
  if (ids.some(isAwaited)) return undefined
  const rank = rankLogs(logs, contest)
  const [anchor] = (intact.length > 0 ? intact : members).toSorted(rank)
  // A lost unflushed tail looks intact, so a longer log with the same history is better.
  const fitting = logs.filter((log) => anchor === undefined || contains(log, anchor))
  // Without an intact member, the high watermarks are the best evidence of what was committed.
  const [committed] = (intact.length > 0 ? [] : fitting.map(findCommittedEnd)).sort(
    (a, b) => b.lastEpoch - a.lastEpoch || Number(b.endOffset - a.endOffset),
  )
  const [best] = fitting
    .filter((log) => committed === undefined || contains(log, committed))
    .sort(rank)
  if (best === undefined) return undefined
  const isComplete =
    lastInSync === undefined
      ? !best.isDamaged
      : intact.length > 0 || members.some((member) => containsShutdownEnd(best, member))
  return { id: best.id, isLossy: !isComplete }
}

function rankLogs(logs: readonly Candidate[], { lastLeader, lastInSync = [] }: Contest) {
  // A log whose records were all deleted has no last epoch, so only its end can speak for it.
  const newestEpoch = Math.max(...logs.map(({ lastEpoch }) => lastEpoch))
  const findEpoch = ({ lastEpoch }: ReplicaLog) => (lastEpoch < 0 ? newestEpoch : lastEpoch)
  // A start offset that only one replica has is the wrong one: that replica has missed a deletion,
  // or lost its first segment or a checkpoint. Without a majority, the deletion stands.
  const countSameStart = ({ startOffset }: ReplicaLog) =>
    logs.filter((other) => !other.isDamaged && other.startOffset === startOffset).length
  return (a: Candidate, b: Candidate) =>
    findEpoch(b) - findEpoch(a) ||
    Number(b.endOffset - a.endOffset) ||
    Number(a.isDamaged) - Number(b.isDamaged) ||
    Number(b.logEndOffset - a.logEndOffset) ||
    Number(lastInSync.includes(b.id)) - Number(lastInSync.includes(a.id)) ||
    countSameStart(b) - countSameStart(a) ||
    Number(b.startOffset - a.startOffset) ||
    Number(b.id === lastLeader) - Number(a.id === lastLeader)
}

function findCommittedEnd(log: ReplicaLog): LogEnd {
  const { epochs, lastEpoch, highWatermark } = log
  // An earlier release reports no epochs, or that of a rollback, which no record has.
  if (lastEpoch > (epochs.at(-1)?.epoch ?? -1)) return log
  const start = epochs.findLast(({ startOffset }) => startOffset < highWatermark)
  return { lastEpoch: start?.epoch ?? -1, endOffset: highWatermark }
}

/** Two logs with the same epoch at an offset are the same up to there (KIP-101). */
function contains(log: ReplicaLog, end: LogEnd): boolean {
  if (log.endOffset === end.endOffset && log.lastEpoch === end.lastEpoch) return true
  if (log.endOffset < end.endOffset) return false
  if (end.lastEpoch < 0) return true
  const start = log.epochs.findLast(({ startOffset }) => startOffset < end.endOffset)
  if (start !== undefined) return start.epoch === end.lastEpoch
  // The log has deleted that record, so it knew it to be committed.
  return log.lastEpoch < 0 || log.lastEpoch >= end.lastEpoch
}

/** Whether another replica shows committed records after the end of this log. */
const lacksCommitted = (log: ReplicaLog, logs: readonly ReplicaLog[]): boolean =>
  logs.some((other) => other.highWatermark > log.endOffset && contains(other, log))

const containsShutdownEnd = (log: ReplicaLog, damaged: ReplicaLog): boolean =>
  damaged.shutdownEndOffset >= 0n &&
  contains(log, { lastEpoch: damaged.shutdownEpoch, endOffset: damaged.shutdownEndOffset })
