/** Whether the output would show a lost record. An upsert or a filter can hide every loss. */
import type { Baseline } from './baseline.ts'
import { readCount } from './check-output.ts'
import { compareOutput } from './compare.ts'
import { checkTopic, type Recording } from './recording.ts'

/** The faults come after this share of the input, or a little sooner. */
const gapStart = 0.4
/** About as much as a crash loses. */
const gapShare = 0.1
/** With so many traced outputs during the faults, a service is a filter, and nothing is hidden. */
const tracedMin = 3

/** False if it takes a run without some records to find out. */
export function isEvidentlySensitive({ topics, count, habits }: Baseline): boolean {
  const { inputCount } = habits
  // Without any output to judge, the drills go by commits and fetches.
  if (topics.length === 0 && count === null) return true
  if (count === inputCount) return true
  return topics.some(({ topic, records, hasId }) => {
    if (records.length >= inputCount / 2) return true
    // A later record can overwrite a row, but not a record of a topic.
    if (topic === checkTopic || !hasId) return false
    const late = records.filter(({ source }) => source !== null && source >= inputCount * gapStart)
    return new Set(late.map(({ source }) => source)).size >= tracedMin
  })
}

export function omitSome<T>(input: readonly T[]): T[] {
  return input.toSpliced(Math.floor(input.length * gapStart), Math.ceil(input.length * gapShare))
}

/** `recording` is of a run with `omitSome`. */
export const showsLoss = (baseline: Baseline, recording: Recording): boolean =>
  readCount(recording) !== baseline.count ||
  compareOutput(baseline, recording).topics.some(({ missing }) => missing.length > 0)
