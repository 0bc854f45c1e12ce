/** Runs a user's program in the foreground, and turns its end into an exit code as a shell does. */
import { constants } from 'node:os'
import type { Foreground, Processes } from '../../host/processes.ts'

/** The exit codes of `env`, `nohup` and `timeout`. */
const exitCodes = { notExecutable: 126, notFound: 127, signal: 128 }

export interface ProgramEnd {
  readonly code: number
  /** Why the program couldn't be started. Null if it has run. */
  readonly obstacle: string | null
}

export const toExitCode = (signal: string): number =>
  exitCodes.signal + constants.signals[signal as NodeJS.Signals]

export async function runProgram(
  processes: Pick<Processes, 'startForeground'>,
  [file, ...args]: readonly string[],
  given: Pick<Foreground, 'env' | 'input' | 'onStopSignal'>,
): Promise<ProgramEnd> {
  try {
    const child = await processes.startForeground({
      ...given,
      file: file!,
      args,
      borrowsTerminal: true,
    })
    const { code, signal } = await child.ended
    return { code: code ?? toExitCode(signal!), obstacle: null }
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT'
    return {
      code: isMissing ? exitCodes.notFound : exitCodes.notExecutable,
      obstacle: `${file}: ${isMissing ? 'command not found' : (error as Error).message}`,
    }
  }
}
