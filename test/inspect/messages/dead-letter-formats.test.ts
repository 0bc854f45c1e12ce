import { expect, test } from 'vitest'
import { parseFailure } from '../../../src/inspect/messages/dead-letter-formats.ts'
import { springHeaders, toHeaders } from '../../support/dead-letters.ts'

const first = { topic: 'orders', partition: 1, offset: 5 }
const second = { topic: 'other', partition: 2, offset: 7 }
const retryable = { prefix: 'kafka_' }

test.each([
  [
    'the recoverer appends origins',
    [...springHeaders(first), ...springHeaders(second)],
    'other 2 7',
  ],
  [
    'retry topics come after the main topic',
    [...springHeaders(first, retryable), ...springHeaders(second, retryable)],
    'orders 1 5',
  ],
  [
    'another framework failed later',
    [...springHeaders(first), ...toHeaders({ '__connect.errors.topic': 'sink' })],
    'sink null null',
  ],
  [
    'four digits are not a binary number',
    toHeaders({
      'dead-letter-topic': 't',
      'dead-letter-partition': 1234,
      'dead-letter-offset': 12345678,
    }),
    't 1234 12345678',
  ],
  [
    'the numbers are invalid',
    toHeaders({
      'X-Original-Topic': 't',
      'x-original-partition': -1,
      'x-original-offset': Buffer.alloc(8, 255),
    }),
    't null null',
  ],
  ['the topic is empty', toHeaders({ topic_poisoned: '' }), ''],
  ['no header is known', toHeaders({ topic: 'orders' }), ''],
])('the origin is found when %s', (_, headers, expected) => {
  const origin = parseFailure(headers)?.origin
  expect(origin ? `${origin.topic} ${origin.partition} ${origin.offset}` : '').toBe(expected)
})
