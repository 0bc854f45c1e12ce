/** `topics --describe --key`: the partition to which a producer would send a key. */
import { findKeyPartition } from '../../../client/producer/key-partition.ts'
import { producerConfigsOf } from '../../connect/producer-options.ts'
import { withSettingsOf } from '../../connect/server.ts'
import { readProperties } from '../../connect/settings/file.ts'
import { librdkafkaDefault } from '../../connect/settings/librdkafka-partitioners.ts'
import { shows } from '../../output/display.ts'
import { jsonLine } from '../../output/json.ts'
import { announce } from '../../output/messages.ts'
import type { Run } from '../../run/admin-tool.ts'
import type { TopicsOption } from './declaration.ts'
import { findTopicsOrFail } from './selection.ts'
import { describeInKafkasOrder } from './shared.ts'

/** The JSON output that docs/reference/json-output.md documents. A null partition means any. */
interface KeyPlacement {
  readonly topic: string
  readonly key: string
  readonly partitionCount: number
  readonly partition: number | null
  readonly leader: number | null
  readonly librdkafkaPartition: number | null
}

export async function describeKey(run: Run<TopicsOption>, key: string): Promise<void> {
  const { options, cluster, machine, form, target } = run
  const file = options.text('command-config')
  const given = file === undefined ? new Map<string, string>() : readProperties(file)
  // A partitioner class of the user's own is refused, as in `produce`.
  producerConfigsOf(withSettingsOf(target.server, given), machine)
  const settings = cluster.settings.partitioning
  const bytes = Buffer.from(key)
  const topics = await describeInKafkasOrder(cluster, await findTopicsOrFail(run))
  const placements = topics
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, partitions }): KeyPlacement => {
      const partitionCount = partitions.length
      const only = partitionCount === 1 ? 0 : null
      const partition = only ?? findKeyPartition(settings, partitionCount, bytes)
      const leader = partitions.find((found) => found.partition === partition)?.leader ?? null
      const librdkafkaPartition = only ?? librdkafkaDefault(bytes, partitionCount)
      return { topic: name, key, partitionCount, partition, leader, librdkafkaPartition }
    })
  if (form === 'json') return machine.stdout.write(jsonLine(placements))
  for (const line of placements.flatMap(describePlacement)) announce(run, line, `${line}\n`)
  if (shows('remarks', machine)) await noteKeySchemas(run, placements)
}

async function noteKeySchemas(
  { machine, target, presentation }: Run<TopicsOption>,
  placements: readonly KeyPlacement[],
): Promise<void> {
  const { describeSubject, SubjectLookup } = await import('../../connect/subjects.ts')
  const topics = placements.flatMap(({ topic, partitionCount }) =>
    partitionCount > 1 ? topic : [],
  )
  const found = await Promise.all(
    topics.map((topic) => new SubjectLookup(topic, ['key'], target.options, machine).finish()),
  )
  for (const [index, topic] of topics.entries())
    if (found[index]!.length > 0) presentation.warn(...describeSubject(topic, 'key'))
}

const namePartition = (partition: number | null): string =>
  partition === null ? 'any partition' : `partition ${partition}`

function describePlacement(placement: KeyPlacement): string[] {
  const { topic, key, partition, leader, librdkafkaPartition } = placement
  const led = leader === null ? 'which has no leader' : `whose leader is broker ${leader}`
  const place = `${namePartition(partition)} of ${topic}${partition === null ? '' : `, ${led}`}`
  const answer = `Key ${JSON.stringify(key)} goes to ${place}.`
  if (librdkafkaPartition === partition) return [answer]
  const other = namePartition(librdkafkaPartition)
  return [answer, `By default, librdkafka (kcat, confluent-kafka) sends it to ${other}.`]
}
