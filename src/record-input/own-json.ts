/** Notices if input that was recognized as whole records may be the user's own JSON. */
import { spanWidth } from '../protocol/batch/spans.ts'
import { parseObject } from '../record-json/object-kind.ts'
import { findLosses, isConsumerOutput, isInSeconds } from '../record-json/own-json.ts'
import type { OnDoubt } from './doubt.ts'
import type { Parts } from './parts.ts'
import { ownJsonHint as advice } from './reading.ts'

/**
 * Parsing every object a second time would slow down the pipe. After this many, only those are
 * examined that became a tombstone or got a timestamp in seconds.
 */
const fullyExaminedMax = 1000

const recordsAdvice = 'If you do mean records, add --input jsonl.'

export function watchOwnJson(parts: Parts, topic: string, onDoubt: OnDoubt): Parts {
  const kinds = new Set<string>()
  let examinedCount = 0
  /** A copy of the current lines, because parsing overwrites them. */
  let original = Buffer.alloc(0)
  const examine = (json: string, line: number) => {
    examinedCount++
    // The record parser may be more lenient, and a warning must not stop the records.
    const object = parseObject(json)
    if (object === null || isConsumerOutput(object)) return
    const problem = `line ${line} is read as a whole record`
    onDoubt({ kind: 'own JSON', level: 'hint', problem, advice })
    const losses = findLosses(object, topic)
    if (losses.length === 0) return
    for (const { kind } of losses) kinds.add(kind)
    const { kind } = losses[0]!
    const doubt = {
      kind,
      problem: `${problem} and ${losses.map(({ text }) => text).join(', and ')}`,
    }
    if (kind === 'ignored field') onDoubt({ ...doubt, advice })
    else onDoubt({ ...doubt, level: 'refusal', line, advice: `${advice} ${recordsAdvice}` })
  }
  return {
    take(lines) {
      const { source, bounds, count, numbers } = lines
      if (count === 0) return parts.take(lines)
      const [first, last] = [bounds[0]!, bounds[count * 2 - 1]!]
      if (original.length < last - first) original = Buffer.allocUnsafe(last - first)
      original.set(source.subarray(first, last))
      const taken = parts.take(lines)
      const { spans, timestamps } = taken.slices
      for (let i = 0; i < taken.slices.count; i++) {
        const isSuspect =
          examinedCount < fullyExaminedMax ||
          (spans[i * spanWidth + 2]! < 0 && !kinds.has('no value')) ||
          (isInSeconds(timestamps?.[i]) && !kinds.has('seconds'))
        if (!isSuspect) continue
        const [start, end] = [bounds[i * 2]! - first, bounds[i * 2 + 1]! - first]
        examine(original.toString('utf8', start, end), numbers[i]!)
      }
      return taken
    },
  }
}
