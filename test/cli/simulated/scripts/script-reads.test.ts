/** What a script can rely on in `consume`: deadlines, format strings and each key's state. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { Producer } from '../../../../src/client/producer.ts'
import { Script } from './script.ts'

async function produce(topic: string, records: object[]): Promise<void> {
  const lines = records.map((record) => `${JSON.stringify(record)}\n`)
  writeFileSync(join(script.folder, topic), lines.join(''))
  const produced = await script.sh(`jackdaw produce ${topic} --input jsonl < ${topic}`)
  expect(produced).toMatchObject({ code: 0 })
}

const script: Script = new Script(async () => {
  await produce('events', [
    { key: 'a', value: { level: 'error', msg: 'Timeout' } },
    { key: 'b', value: { level: 'info', msg: 'fine' } },
    { key: 'a', value: { level: 'debug', msg: 'healthcheck' } },
  ])
  await produce('prose', [
    { value: 'short words' },
    { value: 'The quick brown fox jumps over the lazy dog and keeps running far, away' },
  ])
})

describe('a read', () => {
  test.for([
    ['--from-beginning -n 1 --grep fine --timeout 1m', 0, '1', /^$/],
    ['-e --timeout 60000', 0, '012', /^$/],
    ['--from-beginning --timeout 5s', 0, '012', /^$/],
    ['-e -n 5 --timeout 1m', 1, '012', /reached the end with 3 of 5 records\n$/],
    [
      '-e -n 1 --grep paid --timeout 1m',
      1,
      '',
      /0 of 1 record, after looking at 3\n.*none matches/,
    ],
    ['-n 1 --timeout 3s', 1, '', /timed out after 3s/],
    ['-g never-seen -n 1 --timeout 8s', 1, '', /group never-seen is new to events/],
    ['--from 1d -n 5 --timeout 1m', 1, '012', /3 of 5 records.*, add --follow\n$/],
    ['-e -n 5', 0, '012', /^$/],
    ['-e --grep paid', 0, '', /^$/],
    ["-e --where '$.levl!=x'", 0, '012', /^$/],
    [
      '-e --group quiet --key b',
      0,
      '1',
      /^[^\n]*also commits the records that --key leaves out\n$/,
    ],
    ['--timeout soon', 1, '', /--timeout must be a duration/],
    ['--latest-per-key', 0, '12', /^$/],
    ["--latest-per-key --where '$.level=error'", 0, '', /^$/],
    ['--latest-per-key -n 1', 0, '1', /^$/],
    ['--latest-per-key --follow', 1, '', /--follow can't be used with --latest-per-key/],
    ['--latest-per-key --group g', 1, '', /can't be used with a group/],
    ['--latest-per-key --isolation-level read_uncommitted', 1, '', /only reads committed/],
  ] as const)('with -q %s exits with %i', async ([options, code, stdout, stderr]) => {
    expect(await script.sh(`jackdaw consume events -q -f %o ${options}`)).toEqual({
      code,
      stdout,
      stderr: expect.stringMatching(stderr),
    })
  })

  test.for([
    ['$.msg!~/health/', /3 records, and \$.msg!~\/health\/ rejected none of them; the slashes/],
    ['timestamp>86400', /rejected none of them; such a small number is in milliseconds/],
    ['$.levl!=debug', /none has \$.levl; did you mean \$.level\?/],
    ['$.level or $.levl=debug', /none has \$.levl/],
    ['$.level!=debug', /^(Processed.*\n)?$/],
    ['$.level~.', /^(Processed.*\n)?$/],
  ] as const)('says whether %s made no difference', async ([condition, stderr]) => {
    for (const command of ['consume events -e', 'find events']) {
      const said = await script.sh(`jackdaw ${command} --where '${condition}'`)
      expect(said).toMatchObject({ code: 0, stderr: expect.stringMatching(stderr) })
    }
  })

  test.for([
    ['-f wide', /needs a format string .* use --follow, .* use --output/],
    ["-f '%d'", /has no token %d/],
    ["-f '%v{hex}'", /doesn't support rpk's %v\{hex\}/],
    ["-f '%K{big32}%k'", /rpk's %K\{big32\}; numbers are printed in decimal/],
    ["-f '%o{hex8} %v'", /rpk's %o\{hex8\}/],
    ["-f '%t{base64}'", /rpk's %t\{base64\}/],
    ["-f '%v{json}'", /rpk's %v\{json\}/],
    ["-f '%h{%k=%v}'", /rpk's %h\{%k=%v\}; %h alone prints the headers/],
    ['-f %s --json', /can't be used with --json/],
  ] as const)('refuses %s', async ([options, stderr]) => {
    const said = await script.sh(`jackdaw consume events -e ${options}`)
    expect(said).toEqual({ code: 1, stdout: '', stderr: expect.stringMatching(stderr) })
  })
})

test("braces that aren't rpk's modifiers are text, as in kcat", async () => {
  const said = await script.sh("jackdaw consume events -e -q -n 1 -f '%k{%o} %%o{hex} %p{x}'")
  expect(said).toEqual({ code: 0, stdout: 'a{0} %o{hex} 0{x}', stderr: '' })
})

test('a decimal in --where names the strings that spell it differently', async () => {
  await produce(
    'costs',
    ['12.50', '12.5', '3'].map((price) => ({ value: { price }, partition: 0 })),
  )
  const read = (condition: string) =>
    script.sh(`jackdaw consume costs -e -f %o --where '${condition}'`)
  const some = await read('$.price==12.5')
  expect(some).toMatchObject({ stdout: '1', stderr: expect.stringContaining('the string "12.50"') })
  const both = await read(/use '(.*)'/.exec(some.stderr)![1]!)
  expect(both).toMatchObject({ stdout: '01', stderr: expect.not.stringContaining('string') })
  expect((await read('$.price=3.0')).stderr).toContain('the string "3"')
  expect((await read('$.price="12.5"')).stderr).not.toContain('string')
  const found = await script.sh("jackdaw find costs --where '$.price==12.5'")
  expect(found.stderr).toContain('the string "12.50"')
})

test("--format takes rpk's %v, and writes a zero byte", async () => {
  const { stdout } = await script.sh(String.raw`jackdaw consume prose -e -n 1 -f '%v\0.'`)
  expect(stdout).toBe('short words\0.')
})

test('--latest-per-key warns about records without a key, and a key in two partitions', async () => {
  await script.sh('jackdaw topics create split -p 2')
  await produce('split', [
    { key: 'a', value: '1', partition: 0 },
    { key: 'a', value: '2', partition: 1 },
    { value: '3', partition: 1 },
  ])
  const { stdout, stderr } = await script.sh('jackdaw consume split --latest-per-key -q -f %s')
  expect([...stdout].sort()).toEqual(['1', '2'])
  expect(stderr).toMatch(/left out 1 record without a key\n.*"a" is in partitions 0 and 1 of split/)
  const both = await script.sh('jackdaw consume events split -p 0 --latest-per-key -q -f %k')
  expect({ ...both, stdout: [...both.stdout].sort() }).toEqual({
    code: 0,
    stdout: ['a', 'a', 'b'],
    stderr: '',
  })
})

test('--latest-per-key counts the keys in several partitions, and names a printed one', async () => {
  await script.sh('jackdaw topics create moved -p 3')
  const write = (keys: string, partition: number, value: string | null) =>
    [...keys].map((key) => ({ key, value, partition }))
  await produce('moved', [
    ...write('abcd', 0, 'v'),
    ...write('abc', 1, null),
    ...write('a', 2, null),
  ])
  for (const key of 'abc') {
    const { stdout, stderr } = await script.sh(
      `jackdaw consume moved --latest-per-key --key ${key} -q -f %k`,
    )
    expect(stdout).toBe(key)
    expect(stderr).toContain(
      `3 keys are in more than one partition, such as "${key}" in partitions 0`,
    )
  }
})

test('--latest-per-key --to says how many keys changed later', async () => {
  const write = (key: string, value: string | null, hours: number) => {
    return { key, value, partition: 0, timestamp: Date.now() - hours * 3_600_000 }
  }
  const old = ['tea', 'jam', 'oil'].map((key) => write(key, 'old', 5))
  await produce('prices', [
    ...old,
    write('tea', '4', 2),
    write('tea', '5', 1),
    write('oil', null, 1),
  ])
  const read = (options: string) =>
    script.sh(`jackdaw consume prices --latest-per-key -q -f %k ${options}`)
  expect(await read('--to 3h')).toEqual({
    code: 0,
    stdout: 'jam',
    stderr: expect.stringContaining('--to left out 2 keys that changed later'),
  })
  expect((await read('--to 3h --key tea')).stderr).toContain('left out 1 key that')
  expect(await read('--to 3h --key jam')).toEqual({ code: 0, stdout: 'jam', stderr: '' })
  expect((await read('--to 1m')).stderr).toBe('')
})

test('--latest-per-key refuses --tail, which would hide keys', async () => {
  const refused = await script.sh('jackdaw consume events --latest-per-key --tail 1')
  expect(refused).toMatchObject({ stdout: '', stderr: expect.stringContaining('with --tail') })
})

test('a read that an open transaction holds back says so, and only suggests what works', async () => {
  await produce('held', [{ key: 'a', value: '1' }])
  const producer = new Producer(script.cluster, { transactionalId: 'held' })
  await producer.initTransactions()
  const topic = await producer.topic('held')
  topic.append(Date.now(), null, Buffer.from('2'), [], 0)
  await producer.flush()
  const timed = await script.sh('jackdaw consume held --from-beginning --timeout 5s')
  const latest = await script.sh('jackdaw consume held --latest-per-key')
  await producer.endTransaction({ committed: false })
  expect(timed.stderr).toMatch(/open transaction.*read_uncommitted/)
  expect(latest.stderr).toMatch(/open transaction.*aren't included\n/)
})

test('--timeout-ms only says that no records arrived if none did', async () => {
  const read = (options: string) => script.sh(`jackdaw consume events ${options} --timeout-ms 5000`)
  const [some, none] = await Promise.all([read('--from-beginning'), read('')])
  expect(some.stderr).toContain('No more records arrived')
  expect(none.stderr).toContain('No records arrived')
})
