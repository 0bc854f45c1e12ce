/** Exports a running cluster as a file that `jackdaw apply` accepts. */

import { stringify } from 'yaml'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import { listTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { type Gap, toGap } from '../../client/unavailable.ts'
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
  /** The topic in which a registry stores its schemas. ACLs hide it whether or not it exists. */
  readonly schemaTopic: 'listed' | 'hidden' | 'absent'
  /** Receives the topics that may have schemas which couldn't be read. */
  readonly onUnread: (topics: readonly string[], gap: Gap) => void
}

type Unread = Gap & { readonly topic: string; readonly part: 'configs' | 'schemas' }

interface ExportScope {
  /** Also export broker and group configs, quotas, ACLs and user names. */
  readonly includesSettings: boolean
  readonly format: 'yaml' | 'json'
  readSchemas(topics: ExportedTopics): Promise<ReadonlyMap<string, TopicSchemas>>
}

export async function exportCluster(
  cluster: Cluster,
  { includesSettings, format, readSchemas }: ExportScope,
): Promise<{ text: string; missing: Unread[]; hidesTopics: boolean }> {
  const listed = await listTopics(cluster)
  const names = listed
    .filter(({ name, isInternal }) => !isInternal && !name.startsWith('__'))
    .map(({ name }) => name)
    .filter((name) => name !== schemaTopicName && !isJournal(name))
    .sort()
  const missing: Unread[] = []
  const now = await readTopics(cluster, names, [], (topic, error) =>
    missing.push({ topic, part: 'configs', ...toGap(error) }),
  )
  const hasOwnSchemas = listed.some(({ name }) => name === schemaTopicName)
  const hidesTopics = !hasOwnSchemas && (await isHidden(cluster, schemaTopicName))
  const schemas = await readSchemas({
    names,
    schemaTopic: hasOwnSchemas ? 'listed' : hidesTopics ? 'hidden' : 'absent',
    onUnread(topics, gap) {
      for (const topic of topics) missing.push({ topic, part: 'schemas', ...gap })
    },
  })
  const topics = Object.fromEntries(
    names.map((name) => [name, { ...entryOf(now.get(name)!), ...schemas.get(name) }]),
  )
  const settings = includesSettings ? settingsContent(await settingsOf(cluster)) : {}
  // `apply` refuses this field, so an incomplete file can't pass for a complete one.
  const content = { topics, ...settings, ...(missing.length > 0 && { missing }) }
  const text = format === 'json' ? `${formatJson(content)}\n` : stringify(content, { lineWidth: 0 })
  return { text, missing, hidesTopics }
}

/** A broker lists only the topics that the client may describe, but refuses one by its name. */
async function isHidden(cluster: Cluster, topic: string): Promise<boolean> {
  const found = (await describeTopics(cluster, [topic])).get(topic)!
  return !found.ok && found.error.error === 'TOPIC_AUTHORIZATION_FAILED'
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
