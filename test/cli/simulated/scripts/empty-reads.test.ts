/** What `consume` and `find` say about records that they don't print, and whether that helps. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Producer } from '../../../../src/client/producer.ts'
import { Script } from './script.ts'

let startMs: number

async function produce(topic: string, records: object[]): Promise<void> {
  const lines = records.map((record) => `${JSON.stringify(record)}\n`)
  writeFileSync(join(script.folder, 'input'), lines.join(''))
  const produced = await script.sh(`jackdaw produce ${topic} --input jsonl < input`)
  expect(produced).toMatchObject({ code: 0 })
}

const parseLines = (stdout: string) =>
  stdout
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line))

const findCommand = (stderr: string) => /^ {2}(jackdaw .*)$/m.exec(stderr)?.[1] ?? 'false'

const script: Script = new Script(async () => {
  startMs = Date.now() - 3 * 3_600_000
  await script.sh('jackdaw topics create shop -p 4 && jackdaw topics create none aborted -p 1')
  // Partition 3 stays empty, and alice's records are the oldest of their partitions.
  await produce(
    'shop',
    Array.from({ length: 9 }, (_, index) => ({
      key: index < 3 ? 'alice' : 'bob',
      value: { status: index < 3 ? 500 : 200, day: '2026-11-25', user: { name: "O'Brien" } },
      headers: { trace: `t${index}` },
      partition: index % 3,
      timestamp: startMs + index,
    })),
  )
  await produce('other', [{ value: 'x', timestamp: startMs + 4 }])
  const producer = new Producer(script.cluster, { transactionalId: 'p' })
  await producer.initTransactions()
  ;(await producer.topic('aborted')).append(Date.now(), null, Buffer.from('a'), [], 0)
  await producer.flush()
  await producer.endTransaction({ committed: false })
  await script.sh('jackdaw consume shop -e --group done')
})

test.each([
  [
    'consume shop --tail 1 --key alice',
    /at 3 records, and none matches --key alice\n.*--tail 1/,
    3,
  ],
  ['consume shop --tail 1 --grep 500', /none matches --grep 500/, 3],
  ['consume shop other --tail 1 --key alice', /looked at 4 records/, 3],
  ["consume --include 'sh.*' --from 1h", /--from 1h leaves out older records/, 9],
  ['consume shop --timeout-ms 1000', /without --from-beginning/, 9],
  ['consume shop -e --partition 3', /--partition 3 leaves out/, 9],
  ['consume shop -e --group done', /group done continues at its committed offsets/, 9],
  ['consume shop --to 1d --group early', /group early stops at the first record from --to 1d/, 9],
  ['consume shop --to 1d', /none matches --to 1d/, 9],
  ["consume shop -e --where '$.stauts==500'", /none has \$.stauts; did you mean \$.status\?/, 3],
  [`consume shop -e --where "$.name=O'Brien and key=bob"`, /did you mean \$.user.name\?/, 6],
  ['consume shop -e --where header.Trace=t1', /did you mean header.trace\?/, 1],
  ["consume shop -e --where '$.user.name>=202'", /\$.user.name is never a number/, 9],
  ["consume shop -e --where '$.zip'", /none has \$.zip; they have \$.status, \$.day/, 9],
  [
    "consume shop -e --key bob --where '$.day=x and y'",
    /none matches \$.day = the text "x and y"/,
    6,
  ],
  ["consume shop -e --key bob --where '$.status=404'", /none matches \$.status=404/, 6],
  ["consume shop -e --key bob --where '$.status=500'", /none matches all/, 6],
  ['consume shop -e --key bob --sample 0.0000000001%', /drew none of them/, 6],
  ['consume aborted -e', /read_committed leaves out/, 1],
  ["find shop '$.stauts==500'", /did you mean \$.status\?/, 3],
  ['find shop status=500', /no record contains the text "status=500"/, 3],
  ["find shop '.status == 500'", /some meet it as a condition/, 3],
  ["find shop '($.status=404 or $.status=403)'", /none matches \$.status=404\n.*403/, 5],
  ['find shop alice --from 1h', /shop has no records within --from 1h/, 3],
])('%s says why it prints nothing, and what does', async (line, reason, count) => {
  const { stdout, stderr, code } = await script.sh(`jackdaw ${line}`)
  expect({ stdout, code }).toEqual({ stdout: '', code: line.startsWith('find') ? 1 : 0 })
  expect(stderr).toMatch(reason)
  const suggested = await script.sh(findCommand(stderr))
  expect(suggested.code, stderr).toBe(0)
  expect(parseLines(suggested.stdout), stderr).toHaveLength(count)
})

test('a topic without records is named as the reason', async () => {
  const { stderr } = await script.sh('jackdaw consume none -e; jackdaw find none')
  expect(stderr).toBe(
    'jackdaw consume: none has no records\nProcessed a total of 0 messages\n' +
      'jackdaw find: none has no records\n',
  )
})

test("a script for Kafka's tool gets no explanation", async () => {
  const address = script.address
  const { stderr } = await script.sh(
    `console-consumer --bootstrap-server ${address} --topic shop --group done --from-beginning --timeout-ms 1500`,
  )
  expect(stderr).not.toContain('group done')
  expect(stderr).toContain('Processed a total of 0 messages')
})

test.each([
  'shop other -e',
  'shop,other -e',
  '-e shop other --group both',
  'shop other --from-beginning -n 10',
])('consume %s reads both topics', async (line) => {
  const topics = parseLines((await script.sh(`jackdaw consume ${line}`)).stdout)
  expect(topics.map(({ topic }) => topic).sort()).toEqual(['other', ...Array(9).fill('shop')])
})

test('a misspelled topic among several is refused', async () => {
  expect(await script.sh('jackdaw consume shop othre -e')).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining('did you mean other?'),
  })
})

test('--tail merges many fetches by time, and keeps the order of each partition', async () => {
  // Every seventh record is older than the one before it in its partition.
  const records = Array.from({ length: 3000 }, (_, index) => ({
    value: `${index} `.padEnd(500),
    partition: (index * index) % 5,
    timestamp: startMs + (index % 7 === 0 ? index - 50 : index),
  }))
  await script.sh('jackdaw topics create long -p 5')
  await produce('long', records)
  const queues = [0, 1, 4].map((at) =>
    records.filter(({ partition }) => partition === at).slice(-900),
  )
  const expected: string[] = []
  while (queues.some(({ length }) => length > 0)) {
    const heads = queues.filter(({ length }) => length > 0)
    expected.push(
      heads.reduce((a, b) => (b[0]!.timestamp < a[0]!.timestamp ? b : a)).shift()!.value,
    )
  }
  const line = 'jackdaw consume long --tail 900 --command-property max.partition.fetch.bytes=20000'
  const readValues = async (more: string) => {
    const { stdout, code } = await script.sh(`${line} ${more}`)
    expect(code).toBe(0)
    return parseLines(stdout).map(({ value }) => Number.parseInt(value, 10))
  }
  const numbers = expected.map((value) => Number.parseInt(value, 10))
  expect(await readValues('')).toEqual(numbers)
  expect(await readValues('-n 1000')).toEqual(numbers.slice(0, 1000))
})

test.each([
  ['a record of some length', 'a longer text'],
  ['a record with the size of a long', 'ab'],
])('a pipe gets the bytes of %s with a schema ID, and one hint', async (_, text) => {
  const topic = `pay${text.length}`
  const schema = '{"type":"record","name":"Pay","fields":[{"name":"s","type":"string"}]}'
  writeFileSync(join(script.folder, 'pay.avsc'), schema)
  await script.sh(
    `jackdaw produce ${topic} plain && yes '{"s":"${text}"}' | head -2 | jackdaw produce ${topic} --schema pay.avsc`,
  )
  for (const line of [
    `consume ${topic} -e`,
    `find ${topic}`,
    `consume ${topic} -e --output plain`,
  ]) {
    const { stdout, stderr } = await script.sh(`jackdaw ${line}`)
    expect(stdout).not.toContain('"s\\"')
    const hints = [...stderr.matchAll(/to decode them, (?:add|use) (.*)/g)]
    expect(hints, stderr).toHaveLength(1)
    const decoded = await script.sh(`jackdaw ${line.replace('--output plain', '')} ${hints[0]![1]}`)
    expect(parseLines(decoded.stdout).map(({ value }) => value)).toContain(`{"s":"${text}"}`)
    expect(decoded.stderr).not.toContain('schema ID')
  }
})

test('a long that begins like a schema ID gets no hint', async () => {
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(1_700_000_000_000n)
  await produce('longs', [{ value: { base64: bytes.toString('base64') } }])
  const { stderr } = await script.sh('jackdaw consume longs -e')
  expect(stderr).toBe('Processed a total of 1 messages\n')
})
