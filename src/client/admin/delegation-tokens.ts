/** Delegation tokens (KIP-48). */
import { createDelegationToken as createApi } from '../../protocol/apis/create-delegation-token.ts'
import { describeDelegationToken as describeApi } from '../../protocol/apis/describe-delegation-token.ts'
import { expireDelegationToken as expireApi } from '../../protocol/apis/expire-delegation-token.ts'
import { renewDelegationToken as renewApi } from '../../protocol/apis/renew-delegation-token.ts'
import type { Principal } from '../../protocol/principal.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone } from '../result.ts'

export interface DelegationToken {
  readonly tokenId: string
  readonly hmac: Uint8Array
  readonly owner: Principal
  readonly requester: Principal
  readonly renewers: readonly Principal[]
  readonly issuedAt: number
  readonly expiresAt: number
  readonly maxAt: number
}

const fieldsOf = ({ type, name }: Principal) => ({ principalType: type, principalName: name })

export async function createDelegationToken(
  cluster: Cluster,
  options: {
    /** Null: the user of this client. */
    readonly owner: Principal | null
    readonly renewers: readonly Principal[]
    /** -1: as long as the cluster allows. */
    readonly maxLifetimeMs: bigint
  },
): Promise<DelegationToken> {
  const { owner, renewers, maxLifetimeMs } = options
  return cluster.atAny({ callName: 'createDelegationToken' }, async (connection) => {
    const found = await connection.call(createApi, {
      ownerPrincipalType: owner?.type ?? null,
      ownerPrincipalName: owner?.name ?? null,
      renewers: renewers.map(fieldsOf),
      maxLifetimeMs,
    })
    ensureNone(found.errorCode)
    return {
      ...principalsOf(found),
      tokenId: found.tokenId,
      hmac: found.hmac,
      renewers,
      issuedAt: Number(found.issueTimestampMs),
      expiresAt: Number(found.expiryTimestampMs),
      maxAt: Number(found.maxTimestampMs),
    }
  })
}

/** Null: all tokens that the user may see. */
export async function describeDelegationTokens(
  cluster: Cluster,
  owners: readonly Principal[] | null,
): Promise<DelegationToken[]> {
  return cluster.atAny({ callName: 'describeDelegationToken' }, async (connection) => {
    const wanted = owners === null ? null : owners.map(fieldsOf)
    const response = await connection.call(describeApi, { owners: wanted })
    ensureNone(response.errorCode)
    return response.tokens.map((found) => ({
      ...principalsOf(found),
      tokenId: found.tokenId,
      hmac: found.hmac,
      renewers: found.renewers.map((each) => ({
        type: each.principalType,
        name: each.principalName,
      })),
      issuedAt: Number(found.issueTimestamp),
      expiresAt: Number(found.expiryTimestamp),
      maxAt: Number(found.maxTimestamp),
    }))
  })
}

/** Returns when the token ends, in milliseconds since the epoch. */
export async function renewDelegationToken(
  cluster: Cluster,
  { hmac, periodMs }: { readonly hmac: Uint8Array; readonly periodMs: bigint },
): Promise<number> {
  return cluster.atAny({ callName: 'renewDelegationToken' }, async (connection) => {
    const response = await connection.call(renewApi, { hmac, renewPeriodMs: periodMs })
    ensureNone(response.errorCode)
    return Number(response.expiryTimestampMs)
  })
}

/** Like `renewDelegationToken`. A negative period removes the token at once. */
export async function expireDelegationToken(
  cluster: Cluster,
  { hmac, periodMs }: { readonly hmac: Uint8Array; readonly periodMs: bigint },
): Promise<number> {
  return cluster.atAny({ callName: 'expireDelegationToken' }, async (connection) => {
    const response = await connection.call(expireApi, { hmac, expiryTimePeriodMs: periodMs })
    ensureNone(response.errorCode)
    return Number(response.expiryTimestampMs)
  })
}

interface Principals {
  readonly principalType: string
  readonly principalName: string
  readonly tokenRequesterPrincipalType: string
  readonly tokenRequesterPrincipalName: string
}

const principalsOf = (found: Principals) => ({
  owner: { type: found.principalType, name: found.principalName },
  requester: {
    type: found.tokenRequesterPrincipalType,
    name: found.tokenRequesterPrincipalName,
  },
})
