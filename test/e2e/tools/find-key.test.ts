import { expect, onTestFinished, test } from 'vitest'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession } from '../session.ts'

test.runIf(hasTerminals)(
  'find says whose hash chose the partition that it has searched',
  async () => {
    const session = newSession()
    onTestFinished(() => session.end())
    await session.sh('jackdaw topics create t -p 12 && jackdaw produce t new -k u4')
    const { text } = await atTerminal(session, 'jackdaw find t --key u4', [], { columns: 80 })
    expect(text).toContain('Found 1 of 1 record in partition 6, where Java puts this key.')
  },
)
