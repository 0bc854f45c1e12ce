/** Reads commands from a person or from a pipe. */

import { terminalText } from '../../../base/terminal-text.ts'
import { promptedLines } from '../../../host/line-prompt.ts'
import { isForPerson } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import { commands, runCommand, type Shell } from './commands.ts'
import { findNodes, namesIn } from './paths.ts'

export async function runPrompt(shell: Shell, machine: Machine): Promise<void> {
  machine.stdout.write(
    isForPerson(machine)
      ? 'Try "ls /image" or "help". Press Tab to complete, Ctrl-D to exit.\n'
      : 'Loading...\nStarting...\n[ Kafka Metadata Shell ]\n',
  )
  shell.history = []
  for await (const line of promptedLines('>> ', (typed) => completions(shell, typed))) {
    const words = wordsOf(line)
    if (words.length === 0) continue
    if (words[0] === 'exit') return
    shell.history.push(line)
    runCommand(shell, words)
  }
}

/** Quotes keep blanks in a word. */
function wordsOf(line: string): string[] {
  const words = line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []
  return words.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'))
}

/** The ways in which the last word can go on, and that word. */
export function completions(shell: Shell, typed: string): [string[], string] {
  const word = /\S*$/.exec(typed)![0]
  const folder = word.slice(0, word.lastIndexOf('/') + 1)
  const offered =
    typed.trimStart() === word
      ? Object.keys(commands).map((name) => `${name} `)
      : findNodes(shell.root, shell.directory, folder).flatMap(({ node }) =>
          typeof node === 'string'
            ? []
            : namesIn(node).map((name) => {
                const end = typeof node.get(name)!() === 'string' ? '' : '/'
                return `${folder}${terminalText(name)}${end}`
              }),
        )
  return [offered.filter((each) => each.startsWith(word)), word]
}
