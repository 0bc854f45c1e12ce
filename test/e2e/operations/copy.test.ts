/** `jackdaw copy` copies a part of a topic from one cluster to another. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Jackdaw, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { connect } from '../../support/one-broker.ts'
import { end } from '../../support/processes.ts'
import { TransactionalProducer } from '../../support/transactional-producer.ts'
import { newSession, type Session } from '../session.ts'

let remote: Jackdaw
/** The other cluster's address. */
let from = ''
let session: Session
beforeAll(async () => {
  remote = await startJackdaw()
  session = newSession()
  await session.sh(`jackdaw start && jackdaw clusters add staging ${remote.bootstrap}`)
  from = `--bootstrap-server ${remote.bootstrap}`
})
afterAll(async () => {
  await session?.end()
  await remote?.stop()
})

const timeout = 120_000

/** All records of a topic, in the order of their partitions, without their offsets. */
async function recordsOf(topic: string, at = ''): Promise<string[]> {
  const line = `jackdaw consume ${topic} --to now ${at} | jq -c '[.partition,.timestamp,.key,.value,.headers]'`
  return (await session.sh(line)).stdout
    .split('\n')
    .filter((each) => each !== '')
    .sort()
}

test('copy creates the topic with the same settings, and keeps keys, headers, timestamps and partitions', {
  timeout,
}, async () => {
  const { sh } = session
  await sh(
    `topics ${from} --create --topic orders --partitions 3 --config cleanup.policy=compact,delete --config retention.ms=-1`,
  )
  const lines = [
    `{"key":"a","value":{"id":9007199254740993},"headers":{"t":"1"},"partition":0,"timestamp":1764056400000}`,
    `{"key":{"base64":"/w=="},"value":{"base64":"/wA="},"partition":2,"timestamp":1764056400001}`,
    `{"key":"a","value":null,"headers":[{"key":"h","value":null},{"key":"h","value":""}],"partition":2}`,
  ]
  const writing = session.start(`jackdaw produce orders ${from}`, { stdin: lines.join('\n') })
  expect((await writing.finished).code).toBe(0)

  const { code, stdout, stderr } = await sh('jackdaw copy orders --from-cluster staging')
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  expect(stdout).toMatch(
    /^orders of staging: up to 3 records in 2 of 3 partitions, about .+, since 2025-11-/,
  )
  expect(stdout).toContain('Created the local topic orders with ')
  expect(stdout).toMatch(/^Copied 3 records, .+ in [\d.]+ s\.$/m)
  expect(await recordsOf('orders')).toEqual(await recordsOf('orders', from))
  const described = JSON.parse((await sh('topics --describe --topic orders --output json')).stdout)
  expect(described[0]).toMatchObject({
    partitionCount: 3,
    configs: { 'cleanup.policy': 'compact,delete', 'retention.ms': '-1' },
  })
})

test('--last takes a number of records, or a time', { timeout }, async () => {
  const { sh } = session
  await sh(`topics ${from} --create --topic slice --config retention.ms=-1`)
  const hourAgo = Date.now() - 3_600_000
  const lines = Array.from({ length: 20 }, (_, i) =>
    JSON.stringify({ value: String(i), timestamp: i < 15 ? hourAgo + i : Date.now() + i }),
  )
  const writing = session.start(`jackdaw produce slice ${from}`, { stdin: lines.join('\n') })
  await writing.finished
  await sh('jackdaw copy slice --from-cluster staging --last 3 --as three')
  await sh('jackdaw copy slice --from-cluster staging --last 10m --as recent')
  await sh('jackdaw copy slice --from-cluster staging --from 2h --to 30m --as old')
  expect(await recordsOf('three')).toHaveLength(3)
  expect(await recordsOf('recent')).toHaveLength(5)
  expect(await recordsOf('old')).toHaveLength(15)
  const dry = await sh('jackdaw copy slice --from-cluster staging --last 10m --as none --dry-run')
  expect(dry.stdout).toMatch(/^slice of staging: up to 5 records in 1 partition/)
  expect((await sh('topics --list')).stdout).not.toContain('none')
})

test('--last does not count the markers of transactions', { timeout, tags: 'slow' }, async () => {
  const { sh } = session
  const connection = await connect(remote.bootstrap)
  try {
    // The records of this producer are from 1970.
    await sh(`topics ${from} --create --topic marked --config retention.ms=-1`)
    const producer = new TransactionalProducer(connection, 'marks')
    await producer.init()
    for (const [index, value] of ['a', 'b', 'c', 'd', 'e', 'f'].entries()) {
      await producer.send('marked', 0, value)
      await producer.end(index !== 4)
    }
    const last = `console-consumer --topic marked --tail 3 ${from}`
    expect((await sh(last)).stdout).toBe('d\ne\nf\n')
    const committed = await sh(`${last} --isolation-level read_committed`)
    expect(committed.stdout).toBe('c\nd\nf\n')
    const { stdout } = await sh('jackdaw copy marked --from-cluster staging --last 3 --keep')
    expect(stdout).toMatch(/^Copied 3 records, /m)
  } finally {
    connection.close()
  }
})

test('copy leaves out the records of aborted and open transactions', { timeout }, async () => {
  const { sh } = session
  const connection = await connect(remote.bootstrap)
  try {
    // The records of this producer are from 1970.
    await sh(`topics ${from} --create --topic paid --config retention.ms=-1`)
    const producer = new TransactionalProducer(connection, 'payments')
    await producer.init()
    await producer.send('paid', 0, 'committed')
    await producer.end(true)
    await producer.send('paid', 0, 'aborted')
    await producer.end(false)
    await producer.send('paid', 0, 'open')
    const { code, stdout, stderr } = await sh('jackdaw copy paid --from-cluster staging --keep')
    expect(stderr).toContain('paid-0: an open transaction (transactional ID payments) held back')
    expect(code).toBe(1)
    expect(stdout).toMatch(/^Copied 1 record, /m)
    expect(await recordsOf('paid')).toEqual(['[0,0,null,"committed",[]]'])
    await producer.end(false)
  } finally {
    connection.close()
  }
})

test('copy warns about records that retention would delete, and --keep keeps them', {
  timeout,
  tags: 'slow',
}, async () => {
  const { sh } = session
  await sh(`topics ${from} --create --topic old --config retention.ms=-1`)
  const value = '{"value":"v","timestamp":1604188800000}'
  await sh(`echo '${value}' | jackdaw produce old ${from}; jackdaw produce old new ${from}`)
  await sh('topics --create --topic short')
  const warned = await sh('jackdaw copy old --from-cluster staging --as short')
  expect(warned.code).toBe(0)
  expect(warned.stderr).toMatch(
    /^jackdaw copy: 1 of these records is older than retention\.ms \(7d\)/,
  )
  expect(warned.stderr).toContain('--add-config retention.ms=-1')
  const kept = await sh('jackdaw copy old --from-cluster staging --as short --keep')
  expect(kept.stderr).toBe('')
})

test('a copy back notices that the target was rolled back', { timeout, tags: 'slow' }, async () => {
  const { sh } = session
  const prepared = await sh(
    [
      'topics --create --topic undone',
      'jackdaw produce undone a',
      'jackdaw checkpoint',
      'jackdaw produce undone b',
      'jackdaw copy undone --to-cluster staging --yes',
      'jackdaw rollback',
    ].join(' && '),
    timeout,
  )
  expect(prepared.code, prepared.stderr).toBe(0)
  expect(await sh('jackdaw copy undone --from-cluster staging')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('ends at offset 1, but an earlier copy reached 2'),
  })
  const again = await sh('jackdaw copy undone --from-cluster staging --again')
  expect(again.stdout).toMatch(/^Copied 2 records, /m)
})

test('a copy that is interrupted prints how far it got, and the next one goes on', {
  timeout,
  tags: 'slow',
}, async () => {
  const { sh } = session
  await sh(`topics ${from} --create --topic large --partitions 2`)
  await sh(
    `producer-perf-test ${from} --topic large --num-records 1000000 --record-size 100 --throughput -1`,
    timeout,
  )
  const copying = session.start('exec jackdaw copy large --from-cluster staging')
  await copying.outputs((text) => text.includes('Created the local topic'), 30_000)
  const { code, stdout } = await end(copying, 'SIGINT')
  expect(code).toBe(130)
  const copied = Number(
    /copied ([\d,]+) records, then stopped/.exec(String(stdout))?.[1]?.replaceAll(',', ''),
  )
  const left = [...String(stdout).matchAll(/^ +\d+ +(\d+) +(\d+)$/gm)].reduce(
    (sum, [, start, end]) => sum + Number(end) - Number(start) + 1,
    0,
  )
  expect(copied + left).toBe(1_000_000)
  const rest = await sh('jackdaw copy large --from-cluster staging', timeout)
  expect(rest.stdout).toContain(`Copied ${left.toLocaleString('en')} records, `)
  const { stdout: offsets } = await sh('get-offsets --topic large --output json')
  const written = JSON.parse(offsets).reduce(
    (sum: number, each: { offset: number }) => sum + each.offset,
    0,
  )
  // Every two seconds, each partition gets the marker of a transaction.
  expect(written - 1_000_000).toBeGreaterThan(0)
  expect(written - 1_000_000).toBeLessThan(130)
})

test.each([
  ['jackdaw copy orders', /^jackdaw copy: no source cluster specified\nPass --from-cluster /],
  ['jackdaw copy ordres --from-cluster staging', /did you mean orders\?/],
  ['jackdaw copy orders --from-cluster stagin', /did you mean staging\?/],
  ['jackdaw copy orders --from-cluster staging --last soon', /10m/],
  ['jackdaw copy orders --from-cluster staging --last 1h --to now', /--last/],
  [
    'jackdaw copy orders --from-bootstrap-server 127.0.0.1:1',
    /nothing is listening on 127\.0\.0\.1:1/,
  ],
])('%s fails with an explanation', { timeout }, async (line, words) => {
  const { code, stderr } = await session.sh(line)
  expect(code).toBe(1)
  expect(stderr).toMatch(words)
  expect(stderr).not.toMatch(/org\.apache|java\.|Exception/)
})
