/** `jackdaw apply` */

import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { formatCommand, isLocalCluster, type Suggest } from '../../../inspect/connect-options.ts'
import {
  countBrokers,
  hasSchemas,
  keptText,
  planApply,
  readFileWithSchemas,
} from '../../../operations/apply/apply.ts'
import type { SchemaRegistry } from '../../../registry/client/schema-registry.ts'
import { withNamedCluster } from '../../connect/cluster.ts'
import { withRegistryOf } from '../../connect/cluster-registry.ts'
import { findNamed, listRegistryUrls } from '../../connect/find-registry.ts'
import { explainIgnored } from '../../connect/ineffective-configs.ts'
import { warnBeforeMoves } from '../../local/follow-moves.ts'
import { offerMoreBrokers } from '../../local/needed-brokers.ts'
import { formatConfigValue } from '../../output/config-value.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { shows } from '../../output/display.ts'
import { announce, announceLine, printWarning } from '../../output/messages.ts'
import { getWidth, wrapProse } from '../../output/prose.ts'
import type { Context } from '../../run/context.ts'
import { commandName } from '../../run/machine.ts'

export interface ApplyOptions extends ConnectOptions {
  /** Show the changes without making them. */
  readonly plan?: boolean
  /** The address of the schema registry. */
  readonly registry?: string
  readonly prune?: boolean
  readonly recreate?: boolean
}

const exitCodes = { done: 0, wouldChange: 2 }

export async function apply(
  context: Context,
  path: string,
  options: ApplyOptions,
): Promise<number> {
  const file = readFileWithSchemas(path)
  const { machine, host, home } = context
  const { stdout, stderr } = machine
  const brokers = countBrokers(file)
  return withNamedCluster(machine, { ...options, brokers }, async (cluster) => {
    const { plan, prune, recreate } = options
    if (isLocalCluster(options) && !plan) await offerMoreBrokers(context, brokers)
    const run = async (registry: SchemaRegistry | null) => {
      const suggest: Suggest = (words) => formatCommand(words, options)
      const formatValue = shows('layout', machine) ? formatConfigValue : undefined
      const at = { host, home, path, registry, prune, recreate, suggest, formatValue }
      const prepared = await planApply(cluster, file, { ...at, env: machine.env })
      const { lines, kept, notes, expired } = prepared
      for (const line of lines) stdout.write(`${wrapProse(line, getWidth(stdout), 2).join('\n')}\n`)
      if (lines.length === 0) announceLine({ machine }, `nothing to change for ${path}`)
      if (kept.length > 0) printWarning(machine, keptText(kept, path))
      for (const note of [...notes, ...expired]) printWarning(machine, note)
      const inherited =
        registry && findNamed(options, machine) === null && machine.env.SCHEMA_REGISTRY_URL
      if (inherited && prepared.changesSchemas) {
        stderr.write(
          `jackdaw: the schemas go to ${listRegistryUrls(inherited).join(',')}, from SCHEMA_REGISTRY_URL\n`,
        )
      }
      if (plan) return lines.length === 0 ? exitCodes.done : exitCodes.wouldChange
      if (prepared.movesReplicas) await warnBeforeMoves(machine, options, cluster)
      await prepared.execute((...lines) =>
        warnAboutData(machine, commandName('jackdaw', machine), ...lines),
      )
      if (lines.length > 0) announceLine({ machine }, `applied ${path}`)
      if (lines.length > 0 && shows('layout', machine)) {
        const set = file.topics.flatMap(({ configs }) =>
          [...configs].flatMap(([name, { value }]) =>
            value === null ? [] : [[name, value] as const],
          ),
        )
        for (const note of await explainIgnored(cluster, 'topic', set)) announce({ machine }, note)
      }
      return exitCodes.done
    }
    return hasSchemas(file)
      ? withRegistryOf(cluster, { ...options, writes: !plan }, context, run)
      : run(null)
  })
}
