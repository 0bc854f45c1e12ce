/** The terminal of a program that draws on the whole screen. */
import { isWindows } from './platform.ts'
import { standardOutput } from './stdio.ts'

export interface FullScreen {
  columns(): number
  rows(): number
  /** Resolves when the terminal has received the text. Over a slow line that may take a while. */
  write(text: string): Promise<void>
  /** Restores the terminal and stops this process, as Ctrl-Z does in a shell. */
  suspend(): void
  /** Restores the terminal. */
  close(): void
}

export interface ScreenEvents {
  readonly input: (bytes: Uint8Array) => void
  /** The size has changed, or the program goes on after a stop. Everything must be drawn again. */
  readonly redraw: () => void
}

const csi = '\u001b['
/**
 * The alternate screen, no cursor, no wrapping of long lines, clicks and the wheel of the mouse,
 * and marks around pasted text.
 */
const modes = ['?1049', '?25', '?7', '?1000', '?1006', '?2004']
const off = new Set(['?25', '?7'])
const enter = modes.map((mode) => `${csi}${mode}${off.has(mode) ? 'l' : 'h'}`).join('')
const leave = [...modes]
  .reverse()
  .map((mode) => `${csi}${mode}${off.has(mode) ? 'h' : 'l'}`)
  .join('')
const plainText = `${csi}0m`

/**
 * After a stop the shell sends SIGCONT. If the signal does not arrive, this time passes instead.
 */
const resumeMs = 200

/** Restores the terminal however the process ends, except by SIGKILL. */
export function openFullScreen({ input, redraw }: ScreenEvents): FullScreen {
  const { stdin } = process
  let isEntered = false
  const begin = () => {
    if (isEntered) return
    isEntered = true
    stdin.setRawMode(true)
    standardOutput.write(enter)
  }
  const end = () => {
    if (!isEntered) return
    isEntered = false
    standardOutput.write(`${plainText}${leave}`)
    // The terminal may be gone.
    if (!stdin.destroyed) stdin.setRawMode(false)
  }
  const resume = () => {
    // The shell resets the terminal while we're suspended, whoever sent the signal.
    end()
    begin()
    redraw()
  }
  begin()
  // These events come before Node prints the error of a crash. `end` must also run before
  // `leaveTerminalModesAlone` replaces standard output.
  process.prependListener('exit', end)
  process.on('uncaughtExceptionMonitor', end)
  process.on('SIGCONT', resume)
  process.stdout.on('resize', redraw)
  stdin.on('data', input)
  return {
    columns: () => standardOutput.columns(),
    rows: () => standardOutput.rows(),
    write: (text) =>
      standardOutput.writeLater(Buffer.from(text)).catch((error: NodeJS.ErrnoException) => {
        // The terminal was closed, and SIGHUP ends the program.
        if (error.code !== 'EPIPE') throw error
      }),
    suspend() {
      // Windows has no job control.
      if (isWindows) return
      end()
      setTimeout(() => {
        if (!isEntered) resume()
      }, resumeMs)
      // Stops the whole job, as the terminal does at Ctrl-Z.
      process.kill(0, 'SIGTSTP')
    },
    close() {
      end()
      process.off('exit', end)
      process.off('uncaughtExceptionMonitor', end)
      process.off('SIGCONT', resume)
      process.stdout.off('resize', redraw)
      stdin.off('data', input)
      stdin.pause()
    },
  }
}
