import { listGroups as listGroupsApi } from '../../protocol/apis/list-groups.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { offsetsTopic } from '../../protocol/names.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { rememberCoordinator } from '../coordinators.ts'
import { ensureNone } from '../result.ts'
import type { Call } from '../retry.ts'
import { Unavailable } from '../unavailable.ts'
import {
  awaitCoordinators,
  findOfflineCoordinators,
  requestAtAllCoordinators,
} from './at-all-coordinators.ts'
import type { Node } from './cluster.ts'
import { CoordinatorProbe, type Coverage } from './probe-coordinator.ts'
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
export const readsTopics = ({ protocolType }: Pick<GroupListing, 'protocolType'>): boolean =>
  ['', 'consumer', 'share', 'streams'].includes(protocolType)

export type GroupFilter = { states?: readonly string[]; types?: readonly string[] }

export type GroupList = {
  readonly groups: GroupListing[]
  /** One for each broker that failed, and one for the coordinators that are offline. */
  readonly errors: KafkaError[]
  /** Why the list couldn't be confirmed. Null only proves it complete with `mustConfirm`. */
  readonly doubt: string | null
}

export type ListOptions = TimeoutOption &
  GroupFilter & {
    /** Probes every coordinator although nothing looks wrong, and waits for offline ones. */
    readonly mustConfirm?: boolean
  }

/** Each client's `outages.waits` when it last probed every coordinator. */
const probedAtWaits = new WeakMap<Cluster, number>()

/**
 * Asks every broker, since each knows only the groups that it coordinates. Throws if there is no
 * list at all.
 */
export async function listGroups(cluster: Cluster, options: ListOptions = {}): Promise<GroupList> {
  const { timeoutMs, mustConfirm = false } = options
  const call = { callName: 'listConsumerGroups', timeoutMs }
  const list = (coverage: Coverage, filter: GroupFilter = options) =>
    listOnce(cluster, call, filter, new CoordinatorProbe(cluster, coverage))
  const hasWaited = () => cluster.outages.waits > (probedAtWaits.get(cluster) ?? 0)

  /** Later lists of this client would notice an election or a wait instead. */
  async function isOddlyEmpty({ groups }: GroupList): Promise<boolean> {
    const hasTopic = cluster.cache.topics.get(offsetsTopic)?.error === 'NONE'
    if (groups.length > 0 || !hasTopic || probedAtWaits.has(cluster)) return false
    const isFiltered = Boolean(options.states?.length || options.types?.length)
    return !isFiltered || (await list('unsettled', {})).groups.length === 0
  }

  if (cluster.settings.imitatesKafka) return listOnce(cluster, call, options, null)
  if (!mustConfirm && !hasWaited()) {
    const first = await list('unsettled')
    // A list with errors doesn't pass for complete, and another would wait all over again.
    if (first.errors.length > 0 || !(hasWaited() || (await isOddlyEmpty(first)))) return first
  }
  let probed = await list(mustConfirm ? 'strict' : 'all')
  if (mustConfirm && findOfflineCoordinators(cluster, offsetsTopic) !== null) {
    await awaitCoordinators(cluster, call, offsetsTopic)
    probed = await list('strict')
  }
  probedAtWaits.set(cluster, cluster.outages.waits)
  return probed
}

async function listOnce(
  cluster: Cluster,
  call: Call,
  filter: GroupFilter,
  probe: CoordinatorProbe | null,
): Promise<GroupList> {
  const prepare = async (connection: Connection) => probe?.tryOneName(connection)
  const list = async (connection: Connection, id: number) =>
    (await Promise.all([probe?.check(connection, id), sendListGroups(connection, filter)]))[1]
  const results = await requestAtAllCoordinators(cluster, { ...call, prepare }, offsetsTopic, list)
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
  if (offline !== null) errors.push(offline)
  const doubt = probe?.doubt ?? explainUnchecked(cluster, groups.size > 0)
  return { groups: [...groups.values()], errors, doubt }
}

function explainUnchecked({ cache }: Cluster, hasGroups: boolean): string | null {
  const error = cache.topics.get(offsetsTopic)?.error ?? 'UNKNOWN_TOPIC_OR_PARTITION'
  // The first group creates the topic.
  if (error === 'NONE' || (error === 'UNKNOWN_TOPIC_OR_PARTITION' && !hasGroups)) return null
  return error === 'TOPIC_AUTHORIZATION_FAILED'
    ? `you may not describe ${offsetsTopic}`
    : `the cluster doesn't describe ${offsetsTopic}`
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
