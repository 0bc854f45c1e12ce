/** Prints a command's description: all of it for `--help`, and one screen for `-h`. */

import type { Output } from '../../host/stdio.ts'
import type { Example } from '../options/declare.ts'
import { formatExample } from '../options/examples.ts'
import type { CommandHelp } from './command-help.ts'
import {
  findHelpWidth,
  formatLines,
  formatRows,
  joinLines,
  measureTerms,
  type Row,
  standardWidth,
  wrap,
} from './layout.ts'

/** A terminal of 24 rows keeps one for the next prompt. */
const briefRowsMax = 23
const briefExamplesMax = 5

export function printHelp(help: CommandHelp, isBrief: boolean, output: Output): void {
  output.write(joinLines(isBrief ? formatBrief(help) : formatFull(help, findHelpWidth(output))))
}

function formatFull(
  { paragraphs, usage, commands, examples, sections, lists }: CommandHelp,
  width: number,
): string[] {
  const termWidth = measureTerms(sections.flatMap(({ rows }) => rows))
  const block = (heading: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : ['', `${heading}:`, ...lines]
  return [
    ...paragraphs.flatMap((paragraph) => [...wrap(paragraph, { width }), '']),
    `Usage: ${usage}`,
    ...block('Commands', formatRows(commands, { width })),
    ...block('Examples', examples.flatMap(formatExample)),
    ...sections.flatMap(({ heading, rows }) =>
      block(heading, formatRows(rows, { width, termWidth })),
    ),
    ...lists.flatMap(({ heading, names }) =>
      block(heading, wrap(names.join(' '), { indent: 2, width })),
    ),
  ]
}

function formatBrief({ title, paragraphs, usage, commands, examples, main }: CommandHelp) {
  const head = [paragraphs[0]!, `Usage: ${usage}`]
  const tail = [
    ...[commands, main].flatMap((rows) => (rows.length === 0 ? [] : ['', ...formatLines(rows)])),
    '',
    commands.length === 0
      ? `Run "${title} --help" for more.`
      : `Add -h to a command, or run "${title} --help" for more.`,
  ]
  const room = Math.min(briefExamplesMax, briefRowsMax - head.length - 1 - tail.length)
  const shown = examples.filter(({ command }) => command.length + 2 <= standardWidth).slice(0, room)
  return [...head, '', ...formatLines(captionExamples(shown)), ...tail]
}

/** Fits as many captions into one column as possible. The other commands speak for themselves. */
function captionExamples(examples: readonly Example[]): Row[] {
  const layouts = examples.map(({ command: { length: column } }) =>
    examples.map(({ command, does }): Row => {
      const fits = command.length <= column && column + does.length + 4 <= standardWidth
      return [command, fits ? does : '']
    }),
  )
  const countCaptions = (rows: readonly Row[]) => rows.filter(([, does]) => does !== '').length
  return layouts.sort((a, b) => countCaptions(b) - countCaptions(a))[0] ?? []
}
