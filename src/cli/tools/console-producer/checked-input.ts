import { UserError } from '../../../base/user-error.ts'
import type { Input } from '../../../host/stdio.ts'
import type { CutLines, Cutter } from '../../../record-input/parts.ts'
import { kafkaException } from '../../../record-input/reader.ts'
import { Interrupted } from './interruptible-input.ts'

/** The records wait in memory until all are known to fit. */
const heldBytesMax = 1024 ** 3

/**
 * Reads the whole input, so that nothing is sent if a record does not fit. After a signal, the
 * result has the complete records, and ends with the same cause.
 */
export async function checkedInput(input: Input, cutter: Cutter): Promise<Input> {
  const held: Uint8Array[] = []
  let size = 0
  let line = 1
  const hold = ({ source, bounds, count, numbers }: CutLines) => {
    const pieces: Uint8Array[] = []
    for (let i = 0; i < count; i++) {
      // Empty lines keep the numbers of the lines.
      const gap = Math.max(0, (numbers?.[i] ?? line) - line)
      if (gap > 0) pieces.push(Buffer.alloc(gap, '\n'))
      pieces.push(source.subarray(bounds[i * 2], bounds[i * 2 + 1]! + 1))
      line += gap + 1
    }
    const lines = Buffer.concat(pieces)
    held.push(lines)
    size += lines.length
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
        const isFault = error instanceof UserError
        reject(isFault ? kafkaException(`${error.message}. Nothing was sent.`) : error)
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
    isTerminal: false,
    start({ chunk, end }) {
      for (const bytes of held.splice(0)) chunk(bytes)
      end(cause)
    },
    pause() {},
    resume() {},
  }
}
