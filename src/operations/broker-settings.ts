/** The part of a local broker's settings that only a request to the running broker can read or set. */
import { joinWords } from '../base/format.ts'
import { type ConfigChange, incrementalAlterConfigs } from '../client/admin/configs.ts'
import type { Cluster } from '../client/cluster.ts'
import { answeringBrokers, type BrokerProcess, ClusterError, statusOf } from '../cluster/brokers.ts'
import { propertiesPath } from '../cluster/home.ts'
import type { LocalCluster } from '../cluster/local-cluster.ts'
import { listPresent } from '../cluster/majority.ts'
import { listDifferences, omitWritten } from '../cluster/settings/differences.ts'
import { readWritten } from '../cluster/settings/file.ts'
import {
  formatOverrides,
  type Overrides,
  type OverridesByBroker,
  readRecord,
  readRunningOverrides,
} from '../cluster/settings/overrides.ts'
import { listDataBrokers } from '../cluster/settings/size.ts'
import { findUnapplied } from '../cluster/settings/unapplied.ts'
import { readRunningConfigs, selectSource } from '../inspect/broker-configs.ts'
import { isTransferable } from '../protocol/configs/broker.ts'
import { isSameValue } from './graduate/node-settings.ts'

/** The connected broker with the lowest ID. A mere controller lacks a broker's listeners. */
export function chooseModel({ host, home }: LocalCluster, leaving?: number): BrokerProcess {
  const running = listPresent(statusOf(host, home)).filter(({ id }) => id !== leaving)
  const model = running.find(({ roles }) => roles.includes('broker')) ?? running[0]
  if (model !== undefined) return model
  throw new ClusterError(
    leaving === undefined
      ? 'no broker is running\nRun "jackdaw start" first.'
      : 'no other broker is running',
  )
}

/**
 * The overrides of a running broker. If nothing has recorded them, they are what it describes
 * differently from its file. `appliesEdits`: a line of a file that was edited since then wins.
 */
export async function recoverOverrides(
  { host, home }: LocalCluster,
  broker: BrokerProcess,
  { warn, appliesEdits }: { warn: (text: string) => void; appliesEdits: boolean },
): Promise<Overrides> {
  const { id, state, startedAt } = broker
  const recorded = state === 'stopping' ? [] : readRunningOverrides(home, broker)
  if (recorded !== null) return recorded
  const problem = `broker ${id} has no record of its overrides`
  const configs = state === 'running' && broker.socket ? await readRunningConfigs(broker) : null
  if (configs === null) {
    warn(`${problem} and doesn't describe them, so none is carried over`)
    return []
  }
  const written = readWritten(host, home, id)
  const isEdited = appliesEdits && host.disk.stat(propertiesPath(home, id))!.modifiedMs > startedAt
  const found = new Map<string, string>()
  const lost: string[] = []
  for (const [name, value] of omitWritten(
    selectSource(configs, 'STATIC_BROKER_CONFIG'),
    written,
    isSameValue,
  )) {
    if (value === null || (isEdited && written.has(name))) lost.push(name)
    else found.set(name, value)
  }
  if (found.size > 0)
    warn(`${problem}, so what differs from its file counts as one: ${joinWords([...found.keys()])}`)
  if (lost.length > 0) warn(`${problem}, so any for ${joinWords(lost)} isn't carried over`)
  return formatOverrides(found)
}

/** What a running broker has instead of the edits to its file. Null for a line that it lacks. */
export function readUnapplied(
  { host, home }: LocalCluster,
  { id, hasOverridesFile }: BrokerProcess,
): Map<string, string | null> {
  // Without a record, `recoverOverrides` takes each difference for an override.
  const applied = hasOverridesFile && readRecord(home, id)?.applied
  return applied ? findUnapplied(new Map(applied), readWritten(host, home, id)) : new Map()
}

export type DynamicConfigs = ReadonlyMap<string, string | null>

/** Those set for this broker alone. Null if it doesn't answer. */
export async function readDynamicConfigs(broker: BrokerProcess): Promise<DynamicConfigs | null> {
  const configs = broker.roles.includes('broker') ? await readRunningConfigs(broker) : new Map()
  return configs && selectSource(configs, 'DYNAMIC_BROKER_CONFIG')
}

/** Returns whether the broker has accepted the changes. */
async function alter(
  cluster: Cluster,
  { id }: BrokerProcess,
  changes: readonly ConfigChange[],
): Promise<boolean> {
  if (changes.length === 0) return true
  const resource = { type: 'broker', name: String(id) } as const
  return (await incrementalAlterConfigs(cluster, new Map([[resource, changes]]))).get(resource)!.ok
}

/** For a new broker, because the metadata keeps the configs of a removed one that had the same ID. */
export async function clearDynamicConfigs(cluster: Cluster, broker: BrokerProcess): Promise<void> {
  const stale = [...((await readDynamicConfigs(broker))?.keys() ?? [])]
  await alter(
    cluster,
    broker,
    stale.map((name) => ({ operation: 'delete', name })),
  )
}

/** Returns the names that the new broker didn't get. No broker reveals a secret. */
export async function copyDynamicConfigs(
  cluster: Cluster,
  configs: DynamicConfigs,
  to: BrokerProcess,
): Promise<string[]> {
  const changes = [...configs].flatMap(([name, value]): ConfigChange[] =>
    value !== null && isTransferable(name) ? [{ operation: 'set', name, value }] : [],
  )
  const missing = new Set(configs.keys())
  // Some configs are only valid together, but one that is refused must not hold back the others.
  const areAllSet = await alter(cluster, to, changes)
  for (const change of changes)
    if (areAllSet || (await alter(cluster, to, [change]))) missing.delete(change.name)
  return [...missing]
}

export async function findDisagreements(
  local: LocalCluster,
  recovered?: OverridesByBroker,
): Promise<string[]> {
  const ids = listDataBrokers(local)
  const running = answeringBrokers(local.host, local.home).filter(({ id }) => ids.includes(id))
  const described = await Promise.all(
    running.map(async (broker) => {
      const configs = await readRunningConfigs(broker)
      if (configs === null) return []
      const dynamic = [...selectSource(configs, 'DYNAMIC_BROKER_CONFIG')].filter(([name]) =>
        isTransferable(name),
      )
      return [
        [
          broker.id,
          new Map([...selectSource(configs, 'STATIC_BROKER_CONFIG'), ...dynamic]),
        ] as const,
      ]
    }),
  )
  return listDifferences(local, ids, new Map(described.flat()), recovered)
}
