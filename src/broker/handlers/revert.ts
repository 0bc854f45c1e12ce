import { describeReverts } from '../../protocol/apis/describe-reverts.ts'
import { prepareRevert } from '../../protocol/apis/prepare-revert.ts'
import { revertLogs } from '../../protocol/apis/revert-logs.ts'
import { confirmRange, listNotedRanges } from '../checkpoints/describe-reverts.ts'
import { handler } from './handler.ts'
import { outcomeOf } from './outcome-of.ts'
import { noCheckpoint, pauseShareGroups } from './prepare-rollback.ts'

const load = () => import('../checkpoints/revert.ts')

export const revertHandlers = [
  handler(prepareRevert, async (broker, { begins, timeoutMs, rollbackId }, { disconnected }) => {
    broker.rollbackClients.add(rollbackId, disconnected)
    const { describeLogs } = await load()
    let abortedTransactions = 0
    const outcome = await outcomeOf(async () => {
      if (!begins) return broker.quorum.catchUp(timeoutMs)
      abortedTransactions = await broker.transactions.abortAll(timeoutMs, disconnected)
      pauseShareGroups(broker, disconnected)
    })
    const { takenAt, metadata, groups, shareGroups } =
      broker.checkpoints.folder?.latest ?? noCheckpoint
    const saved = { takenAt, metadata, groups, shareGroups }
    return { throttleTimeMs: 0, ...outcome, abortedTransactions, ...saved, ...describeLogs(broker) }
  }),

  handler(revertLogs, async (broker, request) => {
    const { removeRanges } = await load()
    return { throttleTimeMs: 0, ...(await outcomeOf(() => removeRanges(broker, request))) }
  }),

  handler(describeReverts, (broker, { candidates }) => ({
    throttleTimeMs: 0,
    errorCode: 0,
    ranges:
      candidates.length === 0
        ? listNotedRanges(broker)
        : candidates.filter((range) => confirmRange(broker, range)),
  })),
]
