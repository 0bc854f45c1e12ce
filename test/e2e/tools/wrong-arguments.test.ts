// @module-tag slow-file
/**
 * Runs the verbs of `jackdaw` with senseless arguments and options. Each must exit, and print a
 * readable message.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { run } from '../../support/processes.ts'

const wrong = ['', 'x', '-1', '99999999999999999999', '§ "']

/** Command lines to which the test adds a wrong value. */
const lines: readonly (readonly string[])[] = [
  ...['start', 'stop', 'kill', 'pause', 'resume', 'logs', 'completion'].map((verb) => [verb]),
  ['doctor'],
  ['start', '--brokers'],
  ['start', '--override'],
  ['broker', '--config'],
  ['broker', '--override'],
  ['status', '--home'],
  ['consume', '--no-start'],
  ['produce', '--no-start'],
  ['nonsense'],
  ['complete'],
  ['status', '--json', '--watch', 'more'],
  ['broker', 'add'],
  ['broker', 'remove'],
]

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wrong-verbs-'))
})
afterEach(async () => {
  await verb(['stop'])
  rmSync(folder, { recursive: true, force: true })
})

test.each(lines.map((line) => ({ line, text: line.join(' ') })))(
  'jackdaw $text prints a readable message for a wrong value',
  { timeout: 120_000 },
  async ({ line }) => {
    for (const value of wrong) {
      const words = [...line, value]
      const { code, stdout, stderr, timedOut } = await verb(words)
      const text = `${stdout}${stderr}`
      const shown = `jackdaw ${JSON.stringify(words)}: ${text}`
      expect(timedOut, shown).toBe(false)
      // A command that succeeds may print nothing.
      if (code !== 0) expect(text.trim(), shown).not.toBe('')
      expect(text, shown).not.toMatch(/^\s+at .*:\d+:\d+\)?$/m)
      expect(text, shown).not.toMatch(
        /\bundefined\b|\[object |\b(?:Type|Range|Reference|Syntax)Error\b|\bNaN\b/,
      )
    }
  },
)

// The environment sets a home of the test's own, whatever --home says.
function verb(words: readonly string[]) {
  const env = {
    HOME: folder,
    XDG_DATA_HOME: join(folder, 'data'),
    XDG_STATE_HOME: join(folder, 'state'),
    JACKDAW_HOME: join(folder, 'jackdaw'),
  }
  return run(jackdawCommand('jackdaw', words, env)!, { timeoutMs: 60_000 })
}
