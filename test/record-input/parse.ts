/** Turns options and bytes into records, as `produce` does, but without a broker. */
import { expect } from 'vitest'
import { createLineSkipper } from '../../src/record-input/csv/skip-lines.ts'
import type { Doubt } from '../../src/record-input/doubt.ts'
import type { InputOptions } from '../../src/record-input/options.ts'
import { createParser, type SchemaSteps } from '../../src/record-input/parser.ts'
import type { CutLines, Cutter, Taken } from '../../src/record-input/parts.ts'
import { chooseReading } from '../../src/record-input/reading.ts'
import { readPart } from '../../src/record-input/stages.ts'

export interface Parsed {
  records: { line: number; key: string | null; value: string | null }[]
  doubts: string[]
  advice?: string
  fault?: string
}

/** How many times the usual number of random cases are run. */
export const seedFactor = Number(process.env.JACKDAW_INPUT_SEEDS ?? 1)

const listItems = ({ source, bounds, count, numbers }: CutLines) =>
  Array.from({ length: count }, (_, i) => {
    const bytes = Buffer.from(source.subarray(bounds[i * 2], bounds[i * 2 + 1]))
    return `${numbers[i]} ${bytes.toString('latin1')}`
  })

/**
 * The input arrives in chunks of these sizes in turn. If it's accepted, clones of the cutter must
 * find the same items in it.
 */
export async function parse(
  input: string | Uint8Array,
  given: Partial<InputOptions>,
  { sizes = [1 << 19], schema }: { sizes?: readonly number[]; schema?: SchemaSteps } = {},
): Promise<Parsed> {
  const options: InputOptions = {
    origin: 'stream',
    format: 'auto',
    key: { kind: 'none' },
    ...given,
  }
  const split = Buffer.from(input)
  const skip = createLineSkipper(options.skipLines ?? 0)
  const chunks: Uint8Array[] = []
  for (let at = 0, end = 0; at < split.length; at = end) {
    end = at + sizes[chunks.length % sizes.length]!
    chunks.push(skip(split.subarray(at, end)))
  }
  const parsed: Parsed = { records: [], doubts: [] }
  const kinds = new Set<string>()
  const onDoubt = ({ kind, problem, advice, level }: Doubt) => {
    if (level === 'hint' || level === 'remark' || kinds.has(kind)) return
    kinds.add(kind)
    parsed.doubts.push(problem)
    if (advice !== undefined) parsed.advice ??= advice
  }
  const items: string[] = []
  const copies = chunks.map((chunk) => Buffer.from(chunk))
  let clone: Cutter
  try {
    const sample = { bytes: Buffer.concat(chunks), isComplete: true, isFile: false }
    const reading = chooseReading(options, sample, onDoubt)!
    const parser = await createParser({ reading, options, topic: 't', onDoubt, schema })
    const take = (lines: CutLines) => {
      for (const item of listItems(lines)) items.push(item)
      const { slices, fault } = parser.parts.take(lines) as Taken
      for (let i = 0; i < slices.count; i++) {
        const read = (side: 'key' | 'value') => readPart(slices, i, side)?.toString() ?? null
        parsed.records.push({ line: lines.numbers[i]!, key: read('key'), value: read('value') })
      }
      if (fault !== undefined) throw fault
    }
    const { cutter } = parser
    clone = cutter.clone()
    for (const chunk of chunks) {
      for (const lines of cutter.push(chunk)) take(lines)
      chunk.fill(0x3f)
    }
    const last = cutter.finish()
    if (last !== null) take(last)
  } catch (error) {
    return { ...parsed, fault: (error as Error).message }
  }
  const again: string[][] = []
  for (const chunk of copies) {
    for (const lines of clone.push(chunk)) again.push(listItems(lines))
    chunk.fill(0x3f)
    clone = clone.clone()
  }
  const last = clone.finish()
  expect([...again.flat(), ...(last === null ? [] : listItems(last))]).toEqual(items)
  return parsed
}
