/** What `jackdaw produce` writes for each kind of input, judged by the bytes in the topic. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { partitionForKey } from '../../../../src/base/murmur2.ts'
import { listTopics } from '../../../../src/client/admin/topics.ts'
import { messageOf } from '../../../../src/inspect/messages/scan.ts'
import { searchMatches } from '../../../../src/inspect/messages/search.ts'
import { Script } from './script.ts'

let topicCount = 0
const script: Script = new Script(async () => {
  await script.sh('topics --create --topic orders --partitions 2')
})

/** Each record as `partition|key|value|headers`, with one character per byte. */
async function readTopic(topic: string): Promise<string[]> {
  const records: string[] = []
  const show = (part: Uint8Array | null) =>
    part === null ? '∅' : Buffer.from(part).toString('latin1')
  await searchMatches(
    script.cluster,
    { topic, from: 'oldest' },
    {
      onMatches(matches) {
        for (const { partition, key, value, headers } of matches.map((match) =>
          messageOf(topic, match),
        )) {
          const pairs = headers.map((header) => `${header.key}=${show(header.value)}`)
          records.push([partition, show(key), show(value), pairs.join()].join('|'))
        }
      },
    },
  )
  return records
}

/** `line` has T for a new topic, and may read the file `in`. */
async function produce(line: string, input: string) {
  const topic = `topic-${++topicCount}`
  writeFileSync(join(script.folder, 'in'), input, 'latin1')
  return { topic, ...(await script.sh(line.replace(/\bT\b/g, topic))) }
}

const piped = 'cat in | jackdaw produce T'
const order = '{\n  "id": 1\n}\n'
const values = (...texts: string[]) => texts.map((text) => `0|∅|${text}|`)

test.each<[string, string, string, string[]]>([
  ['lines of text', piped, 'hello\r\n[INFO] up\n{x', values('hello', '[INFO] up', '{x')],
  ['a log that starts with a bracket', piped, '[12:00] up\n', values('[12:00] up')],
  [
    'own JSON',
    piped,
    '{"id": 1, "value": 2}\n\n{"id": 2}\n',
    values('{"id": 1, "value": 2}', '{"id": 2}'),
  ],
  ['own JSON as jq prints it', piped, order + order, values(order.trim(), order.trim())],
  ['an array of own JSON', piped, `[{"id": 0},\n${order}]`, values('{"id": 0}', '{"id":1}')],
  ['an array of scalars', piped, '["a", 9007199254740993]\n', values('a', '9007199254740993')],
  ['lines of arrays', piped, '[1,2]\n[3]\n', values('[1,2]', '[3]')],
  [
    'records after a byte-order mark',
    piped,
    '\xef\xbb\xbf{"key":"a","value":1}\n{"value":null}',
    ['0|a|1|', '0|∅|∅|'],
  ],
  ['records for more partitions', piped, '{"partition":2,"value":"a"}', ['2|∅|a|']],
  [
    'records without their partitions',
    `${piped} -p -1`,
    '{"partition":2,"value":"a"}',
    values('a'),
  ],
  [
    'the exact text of embedded JSON',
    piped,
    '{"key":[1],"value":{},"keyText":" [1]","valueText":"{\\n}"}',
    ['0| [1]|{\n}|'],
  ],
  ['a file with a key', 'jackdaw produce T --key k -H a=1 < in', order, [`0|k|${order}|a=1`]],
  ['a binary file', 'jackdaw produce T --file in', '\xff\xfe\0\n', values('\xff\xfe\0\n')],
  ['a pipe as one record', `${piped} --input file`, 'a\nb\n', values('a\nb\n')],
  ['piped lines with a key', `${piped} -k k`, 'a\nb\n', ['0|k|a|', '0|k|b|']],
  ["kcat's separator", `${piped} -K: -p0`, 'a:1:2\nb\n', ['0|a|1:2|', '0|∅|b|']],
  ["kcat's nulls", `${piped} -K: -Z`, 'a:\n:1\n', ['0|a|∅|', '0|∅|1|']],
  [
    'records with one more header',
    `${piped} -H replayed=1`,
    '{"value":1}\n{"headers":{"a":"b"},"value":2}\n{"headers":[{"key":"a"}],"value":9007199254740993}',
    ['0|∅|1|replayed=1', '0|∅|2|a=b,replayed=1', '0|∅|9007199254740993|a=∅,replayed=1'],
  ],
  ["Kafka's reader", `${piped} --reader-property parse.key=true`, 'a\t1\n', ['0|a|1|']],
])('produce takes %s', async (_, line, input, expected) => {
  const { topic, code, stderr } = await produce(line, input)
  expect(code, stderr).toBe(0)
  expect(await readTopic(topic)).toEqual(expected)
})

test.each([
  ['a misspelt field', piped, '{"key":"a","vlaue":1}\n', /"vlaue".*--input/s],
  ['a record with an extra field', piped, '{"key":"a","value":1,"x":2}\n', /"x".*--input/s],
  ['a record after text', piped, 'a\n{"key":"a","value":1}\n', /Line 2.*--input/s],
  ['text after a record', piped, '{"value":1}\nhello\n', /Line 2.*--input/s],
  ['own JSON after a record', piped, '[{"value":1},{"id":1}]', /"id".*--input/s],
  ['a truncated record', piped, '{"key":"a","value":', /--input/],
  ['binary data', piped, '\x89PNG\n', /--input file/],
  ['a key for whole records', `${piped} --key k`, '{"value":1}\n', /--key.*--input/s],
  ['a partition that a new topic lacks', 'jackdaw produce T -p 3 a', '', /--partitions 4/],
  ['a line that is too large', piped, `a\n${'x'.repeat(1_100_000)}`, /record 2 is too large/],
  ['a file that is too large', 'jackdaw produce T --file in', 'x'.repeat(1_100_000), /too large/],
  [
    'a record that is too large for the broker',
    `${piped} --command-property max.request.size=2000000`,
    'x'.repeat(1_100_000),
    /--config max.message.bytes=/,
  ],
  ['an array after a comment', piped, '// orders\n[\n  {"id": 1}\n]\n', /Line 2.*--input plain/],
  [
    'a timestamp in microseconds',
    piped,
    '{"timestamp":1798364000000000,"value":1}',
    /future.*--input values/s,
  ],
  ['UTF-16 without a byte-order mark', piped, 'a\0\r\0\n\0', /--input-encoding/],
  ['an array in Latin-1', piped, '["K\xf6ln"]', /--input-encoding/],
  ['half a surrogate pair in an array', piped, '["a","\\ud800"]', /Element 2.*surrogate/],
  [
    'a record after a value in an array',
    piped,
    '["a",{"key":"k"}]',
    /whole record.*--input values/,
  ],
  [
    '--input jsonl with an argument',
    `jackdaw produce T --input jsonl '{"key":"k"}'`,
    '',
    /standard input/,
  ],
  [
    '--input plain with lines in an argument',
    'jackdaw produce T --input plain "$(cat in)"',
    'a\nb',
    /standard input/,
  ],
  [
    'a record that was decoded with a schema',
    piped,
    '{"key":"a","keySchema":{"guid":"g"}}',
    /--schema latest/,
  ],
  ['a decoded record', piped, '{"value":"7","valueFormat":"long"}', /decoded as "long"/],
  ['own JSON that has only record fields', piped, '{"timestamp":5,"topic":"a"}', 'empty record'],
  ['a timestamp in seconds', piped, '{"timestamp":1798364000,"value":21.5}', '--input values'],
  [
    'a later object without a value',
    piped,
    '{"value":1}\n{"key":"a"}',
    'line 2 is read as a whole record and has no "value"',
  ],
  [
    'an object without a value at the end of a long input',
    piped,
    `${'{"value":1}\n'.repeat(3000)}{"key":"a"}`,
    'line 3001 is read as a whole record and has no "value"',
  ],
  [
    'a timestamp in seconds at the end of a long input',
    piped,
    `${'{"value":"\\n"}\n'.repeat(3000)}{"value":1,"timestamp":1798364000}`,
    'line 3001 is read as a whole record and has the timestamp',
  ],
  ['own JSON with a topic and an offset', piped, '{"topic":"news","offset":20}', 'empty record'],
  [
    'a timestamp in seconds beside a position',
    piped,
    '{"partition":0,"offset":3,"timestamp":1798364000,"value":1}',
    'has the timestamp 1798364000',
  ],
  ['own JSON with a topic and a value', piped, '{"topic":"news","value":1}', '"topic"'],
  [
    'a record that retention deletes',
    piped,
    '{"value":0}\n{"value":1,"timestamp":1700000000000}',
    'retention.ms=-1',
  ],
])('produce rejects %s and creates no topic', async (_, line, input, message) => {
  const { topic, code, stderr } = await produce(line, input)
  expect([code, stderr]).toEqual([1, expect.stringMatching(message)])
  expect((await listTopics(script.cluster)).map(({ name }) => name)).not.toContain(topic)
})

test.each([
  [
    'an offset that is no position',
    piped,
    '{"topic":"a","offset":0.5,"key":"k","value":1}',
    '--input values',
  ],
  ['a field that is not stored', piped, '{"topic":"news","key":"k","value":1}', '"topic"'],
  ['a separator that no line has', `${piped} -K,`, 'a;1\nb;2\n', "did you mean -K';'?"],
  ['blank lines among keyed ones', `${piped} -K,`, 'a,1\n\n\n', 'blank lines'],
])('produce warns of %s', async (_, line, input, warning) => {
  expect(await produce(line, input)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(warning),
  })
})

const consumed = (key: string, partition: number) =>
  `${JSON.stringify({ topic: 'old', partition, offset: 0, key, value: 'v' })}\n`
const onSix = (line: string) => `jackdaw topics create T -p 6 && ${line}`
const keys = ['ann', 'bob', 'user-2']

test.each([
  ['an explicit tombstone', piped, '{"key":"a","value":null}'],
  ['some lines without the separator', `${piped} -K,`, 'title\na,1\n'],
  [
    "Java's layout",
    piped,
    keys.map((key) => consumed(key, partitionForKey(Buffer.from(key), 6))).join(''),
  ],
  [
    "librdkafka's layout in an empty topic",
    piped,
    keys.map((key) => consumed(key, crc32(key) % 6)).join(''),
  ],
  ['repartitioned records', `${piped} -p -1`, consumed('ann', 0)],
])('produce has no warning for %s', async (_, line, input) => {
  expect(await produce(onSix(line), input)).toMatchObject({ code: 0, stderr: '' })
})

test('produce warns if a replay puts a key into a second partition', async () => {
  const replay = onSix(`jackdaw produce T --key ann old && ${piped}`)
  const { stderr } = await produce(replay, consumed('ann', 2).repeat(10_001) + consumed('ann', 0))
  expect(stderr).toMatch(/"ann" into partition 0, but it belongs in partition 2.*--partition -1/s)
})

test.each([
  // A batch with one value of 130 bytes has exactly 200 bytes.
  [
    'max.message.bytes=200',
    piped,
    `a\n${'x'.repeat(131)}\nb\n`,
    /record 2 .* 201 bytes/,
    'x'.repeat(130),
  ],
  [
    'max.message.bytes=300',
    `${piped} -z gzip`,
    `a\n${Array.from({ length: 100 }, (_, i) => crc32(`${i}`)).join('')}\nb\n`,
    /record 2 is too large/,
    'x'.repeat(5000),
  ],
  ['cleanup.policy=compact', `${piped} -K:`, 'a:1\nb\nc:3\n', /record 2 has no key/, 'a:1'],
])('produce writes nothing if a record violates %s', async (config, line, input, error, fits) => {
  const { topic, code, stderr } = await produce(
    `jackdaw topics create T -c ${config} && ${line}`,
    input,
  )
  expect([code, stderr]).toEqual([1, expect.stringMatching(error)])
  expect(await readTopic(topic)).toEqual([])
  expect(await produce(line.replace('T', topic), fits)).toMatchObject({ code: 0, stderr: '' })
})

test('produce writes nothing to a topic with too few partitions', async () => {
  const input = '{"partition":0,"value":1}\n{"partition":2,"value":1}\n'
  const { stderr } = await produce('jackdaw produce orders < in', input)
  expect(stderr).toContain('orders has only 2 partitions. Nothing was sent.')
  expect(await readTopic('orders')).toEqual([])
})

test('produce names the partitions that exist before it offers to add one', async () => {
  const { stderr } = await produce('jackdaw produce orders --partition 2 < in', 'a\n')
  expect(stderr).toMatch(/orders only has partitions 0 to 1\..*numbered from 0.*--partitions 3/s)
})
