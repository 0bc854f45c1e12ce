import { addOffsetsToTxn } from '../../protocol/apis/add-offsets-to-txn.ts'
import { code } from '../../protocol/errors.ts'
import { offsetsTopic } from '../../protocol/names.ts'
import { handler } from './handler.ts'
import { fencedErrorFor } from './transaction-errors.ts'

const fencedSince = 2

export default handler(addOffsetsToTxn, async (broker, request, { apiVersion }) => {
  const { transactionalId, producerId, producerEpoch, groupId } = request
  if (transactionalId === '') return { errorCode: code('INVALID_REQUEST') }
  const { error } = await broker.transactions.request(transactionalId, {
    kind: 'add-partitions',
    producerId,
    producerEpoch,
    partitions: new Map([[offsetsTopic, new Set([broker.groups.partitionOf(groupId)])]]),
    clientTransactionVersion: 0,
  })
  return { errorCode: code(fencedErrorFor(error, { apiVersion, since: fencedSince })) }
})
