/** Prints each result as soon as it's known. */

import { plural } from '../../../base/format.ts'
import { plainWord } from '../../../base/shell-word.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import type { DrillEvent, DrillReport, DrillResult } from '../../../drill/report.ts'
import { listKeyEvents } from '../../../drill/reports/text.ts'
import type { Listener } from '../../../drill/run-drills.ts'
import { findErrors } from '../../../drill/service-log.ts'
import { colours } from '../../output/colours.ts'
import { shows } from '../../output/display.ts'
import { turning } from '../../output/ora.ts'
import type { Machine } from '../../run/machine.ts'

const verdictWidth = 14
const shownEventsMax = 8
const shownLogLinesMax = 5
const shownLogCharactersMax = 300

export interface Printer extends Listener {
  finish(report: DrillReport): void
  stop(): void
}

export function createPrinter(machine: Machine, isJson: boolean): Printer {
  const colour = colours(machine)
  let spinner: { stop(): unknown } | null = null
  const stop = () => void spinner?.stop()
  const print = (lines: readonly string[]) => {
    stop()
    if (!isJson) machine.stdout.write(lines.map((line) => `${line}\n`).join(''))
  }

  function onResult(result: DrillResult): void {
    const { id, title, description, verdict, failed, summary, findings, advice } = result
    const word = !failed ? verdict : id === 'baseline' ? 'FAILED' : verdict.toUpperCase()
    const paint = failed ? colour.red.bold : verdict === 'ok' ? colour.green : colour.yellow
    const details = failed
      ? [...findings.slice(1).map((finding) => finding.summary), ...advice]
      : advice
    const evidence = [
      ...(failed && id !== 'baseline' && description ? [`   drill  ${description}`] : []),
      ...selectEvents(result).map(
        ({ atMs, text }) => `${(atMs / 1000).toFixed(2).padStart(6)} s  ${text}`,
      ),
      ...selectLogLines(result).map((line) => `     log  ${line}`),
    ]
    const indent = ' '.repeat(verdictWidth)
    print([
      `${paint(word.padEnd(verdictWidth))}${title.padEnd(18)}${terminalText(summary)}`.trimEnd(),
      ...details.map((line) => `${indent}${terminalText(line)}`),
      ...evidence.map((line) => colour.dim(`${indent}${terminalText(line)}`)),
    ])
  }

  return {
    stop,
    onResult,
    onStart(title) {
      stop()
      if (shows('progress', machine)) spinner = turning(title)
    },
    onBaseline({ service, notes, baseline }) {
      if (service !== null)
        print([terminalText(service), ...notes.map((note) => colour.dim(terminalText(note))), ''])
      onResult(baseline)
    },
    finish({ baseline, drills, durationMs, seed }) {
      if (baseline.failed)
        return print(['', 'No drill was run, because there is no repeatable baseline.'])
      const failed = drills.filter((result) => result.failed)
      const passed = drills.filter(({ verdict }) => verdict === 'ok').length
      const open = drills.length - failed.length - passed
      const [count, verb] = failed.length > 0 ? [failed.length, 'failed'] : [passed, 'passed']
      const rest = open > 0 ? `, and ${open} ${open === 1 ? 'was' : 'were'} inconclusive` : ''
      const total = `${count} of ${plural(drills.length, 'drill')} ${verb} in ${Math.round(durationMs / 1000)} s${rest}.`
      if (failed.length === 0) return print(['', total])
      const words = [
        'jackdaw',
        'drill',
        '--only',
        failed[0]!.id,
        '--seed',
        `${seed}`,
        ...listKeptWords(machine.argv),
      ]
      print(['', `${total} To repeat one:`, `  ${terminalText(words.map(plainWord).join(' '))}`])
    },
  }
}

/** Crashes and the commit always appear, however many events come before them. */
const selectEvents = (result: DrillResult): DrillEvent[] =>
  listKeyEvents(result).filter(
    ({ kind }, index) => index < shownEventsMax || kind === 'process' || kind === 'commit',
  )

function selectLogLines({ id, failed, log }: DrillResult): string[] {
  if (id === 'baseline') return log.slice(-4 * shownLogLinesMax)
  const errors = findErrors(log).map((index) => log[index]!)
  const lines = errors.length > 0 ? errors : log
  // The log of a failure starts at the fault. Any other ends at an exit.
  return (failed ? lines.slice(0, shownLogLinesMax) : lines.slice(-shownLogLinesMax)).map((line) =>
    line.length > shownLogCharactersMax ? `${line.slice(0, shownLogCharactersMax)}…` : line,
  )
}

/** The command line without `--only` and `--seed`. */
function listKeptWords(argv: readonly string[]): string[] {
  const words = argv.slice(argv.indexOf('drill') + 1)
  const end = words.includes('--') ? words.indexOf('--') : words.length
  const isReplaced = (index: number) =>
    /^--(only|seed)(=|$)/.test(words[index]!) || /^--(only|seed)$/.test(words[index - 1] ?? '')
  return words.filter((_, index) => index >= end || !isReplaced(index))
}
