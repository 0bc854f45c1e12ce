import { describeTransactions } from '../../protocol/apis/describe-transactions.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import { handler } from './handler.ts'

export const refusedTransaction = (transactionalId: string, error: ErrorName) => ({
  transactionalId,
  errorCode: code(error),
  transactionState: '',
  transactionTimeoutMs: 0,
  transactionStartTimeMs: 0n,
  producerId: 0n,
  producerEpoch: 0,
  topics: [],
})

export default handler(describeTransactions, async ({ transactions }, { transactionalIds }) => ({
  transactionStates: await Promise.all(
    transactionalIds.map(async (transactionalId) => {
      if (transactionalId === '') return refusedTransaction(transactionalId, 'INVALID_REQUEST')
      const { error, metadata } = await transactions.request(transactionalId, { kind: 'describe' })
      if (metadata === null) return refusedTransaction(transactionalId, error)
      return {
        transactionalId,
        errorCode: code(error),
        transactionState: metadata.state,
        transactionTimeoutMs: metadata.timeoutMs,
        transactionStartTimeMs: BigInt(metadata.startedAt),
        producerId: metadata.producerId,
        producerEpoch: metadata.producerEpoch,
        topics: [...metadata.partitions].map(([topic, ids]) => ({ topic, partitions: [...ids] })),
      }
    }),
  ),
}))
