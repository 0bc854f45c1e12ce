/** Detects lines that the terminal has truncated. */
import { isMacOs, isWindows } from './platform.ts'
import type { Input } from './stdio.ts'
import { isCanonical, readModes } from './terminal-modes.ts'

/**
 * In canonical mode, the kernel keeps this much of a line and drops the rest, although it echoes
 * everything (N_TTY_BUF_SIZE on Linux, MAX_CANON on macOS).
 */
const lineBytesMax = isMacOs ? 1023 : 4095
const newline = 10

/**
 * Cuts the input off before a line that may be truncated, and calls `onRejected` with the reason.
 * It still reads to the end, because the shell would otherwise run the rest of a paste as commands.
 */
export function rejectTruncatedLines(
  input: Input,
  onRejected: (reason: string) => void,
  hasLimit = isCanonicalTerminal,
): Input {
  return {
    ...input,
    start({ chunk, end }) {
      let line = 1
      let fault: Error | undefined
      input.start({
        chunk(bytes) {
          if (fault !== undefined) return
          // In canonical mode, each read returns one line.
          const hasEnd = bytes.at(-1) === newline
          if (bytes.length - (hasEnd ? 1 : 0) < lineBytesMax || !hasLimit()) {
            if (hasEnd) line++
            return chunk(bytes)
          }
          fault = new Error(`Line ${line} reached the terminal's limit of ${lineBytesMax} bytes`)
          onRejected(fault.message)
        },
        end: (cause) => end(fault ?? cause),
      })
    },
  }
}

/** After `stty -icanon`, lines have no limit. */
const isCanonicalTerminal = (): boolean => isWindows || isCanonical(readModes(0) ?? '')
