import { reportError } from '../../../../src/cli/run/report-error.ts'
import { tool as dumpLog } from '../../../../src/cli/tools/dump-log/dump-log.ts'
import { scriptedMachine } from '../../machine.ts'

/** Runs the tool as a script does. */
export async function runDumpLog(argv: readonly string[]) {
  const machine = scriptedMachine({ argv })
  const code = await dumpLog
    .run(machine)
    .catch((error: unknown) => reportError(error, { tool: dumpLog, machine }))
  return { code, stdout: machine.out(), stderr: machine.err() }
}

/** Kafka's output for the same files, without stack frames, which may change. */
export function withoutFrames(text: string): string {
  return text.replaceAll(/^\t(at |\.\.\.).*\n/gm, '')
}
