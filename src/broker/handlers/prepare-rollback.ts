import { groupBy } from '../../base/group-by.ts'
import { prepareRollback } from '../../protocol/apis/prepare-rollback.ts'
import type { Broker } from '../broker.ts'
import type { CheckpointLog } from '../checkpoints/checkpoint-folder.ts'
import type { CheckpointDamage } from '../checkpoints/checkpoints.ts'
import { handler } from './handler.ts'
import { outcomeOf } from './outcome-of.ts'

export default handler(prepareRollback, async (broker, request, { disconnected }) => {
  const { transactions, rollback, checkpoints } = broker
  broker.rollbackClients.add(request.rollbackId, disconnected)
  let abortedTransactions = 0
  let prepared: ReturnType<typeof rollback.prepare> = null
  let damage = null as CheckpointDamage | null
  const outcome = await outcomeOf(async () => {
    if (request.validateOnly) {
      damage = checkpoints.findDamage()
      const checkpoint = damage === null ? checkpoints.folder?.latest : null
      prepared = checkpoint ? { checkpoint, changed: [] } : null
      return
    }
    abortedTransactions = await transactions.abortAll(request.timeoutMs, disconnected)
    damage = checkpoints.findDamage()
    prepared = rollback.prepare(request, () => !disconnected.aborted)
    pauseShareGroups(broker, disconnected)
  })
  const { checkpoint, changed } = prepared ?? { checkpoint: noCheckpoint, changed: [] }
  const { takenAt, metadata, groups, shareGroups } = checkpoint
  const found = {
    takenAt,
    metadata,
    groups,
    shareGroups,
    changed: byTopic(changed),
    ranges: checkpoint.logs,
    ...(damage && { damagedTakenAt: damage.takenAt, damage: damage.text }),
  }
  return { throttleTimeMs: 0, ...outcome, abortedTransactions, ...found }
})

/** Share groups get no records, and have no state in memory, until the client has disconnected. */
export function pauseShareGroups(broker: Broker, disconnected: AbortSignal): void {
  broker.rollback.holdShares(disconnected)
  for (const group of [...(broker.shareLeader?.groups.values() ?? [])]) group.closePartitions()
}

export const noCheckpoint = {
  takenAt: -1n,
  metadata: { topics: [], configs: [], quotas: [] },
  groups: [],
  shareGroups: [],
  logs: [],
}

const byTopic = (logs: readonly CheckpointLog[]): { name: string; partitions: number[] }[] =>
  [...groupBy(logs, ({ topic }) => topic)].map(([name, list]) => ({
    name,
    partitions: list.map(({ partition }) => partition),
  }))
