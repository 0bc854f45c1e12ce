/**
 * Adapts the voters of the metadata quorum to the brokers of a local cluster
 * (src/cluster/voters.ts).
 */
import { updateFeatures } from '../client/admin/features.ts'
import {
  addRaftVoter,
  describeQuorum,
  type Quorum,
  removeRaftVoter,
  type Voter,
} from '../client/admin/quorum.ts'
import type { Cluster } from '../client/cluster.ts'
import { orThrow } from '../client/result.ts'
import { ClusterError } from '../cluster/brokers.ts'
import { voterListeners, voterSteps } from '../cluster/voters.ts'
import { KafkaError } from '../protocol/errors.ts'

export interface Wanted {
  /** The running brokers that are also controllers. */
  readonly controllers: readonly number[]
  readonly leaving?: number
}

/** Returns the voters, and whether they have changed. */
export async function settleVoters(
  cluster: Cluster,
  { controllers, leaving }: Wanted,
): Promise<{ voters: number[]; changed: boolean }> {
  const quorum = await describeQuorum(cluster)
  const voters = quorum.voters.map(({ id }) => id)
  const steps = voterSteps({
    voters,
    able: controllers,
    leaderId: quorum.leaderId,
    ...(leaving === undefined ? {} : { leaving }),
  })
  if (steps.length > 0 && quorum.voters.some(isStatic)) await makeDynamic(cluster)
  for (const { kind, id } of steps) {
    const key = keyOf(await describeQuorum(cluster), id)
    if (kind === 'remove') await removeVoter(cluster, key)
    else await addRaftVoter(cluster, { ...key, endpoints: voterListeners(id) })
  }
  const now = steps.length === 0 ? quorum : await describeQuorum(cluster)
  return { voters: now.voters.map(({ id }) => id).sort((a, b) => a - b), changed: steps.length > 0 }
}

/** A leader that removes itself may resign before it answers, and the retry then finds no voter. */
async function removeVoter(cluster: Cluster, voter: Voter): Promise<void> {
  try {
    await removeRaftVoter(cluster, voter)
  } catch (error) {
    if (!(error instanceof KafkaError && error.error === 'VOTER_NOT_FOUND')) throw error
    if ((await describeQuorum(cluster)).voters.some(({ id }) => id === voter.id)) throw error
  }
}

export const isStatic = ({ directoryId }: { directoryId: string }): boolean =>
  /^A+$/.test(directoryId)

/** Moves the voters from the static configuration to the metadata log (KIP-853). */
export async function makeDynamic(cluster: Cluster): Promise<void> {
  const level = new Map([['kraft.version', 1]])
  for (const result of (await updateFeatures(cluster, level, { type: 'upgrade' })).values()) {
    orThrow(result)
  }
}

function keyOf({ voters, observers }: Quorum, id: number): { id: number; directoryId: string } {
  const found = [...voters, ...observers].find((each) => each.id === id)
  if (found === undefined) {
    throw new ClusterError(
      `broker ${id} has not caught up with the metadata quorum yet\nTry again in a moment.`,
    )
  }
  return { id, directoryId: found.directoryId }
}
