/**
 * Metadata responses just after a broker has died. Clients ask another broker for the new leader
 * within milliseconds. A response with the dead leader costs librdkafka one second and franz-go
 * five, because they accept it and stop their fast retries. So the response waits for the election.
 */
import type { MetadataImage, PartitionImage } from '../../metadata/image.ts'
import type { Broker } from '../broker.ts'
import type { AliveBroker } from './endpoints.ts'

/** The time limit for the election of new leaders. */
const electionWaitMs = 1000
/** The time limit for a leader to answer. Only a process that hangs needs so long. */
const probeMaxMs = 100
/**
 * A dead broker stays for this time in the responses about named topics. When a broker is missing
 * there, librdkafka discards it together with the partitions that it is about to move to another
 * broker. Other responses leave the dead broker out: a client that asks every broker, for example
 * for its groups, would wait for it until a timeout.
 */
const listedAfterDeathMs = 10_000

type PartitionsOf = (image: MetadataImage) => readonly PartitionImage[]

/** Resolves when none of these partitions needs an election, or after `electionWaitMs`. */
export async function awaitNewLeaders(broker: Broker, partitionsOf: PartitionsOf): Promise<void> {
  const { image, quorum } = broker
  // Probe the leaders first. The client may have noticed a death before this broker.
  const leaders = new Set(partitionsOf(image).map(({ leader }) => leader))
  const others = [...leaders].filter((id) => id >= 0 && id !== broker.id)
  await Promise.all(others.map((id) => quorum.probe(id, probeMaxMs)))
  const isSettled = () => !partitionsOf(image).some((each) => needsElection(broker, each))
  if (!isSettled()) await quorum.until(isSettled, electionWaitMs)
}

/** Whether the leader's process has ended and another in-sync replica can become the leader. */
function needsElection({ image, quorum }: Broker, { leader, isr }: PartitionImage): boolean {
  if (!quorum.isGone(leader)) return false
  const canLead = (id: number) => image.brokers.get(id)?.fenced === false && !quorum.isGone(id)
  return isr.some(canLead)
}

/** The brokers that are alive. Those whose process has just ended may not be fenced yet. */
export const reachableBrokers = (broker: Broker, listener: string): AliveBroker[] =>
  broker.aliveBrokers(listener).filter(({ id }) => !broker.quorum.isGone(id))

/** Also those that died a moment ago. */
export function withJustDied(broker: Broker, listener: string): AliveBroker[] {
  const alive = broker.aliveBrokers(listener)
  const died = new Set(broker.quorum.diedWithin(listedAfterDeathMs))
  if (died.size === 0) return alive
  const justDied = broker
    .fencedBrokers(listener)
    .filter(({ id }) => died.has(id) && !broker.isForeign(broker.image.brokers.get(id)!))
  return [...alive, ...justDied].sort((a, b) => a.id - b.id)
}
