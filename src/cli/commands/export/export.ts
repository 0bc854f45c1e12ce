/** `jackdaw export` */

import { UserError } from '../../../base/user-error.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { type Gap, toGap } from '../../../client/unavailable.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { type ExportedTopics, exportCluster } from '../../../operations/export/export.ts'
import { readTopicSchemas, type TopicSchemas } from '../../../operations/export/export-schemas.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { RegistryError } from '../../../registry/client/registry-error.ts'
import type { SchemaRegistry } from '../../../registry/client/schema-registry.ts'
import { withTemporaryRegistry } from '../../../registry/server/own-registry.ts'
import { withReadOnlyCluster } from '../../connect/cluster.ts'
import { withRegistryOf } from '../../connect/cluster-registry.ts'
import { isRegistryNamed } from '../../connect/find-registry.ts'
import type { TargetOptions } from '../../connect/target.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { reportMissing } from '../../output/gaps.ts'
import { printWarning } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'

export interface ExportOptions extends ConnectOptions {
  /** The address of the schema registry. */
  readonly registry?: string
  /** With the configurations of brokers and groups, the quotas, the ACLs and the users. */
  readonly all?: boolean
  readonly json?: boolean
}

const command = 'jackdaw export'

const hiddenByRegistry: Gap = {
  reason: 'denied',
  brokers: [],
  message: "the schema registry's user may neither read nor write the topic",
}

export async function exportTopics(context: Context, options: ExportOptions): Promise<number> {
  const { machine } = context
  return withReadOnlyCluster(machine, options, async (cluster) => {
    const { text, missing, hidesTopics } = await exportCluster(cluster, {
      includesSettings: options.all ?? false,
      format: options.json ? 'json' : 'yaml',
      readSchemas: (topics) => readSchemas(cluster, { ...topics, options, context }),
    })
    machine.stdout.write(text)
    if (hidesTopics) {
      warnAboutData(machine, command, 'only the topics that this user may describe were exported')
    }
    return reportMissing(machine, command, missing)
  })
}

interface Exported extends ExportedTopics {
  readonly options: TargetOptions
  readonly context: Context
}

/** By topic. Topics without a schema are missing. */
async function readSchemas(
  cluster: Cluster,
  { names, schemaTopic, options, context, onUnread }: Exported,
): Promise<ReadonlyMap<string, TopicSchemas>> {
  const { registry: address } = options
  const { machine } = context
  if (!isRegistryNamed(options, machine) && schemaTopic === 'absent') return new Map()
  const warn = (text: string) => printWarning(machine, text)
  const read = async (registry: SchemaRegistry) => {
    const schemas = await readTopicSchemas(registry, names)
    const others = names.filter((name) => !schemas.has(name))
    onUnread(await registry.listHiddenTopics(others), hiddenByRegistry)
    return schemas
  }
  try {
    return await withRegistryOf(cluster, options, context, async (registry) => {
      if (registry !== null) return read(registry)
      if (schemaTopic !== 'listed') return new Map()
      return withTemporaryRegistry(cluster, { readOnly: true, warn }, read)
    })
  } catch (error) {
    const isForeseen = error instanceof UserError || error instanceof KafkaError
    // With --registry, the schemas are what the user has asked for, so no file is written.
    if (address !== undefined || !isForeseen) throw error
    onUnread(names, error instanceof KafkaError ? toGap(error) : toRegistryGap(error))
    return new Map()
  }
}

function toRegistryGap(error: UserError): Gap {
  const isDenied = error instanceof RegistryError && (error.status === 401 || error.status === 403)
  return { reason: isDenied ? 'denied' : 'failed', brokers: [], message: error.message }
}
