/** What a script can rely on in `consume`: deadlines, format strings and each key's state. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Producer } from '../../../src/client/producer.ts'
import { runsAll } from '../../support/level.ts'
import { freePorts } from '../../support/ports.ts'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let address: string

async function produce(topic: string, records: object[]): Promise<void> {
  const lines = records.map((record) => `${JSON.stringify(record)}\n`)
  writeFileSync(join(session.folder, topic), lines.join(''))
  const produced = await session.sh(`jackdaw produce ${topic} --input jsonl < ${topic}`)
  expect(produced).toMatchObject({ code: 0 })
}

beforeAll(async () => {
  session = newSession()
  await session.sh('jackdaw start --no-registry --override log.cleaner.backoff.ms=100')
  address = (await session.status()).brokers[0]!.address!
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

afterAll(() => session.end())

const slowPattern = String.raw`'^(\w+\s?)+$'`

describe.concurrent('a read', () => {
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
    expect(await session.sh(`jackdaw consume events -q -f %o ${options}`)).toEqual({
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
      const said = await session.sh(`jackdaw ${command} --where '${condition}'`)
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
    const said = await session.sh(`jackdaw consume events -e ${options}`)
    expect(said).toEqual({ code: 1, stdout: '', stderr: expect.stringMatching(stderr) })
  })
})

test("braces that aren't rpk's modifiers are text, as in kcat", async () => {
  const said = await session.sh("jackdaw consume events -e -q -n 1 -f '%k{%o} %%o{hex} %p{x}'")
  expect(said).toEqual({ code: 0, stdout: 'a{0} %o{hex} 0{x}', stderr: '' })
})

test('a decimal in --where names the strings that spell it differently', async () => {
  await produce(
    'costs',
    ['12.50', '12.5', '3'].map((price) => ({ value: { price }, partition: 0 })),
  )
  const read = (condition: string) =>
    session.sh(`jackdaw consume costs -e -f %o --where '${condition}'`)
  const some = await read('$.price==12.5')
  expect(some).toMatchObject({ stdout: '1', stderr: expect.stringContaining('the string "12.50"') })
  const both = await read(/use '(.*)'/.exec(some.stderr)![1]!)
  expect(both).toMatchObject({ stdout: '01', stderr: expect.not.stringContaining('string') })
  expect((await read('$.price=3.0')).stderr).toContain('the string "3"')
  expect((await read('$.price="12.5"')).stderr).not.toContain('string')
  const found = await session.sh("jackdaw find costs --where '$.price==12.5'")
  expect(found.stderr).toContain('the string "12.50"')
})

test('a range that a slow pattern holds up fails at the deadline', async () => {
  const said = await session.sh(`jackdaw consume prose -e --timeout 3s --grep ${slowPattern}`)
  expect(said).toMatchObject({ code: 1, stderr: expect.stringContaining('timed out after 3s') })
})

test.each([
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const)('%s ends a slow pattern, whose record is not committed', async (signal, code) => {
  // The first record fills the output buffer, so it's written before the second is tested.
  await produce(signal, [{ value: 'a'.repeat(200_000) }, { value: `${'a'.repeat(80)},` }])
  const reading = session.start(
    `exec jackdaw consume ${signal} -e --group ${signal} -f %s --grep ${slowPattern}`,
  )
  await reading.outputs((output) => output.includes('aaaa'), 60_000)
  reading.child.kill(signal)
  expect((await reading.finished).code).toBe(code)
  const rest = await session.sh(`jackdaw consume ${signal} -e --group ${signal} -f %o`)
  expect(rest.stdout).toBe('1')
})

test.skipIf(which('kcat') === null)('--format prints the same bytes as kcat', async () => {
  const bytes = fc.option(
    fc
      .uint8Array({ maxLength: 40 })
      .map((part) => ({ base64: Buffer.from(part).toString('base64') })),
    { freq: 4 },
  )
  const header = fc.record({ key: fc.constantFrom('a', '', 'é,=', 'x\0y'), value: bytes })
  const records = fc.sample(
    fc.record({ key: bytes, value: bytes, headers: fc.array(header, { maxLength: 3 }) }),
    { seed: 1, numRuns: 200 },
  )
  await produce('bytes', [...records, { value: 'v'.repeat(100_000) }])
  const formats = [
    [...'sSRkKThtpo%'].map((letter) => `%${letter}`).join('|'),
    String.raw`é\t\r\n\x41|\x123|\101|\0101|\q\\%o{}\%k`,
    '%s%h%T'.repeat(20),
  ]
  for (const format of formats) {
    const { stdout } = await session.sh(
      `jackdaw consume bytes -e -q -f '${format}' > ours && ` +
        `kcat -b ${address} -C -t bytes -e -q -f '${format}' > theirs && cmp ours theirs && wc -c < ours`,
    )
    expect(Number(stdout), `${format}: ${stdout}`).toBeGreaterThan(1000)
  }
})

test("--format takes rpk's %v, and writes a zero byte", async () => {
  const { stdout } = await session.sh(String.raw`jackdaw consume prose -e -n 1 -f '%v\0.'`)
  expect(stdout).toBe('short words\0.')
})

const write = fc.record({
  // Invalid UTF-8 makes two keys look the same as text.
  key: fc.option(fc.constantFrom('', 'a', 'b', 'c', '\xfe', '\xff', 'long'.repeat(100)), {
    freq: 9,
  }),
  partition: fc.nat(2),
  isTombstone: fc.nat(3).map((number) => number === 0),
})
const transactions = fc.array(
  fc.record({ writes: fc.array(write, { minLength: 1, maxLength: 12 }), commits: fc.boolean() }),
  { minLength: 8, maxLength: 16 },
)

test.each(
  fc
    .sample(transactions, { seed: 1, numRuns: runsAll ? 30 : 4 })
    .map((all, seed) => ({ all, seed })),
)(
  '--latest-per-key prints what a map of the committed writes holds (seed $seed)',
  async ({ all, seed }) => {
    const name = `state${seed}`
    const isCompacted = seed % 2 === 1
    const configs = '-c cleanup.policy=compact -c segment.ms=1 -c min.cleanable.dirty.ratio=0'
    await session.sh(`jackdaw topics create ${name} -p 3 ${isCompacted ? configs : ''}`)
    const cluster = new Cluster({ bootstrap: parseBootstrap(address) })
    const producer = new Producer(cluster, { transactionalId: name })
    await producer.initTransactions()
    const topic = await producer.topic(name)
    const model = [0, 1, 2].map(() => new Map<string, string>())
    let count = 0
    let committedCount = 0
    for (const { writes, commits } of all) {
      for (const { key, partition, isTombstone } of writes) {
        if (key === null && isCompacted) continue
        const value = `v${count++}`
        const keyBytes = key === null ? null : Buffer.from(key, 'latin1')
        topic.append(Date.now(), keyBytes, isTombstone ? null : Buffer.from(value), [], partition)
        if (commits) committedCount++
        if (!commits || key === null) continue
        model[partition]!.delete(key)
        if (!isTombstone) model[partition]!.set(key, value)
      }
      await producer.flush()
      await producer.endTransaction({ committed: commits })
    }
    cluster.close()
    const read = (options: string) => `jackdaw consume ${name} -q -f '%p %s\\n' ${options}`
    await session.until(`jackdaw transactions list`, (stdout) => !/Prepare|Ongoing/.test(stdout))
    if (isCompacted) {
      await session.until(read('-e'), (stdout) => stdout.split('\n').length - 1 < committedCount)
    }

    const { stdout, code } = await session.sh(read('--latest-per-key'))
    expect(code).toBe(0)
    const lines = stdout.split('\n')
    for (const [partition, state] of model.entries()) {
      const expected = [...state.values()].map((value) => `${partition} ${value}`)
      expect(lines.filter((line) => line.startsWith(`${partition} `))).toEqual(expected)
    }
  },
)

test('--latest-per-key warns about records without a key, and a key in two partitions', async () => {
  await session.sh('jackdaw topics create split -p 2')
  await produce('split', [
    { key: 'a', value: '1', partition: 0 },
    { key: 'a', value: '2', partition: 1 },
    { value: '3', partition: 1 },
  ])
  const { stdout, stderr } = await session.sh('jackdaw consume split --latest-per-key -q -f %s')
  expect([...stdout].sort()).toEqual(['1', '2'])
  expect(stderr).toMatch(/left out 1 record without a key\n.*"a" is in partitions 0 and 1 of split/)
  const both = await session.sh('jackdaw consume events split -p 0 --latest-per-key -q -f %k')
  expect({ ...both, stdout: [...both.stdout].sort() }).toEqual({
    code: 0,
    stdout: ['a', 'a', 'b'],
    stderr: '',
  })
})

test('--latest-per-key counts the keys in several partitions, and names a printed one', async () => {
  await session.sh('jackdaw topics create moved -p 3')
  const write = (keys: string, partition: number, value: string | null) =>
    [...keys].map((key) => ({ key, value, partition }))
  await produce('moved', [
    ...write('abcd', 0, 'v'),
    ...write('abc', 1, null),
    ...write('a', 2, null),
  ])
  for (const key of 'abc') {
    const { stdout, stderr } = await session.sh(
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
    session.sh(`jackdaw consume prices --latest-per-key -q -f %k ${options}`)
  expect(await read('--to 3h')).toEqual({
    code: 0,
    stdout: 'jam',
    stderr: expect.stringContaining('--to left out 2 keys that changed later'),
  })
  expect((await read('--to 3h --key tea')).stderr).toContain('left out 1 key that')
  expect(await read('--to 3h --key jam')).toEqual({ code: 0, stdout: 'jam', stderr: '' })
  expect((await read('--to 1m')).stderr).toBe('')
})

test('--timeout-ms also limits the wait for a first broker', async () => {
  const [port] = await freePorts(1)
  const line = `jackdaw consume events --timeout-ms 2000 -b 127.0.0.1:${port}`
  expect(await session.sh(line)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no broker could be reached within 5 s'),
  })
})

test('--latest-per-key refuses --tail, which would hide keys', async () => {
  const refused = await session.sh('jackdaw consume events --latest-per-key --tail 1')
  expect(refused).toMatchObject({ stdout: '', stderr: expect.stringContaining('with --tail') })
})

test('a read that an open transaction holds back says so, and only suggests what works', async () => {
  await produce('held', [{ key: 'a', value: '1' }])
  const cluster = new Cluster({ bootstrap: parseBootstrap(address) })
  const producer = new Producer(cluster, { transactionalId: 'held' })
  await producer.initTransactions()
  const topic = await producer.topic('held')
  topic.append(Date.now(), null, Buffer.from('2'), [], 0)
  await producer.flush()
  const timed = await session.sh('jackdaw consume held --from-beginning --timeout 5s')
  const latest = await session.sh('jackdaw consume held --latest-per-key')
  await producer.endTransaction({ committed: false })
  cluster.close()
  expect(timed.stderr).toMatch(/open transaction.*read_uncommitted/)
  expect(latest.stderr).toMatch(/open transaction.*aren't included\n/)
})

test('--timeout-ms only says that no records arrived if none did', async () => {
  const read = (options: string) =>
    session.sh(`jackdaw consume events ${options} --timeout-ms 5000`)
  const [some, none] = await Promise.all([read('--from-beginning'), read('')])
  expect(some.stderr).toContain('No more records arrived')
  expect(none.stderr).toContain('No records arrived')
})

test('a deadline before the read begins names a partition without a leader', async () => {
  const own = newSession()
  onTestFinished(() => own.end())
  await own.sh('jackdaw start --brokers 3 --no-registry')
  await own.sh('topics --create --topic t --replica-assignment 1,3 && jackdaw stop 3')
  await own.until('topics --describe --topic t', (stdout) => stdout.includes('Leader: none'))
  expect(await own.sh('jackdaw consume t --to end --timeout 3s')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('partition 1 of t has no leader'),
  })
})
