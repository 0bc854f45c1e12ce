import { describeGroups } from '../../protocol/apis/describe-groups.ts'
import { listGroups as listGroupsApi } from '../../protocol/apis/list-groups.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import { errorName, KafkaError } from '../../protocol/errors.ts'
import { coordinatorPartition, offsetsTopic } from '../../protocol/names.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { rememberCoordinator } from '../coordinators.ts'
import { ensureNone } from '../result.ts'
import { Unavailable } from '../unavailable.ts'
import { findOfflineCoordinators, requestAtAllCoordinators } from './at-all-coordinators.ts'
import type { Node } from './cluster.ts'
import type { TimeoutOption } from './topics.ts'

export type GroupListing = {
  groupId: string
  protocolType: string
  /** Such as `Stable` or `Empty`. Null before Kafka 2.6. */
  state: string | null
  /** `classic`, `consumer`, `share` or `streams`. Null before Kafka 3.8. */
  type: string | null
}

export const isShareGroup = ({ type }: GroupListing): boolean => type?.toLowerCase() === 'share'

/** Not so the groups of Kafka Connect or of a schema registry. */
export const readsTopics = ({ protocolType }: GroupListing): boolean =>
  ['', 'consumer', 'share', 'streams'].includes(protocolType)

/** Enough to find a name for each of thousands of partitions. */
const probeNamesMax = 100_000

export type GroupFilter = { states?: readonly string[]; types?: readonly string[] }

/**
 * Asks every broker, since each knows only the groups that it coordinates. `errors` has one for
 * each broker that failed. Throws if there is no list at all.
 */
export async function listGroups(
  cluster: Cluster,
  { timeoutMs, states = [], types = [] }: TimeoutOption & GroupFilter = {},
): Promise<{ groups: GroupListing[]; errors: KafkaError[] }> {
  const call = { callName: 'listConsumerGroups', timeoutMs }
  const list = async (connection: Connection, brokerId: number) => {
    const loaded = ensureLoaded(cluster, connection, brokerId)
    return (await Promise.all([loaded, sendListGroups(connection, { states, types })]))[1]
  }
  const results = await requestAtAllCoordinators(cluster, call, offsetsTopic, list)
  const groups = new Map<string, GroupListing>()
  const errors: KafkaError[] = []
  for (const [id, result] of results) {
    if (!result.ok) {
      const { error } = result
      const broker = cluster.cache.brokers.get(id)
      errors.push(error instanceof Unavailable || !broker ? error : errorOf(broker, error))
    }
    for (const listing of result.ok ? result.value : []) {
      groups.set(listing.groupId, listing)
      rememberCoordinator(cluster, listing.groupId, id)
    }
  }
  const offline = findOfflineCoordinators(cluster, offsetsTopic)
  return { groups: [...groups.values()], errors: offline === null ? errors : [...errors, offline] }
}

/**
 * Kafka's broker names itself as a leader before it tells its coordinator, and meanwhile lists none
 * of that partition's groups. A request about one group does fail, whether the group exists or not.
 */
async function ensureLoaded(
  { cache, settings }: Cluster,
  connection: Connection,
  brokerId: number,
): Promise<void> {
  const partitions = cache.topics.get(offsetsTopic)?.partitions ?? []
  const led = partitions.filter(({ leaderId }) => leaderId === brokerId)
  if (led.length === 0 || settings.hasJavaTimeouts) return
  const unprobed = new Set(led.map(({ partition }) => partition))
  const groups: string[] = []
  for (let count = 0; unprobed.size > 0 && count < probeNamesMax; count++) {
    const name = `jackdaw-probe-${count}`
    if (unprobed.delete(coordinatorPartition(name, partitions.length))) groups.push(name)
  }
  // Later versions have an error for a group that doesn't exist, which brokers count.
  const response = await connection.call(describeGroups, { groups }, { highest: 5 })
  const errors = response.groups.map(({ errorCode }) => errorName(errorCode))
  const error = errors.find((name) => name.includes('COORDINATOR'))
  if (error !== undefined) throw new KafkaError(error)
}

/** Names the broker, with the message of Kafka's admin client. */
function errorOf({ id, host, port, rack }: Node, cause: KafkaError): KafkaError {
  const { error, message } = cause
  const what = `Error listing groups on ${host}:${port} (id: ${id} rack: ${rack} isFenced: false)`
  return new KafkaError(error, message === errorTexts[error] ? what : `${what}: ${message}`)
}

/** The groups that one broker coordinates. */
export async function sendListGroups(
  connection: Connection,
  { states = [], types = [] }: GroupFilter = {},
): Promise<GroupListing[]> {
  const version = connection.version(listGroupsApi) ?? 0
  const tooOld = (needed: number, what: string) =>
    new KafkaError(
      'UNSUPPORTED_VERSION',
      `The broker only supports ListGroups v${version}, but we need v${needed} or newer to request groups by ${what}.`,
    )
  if (version < 4 && states.length > 0) throw tooOld(4, 'states')
  // Brokers before version 5 have only classic groups.
  const classicOnly = types.every((type) => type.toLowerCase() === 'classic')
  if (version < 5 && !classicOnly) {
    throw tooOld(5, `type. Requested group types: [${types.join(', ')}]`)
  }
  const response = await connection.call(listGroupsApi, {
    ...(version >= 4 ? { statesFilter: states } : {}),
    ...(version >= 5 ? { typesFilter: types } : {}),
  })
  ensureNone(response.errorCode)
  return response.groups.map((each) => ({
    groupId: each.groupId,
    protocolType: each.protocolType,
    state: each.groupState === '' ? null : each.groupState,
    type: each.groupType === '' ? null : each.groupType,
  }))
}
