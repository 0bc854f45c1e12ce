/** The configs that are in force on a running broker of the local cluster. */
import { type ConfigEntry, describeResource } from '../client/admin/configs.ts'
import { Cluster } from '../client/cluster.ts'
import { orThrow } from '../client/result.ts'
import { within } from '../client/within.ts'
import type { BrokerProcess } from '../cluster/brokers.ts'
import { KafkaError } from '../protocol/errors.ts'

export type RunningConfigs = ReadonlyMap<string, ConfigEntry>

/** Null if the broker doesn't answer in time. The connection is its own, so nothing else waits. */
export async function askBroker<T>(
  { socket }: BrokerProcess,
  timeoutMs: number,
  ask: (cluster: Cluster) => Promise<T>,
): Promise<T | null> {
  const cluster = new Cluster({ bootstrap: [{ path: socket }], isReadOnly: true })
  try {
    const answer = await within(cluster.settings.host.clock, timeoutMs, ask(cluster))
    return answer.ended ? answer.value : null
  } catch (error) {
    if (error instanceof KafkaError) return null
    throw error
  } finally {
    cluster.close()
  }
}

/** A secret has no value. Null if the broker doesn't answer in time. */
export function readRunningConfigs(
  broker: BrokerProcess,
  timeoutMs = 10_000,
  names?: readonly string[],
): Promise<RunningConfigs | null> {
  return askBroker(broker, timeoutMs, async (cluster) => {
    const resource = { type: 'broker', name: String(broker.id) } as const
    const described = await describeResource(cluster, resource, {
      includeSynonyms: true,
      ...(names && { names }),
    })
    // The authorizer's configs are hidden like secrets, but the status file has them.
    const { superUsers, allowsWithoutAcl } = broker.authorizer ?? {}
    const known = new Map([
      ['super.users', superUsers?.toSorted().join(';')],
      ['allow.everyone.if.no.acl.found', allowsWithoutAcl?.toString()],
    ])
    return new Map(
      orThrow(described).map((entry) => [
        entry.name,
        { ...entry, value: entry.value ?? known.get(entry.name) ?? null },
      ]),
    )
  })
}

/** The configs that this source sets under their own names, and not through a synonym. */
export const selectSource = (
  configs: RunningConfigs,
  source: ConfigEntry['source'],
): Map<string, string | null> =>
  new Map(
    [...configs].flatMap(([name, { value, synonyms }]) =>
      synonyms
        .filter((synonym) => synonym.name === name && synonym.source === source)
        .map((synonym) => [name, synonym.value ?? value] as const),
    ),
  )
