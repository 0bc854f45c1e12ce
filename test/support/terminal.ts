/**
 * Recorded terminal sessions: what a person types, and what the screen then shows.
 *
 *   $ topics --delete --topic 'app.*'
 *   "app.*" matches 2 topics: app-log, app.log
 *   Delete them? [y/N]
 *   < y
 *   [1]
 *
 * Blank lines are ignored. `<` is followed by the keys typed at the prompt above it; ^C and ^D
 * stand for these keys. The last line is the exit code, if it is not 0. `#` begins a comment.
 * Placeholders such as `<any>` are those of `compare-output.ts`.
 */
import { stripVTControlCharacters } from 'node:util'
import type { Session } from '../e2e/session.ts'
import { compareOutput } from './compare-output.ts'
import { which } from './project.ts'

export const hasTerminals = process.platform === 'linux' && which('script') !== null

interface Step {
  readonly command: string
  /** The lines on the screen, including prompts and the typed text. */
  readonly lines: string[]
  readonly typed: { readonly prompt: string; readonly keys: string }[]
  code: number
}

export function readSession(text: string): Step[] {
  const steps: Step[] = []
  for (const line of text.split('\n')) {
    if (line === '' || line.startsWith('#')) continue
    const step = steps.at(-1)
    if (line.startsWith('$ ')) {
      steps.push({ command: line.slice(2), lines: [], typed: [], code: 0 })
    } else if (step === undefined) throw new Error(`no command before: ${line}`)
    else if (line.startsWith('< ')) {
      const prompt = step.lines.pop() ?? ''
      const keys = line.slice(2)
      const isLine = !keys.startsWith('^')
      step.typed.push({ prompt, keys: isLine ? `${keys}\r` : controlKey(keys[1]!) })
      const blank = prompt.endsWith('>') ? '' : ' '
      step.lines.push(prompt + blank + (isLine || keys === '^C' ? keys : ''))
    } else if (/^\[\d+\]$/.test(line)) step.code = Number(line.slice(1, -1))
    else step.lines.push(line)
  }
  return steps
}

const controlKey = (letter: string) => String.fromCharCode(letter.charCodeAt(0) - 64)

/** Too wide for a sentence to wrap, which would depend on the lengths of paths and ports. */
const sessionColumns = 300

/** What differs from the recorded session; empty if nothing does. */
export async function playSession(session: Session, text: string): Promise<string[]> {
  const differences: string[] = []
  for (const { command, lines, typed, code } of readSession(text)) {
    const screen = await atTerminal(session, command, typed, { columns: sessionColumns })
    const shown = screen.text.replaceAll(/^\n/gm, '')
    const difference = compareOutput(lines, shown, new Map())
    if (difference !== null) differences.push(`$ ${command}\n${difference}`)
    if (screen.code !== code)
      differences.push(`$ ${command}\n  exit code ${screen.code}, not ${code}`)
  }
  return differences
}

const patienceMs = 30_000

/** Runs a line with a terminal as its stdin, stdout and stderr. The load doesn't affect the spinner. */
export async function atTerminal(
  session: Session,
  command: string,
  typed: Step['typed'] = [],
  { columns = 100, spinner = 'never' }: { columns?: number; spinner?: 'always' | 'never' } = {},
): Promise<{ text: string; raw: string; code: number }> {
  const quoted = `stty cols ${columns}; ${command}`.replaceAll("'", "'\\''")
  const running = session.start(
    `JACKDAW_SPINNER=${spinner} exec script -qefc '${quoted}' /dev/null`,
    {
      keepStdinOpen: true,
      timeoutMs: patienceMs,
    },
  )
  let seen = 0
  for (const { prompt, keys } of typed) {
    await running.outputs(() => onScreen(running.stdout()).indexOf(prompt, seen) >= 0, patienceMs)
    seen = onScreen(running.stdout()).indexOf(prompt, seen) + prompt.length
    running.child.stdin!.write(keys)
  }
  const { stdout, code } = await running.finished
  return { text: onScreen(stdout), raw: stdout.toString(), code }
}

/** What is left on the screen, with its colours: spinners and progress clear their line. */
export const withoutProgress = (raw: string): string =>
  raw.replaceAll('\r\n', '\n').replaceAll(/[^\n]*\x1b\[0?K/g, '')

export const onScreen = (stdout: Buffer): string =>
  stripVTControlCharacters(withoutProgress(stdout.toString()))
