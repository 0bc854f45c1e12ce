/** Runs `--check` and `--reset`. */
import { durationText } from '../base/duration.ts'
import { type Clock, pause } from '../host/clock.ts'
import { type ServiceCommand, ServiceProcess } from '../host/service-process.ts'
import { describeExit, endProcess } from './supervisor.ts'

export interface ShellResult {
  /** The lines of its standard output that aren't blank. */
  readonly lines: readonly string[]
  /** Null if it succeeded. */
  readonly failure: string | null
}

const timeoutMs = 120_000
const linesMax = 200_000
const pollMs = 10
/** A child that it left behind may keep its output open. */
const outputWaitMs = 2000

export async function runShellCommand(
  option: string,
  command: string,
  { env, clock, signal }: Pick<ServiceCommand, 'env'> & { clock: Clock; signal: AbortSignal },
): Promise<ShellResult> {
  const lines: string[] = []
  let lastError = ''
  const onLine = (line: string, stream: string) => {
    if (line.trim() === '') return
    if (stream === 'err') lastError = line
    else lines.push(line)
  }
  const process = await ServiceProcess.start({ command, env, onLine })
  let isClosed = false
  void process.closed.then(() => {
    isClosed = true
  })
  try {
    let deadline = clock.monotonic() + timeoutMs
    while (!isClosed && clock.monotonic() < deadline && lines.length <= linesMax) {
      signal.throwIfAborted()
      if (process.exit !== null) deadline = Math.min(deadline, clock.monotonic() + outputWaitMs)
      await pause(clock, pollMs)
    }
    const { exit } = process
    if (lines.length > linesMax)
      return { lines: [], failure: `${option} printed more than ${linesMax} lines` }
    if (exit === 0) return { lines, failure: null }
    const what = exit === null ? `took more than ${durationText(timeoutMs)}` : describeExit(exit)
    const reason = (lastError || lines.at(-1))?.slice(0, 200)
    return { lines, failure: `${option} ${what}${reason ? `: ${reason}` : ''}` }
  } finally {
    // What a command has started on purpose, such as a database server, stays.
    if (process.exit === null) await endProcess(process, clock)
    else process.release()
  }
}
