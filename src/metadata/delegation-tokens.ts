/**
 * Delegation tokens (KIP-48, KIP-373), with which programs log in as a user who has no secret to
 * give them. The log has no passwords of tokens.
 */
import { smaller } from '../base/bigint.ts'
import { isTokenHmac, tokenHmac } from '../base/token-hmac.ts'
import { uuidFrom } from '../base/uuid.ts'
import type { createDelegationToken } from '../protocol/apis/create-delegation-token.ts'
import type { expireDelegationToken } from '../protocol/apis/expire-delegation-token.ts'
import type { renewDelegationToken } from '../protocol/apis/renew-delegation-token.ts'
import { code, type ErrorName } from '../protocol/errors.ts'
import { anonymous, type Principal, principalText } from '../protocol/principal.ts'
import type { RequestOf, SentResponseOf } from '../protocol/schema.ts'
import { addRecord, brokerConfigs, type Step } from './controller-state.ts'
import { recordsMax } from './create-topics.ts'
import { recordVersions } from './features.ts'
import { type MetadataImage, tokenKey } from './image.ts'
import { record, type ValueOfKind } from './records.ts'

export type DelegationToken = ValueOfKind<'delegationToken'>

/** metadata.version 3.6-IV2 */
const leastLevel = 14

export function delegationToken({ kept }: MetadataImage, id: string): DelegationToken | undefined {
  const found = kept.get(tokenKey(id))
  return found?.kind === 'delegationToken' ? found.value : undefined
}

export function delegationTokens({ kept }: MetadataImage): DelegationToken[] {
  return [...kept.values()].flatMap((each) => (each.kind === 'delegationToken' ? [each.value] : []))
}

/** Owners and renewers may renew and expire a token. Who requested it for another owner may not. */
const isOwnerOrRenewer = ({ owner, renewers }: DelegationToken, principal: string): boolean =>
  owner === principal || renewers.includes(principal)

/** These see a token without an ACL, and a request for the tokens of an owner finds it by them. */
export const isPartyTo = (token: DelegationToken, principal: string): boolean =>
  token.requester === principal || isOwnerOrRenewer(token, principal)

const never = -1n

export function createToken(
  step: Step,
  { ownerPrincipalType, ownerPrincipalName, renewers, maxLifetimeMs }: CreateRequest,
): SentResponseOf<typeof createDelegationToken> {
  const requester = step.client?.principal ?? anonymous
  const owner: Principal = ownerPrincipalName
    ? { type: ownerPrincipalType ?? anonymous.type, name: ownerPrincipalName }
    : requester
  const principals = {
    principalType: owner.type,
    principalName: owner.name,
    tokenRequesterPrincipalType: requester.type,
    tokenRequesterPrincipalName: requester.name,
  }
  const secret = secretOf(step)
  const isForeign = renewers.some(({ principalType }) => principalType !== anonymous.type)
  const lacksType = !!ownerPrincipalName && ownerPrincipalType === null
  const error = unavailable(step) ?? (isForeign || lacksType ? 'INVALID_PRINCIPAL_TYPE' : null)
  if (error !== null || secret === null) {
    return { ...principals, ...noToken, errorCode: code(error ?? disabled) }
  }
  const configs = brokerConfigs(step)
  const issueTimestamp = BigInt(step.wallTime)
  const maxTimestamp =
    issueTimestamp + shorter(configs.get('delegation.token.max.lifetime.ms'), maxLifetimeMs)
  const expirationTimestamp = smaller(
    maxTimestamp,
    issueTimestamp + configs.get('delegation.token.expiry.time.ms'),
  )
  const tokenId = uuidFrom(step.chance)
  addRecord(
    step,
    record('delegationToken', 0, {
      owner: principalText(owner),
      requester: principalText(requester),
      renewers: renewers.map((each) =>
        principalText({ type: each.principalType, name: each.principalName }),
      ),
      issueTimestamp,
      maxTimestamp,
      expirationTimestamp,
      tokenId,
    }),
  )
  return {
    ...principals,
    errorCode: code('NONE'),
    issueTimestampMs: issueTimestamp,
    expiryTimestampMs: expirationTimestamp,
    maxTimestampMs: maxTimestamp,
    tokenId,
    hmac: tokenHmac(secret, tokenId),
  }
}

type CreateRequest = RequestOf<typeof createDelegationToken>

const noToken = {
  issueTimestampMs: never,
  expiryTimestampMs: never,
  maxTimestampMs: never,
  tokenId: '',
  hmac: new Uint8Array(0),
}

export function renewToken(
  step: Step,
  { hmac, renewPeriodMs }: RequestOf<typeof renewDelegationToken>,
): SentResponseOf<typeof renewDelegationToken> {
  const found = ownToken(step, hmac)
  if (typeof found === 'string') return refused(found)
  if (isExpired(step, found)) return refused('DELEGATION_TOKEN_EXPIRED')
  const usualMs = brokerConfigs(step).get('delegation.token.expiry.time.ms')
  return expireAt(step, found, BigInt(step.wallTime) + shorter(usualMs, renewPeriodMs))
}

/** A negative period removes the token at once, even if it has expired. */
export function expireToken(
  step: Step,
  { hmac, expiryTimePeriodMs }: RequestOf<typeof expireDelegationToken>,
): SentResponseOf<typeof expireDelegationToken> {
  const found = ownToken(step, hmac)
  if (typeof found === 'string') return refused(found)
  const now = BigInt(step.wallTime)
  if (expiryTimePeriodMs < 0n) {
    addRecord(step, record('removeDelegationToken', 0, { tokenId: found.tokenId }))
    return { errorCode: code('NONE'), expiryTimestampMs: now }
  }
  if (isExpired(step, found)) return refused('DELEGATION_TOKEN_EXPIRED')
  return expireAt(step, found, now + expiryTimePeriodMs)
}

/** Called regularly. */
export function removeExpiredTokens(step: Step): void {
  const { controller, now, image } = step
  const intervalMs = Number(brokerConfigs(step).get('delegation.token.expiry.check.interval.ms'))
  if (now - controller.tokensCheckedAt < intervalMs) return
  controller.tokensCheckedAt = now
  for (const token of delegationTokens(image)) {
    if (step.records.length >= recordsMax) return
    if (!isExpired(step, token)) continue
    addRecord(step, record('removeDelegationToken', 0, { tokenId: token.tokenId }))
  }
}

const disabled: ErrorName = 'DELEGATION_TOKEN_AUTH_DISABLED'

const secretOf = (step: Step): string | null =>
  brokerConfigs(step).get('delegation.token.secret.key')

function unavailable(step: Step): ErrorName | null {
  if (secretOf(step) === null) return disabled
  return recordVersions(step.image).level < leastLevel ? 'UNSUPPORTED_VERSION' : null
}

/** The token with this password, if the client may change it. */
function ownToken(step: Step, hmac: Uint8Array): DelegationToken | ErrorName {
  const error = unavailable(step)
  if (error !== null) return error
  const secret = secretOf(step)!
  const found = delegationTokens(step.image).find(({ tokenId }) =>
    isTokenHmac(hmac, secret, tokenId),
  )
  if (found === undefined) return 'DELEGATION_TOKEN_NOT_FOUND'
  const principal = principalText(step.client?.principal ?? anonymous)
  return isOwnerOrRenewer(found, principal) ? found : 'DELEGATION_TOKEN_OWNER_MISMATCH'
}

function expireAt(step: Step, token: DelegationToken, wanted: bigint) {
  const expirationTimestamp = smaller(token.maxTimestamp, wanted)
  addRecord(step, record('delegationToken', 0, { ...token, expirationTimestamp }))
  return { errorCode: code('NONE'), expiryTimestampMs: expirationTimestamp }
}

const isExpired = ({ wallTime }: Step, { expirationTimestamp }: DelegationToken): boolean =>
  expirationTimestamp < BigInt(wallTime)

const refused = (error: ErrorName) => ({ errorCode: code(error), expiryTimestampMs: never })

/** The usual time, or the requested one if it is positive and shorter. */
const shorter = (usualMs: bigint, requestedMs: bigint): bigint =>
  requestedMs > 0n ? smaller(usualMs, requestedMs) : usualMs
