// @module-tag slow-file
/** The note that the last writes may be missing, after the machine has restarted under a broker. */

import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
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

  // Each of these leaves a log directory without the mark of the clean stop.
  const taken = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void taken.close())
  await once(taken, 'listening')
  const { port } = taken.address() as AddressInfo
  for (const [before, options] of [
    [`! jackdaw start --override listeners=PLAINTEXT://127.0.0.1:${port}`, ''],
    ['true', '--override "log.dirs=$JACKDAW_HOME/data/1,$PWD/second"'],
    ['rm -r "$JACKDAW_HOME/data"', ''],
  ]) {
    await run(`jackdaw stop && ${before}`)
    pretendRestart()
    expect.soft(await run(`jackdaw start ${options}`), `${before} ${options}`).not.toMatch(note)
  }
})

test('a cluster works where a sandbox denies the facts about the machine', async () => {
  const session = newSession()
  onTestFinished(() => session.end())
  const sandbox = join(session.folder, 'sandbox.cjs')
  writeFileSync(
    sandbox,
    `for (const name of ['uptime', 'hostname', 'networkInterfaces', 'userInfo', 'homedir'])
      require('node:os')[name] = () => { throw new Error(name + ' returned EPERM') }`,
  )
  session.env.NODE_OPTIONS = `--require ${sandbox}`
  const { code, stdout, stderr } = await session.sh(
    'jackdaw produce orders hello && jackdaw kill 1 --hard && jackdaw start --secure && jackdaw why',
  )
  expect(code, stdout + stderr).toBe(0)
  expect(stdout + stderr).not.toMatch(/EPERM|has restarted/)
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
  { ids: ['', ''], startedAt: null, is: false, why: 'it has neither IDs nor an uptime' },
])('whether the machine has restarted is $is if $why', ({ ids, startedAt, is }) => {
  const earlier = { id: ids[0]!, startedAt: 0, seenAt: 5000 }
  expect(hasRestarted(earlier, { id: ids[1]!, startedAt, seenAt: 20_000 })).toBe(is)
})
