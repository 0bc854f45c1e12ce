import { expect, test } from 'vitest'
import { Failures } from '../../../../src/cli/tools/console-producer/failures.ts'
import type { FailedRecord } from '../../../../src/client/producer/settings.ts'
import { type ErrorName, KafkaError } from '../../../../src/protocol/errors.ts'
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

function taken(records: FailedRecord[], { isKafkaScript }: { isKafkaScript: boolean }) {
  const machine = { ...scriptedMachine(), hasKafkaSyntax: isKafkaScript }
  const failures = new Failures(
    machine,
    { suggest, clientId: 'me', user: 'ann' },
    { isQuiet: false },
  )
  const error = records[0]!.error
  failures.take({ topic: 't', partition: 0, ranges: [], count: 0, error, records: () => records })
  return { code: failures.exitCode, count: failures.count, text: machine.err() }
}

test('consecutive lines with the same error are reported in one message', () => {
  const { text, code, count } = taken(failed('MESSAGE_TOO_LARGE', 0, 1, 2, 7), {
    isKafkaScript: false,
  })
  expect(text).toBe(
    'lines 1 to 3 were not delivered: the reason (RecordTooLarge)\n' +
      'line 8 was not delivered: the reason (RecordTooLarge)\n',
  )
  expect({ code, count }).toEqual({ code: 1, count: 4 })
})

test('batches that fail one after the other with the same error are reported together', () => {
  const machine = scriptedMachine()
  const failures = new Failures(machine, { suggest, clientId: 'me' }, { isQuiet: false })
  const error = new KafkaError('KAFKA_STORAGE_ERROR', 'The disk of the broker is full.')
  for (const first of [4, 6, 8, 20]) {
    const records = () => failed('KAFKA_STORAGE_ERROR', first, first + 1)
    failures.take({ topic: 't', partition: 0, ranges: [], count: 2, error, records })
  }
  const [one, others, later] = ['lines 5 to 6', 'lines 7 to 10', 'lines 21 to 22']
  const text = (lines: string) => `${lines} were not delivered: the reason (KafkaStorage)\n`
  expect(machine.err()).toBe(text(one) + text(others) + text(later))
  failures.reportRest()
  expect(machine.err()).toBe(text(one) + text(others) + text(later))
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
