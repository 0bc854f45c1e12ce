/**
 * Checks that run before a migration starts a local broker. A broker serves clients and applies its
 * retention as soon as it's up, so its file has to be right first.
 */
import { plainWord } from '../../base/shell-word.ts'
import { describeCluster } from '../../client/admin/cluster.ts'
import type { Cluster } from '../../client/cluster.ts'
import { brokerIds, runningProcess } from '../../cluster/brokers.ts'
import type { Graduation } from '../../cluster/graduation.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { findMissingListeners, findWiderAccess } from '../../cluster/node-access.ts'
import type { Reporter } from '../reporter.ts'
import { refuse } from './messages.ts'
import { describeOtherNode, isSameValue, readLocalBroker } from './node-settings.ts'
import { findShorterGroupRetention } from './retention.ts'

/** Throws if the local brokers would be more open than the running cluster, or lose clients. */
export async function assertHomeFits(
  local: LocalCluster,
  cluster: Cluster,
  { graduation, reporter }: { graduation: Graduation; reporter: Reporter },
): Promise<void> {
  const { nodes } = await describeCluster(cluster)
  const sources = await Promise.all(
    nodes.map(({ id }) => describeOtherNode(local, cluster, { id, graduation })),
  )
  const targets = brokerIds(local.host, local.home).map((id) => readLocalBroker(local, id))
  const brokers = targets.filter(({ configs }) => configs.get('process.roles') !== 'controller')
  const missing = findMissingListeners(sources, brokers, { everywhere: false })
  const faults = [
    ...findWiderAccess(sources, targets),
    ...missing.faults,
    ...findShorterGroupRetention(sources, brokers),
  ]
  if (faults.length > 0) {
    const unknown = sources.flatMap(({ name, hidden }) =>
      hidden.map((config) => `${name} doesn't report ${config}, so it counts as unset`),
    )
    refuse(
      'the cluster cannot be migrated back yet',
      [...faults, ...unknown],
      `Change the files in ${local.home.root}, then run "jackdaw graduate --from" again.`,
    )
  }
  for (const text of missing.notes) reporter.warn(text)
}

/** Throws if starting a stopped broker from its file would drop an override of the migration. */
export function assertOverridesKept(local: LocalCluster, { overrides = {} }: Graduation): void {
  const { host, home } = local
  const faults = brokerIds(host, home)
    .filter((id) => runningProcess(host, home, id) === null)
    .flatMap((id) => findLostOverrides(id, overrides, readLocalBroker(local, id).configs))
  if (faults.length > 0) refuseLostOverrides(faults)
}

export function findLostOverrides(
  id: number,
  overrides: NonNullable<Graduation['overrides']>,
  configs: ReadonlyMap<string, string>,
): string[] {
  return Object.entries(overrides[id] ?? {})
    .filter(([name, value]) => !isSameValue(configs.get(name), value))
    .map(([name, value]) => `broker ${id}: --override ${plainWord(`${name}=${value}`)}`)
}

export const refuseLostOverrides = (faults: readonly string[]): never =>
  refuse(
    'the local brokers no longer have the settings with which the migration began',
    faults,
    'Start them with these options, or add the settings to their properties files and restart ' +
      'them. Then run the command again.',
  )
