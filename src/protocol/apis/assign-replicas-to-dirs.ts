import { api, defaulted, int16, int32, int64, structs, uuid } from '../schema.ts'
import { partitionErrors } from '../structs.ts'

/** A broker reports the log directories of its replicas (KIP-858). */
export const assignReplicasToDirs = api({
  key: 73,
  name: 'AssignReplicasToDirs',
  versions: [0, 0],
  flexible: 0,
  listeners: ['controller'],
  request: {
    brokerId: int32,
    brokerEpoch: defaulted(int64, -1n),
    directories: structs({
      id: uuid,
      topics: structs({
        topicId: uuid,
        partitions: structs({
          partitionIndex: int32,
        }),
      }),
    }),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    directories: structs({
      id: uuid,
      topics: structs({
        topicId: uuid,
        partitions: partitionErrors,
      }),
    }),
  },
})
