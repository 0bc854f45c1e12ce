/** The journal's entries for one pair of topics, in one direction, and what they add up to. */

import { parseJsonOrNull } from '../../base/or-null.ts'
import { Copied, decodeStep, encodeStep, type Step } from './offset-map.ts'

/** Entries of earlier releases have neither a generation nor a sequence. */
export type Entry = {
  /** Null resets the link. */
  readonly step: Step | null
  readonly generation?: number | undefined
  readonly sequence?: number | undefined
}

export const encodeEntry = ({ step, ...numbers }: Entry): Buffer =>
  Buffer.from(
    JSON.stringify({ ...(step === null ? { forget: true } : encodeStep(step)), ...numbers }),
  )

/** Null for text that `encodeEntry` didn't produce. */
export function decodeEntry(text: string): Entry | null {
  const value = parseObject(text)
  const step = decodeStep(value)
  if (step === null && value.forget !== true) return null
  const [generation, sequence] = [value.generation, value.sequence].map((field) =>
    typeof field === 'number' ? field : undefined,
  )
  return { step, generation, sequence }
}

function parseObject(text: string): { readonly [name: string]: unknown } {
  return parseJsonOrNull<Record<string, unknown>>(text) ?? {}
}

export class LinkHistory {
  readonly partitions = new Map<number, Copied>()
  generation = 0
  /** The sequence of the next step. */
  sequence = 0
  /** The journal offset from which the steps count. */
  firstOffset = 0n
  /** Whether the entries prove that no earlier step is missing. */
  hasStart = false
  hasGap = false

  apply(
    { step, generation = this.generation, sequence }: Entry,
    { offset, timestamp }: { offset: bigint; timestamp: number },
  ): void {
    if (step === null || generation > this.generation) {
      this.partitions.clear()
      this.generation = Math.max(generation, this.generation)
      this.sequence = 0
      this.firstOffset = offset
      this.hasStart = step === null
      this.hasGap = false
    }
    if (step === null) return
    if (sequence === 0) this.hasStart = true
    // A sequence repeats if two copies without transactions ran at once, which loses nothing.
    if (sequence !== undefined && sequence > this.sequence) this.hasGap = true
    this.sequence++
    const copied = this.partitions.get(step.partition) ?? new Copied()
    this.partitions.set(step.partition, copied)
    copied.add(step)
    if (step.emptyAt === undefined) copied.timestamp = timestamp
  }
}
