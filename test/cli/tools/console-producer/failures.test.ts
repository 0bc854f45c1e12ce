import { expect, test } from 'vitest'
import { Failures } from '../../../../src/cli/tools/console-producer/failures.ts'
import type { FailedRecord } from '../../../../src/client/producer/settings.ts'
import { type ErrorName, KafkaError } from '../../../../src/protocol/errors.ts'
import { SimClock } from '../../../sim/clock.ts'
import { scriptedMachine } from '../../machine.ts'

const failed = (error: ErrorName, ...numbers: number[]): FailedRecord[] =>
  numbers.map((number) => ({
    number,
    keySize: -1,
    valueSize: 7,
    error: new KafkaError(error, 'the reason'),
    isBystander: false,
  }))

const suggest = (words: readonly string[]) => `jackdaw ${words.join(' ')}`

function begin({ isKafkaScript = false, isTyped = false } = {}) {
  const clock = new SimClock()
  const machine = { ...scriptedMachine(), clock, hasKafkaSyntax: isKafkaScript }
  const failures = new Failures(
    machine,
    { suggest, clientId: 'me', user: 'ann' },
    {
      isQuiet: false,
      isTyped,
      ledger: { noteFailure() {} },
      clearProgress: () => machine.stderr.write('^'),
    },
  )
  const take = (records: FailedRecord[], fate: 'refused' | 'unknown' = 'refused') => {
    const batch = { topic: 't', partition: 0, ranges: [], count: records.length, fate }
    failures.take({ ...batch, error: records[0]!.error, records: () => records })
  }
  return { failures, take, clock, err: machine.err }
}

function taken(records: FailedRecord[], options: { isKafkaScript: boolean }) {
  const { failures, take, err } = begin(options)
  take(records)
  return { code: failures.exitCode, count: failures.count, text: err().replace('^', '') }
}

test.each([
  [[4], 'line 5 was'],
  [[0, 1, 2, 7], 'lines 1 to 3 and 8 were'],
  [[2, 0, 1], 'lines 1 to 3 were'],
  [[0, 2, 4, 6, 8], 'lines 1, 3, 5, 7 and 9 were'],
  [[0, 2, 4, 6, 8, 1, 3, 5, 7], 'lines 1 to 9 were'],
])('the records %j of one batch are reported in one message', (numbers, subject) => {
  expect(taken(failed('MESSAGE_TOO_LARGE', ...numbers), { isKafkaScript: false })).toEqual({
    text: `${subject} not delivered: the reason (RecordTooLarge)\n`,
    code: 1,
    count: numbers.length,
  })
})

test('each cause is explained once and then names its lines, after the progress line is erased', () => {
  const { failures, take, err } = begin()
  for (let first = 0; first < 70; first += 10) {
    take(failed('NOT_ENOUGH_REPLICAS', first, first + 1))
    take(failed('MESSAGE_TOO_LARGE', first + 5))
  }
  failures.reportRest()
  expect(err().split('\n')).toEqual([
    '^lines 1 to 2 were not delivered: the reason (NotEnoughReplicas)',
    '^line 6 was not delivered: the reason (RecordTooLarge)',
    '^lines 11 to 12, 21 to 22, 31 to 32, 41 to 42, 51 to 52 and 61 to 62 were not delivered, for the same reason (NotEnoughReplicas)',
    '^lines 16, 26, 36, 46, 56 and 66 were not delivered, for the same reason (RecordTooLarge)',
    '',
  ])
})

test.each(['ascending', 'descending'])(
  'of too many lines in %s order, the first are named',
  (order) => {
    const numbers = Array.from({ length: 2500 }, (_, index) => 2 * index)
    if (order === 'descending') numbers.reverse()
    expect(taken(failed('MESSAGE_TOO_LARGE', ...numbers), { isKafkaScript: false }).text).toMatch(
      /^lines 1, 3, (\d+, ){997}1999 and 1,500 more between 2001 and 4999 were not delivered/,
    )
  },
)

test('messages that differ only in their numbers have one cause', () => {
  const { take, err } = begin()
  for (const number of [1, 2, 3]) {
    const error = new KafkaError(
      'REQUEST_TIMED_OUT',
      `Expiring ${number} record(s) for t-${number}`,
    )
    take([{ ...failed('REQUEST_TIMED_OUT', number)[0]!, error }])
  }
  expect(err().match(/\n/g)).toHaveLength(1)
})

test('an endless input gets its counts at growing intervals', () => {
  const { take, clock, err } = begin()
  for (let second = 0; second < 70; second++) {
    take(failed('NOT_ENOUGH_REPLICAS', second))
    clock.advance(1000)
  }
  expect(err().match(/lines? \d+( to \d+)?/g)).toEqual([
    'line 1',
    'lines 2 to 11',
    'lines 12 to 31',
  ])
})

test('a person who types hears of each failure at once', () => {
  const { take, err } = begin({ isTyped: true })
  for (const number of [0, 1]) take(failed('NOT_ENOUGH_REPLICAS', number))
  expect(err()).toContain('line 2 was not delivered, for the same reason')
})

test('a record that may be stored is not called undelivered', () => {
  const { take, err } = begin()
  take(failed('NETWORK_EXCEPTION', 0), 'unknown')
  expect(err()).toBe(
    '^line 1 was not acknowledged, but may have been stored: the reason (Network)\n',
  )
})

test.each(['CLUSTER_AUTHORIZATION_FAILED', 'TOPIC_AUTHORIZATION_FAILED'] as const)(
  'a user without permission reads who can grant it, also after %s',
  (error) => {
    const { text } = taken(failed(error, 0, 1), { isKafkaScript: false })
    expect(text).toBe(
      'lines 1 to 2 were not delivered: ann is not authorized to write to t\n' +
        'an administrator can grant access with: jackdaw acls --add --allow-principal User:ann --operation Write --topic t\n',
    )
  },
)

test('in a script, failed records are logged as by Kafka', () => {
  const { text } = taken(failed('MESSAGE_TOO_LARGE', 0), { isKafkaScript: true })
  expect(text).toMatch(
    /^\[.{23}\] ERROR Error when sending message to topic t with key: null, value: 7 bytes with error: \(org\.apache\.kafka\.clients\.producer\.internals\.ErrorLoggingCallback\)\norg\.apache\.kafka\.common\.errors\.RecordTooLargeException: the reason\n$/,
  )
})

test.each<{ error: ErrorName; why: string }>([
  { error: 'MESSAGE_TOO_LARGE', why: 'the record is too large' },
  { error: 'INVALID_RECORD', why: 'a compacted topic requires keys' },
  { error: 'TOPIC_AUTHORIZATION_FAILED', why: 'the user may not write' },
  { error: 'NETWORK_EXCEPTION', why: 'the connection was lost' },
])('in a script, the exit code is 0 after $error, as in Kafka: $why', ({ error }) => {
  expect(taken(failed(error, 0), { isKafkaScript: true }).code).toBe(0)
})

test('in a script, an invalid topic name is logged as by Kafka’s producer', () => {
  const records = failed('INVALID_TOPIC_EXCEPTION', 0).map((each) => ({
    ...each,
    error: new KafkaError('INVALID_TOPIC_EXCEPTION', 'Invalid topics: [a b]'),
  }))
  expect(taken(records, { isKafkaScript: true }).text).toContain(
    'ERROR [Producer clientId=me] Metadata response reported invalid topics [a b] (org.apache.kafka.clients.Metadata)\n',
  )
})
