/**
 * Compares the logs of replicas when none is known to have all acknowledged records (the unclean
 * recovery of KIP-966).
 */
import type { brokerHeartbeat } from '../protocol/apis/broker-heartbeat.ts'
import type { RequestOf } from '../protocol/schema.ts'

export type ReplicaLog = NonNullable<RequestOf<typeof brokerHeartbeat>['replicaLogs']>[number]

/**
 * What the controller knows of a replica's log. `awaited`: its broker is absent or hasn't reported
 * yet. `offline`: its log directory has failed, or its broker was unregistered. `foreign`: its
 * broker never reports, so Apache Kafka's rules apply to the partition.
 */
export type KnownLog = ReplicaLog | 'awaited' | 'offline' | 'foreign'

/** `ids` is in assignment order. Undefined while a log that could be the best is unknown. */
export function findBestReplica(
  ids: readonly number[],
  findLog: (id: number) => KnownLog,
  lastLeader: number | undefined,
): number | undefined {
  const logs: (ReplicaLog & { id: number })[] = []
  for (const id of ids) {
    const log = findLog(id)
    if (typeof log !== 'string') logs.push({ ...log, id })
    else if (log !== 'offline' || id === lastLeader) return undefined
  }
  // A log whose records were all deleted has no last epoch, so only its end can speak for it.
  const newestEpoch = Math.max(...logs.map(({ lastEpoch }) => lastEpoch))
  const findEpoch = ({ lastEpoch }: ReplicaLog) => (lastEpoch < 0 ? newestEpoch : lastEpoch)
  // A start offset that only one replica has is the wrong one: that replica has missed a deletion,
  // or lost its first segment or a checkpoint. Without a majority, the deletion stands.
  const countSameStart = ({ startOffset }: ReplicaLog) =>
    logs.filter((other) => !other.isDamaged && other.startOffset === startOffset).length
  return logs.sort(
    (a, b) =>
      findEpoch(b) - findEpoch(a) ||
      Number(b.endOffset - a.endOffset) ||
      Number(a.isDamaged) - Number(b.isDamaged) ||
      countSameStart(b) - countSameStart(a) ||
      Number(b.startOffset - a.startOffset) ||
      Number(b.id === lastLeader) - Number(a.id === lastLeader),
  )[0]?.id
}
