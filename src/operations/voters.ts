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
import { type BrokerProcess, ClusterError, statusOf } from '../cluster/brokers.ts'
import { missingVotersPath } from '../cluster/home.ts'
import type { LocalCluster } from '../cluster/local-cluster.ts'
import { listAbsences, listPresent } from '../cluster/majority.ts'
import { type VoterStep, voterListeners, voterSteps } from '../cluster/voters.ts'
import { pollUntil } from '../host/clock.ts'
import { KafkaError } from '../protocol/errors.ts'
import { assertMajority, explainAbsences } from './absences.ts'

export interface VoterPlan {
  readonly quorum: Quorum
  readonly steps: readonly VoterStep[]
}

/** Changes nothing. Throws if a step would leave the quorum without a connected majority. */
export async function planVoters(
  local: LocalCluster,
  cluster: Cluster,
  leaving?: number,
): Promise<VoterPlan> {
  const { host, home } = local
  const outcome =
    leaving === undefined ? 'no voter was changed' : `broker ${leaving} wasn't removed`
  assertMajority(local, outcome)
  const quorum = await describeQuorum(cluster)
  const voters = quorum.voters.map(({ id }) => id)
  const brokers = statusOf(host, home)
  const absences = listAbsences(brokers)
  const isAbsent = (id: number) => absences.some((absence) => absence.id === id)
  const able = listControllers(listPresent(brokers))
  const steps = voterSteps({
    voters,
    able,
    unknown: voters.filter((id) => !able.includes(id) && !isAbsent(id)),
    leaderId: quorum.leaderId,
    leaving,
    isUnfinished: host.disk.stat(missingVotersPath(home)) !== null,
  })
  if (steps !== null) return { quorum, steps }
  const problem = `${outcome}, because the metadata quorum would have no majority`
  throw new ClusterError(
    absences.length === 0
      ? `${problem}: no other running broker can vote`
      : `${problem}: ${explainAbsences(absences)}`,
  )
}

/** A cluster that an earlier release created may have brokers that aren't controllers. */
export const listControllers = (brokers: readonly BrokerProcess[]): number[] =>
  brokers.flatMap(({ id, roles }) => (roles.includes('controller') ? id : []))

/** Returns the voters afterwards. */
export async function changeVoters(
  cluster: Cluster,
  { quorum, steps }: VoterPlan,
): Promise<number[]> {
  if (steps.length > 0 && quorum.voters.some(isStatic)) await makeDynamic(cluster)
  for (const { kind, id } of steps) {
    const key = await findKey(cluster, id)
    if (kind === 'remove') await removeVoter(cluster, key)
    else await addRaftVoter(cluster, { ...key, endpoints: voterListeners(id) })
  }
  const now = steps.length === 0 ? quorum : await describeQuorum(cluster)
  return now.voters.map(({ id }) => id).sort((a, b) => a - b)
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

const rejoinTimeoutMs = 10_000

/** The leader only lists an observer that has fetched, which takes a moment after a cut or a pause. */
async function findKey(cluster: Cluster, id: number): Promise<Voter> {
  let found: Voter | undefined
  const isListed = async () => {
    const { voters, observers } = await describeQuorum(cluster)
    found = [...voters, ...observers].find((replica) => replica.id === id)
    return found !== undefined
  }
  const timing = { timeoutMs: rejoinTimeoutMs, intervalMs: 100 }
  if (await pollUntil(cluster.settings.host.clock, isListed, timing))
    return { id, directoryId: found!.directoryId }
  throw new ClusterError(
    `broker ${id} has not caught up with the metadata quorum yet\nTry again in a moment.`,
  )
}
