/**
 * The dead-letter topic of a share group (KIP-1191), from the cluster's configs and the topic
 * itself.
 */

import { describeCluster } from '../../client/admin/cluster.ts'
import { describeResource } from '../../client/admin/configs.ts'
import { describeFeatures } from '../../client/admin/features.ts'
import type { Resource } from '../../client/admin/resources.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { deadLetterHeaders, findDeadLetterFault } from '../../protocol/dead-letters.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import { messageOf } from '../messages/scan.ts'
import { searchMatches } from '../messages/search.ts'

export interface DeadLetterTopic {
  readonly name: string
  /** Why the broker can't write to it. Null if nothing is known to prevent that. */
  readonly fault: string | null
  /** The words after `jackdaw` that fix the fault. */
  readonly fix: readonly string[]
}

type Place = TopicPartition & { readonly offset: bigint }
type DeadLetter = Place & { readonly timestamp: bigint }

const timeoutMs = 4000
const enableConfig = 'errors.deadletterqueue.group.enable'
const prefixConfig = 'errors.deadletterqueue.topic.name.prefix'

async function readConfigs(
  cluster: Cluster,
  resource: Resource,
): Promise<Map<string, string | null>> {
  const described = await describeResource(cluster, resource, { timeoutMs })
  return new Map(orThrow(described).map(({ name, value }) => [name, value]))
}

/** Null if the group has none, or if its configs can't be read. */
export async function readDeadLetterTopic(
  cluster: Cluster,
  group: string,
): Promise<DeadLetterTopic | null> {
  const configs = await readConfigs(cluster, { type: 'group', name: group }).catch(ignoreKafkaError)
  const name = configs?.get('errors.deadletterqueue.topic.name')
  if (!name) return null
  const copiesRecords = configs?.get('errors.deadletterqueue.copy.record.enable') === 'true'
  const found = await findFault(cluster, name, copiesRecords).catch(ignoreKafkaError)
  return { name, fault: null, fix: [], ...found }
}

async function findFault(
  cluster: Cluster,
  topic: string,
  copiesRecords: boolean,
): Promise<Omit<DeadLetterTopic, 'name'>> {
  const [{ features }, { nodes }] = await Promise.all([
    describeFeatures(cluster),
    describeCluster(cluster, { timeoutMs }),
  ])
  if ((features.find(({ name }) => name === 'share.version')?.level ?? 0) < 2) {
    return {
      fault: "the cluster doesn't have share.version 2",
      fix: ['features', 'upgrade', '--release-version', '4.4'],
    }
  }
  const broker = await readConfigs(cluster, { type: 'broker', name: String(nodes[0]!.id) })
  const configs = await readConfigs(cluster, { type: 'topic', name: topic }).catch((error) =>
    error.error === 'UNKNOWN_TOPIC_OR_PARTITION' ? null : Promise.reject(error),
  )
  const isEnabled = configs === null ? null : configs.get(enableConfig) === 'true'
  const prefix = broker.get(prefixConfig) ?? ''
  const createsTopic = broker.get('errors.deadletterqueue.auto.create.topics.enable') === 'true'
  const fault = findDeadLetterFault({ topic, isEnabled, prefix, createsTopic })
  if (!topic.startsWith(prefix)) {
    return {
      fault,
      fix: ['configs', '--alter', '--broker-defaults', '--add-config', `${prefixConfig}=`],
    }
  }
  if (fault === null && !copiesRecords && configs?.get('cleanup.policy')?.includes('compact')) {
    return {
      fault: "it is compacted, and the group's dead letters have no key",
      fix: ['configs', '--alter', '--topic', topic, '--add-config', 'cleanup.policy=delete'],
    }
  }
  const [tool, action, option] =
    isEnabled === null ? ['topics', '--create', '--config'] : ['configs', '--alter', '--add-config']
  return { fault, fix: [tool, action, '--topic', topic, option, `${enableConfig}=true`] }
}

/**
 * Finds the newest dead letter of a record. Null if there is none, or if the search takes too long.
 */
export async function findDeadLetter(
  cluster: Cluster,
  group: string,
  original: Place,
): Promise<DeadLetter | null> {
  const topic = (await readDeadLetterTopic(cluster, group))?.name
  if (topic === undefined) return null
  const wanted = Object.entries({ ...original, group }).flatMap(([name, value]) => {
    const key = deadLetterHeaders[name as keyof typeof deadLetterHeaders]
    return key === undefined ? [] : { key, value: String(value) }
  })
  let found: DeadLetter | null = null
  const stop = new AbortController()
  const cancel = cluster.settings.host.clock.schedule(timeoutMs, () => stop.abort())
  const filter = { where: [`header.${deadLetterHeaders.offset}=${original.offset}`] }
  await searchMatches(
    cluster,
    { topic, from: 'newest', filter },
    {
      signal: stop.signal,
      allowsGaps: true,
      onMatches(matches) {
        const match = matches.find((candidate) => {
          const { headers } = messageOf(topic, candidate)
          return wanted.every(({ key, value }) =>
            headers.some(
              (header) => header.key === key && `${Buffer.from(header.value ?? [])}` === value,
            ),
          )
        })
        if (match === undefined) return
        const { partition, offset, timestamp } = match
        found ??= { topic, partition, offset, timestamp }
        stop.abort()
      },
    },
  )
    .catch(ignoreKafkaError)
    .finally(cancel)
  return found
}
