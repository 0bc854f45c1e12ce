/**
 * Plays the sessions in test/transcripts/terminal: the output at a terminal, each with a new
 * cluster.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { projectRoot } from '../../support/project.ts'
import { atTerminal, hasTerminals, playSession } from '../../support/terminal.ts'
import { newSession } from '../session.ts'

const folder = join(projectRoot, 'test', 'transcripts', 'terminal')

test.skipIf(!hasTerminals).each(readdirSync(folder))(
  'a terminal shows the recorded session %s (needs `script` of util-linux)',
  { timeout: 120_000 },
  async (name) => {
    const session = newSession()
    try {
      const differences = await playSession(session, readFileSync(join(folder, name), 'utf8'))
      // As the message, the differences also appear in the summary of a run.
      expect(differences, differences.join('\n')).toEqual([])
    } finally {
      await session.end()
    }
  },
)

test.skipIf(!hasTerminals)("a group's name can't control the terminal", async () => {
  const session = newSession()
  onTestFinished(() => session.end())
  const name = `"$(printf 'a\\033[31mb\\033]0;c\\007\\rd')"`
  await session.sh(`jackdaw produce orders one &&
    consumer-groups --reset-offsets --group ${name} --topic orders --to-earliest --execute`)
  for (const line of [
    'jackdaw lag',
    `jackdaw lag ${name}`,
    'consumer-groups --list',
    'consumer-groups --describe --all-groups --output plain',
    'groups --list',
  ]) {
    const { raw } = await atTerminal(session, `NO_COLOR= TERM=xterm ${line}`)
    expect(raw, line).toContain('a\\u001b[31mb\\u001b]0;c\\u0007\\rd')
    expect(raw, line).not.toContain('a\x1b[31mb')
    // What remains are the command's own colours.
    expect(raw.replaceAll(/\x1b\[\d\d?m|\r\n/g, ''), line).not.toMatch(/[\x00-\x1f]/)
    if (line === 'jackdaw lag') expect(raw).toContain('\x1b[1m')
  }
})

test.skipIf(!hasTerminals)('a spinner leaves nothing on the screen', async () => {
  const session = newSession()
  onTestFinished(() => session.end())
  await session.sh('jackdaw topics create orders')
  const shown = await atTerminal(session, 'jackdaw topics list', [], { spinner: 'always' })
  const hidden = await atTerminal(session, 'jackdaw topics list', [], { spinner: 'never' })
  expect(shown.raw).toContain('waiting for the cluster')
  expect(hidden.raw).not.toContain('waiting for the cluster')
  expect(shown.text).toMatch(/^TOPIC/)
  expect(shown.text).not.toContain('waiting for the cluster')
})
