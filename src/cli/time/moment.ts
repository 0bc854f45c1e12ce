import { momentForms, momentText, parseMoment, spellsDate } from '../../base/moment.ts'
import { refused } from '../../compat/tool-error.ts'
import { shows } from '../output/display.ts'
import type { Machine } from '../run/machine.ts'

/** Parses the time in an option. */
export function momentOf(text: string, option: string, now: number): number {
  const moment = parseMoment(text, now)
  if (moment !== null) return moment
  throw refused(`--${option} must be ${momentForms}; not "${text}"${explainDigits(text)}`)
}

const explainDigits = (text: string): string =>
  spellsDate(text) ? ', which looks like a date without its separators' : ''

const edges = { from: /^(beginning|start|earliest|oldest)$/i, to: /^(end|now|latest|newest)$/i }

/**
 * The time of `--from` or `--to` for a range of records. Undefined for the start or the end of the
 * log. `--to now` means its end, because a producer's clock may be ahead of ours.
 */
export function parseBoundary(
  text: string | undefined,
  option: 'from' | 'to',
  now: number,
): number | undefined {
  if (text === undefined || edges[option].test(text.trim())) return undefined
  const moment = parseMoment(text, now)
  if (moment !== null) return moment
  const edge = option === 'from' ? 'beginning' : 'end'
  throw refused(
    `--${option} must be "${edge}", ${momentForms}; not "${text}"${explainDigits(text)}`,
  )
}

/**
 * Tells a person how a time was understood. A time without a zone, or with a word such as
 * "yesterday", may have been meant differently.
 */
export function reportMoment(machine: Machine, option: string, text: string, at: number): void {
  if (shows('readings', machine)) machine.stderr.write(`--${option} ${text} is ${momentText(at)}\n`)
}
