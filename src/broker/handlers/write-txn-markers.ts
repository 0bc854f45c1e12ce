import { writeTxnMarkers } from '../../protocol/apis/write-txn-markers.ts'
import { code } from '../../protocol/errors.ts'
import { noProducerId } from '../../transactions/state.ts'
import { handler } from './handler.ts'

export default handler(writeTxnMarkers, async ({ transactions }, request) => ({
  markers: await Promise.all(
    request.markers.map(async ({ transactionResult, topics, ...marker }) => ({
      producerId: marker.producerId,
      topics: await Promise.all(
        topics.map(async ({ name, partitionIndexes }) => ({
          name,
          partitions: await Promise.all(
            partitionIndexes.map(async (partitionIndex) => {
              // A marker ends the transaction of one producer.
              if (marker.producerId === noProducerId) {
                return { partitionIndex, errorCode: code('INVALID_REQUEST') }
              }
              const at = { topic: name, partition: partitionIndex }
              const error = await transactions.writeMarker(
                { ...marker, commit: transactionResult },
                at,
              )
              return { partitionIndex, errorCode: code(error) }
            }),
          ),
        })),
      ),
    })),
  ),
}))
