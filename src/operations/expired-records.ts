/** Records that are older than their topic's retention time when they're written. */
import { durationText } from '../base/duration.ts'
import { momentText } from '../base/moment.ts'

/** Returns the effective value of a topic's config, if that is known. */
export type ReadConfig = (name: string) => string | null | undefined

export interface Expiry {
  /** The position of the first expired record. */
  readonly index: number
  readonly timestamp: number
  readonly retentionMs: number
}

/**
 * The broker accepts such a record, but may delete it at its next check. A negative timestamp
 * stands for the time of the write. Null if no record is expired.
 */
export function findExpired(
  timestamps: ArrayLike<number>,
  readConfig: ReadConfig,
  now: number,
): Expiry | null {
  const retentionMs = Number(readConfig('retention.ms') || -1)
  const deletes = (readConfig('cleanup.policy') ?? 'delete').includes('delete')
  const keepsTimestamps = readConfig('message.timestamp.type') !== 'LogAppendTime'
  if (retentionMs < 0 || !deletes || !keepsTimestamps) return null
  for (let index = 0; index < timestamps.length; index++) {
    const timestamp = timestamps[index]!
    if (timestamp >= 0 && now - timestamp > retentionMs) return { index, timestamp, retentionMs }
  }
  return null
}

export const describeExpired = (topic: string, { timestamp, retentionMs }: Expiry): string =>
  `the topic ${topic} deletes records after ${durationText(retentionMs)} (retention.ms), and ` +
  `some of these are from ${momentText(timestamp)}`

export const secondsAdvice = 'Timestamps are in milliseconds, not in seconds.'
