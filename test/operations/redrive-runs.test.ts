/** Redrives from `dlt` to `t` in a simulated cluster. */
import { expect, test } from 'vitest'
import { parseFailure } from '../../src/inspect/messages/dead-letter-formats.ts'
import { setTopicConfigs } from '../../src/operations/copy/topic-configs.ts'
import { redriveJournalTopic as journal } from '../../src/operations/journal-topic.ts'
import {
  countHeader,
  findRanges,
  readLetters,
  sourceHeader,
  viewLetter,
} from '../../src/operations/redrive/letters.ts'
import { attachOriginals } from '../../src/operations/redrive/originals.ts'
import { type RedriveRequest, redrive } from '../../src/operations/redrive/redrive.ts'
import { sendBack } from '../../src/operations/redrive/send-back.ts'
import {
  checkTargets,
  findReaders,
  findTarget,
  type Target,
} from '../../src/operations/redrive/targets.ts'
import { createTopics } from '../../src/protocol/apis/create-topics.ts'
import { listGroups } from '../../src/protocol/apis/list-groups.ts'
import { listOffsets } from '../../src/protocol/apis/list-offsets.ts'
import { produce } from '../../src/protocol/apis/produce.ts'
import { recordHeaders } from '../../src/protocol/batch/reader.ts'
import { code, KafkaError } from '../../src/protocol/errors.ts'
import { toHeaders } from '../support/dead-letters.ts'
import {
  Simulation,
  type TestCluster,
  type TestRecord,
  withAuthorizer,
} from './simulated-clusters.ts'

type Given = Partial<RedriveRequest> & { signal?: AbortSignal }
type Scene = { kafka: TestCluster; run(given?: Given): Promise<object> }

const usual = { topic: 'dlt', maxAttempts: 3, isDryRun: false, isTransactional: true }

/** Returns the parts of the outcome that aren't zero or empty. */
async function runRedrive({ cluster }: TestCluster, given: Given = {}): Promise<object> {
  const warnings: string[] = []
  const reporter = { warn: (line: string) => warnings.push(line), progress() {} }
  const { summary, ...result } = await redrive(
    cluster,
    { ...usual, ...given },
    { ...given, reporter },
  )
  const { total: _total, frameworks: _frameworks, failedGroups: _groups, ...counts } = summary
  const outcome = {
    ...{ ...counts, ...result, warnings },
    sent: [...summary.sent.values()].reduce((sum, count) => sum + count, 0),
    unwritable: [...summary.unwritable],
    refused: summary.refusals.map(({ kind, examples }) => `${kind} ${examples.join(' ')}`),
  }
  return Object.fromEntries(Object.entries(outcome).filter(([, value]) => value && `${value}`))
}

function redriveTest(title: string, play: (scene: Scene) => Promise<void>): void {
  test(title, () =>
    Simulation.run(async (simulation) => {
      const kafka = await simulation.start('kafka', withAuthorizer)
      await kafka.create('t', {}, 2)
      await play({ kafka, run: (given) => kafka.wait().then(() => runRedrive(kafka, given)) })
    }),
  )
}

type Origin = { topic?: string; partition?: number; offset?: number; timestamp?: number }
const [share, streams] = ['__dlq.errors.', '__streams.errors.']

function letter(
  value: string | null,
  origin: Origin = {},
  { prefix = 'kafka_dlt-original-', ...more }: Partial<TestRecord> & { prefix?: string } = {},
): TestRecord {
  const added = Object.entries({ topic: 't', partition: 0, ...origin }).map(([name, text]) => [
    prefix + name,
    text,
  ])
  return { ...more, value, headers: { ...more.headers, ...Object.fromEntries(added) } }
}

const containing = (text: string) => expect.stringContaining(text)
const at = (offset: bigint, partition = 0) => ({ partition, offset })

for (const isTransactional of [true, false]) {
  redriveTest(
    `each filter sends its letters once, ${isTransactional ? 'with' : 'without'} transactions`,
    async ({ kafka, run }) => {
      const time = kafka.clock.now() - 100
      await kafka.create('dlt', {}, 2)
      await kafka.write('dlt', [
        letter('a'),
        letter('b', {}, { headers: { 'kafka_dlt-exception-message': 'Timeout' } }),
        letter('c'),
        ...[...'def'].map((value, index) => letter(value, {}, { timestamp: time + index })),
        letter('g', {}, { partition: 1, headers: { urgent: 1 } }),
      ])
      expect(await run({ isDryRun: true })).toEqual({ sent: 7 })
      expect(kafka.has(journal)).toBe(false)
      for (const [filter, outcome] of [
        [{ signal: AbortSignal.abort() }, {}],
        [{ records: [at(0n), at(2n), at(5000n)] }, { sent: 2 }],
        [{ reason: 'TIMEOUT' }, { sent: 1, sentEarlier: 2 }],
        [
          { from: time + 1, to: time + 2 },
          { sent: 1, sentEarlier: 3 },
        ],
        [
          { matches: async ({ cursor }) => recordHeaders(cursor)[0]!.key === 'urgent' },
          { sent: 1, sentEarlier: 4 },
        ],
        [{}, { sent: 2, sentEarlier: 5 }],
        [{ isDryRun: true }, { sentEarlier: 7 }],
      ] satisfies [Given, object][]) {
        expect(await run({ ...filter, isTransactional })).toEqual(outcome)
      }
      expect(await kafka.readValues('t')).toEqual(['a', 'c', 'b', 'e', 'g', 'd', 'f'])
    },
  )

  redriveTest(
    `a lost WRITE permission ends a run ${isTransactional ? 'with' : 'without'} transactions`,
    async ({ kafka, run }) => {
      await kafka.create('u')
      await kafka.write('dlt', [letter('a'), letter('b', { topic: 'u' })])
      kafka.before('Produce', () => kafka.deny('WRITE TOPIC u'))
      expect(await run({ isTransactional })).toEqual({
        [isTransactional ? 'aborted' : 'sent']: 1,
        error: containing('WRITE on u'),
        isPermanent: true,
      })
      await kafka.write('dlt', [letter('c')])
      kafka.before('Produce', () => kafka.deny(`WRITE TOPIC ${journal}`))
      expect(await run({ isTransactional, records: [at(2n)] })).toEqual({
        ...(isTransactional ? { aborted: 1 } : { sent: 1, unnoted: 1 }),
        error: containing(`WRITE on ${journal}`),
        isPermanent: true,
      })
      await kafka.write('t', ['d'])
      expect(await kafka.readValues('t')).toEqual(isTransactional ? ['d'] : ['a', 'c', 'd'])
    },
  )
}

redriveTest(
  "a failed commit doesn't count as sent, and the next run repeats nothing",
  async ({ kafka, run }) => {
    await kafka.write('dlt', [letter('a')])
    for (const [name, count] of [
      ['UNKNOWN_SERVER_ERROR', 'uncertain'],
      ['TRANSACTIONAL_ID_AUTHORIZATION_FAILED', 'aborted'],
    ] as const) {
      kafka.before('EndTxn', () => Promise.reject(new KafkaError(name, 'failed')))
      expect(await run()).toEqual({ [count]: 1, error: 'failed', isPermanent: true })
    }
    kafka.before('EndTxn', run)
    expect(await run()).toEqual({ aborted: 1, error: containing('taken over') })
    expect(await kafka.readValues('t')).toEqual(['a'])
  },
)

redriveTest(
  'a letter stays if it has no usable target, or its content is lost',
  async ({ kafka, run }) => {
    await kafka.create('small', { 'max.message.bytes': '70' })
    await kafka.create('compacted', { 'cleanup.policy': 'compact' })
    for (const topic of ['_schemas', 'a-changelog', 'secret']) await kafka.create(topic)
    await kafka.deny('DESCRIBE_CONFIGS TOPIC secret')
    const badTargets = [
      'absent',
      'a b',
      'dlt',
      journal,
      '_schemas',
      '__transaction_state',
      'secret',
    ]
    const rows: [string, TestRecord][] = [
      ['no-origin', { value: 'v' }],
      ...badTargets.map((topic): [string, TestRecord] => [
        'bad-target',
        letter('v', { topic, offset: 99 }),
      ]),
      ['bad-target', letter('v', { topic: 'a-changelog' }, { prefix: streams })],
      ['too-large', letter('v', { topic: 'small' })],
      ['no-key', letter('v', { topic: 'compacted' })],
      ['original-gone', letter(null, { offset: 0 }, { prefix: share })],
      ['original-gone', letter('"YQ=="', {}, { headers: { __TypeId__: '[B' } })],
    ]
    await kafka.write(
      'dlt',
      rows.map(([, record]) => record),
    )
    expect(await run()).toEqual({ refused: rows.map(([kind], offset) => `${kind} 0:${offset}`) })
    expect(await run({ sendTo: 'a-changelog', records: [at(0n), at(8n)] })).toEqual({ sent: 2 })
  },
)

redriveTest(
  'a record returns to its partition with its own headers, until it has failed too often',
  async ({ kafka, run }) => {
    await kafka.write('dlt', [
      letter(
        'a',
        { partition: 1 },
        { headers: { own: 1, [countHeader]: 2, [sourceHeader]: 'dlt:0:9' } },
      ),
      letter('exhausted', {}, { headers: { [countHeader]: 3 } }),
      letter('b', { partition: 2 }, { headers: { [sourceHeader]: 'other:0:0', [countHeader]: 3 } }),
      { value: 'c', headers: { To: 't' } },
    ])
    expect(await run()).toEqual({ sent: 2, skipped: 1, refused: ['no-origin 0:3'] })
    expect(await run({ topicHeader: 'to' })).toEqual({ sent: 1, skipped: 1, sentEarlier: 2 })
    const records = [...(await kafka.read('t')), ...(await kafka.read('t', 1))]
    expect(records.map(({ headers }) => headers)).toEqual([
      { [sourceHeader]: 'dlt:0:2', [countHeader]: '1' },
      { [sourceHeader]: 'dlt:0:3', [countHeader]: '1' },
      { own: '1', [sourceHeader]: 'dlt:0:0', [countHeader]: '3' },
    ])
  },
)

redriveTest(
  'the original replaces its letter, unless a neighbour matches as well',
  async ({ kafka, run }) => {
    const timestamp = kafka.clock.now() - 100
    await kafka.write('in', [
      '{"id":1,"n":1}',
      '{"id":2,"n":1}',
      '{"id":2,"n":2}',
      { value: 'a', headers: { own: 1 } },
      { key: 'k', value: 'alone', timestamp },
      { key: 'twin', value: 'first', timestamp },
      { key: 'twin', value: 'second', timestamp },
    ])
    const from = (offset: number) => ({ topic: 'in', offset })
    const rows = [
      [letter('{"id":1}', from(0)), '{"id":1,"n":1}'],
      [letter('{"id":2}', from(1)), '{"id":2}'],
      [letter('unrelated', from(2)), 'unrelated'],
      [letter(null, from(3), { prefix: share }), 'a'],
      [letter('"YQ=="', from(3), { headers: { own: 1, __TypeId__: '[B' } }), 'a'],
      [letter('x', { ...from(4), timestamp }, { key: 'k' }), 'alone'],
      [letter('y', { ...from(5), timestamp }, { key: 'twin' }), 'y'],
      [letter('first', from(5), { key: 'twin' }), 'first'],
      [letter('gone', from(7), { prefix: share }), 'gone'],
    ] as const
    await kafka.write(
      'dlt',
      rows.map(([record]) => record),
    )
    expect(
      await sendBack(
        kafka.cluster,
        { topic: 'dlt', records: rows.map((_, offset) => at(BigInt(offset))) },
        { isDryRun: true },
      ),
    ).toMatchSnapshot()
    await kafka.recreate('t')
    expect(await run({ sendTo: 't' })).toEqual({
      sent: 9,
      differing: 4,
      duplicates: 1,
      withoutHeaders: 1,
    })
    expect(await kafka.readValues('t')).toEqual(rows.map(([, value]) => value))
  },
)

redriveTest(
  'a letter never replaces a newer value in a compacted topic',
  async ({ kafka, run }) => {
    const topic = 'table'
    const timestamp = kafka.clock.now() - 100
    const put = (key: string, value = 'v', more = {}) => ({ key, value, timestamp, ...more })
    const redriven = (source: string) => ({ headers: { [sourceHeader]: source } })
    await kafka.create(topic, { 'cleanup.policy': 'compact' }, 2)
    await kafka.write(topic, [
      ...['moved here', 'moved away', 'current', 'rewritten', 'rewritten', 'pending'].map((key) =>
        put(key),
      ),
      put('recreated', 'new', { timestamp: timestamp + 60_000 }),
      put('skewed', 'v', { timestamp: timestamp + 60_000 }),
      put('earlier letter', 'w', redriven('dlt:0:0')),
      put('later letter', 'v', redriven('dlt:0:99')),
      put('foreign letter', 'w', redriven('other:0:0')),
      put('moved away', 'v', { partition: 1, timestamp: timestamp + 1 }),
      put('moved here', 'old', { partition: 1, timestamp: timestamp - 1 }),
    ])
    await kafka.begin(topic, put('pending', 'new'))
    const rows: [key: string, Origin, isSent: boolean][] = [
      ['moved here', { offset: 0 }, true],
      ['moved away', { offset: 1 }, false],
      ['current', { offset: 2 }, true],
      ['current', {}, true],
      ['rewritten', { offset: 3 }, false],
      ['rewritten', { offset: 4 }, true],
      ['pending', { offset: 5 }, false],
      ['recreated', { offset: 6 }, false],
      ['skewed', { offset: 7 }, true],
      ['earlier letter', {}, true],
      ['later letter', {}, false],
      ['foreign letter', {}, false],
      ['absent', { offset: 0 }, false],
      ['absent', {}, false],
      ['absent', { offset: 99 }, true],
      ['absent', { topic: 't' }, true],
      ['absent', { topic: 't', offset: 0 }, true],
    ]
    await kafka.write(
      'dlt',
      rows.map(([key, origin]) => letter('v', { topic, ...origin }, { key })),
    )
    for (const [offset, [key, , isSent]] of rows.entries()) {
      const outcome = await run({ sendTo: topic, isDryRun: true, records: [at(BigInt(offset))] })
      expect(outcome, key).toEqual(isSent ? { sent: 1 } : { refused: [`newer-value 0:${offset}`] })
    }
  },
)

redriveTest(
  "without a journal entry, only this topic's own sends in the target count",
  async ({ kafka, run }) => {
    await kafka.create(journal, { 'retention.ms': '-1' })
    for (const topic of ['dlt', 'other']) await kafka.write(topic, [letter('a'), letter('a')])
    expect(await run({ topic: 'other' })).toEqual({ sent: 2 })
    expect(await run({ records: [at(0n)] })).toEqual({ sent: 1 })
    await kafka.truncate(journal, 4n)
    expect(await run()).toEqual({ sent: 1, sentEarlier: 1, foundInTarget: 1, maybeRepeated: 1 })
    expect(await run()).toEqual({ sentEarlier: 2 })
    const [first] = await kafka.read('dlt')
    await kafka.recreate('dlt')
    await kafka.write('dlt', [first!])
    expect(await run()).toEqual({ sent: 1, maybeRepeated: 1 })
    await kafka.delete(journal)
    await kafka.write('dlt', [letter('a')])
    expect(await run({ isDryRun: true })).toEqual({ sent: 1, sentEarlier: 1, foundInTarget: 1 })
  },
)

const deletedUnread = (count: string) => ({
  error: `up to ${count} deleted from dlt during this run, before being read`,
  isPermanent: true,
})

for (const [what, deletedEnd, given, outcome] of [
  [
    'fails if an unsent letter is deleted',
    3n,
    {},
    { sent: 1, ...deletedUnread('1 unsent dead letter was') },
  ],
  ['fails if all letters are deleted', 4n, {}, deletedUnread('2 unsent dead letters were')],
  [
    'ignores deleted letters that arrived after its start',
    5n,
    {},
    deletedUnread('2 unsent dead letters were'),
  ],
  ['succeeds if only sent letters are deleted', 2n, {}, { sent: 2 }],
  ['leaves deleted letters out of its preview', 3n, { isDryRun: true }, { sent: 1 }],
] as const) {
  redriveTest(`a running redrive ${what}`, async ({ kafka, run }) => {
    await kafka.write('dlt', [letter('a'), letter('b')])
    expect(await run()).toEqual({ sent: 2 })
    await kafka.write('dlt', [letter('c'), letter('d')])
    // The first fetch reads the journal, once the ranges are fixed.
    kafka.before('Fetch', async () => {
      await kafka.write('dlt', [letter('e'), letter('f')])
      await kafka.truncate('dlt', deletedEnd)
    })
    expect(await run(given)).toEqual(outcome)
  })
}

redriveTest(
  'a redrive that meets a deletion says if it was also interrupted',
  async ({ kafka, run }) => {
    await kafka.write('dlt', [letter('a')])
    expect(await run()).toEqual({ sent: 1 })
    await kafka.write('dlt', [letter('b'), letter('c')])
    const stop = new AbortController()
    kafka.before('Fetch', () => kafka.truncate('dlt', 2n))
    kafka.before('Produce', () => stop.abort())
    expect(await run({ signal: stop.signal })).toEqual({
      sent: 1,
      error: `interrupted, and ${deletedUnread('1 unsent dead letter was').error}`,
    })
  },
)

redriveTest(
  "a journal that expires, is blocked or can't be parsed stops the run",
  async ({ kafka, run }) => {
    await kafka.write('dlt', [letter('a')])
    for (const config of [{}, { 'retention.ms': '-1', 'retention.bytes': '1000' }]) {
      await kafka.create(journal, config)
      await expect(run()).rejects.toThrow('retention would delete')
      await kafka.delete(journal)
    }
    expect(await run()).toEqual({ sent: 1 })
    const { key } = (await kafka.read(journal))[0]!
    await kafka.write(journal, [
      { key: key!, value: null },
      { key: 'dlt/former/0/0', value: '?' },
    ])
    expect(await run()).toEqual({ sentEarlier: 1, foundInTarget: 1 })
    const end = await kafka.begin(journal, { key: key!, value: '?' })
    await kafka.begin('dlt', { value: 'hidden' }, 'service')
    expect(await run({ isDryRun: true })).toEqual({
      heldBack: 1,
      sentEarlier: 1,
      warnings: [containing('hides up to 1 dead letter'), containing('still open')],
    })
    kafka.clock.schedule(3000, () => end('commit'))
    await expect(run()).rejects.toThrow('not written by this release')
  },
)

redriveTest(
  'a missing permission stops a real run, but a dry run only reports it',
  async ({ kafka, run }) => {
    await kafka.write('dlt', [letter('a', { offset: 0 })])
    await kafka.write('t', ['a'])
    await kafka.deny('WRITE TRANSACTIONAL_ID *')
    await expect(run()).rejects.toThrow('--no-transactions')
    await kafka.deny('READ TOPIC t')
    await kafka.deny('WRITE TOPIC t')
    expect(await run({ isTransactional: false })).toEqual({ refused: ['bad-target 0:0'] })
    expect(await run({ isDryRun: true })).toEqual({ sent: 1, unwritable: ['t'] })
    await kafka.write(journal, [{ key: 'other', value: '' }])
    await kafka.deny(`READ TOPIC ${journal}`)
    await expect(run({ isTransactional: false })).rejects.toThrow(/authoriz/i)
    await kafka.deny(`DESCRIBE TOPIC ${journal}`)
    await expect(run()).rejects.toThrow(`WRITE on ${journal}`)
    expect(await run({ isDryRun: true })).toEqual({
      sent: 1,
      unwritable: [journal, 't'],
      warnings: [containing('not authorized')],
    })
    await kafka.write('dlt', [letter(null, { offset: 0 }, { prefix: share })])
    expect(await run({ isDryRun: true })).toEqual(
      expect.objectContaining({ error: containing('READ on t,') }),
    )
  },
)

for (const topic of ['t', 'dlt']) {
  redriveTest(
    `a run stops after its transaction if ${topic} is recreated`,
    async ({ kafka, run }) => {
      await kafka.recreate('t')
      await kafka.write('dlt', Array(501).fill(letter('a')))
      kafka.before('EndTxn', () => kafka.recreate(topic))
      expect(await run()).toEqual({
        sent: 500,
        error: containing(`${topic} was recreated`),
        ...(topic === 'dlt' && { isPermanent: true }),
      })
    },
  )
}

redriveTest('a rate spaces out the records', async ({ kafka, run }) => {
  await kafka.write('dlt', [letter('a'), letter('b')])
  expect(await run({ rate: 1 })).toEqual({ sent: 2 })
  const [first, second] = await kafka.read('t')
  expect((second!.timestamp! - first!.timestamp!) / 1000).toBeCloseTo(1, 0)
})

redriveTest('the web UI learns which of its records are missing or left', async ({ kafka }) => {
  await kafka.write('dlt', [letter('a')])
  const chosen = { topic: 'dlt', records: [at(0n), at(1n)] }
  const signal = AbortSignal.abort()
  expect(await sendBack(kafka.cluster, chosen, { signal })).toMatchObject({
    problems: [],
    missing: 0,
    left: chosen,
  })
  expect(await sendBack(kafka.cluster, chosen)).toMatchObject({ missing: 1, left: null })
  expect((await sendBack(kafka.cluster, chosen)).problems).toEqual([
    containing('sent back earlier'),
  ])
})

redriveTest('the readers of a target are the groups with offsets in it', async ({ kafka }) => {
  await kafka.create('other')
  for (const group of ['b', 'a']) await kafka.commit(group, 't', 0n)
  await kafka.commit('c', 'other', 0n)
  expect(await findReaders(kafka.cluster, ['t'])).toEqual({
    groupsByTopic: new Map([['t', ['a', 'b']]]),
    isComplete: true,
  })
  await kafka.deny('DESCRIBE GROUP a')
  expect(await findReaders(kafka.cluster, ['t'])).toEqual({
    groupsByTopic: new Map([['t', ['b']]]),
    isComplete: false,
  })
})

redriveTest(
  'after a copy has moved the letters, each send in the target stands for exactly one',
  async ({ kafka, run }) => {
    await kafka.write('dlt', [letter('twin'), letter('moved'), letter('twin')])
    const headers = { [sourceHeader]: 'dlt:0:0', [countHeader]: 1 }
    await kafka.write('t', [{ value: 'moved', headers }])
    expect(await run({ records: [at(0n)] })).toEqual({ sent: 1 })
    expect(await run()).toEqual({ sent: 1, sentEarlier: 2, foundInTarget: 1 })
    expect(await kafka.readValues('t')).toEqual(['moved', 'twin', 'twin'])
  },
)

redriveTest(
  'a letter does without its original if the read is denied, but not if it fails',
  async ({ kafka }) => {
    const headers = toHeaders(letter('a', { offset: 0 }).headers!)
    const record = { topic: 'dlt', ...at(0n), timestamp: 0, key: null, value: Buffer.from('a') }
    const failure = parseFailure(headers)
    const attach = () =>
      attachOriginals(kafka.cluster, [{ ...record, headers, failure, original: 'no-offset' }])
    for (const api of ['Metadata', 'ListOffsets']) {
      kafka.before(api, () => Promise.reject(new KafkaError('UNKNOWN_SERVER_ERROR', 'failed')))
      await expect(attach()).rejects.toMatchObject({ error: 'UNKNOWN_SERVER_ERROR' })
    }
    await kafka.write('t', ['a'])
    await kafka.deny('READ TOPIC t')
    expect(await attach()).toMatchObject([{ original: 'denied' }])
  },
)

redriveTest('a run tolerates a failed abort, but never hides a bug', async ({ kafka, run }) => {
  await kafka.write('dlt', [letter('a')])
  const bug = new TypeError('a bug')
  for (const api of ['InitProducerId', 'EndTxn']) {
    kafka.before(api, () => Promise.reject(bug))
    await expect(run()).rejects.toBe(bug)
  }
  const failAbort = (error: Error) => {
    kafka.before('Produce', () => Promise.reject(new KafkaError('INVALID_RECORD', 'rejected')))
    kafka.before('EndTxn', () => Promise.reject(error))
    return run()
  }
  expect(await failAbort(new KafkaError('UNKNOWN_SERVER_ERROR'))).toMatchObject({
    error: 'rejected',
  })
  await expect(failAbort(bug)).rejects.toBe(bug)
})

redriveTest(
  'a compacted topic only counts as having deleted a key where its log can show that',
  async ({ kafka, run }) => {
    const topic = 'table'
    await kafka.create(topic, { 'cleanup.policy': 'compact,delete' })
    await kafka.write(topic, [
      ...['expired', 'current', 'retried'].map((key) => ({ key, value: 'v' })),
      { key: 'retried', value: 'v', headers: { [sourceHeader]: 'dlt:0:0' } },
    ])
    await kafka.truncate(topic, 1n)
    const rows: [why: string, key: string, string | null, Origin, isSent: boolean][] = [
      ['the later record is this very letter', 'retried', 'v', { offset: 2 }, true],
      ['the later record is another letter', 'retried', 'v', { offset: 2 }, false],
      ['the key is gone from a retained offset', 'absent', 'v', { offset: 1 }, false],
      ['a tombstone revives nothing', 'absent', null, { offset: 1 }, true],
      ['retention has removed the offset', 'expired', 'v', { offset: 0 }, true],
      ['the partition does not exist', 'absent', 'v', { partition: 1, offset: 1 }, true],
    ]
    await kafka.write(
      'dlt',
      rows.map(([, key, value, origin]) => letter(value, { topic, ...origin }, { key })),
    )
    for (const [offset, [why, , , , isSent]] of rows.entries()) {
      const outcome = await run({ isDryRun: true, records: [at(BigInt(offset))] })
      expect(outcome, why).toMatchObject(
        isSent ? { sent: 1 } : { refused: [`newer-value 0:${offset}`] },
      )
    }
  },
)

redriveTest(
  'a topic that has just become compacted may have keyless records',
  async ({ kafka, run }) => {
    await kafka.write('t', ['keyless', { key: 'k', value: 'new' }])
    await setTopicConfigs(kafka, 't', { 'cleanup.policy': 'compact' })
    await kafka.write('dlt', [letter('old', {}, { key: 'k' })])
    expect(await run()).toEqual({ refused: ['newer-value 0:0'] })
  },
)

redriveTest('a run needs its journal, whoever creates it', async ({ kafka, run }) => {
  await kafka.write('dlt', [letter('a')])
  kafka.before('CreateTopics', () => kafka.create(journal, { 'cleanup.policy': 'compact' }))
  expect(await run()).toEqual({ sent: 1 })
  await kafka.delete(journal)
  kafka.rewrite(createTopics, ({ topics }) => {
    topics[0]!.errorCode = code('POLICY_VIOLATION')
  })
  await expect(run()).rejects.toThrow(`can't create ${journal}`)
})

redriveTest(
  'an open transaction in the journal stops a run, and a cancelled run stops waiting',
  async ({ kafka, run }) => {
    await kafka.create(journal, { 'cleanup.policy': 'compact' })
    await kafka.write('dlt', [letter('a')])
    await kafka.begin(journal, { key: 'other', value: '' })
    expect(await run({ signal: AbortSignal.abort() })).toEqual({})
    await expect(run()).rejects.toThrow('is still open')
    expect(await kafka.readValues('t')).toEqual([])
  },
)

for (const [error, outcome] of [
  ['UNKNOWN_SERVER_ERROR', { uncertain: 1 }],
  ['INVALID_RECORD', {}],
] as const) {
  redriveTest(`a record that fails with ${error} is not noted as sent`, async ({ kafka, run }) => {
    await kafka.write('dlt', [letter('a')])
    kafka.rewrite(produce, ({ responses }) => {
      const failure = { errorCode: code(error), errorMessage: 'failed' }
      Object.assign(responses[0]!.partitionResponses[0]!, failure)
    })
    expect(await run({ isTransactional: false })).toEqual({
      ...outcome,
      error: 'failed',
      isPermanent: true,
    })
    expect(await kafka.read(journal)).toEqual([])
  })
}

redriveTest(
  'a record that times out and is then refused may have been sent',
  async ({ kafka, run }) => {
    await kafka.write('dlt', [letter('a')])
    let attempts = 0
    kafka.rewrite(produce, ({ responses }) => {
      const error = ++attempts === 1 ? 'REQUEST_TIMED_OUT' : 'TOPIC_AUTHORIZATION_FAILED'
      responses[0]!.partitionResponses[0]!.errorCode = code(error)
    })
    expect(await run({ isTransactional: false })).toMatchObject({ uncertain: 1 })
    expect(await kafka.readValues('t')).toEqual(['a'])
  },
)

for (const [api, name, isPermanent, uncertain] of [
  ['EndTxn', 'COORDINATOR_NOT_AVAILABLE', false, 1],
  ['Produce', 'INVALID_RECORD', true, 0],
] as const) {
  redriveTest(`the web UI offers a retry after ${name}: ${!isPermanent}`, async ({ kafka }) => {
    await kafka.write('dlt', [letter('a')])
    const fail = () => {
      kafka.before(api, fail)
      throw new KafkaError(name)
    }
    kafka.before(api, fail)
    const chosen = { topic: 'dlt', records: [at(0n), at(1n)] }
    expect(await sendBack(kafka.cluster, chosen)).toMatchObject({
      ...{ sent: [], missing: 0, uncertain },
      left: isPermanent ? null : chosen,
    })
  })
}

redriveTest('a failed search for earlier sends stops the run', async ({ kafka, run }) => {
  await kafka.write('dlt', [letter('a')])
  await kafka.write('t', [{ value: 'a', headers: { [sourceHeader]: 'dlt:0:0', [countHeader]: 1 } }])
  kafka.rewrite(listOffsets, ({ topics }) => {
    for (const { name, partitions } of topics) {
      if (name === 't') partitions[0]!.errorCode = code('UNKNOWN_SERVER_ERROR')
    }
  })
  expect(await run()).toEqual({ error: expect.any(String), isPermanent: true })
})

redriveTest(
  "a failure to describe a target isn't taken for a missing permission",
  async ({ kafka }) => {
    for (const error of [new TypeError('a bug'), new KafkaError('UNKNOWN_SERVER_ERROR')]) {
      kafka.before('DescribeConfigs', () => Promise.reject(error))
      await expect(findTarget(kafka.cluster, 't')).rejects.toThrow(error.message)
    }
  },
)

redriveTest(
  'a target may gain partitions, but one that has lost some is new',
  async ({ kafka }) => {
    const target = (await findTarget(kafka.cluster, 't')) as Target
    await checkTargets(kafka.cluster, [{ ...target, partitionCount: 1 }])
    const checked = checkTargets(kafka.cluster, [{ ...target, partitionCount: 3 }])
    await expect(checked).rejects.toThrow('t was recreated')
  },
)

redriveTest("the readers are incomplete if a broker can't list its groups", async ({ kafka }) => {
  kafka.rewrite(listGroups, (response) => {
    response.errorCode = code('UNKNOWN_SERVER_ERROR')
  })
  expect(await findReaders(kafka.cluster, ['t'])).toMatchObject({ isComplete: false })
})

redriveTest('a chosen offset only applies to its own partition', async ({ kafka }) => {
  await kafka.write(
    't',
    [0, 0, 1, 1].map((partition) => ({ value: 'v', partition })),
  )
  expect(await findRanges(kafka.cluster, 't', [at(0n), at(1n, 1)])).toEqual([
    { topic: 't', topicId: kafka.cluster.cache.idOf('t'), partition: 0, start: 0n, end: 1n },
    { topic: 't', topicId: kafka.cluster.cache.idOf('t'), partition: 1, start: 1n, end: 2n },
  ])
})

redriveTest('a chunk ends after a mebibyte, and none is empty', async ({ kafka }) => {
  await kafka.write('dlt', Array(4).fill('v'.repeat(512 * 1024)))
  const sizes: number[] = []
  const ranges = await findRanges(kafka.cluster, 'dlt')
  await readLetters(kafka.cluster, ranges, async (chunk) => sizes.push(chunk.length) > 0)
  expect(sizes).toEqual([2, 2])
})

redriveTest("a letter's original is looked up in its own partition", async ({ kafka, run }) => {
  await kafka.write('t', ['a', { value: 'b', partition: 1 }])
  await kafka.write(
    'dlt',
    [0, 1].map((partition) => letter(null, { partition, offset: 0 }, { prefix: share })),
  )
  expect(await run()).toMatchObject({ sent: 2 })
  expect([await kafka.readValues('t'), await kafka.readValues('t', 1)]).toEqual([
    ['a', 'a'],
    ['b', 'b'],
  ])
})

redriveTest("a letter in Base64 stays if its original can't be read", async ({ kafka, run }) => {
  await kafka.write('t', ['a'])
  await kafka.write('dlt', [letter('"YQ=="', { offset: 0 }, { headers: { __TypeId__: '[B' } })])
  await kafka.deny('READ TOPIC t')
  expect(await run()).toEqual({ error: containing('READ on t,'), isPermanent: true })
})

test("a condition sees the original's headers, and those that only the letter has", () => {
  const headers = toHeaders({ shared: 'letter', extra: 'letter' })
  const original = { headers: toHeaders({ shared: 'original', own: 'original' }), differs: false }
  const record = { topic: 'dlt', ...at(0n), timestamp: 0, key: null, value: null, failure: null }
  const seen = recordHeaders(viewLetter({ ...record, headers, original }).cursor)
  expect(seen.map(({ key, value }) => `${key}=${Buffer.from(value!)}`)).toEqual([
    'shared=original',
    'own=original',
    'extra=letter',
  ])
})
