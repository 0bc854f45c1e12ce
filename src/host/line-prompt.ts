import { createInterface } from 'node:readline'
import { standardOutput } from './stdio.ts'
import { restoreAtSignal } from './terminal-modes.ts'

/**
 * The lines of standard input, each after a prompt. A terminal also gets editing, earlier lines and
 * completion. Ctrl-C and Ctrl-D end the lines.
 */
export async function* promptedLines(
  prompt: string,
  completer: (typed: string) => [string[], string],
): AsyncGenerator<string> {
  // This comes first, because reading `process.stdin` already makes a pipe non-blocking.
  const cancelRestore = restoreAtSignal(() => lines.close())
  const { stdin: input, stdout: output } = process
  const terminal = input.isTTY && output.isTTY
  const lines = createInterface({ input, output, prompt, completer, terminal })
  // The input may end while its lines are still being handled.
  const show = () => (terminal ? lines.prompt() : standardOutput.write(prompt))
  try {
    show()
    for await (const line of lines) {
      yield line
      show()
    }
    if (terminal) output.write('\n')
  } finally {
    lines.close()
    cancelRestore()
  }
}
