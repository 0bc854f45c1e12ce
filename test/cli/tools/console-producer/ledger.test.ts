/** What a write says of its records, after each kind of attempt. */
import { expect, test } from 'vitest'
import { WriteLedger } from '../../../../src/cli/tools/console-producer/ledger.ts'
import type { ProducerOptions, RecordFate } from '../../../../src/client/producer/settings.ts'
import { produce } from '../../../../src/protocol/apis/produce.ts'
import { diskFullText, quotaSpentText } from '../../../../src/protocol/error-texts.ts'
import { code, type ErrorName } from '../../../../src/protocol/errors.ts'
import type { Fault } from '../../../client/support/scripted-cluster.ts'
import { pass, play } from '../../../client/support/time.ts'
import { beginCluster, write } from './scripted-write.ts'

const none = { acknowledged: 0, refused: 0, unknown: 0, 'not sent': 0 }

test.each<[Partial<Record<RecordFate, number>>, string]>([
  [{}, 'Nothing was sent.'],
  [{ 'not sent': 2 }, 'Nothing was sent.'],
  [{ acknowledged: 1200 }, 'Wrote 1,200 records to t.'],
  [{ refused: 1 }, 'Wrote 0 of 1 record to t; 1 was refused.'],
  [
    { acknowledged: 3, refused: 2, 'not sent': 1 },
    'Wrote 3 of 6 records to t; 2 were refused and 1 was not sent.',
  ],
  [{ unknown: 1 }, '1 record may have been stored in t, but it was not acknowledged.'],
  [
    { unknown: 2, 'not sent': 3 },
    '2 of 5 records may have been stored in t, but none was acknowledged; 3 were not sent.',
  ],
  [
    { acknowledged: 3, unknown: 4, refused: 1 },
    'Wrote at least 3 of 8 records to t; 4 more may have been stored and 1 was refused.',
  ],
])('a ledger with %j says: %s', (counts, sentence) => {
  const ledger = new WriteLedger('t', () => [])
  for (const [fate, count] of Object.entries(counts))
    ledger.noteFailure({ fate: fate as RecordFate, count })
  expect(ledger.describe()).toBe(sentence)
})

// Each character is a record: + is acknowledged, - is refused, and ? is unknown.
test.each([
  ['++--', 'Everything up to record 2 was stored, and nothing after it.'],
  ['+-+-', 'Everything up to record 1 was stored, and nothing after record 3.'],
  ['++?-', 'Everything up to record 2 was stored, and nothing after record 3.'],
  ['++-?', 'Everything up to record 2 was stored.'],
  ['-?+-', 'Nothing after record 3 was stored.'],
  ['-+', null],
  ['??', null],
  ['--', null],
  ['++', null],
])('a ledger with the records %s advises: %s', (records, sentence) => {
  const ledger = new WriteLedger('t', () => [])
  // Partitions don't settle their batches in the order of the input.
  for (const [first, mark] of [...[...records].entries()].reverse()) {
    const batch = { topic: 't', partition: 0, count: 1, ranges: [{ first, count: 1 }] }
    if (mark !== '+') ledger.noteFailure({ ...batch, fate: mark === '?' ? 'unknown' : 'refused' })
    else
      ledger.noteDelivery({
        ...batch,
        fate: 'acknowledged',
        baseOffset: 0n,
        mayRepeat: false,
        highestNumber: first,
      })
  }
  expect(ledger.describeResumption()).toBe(sentence)
})

const failWith = (error: ErrorName): Fault => ({ kind: 'error', error })
const lost: Fault = { kind: 'lose-response' }

test.each<{
  attempts: (Fault | null)[]
  fate: RecordFate
  why: string
  settings?: ProducerOptions
}>([
  { attempts: [lost, null], fate: 'acknowledged', why: 'a retry is acknowledged' },
  { attempts: [failWith('NOT_ENOUGH_REPLICAS')], fate: 'refused', why: 'all attempts are refused' },
  {
    attempts: [failWith('NOT_LEADER_OR_FOLLOWER')],
    fate: 'refused',
    why: 'the broker was not the leader',
  },
  { attempts: [lost], fate: 'unknown', why: 'no response arrives' },
  {
    attempts: [lost, failWith('INVALID_RECORD')],
    fate: 'unknown',
    why: 'only the last attempt is refused',
  },
  {
    attempts: [failWith('NOT_ENOUGH_REPLICAS_AFTER_APPEND'), failWith('NOT_ENOUGH_REPLICAS')],
    fate: 'unknown',
    why: 'the first error came after the append',
  },
  { attempts: [failWith('UNKNOWN_SERVER_ERROR')], fate: 'unknown', why: 'the error says nothing' },
  { attempts: [failWith('KAFKA_STORAGE_ERROR')], fate: 'unknown', why: 'a disk failed midway' },
  {
    attempts: [failWith('KAFKA_STORAGE_ERROR'), failWith('NOT_LEADER_OR_FOLLOWER')],
    fate: 'unknown',
    why: 'a disk failed before the leader moved',
  },
  { attempts: [null], fate: 'not sent', why: 'it is too large', settings: { maxRequestSize: 10 } },
  { attempts: [null], fate: 'acknowledged', why: 'acks=0 is clean', settings: { acks: 0 } },
  { attempts: [lost], fate: 'unknown', why: 'acks=0 loses its connection', settings: { acks: 0 } },
  {
    attempts: [failWith('INVALID_RECORD')],
    fate: 'refused',
    why: 'acks=0 is refused',
    settings: { acks: 0 },
  },
])('a record is $fate if $why', async ({ attempts, fate, settings }) => {
  const { cluster } = await beginCluster()
  const left = [...attempts]
  cluster.produceFault = () => (left.length > 1 ? left.shift()! : left[0]!)
  const { ledger, code } = write(cluster, { count: 3, settings: { retries: 2, ...settings } })
  const isSuccess = fate === 'acknowledged' || settings?.acks === 0
  expect(await play(cluster.clock, code)).toBe(isSuccess ? 0 : 1)
  expect(ledger.counts).toEqual({ ...none, [fate]: 3 })
})

test.each([
  {
    response: { errorCode: code('NOT_LEADER_OR_FOLLOWER'), baseOffset: 0n },
    fate: 'unknown',
    why: 'its leader resigns after the append',
  },
  {
    response: {
      errorCode: code('KAFKA_STORAGE_ERROR'),
      baseOffset: -1n,
      errorMessage: diskFullText,
    },
    fate: 'refused',
    why: 'the disk is full',
  },
  {
    response: {
      errorCode: code('KAFKA_STORAGE_ERROR'),
      baseOffset: -1n,
      errorMessage: quotaSpentText,
    },
    fate: 'refused',
    why: 'the disk quota is spent',
  },
  { response: null, fate: 'unknown', why: 'the response leaves its partition out' },
])('a record is $fate if $why', async ({ response, fate }) => {
  const { cluster } = await beginCluster()
  cluster.brokers.get(1)!.on(produce, ({ topicData }) => ({
    responses: [
      {
        topicId: topicData[0]!.topicId,
        partitionResponses: response === null ? [] : [{ index: 0, ...response }],
      },
    ],
  }))
  const { ledger, code } = write(cluster, { count: 1, settings: { retries: 1 } })
  await play(cluster.clock, code)
  expect(ledger.counts).toEqual({ ...none, [fate]: 1 })
})

test('an interrupted write tells the batch in flight from those behind it', async () => {
  const { cluster, partition } = await beginCluster()
  cluster.produceFault = () => ({ kind: 'no-response' })
  const { feed } = write(cluster, { count: 3, settings: { batchSize: 1 } })
  await pass(cluster.clock, 100)
  expect(partition.values).toEqual(['1'])
  expect(feed.describeStop()).toBe(
    'Stopped waiting for the brokers. 1 of 3 records may have been stored in t, but none was acknowledged; 2 were not sent.',
  )
})

test('an interrupted write counts a refused batch as unknown only while it repeats it', async () => {
  const { cluster } = await beginCluster()
  const attempts: (Fault | null)[] = [null, failWith('NOT_ENOUGH_REPLICAS')]
  cluster.produceFault = () => (attempts.length > 0 ? attempts.shift()! : { kind: 'no-response' })
  const { feed } = write(cluster, { count: 2, settings: { batchSize: 1 } })
  await pass(cluster.clock, 50)
  expect(feed.describeStop()).toContain('Wrote 1 of 2 records to t; 1 was refused.')
  await pass(cluster.clock, 2000)
  expect(feed.describeStop()).toContain('1 more may have been stored.')
})

test('a write without a leader has sent nothing', async () => {
  const { cluster } = await beginCluster()
  cluster.move('t', 0, -1)
  const { feed } = write(cluster, { count: 3 })
  await pass(cluster.clock, 100)
  expect(feed.describeUnconfirmed()).toBe('Nothing was sent. Not acknowledged yet: lines 1 to 3.')
})
