/** Detects lines that the terminal has truncated. */
import type * as ChildProcess from 'node:child_process'
import { lazily } from '../base/lazy.ts'
import { isMacOs, isWindows } from './platform.ts'
import type { Input } from './stdio.ts'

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
  isCanonical = isCanonicalTerminal,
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
          if (bytes.length - (hasEnd ? 1 : 0) < lineBytesMax || !isCanonical()) {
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

/** After `stty -icanon`, lines have no limit. Node can't read that flag itself. */
function isCanonicalTerminal(): boolean {
  if (isWindows) return true
  const { spawnSync } = lazily('node:child_process') as typeof ChildProcess
  const { stdout } = spawnSync('stty', ['-a'], { stdio: [0, 'pipe', 'ignore'], encoding: 'utf8' })
  return !/-icanon\b/.test(stdout ?? '')
}
