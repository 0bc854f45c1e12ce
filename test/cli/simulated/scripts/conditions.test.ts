/** Times and amounts in the conditions of `find` and `redrive`. `conditions.txt` covers `consume`. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Script } from './script.ts'

async function produce(topic: string, values: object[]): Promise<void> {
  const lines = values.map((value) => `${JSON.stringify(value)}\n`)
  writeFileSync(join(script.folder, 'input'), lines.join(''))
  expect(await script.sh(`jackdaw produce ${topic} < input`)).toMatchObject({ code: 0 })
}

const script: Script = new Script(async () => {
  await script.sh('jackdaw topics create times amounts dead early large sums naive days -p 1')
  await produce('times', [{ at: '2020-01-04T10:30:00+02:00' }, { at: '2020-01-04T05:30:00-05:00' }])
  await produce('amounts', [
    { n: '1500', type: 'sale' },
    { n: '12,000', type: 'refund' },
    { n: '1,250.75', type: 'sale' },
    { n: '900', type: 'sale' },
  ])
})

const find = (line: string) => script.sh(`jackdaw find ${line} --oldest`)
const listOffsets = (stdout: string) => stdout.match(/(?<="offset":)\d+/g)?.join()

test.each([
  ["times '$.at>2020-01-04T09:00:00Z'", '1'],
  ["times '$.at=2020-01-04T08:30Z'", '0'],
  ["times '$.at=1578133800'", '1'],
  ["amounts --where '$.n>1000' --where '$.type=sale'", '0,2'],
  ["amounts sale --where '$.n>1000'", '0,2'],
])('find %s prints the offsets %s', async (line, offsets) => {
  const { code, stdout } = await find(line)
  expect([code, listOffsets(stdout)]).toEqual([0, offsets])
})

test('find fails for an amount with two answers, and its condition works', async () => {
  const { code, stderr } = await find("amounts '$.n>1000'")
  expect([code, stderr]).toEqual([2, expect.stringContaining('"12,000" at offset 1')])
  const results = stderr.match(/(?<=^ {2})\$.+/gm)!.map((text) => find(`amounts '${text}'`))
  expect((await Promise.all(results)).map(({ stdout }) => listOffsets(stdout))).toEqual(['0,2'])
})

test('find explains an empty result despite an amount that it never had to read', async () => {
  expect(await find("amounts --key nobody --where '$.n>1000'")).toMatchObject({ code: 1 })
})

test.each([
  ['find times', 2],
  ['consume times -e', 1],
  ['redrive times --send-to early --execute', 1],
])("%s fails for a time that it can't read, and selects nothing", async (command, expected) => {
  const { code, stdout, stderr } = await script.sh(`jackdaw ${command} --where '$.at>last week'`)
  expect([code, stderr]).toEqual([expected, expect.stringContaining("can't be read as one")])
  expect(stdout).not.toMatch(/2020-|Sent [1-9]/)
})

test("find goes on after values that it can't compare, fails, and its advice works", async () => {
  const sums = ['1.234,56', '1.200.000', '1.500,00 €', 'n/a', 2000]
  await produce(
    'sums',
    sums.map((sum) => ({ sum })),
  )
  const { code, stdout, stderr } = await find("sums '$.sum>1000'")
  expect([code, listOffsets(stdout)]).toEqual([2, '0,4'])
  expect(stderr.match(/^jackdaw find: .*/gm)).toEqual([
    expect.stringContaining('$.sum is "1.200.000" at offset 1 of partition 0 of sums'),
    expect.stringContaining("the search is incomplete, because 2 records couldn't be compared"),
  ])
  const again = await find(`sums '${/^ {2}(.+)/m.exec(stderr)![1]}'`)
  expect([again.code, listOffsets(again.stdout)]).toEqual([0, '4'])
})

test.each(['find times', 'consume times -e'])(
  '%s reads a time without a zone as --from does',
  async (command) => {
    const line = `TZ=Asia/Kolkata jackdaw ${command} --where '$.at>=2020-01-04 14:10'`
    expect(listOffsets((await script.sh(line)).stdout)).toBe('1')
  },
)

test.each(['find naive', 'consume naive -e', 'redrive naive --send-to early'])(
  '%s says once that it has read a field as local time',
  async (command) => {
    await produce('naive', [{ at: '2020-01-04T08:50:00' }, { at: '2020-01-04T09:50:00' }])
    const line = `TZ=Asia/Kolkata jackdaw ${command} --where '$.at<1h' --where '$.at<2h'`
    const { code, stderr } = await script.sh(line)
    expect([code, stderr.match(/was read as local time/g)?.length]).toEqual([0, 1])
  },
)

test('find names the range for a day, although its midnight matches', async () => {
  await produce('days', [{ at: '2020-01-04T00:00:00' }, { at: '2020-01-04T09:50:00' }])
  const { stdout, stderr } = await find("days '$.at=2020-01-04'")
  expect(listOffsets(stdout)).toBe('0')
  const advised = /the whole day is ('.+')/.exec(stderr)![1]
  expect(listOffsets((await find(`days ${advised}`)).stdout)).toBe('0,1')
})

test('redrive compares times as times', async () => {
  await script.sh(
    "jackdaw redrive times --send-to early --where '$.at<2020-01-04T09:00Z' --execute",
  )
  const { stdout } = await script.sh('jackdaw consume early -e -q --output plain')
  expect(stdout).toBe('{"at":"2020-01-04T10:30:00+02:00"}\n')
})

test('redrive stops at an amount with two answers, and says what it has sent', async () => {
  await produce('dead', [...Array(1200).fill({ n: '1500' }), { n: '12,000' }, { n: '1500' }])
  const { code, stdout, stderr } = await script.sh(
    "jackdaw redrive dead --send-to large --where '$.n>1000' --execute",
  )
  expect([code, stderr]).toEqual([1, expect.stringContaining('"12,000" at offset 1200')])
  const sent = Number((await script.sh('jackdaw consume large -e -q | wc -l')).stdout)
  expect(sent).toBeGreaterThan(0)
  expect(sent).toBeLessThanOrEqual(1200)
  expect(stdout).toContain(`Sent ${sent.toLocaleString('en-US')} `)
  const advised = /both ways, use this condition:\n +(.+)\n/.exec(stderr)?.[1]
  const again = await script.sh(
    `jackdaw redrive dead --send-to large --where '${advised}' --execute`,
  )
  expect(again.code, again.stderr).toBe(0)
  expect(Number((await script.sh('jackdaw consume large -e -q | wc -l')).stdout)).toBe(1201)
})
