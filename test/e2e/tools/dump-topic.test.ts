// @module-tag slow-file
/** `dump-log --topic` finds the right files by itself. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { dumpLogDeclaration } from '../../../src/cli/tools/dump-log/declaration.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

const findSegment = (partition: number) =>
  join(session.home, `data/1/orders-${partition}/${'0'.repeat(20)}.log`)

test("Kafka's options print what they print with --files, and the help's examples work", async () => {
  await succeed('jackdaw topics create orders -p 2 && seq 50 | jackdaw produce orders -p 1 -z gzip')
  for (const options of ['', '--print-data-log', '--max-bytes 9', '--output json']) {
    expect(await session.sh(`dump-log --topic orders --partition 1 ${options}`)).toEqual({
      code: 0,
      stdout: await succeed(`dump-log --files ${findSegment(1)} ${options}`),
      stderr: 'Reading orders-1 from the replica on broker 1.\n',
    })
  }
  for (const { command } of dumpLogDeclaration.examples)
    expect(await succeed(command)).toContain('.log')
  await succeed('jackdaw stop')
  expect(await succeed('dump-log --topic orders --index-sanity-check')).toMatch(
    /orders-1\/\d+\.index/,
  )
})

test('in a stopped cluster and in its copy, a replica that fell behind is passed over', async () => {
  await succeed(`jackdaw start --brokers 3 &&
    jackdaw topics create orders again --replica-assignment 1:2 &&
    jackdaw produce orders early && jackdaw produce again old && jackdaw stop 1 &&
    jackdaw produce orders late && jackdaw topics delete again &&
    jackdaw topics create again --replica-assignment 3 && jackdaw produce again new &&
    jackdaw stop && cp -R home copy`)
  for (const home of ['home', 'copy']) {
    const dump = `dump-log --home ${home} --print-data-log --topic`
    expect(await succeed(`${dump} orders`)).toMatch(new RegExp(`${home}/data/2/.*early.*late`, 's'))
    expect((await succeed(`${dump} again`)).match(/payload: .*/g)).toEqual(['payload: new'])
  }
  expect((await session.status()).brokers.map(({ state }) => state)).toEqual(
    Array(3).fill('stopped'),
  )

  const stale = await session.sh('rm -r home/data/2/orders-0 && dump-log --topic orders')
  expect(stale.stderr).toContain('broker 1, which may lack records')
  const lost = await session.sh('rm -r home/data/1/orders-0 && dump-log --topic orders')
  expect(lost).toMatchObject({ code: 1, stderr: expect.stringContaining('the files of orders-0') })
})

test('the table folds a long segment, but never a damaged batch', async () => {
  await succeed('seq 100 129 | console-producer --topic orders --sync && jackdaw stop')
  const table = async () =>
    (await succeed('dump-log --topic orders --output table')).replace(/ +/g, ' ')
  expect(await table()).toMatch(/\n … 20 batches 5-24 20 none .*30 records in 30 batches/s)

  const bytes = readFileSync(findSegment(0))
  bytes[bytes.length / 2 - 2]! ^= 1
  writeFileSync(findSegment(0), bytes.subarray(0, -3))
  const damaged = await table()
  expect(damaged).toMatch(/\n 14 damaged none .*that aren't a whole batch/s)
  expect(damaged).toMatch(/at least 28 records in 29 batches.*\nThe checksum is wrong in 1 batch\./)
})

test('healthy segments raise no alarm, and gaps get one note', async () => {
  await succeed(`jackdaw topics create clicks -p 1 --config segment.bytes=1048576 &&
    printf '%0400000d\\n' 1 2 3 4 5 | console-producer --topic clicks`)
  const reading = 'Reading clicks-0 from the replica on broker 1.\n'
  const dump = 'dump-log --topic clicks --deep-iteration'
  expect((await session.sh(dump)).stderr).toBe(reading)
  const second = await succeed('ls home/data/1/clicks-0/*2.log')
  expect((await session.sh(`dump-log --deep-iteration --files ${second}`)).stderr).toContain(
    '-1 is followed by 2',
  )

  const leaveGap =
    'jackdaw checkpoint && jackdaw produce clicks a && jackdaw revert && jackdaw produce clicks b'
  await succeed(`${leaveGap} && ${leaveGap}`)
  const note =
    /^Reading .*\nThe offsets have 2 gaps, the first before offset \d+ of clicks-0\..*\n$/
  expect((await session.sh(dump)).stderr).toMatch(note)
  const json = await session.sh(`${dump} --output json`)
  expect(json.stderr).toMatch(note)
  expect(json.stdout).not.toContain('"fault"')
})

test('an offset that goes back is still a fault', async () => {
  await succeed('seq 3 | console-producer --topic orders --sync && jackdaw stop')
  const bytes = readFileSync(findSegment(0))
  // The checksum doesn't cover a batch's base offset.
  bytes.writeBigInt64BE(0n, (bytes.length / 3) * 2)
  writeFileSync(findSegment(0), bytes)
  const { stderr } = await session.sh('dump-log --topic orders --deep-iteration')
  expect(stderr).toMatch(/Non-consecutive offsets in .*\n {2}1 is followed by 0\n$/)
})

test('the closing lines say what is deleted, and what was not read', async () => {
  await succeed('seq 30 | jackdaw produce orders')
  const table = (options = '') => succeed(`dump-log --topic orders --output table ${options}`)
  expect(await table('--max-bytes 100000')).toMatch(/30 records in .*\n$/)
  expect(await table('--max-bytes 20')).toContain('--max-bytes cut the read short in 1 segment')

  const partitions = [{ topic: 'orders', partition: 0, offset: 12 }]
  writeFileSync(join(session.folder, 'some.json'), JSON.stringify({ version: 1, partitions }))
  await succeed('delete-records --offset-json-file some.json')
  expect(await table()).toMatch(/30 records in .*\nThat includes 12 deleted records/)
  const { stderr } = await session.sh('dump-log --topic orders --print-data-log')
  expect(stderr).toContain('Its records before offset 12 are deleted.')

  await succeed('jackdaw pause 1')
  const paused = await session.sh('dump-log --topic orders --output table')
  expect(paused.stdout).toContain('30 records in')
  expect(paused.stderr).toContain("broker 1 didn't say where its logs start")
  await succeed('jackdaw resume 1 && jackdaw stop')
  expect(await table()).toContain('That includes 12 deleted records')
})

test('a topic may have more segments than the process may open', async () => {
  await succeed(
    "jackdaw topics create wide -p 100 && seq 2000 | sed 's/.*/k&:&/' | jackdaw produce wide -K:",
  )
  for (const options of ['--output table', '--output plain']) {
    expect(await succeed(`ulimit -n 64; dump-log --topic wide ${options}`)).toContain('wide-99')
  }
})

test('a running broker is read where an override has put its logs, as in a container', async () => {
  await succeed(`jackdaw start --override log.dirs=$PWD/a,$PWD/b --override metadata.log.dir=$PWD/m &&
    jackdaw topics create orders -p 2 && jackdaw produce orders x -p 0 && jackdaw produce orders y -p 1`)
  const dumped = await succeed('dump-log --topic orders --print-data-log')
  expect(dumped.match(/payload: .*/g)).toEqual(['payload: x', 'payload: y'])
})

test('a wrong name, partition or combination is an error that says so', async () => {
  const expectError = async (options: string, text: string) =>
    expect(await session.sh(`dump-log ${options}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(text),
    })
  await expectError('--topic orders', 'there is no local cluster')
  await succeed('jackdaw topics create orders')
  await expectError('--topic ordrs', 'did you mean orders?')
  await expectError('--topic orders --partition 1', 'orders has no partition 1')
  await expectError('--topic orders --files a.log', "can't be used with")
})

test.skipIf(!hasTerminals)("a record's control characters reach a terminal as text", async () => {
  await succeed("printf 'a\\033[31mb\\n' | jackdaw produce orders")
  const { text } = await atTerminal(session, 'dump-log --topic orders --print-data-log')
  expect(text).toMatch(/payload: a\S+\[31mb/)
})
