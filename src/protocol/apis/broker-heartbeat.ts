import {
  api,
  array,
  boolean,
  defaulted,
  firstOwnTag,
  int16,
  int32,
  int64,
  nullable,
  structs,
  tagged,
  uuid,
} from '../schema.ts'

/** A broker reports that it is alive, and asks to be unfenced or to stop (KIP-631). */
export const brokerHeartbeat = api({
  key: 63,
  name: 'BrokerHeartbeat',
  versions: [0, 2],
  flexible: 0,
  listeners: ['controller'],
  clusterAction: true,
  request: {
    brokerId: int32,
    brokerEpoch: defaulted(int64, -1n),
    currentMetadataOffset: int64,
    wantFence: boolean,
    wantShutDown: boolean,
    offlineLogDirs: tagged(0, 1, array(uuid)),
    cordonedLogDirs: tagged(1, 2, nullable(array(uuid)), null),
    /**
     * The broker's replicas that are damaged or have no leader. Null from a broker that never
     * reports them, such as Apache Kafka.
     */
    replicaLogs: tagged(
      firstOwnTag,
      0,
      nullable(
        structs({
          topicId: uuid,
          partitionIndex: int32,
          /** The partition's epoch in the broker's metadata. */
          leaderEpoch: int32,
          /** The last epoch and the end of the log's intact prefix. */
          lastEpoch: int32,
          endOffset: int64,
          startOffset: int64,
          isDamaged: boolean,
          /** The latest epochs of that prefix, oldest first. */
          epochs: tagged(0, 0, structs({ epoch: int32, startOffset: int64 })),
          highWatermark: tagged(1, 0, int64),
          /** The end of the whole log, which may go on after its damage. */
          logEndOffset: tagged(2, 0, int64),
          /** Where a damaged log ended at its broker's clean shutdown. −1 if that is unknown. */
          shutdownEpoch: tagged(3, 0, int32, -1),
          shutdownEndOffset: tagged(4, 0, int64, -1n),
        }),
      ),
      null,
    ),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    isCaughtUp: boolean,
    isFenced: defaulted(boolean, true),
    shouldShutDown: boolean,
  },
})
