import { groupBy } from '../../base/group-by.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import { recordVersions } from '../../metadata/features.ts'
import { describeLogDirs } from '../../protocol/apis/describe-log-dirs.ts'
import { code } from '../../protocol/errors.ts'
import type { Broker } from '../broker.ts'
import { handler } from './handler.ts'

/** The lag of a future log behind its current one, as in Kafka. −1 if there is no current log. */
function lagOf({ replicas }: Broker, { topic, partition, logEndOffset }: PartitionLog): bigint {
  const current = replicas.get(topic, partition)?.log
  return current === undefined ? -1n : current.logEndOffset - logEndOffset
}

/** Null topics: all partitions. */
export default handler(describeLogDirs, (broker, request) => {
  const wanted =
    request.topics === null
      ? null
      : new Set(
          request.topics.flatMap(({ topic, partitions }) =>
            partitions.map((each) => `${topic}-${each}`),
          ),
        )
  // A directory for metadata only is not in log.dirs, but earlier versions have put partitions
  // there.
  const directories = broker.logs
    .directories()
    .filter(({ takesPartitions, logs }) => takesPartitions || logs.length > 0)
  return {
    errorCode: 0,
    results: directories.map((directory) => {
      const { path, online, cordoned, totalBytes, usableBytes, logs, futures } = directory
      // As in Kafka, the response only has the error of an offline directory.
      const described = online ? [...logs, ...futures] : []
      const isWanted = ({ topic, partition }: PartitionLog) =>
        wanted === null || wanted.has(`${topic}-${partition}`)
      const topics = groupBy(described.filter(isWanted), ({ topic }) => topic)
      const partitionOf = (log: PartitionLog) => {
        const isFutureKey = futures.includes(log)
        return {
          partitionIndex: log.partition,
          partitionSize: BigInt(log.sizeBytes),
          offsetLag: isFutureKey ? lagOf(broker, log) : 0n,
          isFutureKey,
        }
      }
      return {
        errorCode: online ? 0 : code('KAFKA_STORAGE_ERROR'),
        logDir: path,
        totalBytes,
        usableBytes,
        // Before metadata.version 4.3-IV0 the controller does not know cordoned directories.
        isCordoned: cordoned && recordVersions(broker.image).cordons,
        topics: [...topics].map(([name, all]) => ({ name, partitions: all.map(partitionOf) })),
      }
    }),
  }
})
