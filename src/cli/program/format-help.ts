/** Prints a command's description: all of it for `--help`, and one screen for `-h`. */

import type { Output } from '../../host/stdio.ts'
import type { Example } from '../options/declare.ts'
import { formatExample } from '../options/examples.ts'
import { wrapProse } from '../output/prose.ts'
import type { CommandHelp } from './command-help.ts'
import {
  findBriefWidth,
  findHelpWidth,
  formatLines,
  formatRows,
  joinLines,
  measureTerms,
  type Row,
  standardWidth,
} from './layout.ts'

/** A terminal of 24 rows keeps one for the next prompt. */
const briefRowsMax = 23
const briefExamplesMax = 5

export function printHelp(help: CommandHelp, isBrief: boolean, output: Output): void {
  const lines = isBrief
    ? formatBrief(help, findBriefWidth(output))
    : formatFull(help, findHelpWidth(output))
  output.write(joinLines(lines))
}

function formatFull(
  { paragraphs, usage, commands, examples, sections, lists }: CommandHelp,
  width: number,
): string[] {
  const termWidth = measureTerms(sections.flatMap(({ rows }) => rows))
  const block = (heading: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : ['', `${heading}:`, ...lines]
  return [
    ...paragraphs.flatMap((paragraph) => [...wrapProse(paragraph, width), '']),
    ...formatUsage(usage, width),
    ...block('Commands', formatRows(commands, { width })),
    ...block(
      'Examples',
      examples.flatMap((example) => formatExample(example, Math.min(width, standardWidth))),
    ),
    ...sections.flatMap(({ heading, rows }) =>
      block(heading, formatRows(rows, { width, termWidth })),
    ),
    ...lists.flatMap(({ heading, names }) =>
      block(heading, wrapProse(`  ${names.join(' ')}`, width)),
    ),
  ]
}

/** A usage line isn't a command to paste, so it can break before any of its brackets. */
function formatUsage(usage: string, width: number): string[] {
  const line = `Usage: ${usage}`
  const index = line.length <= width ? -1 : line.lastIndexOf(' [', width)
  return index < 0 ? [line] : [line.slice(0, index), ` ${line.slice(index)}`]
}

function formatBrief(help: CommandHelp, width: number): string[] {
  const { title, paragraphs, usage, commands, examples, main, related } = help
  const layOut = (rows: readonly Row[]) => {
    const lines = formatLines(rows)
    return lines.every((line) => line.length <= width) ? lines : formatRows(rows, { width })
  }
  const head = [...wrapProse(paragraphs[0]!, width), ...formatUsage(usage, width)]
  const more =
    commands.length === 0
      ? `Run "${title} --help" for more.`
      : `Add -h to a command, or run "${title} --help" for more.`
  const tail = [
    ...[commands, main].flatMap((rows) => (rows.length === 0 ? [] : ['', ...layOut(rows)])),
    '',
    ...(related === undefined ? [] : wrapProse(related, width)),
    ...wrapProse(more, width),
  ]
  const room = Math.min(briefExamplesMax, briefRowsMax - head.length - 1 - tail.length)
  const fitting = examples.filter(({ command }) => command.length + 2 <= width)
  const shown = formatLines(captionExamples(fitting.slice(0, Math.max(1, room)), width))
  return [...head, ...(shown.length === 0 ? [] : ['', ...shown]), ...tail]
}

/** Fits as many captions into one column as possible. The other commands speak for themselves. */
function captionExamples(examples: readonly Example[], width: number): Row[] {
  const layouts = examples.map(({ command: { length: column } }) =>
    examples.map(({ command, does }): Row => {
      const fits = command.length <= column && column + does.length + 4 <= width
      return [command, fits ? does : '']
    }),
  )
  const countCaptions = (rows: readonly Row[]) => rows.filter(([, does]) => does !== '').length
  return layouts.sort((a, b) => countCaptions(b) - countCaptions(a))[0] ?? []
}
