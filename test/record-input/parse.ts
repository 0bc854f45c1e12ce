/** Turns options and bytes into records, as `produce` does, but without a broker. */
import { createLineSkipper } from '../../src/record-input/csv/skip-lines.ts'
import type { Doubt } from '../../src/record-input/doubt.ts'
import type { InputOptions } from '../../src/record-input/options.ts'
import { createParser, type SchemaSteps } from '../../src/record-input/parser.ts'
import type { CutLines, Taken } from '../../src/record-input/parts.ts'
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

/** The input arrives in chunks of these sizes in turn, and a clone takes over after each one. */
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
  try {
    const sample = { bytes: Buffer.concat(chunks), isComplete: true, isFile: false }
    const reading = chooseReading(options, sample, onDoubt)!
    const parser = await createParser({ reading, options, topic: 't', onDoubt, schema })
    const take = (lines: CutLines) => {
      const { slices, fault } = parser.parts.take(lines) as Taken
      for (let i = 0; i < slices.count; i++) {
        const read = (side: 'key' | 'value') => readPart(slices, i, side)?.toString() ?? null
        parsed.records.push({ line: lines.numbers[i]!, key: read('key'), value: read('value') })
      }
      if (fault !== undefined) throw fault
    }
    let { cutter } = parser
    for (const chunk of chunks) {
      for (const lines of cutter.push(chunk)) take(lines)
      chunk.fill(0x3f)
      cutter = cutter.clone()
    }
    const last = cutter.finish()
    if (last !== null) take(last)
  } catch (error) {
    parsed.fault = (error as Error).message
  }
  return parsed
}
