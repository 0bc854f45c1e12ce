/** Finds the clusters that the page can show, and answers its calls for one of them. */

import { isAbsolute } from 'node:path'
import { knownRoots, runningClusters } from '../../../cluster/ports.ts'
import { refused } from '../../../compat/tool-error.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { formatCommand, isLocalCluster } from '../../../inspect/connect-options.ts'
import { Watch } from '../../../inspect/watch/watch.ts'
import { localBrokers } from '../../../operations/local-brokers.ts'
import type { ClusterChoice } from '../../../ui/api.ts'
import { accessCalls } from '../../../ui/server/access-calls.ts'
import { clusterCalls } from '../../../ui/server/cluster-calls.ts'
import type { OpenCluster } from '../../../ui/server/clusters.ts'
import { type CallTable, Permission } from '../../../ui/server/console.ts'
import { groupCalls } from '../../../ui/server/group-calls.ts'
import { messageCalls } from '../../../ui/server/message-calls.ts'
import { type FindRegistry, schemaCalls } from '../../../ui/server/schema-calls.ts'
import { whyCalls } from '../../../ui/server/why-calls.ts'
import { openNamedCluster, withPlainErrors } from '../../connect/cluster.ts'
import { findRegistryOfRecords, urlSetting } from '../../connect/find-registry.ts'
import { openDecoder } from '../../connect/record-decoder.ts'
import { findRegistryForWrites } from '../../connect/registry-owner.ts'
import { clusterNamed, clustersFile, readClusters } from '../../connect/settings/named-clusters.ts'
import type { TargetOptions } from '../../connect/target.ts'
import { type FormatOptions, loadFormats } from '../../formatters/formats.ts'
import { adviseForHome } from '../../output/home-advice.ts'
import { type Context, context as contextOf } from '../../run/context.ts'
import { silent } from '../../run/machine.ts'
import { withoutStart } from '../../run/without-start.ts'
import { ClusterIdentifier, readProfile } from './identity.ts'

type Options = ConnectOptions & TargetOptions & FormatOptions & { readonly readOnly?: boolean }

const localName = 'local cluster'

export async function openCluster(
  context: Context,
  options: Options,
  name = options.cluster ?? options.bootstrapServer ?? localName,
): Promise<OpenCluster> {
  const machine = withoutStart(context.machine)
  return withPlainErrors(async () => {
    const formats = await loadFormats(options)
    const profile = readProfile(machine, options)
    const cluster = await openNamedCluster(context.machine, options)
    const decoder = await openDecoder(options, machine, () => {}, formats, {
      marksBorrowed: true,
    }).catch((error) => {
      cluster.close()
      throw error
    })
    const local = isLocalCluster(options) ? localBrokers(context) : null
    const watch = new Watch(cluster, { name, local })
    const isReadOnly = options.readOnly === true || cluster.settings.isReadOnly
    const permission = new Permission({ isReadOnly, isLocal: local !== null })
    const findRegistry: FindRegistry = (use) =>
      use === 'write'
        ? findRegistryForWrites(cluster, options, machine)
        : findRegistryOfRecords(options, machine)
    const identifier = new ClusterIdentifier({ context, options, profile, cluster, watch })
    const findTarget = () => identifier.target
    const table: CallTable = {
      ...clusterCalls({ cluster, watch, local, permission, findTarget }),
      ...messageCalls(cluster, decoder, findRegistry),
      ...groupCalls(cluster),
      ...schemaCalls(findRegistry, adviseRegistry(context, options)),
      ...accessCalls(cluster, local === null ? null : context),
      ...whyCalls(cluster, options),
    }
    return {
      table,
      permission,
      findTarget,
      isOutdated: (call) => identifier.isOutdated(call),
      completeAdvice: local
        ? adviseForHome(machine, context.home.root).homeAdvice?.complete
        : undefined,
      close() {
        watch.close()
        cluster.close()
      },
    }
  })
}

/** `--registry` only applies to the cluster of the command line, so a profile needs its own. */
function adviseRegistry({ machine }: Context, options: Options): string {
  return options.cluster === undefined
    ? `run "${formatCommand(['ui', '--registry', 'URL'], options)}"`
    : `add "${urlSetting}" to the profile ${options.cluster} in ${clustersFile(machine.env)}`
}

/** The local cluster, the other local ones that run, and those with names. */
export function allClusters({ machine, host, home }: Context): ClusterChoice[] {
  const roots = runningClusters(host, home).flatMap(({ root }) => (root === home.root ? [] : root))
  const ids = [...readClusters(silent(machine)).keys(), ...roots]
  return [{ id: '', name: localName }, ...ids.map((id) => ({ id, name: id }))]
}

/**
 * Opens a cluster by its name, or a local one by its home. It starts no broker, and its warnings
 * stay out of the terminal: the page shows the same problems.
 */
export async function openOther(
  { machine: given, host, home }: Context,
  id: string,
  { readOnly = false, allowWrites = false }: Options,
): Promise<OpenCluster> {
  const quiet = silent(withoutStart(given))
  // Like `--registry`, the variable only applies to the cluster of the command line. A profile's
  // own registry takes precedence anyway, and its settings may refer to the variable.
  const { SCHEMA_REGISTRY_URL: _, ...env } = quiet.env
  const hasRegistry = !isAbsolute(id) && clusterNamed(id, quiet).settings.has(urlSetting)
  const machine = hasRegistry ? quiet : { ...quiet, env }
  if (!isAbsolute(id))
    return openCluster({ machine, host, home }, { cluster: id, readOnly, allowWrites })
  if (!knownRoots(host, home).includes(id)) throw refused(`no local cluster found in ${id}`)
  return openCluster(contextOf(machine, { home: id }), { home: id, readOnly }, id)
}
