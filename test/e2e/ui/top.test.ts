/** `jackdaw top` on a pseudo-terminal. test/cli/top compares the screens themselves. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type FullScreenRun, runFullScreen } from '../../support/full-screen.ts'
import { hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

const usualModes = ['7', '25']

describe.skipIf(!hasTerminals)('jackdaw top (needs `script` of util-linux)', () => {
  let session: Session
  beforeAll(async () => {
    session = newSession()
    await session.sh('jackdaw topics --create --topic orders --partitions 3')
    await session.sh(`seq 2000 | sed 's/.*/{"order":&}/' | jackdaw console-producer --topic orders`)
  })
  afterAll(() => session.end())

  const begin = () => runFullScreen(session, 'exec jackdaw top')
  const expectRestored = ({ screen }: FullScreenRun) =>
    expect([...screen.modes].sort()).toEqual([...usualModes].sort())

  test('a user finds a record, and sees one that is written meanwhile', async () => {
    const top = begin()
    await top.until(/orders +2,000/)
    top.type('\r')
    await top.until('live')
    await session.sh(`echo '{"order":"new"}' | jackdaw console-producer --topic orders`)
    await top.until('{"order":"new"}')
    top.type('/{"order":17}\r')
    await top.until('1 found, all records searched')
    top.type('\r')
    await top.until('JSON, 12 B')
    top.type('\u0003')
    expect((await top.finished).code).toBe(0)
    expectRestored(top)
    expect(top.screen.text.trim()).toBe('')
  })

  test('a user finds a record by a field of its schema, whose name cannot move the cursor', async () => {
    const title = 'Click\u001b[2J'
    const schema = { title, type: 'object', properties: { id: { type: 'integer' } } }
    writeFileSync(join(session.folder, 'click.json'), JSON.stringify(schema))
    const lines = [1, 2, 3].map((id) => `{"value":{"id":900719925474099${id}}}`)
    writeFileSync(join(session.folder, 'clicks.jsonl'), lines.join('\n'))
    await session.sh('jackdaw produce clicks --schema click.json < clicks.jsonl')
    const top = begin()
    await top.until('clicks')
    top.type('/clicks\r\r')
    await top.until('live')
    await top.until('Click\\u001b[2J v1 {"id":9007199254740993}')
    top.type('/$.id=9007199254740992\r')
    await top.until('1 found, all records searched')
    top.type('\r')
    await top.until(/Value +Click\\u001b\[2J v1, 2\d B\s+{"id": 9007199254740992}/)
    top.type('\u0003')
    expect((await top.finished).code).toBe(0)
  })

  test("a copy of librdkafka's key stays in its partition", async () => {
    await session.sh(`jackdaw topics create hashed -p 12 &&
      jackdaw produce hashed old -k u4 --command-property partitioner=consistent_random`)
    const top = begin()
    await top.until(/^hashed/m)
    top.type('/hashed\r\r')
    await top.until(/u4 +old/)
    top.type('\r')
    await top.until(/Value/)
    top.type('w')
    await top.until('Produce a record to hashed')
    await top.until(/Partition +5/)
    await top.until(/The original is in partition 5, but the partitioner would choose 6/)
    top.type('\r')
    await top.until('Produced to partition 5,')
    top.type('\u0003')
    await top.finished
    await session.sh('jackdaw topics delete hashed')
  })

  test('the form that produces a record names the schema, and refuses a recreated topic', async () => {
    writeFileSync(join(session.folder, 'k.avsc'), '"string"')
    await session.sh('jackdaw produce typed v -k ann --key-schema k.avsc')
    const top = begin()
    await top.until(/^typed/m)
    top.type('/typed\r')
    top.type('w')
    await top.until('Produce a record to typed')
    top.type('bob')
    await top.until('The registry has the subject typed-key')
    await session.sh('jackdaw topics delete typed && jackdaw topics create typed')
    top.type('\r')
    await top.until('deleted and recreated')
    top.type('\u0003')
    await top.finished
    expect((await session.sh('get-offsets --topic typed')).stdout).toBe('typed:0:0\n')
    await session.sh('jackdaw topics delete typed')
  })

  test('a user creates a topic, writes a record, and lets a group read it again', async () => {
    const top = begin()
    await top.until('healthy')
    top.type('c')
    await top.until('Create a topic')
    top.type('parcels\t2\r')
    await top.until('Created topic parcels.')
    await top.until(/^parcels/m)
    top.type('G\r')
    await top.until('The topic is empty.')
    top.type('w')
    await top.until('Produce a record to parcels')
    top.type('anna\tfragile\tfrom=Prague\r')
    await top.until('Produced to partition')
    await top.until(/anna +fragile/)
    // A member that leaves would renew the preview, which then refuses the confirmation.
    const reset = 'jackdaw groups reset movers --topic parcels --to-latest --execute'
    expect(await session.sh(reset)).toMatchObject({ code: 0 })
    top.type('2')
    await top.until('movers')
    top.type('\rr')
    await top.until('replays 1 record')
    top.type('\r')
    await top.until('Reset movers: it will replay')
    await top.until('has no active members.')
    top.type('y')
    await top.until('Group movers has no active members')
    await top.until('jackdaw why movers --timeline')
    top.type('1/parcels\r\r')
    await top.until(/anna +fragile/)
    top.type('\rr')
    await top.until(/Read by +movers hasn't reached it yet: it is next/)
    top.type('\u0003')
    expect((await top.finished).code).toBe(0)
  })

  test('the screen follows the size of the window', async () => {
    const top = begin()
    await top.until('healthy')
    await top.resize(50, 10)
    await top.until((text) => text.split('\n')[9]!.endsWith('q quit'))
    await top.resize(120, 30)
    await top.until((text) => text.split('\n')[29]!.endsWith('q quit'))
    top.type('q')
    expect((await top.finished).code).toBe(0)
  })

  test('Ctrl-Z restores the terminal until the program continues', async () => {
    const top = begin()
    await top.until('healthy')
    top.type('\u001a')
    await top.until(() => !top.screen.modes.has('1049'))
    expectRestored(top)
    await session.sh(`kill -CONT ${top.pid}`)
    await top.until('healthy')
    top.type('q')
    expect((await top.finished).code).toBe(0)
  })

  test('a signal ends the program and restores the terminal', async () => {
    const top = begin()
    await top.until('healthy')
    await session.sh(`kill -TERM $(pgrep -P ${top.pid})`)
    expect((await top.finished).code).toBe(143)
    expectRestored(top)
  })

  test('without a terminal it prints tables and ends', async () => {
    const { stdout, code } = await session.sh('jackdaw top')
    expect(stdout).toMatch(/^BROKER +STATE/)
    expect(stdout).toMatch(/^orders +2,001/m)
    expect(stdout).toMatch(/\nhealthy\n$/)
    expect(code).toBe(0)
  })
})
