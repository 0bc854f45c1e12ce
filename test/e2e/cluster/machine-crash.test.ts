/** The note that the last writes may be missing, after the machine has restarted under a broker. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { hasRestarted } from '../../../src/host/boot.ts'
import { formatChecked } from '../../../src/log/directories/checked-json.ts'
import { newSession } from '../session.ts'

const note =
  /^jackdaw: the machine has restarted and broker 1 didn't stop cleanly, so the last writes may be missing/m

test('only an unclean stop in an earlier boot gets the note, once, and it is no loss', async () => {
  const session = newSession()
  onTestFinished(() => session.end())
  const pretendRestart = () => {
    const path = join(session.home, 'history', '1.jsonl.boot')
    const { checksum: _, ...content } = JSON.parse(readFileSync(path, 'utf8'))
    writeFileSync(
      path,
      formatChecked({ ...content, boot: { id: 'other', startedAt: 1, seenAt: 2 } }),
    )
  }
  const run = async (line: string) => {
    const { code, stderr } = await session.sh(line)
    expect(code, `${line}\n${stderr}`).toBe(0)
    return stderr
  }
  const kill = 'jackdaw kill 1 --hard'
  expect(await run('jackdaw produce orders hello')).not.toMatch(note)
  expect(await run(`${kill} && jackdaw start`)).not.toMatch(note)

  await run('jackdaw stop')
  pretendRestart()
  expect(await run('jackdaw start')).not.toMatch(note)

  for (const start of ['jackdaw start', 'jackdaw topics list']) {
    await run(kill)
    pretendRestart()
    expect(await run(start)).toMatch(note)
    expect(await run(`jackdaw start && jackdaw status && ${kill} && jackdaw start`)).not.toMatch(
      note,
    )
  }
})

test.each([
  { ids: ['a', 'b'], startedAt: 0, is: true, why: 'the boot IDs differ' },
  { ids: ['a', 'a'], startedAt: 9000, is: false, why: 'only the clock was set forward' },
  {
    ids: ['', ''],
    startedAt: 9000,
    is: true,
    why: 'it has no IDs and booted after the last start',
  },
  { ids: ['', ''], startedAt: 900, is: false, why: 'it has no IDs and its boot time has drifted' },
])('whether the machine has restarted is $is if $why', ({ ids, startedAt, is }) => {
  const earlier = { id: ids[0]!, startedAt: 0, seenAt: 5000 }
  expect(hasRestarted(earlier, { id: ids[1]!, startedAt, seenAt: 20_000 })).toBe(is)
})
