/**
 * Compares screens of 80 columns with the text files beside this one, which are what a person sees,
 * with `#` for each figure that differs between runs. `JACKDAW_RECORD=1` writes them again.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import stringWidth from 'string-width'
import { expect } from 'vitest'
import { atTerminal } from '../../support/terminal.ts'
import type { Session } from '../session.ts'

const columns = 80
const isRecording = process.env.JACKDAW_RECORD === '1'
/** How long a cluster may take to reach the state that a screen shows. */
const settleMs = 90_000

export async function render(session: Session, line: string): Promise<string> {
  const { text, code } = await atTerminal(session, `jackdaw ${line}`, [], { columns })
  const tooWide = text.split('\n').filter((row) => stringWidth(row) > columns && !mayBeWide(row))
  expect(tooWide, line).toEqual([])
  const screen = mask(text.replaceAll(session.home, '~/.local/share/jackdaw'))
  return `$ jackdaw ${line}\n${screen}${code === 0 ? '' : `[exit code ${code}]\n`}`
}

/**
 * Leaders, members and figures with a deadline settle in their own time, so a screen is drawn
 * until it has. A line that changes something is in `once`.
 */
export async function check(
  session: Session,
  file: string,
  lines: readonly string[],
  { once = false } = {},
) {
  const path = new URL(file, import.meta.url)
  const recorded = isRecording ? [] : readFileSync(path, 'utf8').split(/\n(?=\$ jackdaw )/)
  const deadline = performance.now() + settleMs
  const screens: string[] = []
  for (const [index, line] of lines.entries()) {
    let [expected, screen] = [recorded[index], await render(session, line)]
    while (!once && screen !== expected && performance.now() < deadline) {
      if (isRecording) expected = screen
      screen = await render(session, line)
    }
    screens.push(screen)
  }
  if (isRecording) writeFileSync(path, screens.join('\n'))
  expect(screens.join('\n')).toBe(readFileSync(path, 'utf8'))
}

/** Only a line with nothing but a name or a command may be too wide. */
const mayBeWide = (row: string): boolean => /^ *(\S+|"?jackdaw [^:]*)$/.test(row)

const hide = (text: string): string => text.replace(/[\w-]/g, '#')

/** Keeps the widths, so that columns stay aligned. */
function mask(screen: string): string {
  const hideDigits = (text: string) => text.replace(/\d/g, '#')
  return screen
    .replace(/(?<=\d\d:\d\d:\d\d\.)\d{3}|(?<=, in )[\d.]+(?= s\.)/g, '#')
    .replace(/(?<=localhost:)\d+/g, hide)
    .replace(/(?<=127\.0\.0\.1:)\d+|(?<=\bID |cluster )[\w-]{22}\b/g, hide)
    .replace(/(?<=-\d-)[\da-f-]{36}/g, hide)
    .replace(/\d{4}-\d\d-\d\d|\d\d:\d\d:\d\d|(?<=controller )\d/g, hideDigits)
    .replace(/ *\d+(\.\d)? (B|KiB|MiB)\+?(?=$| {2})/gm, (size) =>
      / 0 B/.test(size)
        ? size
        : size.replace(/ *[\d.]+ \w+(\+?)/, (_, plus) => `#${plus}`.padStart(size.length)),
    )
    .replace(/(?<=(replicas|records,|about) )[\d.]+ \w*B/g, '#')
    .replace(/(?<=^__consumer_offsets +\d+ +(\d+ +)?) *≤[\d,]+/gm, (count) =>
      '≤#'.padStart(count.length),
    )
    .replace(/^(BROKER .*LAG) +PID/m, '$1  PID')
    .replace(
      /(?<=^ +\d {2}(?:running|stopped))( +[\d,]+)( +[\d,]+)( +[\d,]+)( +[\d,-]+) +[\d-]+/gm,
      (_, ...counts) =>
        `${counts
          .slice(0, 4)
          .map((text) => '#'.padStart(text.length))
          .join('')}    #`,
    )
}
