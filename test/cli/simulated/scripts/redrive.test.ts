/** `jackdaw redrive` with made-up letters. test/e2e/interop/redrive.test.ts has the real frameworks. */
import { randomBytes } from 'node:crypto'
import { expect, onTestFinished, test } from 'vitest'
import { alterGroupOffsets } from '../../../../src/client/admin/group-offsets.ts'
import { deleteRecords } from '../../../../src/client/admin/offsets.ts'
import { deleteTopics } from '../../../../src/client/admin/topics.ts'
import type { Cluster } from '../../../../src/client/cluster.ts'
import { Producer } from '../../../../src/client/producer.ts'
import { type OutgoingRecord, writeRecords } from '../../../../src/client/write-records.ts'
import { redrive as runEngine } from '../../../../src/operations/redrive/redrive.ts'
import { sendBack } from '../../../../src/operations/redrive/send-back.ts'
import type { Header } from '../../../../src/protocol/batch/headers.ts'
import {
  createTopic,
  readCommitted,
  springHeaders,
  toHeaders,
} from '../../../support/dead-letters.ts'
import { Script } from './script.ts'

let cluster: Cluster
const script: Script = new Script(async () => {
  cluster = script.cluster
})

const record = (key: string | null, value: string | null, headers: Header[] = []) => ({
  partition: 0,
  key: key === null ? null : Buffer.from(key, 'latin1'),
  value: value === null ? null : Buffer.from(value, 'latin1'),
  headers,
})
const write = (topic: string, records: OutgoingRecord[]) =>
  writeRecords(cluster, [{ topic, records }])
const redrive = (words: string) => script.sh(`jackdaw redrive ${words}`)
const readValues = async (topic: string) =>
  (await readCommitted(cluster, topic)).map(({ value }) => value)
const request = { maxAttempts: 3, isDryRun: false, isTransactional: true }

/** Creates `topic` and `topic-dlt`. */
async function prepare(topic: string, letters: OutgoingRecord[], configs = {}): Promise<void> {
  await createTopic(cluster, topic, configs)
  await createTopic(cluster, `${topic}-dlt`)
  await write(`${topic}-dlt`, letters)
}

test('a recreated dead-letter topic starts afresh', async () => {
  const letter = (value: string) => record('k', value, springHeaders({ topic: 'again' }))
  await prepare('again', [letter('old')])
  await redrive('again-dlt --execute')
  await deleteTopics(cluster, ['again-dlt'])
  await createTopic(cluster, 'again-dlt')
  await write('again-dlt', [letter('new')])
  await redrive('again-dlt --execute')
  expect(await readValues('again')).toEqual(['old', 'new'])
})

test("a recreated dead-letter topic sends an equal letter that has its original's timestamp", async () => {
  const headers = toHeaders({ '__connect.errors.topic': 'sink' })
  const letter = { ...record('k', 'v', headers), timestamp: Date.now() - 6e4 }
  await prepare('sink', [letter])
  await redrive('sink-dlt --execute')
  await deleteTopics(cluster, ['sink-dlt'])
  await createTopic(cluster, 'sink-dlt')
  await write('sink-dlt', [letter])
  await redrive('sink-dlt --execute')
  expect(await readValues('sink')).toEqual(['v', 'v'])
})

test('a run stops if its dead-letter topic is recreated, and the next one sends each new letter once', async () => {
  const letter = (value: string, partition: number) => ({
    ...record('k', value, springHeaders({ topic: 'swap' })),
    partition,
  })
  await prepare('swap', [letter('old', 0), letter('lost', 1)])
  const { error } = await runEngine(cluster, {
    ...{ ...request, topic: 'swap-dlt' },
    async matches({ partition }) {
      if (partition > 0) return true
      await deleteTopics(cluster, ['swap-dlt'])
      await createTopic(cluster, 'swap-dlt')
      await write('swap-dlt', [letter('new', 1)])
      return true
    },
  })
  expect(error).toBe(
    'swap-dlt was recreated while it was read, so offsets 0 to 0 of partition 1 were left out',
  )
  await redrive('swap-dlt --execute')
  expect(await readValues('swap')).toEqual(['old', 'new'])
})

test('a run stops if its target is recreated, and the next one sends the rest', async () => {
  const letter = (value: string, partition: number) => ({
    ...record('k', value, springHeaders({ topic: 'moved' })),
    partition,
  })
  await prepare('moved', [letter('first', 0), letter('second', 1)])
  const { error } = await runEngine(cluster, {
    ...{ ...request, topic: 'moved-dlt' },
    async matches({ partition }) {
      if (partition === 0) return true
      await deleteTopics(cluster, ['moved'])
      await createTopic(cluster, 'moved')
      return true
    },
  })
  expect(error).toBe('moved was recreated during the redrive')
  await redrive('moved-dlt --execute')
  expect(await readValues('moved')).toEqual(['second'])
})

test("a recreated compacted target keeps a newer value that has the original's offset", async () => {
  const old = record('k', 'old', springHeaders({ topic: 'reborn' }))
  await prepare('reborn', [{ ...old, timestamp: Date.now() - 6e4 }], {
    'cleanup.policy': 'compact',
  })
  await write('reborn', [record('k', 'new')])
  expect(await redrive('reborn-dlt --execute')).toMatchObject({ code: 1 })
  expect(await readValues('reborn')).toEqual(['new'])
})

test('conditions and times select letters, and a header or a topic can name the target', async () => {
  const letter = (id: number, timestamp: number) => ({
    ...record('k', `{"id":${id}}`, toHeaders({ from: 'own', 'x-original-url': 'u' })),
    timestamp,
  })
  const now = Date.now()
  await prepare('own', [letter(1, now - 7.2e6), letter(2, now), letter(3, now), letter(4, now)])
  const bare = await redrive('own-dlt --execute')
  expect(bare.code).toBe(1)
  expect(bare.stdout).toContain("4 records can't be sent (0:0, 0:1, 0:2, …): no header names")
  await redrive(
    `own-dlt --topic-header from --from 1h --where '$.id != 2' --where 'offset<3' --execute`,
  )
  await redrive('own-dlt --send-to own --to 1h --execute')
  expect(await readCommitted(cluster, 'own')).toMatchObject([
    { value: '{"id":3}', headers: ['x-original-url=u', expect.anything(), expect.anything()] },
    { value: '{"id":1}', headers: expect.arrayContaining(['from=own']) },
  ])
})

test('letters without a usable target are reported, the others are sent, and the exit code is 1', async () => {
  await createTopic(cluster, 'app-x-repartition')
  // This creates __consumer_offsets.
  await alterGroupOffsets(cluster, 'any', [
    { topic: 'app-x-repartition', partition: 0, offset: 0n },
  ])
  const to = (topic: string, value = 'v', partition = 0) =>
    record('k', value, springHeaders({ topic, partition }))
  const large = randomBytes(3000).toString('latin1')
  const fitting = ['a', 'b', 'c'].map((letter) => letter.repeat(900))
  await prepare(
    'small',
    [
      ...['absent', '__consumer_offsets', 'small-dlt', '\x1b[2J'].map((topic) => to(topic)),
      record('k', 'v', toHeaders({ '__streams.errors.topic': 'app-x-repartition' })),
      ...[large, ...fitting, 'z'.repeat(5000)].map((value) => to('small', value)),
      to('small', 'partition is gone', 7),
    ],
    { 'max.message.bytes': '2000' },
  )
  const { code, stdout } = await redrive('small-dlt --execute')
  expect(stdout).toBe(`Sent 5 records to small.
1 record can't be sent (0:0): topic absent does not exist.
1 record can't be sent (0:1): __consumer_offsets is an internal topic.
1 record can't be sent (0:2): small-dlt is the dead-letter topic itself.
1 record can't be sent (0:3): the target isn't a valid topic name.
1 record can't be sent (0:4): app-x-repartition is an internal topic of Kafka Streams.
1 record can't be sent (0:5): the record exceeds max.message.bytes of small.
`)
  expect(code).toBe(1)
  expect((await readValues('small')).sort()).toEqual([
    ...fitting,
    'partition is gone',
    'z'.repeat(5000),
  ])
  expect((await redrive('small-dlt')).stdout).not.toContain('\x1b')
  expect((await script.sh('topics --list')).stdout).not.toContain('absent')
  await redrive('small-dlt --where offset=4 --send-to app-x-repartition --execute')
  expect(await readValues('app-x-repartition')).toEqual(['v'])
})

test('a compacted target only gets records whose key has no newer value', async () => {
  const at = (offset: number) => springHeaders({ topic: 'state', offset })
  const somewhere = toHeaders({ 'x-original-topic': 'state' })
  const letters: [key: string | null, value: string, headers: Header[], why: string][] = [
    ['a', 'a1', at(0), 'refused: a2 is newer'],
    ['b', 'b1', at(1), 'sent: still current'],
    ['c', 'c1', at(2), 'refused: a tombstone is newer'],
    ['gone', 'g1', at(3), 'refused: compaction has removed the key'],
    [null, 'n1', at(3), 'refused: no key'],
    ['a', 'a0', somewhere, 'refused: the order is unknown'],
    ['deleted', 'd1', somewhere, 'refused: only a tombstone can have removed the key'],
    ['new', 'x1', at(99), 'sent: the log lacks the offset, and the key has no value'],
    ['new', 'x2', at(99), 'sent: x1 came from an earlier letter'],
    ['late', 'l1', at(5), 'refused: l2 arrives during the run'],
  ]
  await prepare(
    'state',
    letters.map(([key, value, headers]) => ({
      ...record(key, value, headers),
      partition: key === 'late' ? 1 : 0,
    })),
    { 'cleanup.policy': 'compact' },
  )
  const state = ['a1', 'b1', 'c1', 'a2'].map((value) => record(value[0]!, value))
  await write('state', [...state, record('c', null), record('late', 'l1')])
  let hasSent = false
  const progress = (line: string | null) => {
    hasSent ||= line?.includes('sent') === true
  }
  const matches = async () => {
    if (hasSent) await write('state', [record('late', 'l2')])
    return true
  }
  const { summary } = await runEngine(
    cluster,
    { ...request, topic: 'state-dlt', matches },
    { reporter: { progress, warn: expect.unreachable } },
  )
  expect(summary.refusals).toMatchObject([
    { kind: 'newer-value', count: 4, message: expect.stringContaining('has a newer value') },
    { kind: 'newer-value', count: 2, message: expect.stringContaining('has been deleted') },
    { kind: 'no-key', count: 1 },
  ])
  const returned = (await readCommitted(cluster, 'state')).filter(({ headers }) => headers.length)
  expect(returned.map(({ value }) => value).sort()).toEqual(
    letters.flatMap(([, value, , why]) => (why.startsWith('sent') ? value : [])),
  )
})

test("a share group's letter is completed from its original, unless that is gone or replaced", async () => {
  const pointTo = (offset: number) =>
    toHeaders({
      '__dlq.errors.topic': 'jobs',
      '__dlq.errors.partition': 0,
      '__dlq.errors.offset': offset,
    })
  await prepare('jobs', [])
  const values = ['j0', 'j1', 'j2', 'j3', 'j4']
  await write(
    'jobs',
    values.map((value) => record('k', value, toHeaders({ trace: value }))),
  )
  await deleteRecords(cluster, [{ topic: 'jobs', partition: 0, beforeOffset: 2n }])
  await write('jobs-dlt', [
    record('k', null, pointTo(0)),
    record('k', 'j1', pointTo(1)),
    record(null, null, pointTo(2)),
    record('k', null, pointTo(3)),
    { ...record(null, null, pointTo(4)), timestamp: Date.now() - 6e4 },
  ])
  expect((await redrive('jobs-dlt --where value=j3 --execute')).stdout).toBe(
    'Sent 1 record to jobs.\n',
  )
  expect((await redrive('jobs-dlt --execute')).stdout).toBe(`Sent 2 records to jobs.
The original headers of 1 record are lost, because only the dead letter is left.
2 records can't be sent (0:0, 0:4): the value wasn't copied, and jobs no longer has the original.
`)
  const returned = (await readCommitted(cluster, 'jobs')).slice(3)
  expect(returned.map(({ key, value, headers }) => [key, value, ...headers.slice(0, -2)])).toEqual([
    ['k', 'j3', 'trace=j3'],
    ['k', 'j1'],
    ['k', 'j2', 'trace=j2'],
  ])
})

test('a letter of Kafka Streams has the headers of its original, or its own if that is gone', async () => {
  const pointTo = (offset: number) =>
    toHeaders({
      changed: 1,
      '__streams.errors.topic': 'flow',
      '__streams.errors.partition': 0,
      '__streams.errors.offset': offset,
    })
  await prepare('flow', [
    record('k', 'v', pointTo(0)),
    record('k', null, pointTo(5)),
    record(null, null, pointTo(6)),
  ])
  await write('flow', [record('k', 'v', toHeaders({ type: 'a' }))])
  expect(await redrive('flow-dlt --execute')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("1 record can't be sent (0:2)"),
  })
  const returned = (await readCommitted(cluster, 'flow')).slice(1)
  expect(returned.map(({ value, headers }) => [value, ...headers.slice(0, -2)])).toEqual([
    ['v', 'type=a'],
    [null, 'changed=1'],
  ])
})

test('a user without permissions on the journal gets a dry run with a warning, and sends nothing', async () => {
  await prepare('denied', [record('k', 'v', springHeaders({ topic: 'denied' }))])
  await script.sh('jackdaw redrive denied-dlt --reason none --execute')
  await script.fail('Fetch', 'TOPIC_AUTHORIZATION_FAILED', {
    topic: '_jackdaw_redrives',
    times: 1000,
  })
  const dry = await redrive('denied-dlt')
  expect(dry).toMatchObject({ code: 0, stderr: expect.stringContaining('not authorized to read') })
  expect(await redrive('denied-dlt --execute')).toMatchObject({ code: 1 })
  expect(await readValues('denied')).toEqual([])
})

test('records are aborted if the journal rejects their note, and the next run sends them', async () => {
  await prepare('atomic', [record('k', 'v', springHeaders({ topic: 'atomic' }))])
  await redrive('atomic-dlt --reason none --execute')
  await script.fail('Produce', 'TOPIC_AUTHORIZATION_FAILED', {
    topic: '_jackdaw_redrives',
    times: 1,
  })
  expect(await redrive('atomic-dlt --execute')).toMatchObject({
    code: 1,
    stdout: 'Nothing was committed.\n',
    stderr: expect.stringContaining('The aborted transaction had 1 record'),
  })
  expect(await readValues('atomic')).toEqual([])
  await redrive('atomic-dlt --execute')
  expect(await readValues('atomic')).toEqual(['v'])
})

test('a run stops at the end offsets that it took at the start', async () => {
  const letter = (value: string) => record('k', value, springHeaders({ topic: 'growing' }))
  await prepare('growing', [letter('first')])
  const matches = async () => {
    await write('growing-dlt', [letter('later'), { ...letter('later'), partition: 2 }])
    return true
  }
  await runEngine(cluster, { ...request, topic: 'growing-dlt', matches })
  expect(await readValues('growing')).toEqual(['first'])
})

test.each([0, 1])(
  'a run that another one overtakes after %i records sends no more',
  async (count) => {
    const topic = `overtaken-${count}`
    const letter = (partition: number) => ({
      ...record('k', `v${partition}`, springHeaders({ topic })),
      partition,
    })
    await prepare(topic, [letter(0), letter(1)])
    const dlt = { ...request, topic: `${topic}-dlt` }
    const { error } = await runEngine(cluster, {
      ...dlt,
      async matches({ partition }) {
        if (partition === count) await runEngine(cluster, dlt)
        return true
      },
    })
    expect(error).toContain('another redrive')
    expect(await readValues(topic)).toEqual(['v0', 'v1'])
  },
)

test('the web UI and the command share what they have sent', async () => {
  const letters = ['a', 'b', 'c'].map((value) => record('k', value, springHeaders({ topic: 'ui' })))
  await prepare('ui', letters)
  const select = (...offsets: bigint[]) =>
    sendBack(cluster, {
      topic: 'ui-dlt',
      records: offsets.map((offset) => ({ partition: 0, offset })),
    })
  expect(await select(2n, 0n, 9000n)).toMatchObject({
    sent: [{ count: 2 }],
    missing: 1,
    left: null,
  })
  await redrive('ui-dlt --execute')
  expect(await select(1n)).toMatchObject({
    sent: [],
    problems: ['Skipped 1 record that had been sent back earlier.'],
  })
  expect(await readValues('ui')).toEqual(['a', 'c', 'b'])
})

test('a letter that Spring wrote as Base64 returns as its original, or not at all', async () => {
  const base64 = (text: string) => `"${btoa(text)}"`
  const at = (offset: number, types: Record<string, string>, cause = 'a.Failure') => [
    ...toHeaders(types),
    ...springHeaders({ topic: 'json', offset }, { cause }),
  ]
  const raw = { __TypeId__: '[B' }
  await prepare('json', [])
  await write('json', [
    record('k', '{bad\xff', toHeaders({ __TypeId__: 'a.Order' })),
    record('{key', '{ "a": 1 }'),
    record('k', base64('meant'), toHeaders(raw)),
    record('k', 'untyped'),
  ])
  await write('json-dlt', [
    record('k', base64('{bad\xff'), at(0, raw)),
    record(base64('{key'), '{"a":1}', at(1, { __Key_TypeId__: '[B', __TypeId__: 'a.Order' })),
    record('k', base64('meant'), at(2, raw)),
    record('k', base64('untyped'), at(3, {}, 'a.DeserializationException')),
    record('k', base64('replaced'), at(0, raw)),
    record(base64('expired'), 'v', at(99, { __Key_TypeId__: '[B' })),
    record('k', '"text"', at(99, { __TypeId__: 'java.lang.String' })),
  ])
  expect(await redrive('json-dlt --execute')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("2 records can't be sent (0:4, 0:5): Spring's JsonSerializer"),
  })
  const returned = (await readCommitted(cluster, 'json')).slice(4)
  expect(returned.map(({ key, value, headers }) => [key, value, ...headers.slice(0, -2)])).toEqual([
    ['k', '{bad\xff', '__TypeId__=a.Order'],
    ['{key', '{ "a": 1 }'],
    ['k', base64('meant'), '__TypeId__=[B'],
    ['k', 'untyped'],
    ['k', '"text"', '__TypeId__=java.lang.String'],
  ])
})

test('a run warns of the letters that an open transaction hides', async () => {
  const letter = (value: string) => record('k', value, springHeaders({ topic: 'held' }))
  await prepare('held', [letter('before')])
  const producer = new Producer(cluster, { transactionalId: 'holder' })
  onTestFinished(() => producer.close())
  await producer.initTransactions()
  ;(await producer.topic('held-dlt')).append(Date.now(), null, null, [], 0)
  await producer.flush()
  await write('held-dlt', [letter('behind')])
  for (const flags of ['', '--execute']) {
    expect(await redrive(`held-dlt ${flags}`)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(
        'transaction in held-dlt (at 0:1) hides up to 2 dead letters',
      ),
    })
  }
  await producer.endTransaction({ committed: false })
  await readCommitted(cluster, 'held-dlt')
  expect(await redrive('held-dlt --execute')).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('hides'),
  })
  expect(await readValues('held')).toEqual(['before', 'behind'])
})

test.each([
  ['ListOffsets', 'secret-0-dlt', 'READ on secret-0-dlt'],
  ['ListOffsets', 'secret-1', 'READ on secret-1, which has the original records'],
  ['Fetch', 'secret-2', 'READ on secret-2, which has the original records'],
  ['DescribeConfigs', '_jackdaw_redrives', 'DESCRIBE_CONFIGS on _jackdaw_redrives'],
])('a denied %s request for %s names the topic', async (api, denied, need) => {
  const topic = /^secret-\d/.exec(denied)?.[0] ?? 'secret'
  const origin = {
    '__dlq.errors.topic': topic,
    '__dlq.errors.partition': 0,
    '__dlq.errors.offset': 0,
  }
  await prepare(topic, [record(null, null, toHeaders(origin))])
  await write(topic, [record('k', 'v')])
  const scope = api === 'DescribeConfigs' ? {} : { topic: denied }
  await script.fail(api, 'TOPIC_AUTHORIZATION_FAILED', { ...scope, times: 1000 })
  expect(await redrive(`${topic}-dlt --execute`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`not authorized: you need ${need}`),
  })
})

const smallRye = (topic: string, offset: number, own: Record<string, string> = {}) =>
  toHeaders({
    ...own,
    'dead-letter-topic': topic,
    'dead-letter-partition': 0,
    'dead-letter-offset': offset,
  })
const readReturned = async (topic: string) =>
  (await readCommitted(cluster, topic))
    .filter(({ headers }) => headers.at(-1)?.startsWith('jackdaw.redrive.count'))
    .map(({ key, value, headers }) => [key, value, ...headers.slice(0, -2)])

test('a lossy letter returns as its original, and the others with a warning', async () => {
  await prepare('lossy', [])
  await write('lossy', [
    record('k', 'expired'),
    record('\x00\xff', '{"id":"o1","currency":"JPY"}', toHeaders({ trace: 'a' })),
    record('k', '{"id":"another"}'),
  ])
  await deleteRecords(cluster, [{ topic: 'lossy', partition: 0, beforeOffset: 1n }])
  const own = { trace: 'a', 'deserialization-failure-reason': 'bad', to: 'lossy' }
  await write('lossy-dlt', [
    record('\x00\xef\xbf\xbd', '{"id":"o1"}', smallRye('lossy', 1, own)),
    record('k', 'expired', smallRye('lossy', 0, own)),
    record('k', '{"id":"o2"}', smallRye('lossy', 2, { to: 'lossy' })),
    record(null, 'w', toHeaders({ topic_poisoned: 'lossy', to: 'lossy' })),
  ])
  const unverified = [
    'bytes and key of 1 record are unverified: the original is gone',
    "bytes and key of 1 record are unverified: the record at the original's offset doesn't match",
    "bytes, key and partition of 1 record are unverified: no header names the original's offset",
  ]
    .map((text) => `jackdaw redrive: The ${text}, so the dead letter takes its place.\n`)
    .join('')
  const warnings = `jackdaw redrive: The key or value of 1 dead letter differs from the original, which is sent instead.\n${unverified}`
  expect(await redrive('lossy-dlt')).toEqual({
    code: 0,
    stdout: expect.stringContaining('to send 4 records'),
    stderr: warnings,
  })
  expect(await redrive('lossy-dlt --topic-header to --execute')).toEqual({
    code: 0,
    stdout: 'Sent 4 records to lossy.\n',
    stderr: warnings,
  })
  expect(await readReturned('lossy')).toEqual([
    ['\x00\xff', '{"id":"o1","currency":"JPY"}', 'trace=a'],
    ['k', 'expired', 'trace=a'],
    ['k', '{"id":"o2"}'],
    [null, 'w'],
  ])
})

test("a record that only resembles its letter isn't sent if a neighbour does too", async () => {
  await prepare('shifted', [])
  const order = (id: number) => record(null, `{"type":"order","order_id":${id}}`)
  const refund = record(null, '{"type":"refund","order_id":1}')
  // A copy has moved order 1 from offset 1 to offset 0.
  await write('shifted', [order(1), order(2), refund, refund])
  await write('shifted-dlt', [
    record(null, '{"type":"order","orderId":1}', smallRye('shifted', 1)),
    record(null, '{"type":"refund"}', smallRye('shifted', 2)),
  ])
  expect((await redrive('shifted-dlt --execute')).stderr).toContain('of 1 record are unverified')
  expect(await readReturned('shifted')).toEqual([
    [null, '{"type":"order","orderId":1}'],
    [null, '{"type":"refund","order_id":1}'],
  ])
})

test("a timestamp identifies an original that the service has changed, unless it isn't unique", async () => {
  const timestamp = Date.now() - 1000
  const at = (offset: number, time: number) => [
    ...springHeaders({ topic: 'mutated', offset }),
    ...toHeaders({ 'kafka_dlt-original-timestamp': time }),
  ]
  await prepare('mutated', [
    record('k', 'changed 0', at(0, timestamp - 1)),
    record('k', 'changed 1', at(1, timestamp)),
  ])
  await write(
    'mutated',
    [-1, 0, 0].map((ms, n) => ({ ...record('k', `v${n}`), timestamp: timestamp + ms })),
  )
  await redrive('mutated-dlt --execute')
  expect(await readReturned('mutated')).toEqual([
    ['k', 'v0'],
    ['k', 'changed 1'],
  ])
})

test('a user who may not read the target sends the letter, with a warning', async () => {
  await prepare('blind', [record('k', '{"id":1}', smallRye('blind', 0))])
  await write('blind', [record('k', '{"id":1,"more":2}')])
  await script.fail('Fetch', 'TOPIC_AUTHORIZATION_FAILED', { topic: 'blind', times: 1000 })
  expect(await redrive('blind-dlt --execute')).toEqual({
    code: 0,
    stdout: 'Sent 1 record to blind.\n',
    stderr: expect.stringContaining("unverified: you aren't authorized to read the original"),
  })
})

test('a dry run has a row for each root cause, and reports letters with the same original', async () => {
  const letter = (offset: number, cause: string) =>
    record(
      'k',
      'v',
      toHeaders({
        'x-original-topic': 'causes',
        'x-original-partition': 0,
        'x-original-offset': offset,
        'x-exception-fqcn': 'a.MessageHandlingException',
        'x-exception-stacktrace': `a.Wrapper: x\n\tat a\nCaused by: a.Middle\nCaused by: ${cause}\n\tat b`,
      }),
    )
  await prepare('causes', [
    letter(0, 'a.Timeout: slow'),
    letter(0, 'a.Timeout: slow'),
    letter(1, 'a.Npe'),
  ])
  const { reasons, duplicates } = JSON.parse((await redrive('causes-dlt --json')).stdout)
  expect(reasons).toMatchObject([{ reason: 'Timeout: slow', count: 2 }, { reason: 'Npe' }])
  expect(duplicates).toBe(1)
  expect(await redrive('causes-dlt --reason timeout')).toMatchObject({
    stdout: expect.stringContaining('to send 2 records'),
    stderr: expect.stringContaining('which repeats 1 record'),
  })
})

test('attempts are counted for each dead-letter topic', async () => {
  const came = (topic: string) =>
    toHeaders({ 'jackdaw.redrive.source': `${topic}:0:7`, 'jackdaw.redrive.count': 3 })
  const origin = springHeaders({ topic: 'stage' })
  await prepare('stage', [
    record('k', 'inherited', [...came('earlier-dlt'), ...origin]),
    record('k', 'alternates', [...came('stage-dlt'), ...came('earlier-dlt'), ...origin]),
  ])
  expect((await redrive('stage-dlt --execute')).stdout).toContain(
    'Sent 1 record to stage. Skipped 1',
  )
  expect(await readCommitted(cluster, 'stage')).toMatchObject([
    {
      value: 'inherited',
      headers: ['source=earlier-dlt:0:7', 'count=3', 'source=stage-dlt:0:0', 'count=1'].map(
        (text) => `jackdaw.redrive.${text}`,
      ),
    },
  ])
})

test('without transactions, a run counts what was acknowledged, and the next one sends the rest', async () => {
  // The limit keeps the two records in separate requests.
  await createTopic(cluster, 'half-b', { 'max.message.bytes': '1500' })
  const to = (topic: string) => record('k', 'v'.repeat(1000), springHeaders({ topic }))
  await prepare('half', [to('half'), to('half-b')])
  await script.fail('Produce', 'INVALID_RECORD', { topic: 'half-b', times: 1 })
  expect(await redrive('half-dlt --execute --no-transactions')).toMatchObject({
    code: 1,
    stdout: 'Sent 1 record to half.\n',
    stderr: expect.not.stringContaining('again'),
  })
  expect(await redrive('half-dlt --execute --no-transactions')).toMatchObject({
    stdout: 'Sent 1 record to half-b.\n',
    stderr: expect.not.stringContaining('no such entry'),
  })
})

test("records whose note is rejected count as sent, and the next run doesn't repeat them", async () => {
  await prepare('unnoted', [record('k', 'v', springHeaders({ topic: 'unnoted' }))])
  await redrive('unnoted-dlt --reason none --execute')
  await script.fail('Produce', 'TOPIC_AUTHORIZATION_FAILED', {
    topic: '_jackdaw_redrives',
    times: 1,
  })
  expect(await redrive('unnoted-dlt --execute --no-transactions')).toEqual({
    code: 1,
    stdout: 'Sent 1 record to unnoted.\n',
    stderr: expect.stringMatching(/couldn't note 1 record.*\n.*WRITE on _jackdaw_redrives\n$/),
  })
  await redrive('unnoted-dlt --execute --no-transactions')
  expect(await readValues('unnoted')).toEqual(['v'])
})

test('a deleted journal is rebuilt from the target, and a truncated one is reported', async () => {
  const letter = (value: string) => record('k', value, springHeaders({ topic: 'lost' }))
  await prepare('lost', [letter('a'), letter('a'), letter('b')])
  await redrive("lost-dlt --where 'offset != 1' --execute")
  await deleteTopics(cluster, ['_jackdaw_redrives'])
  expect(await redrive('lost-dlt --execute')).toMatchObject({
    stdout: 'Sent 1 record to lost.\n',
    stderr: expect.stringContaining('Skipped 2 records that an earlier redrive wrote'),
  })
  expect((await readValues('lost')).sort()).toEqual(['a', 'a', 'b'])
  const truncate = (topic: string) =>
    deleteRecords(cluster, [{ topic, partition: 0, beforeOffset: -1n }])
  await truncate('lost')
  expect((await redrive('lost-dlt')).stdout).toContain('3 were sent back earlier')
  const alter = 'configs --alter --topic _jackdaw_redrives --add-config cleanup.policy'
  await script.sh(`${alter}=delete`)
  await truncate('_jackdaw_redrives')
  await script.sh(`${alter}=compact`)
  expect((await redrive('lost-dlt')).stderr).toContain('may have sent 3 records already')
})

test("after a copy has moved the offsets, new entries of the journal don't hide earlier sends", async () => {
  const timestamp = Date.now() - 6e4
  const letter = (value: string, reason: string) => ({
    ...record(null, value, toHeaders({ topic_poisoned: 'copied', reason_poisoned: reason })),
    timestamp,
  })
  // The old cluster sent A to D from offsets 0 to 3, and had deleted the first two letters.
  await prepare('copied', [
    letter('C', 'x'),
    letter('D', 'x'),
    letter('E', 'late'),
    letter('F', 'late'),
  ])
  const sentFrom = (offset: number) =>
    toHeaders({ 'jackdaw.redrive.source': `copied-dlt:0:${offset}`, 'jackdaw.redrive.count': 1 })
  await write(
    'copied',
    [...'ABCD'].map((value, offset) => record(null, value, sentFrom(offset))),
  )
  await redrive('copied-dlt --reason late --execute')
  expect(await readValues('copied')).toEqual([...'ABCDEF'])
  expect((await redrive('copied-dlt --execute')).stderr).toContain('Skipped 2 records')
  expect(await readValues('copied')).toEqual([...'ABCDEF'])
})

test('a journal that retention can delete is refused', async () => {
  await prepare('risky', [record('k', 'v', springHeaders({ topic: 'risky' }))])
  await redrive('risky-dlt --reason none --execute')
  await script.sh('configs --alter --topic _jackdaw_redrives --add-config cleanup.policy=delete')
  const { code, stderr } = await redrive('risky-dlt --execute')
  expect(stderr).toContain('retention would delete the records of _jackdaw_redrives')
  expect(code).toBe(1)
  expect(await readValues('risky')).toEqual([])
})
