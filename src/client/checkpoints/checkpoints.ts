/**
 * Takes a checkpoint of a local cluster, and rolls back to it. Only Jackdaw's brokers can do this,
 * and only for clients of their unix sockets. A rollback has these steps:
 *
 * 1. Each broker aborts open transactions, verifies the copies that it would restore, and reports
 *    which of its replicas differ from the checkpoint. One with a damaged copy takes no part.
 * 2. The controller writes one batch (metadata/roll-back.ts) that creates and deletes topics, and
 *    bumps the leader epoch of each partition that differs. These are ordinary Kafka records, so
 *    other releases can read them. It refuses if its own connection to the client has closed.
 * 3. Before a broker applies the rollback's epoch, it replaces its replica's log, so no client sees
 *    old records in a new epoch. A recreated topic gets its records the same way.
 * 4. The coordinators write the checkpoint's committed offsets, and members stay in their groups.
 *    Share groups get their state back in a new state epoch, and receive no records from step 1
 *    until the client disconnects.
 *
 * If the client or the controller fails before step 2, the cluster has only lost its open
 * transactions. After that, the rollback can be repeated. The metadata keep its leader epoch and
 * end offset, so a broker that was down removes the same records when it returns. They also name
 * the replicas that missed it, which refill any records that they had deleted.
 *
 * A broker forgets the producers of a restored log, so a connected producer continues with its next
 * sequence number. For consumers, see old-positions.ts and old-commits.ts in broker/checkpoints.
 */
import { uuidFrom } from '../../base/uuid.ts'
import { pollUntil } from '../../host/clock.ts'
import { completeRollback } from '../../protocol/apis/complete-rollback.ts'
import { prepareRollback } from '../../protocol/apis/prepare-rollback.ts'
import { rollBackMetadata } from '../../protocol/apis/roll-back-metadata.ts'
import { saveCheckpoint } from '../../protocol/apis/save-checkpoint.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isOwnTopic } from '../../protocol/names.ts'
import type { RequestOf, ResponseOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import { describeTopics } from '../admin/describe-topics.ts'
import { groupOffsets } from '../admin/group-offsets.ts'
import { listGroups } from '../admin/list-groups.ts'
import { listOffsets } from '../admin/offsets.ts'
import { listTopics } from '../admin/topics.ts'
import { Cluster } from '../cluster.ts'
import { ensureNone, orThrow } from '../result.ts'
import type { ClientSettings } from '../settings.ts'
import { requestTopics } from '../topic-partition.ts'
import { checkCopies } from './damaged-copies.ts'
import { changeAll, changeAt } from './halfway.ts'
import { findLostReplicas } from './lost-replicas.ts'
import { awaitTransactions, describeAborted, type ResetOptions } from './quiet-cluster.ts'

type SavedGroups = RequestOf<typeof saveCheckpoint>['groups']
type SavedShareGroups = RequestOf<typeof saveCheckpoint>['shareGroups']
type SavedTopics = RequestOf<typeof saveCheckpoint>['topics']
type Prepared = ResponseOf<typeof prepareRollback>
type Changed = Prepared['changed']

export interface BrokerSocket {
  readonly id: number
  /** The path of its unix socket. */
  readonly socket: string
}

/** How long a broker may wait for its replicas, transactions or metadata. */
export const timeoutMs = 10_000

export function ensureRunning(brokers: readonly BrokerSocket[]): void {
  if (brokers.length === 0) throw new KafkaError('BROKER_NOT_AVAILABLE', 'no broker is running')
}

/** Each broker saves its replicas. Replaces an earlier checkpoint, unless a broker refuses. */
export async function takeCheckpoint(
  brokers: readonly BrokerSocket[],
  settings: Partial<ClientSettings> = {},
): Promise<void> {
  ensureRunning(brokers)
  const cluster = new Cluster({
    ...settings,
    bootstrap: brokers.map(({ socket }) => ({ path: socket })),
  })
  const { clock } = cluster.settings.host
  try {
    const [topics, groups] = await Promise.all([endOffsets(cluster), groupsOf(cluster)])
    const takenAt = BigInt(clock.now())
    const save = { takenAt, timeoutMs, topics, ...groups, isSavedByAll: false }
    const use = { ...save, topics: [], groups: [], shareGroups: [], isSavedByAll: true }
    await withConnections(brokers, settings, async (connections) => {
      for (const request of [save, use]) {
        const saved = connections.map(({ connection }) => connection.call(saveCheckpoint, request))
        for (const { errorCode, errorMessage } of await Promise.all(saved)) {
          ensureNone(errorCode, errorMessage)
        }
      }
    })
  } finally {
    cluster.close()
  }
}

export function deleteCheckpoint(brokers: readonly BrokerSocket[]): Promise<void> {
  const nothing = { takenAt: -1n, timeoutMs, topics: [], groups: [], shareGroups: [] }
  return withConnections(brokers, {}, async (connections) => {
    for (const { connection } of connections) {
      // An earlier release ignores `deletes`, and rejects the unknown time instead of saving.
      const { errorCode, errorMessage } = await connection.call(saveCheckpoint, {
        ...nothing,
        isSavedByAll: true,
        deletes: true,
      })
      ensureNone(errorCode, errorMessage)
    }
  })
}

async function endOffsets(cluster: Cluster): Promise<SavedTopics> {
  const names = (await listTopics(cluster)).flatMap(({ name, isInternal }) =>
    isInternal ? [] : name,
  )
  const described = [...(await describeTopics(cluster, names)).values()].map(orThrow)
  const partitions = described.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition }) => ({ topic, partition, spec: 'latest' as const })),
  )
  const ends = await listOffsets(cluster, partitions)
  return requestTopics(ends.keys(), (at) => {
    const { offset, leaderEpoch } = orThrow(ends.get(at)!)
    return { partitionIndex: at.partition, endOffset: offset, leaderEpoch: leaderEpoch ?? -1 }
  })
}

async function groupsOf(cluster: Cluster) {
  const { groups: listed, errors } = await listGroups(cluster)
  if (errors.length > 0) throw errors[0]
  const idsOf = (isShare: boolean) =>
    listed.flatMap(({ groupId, type }) => ((type === 'share') === isShare ? groupId : []))
  const [groups, shareGroups] = await Promise.all([
    committedOffsets(cluster, idsOf(false)),
    sharePartitions(cluster, idsOf(true)),
  ])
  return { groups, shareGroups }
}

async function sharePartitions(cluster: Cluster, ids: string[]): Promise<SavedShareGroups> {
  if (ids.length === 0) return []
  const { shareGroupOffsets } = await import('../admin/share-groups.ts')
  return [...(await shareGroupOffsets(cluster, ids))].flatMap(([groupId, offsets]) => {
    // `share.version` is 0. A rollback then leaves share groups alone.
    if (!offsets.ok && offsets.error.error === 'UNSUPPORTED_VERSION') return []
    const partitions = orThrow(offsets).map(({ topic, partition }) => ({
      topic,
      partition,
      startOffset: -1n,
      batches: [],
    }))
    return { groupId, partitions }
  })
}

async function committedOffsets(cluster: Cluster, ids: string[]): Promise<SavedGroups> {
  const found = await groupOffsets(cluster, new Map(ids.map((id) => [id, null])))
  return [...found].map(([groupId, offsets]) => ({
    groupId,
    offsets: orThrow(offsets).map(({ topic, partition, result }) => {
      const { offset, leaderEpoch, metadata } = orThrow(result)
      return { topic, partition, offset, leaderEpoch: leaderEpoch ?? -1, metadata }
    }),
  }))
}

/** Resolves when every running broker has gone back to the checkpoint. */
export async function rollBack(
  brokers: readonly BrokerSocket[],
  settings: Partial<ClientSettings> = {},
  { warn, waitMaxMs }: ResetOptions = {},
): Promise<void> {
  ensureRunning(brokers)
  await withConnections(brokers, settings, async (connections) => {
    const { random } = connections[0]!.cluster.settings.host
    const rollbackId = uuidFrom(random)
    const open = await awaitTransactions(connections, waitMaxMs)
    // Preparing aborts these transactions, which must not happen for a rollback that is refused.
    if (open.length > 0) await askToPrepare(connections, { rollbackId, validateOnly: true })
    const { latest, aborted, warnings, ...changes } = await prepare(connections, rollbackId)
    for (const warning of warnings) warn?.(warning)
    if (aborted > 0) warn?.(describeAborted(open, aborted))
    const { metadata, groups, shareGroups } = latest
    const request = { rollbackId, metadata, ...changes, connectedIds: brokers.map(({ id }) => id) }
    const accepted = await changeAt('rollback', connections[0]!, (on) =>
      on.call(rollBackMetadata, request),
    )
    ensureNone(accepted.errorCode, accepted.errorMessage)
    const completion = { metadataOffset: accepted.endOffset, groups, shareGroups, timeoutMs }
    await changeAll('rollback', connections, (on) => on.call(completeRollback, completion))
    if (changes.brokerIds.length < connections.length) await awaitOwnReplicas(connections, metadata)
    if (warn === undefined) return
    for (const warning of await findLostReplicas(connections[0]!.cluster, metadata.topics))
      warn(warning)
  })
}

/** A broker that was added since the checkpoint copies Jackdaw's own topics from the others. */
async function awaitOwnReplicas(
  connections: readonly BrokerConnection[],
  { topics }: Prepared['metadata'],
): Promise<void> {
  const { cluster } = connections[0]!
  const names = topics.map(({ name }) => name).filter(isOwnTopic)
  if (names.length === 0) return
  const areInSync = async () =>
    [...(await describeTopics(cluster, names)).values()]
      .flatMap((result) => (result.ok ? result.value.partitions : []))
      .every(({ replicas, isr }) =>
        connections.every(({ id }) => isr.includes(id) || !replicas.includes(id)),
      )
  await pollUntil(cluster.settings.host.clock, areInSync, { timeoutMs: 3000, intervalMs: 10 })
}

/** Throws if the brokers' copies of the checkpoint are too damaged. */
async function askToPrepare(
  connections: readonly BrokerConnection[],
  asked: { rollbackId: string; takenAt?: bigint; validateOnly?: boolean },
): Promise<{ prepared: Prepared[]; latest: Prepared; warnings: string[] }> {
  const request = { takenAt: -1n, timeoutMs, ...asked }
  const prepared = await Promise.all(
    connections.map(({ connection }) => connection.call(prepareRollback, request)),
  )
  for (const { errorCode, errorMessage } of prepared) ensureNone(errorCode, errorMessage)
  const latest = prepared.reduce((one, other) => (other.takenAt > one.takenAt ? other : one))
  const copies = connections.map(({ id }, i) => ({ id, ...prepared[i]! }))
  return { prepared, latest, warnings: checkCopies(copies, latest) }
}

/** Finds the latest checkpoint, the brokers that have it, and what has changed since. */
async function prepare(
  connections: readonly BrokerConnection[],
  rollbackId: string,
): Promise<
  Pick<Prepared, 'changed' | 'ranges'> & {
    latest: Prepared
    brokerIds: number[]
    aborted: number
    warnings: string[]
  }
> {
  const { clock } = connections[0]!.cluster.settings.host
  const deadline = clock.monotonic() + timeoutMs
  let takenAt = -1n
  let aborted = 0
  for (;;) {
    const { prepared, latest, warnings } = await askToPrepare(connections, { rollbackId, takenAt })
    if (latest.takenAt < 0n) {
      throw new KafkaError(
        'INVALID_REQUEST',
        'there is no checkpoint to roll back to; take one first',
      )
    }
    const isLatest = ({ takenAt }: Prepared) => takenAt === latest.takenAt
    const hasOthers = prepared.some((each) => each.takenAt >= 0n && !isLatest(each))
    for (const { abortedTransactions } of prepared) aborted += abortedTransactions
    const hasAborted = prepared.some(({ abortedTransactions }) => abortedTransactions > 0)
    // A broker that was down has an older checkpoint, which must not count. The markers of
    // aborted transactions may have reached a broker after its answer.
    if (!hasOthers && !hasAborted) {
      const brokerIds = connections.flatMap(({ id }, i) => (isLatest(prepared[i]!) ? id : []))
      const ranges = prepared.flatMap((response) => response.ranges)
      return { latest, changed: union(prepared), ranges, brokerIds, aborted, warnings }
    }
    if (clock.monotonic() >= deadline) {
      const text = 'new transactions keep starting; stop their producers first'
      throw new KafkaError('REQUEST_TIMED_OUT', text)
    }
    takenAt = latest.takenAt
  }
}

function union(prepared: readonly Prepared[]): Changed {
  const topics = new Map<string, Set<number>>()
  for (const { name, partitions } of prepared.flatMap(({ changed }) => changed)) {
    topics.set(name, new Set([...(topics.get(name) ?? []), ...partitions]))
  }
  return [...topics].map(([name, partitions]) => ({ name, partitions: [...partitions] }))
}

export interface BrokerConnection {
  readonly id: number
  readonly cluster: Cluster
  readonly connection: Connection
}

/** One connection to each broker, because each answers for itself. */
export async function withConnections<T>(
  brokers: readonly BrokerSocket[],
  settings: Partial<ClientSettings>,
  use: (connections: readonly BrokerConnection[]) => Promise<T>,
): Promise<T> {
  const clusters = brokers.map(({ id, socket }) => ({
    id,
    cluster: new Cluster({ ...settings, bootstrap: [{ path: socket }] }),
  }))
  try {
    return await use(
      await Promise.all(
        clusters.map(async (each) => ({ ...each, connection: await each.cluster.any() })),
      ),
    )
  } finally {
    for (const { cluster } of clusters) cluster.close()
  }
}
