/**
 * If committed metadata may be lost, the partitions' logs can be ahead of it. Their leader
 * epochs and producer IDs must not be used again, and their in-sync sets may be outdated.
 */
import { larger } from '../base/bigint.ts'
import { addRecord, type Step } from './controller-state.ts'
import { recordVersions } from './features.ts'
import { elrEnabled } from './image.ts'
import { noLeader } from './partition-change.ts'
import { record } from './records.ts'
import { partitionRecord } from './snapshot.ts'

/** Far more than a local cluster uses up, and small enough to be skipped many times. */
const skippedEpochs = 100_000
const skippedProducerIds = 100_000_000n

/**
 * Two brokers may take over from the same metadata, one after the other. Their quorum epochs are at
 * least 1,000 apart (`quorum-plan.ts`), so these floors keep them a whole skip apart too.
 */
const epochsPerQuorumEpoch = 100
const producerIdsPerQuorumEpoch = 100_000n

/** The partitions then wait for all their replicas, and the best log leads. */
export function distrustMetadata(step: Step, quorumEpoch: number): void {
  const skip = (epoch: number) =>
    Math.max(epoch + skippedEpochs, quorumEpoch * epochsPerQuorumEpoch)
  const { image } = step
  const versions = recordVersions(image)
  const hasElr = elrEnabled(image)
  for (const { id: topicId, partitions } of image.topicsByName.values()) {
    for (const [partitionId, partition] of partitions.entries()) {
      const { leader, lastKnownElr, replicas } = partition
      const leaderEpoch = skip(partition.leaderEpoch)
      const lastLeader = leader === noLeader ? (lastKnownElr[0] ?? replicas[0]!) : leader
      const leaderless = (hasElr || replicas.length > 1) && {
        leader: noLeader,
        isr: [],
        elr: [],
        lastKnownElr: hasElr ? [lastLeader] : [],
      }
      const distrusted = {
        ...partition,
        ...leaderless,
        leaderEpoch,
        partitionEpoch: skip(partition.partitionEpoch),
        cleanSinceEpoch: leaderEpoch,
        lastInSync: undefined,
      }
      addRecord(step, partitionRecord({ topicId, partitionId }, distrusted, versions))
    }
  }
  const nextProducerId = larger(
    image.nextProducerId + skippedProducerIds,
    BigInt(quorumEpoch) * producerIdsPerQuorumEpoch,
  )
  addRecord(step, record('producerIds', 0, { brokerId: -1, brokerEpoch: -1n, nextProducerId }))
}
