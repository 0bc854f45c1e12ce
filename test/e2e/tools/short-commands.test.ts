/** The main job with the short commands, typed the way a kcat or rpk user would guess. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeAll(() => {
  session = newSession()
})
afterAll(() => session.end())

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

test('a user creates a topic, writes, reads, checks the lag and cleans up', async () => {
  await succeed('jackdaw topics create orders -p 2 -c retention.ms=7d')
  expect(await succeed('topics --describe --topic orders')).toMatch(
    /PartitionCount: 2\t.*retention\.ms=604800000/,
  )
  await succeed('seq 10 | jackdaw produce -t orders --input plain')
  const read = await succeed('jackdaw consume orders -g billing --from-beginning -n 4 --json')
  expect(read.trim().split('\n')).toHaveLength(4)
  const withoutAges = (json: string) => json.replaceAll(/"timeLagMs":\d+/g, '')
  expect(withoutAges(await succeed('jackdaw groups describe billing --json'))).toBe(
    withoutAges(await succeed('consumer-groups --describe --group billing --output json')),
  )
  expect(await succeed('jackdaw groups list')).toContain('billing')
  await succeed('jackdaw groups reset billing --topic orders --to-latest --execute')
  await succeed('jackdaw groups reset billing --to-earliest')
  await succeed('jackdaw lag billing --max-lag 0')
  await succeed('jackdaw groups reset billing --to-earliest --execute')
  expect((await session.sh('jackdaw lag billing --max-lag 9')).code).toBe(1)
  await succeed('jackdaw groups delete billing')
  expect(await succeed('consumer-groups --list')).toBe('')

  expect((await session.sh('jackdaw delete-records --topic orders')).code).toBe(1)
  expect(await succeed('get-offsets --topic orders --time earliest')).toBe(
    'orders:0:0\norders:1:0\n',
  )
  await succeed('jackdaw delete-records --topic orders --yes')
  expect(await succeed('get-offsets --topic orders --time earliest')).toBe(
    await succeed('get-offsets --topic orders'),
  )
})

test('export --json prints a file that apply accepts, and user list has JSON too', async () => {
  await succeed('jackdaw topics create kept -p 2 -c retention.bytes=9007199254740993')
  const text = await succeed('jackdaw export --all --json | tee all.json')
  expect(JSON.parse(text).topics.kept.partitions).toBe(2)
  expect(await succeed('jackdaw apply all.json --dry-run')).toBe('nothing to change for all.json\n')
  await succeed('jackdaw user add ann')
  expect(JSON.parse(await succeed('jackdaw user list --output json'))).toMatchObject([
    { user: 'ann' },
  ])
})

test('the short form of create takes several names, and creates all or none', async () => {
  expect(await succeed('jackdaw topics create one two -p 2')).toBe(
    'Created topic one.\nCreated topic two.\n',
  )
  expect((await session.sh('jackdaw topics create three two')).code).toBe(1)
  expect(await succeed('jackdaw topics create three two --if-not-exists')).toBe(
    'Created topic three.\n',
  )
})

test('the short form of delete takes a name, not a pattern', async () => {
  await succeed(
    'jackdaw topics create a.b && jackdaw topics create a-b && jackdaw topics delete a.b',
  )
  expect((await session.sh('jackdaw topics delete a.b')).code).toBe(1)
  expect(await succeed('jackdaw topics list')).toContain('a-b\n')
})

test.each([
  ['jackdaw topics create', 'jackdaw topics: the topic name is missing'],
  ['jackdaw topics create t -r 3', '"jackdaw broker add"'],
  ['jackdaw topics alter t -c retention.ms', '"retention.ms" is not name=value'],
  ['jackdaw kafka-topics create t', 'Command must include exactly one action'],
  [
    'JACKDAW_COMMAND=kafka-topics.sh jackdaw topics create t',
    'Command must include exactly one action',
  ],
  ['jackdaw topics --create --topic t --config retention.ms=7d', 'Not a number of type LONG'],
])('%s fails with: %s', async (line, message) => {
  const { code, stderr } = await session.sh(line)
  expect([code, stderr]).toEqual([1, expect.stringContaining(message)])
})
