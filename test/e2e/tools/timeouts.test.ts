/**
 * Tools that would wait in vain end with a reason, and tools that wait leave their group when they
 * are stopped.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { end } from '../../support/processes.ts'
import { hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeAll(async () => {
  session = newSession()
  await session.sh('jackdaw topics --create --topic t --partitions 2')
  await session.sh('seq 1000 | jackdaw console-producer --topic t')
})
afterAll(() => session.end())

const members = (group: string) =>
  `jackdaw consumer-groups --describe --group ${group} --members --output json`

const memberCount = async (group: string): Promise<number> =>
  JSON.parse((await session.sh(members(group))).stdout)[0].memberCount

describe('a consumer that waits for records', () => {
  const consume = 'jackdaw console-consumer --topic t --from-beginning'

  test('ends when the reader of its output has exited', async () => {
    const { stdout, stderr } = await session.sh(`${consume} --group read | head -n 3`)
    expect(stdout.split('\n')).toHaveLength(4)
    expect(stderr).toContain('Unable to write to standard out, closing consumer.')
    expect(await memberCount('read')).toBe(0)
  })

  test.each(['SIGHUP', 'SIGTERM', 'SIGINT'] as const)(
    'leaves its group at %s, so that other members need not wait for its session timeout',
    async (signal) => {
      const group = signal.toLowerCase()
      const consumer = session.start(`exec ${consume} --group ${group}`)
      await consumer.outputs((output) => output.includes('\n1000\n'), 30_000)
      await end(consumer, signal)
      const { stderr } = await consumer.finished
      expect(stderr.toString()).toContain('Processed a total of 1000 messages')
      expect(await memberCount(group)).toBe(0)
    },
  )
})

describe.skipIf(!hasTerminals)('at a terminal', () => {
  const typed = (line: string) => session.sh(`script -qec '${line}' /dev/null`)

  test('delete-records names a partition that its topic does not have', async () => {
    const plan = { partitions: [{ topic: 't', partition: 9, offset: 3 }] }
    writeFileSync(join(session.folder, 'plan.json'), JSON.stringify(plan))
    const { stdout, code } = await typed('jackdaw delete-records --offset-json-file plan.json')
    expect(stdout).toContain('t has no partition 9, only 0 to 1')
    expect(code).toBe(1)
  })

  test('console-consumer names a partition that its topic does not have', async () => {
    const { stdout } = await typed('jackdaw console-consumer --topic t --partition 9')
    expect(stdout).toContain('console-consumer: t has no partition 9, only 0 to 1')
  })

  test('a tool that needs a paused broker prints how to resume it', async () => {
    await session.sh('jackdaw pause 1')
    const { stdout } = await typed('jackdaw topics --list')
    await session.sh('jackdaw resume 1')
    expect(stdout.trim()).toBe('jackdaw topics: broker 1 is paused: jackdaw resume 1')
  })
})
