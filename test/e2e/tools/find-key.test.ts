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

test("find reads the partition that the connection's partitioner chooses", async () => {
  const session = newSession()
  onTestFinished(() => session.end())
  const { stdout, stderr } = await session.sh(`echo partitioner=consistent_random > kcat.properties
    jackdaw topics create t -p 12 > /dev/null
    jackdaw produce t java -k u4
    jackdaw produce t kcat -k u4 --command-config kcat.properties
    jackdaw find t --key u4 --command-config kcat.properties`)
  expect(JSON.parse(stdout)).toMatchObject({ partition: 5, value: 'kcat' })
  expect(stderr).toContain('only in partition 5')
})
