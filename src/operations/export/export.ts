/** `jackdaw export`: the topics of a running cluster as a file that `jackdaw apply` takes. */
import { stringify } from 'yaml'
import { type ConnectOptions, withNamedCluster } from '../../cli/connect/cluster.ts'
import type { Context } from '../../cli/run/context.ts'
import { listTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { schemaTopicName } from '../../registry/server/schema-topic.ts'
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
import { journalTopic } from '../journal-topic.ts'
import { readSchemas } from './export-schemas.ts'

export interface ExportOptions extends ConnectOptions {
  /** The address of the schema registry. */
  readonly registry?: string
  /** With the configurations of brokers and groups, the quotas, the ACLs and the users. */
  readonly all?: boolean
}

export async function exportTopics(context: Context, options: ExportOptions): Promise<void> {
  const { machine } = context
  await withNamedCluster(machine, options, async (cluster) => {
    const listed = await listTopics(cluster)
    const names = listed
      .filter(({ name, isInternal }) => !isInternal && !name.startsWith('__'))
      .map(({ name }) => name)
      .filter((name) => name !== schemaTopicName && name !== journalTopic)
      .sort()
    const now = await readTopics(cluster, names)
    const hasOwnSchemas = listed.some(({ name }) => name === schemaTopicName)
    const schemas = await readSchemas(cluster, { names, hasOwnSchemas, options, context })
    const topics = Object.fromEntries(
      names.map((name) => [name, { ...entryOf(now.get(name)!), ...schemas.get(name) }]),
    )
    const settings = options.all ? settingsContent(await settingsOf(cluster)) : {}
    machine.stdout.write(stringify({ topics, ...settings }, { lineWidth: 0 }))
  })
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
