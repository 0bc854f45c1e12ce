/** Writes the marker that ends a transaction to a partition that this broker leads. */
import type { Clock } from '../../host/clock.ts'
import { encodeBatch } from '../../protocol/batch/encode.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import { offsetsTopic } from '../../protocol/names.ts'
import { endTxnRecord } from '../../protocol/records/control-batch.ts'
import type { GroupCoordinator } from '../groups/group-coordinator.ts'
import type { WrittenMarker } from '../groups/shard.ts'
import type { Replicas, TopicPartition } from '../replication/replicas.ts'
import type { Verification } from './verification.ts'

export interface Marker {
  readonly producerId: bigint
  readonly producerEpoch: number
  readonly commit: boolean
  readonly coordinatorEpoch: number
  readonly transactionVersion: number
}

export interface MarkerWriter {
  readonly clock: Clock
  readonly replicas: Replicas
  readonly groups: GroupCoordinator
  readonly verification: Verification
}

/** The time limit for the replication. The coordinator retries after it. */
const timeoutMs = 30_000

/** Resolves when all in-sync replicas have the marker. */
export async function writeMarker(
  marker: Marker,
  at: TopicPartition,
  writer: MarkerWriter,
): Promise<ErrorName> {
  const { producerId, commit } = marker
  // Produce requests that still wait for their verification must not append to the ended
  // transaction.
  writer.verification.ended(at, marker)
  const write = () => append(writer, marker, at)
  if (at.topic !== offsetsTopic) return write().error
  return writer.groups.endTransaction(at.partition, { producerId, committed: commit }, write)
}

function append(
  { replicas, clock }: MarkerWriter,
  marker: Marker,
  at: TopicPartition,
): WrittenMarker {
  const { transactionVersion } = marker
  const batch = markerBatch(marker, clock.now())
  const outcome = replicas.append(at, batch, {
    acks: -1,
    origin: 'coordinator',
    transactionVersion,
  })
  if (!outcome.ok) return { isAppended: false, error: outcome.error }
  const end = outcome.appended.lastOffset + 1n
  return { isAppended: true, error: replicas.waitForReplication(outcome.hosted, end, timeoutMs) }
}

function markerBatch(marker: Marker, now: number): Uint8Array {
  const { producerId, producerEpoch, commit, coordinatorEpoch } = marker
  const baseTimestamp = BigInt(now)
  return encodeBatch(
    { producerId, producerEpoch, baseTimestamp, transactional: true, control: true },
    [endTxnRecord(commit ? 'COMMIT' : 'ABORT', coordinatorEpoch)],
  )
}
