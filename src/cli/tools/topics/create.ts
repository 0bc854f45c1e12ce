import { plural } from '../../../base/format.ts'
import { createTopics, unnamedTopic } from '../../../client/admin/topics.ts'
import { illegalArgument } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { confirmNewNames } from '../../connect/new-names.ts'
import type { Run } from '../../run/admin-tool.ts'
import { isForPerson } from '../../run/machine.ts'
import { type TopicRequest, topicRequest } from './topic-options.ts'

export async function create({ options, cluster, machine }: Run): Promise<void> {
  const { stdout } = machine
  const request = topicRequest(options)
  const { name, partitions, replicationFactor, assignment, configs } = request
  if (canCollide(name)) stdout.write(collisionWarning)
  ensureCreatable(request)
  ensureName(name)
  await confirmNewNames('topic', [name], { cluster, machine })
  const results = await createTopics(cluster, [
    {
      name,
      configs: Object.fromEntries(configs),
      ...(partitions === undefined ? {} : { partitions }),
      ...(replicationFactor === undefined ? {} : { replicationFactor }),
      ...(assignment === undefined ? {} : { assignments: assignment }),
    },
  ])
  const result = results.get(name)!
  if (result.ok) stdout.write(`Created topic ${name}.\n`)
  else if (!(result.error.error === 'TOPIC_ALREADY_EXISTS' && options.has('if-not-exists'))) {
    const isTooFew = result.error.error === 'INVALID_REPLICATION_FACTOR' && isForPerson(machine)
    throw (isTooFew && explainTooFewBrokers(request, { options, cluster })) || result.error
  }
}

/** Kafka's own message also blames cordoned log directories, which are rarely the reason. */
function explainTooFewBrokers(
  { replicationFactor = 0 }: TopicRequest,
  { options, cluster }: Pick<Run, 'options' | 'cluster'>,
): ToolError | null {
  const brokers = cluster.cache.brokers.size
  if (brokers === 0 || replicationFactor <= brokers) return null
  const isLocal = !options.has('bootstrap-server') && !options.has('cluster')
  const fewer = `--replication-factor ${brokers}`
  return new ToolError(
    `a replication factor of ${replicationFactor} needs ${replicationFactor} brokers, but the cluster has ${plural(brokers, 'running broker')}`,
    {
      hint: isLocal
        ? `Use ${fewer}, or run "jackdaw add-broker" for each missing broker.`
        : `Use ${fewer}.`,
    },
  )
}

function ensureName(name: string): void {
  if (name === '') throw unnamedTopic()
}

const replicationFactorMax = 32767

function ensureCreatable({ partitions, replicationFactor }: TopicRequest): void {
  if (
    replicationFactor !== undefined &&
    (replicationFactor < 1 || replicationFactor > replicationFactorMax)
  ) {
    throw illegalArgument(
      `The replication factor must be between 1 and ${replicationFactorMax} inclusive`,
    )
  }
  if (partitions !== undefined && partitions < 1) {
    throw illegalArgument('The partitions must be greater than 0')
  }
}

// Names of metrics contain underscores in place of periods.
function canCollide(name: string): boolean {
  return /[._]/.test(name)
}

const collisionWarning =
  "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both.\n"
