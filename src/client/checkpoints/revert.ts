/**
 * Undoes everything since the checkpoint of a local cluster, without moving an offset of a log
 * back, so a broker needs no knowledge of a client's position. revert-plan.ts makes the decisions.
 *
 * 1. Each broker describes its checkpoint and its replicas. If seed records are gone or a replica
 *    is down, the revert ends here.
 * 2. After a short wait for them to end, each broker aborts open transactions, pauses share groups,
 *    and reports where its logs end.
 * 3. Every replica removes the range from the checkpoint's end offset to its leader's end offset
 *    (log/remove-range.ts), and leaves an empty batch at the end of the gap. In a partition without
 *    seed records, the leader also advances the log start offset, and a fetch from a removed offset
 *    continues there.
 * 4. The controller restores configs and quotas, and recreates deleted topics that had no records.
 * 5. The coordinators write the planned offsets, as in a rollback.
 *
 * Each step can be repeated, so running a revert again finishes one that was interrupted. Brokers
 * note the removed ranges in `checkpoints/ID.reverted`, so that `lag`, `why` and the UIs can leave
 * them out.
 */
import { uuidFrom } from '../../base/uuid.ts'
import { pause } from '../../host/clock.ts'
import { completeRollback } from '../../protocol/apis/complete-rollback.ts'
import { prepareRevert } from '../../protocol/apis/prepare-revert.ts'
import { revertLogs } from '../../protocol/apis/revert-logs.ts'
import { rollBackMetadata } from '../../protocol/apis/roll-back-metadata.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import { describeAnyGroups } from '../admin/any-groups.ts'
import { groupOffsets } from '../admin/group-offsets.ts'
import { isShareGroup, listGroups, readsTopics } from '../admin/list-groups.ts'
import { shareGroupOffsets } from '../admin/share-groups.ts'
import { ensureNone, orThrow } from '../result.ts'
import type { ClientSettings } from '../settings.ts'
import {
  type BrokerConnection,
  type BrokerSocket,
  ensureRunning,
  timeoutMs,
  withConnections,
} from './checkpoints.ts'
import { changeAll, changeAt } from './halfway.ts'
import {
  awaitTransactions,
  describeAborted,
  findDisconnected,
  type ResetOptions,
} from './quiet-cluster.ts'
import { type CurrentGroup, type LogsPlan, planGroups, planLogs } from './revert-plan.ts'

export async function revert(
  brokers: readonly BrokerSocket[],
  settings: Partial<ClientSettings> = {},
  { warn, waitMaxMs }: ResetOptions = {},
): Promise<void> {
  ensureRunning(brokers)
  await withConnections(brokers, settings, async (connections) => {
    const first = connections[0]!
    const rollbackId = uuidFrom(first.cluster.settings.host.random)
    await prepare(connections, { rollbackId, begins: false })
    const open = await awaitTransactions(connections, waitMaxMs)
    const { plan, aborted } = await prepare(connections, { rollbackId, begins: true })
    if (aborted > 0) warn?.(describeAborted(open, aborted))
    const { takenAt, metadata } = plan.checkpoint
    const partitions = plan.partitions.filter(({ from, to }) => from < to)
    const removal = { takenAt, timeoutMs, partitions }
    await changeAll('revert', connections, (on) => on.call(revertLogs, removal))
    const ids = connections.map(({ id }) => id)
    const request = { rollbackId, metadata, changed: [], brokerIds: ids, connectedIds: ids }
    const completion = await changeAt('revert', first, async (on) => {
      const restored = await on.call(rollBackMetadata, { ...request, isRevert: true })
      ensureNone(restored.errorCode, restored.errorMessage)
      const groups = planGroups(plan, await describeCurrentGroups(connections))
      return { metadataOffset: restored.endOffset, timeoutMs, isRevert: true, ...groups }
    })
    await changeAll('revert', connections, (on) => on.call(completeRollback, completion))
  })
}

async function callAll<T extends { errorCode: number; errorMessage: string | null }>(
  connections: readonly BrokerConnection[],
  call: (connection: Connection) => Promise<T>,
): Promise<(T & { readonly brokerId: number })[]> {
  const responses = await Promise.all(
    connections.map(async ({ id, connection }) => ({ ...(await call(connection)), brokerId: id })),
  )
  for (const { errorCode, errorMessage } of responses) ensureNone(errorCode, errorMessage)
  return responses
}

const retryMs = 20
/** The epoch of a static member that has left, and may come back (KIP-848). */
const leftEpoch = -2

/** Asks until every partition has a leader, and no transaction had to be aborted. */
async function prepare(
  connections: readonly BrokerConnection[],
  step: { rollbackId: string; begins: boolean },
): Promise<{ plan: LogsPlan; aborted: number }> {
  const outdated = connections.find(({ connection }) => connection.version(prepareRevert) === null)
  if (outdated !== undefined) {
    throw new KafkaError(
      'UNSUPPORTED_VERSION',
      `broker ${outdated.id} is from a release without revert; restart it`,
    )
  }
  const { clock } = connections[0]!.cluster.settings.host
  const deadline = clock.monotonic() + timeoutMs
  let aborted = 0
  for (;;) {
    const states = await callAll(connections, (on) =>
      on.call(prepareRevert, { ...step, timeoutMs }),
    )
    for (const { abortedTransactions } of states) aborted += abortedTransactions
    const isLate = clock.monotonic() >= deadline
    // The markers of an aborted transaction may have reached a broker after its response.
    if (states.some(({ abortedTransactions }) => abortedTransactions > 0)) {
      if (!isLate) continue
      throw new KafkaError(
        'REQUEST_TIMED_OUT',
        'new transactions keep starting; stop their producers first',
      )
    }
    try {
      return { plan: planLogs(states), aborted }
    } catch (error) {
      if (isLate || !(error instanceof KafkaError) || error.fate === 'final') throw error
    }
    await pause(clock, retryMs)
  }
}

async function describeCurrentGroups(
  connections: readonly BrokerConnection[],
): Promise<CurrentGroup[]> {
  const { cluster } = connections[0]!
  const listed = await listGroups(cluster, { timeoutMs })
  if (listed.errors.length > 0) throw listed.errors[0]
  const groups = listed.groups.filter(readsTopics)
  const ids = groups.map(({ groupId }) => groupId)
  const shareIds = groups.filter(isShareGroup).map(({ groupId }) => groupId)
  const others = groups.flatMap((group) =>
    isShareGroup(group) ? [] : [[group.groupId, null] as const],
  )
  const [described, committed, shared] = await Promise.all([
    describeAnyGroups(cluster, ids, { timeoutMs }),
    groupOffsets(cluster, new Map(others), { timeoutMs }),
    shareGroupOffsets(cluster, shareIds, { timeoutMs, keepsFailed: true }),
  ])
  const hasMembers = [...described.values()].some((group) => group.ok && group.value.members[0])
  const isDisconnected = hasMembers ? await findDisconnected(connections) : () => false
  return ids.flatMap((groupId) => {
    const description = described.get(groupId)!
    // It was deleted a moment ago.
    if (!description.ok && description.error.error === 'GROUP_ID_NOT_FOUND') return []
    const members = orThrow(description).members.filter(
      ({ memberId, memberEpoch }) =>
        memberEpoch !== leftEpoch && !isDisconnected(groupId, memberId),
    )
    const offsets = shared.has(groupId)
      ? orThrow(shared.get(groupId)!)
      : orThrow(committed.get(groupId)!)
    return {
      groupId,
      isShareGroup: shared.has(groupId),
      hasMembers: members.length > 0,
      partitions: [...offsets, ...members.flatMap(({ assignment }) => assignment)],
      subscribed: members.flatMap(({ subscription = [] }) => subscription),
    }
  })
}
