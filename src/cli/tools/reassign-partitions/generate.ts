import { describeCluster } from '../../../client/admin/cluster.ts'
import { byTopic, comparePartitions, keyOf } from '../../../client/topic-partition.ts'
import { javaHashMapOrder, topicPartitionHash } from '../../../protocol/java-hash-map.ts'
import { show } from '../../output/show.ts'
import type { Run } from '../../run/admin-tool.ts'
import { suggest } from '../../run/invocation.ts'
import type { ReassignPartitionsOption } from './declaration.ts'
import { parseBrokers, parseTopics, readPlan, type Target } from './plan-file.ts'
import { placesOf, propose } from './propose.ts'
import { assignmentJson, readReplicasOfTopics } from './replicas.ts'

export async function generate(run: Run<ReassignPartitionsOption>): Promise<void> {
  const { options, cluster, machine, form } = run
  const file = options.text('topics-to-move-json-file')!
  let brokers: number[] = []
  // Kafka's tool opens the file, then parses the broker list, and then parses the file.
  const onRead = () => {
    brokers = parseBrokers(options.text('broker-list')!)
  }
  const topics = readPlan(file, parseTopics, { onRead })
  const current = await readReplicasOfTopics(cluster, topics)
  const proposed = await proposeFor(run, { current, brokers })
  const now = await assignmentJson(cluster, current)
  const then = await assignmentJson(null, proposed)
  await show(
    {
      json: () => ({ current: JSON.parse(now), proposed: JSON.parse(then) }),
      plain: () =>
        `Current partition replica assignment\n${now}\n\nProposed partition reassignment configuration\n${then}\n`,
      table: () => sheet(current, proposed),
      none: 'The file lists no topics, so there is nothing to move.\n',
    },
    { form, machine },
  )
  // Each run makes another proposal. The user has to save this one to execute it.
  if (form === 'table' && proposed.length > 0) {
    const execute = ['reassign-partitions', '--execute', '--reassignment-json-file', 'plan.json']
    machine.stdout.write(hint(then, suggest(execute, { options, machine })))
  }
}

async function proposeFor(
  { options, cluster }: Run<ReassignPartitionsOption>,
  { current, brokers: wanted }: { current: readonly Target[]; brokers: readonly number[] },
): Promise<Target[]> {
  const isRackAware = !options.has('disable-rack-aware')
  const { nodes } = await describeCluster(cluster)
  const brokers = placesOf(
    nodes.filter(({ id }) => wanted.includes(id)),
    { isRackAware },
  )
  const { random } = cluster.settings.host
  return [...byTopic(current)].flatMap(([topic, list]) => {
    const start = Math.floor(random.number() * brokers.length)
    // Kafka's tool takes the replication factor of the partition that comes first in its hash map.
    const [first] = javaHashMapOrder(list, { hash: topicPartitionHash })
    const shape = { partitions: list.length, replicas: first!.replicas.length, start }
    return propose(brokers, shape).map((replicas, index) => ({
      topic,
      partition: list[index]!.partition,
      replicas,
    }))
  })
}

function sheet(current: readonly Target[], proposed: readonly Target[]) {
  const then = new Map(proposed.map((each) => [keyOf(each), each.replicas.join(',')]))
  return {
    head: ['TOPIC', 'PARTITION', 'REPLICAS NOW', 'PROPOSED', ''],
    rows: [...current].sort(comparePartitions).map((each) => {
      const [now, next] = [each.replicas.join(','), then.get(keyOf(each))!]
      return [each.topic, String(each.partition), now, next, now === next ? 'stays' : '']
    }),
    shapes: ['heading', 'right', 'left', 'left', 'left'],
  } as const
}

const hint = (plan: string, command: string) => `
Nothing has been moved. To do it, keep this plan in a file, plan.json:

${plan}

and run: ${command}
`
