/** What a script can rely on in `consume`, where that takes real time, signals, outages or kcat. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Producer } from '../../../src/client/producer.ts'
import { runsAll } from '../../support/level.ts'
import { freePorts } from '../../support/ports.ts'
import { which } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'
import { untilLeaderless } from '../waits.ts'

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

test('--timeout-ms also limits the wait for a first broker', async () => {
  const [port] = await freePorts(1)
  const line = `jackdaw consume events --timeout-ms 2000 -b 127.0.0.1:${port}`
  expect(await session.sh(line)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no broker could be reached within 5 s'),
  })
})

test('a deadline before the read begins names a partition without a leader', async () => {
  const own = newSession()
  onTestFinished(() => own.end())
  await own.sh('jackdaw start --brokers 3 --no-registry')
  await own.sh('topics --create --topic t --replica-assignment 1,3 && jackdaw stop 3')
  await untilLeaderless(own, 't')
  expect(await own.sh('jackdaw consume t --to end --timeout 3s')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('partition 1 of t has no leader'),
  })
})
