/** `jackdaw topics alter --replication-factor` */
import { describeCluster } from '../../../client/admin/cluster.ts'
import { setReplicationFactors, waitForTopics } from '../../../operations/apply/carry-out.ts'
import { isScreen } from '../../output/form.ts'
import { announce } from '../../output/messages.ts'
import type { Run } from '../../run/admin-tool.ts'
import { ensureCreatable, explainTooFewBrokers, offerBrokers } from './create.ts'
import type { TopicsOption } from './declaration.ts'
import { topicRequest } from './topic-options.ts'

/** Checks that the cluster has enough brokers, and returns the function that makes the change. */
export async function prepareReplicaChange(
  names: readonly string[],
  run: Run<TopicsOption>,
): Promise<() => Promise<void>> {
  const { options, cluster, machine } = run
  const request = topicRequest(options, machine)
  ensureCreatable(request)
  const count = request.replicationFactor!
  const listBrokers = async () => (await describeCluster(cluster)).nodes.map(({ id }) => id)
  let brokers = await listBrokers()
  if (brokers.length < count && (await offerBrokers(run))) brokers = await listBrokers()
  const error = await explainTooFewBrokers(request, run, brokers.length)
  if (error !== null) throw error
  return async () => {
    // The plan has to include partitions that were just added.
    await waitForTopics(
      cluster,
      names,
      brokers,
      ({ partitions }) => partitions.length >= (request.partitions ?? 0),
    )
    await setReplicationFactors(cluster, new Map(names.map((name) => [name, count])), brokers)
    for (const name of names) {
      const sentence = `Set the replication factor of ${name} to ${count}.`
      if (isScreen(run.form, machine)) announce(run, sentence)
      else machine.stderr.write(`Topic ${name} has a replication factor of ${count}.\n`)
    }
  }
}
