import { terminalText } from '../../base/terminal-text.ts'
import { revealTerminal } from '../run/audience.ts'
import type { Machine } from '../run/machine.ts'

/** Asks a question at the terminal. Only `y` or `yes` means yes. */
export function confirm(machine: Machine, question: string): Promise<boolean> {
  const { stdin, stdout, stderr } = revealTerminal(machine)
  const terminal = stderr.isTerminal ? stderr : stdout
  terminal.write(`${question} [y/N] `)
  return new Promise((resolve) => {
    let answer = ''
    const settle = () => resolve(isYes(answer))
    stdin.start({
      chunk(bytes) {
        answer += Buffer.from(bytes).toString()
        if (!answer.includes('\n')) return
        stdin.pause()
        settle()
      },
      end() {
        // After Ctrl-D the cursor is still in the line of the question.
        if (!answer.includes('\n')) terminal.write('\n')
        settle()
      },
    })
  })
}

/** Like `confirm`, but leaves standard input alone. Standard error must be a terminal. */
export async function confirmAside(
  { stderr, readAnswer }: Machine,
  question: string,
  withdrawn?: Promise<void>,
): Promise<boolean> {
  if (readAnswer === undefined) return false
  stderr.write(`${terminalText(question)} [y/N] `)
  const answer = await readAnswer(withdrawn)
  if (!answer.endsWith('\n')) stderr.write('\n')
  return isYes(answer)
}

const isYes = (answer: string): boolean => /^y(es)?$/i.test(answer.trim())
