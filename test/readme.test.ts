/** Runs the session in the README at a terminal. */
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readmeSession, sessionFile } from '../scripts/readme-session.ts'
import { newSession } from './e2e/session.ts'
import { projectRoot } from './support/project.ts'
import { atTerminal, hasTerminals } from './support/terminal.ts'

const readme = readFileSync(join(projectRoot, 'README.md'), 'utf8')

test('the session in the README gives the output that it shows', async (ctx) => {
  if (!hasTerminals) return ctx.skip('no script on the PATH (util-linux)')
  const session = newSession()
  try {
    cpSync(join(projectRoot, sessionFile), join(session.folder, sessionFile))
    for (const { command, output } of readmeSession(readme)) {
      const { code, text } = await atTerminal(session, command, [], { columns: 80 })
      expect({ command, code, output: normalize(text) }).toEqual({
        command,
        code: 0,
        output: normalize(output),
      })
    }
  } finally {
    await session.end()
  }
})

/** Hides what differs between runs: ports, the home, ages, line breaks and what was read first. */
const normalize = (output: string) =>
  output
    .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
    .replace(/\sin\s\/\S+$/m, ' in HOME')
    .replace(/ is \d[\w ]* behind/, ' is AGE behind')
    .replace(
      /^ +(\d) +(\d+|-) +(\d+) +(\d+) +(?:-|\d[\w ]*)$/gm,
      (row, partition, offset, end, lag) =>
        Number(end) - (Number(offset) || 0) === Number(lag) ? `${partition} ends at ${end}` : row,
    )
    .replace(/\s+/g, ' ')
