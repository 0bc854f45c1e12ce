import { Slabs } from '../../../base/slabs.ts'
import { UserError } from '../../../base/user-error.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { type Head, replayChunks } from '../../../host/look-ahead.ts'
import { type HeldGroup, holdGroup, measureLines } from '../../../record-input/groups.ts'
import { packedCutter } from '../../../record-input/packed-records.ts'
import type { CutLines, Parts } from '../../../record-input/parts.ts'
import { kafkaException } from '../../../record-input/reader.ts'
import { Interrupted } from '../../run/interruptible-input.ts'
import type { Source } from './source.ts'

/** The records wait in memory until all are known to fit. */
const heldBytesMax = 1024 ** 3

/**
 * Parses the whole input, so that nothing is sent if a record is faulty. After a signal, the result
 * has the complete records, and ends with the same cause.
 */
export async function holdRecords(source: Source, recordBytesMax: number): Promise<Source> {
  const { input, cutter } = source
  const slabs = new Slabs()
  const held: HeldGroup[] = []
  const hold = (lines: CutLines) => {
    const bytes = measureLines(lines)
    const taken = (source.parts as Parts).take(lines)
    if (taken.fault !== undefined) throw taken.fault
    held.push(holdGroup(taken, lines.numbers, bytes, slabs))
    if (slabs.size > heldBytesMax) {
      throw kafkaException(
        `The input needs more than ${heldBytesMax} bytes of memory: split it, or use --sync`,
      )
    }
  }
  const cause = await new Promise<Error | undefined>((resolve, reject) => {
    let isOver = false
    const attempt = (work: () => void) => {
      if (isOver) return
      try {
        work()
      } catch (error) {
        isOver = true
        input.pause()
        reject(error instanceof UserError ? rejectAll(error) : error)
      }
    }
    input.start({
      chunk: (bytes) =>
        attempt(() => {
          for (const lines of cutter.push(bytes)) hold(lines)
          cutter.ensureFits(recordBytesMax)
        }),
      end: (cause) =>
        attempt(() => {
          if (cause instanceof Interrupted) return resolve(cause.after(cutter))
          if (cause !== undefined) throw kafkaException(cause.message)
          const last = cutter.finish()
          if (last !== null) hold(last)
          resolve(undefined)
        }),
    })
  })
  return { ...source, input: replayChunks([], cause), cutter: packedCutter, held }
}

/** Throws at the first faulty record. It uses up the parser, but leaves the chunks as they are. */
export function checkRecords({ cutter, parts }: Source, { chunks, isComplete }: Head): void {
  const check = (lines: CutLines | null) => {
    const fault = lines && (parts as Parts).take(lines).fault
    if (fault) throw fault
  }
  try {
    for (const chunk of chunks) for (const lines of cutter.push(Buffer.from(chunk))) check(lines)
    if (isComplete) check(cutter.finish())
  } catch (error) {
    throw error instanceof UserError ? rejectAll(error) : error
  }
}

function rejectAll(cause: UserError): ToolError {
  const { message, exception } = kafkaException(`${cause.message}. Nothing was sent.`)
  return new ToolError(message, { exception, hint: cause.hint })
}
