/** Which records `jackdaw consume` and `jackdaw find` print, and how they decode them. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { partitionForKey } from '../../../../src/base/murmur2.ts'
import { Script } from './script.ts'

const hourMs = 3_600_000
const bytes = (hex: string) => ({ base64: Buffer.from(hex, 'hex').toString('base64') })

const script: Script = new Script(async () => {
  const write = (name: string, text: string) => writeFileSync(join(script.folder, name), text)
  const topics = {
    // a, b and c are in partition 0, and the clock of d's producer is ahead.
    letters: [-3, -2, -1, 1].map((hours, i) => ({
      key: `k${i % 2}`,
      value: 'abcd'[i],
      partition: i < 3 ? 0 : 1,
      timestamp: Date.now() + hours * hourMs,
    })),
    // Another partitioner has placed this key.
    misplaced: [
      { key: 'ann', value: 'a', partition: 1 - partitionForKey(Buffer.from('ann'), 2) },
      { value: 'no key', partition: 1 },
    ],
    unordered: [
      { value: 'new', timestamp: Date.now() },
      { value: 'old', timestamp: Date.now() - 2 * hourMs },
    ],
    counts: [{ key: bytes('00000000000000c6'), value: bytes('0000000000000b74'), partition: 2 }],
    cities: [{ value: '{"city": "K\\u00f6ln", "path": "a\\/b"}' }, { value: 'K\\u00f6ln' }],
    avro: [{ value: bytes('0e0261') }, { value: bytes('00000000630e0261') }],
    proto: [{ value: bytes('0807') }],
  }
  write(
    'a.avsc',
    '{"type":"record","name":"A","fields":[{"name":"id","type":"long"},{"name":"s","type":"string"}]}',
  )
  write('p.proto', 'syntax = "proto3"; message A { string s = 1; } message B { int32 id = 1; }')
  for (const [topic, records] of Object.entries(topics)) {
    write(topic, JSON.stringify(records))
    expect((await script.sh(`jackdaw produce ${topic} < ${topic}`)).code).toBe(0)
  }
})

async function listValues(line: string): Promise<string> {
  const { stdout, stderr, code } = await script.sh(`jackdaw ${line}`)
  expect(code, stderr).toBe(0)
  const lines = stdout.split('\n').filter((text) => text !== '')
  return lines
    .map((text) => JSON.parse(text).value)
    .sort()
    .join(' ')
}

test.each([
  ['letters --to now', 'a b c d'],
  ['letters --from-beginning --to 90m', 'a b'],
  ['letters --from beginning --key k1', 'b d'],
  ['letters --from 150m --to end', 'b c d'],
  ['letters --partition 0 --offset 1 --to now', 'b c'],
  ['letters --partition 0,1 --offset earliest -n 4', 'a b c d'],
  ['letters -o -1 -e', 'c d'],
  ['letters -p0 --tail 1 --from 150m', 'c'],
  ['letters -p0 --tail 5 --from 150m', 'b c'],
  ['letters -p0 --tail 1 --to 90m', 'b'],
  ['letters -p0 --tail 2 --from beginning', 'b c'],
  ['unordered --tail 1 --to 90m', 'old'],
  ['letters -o end -e', ''],
  ['letters -p1 -o start:end', 'd'],
  ['--include let.* --tail 1', 'c d'],
  ['counts -e --value-deserializer org.apache.kafka.common.serialization.LongDeserializer', '2932'],
  ['counts -e --key-format long --key 198 --value-format hex', '0000000000000b74'],
  ['cities -e --grep Köln', '{"city": "K\\u00f6ln", "path": "a\\/b"}'],
  ['avro -e --schema a.avsc', '{"id":7,"s":"a"} {"id":7,"s":"a"}'],
  ['proto -e --schema p.proto --message B', '{"id":7}'],
])('consume %s prints "%s"', async (line, expected) => {
  expect(await listValues(`consume ${line}`)).toBe(expected)
})

test.each([
  ['counts --key 198 --key-format long --value-format long', '2932'],
  ['misplaced --key ann', 'a'],
  ['unordered old --to 90m', 'old'],
  ['cities köln', '{"city": "K\\u00f6ln", "path": "a\\/b"}'],
  ['cities a/b', '{"city": "K\\u00f6ln", "path": "a\\/b"}'],
  ['letters --from beginning --to end', 'a b c d'],
])('find %s prints "%s"', async (line, expected) => {
  expect(await listValues(`find ${line}`)).toBe(expected)
})

test('a group that stops at a time commits only what it has printed', async () => {
  expect(await listValues('consume letters --group g --to 150m')).toBe('a')
  expect(await listValues('consume letters --group g --to end')).toBe('b c d')
  expect(await listValues('consume letters --group g --to end')).toBe('')
})

test.each([
  ['letters -p 0 -o 9999 -e', /9999 is beyond the end of partition 0 .* starts at 0 and ends at 3/],
  ['counts -e --value-format int', /the value \(8 bytes\) isn't a valid int/],
  ['counts --value-deserializer lnog', /--value-deserializer must be string, long/],
  ['letters -o 1 --last 2', /-o and --last both say where to start/],
  ['counts -e --output plain --value-deserializer long', /^2932\n/],
  ['letters -p 1 -e --formatter-property print.key=true', /^k1\td\n/],
  ['cities -e --output pretty', /"city": "Köln"/],
])('consume %s says %s', async (line, expected) => {
  const { stdout, stderr } = await script.sh(`jackdaw consume ${line}`)
  expect(stdout + stderr).toMatch(expected)
})
