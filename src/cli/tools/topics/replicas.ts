/** `jackdaw topics alter --replication-factor` */
import { describeCluster } from '../../../client/admin/cluster.ts'
import { setReplicationFactors, waitForTopics } from '../../../operations/apply/carry-out.ts'
import { readPlacements } from '../../../operations/placements.ts'
import { planReplicationFactors } from '../../../operations/replicas.ts'
import { readTargetOptions } from '../../connect/target.ts'
import { followMoves } from '../../local/follow-moves.ts'
import { isScreen } from '../../output/form.ts'
import { announce } from '../../output/messages.ts'
import type { Run } from '../../run/admin-tool.ts'
import { ensureCreatable, explainTooFewBrokers, findAbsences, offerBrokers } from './create.ts'
import type { TopicsOption } from './declaration.ts'
import { topicRequest } from './topic-options.ts'

/**
 * Checks that the cluster has enough brokers, and returns the function that makes the change. That
 * resolves with the exit code.
 */
export async function prepareReplicaChange(
  names: readonly string[],
  run: Run<TopicsOption>,
): Promise<() => Promise<number>> {
  const { options, cluster, machine } = run
  const request = topicRequest(options, machine)
  ensureCreatable(request)
  const count = request.replicationFactor!
  const listBrokers = async () => (await describeCluster(cluster)).nodes.map(({ id }) => id)
  let brokers = await listBrokers()
  if (brokers.length < count && (await offerBrokers(run))) brokers = await listBrokers()
  const error = await explainTooFewBrokers(request, run, brokers)
  if (error !== null) throw error
  const counts = new Map(names.map((name) => [name, count]))
  // This throws if too many of the brokers are cordoned.
  const absences = await findAbsences(run, brokers)
  planReplicationFactors(await readPlacements(cluster, { names, absences }), counts)
  return async () => {
    // The plan has to include partitions that were just added.
    await waitForTopics(
      cluster,
      names,
      brokers,
      ({ partitions }) => partitions.length >= (request.partitions ?? 0),
    )
    const code = await followMoves(
      machine,
      readTargetOptions(options),
      (events) => setReplicationFactors(cluster, counts, brokers, events).then(() => undefined),
      cluster,
    )
    if (code !== undefined) return code
    for (const name of names) {
      const sentence = `Set the replication factor of ${name} to ${count}.`
      if (isScreen(run.form, machine)) announce(run, sentence)
      else machine.stderr.write(`Topic ${name} has a replication factor of ${count}.\n`)
    }
    return 0
  }
}
