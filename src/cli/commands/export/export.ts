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
import { warnAboutData } from '../../output/data-warning.ts'
import { reportMissing, toMissing } from '../../output/gaps.ts'
import type { Context } from '../../run/context.ts'

export interface ExportOptions extends ConnectOptions {
  /** The address of the schema registry. */
  readonly registry?: string
  /** With the configurations of brokers and groups, the quotas, the ACLs and the users. */
  readonly all?: boolean
  readonly json?: boolean
}

const command = 'jackdaw export'

const hiddenSchemasGap = toMissing(
  { part: 'schemas' },
  new KafkaError(
    'TOPIC_AUTHORIZATION_FAILED',
    "the schema registry's user may neither read nor write the topic",
  ),
)

export async function exportTopics(context: Context, options: ExportOptions): Promise<number> {
  const { machine } = context
  return withReadOnlyCluster(machine, options, async (cluster) => {
    const hiddenSchemas: string[] = []
    const onHidden = (topics: readonly string[]) => hiddenSchemas.push(...topics)
    const { text, missing, hidesTopics } = await exportCluster(cluster, {
      includesSettings: options.all ?? false,
      format: options.json ? 'json' : 'yaml',
      readSchemas: (topics) => readSchemas(cluster, { ...topics, options, context, onHidden }),
    })
    machine.stdout.write(text)
    if (hidesTopics) {
      warnAboutData(machine, command, 'only the topics that this user may describe were exported')
    }
    const unread = hiddenSchemas.map((topic) => ({ topic, ...hiddenSchemasGap }))
    return reportMissing(machine, command, [...missing, ...unread])
  })
}

interface Exported extends ExportedTopics {
  readonly options: TargetOptions
  readonly context: Context
  /** Receives the topics whose schemas the registry may have left out. */
  readonly onHidden: (topics: readonly string[]) => void
}

/** By topic. Topics without a schema are missing. */
async function readSchemas(
  cluster: Cluster,
  { names, mayHaveOwnSchemas, options, context, onHidden }: Exported,
): Promise<ReadonlyMap<string, TopicSchemas>> {
  const { registry: address } = options
  const { machine } = context
  if (!isRegistryNamed(options, machine) && !mayHaveOwnSchemas && isOfThisMachine(options))
    return new Map()
  try {
    return await withRegistryOf(cluster, options, context, async (registry) => {
      if (registry === null) return new Map()
      const schemas = await readTopicSchemas(registry, names)
      onHidden(await registry.listHiddenTopics(names.filter((name) => !schemas.has(name))))
      return schemas
    })
  } catch (error) {
    // Only who names a registry relies on it.
    const isForeseen = error instanceof UserError || error instanceof KafkaError
    if (address !== undefined || !isForeseen) throw error
    machine.stderr.write(`jackdaw: exported without schemas: ${error.message}\n`)
    return new Map()
  }
}
