/** Records that are older than their topic's retention time when they're written. */
import { durationText } from '../base/duration.ts'
import { momentText } from '../base/moment.ts'

interface Written {
  readonly topic: string
  readonly retentionMs: number
  /** The lowest timestamp of the records. */
  readonly oldest: number
}

/**
 * The broker accepts such records, but deletes them at one of its next checks. Returns a warning
 * and the command that keeps them, or null if none is that old.
 */
export function describeExpired(
  { topic, retentionMs, oldest }: Written,
  now: number,
): { problem: string; command: string[] } | null {
  if (now - oldest <= retentionMs) return null
  return {
    problem:
      `the topic ${topic} deletes records after ${durationText(retentionMs)} (retention.ms), and ` +
      `some of these are from ${momentText(oldest)}`,
    command: ['configs', '--alter', '--topic', topic, '--add-config', 'retention.ms=-1'],
  }
}
