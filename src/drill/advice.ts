/** Describes the service's client, and names the likely cause of a finding in its terms. */
import { type ByFamily, type Family, findFamily, remedies } from '../client/libraries.ts'
import type { DrillId } from './drill-ids.ts'
import type { Problem } from './report.ts'
import type { Connection } from './service-timeline.ts'

export interface ClientProfile {
  readonly family: Family
  /** Such as `librdkafka 2.16`. Empty if the client doesn't say. */
  readonly library: string
  /** Null if it wrote nothing. */
  readonly producer: Pick<Connection, 'acks' | 'isIdempotent' | 'transactionalId'> | null
}

export function profileClient(connections: readonly Connection[]): ClientProfile {
  const working = connections.filter(({ activities }) => activities.length > 0)
  const family = findFamily(working)
  const { library = '', libraryVersion = '' } =
    working.find((connection) => connection.library) ?? {}
  const version = /(?:rdkafka-|^v?)(\d+\.\d+)(?!.*rdkafka)/.exec(libraryVersion)?.[1] ?? ''
  const name =
    { java: 'Java client', streams: 'Kafka Streams', other: library }[family as string] ?? family
  const producers = working.filter(({ activities }) =>
    activities.some(({ kind }) => kind === 'produce'),
  )
  return {
    family,
    library: `${name} ${version}`.trim(),
    // The weakest producer is the likeliest cause.
    producer:
      producers.find(({ acks }) => acks !== -1) ??
      producers.find(({ isIdempotent }) => !isIdempotent) ??
      producers[0] ??
      null,
  }
}

export function describeClient({ library, producer }: ClientProfile): string {
  const guarantee = producer?.transactionalId
    ? 'transactional'
    : producer?.isIdempotent
      ? 'idempotent'
      : 'not idempotent'
  const writing =
    producer === null ? [] : [`acks=${producer.acks === -1 ? 'all' : producer.acks}`, guarantee]
  return [library, ...writing].filter(Boolean).join(', ')
}

interface Cause {
  readonly text: string
  readonly fixes: ByFamily
}

const causes = {
  autoCommit: {
    text: 'offsets are stored before the record is processed',
    fixes: {
      librdkafka: 'Set enable.auto.offset.store=false and store each offset after processing.',
      java: 'Set enable.auto.commit=false, and commit only after the work is done and each send() has completed.',
      'franz-go':
        'Use AutoCommitMarks, and call MarkCommitRecords only after the work is done and its records are acknowledged.',
      sarama: 'Call MarkMessage only after the work is done and its records are acknowledged.',
      other:
        'Turn off auto-commit, and commit only after the work is done and its records are acknowledged.',
    },
  },
  earlyCommit: {
    text: 'an offset is committed while earlier records are unfinished or their output is unacknowledged',
    fixes: {
      librdkafka:
        'Wait for all workers and call flush() before commit(), or commit only the lowest finished offset.',
      java: "Wait for the future of each send() before you commit or the listener returns, and don't commit past unfinished records.",
      kafkajs:
        'Await producer.send() and all other work before the handler returns or calls resolveOffset().',
      'franz-go': 'Use ProduceSync or Flush before you commit or poll again.',
      other:
        'Commit an offset only when all earlier records are finished and their output is acknowledged.',
    },
  },
  shutdown: {
    text: 'the shutdown commits offsets without waiting for work in progress',
    fixes: {
      librdkafka:
        'Finish the work and call producer.flush() before you commit and close the consumer.',
      java: 'Finish the work and flush or close the producer before you close the consumer.',
      kafkajs: 'Await pending work and sends before consumer.disconnect().',
      other: 'Finish the work and flush the producer before you commit and close the consumer.',
    },
  },
  revoke: {
    text: 'a rebalance commits records that are then dropped',
    fixes: {
      librdkafka:
        'In the revoke callback, finish the buffered records and flush before you commit.',
      java: 'In onPartitionsRevoked, finish the buffered records and flush before you commit.',
      other:
        'When partitions are revoked, finish the buffered records and flush before you commit.',
    },
  },
  acks: {
    text: "the producer doesn't wait for the replicas",
    fixes: remedies.waitForReplicas,
  },
  ignoredError: {
    text: 'a failed write is ignored, and its input is committed anyway',
    fixes: {
      librdkafka:
        "Check each delivery report, because flush() also returns after a failure, and don't commit past one.",
      java: 'Check the result of each send(), and retry, use a dead-letter topic or stop before you commit.',
      streams:
        'Let the production exception handler fail instead of continuing, or use a dead-letter topic.',
      kafkajs: 'Await producer.send(), and let its error leave the handler.',
      'franz-go': "Check the error in each Produce promise, and don't commit past a failure.",
      other:
        'Check the result of each write, and retry, use a dead-letter topic or stop before you commit.',
    },
  },
  droppedBatch: {
    text: 'the error handler skips good records together with the bad one',
    fixes: { other: 'Handle errors for each record, not for the whole batch.' },
  },
  latest: {
    text: 'the consumer starts at the end of a partition that has no committed offset',
    fixes: remedies.startAtEarliest,
  },
  noIdempotence: {
    text: 'the producer retries without idempotence',
    fixes: remedies.enableIdempotence,
  },
  concurrency: {
    text: "a key's records are processed or retried concurrently",
    fixes: {
      other:
        "Process each key's records one after another, and don't write later ones while an earlier one awaits a retry.",
    },
  },
  noTransaction: {
    text: "the output and the offsets aren't committed in one transaction",
    fixes: {
      librdkafka:
        'Use a transactional producer, and commit with send_offsets_to_transaction() instead of commit().',
      java: 'Use a transactional producer, and commit with sendOffsetsToTransaction().',
      streams: 'Set processing.guarantee=exactly_once_v2.',
      kafkajs: 'Use producer.transaction(), and commit with transaction.sendOffsets().',
      'franz-go': 'Use a GroupTransactSession.',
      other: 'Commit the offsets inside the transaction.',
    },
  },
  repeatedWork: {
    text: 'records that are delivered again are stored again',
    fixes: {
      other:
        "Make the write idempotent with a unique key, or store the offsets in the database's transaction.",
    },
  },
  badRecord: {
    text: 'the record raises an error every time it is read',
    fixes: {
      java: 'Catch the error and skip or dead-letter the record. In Spring, wrap the deserializer in ErrorHandlingDeserializer.',
      streams:
        'Set deserialization.exception.handler and processing.exception.handler, and check for null values.',
      kafkajs:
        'Catch the error in the handler, because KafkaJS retries forever, and skip or dead-letter the record.',
      other: 'Catch the error, check for null values, and skip or dead-letter the record.',
    },
  },
  fixedPartitions: {
    text: "the service doesn't read partitions that it didn't expect",
    fixes: { other: 'Subscribe to the topic instead of assigning a fixed list of partitions.' },
  },
  crashLoop: {
    text: 'the service fails again after each restart',
    fixes: { other: 'Its log shows the error.' },
  },
  zombie: {
    text: 'the client has stopped or is blocked, but the process keeps running',
    fixes: {
      streams:
        'Exit when the state becomes ERROR, or return REPLACE_THREAD from the uncaught exception handler.',
      kafkajs: 'Exit on the CRASH event if the consumer is not restarted.',
      other: 'Exit after a fatal client error, so that the supervisor can restart the service.',
    },
  },
} satisfies { readonly [name: string]: Cause }

export interface Circumstances {
  readonly drill: DrillId
  readonly problem: Problem
  readonly client: ClientProfile
  /** Whether its commits come from a timer. */
  readonly commitsPeriodically: boolean
  readonly exits: number
  /** The service never fetched the record concerned. */
  readonly isSkipped: boolean
}

function findCause(circumstances: Circumstances): Cause {
  const { drill, problem, client, commitsPeriodically, exits, isSkipped } = circumstances
  const { producer } = client
  const isBadRecord = drill === 'malformed' || drill === 'tombstone'
  const isRetried = ['lost-response', 'retriable', 'leader'].includes(drill)
  const isUnsafeRetry = isRetried && producer?.isIdempotent === false
  if (problem === 'reordered') return isUnsafeRetry ? causes.noIdempotence : causes.concurrency
  if (problem === 'duplicated') {
    if (producer === null) return causes.repeatedWork
    return isUnsafeRetry ? causes.noIdempotence : causes.noTransaction
  }
  if (problem === 'stuck') {
    if (isBadRecord) return causes.badRecord
    if (exits > 2) return causes.crashLoop
    return drill === 'new-partition' ? causes.fixedPartitions : causes.zombie
  }
  if (isSkipped) return causes.latest
  if (drill === 'leader' && producer !== null && producer.acks !== -1) return causes.acks
  if (drill === 'sigterm' || drill === 'new-partition') return causes.shutdown
  if (drill === 'second-instance') return causes.revoke
  if (drill !== 'kill' && exits === 0)
    return isBadRecord ? causes.droppedBatch : causes.ignoredError
  return commitsPeriodically ? causes.autoCommit : causes.earlyCommit
}

export function advise(circumstances: Circumstances): string[] {
  const { text, fixes } = findCause(circumstances)
  return [`Likely cause: ${text}.`, fixes[circumstances.client.family] ?? fixes.other]
}
