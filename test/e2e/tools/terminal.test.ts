/**
 * Plays the sessions in test/transcripts/terminal: the output at a terminal, each with a new
 * cluster.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { projectRoot } from '../../support/project.ts'
import { hasTerminals, playSession } from '../../support/terminal.ts'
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
