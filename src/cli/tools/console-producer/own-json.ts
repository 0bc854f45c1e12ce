/** Warns if input that was recognized as whole records may be the user's own JSON. */
import { spanWidth } from '../../../protocol/batch/spans.ts'
import type { CutLines, Parts, Taken } from '../../../record-input/parts.ts'
import { ownJsonHint } from '../../../record-input/reading.ts'
import { isJson } from '../../../record-json/json-text.ts'
import {
  findLosses,
  isConsumerOutput,
  isInSeconds,
  type Loss,
} from '../../../record-json/own-json.ts'

/**
 * Parsing every object a second time would slow down the pipe. After this many, only those are
 * examined that became a tombstone or got a timestamp in seconds.
 */
const fullyExaminedMax = 1000

type Warn = (message: string, hint: string) => void

/** Warns once of each kind of loss. */
export class OwnJsonWarning {
  readonly #topic: string
  readonly #warn: Warn
  readonly #kinds = new Set<Loss['kind']>()
  #examinedCount = 0
  #hasOwnObject = false
  /** A copy of the current lines, because parsing overwrites them. */
  #original = Buffer.alloc(0)

  constructor(topic: string, warn: Warn) {
    this.#topic = topic
    this.#warn = warn
  }

  /** Whether an object so far didn't look like the output of a consumer. */
  get hasOwnObject(): boolean {
    return this.#hasOwnObject
  }

  get hasWarnedOfSeconds(): boolean {
    return this.#kinds.has('seconds')
  }

  /** Returns a parser that examines the records of `parts`. */
  watch(parts: Parts): Parts {
    return { take: (lines) => this.#take(parts, lines) }
  }

  #take(parts: Parts, lines: CutLines): Taken {
    const { source, bounds, count, numbers } = lines
    if (count === 0) return parts.take(lines)
    const [first, last] = [bounds[0]!, bounds[count * 2 - 1]!]
    if (this.#original.length < last - first) this.#original = Buffer.allocUnsafe(last - first)
    this.#original.set(source.subarray(first, last))
    const taken = parts.take(lines)
    const { spans, timestamps } = taken.slices
    for (let i = 0; i < taken.slices.count; i++) {
      const isSuspect =
        this.#examinedCount < fullyExaminedMax ||
        (spans[i * spanWidth + 2]! < 0 && !this.#kinds.has('no value')) ||
        (isInSeconds(timestamps?.[i]) && !this.hasWarnedOfSeconds)
      if (!isSuspect) continue
      const [start, end] = [bounds[i * 2]! - first, bounds[i * 2 + 1]! - first]
      this.#examine(this.#original.toString('utf8', start, end), numbers?.[i] ?? i + 1)
    }
    return taken
  }

  #examine(json: string, line: number): void {
    this.#examinedCount++
    // The record parser may be more lenient, and a warning must not stop the records.
    if (!isJson(json)) return
    const object = JSON.parse(json)
    if (isConsumerOutput(object)) return
    this.#hasOwnObject = true
    for (const { kind, text } of findLosses(object, this.#topic)) {
      if (this.#kinds.has(kind)) continue
      this.#kinds.add(kind)
      this.#warn(`line ${line} is read as a whole record and ${text}`, ownJsonHint)
    }
  }
}
