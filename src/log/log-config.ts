/**
 * The configuration of a partition's log. The names are Kafka's, with the unit last. A change takes
 * effect with the next operation.
 */
export interface LogConfig {
  readonly cleanupPolicies: readonly ('delete' | 'compact')[]
  readonly segmentBytes: number
  readonly segmentMs: number
  readonly segmentJitterMs: number
  readonly segmentIndexBytes: number
  readonly indexIntervalBytes: number
  /** −1: no limit. */
  readonly retentionMs: number
  /** −1: no limit. */
  readonly retentionBytes: number
  readonly fileDeleteDelayMs: number
  /** The log is flushed after this many records, or after this time. */
  readonly flushMessages: number
  readonly flushMs: number
  readonly messageBytesMax: number
  /** For one record of a compressed batch, after decompression. */
  readonly recordBytesMax: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  readonly timestampBeforeMaxMs: bigint
  readonly timestampAfterMaxMs: bigint
  readonly compression: 'producer' | 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'
  /** The level of LZ4 is stored but has no effect: the library has only one. */
  readonly compressionLevels: { readonly gzip: number; readonly zstd: number }
  readonly dirtyRatioMin: number
  readonly compactionLagMinMs: number
  readonly compactionLagMaxMs: number
  readonly deleteRetentionMs: number
}

/**
 * Reads the values from a topic's configuration. An int64 becomes the nearest number, which is
 * exact enough for values that mean "no limit".
 */
export function logConfig(get: (kafkaName: never) => unknown): LogConfig {
  const value = get as (kafkaName: string) => unknown
  const number = (name: string): number => Number(value(name))
  const codec = value('compression.type') as string
  return {
    cleanupPolicies: value('cleanup.policy') as LogConfig['cleanupPolicies'],
    // An internal configuration of Kafka, for tests with small segments.
    segmentBytes: Number(value('internal.segment.bytes') ?? value('segment.bytes')),
    segmentMs: number('segment.ms'),
    segmentJitterMs: number('segment.jitter.ms'),
    segmentIndexBytes: number('segment.index.bytes'),
    indexIntervalBytes: number('index.interval.bytes'),
    retentionMs: number('retention.ms'),
    retentionBytes: number('retention.bytes'),
    fileDeleteDelayMs: number('file.delete.delay.ms'),
    flushMessages: number('flush.messages'),
    flushMs: number('flush.ms'),
    messageBytesMax: number('max.message.bytes'),
    recordBytesMax: number('max.decompressed.message.bytes'),
    timestampType: value('message.timestamp.type') as LogConfig['timestampType'],
    timestampBeforeMaxMs: BigInt(value('message.timestamp.before.max.ms') as bigint),
    timestampAfterMaxMs: BigInt(value('message.timestamp.after.max.ms') as bigint),
    compression: (codec === 'uncompressed' ? 'none' : codec) as LogConfig['compression'],
    compressionLevels: {
      gzip: number('compression.gzip.level'),
      zstd: number('compression.zstd.level'),
    },
    dirtyRatioMin: number('min.cleanable.dirty.ratio'),
    compactionLagMinMs: number('min.compaction.lag.ms'),
    compactionLagMaxMs: number('max.compaction.lag.ms'),
    deleteRetentionMs: number('delete.retention.ms'),
  }
}
