import { expect, test } from 'vitest'
import {
  advise,
  type Circumstances,
  type ClientProfile,
  describeClient,
  profileClient,
} from '../../src/drill/advice.ts'
import type { Connection } from '../../src/drill/service-timeline.ts'

const connect = (kind: string | null, fields: Partial<Connection>) =>
  ({
    ...{ library: '', libraryVersion: '', clientId: 'billing' },
    ...{ acks: -1, isIdempotent: false, transactionalId: null },
    activities: kind === null ? [] : [{ kind }],
    ...fields,
  }) as Connection

test.each([
  ['librdkafka', '2.16.0', 'rdkafka', 'librdkafka 2.16'],
  ['confluent-kafka-python', '2.6.1-rdkafka-2.16.0', 'billing', 'librdkafka 2.16'],
  ['apache-kafka-java', '4.3.1', 'consumer-billing-1', 'Java client 4.3'],
  ['apache-kafka-java', '4.3.1', 'billing-5f-StreamThread-1-consumer', 'Kafka Streams 4.3'],
  ['', '', 'kafkajs', 'kafkajs'],
  ['kgo', 'v1.19.5', 'kgo', 'franz-go 1.19'],
  ['', '', 'sarama', 'sarama'],
  ['aiokafka', '0.12.0', 'billing', 'aiokafka 0.12'],
  ['', '', 'billing', ''],
])('a consumer with "%s" "%s" and the ID %s is "%s"', (library, libraryVersion, clientId, name) => {
  const client = profileClient([connect('fetch', { library, libraryVersion, clientId })])
  expect(describeClient(client)).toBe(name)
})

test.each<[string, Connection[], string]>([
  ['a plain producer', [connect('produce', {})], 'acks=all, not idempotent'],
  ['an idempotent one', [connect('produce', { isIdempotent: true })], 'acks=all, idempotent'],
  [
    'a transactional one',
    [connect('produce', { transactionalId: 't' })],
    'acks=all, transactional',
  ],
  [
    'the weakest of two',
    [connect('produce', { isIdempotent: true }), connect('produce', { acks: 1 })],
    'acks=1, not idempotent',
  ],
  [
    'the one of two that is not idempotent',
    [connect('produce', { isIdempotent: true }), connect('produce', {})],
    'acks=all, not idempotent',
  ],
  ['no idle connection', [connect(null, { library: 'librdkafka' })], ''],
])('the profile describes %s', (_name, connections, description) => {
  expect(describeClient(profileClient(connections))).toBe(description)
})

const safe = { acks: -1, isIdempotent: true, transactionalId: null }
const retrying = { producer: { ...safe, isIdempotent: false } }

type Details = Partial<
  ClientProfile & Pick<Circumstances, 'commitsPeriodically' | 'exits' | 'isSkipped'>
>

test.each<[string, Circumstances['drill'], Circumstances['problem'], Details, string]>([
  [
    'a timer commits',
    'kill',
    'lost',
    { commitsPeriodically: true },
    'enable.auto.offset.store=false',
  ],
  [
    'Java has no offset store',
    'kill',
    'lost',
    { commitsPeriodically: true, family: 'java' },
    'enable.auto.commit=false',
  ],
  ['the service commits itself', 'kill', 'lost', {}, 'lowest finished offset'],
  ['the shutdown is at fault', 'sigterm', 'lost', {}, 'producer.flush()'],
  [
    'the rebalance is at fault',
    'second-instance',
    'lost',
    { family: 'java' },
    'onPartitionsRevoked',
  ],
  [
    'only the leader had the record',
    'leader',
    'lost',
    { producer: { ...safe, acks: 1 } },
    'acks=all',
  ],
  ['the service went on', 'rejected', 'lost', {}, 'delivery report'],
  ['the service crashed', 'rejected', 'lost', { exits: 1 }, 'an offset is committed while'],
  ['good records went too', 'malformed', 'lost', {}, 'not for the whole batch'],
  [
    'it was never fetched',
    'new-partition',
    'lost',
    { isSkipped: true },
    'auto.offset.reset=earliest',
  ],
  [
    'KafkaJS has its own option',
    'new-partition',
    'lost',
    { isSkipped: true, family: 'kafkajs' },
    'fromBeginning',
  ],
  ['a retry was overtaken', 'retriable', 'reordered', retrying, 'enable.idempotence=true'],
  ['the producer keeps the order', 'retriable', 'reordered', {}, 'concurrently'],
  ['a retry was appended', 'lost-response', 'duplicated', retrying, 'enable.idempotence=true'],
  [
    "idempotence doesn't survive a crash",
    'kill',
    'duplicated',
    retrying,
    'send_offsets_to_transaction',
  ],
  ['Streams has a setting', 'kill', 'duplicated', { family: 'streams' }, 'exactly_once_v2'],
  ['it writes to a database', 'kill', 'duplicated', { producer: null }, 'unique key'],
  ['the record is at fault', 'tombstone', 'stuck', { exits: 9 }, 'check for null values'],
  ['it keeps exiting', 'rejected', 'stuck', { exits: 9 }, 'after each restart'],
  ['it never exits', 'rejected', 'stuck', {}, 'Exit after a fatal client error'],
  ['it ignores the partition', 'new-partition', 'stuck', {}, 'Subscribe to the topic'],
])('%s: the advice for %s, %s', (_reason, drill, problem, details, expected) => {
  const { commitsPeriodically = false, exits = 0, isSkipped = false, ...profile } = details
  const client: ClientProfile = { family: 'librdkafka', library: '', producer: safe, ...profile }
  const advice = advise({ drill, problem, client, commitsPeriodically, exits, isSkipped })
  expect(advice.join(' ')).toContain(expected)
})
