/** `jackdaw export` */
import { UserError } from '../../../base/user-error.ts'
import type { Cluster } from '../../../client/cluster.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { type ExportedTopics, exportCluster } from '../../../operations/export/export.ts'
import { readTopicSchemas, type TopicSchemas } from '../../../operations/export/export-schemas.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { withReadOnlyCluster } from '../../connect/cluster.ts'
import { withRegistryOf } from '../../connect/cluster-registry.ts'
import { isOfThisMachine, isRegistryNamed } from '../../connect/find-registry.ts'
import type { TargetOptions } from '../../connect/target.ts'
import { reportMissing } from '../../output/gaps.ts'
import type { Context } from '../../run/context.ts'

export interface ExportOptions extends ConnectOptions {
  /** The address of the schema registry. */
  readonly registry?: string
  /** With the configurations of brokers and groups, the quotas, the ACLs and the users. */
  readonly all?: boolean
  readonly json?: boolean
}

export async function exportTopics(context: Context, options: ExportOptions): Promise<number> {
  const { machine } = context
  return withReadOnlyCluster(machine, options, async (cluster) => {
    const { text, missing } = await exportCluster(cluster, {
      includesSettings: options.all ?? false,
      format: options.json ? 'json' : 'yaml',
      readSchemas: (topics) => readSchemas(cluster, { ...topics, options, context }),
    })
    machine.stdout.write(text)
    return reportMissing(machine, 'jackdaw export', missing)
  })
}

interface Exported extends ExportedTopics {
  readonly options: TargetOptions
  readonly context: Context
}

/** By topic. Topics without a schema are missing. */
async function readSchemas(
  cluster: Cluster,
  { names, hasOwnSchemas, options, context }: Exported,
): Promise<ReadonlyMap<string, TopicSchemas>> {
  const { registry: address } = options
  const { machine } = context
  if (!isRegistryNamed(options, machine) && !hasOwnSchemas && isOfThisMachine(options))
    return new Map()
  try {
    return await withRegistryOf(cluster, options, context, async (registry) =>
      registry === null ? new Map() : readTopicSchemas(registry, names),
    )
  } catch (error) {
    // Only who names a registry relies on it.
    const isForeseen = error instanceof UserError || error instanceof KafkaError
    if (address !== undefined || !isForeseen) throw error
    machine.stderr.write(`jackdaw: exported without schemas: ${error.message}\n`)
    return new Map()
  }
}
