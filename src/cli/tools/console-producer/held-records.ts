import { UserError } from '../../../base/user-error.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { packedCutter, packedParts, RecordPacker } from '../../../record-input/packed-records.ts'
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
export async function holdRecords(source: Source, recordBytesMax?: number): Promise<Source> {
  const { input } = source
  const cutter = source.makeCutter(recordBytesMax)
  const parts = source.makeParts() as Parts
  const packer = new RecordPacker()
  const held: Uint8Array[] = []
  let size = 0
  let lineCount = 0
  const hold = (lines: CutLines) => {
    const taken = parts.take(lines)
    if (taken.fault !== undefined) throw taken.fault
    for (let i = 0; i < taken.slices.count; i++)
      packer.addFrom(taken, i, lines.numbers?.[i] ?? ++lineCount)
    const bytes = Buffer.from(packer.take().source)
    held.push(bytes)
    size += bytes.length
    if (size > heldBytesMax) {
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
  return {
    input: {
      isTerminal: false,
      start({ chunk, end }) {
        for (const bytes of held.splice(0)) chunk(bytes)
        end(cause)
      },
      pause() {},
      resume() {},
    },
    head: { chunks: [...held], isComplete: cause === undefined, cause },
    makeCutter: () => packedCutter,
    makeParts: () => packedParts,
  }
}

function rejectAll(cause: UserError): ToolError {
  const { message, exception } = kafkaException(`${cause.message}. Nothing was sent.`)
  return new ToolError(message, { exception, hint: cause.hint })
}
