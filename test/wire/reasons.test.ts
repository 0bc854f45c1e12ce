import { expect, test } from 'vitest'
import { TokenFailure } from '../../src/security/token-failure.ts'
import { isCutOff, reasonOf } from '../../src/wire/reasons.ts'

const system = (message: string, fields: object) => Object.assign(new Error(message), fields)

test.each([
  {
    error: system('connect', { code: 'ECONNREFUSED', address: '127.0.0.1', port: 9092 }),
    reason:
      'nothing is listening on 127.0.0.1:9092: is the broker running, and is the port correct?',
  },
  {
    error: system('read', { code: 'ECONNRESET' }),
    reason: 'the peer closed the connection: is it a Kafka listener without TLS?',
  },
  {
    // Node's TLS error has only the requested host and port.
    error: system(
      'Client network socket disconnected before secure TLS connection was established',
      {
        code: 'ECONNRESET',
        host: 'broker',
        port: 9092,
      },
    ),
    reason: 'broker:9092 closed the connection before the TLS handshake: does it use TLS?',
  },
  {
    error: Object.assign(
      new AggregateError(
        ['::1', '127.0.0.1'].map((address) =>
          system('connect', { code: 'ECONNREFUSED', address, port: 1 }),
        ),
        'a name with two addresses, where nothing listens',
      ),
      { code: 'ECONNREFUSED' },
    ),
    reason:
      'nothing is listening on [::1]:1 and 127.0.0.1:1: is the broker running, and is the port correct?',
  },
  {
    error: Object.assign(
      new AggregateError(
        [
          system('connect', { code: 'ENETUNREACH', address: 'fd00::1', port: 1 }),
          system('connect', { code: 'ECONNREFUSED', address: '10.0.0.1', port: 1 }),
        ],
        'a name whose addresses fail in two ways',
      ),
      { code: 'ENETUNREACH' },
    ),
    reason:
      'there is no route to [fd00::1]:1; nothing is listening on 10.0.0.1:1: is the broker running, and is the port correct?',
  },
  {
    // The unreachable address belongs to an identity provider, not to a broker.
    error: new TokenFailure('NETWORK_EXCEPTION', 'no token', {
      cause: system('connect', { code: 'ECONNREFUSED', address: '127.0.0.1', port: 1 }),
    }),
    reason: 'no token',
  },
  { error: new Error('something else'), reason: null },
])('$error.message: $reason', ({ error, reason }) => {
  expect(reasonOf(error)).toBe(reason)
  expect(reasonOf(new Error('around it', { cause: error }))).toBe(reason)
})

test.each([
  ['ENOTFOUND', true, 'the name b:9092 cannot be resolved'],
  ['ETIMEDOUT', true, 'b:9092 does not respond'],
  ['EHOSTUNREACH', true, 'there is no route to b:9092'],
  ['ECONNREFUSED', false, 'nothing is listening on b:9092'],
])('a connection that failed with %s is classified by its code', (code, isOutOfReach, text) => {
  const cause = Object.assign(new Error(), { code, address: 'b', port: 9092 })
  for (const error of [new Error('failed', { cause }), new AggregateError([cause])]) {
    expect(isCutOff(error)).toBe(isOutOfReach)
    expect(reasonOf(error, { withQuestion: false })).toBe(text)
  }
})
