/** Exports a running cluster as a file that `jackdaw apply` accepts. */

import { stringify } from 'yaml'
import { listTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { schemaTopicName } from '../../protocol/names.ts'
import { formatJson } from '../apply/as-typed.ts'
import type { TopicNow } from '../apply/plan.ts'
import { type ClusterSettings, configsContent, settingsContent } from '../apply/settings-file.ts'
import { readTopics } from '../apply/topics-now.ts'
import {
  readAcls,
  readBrokerConfigs,
  readGroupConfigs,
  readLogins,
  readQuotas,
  withoutUsual,
} from '../cluster-settings.ts'
import { isJournal } from '../journal-topic.ts'
import type { TopicSchemas } from './export-schemas.ts'

export interface ExportedTopics {
  readonly names: readonly string[]
  /** Whether a registry stores its schemas in this cluster. */
  readonly hasOwnSchemas: boolean
}

interface ExportScope {
  /** Also export broker and group configs, quotas, ACLs and user names. */
  readonly includesSettings: boolean
  readonly format: 'yaml' | 'json'
  readSchemas(topics: ExportedTopics): Promise<ReadonlyMap<string, TopicSchemas>>
}

export async function exportCluster(
  cluster: Cluster,
  { includesSettings, format, readSchemas }: ExportScope,
): Promise<string> {
  const listed = await listTopics(cluster)
  const names = listed
    .filter(({ name, isInternal }) => !isInternal && !name.startsWith('__'))
    .map(({ name }) => name)
    .filter((name) => name !== schemaTopicName && !isJournal(name))
    .sort()
  const now = await readTopics(cluster, names)
  const hasOwnSchemas = listed.some(({ name }) => name === schemaTopicName)
  const schemas = await readSchemas({ names, hasOwnSchemas })
  const topics = Object.fromEntries(
    names.map((name) => [name, { ...entryOf(now.get(name)!), ...schemas.get(name) }]),
  )
  const settings = includesSettings ? settingsContent(await settingsOf(cluster)) : {}
  const content = { topics, ...settings }
  return format === 'json' ? `${formatJson(content)}\n` : stringify(content, { lineWidth: 0 })
}

async function settingsOf(cluster: Cluster): Promise<ClusterSettings> {
  return {
    brokers: withoutUsual(await readBrokerConfigs(cluster)),
    groups: await readGroupConfigs(cluster, null),
    quotas: await readQuotas(cluster),
    acls: (await readAcls(cluster)) ?? [],
    users: await readLogins(cluster),
  }
}

function entryOf({ partitions, replicas, configs }: TopicNow) {
  const own = [...configs].filter(([, { isOwn }]) => isOwn)
  const config = configsContent(new Map(own.map(([name, { value }]) => [name, value ?? ''])))
  return {
    partitions,
    ...(replicas === null ? {} : { replicas }),
    ...(own.length === 0 ? {} : { config }),
  }
}
