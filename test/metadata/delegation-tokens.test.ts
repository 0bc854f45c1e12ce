/** Delegation tokens at the controller. */
import { beforeEach, describe, expect, test } from 'vitest'
import { tokenHmac } from '../../src/base/token-hmac.ts'
import { delegationTokens } from '../../src/metadata/delegation-tokens.ts'
import { createDelegationToken } from '../../src/protocol/apis/create-delegation-token.ts'
import { expireDelegationToken } from '../../src/protocol/apis/expire-delegation-token.ts'
import { renewDelegationToken } from '../../src/protocol/apis/renew-delegation-token.ts'
import { errorName } from '../../src/protocol/errors.ts'
import type { AnyApi, RequestOf, ResponseOf } from '../../src/protocol/schema.ts'
import { Cluster } from './cluster.ts'

const secret = 'common to all nodes'
const hour = 3_600_000
const day = 24 * hour

let cluster: Cluster
beforeEach(() => {
  cluster = new Cluster({ 'delegation.token.secret.key': secret })
})

function ask<A extends AnyApi>(name: string, api: A, request: RequestOf<A>): ResponseOf<A> {
  const principal = { type: 'User', name }
  const client = { principal, clientHost: '10.0.0.1', clientId: null, apiVersion: api.stable }
  return cluster.event({ kind: 'command', api, request, client }) as ResponseOf<A>
}

function create(change: Partial<RequestOf<typeof createDelegationToken>> = {}) {
  return ask('ann', createDelegationToken, {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers: [{ principalType: 'User', principalName: 'bob' }],
    maxLifetimeMs: -1n,
    ...change,
  })
}

const renew = (name: string, hmac: Uint8Array, periodMs = -1) =>
  ask(name, renewDelegationToken, { hmac, renewPeriodMs: BigInt(periodMs) })
const expire = (name: string, hmac: Uint8Array, periodMs = -1) =>
  ask(name, expireDelegationToken, { hmac, expiryTimePeriodMs: BigInt(periodMs) })
const remaining = (timestampMs: bigint) => Number(timestampMs) - cluster.now

test('a token expires after a day, and can be renewed for up to a week', () => {
  const token = create()
  expect(token).toMatchObject({ errorCode: 0, principalName: 'ann', hmac: expect.anything() })
  expect([token.expiryTimestampMs, token.maxTimestampMs].map(remaining)).toEqual([day, 7 * day])
  expect(Buffer.from(token.hmac)).toEqual(Buffer.from(tokenHmac(secret, token.tokenId)))
  expect(delegationTokens(cluster.image)).toEqual([
    expect.objectContaining({ owner: 'User:ann', requester: 'User:ann', renewers: ['User:bob'] }),
  ])
})

test.each([
  {
    maxLifetimeMs: hour,
    expiry: hour,
    max: hour,
    why: 'the token expires at the end of its lifetime',
  },
  {
    maxLifetimeMs: 2 * day,
    expiry: day,
    max: 2 * day,
    why: 'the token can be renewed until the end of its lifetime',
  },
  {
    maxLifetimeMs: 30 * day,
    expiry: day,
    max: 7 * day,
    why: 'delegation.token.max.lifetime.ms is the maximum',
  },
])('a requested lifetime of $maxLifetimeMs ms: $why', ({ maxLifetimeMs, expiry, max }) => {
  const token = create({ maxLifetimeMs: BigInt(maxLifetimeMs) })
  expect([token.expiryTimestampMs, token.maxTimestampMs].map(remaining)).toEqual([expiry, max])
})

test('a user can create a token for another owner', () => {
  const { principalName, tokenRequesterPrincipalName, hmac } = create({
    ownerPrincipalType: 'User',
    ownerPrincipalName: 'carl',
  })
  expect([principalName, tokenRequesterPrincipalName]).toEqual(['carl', 'ann'])
  expect(errorName(renew('ann', hmac).errorCode)).toBe('DELEGATION_TOKEN_OWNER_MISMATCH')
  expect(errorName(renew('carl', hmac).errorCode)).toBe('NONE')
})

describe('the owner and the renewers of a token', () => {
  test.each(['ann', 'bob'])('%s can renew and expire it', (name) => {
    const { hmac } = create()
    cluster.now += hour
    expect(remaining(renew(name, hmac).expiryTimestampMs)).toBe(day)
    expect(remaining(renew(name, hmac, hour).expiryTimestampMs)).toBe(hour)
    expect(remaining(expire(name, hmac, 10).expiryTimestampMs)).toBe(10)
    expect(remaining(expire(name, hmac).expiryTimestampMs)).toBe(0)
    expect(delegationTokens(cluster.image)).toEqual([])
  })

  test('cannot renew it after it has expired, but can delete it', () => {
    const { hmac } = create()
    cluster.now += day + 1
    expect(errorName(renew('ann', hmac).errorCode)).toBe('DELEGATION_TOKEN_EXPIRED')
    expect(errorName(expire('ann', hmac, 5).errorCode)).toBe('DELEGATION_TOKEN_EXPIRED')
    expect(errorName(expire('ann', hmac).errorCode)).toBe('NONE')
  })
})

test('other users can neither renew nor expire a token, and an unknown token is reported', () => {
  const { hmac } = create()
  for (const change of [renew, expire]) {
    expect(errorName(change('eve', hmac).errorCode)).toBe('DELEGATION_TOKEN_OWNER_MISMATCH')
    const unknown = change('ann', hmac.subarray(1)).errorCode
    expect(errorName(unknown)).toBe('DELEGATION_TOKEN_NOT_FOUND')
  }
})

test('a renewer must be a user', () => {
  const renewers = [{ principalType: 'Group', principalName: 'all' }]
  expect(errorName(create({ renewers }).errorCode)).toBe('INVALID_PRINCIPAL_TYPE')
})

test('an owner with a name must have a type', () => {
  const { errorCode } = create({ ownerPrincipalType: null, ownerPrincipalName: 'bob' })
  expect(errorName(errorCode)).toBe('INVALID_PRINCIPAL_TYPE')
})

test('all requests fail without delegation.token.secret.key', () => {
  cluster = new Cluster()
  for (const { errorCode } of [create(), renew('ann', new Uint8Array(64))]) {
    expect(errorName(errorCode)).toBe('DELEGATION_TOKEN_AUTH_DISABLED')
  }
})

test('the controller removes expired tokens every hour', () => {
  create({ maxLifetimeMs: 10n })
  const kept = create().tokenId
  cluster.now += 1000
  cluster.event({ kind: 'sweep' })
  expect(delegationTokens(cluster.image)).toHaveLength(2)
  cluster.now += hour
  cluster.event({ kind: 'sweep' })
  expect(delegationTokens(cluster.image).map(({ tokenId }) => tokenId)).toEqual([kept])
})
