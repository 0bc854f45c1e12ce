import { api, defaulted, int32, string, structs } from '../schema.ts'
import { partitionErrors, partitionsByName } from '../structs.ts'

/** Moves replicas between the log directories of a broker (KIP-113). */
export const alterReplicaLogDirs = api({
  key: 34,
  name: 'AlterReplicaLogDirs',
  versions: [1, 2],
  flexible: 2,
  request: {
    dirs: structs({
      path: string,
      topics: partitionsByName,
    }),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    results: structs({
      topicName: string,
      partitions: partitionErrors,
    }),
  },
})
