/** Handlers of delegation tokens (KIP-48). The controller creates and changes them. */
import { tokenHmac } from '../../base/token-hmac.ts'
import {
  type DelegationToken,
  delegationTokens,
  isPartyTo,
} from '../../metadata/delegation-tokens.ts'
import { createDelegationToken } from '../../protocol/apis/create-delegation-token.ts'
import { describeDelegationToken } from '../../protocol/apis/describe-delegation-token.ts'
import { expireDelegationToken } from '../../protocol/apis/expire-delegation-token.ts'
import { renewDelegationToken } from '../../protocol/apis/renew-delegation-token.ts'
import { code } from '../../protocol/errors.ts'
import { anonymous, principalOf, principalText } from '../../protocol/principal.ts'
import { type Call, type Handler, handler } from './handler.ts'

/** Not for clients without a login, and not for those that have logged in with a token. */
const isAllowed = ({ principal }: Call): boolean =>
  principalText(principal) !== principalText(anonymous) && principal.tokenAuthenticated !== true

const notAllowed = { errorCode: code('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED') }
const never = { expiryTimestampMs: -1n }

export const delegationTokenHandlers: readonly Handler[] = [
  handler(createDelegationToken, async (broker, request, call) => {
    if (isAllowed(call)) return broker.quorum.forwardFrom(call, createDelegationToken, request)
    const { type, name } = call.principal
    return {
      ...notAllowed,
      ...never,
      principalType: type,
      principalName: name,
      tokenRequesterPrincipalType: type,
      tokenRequesterPrincipalName: name,
      issueTimestampMs: -1n,
      maxTimestampMs: -1n,
      tokenId: '',
      hmac: new Uint8Array(0),
    }
  }),
  handler(renewDelegationToken, async (broker, request, call) =>
    isAllowed(call)
      ? broker.quorum.forwardFrom(call, renewDelegationToken, request)
      : { ...notAllowed, ...never },
  ),
  handler(expireDelegationToken, async (broker, request, call) =>
    isAllowed(call)
      ? broker.quorum.forwardFrom(call, expireDelegationToken, request)
      : { ...notAllowed, ...never },
  ),
  handler(describeDelegationToken, ({ image, settings }, { owners }, call) => {
    if (!isAllowed(call)) return { ...notAllowed, tokens: [] }
    const secret = settings.get('delegation.token.secret.key')
    if (secret === null) return { errorCode: code('DELEGATION_TOKEN_AUTH_DISABLED'), tokens: [] }
    const wanted = owners?.map(({ principalType: type, principalName: name }) =>
      principalText({ type, name }),
    )
    const tokens = delegationTokens(image)
      .filter((token) => wanted?.some((owner) => isPartyTo(token, owner)) ?? true)
      .filter((token) => maySee(call, token))
    return { errorCode: 0, tokens: tokens.map((token) => described(token, secret)) }
  }),
]

function maySee({ principal, access }: Call, token: DelegationToken): boolean {
  return (
    isPartyTo(token, principalText(principal)) ||
    access === null ||
    access.allows('DESCRIBE', 'DELEGATION_TOKEN', token.tokenId, { quiet: true }) ||
    access.allows('DESCRIBE_TOKENS', 'USER', token.owner, { quiet: true })
  )
}

function described(token: DelegationToken, secret: string) {
  const [owner, requester] = [token.owner, token.requester].map(principalOf)
  return {
    principalType: owner!.type,
    principalName: owner!.name,
    tokenRequesterPrincipalType: requester!.type,
    tokenRequesterPrincipalName: requester!.name,
    issueTimestamp: token.issueTimestamp,
    expiryTimestamp: token.expirationTimestamp,
    maxTimestamp: token.maxTimestamp,
    tokenId: token.tokenId,
    hmac: tokenHmac(secret, token.tokenId),
    renewers: token.renewers.map(principalOf).map(({ type, name }) => ({
      principalType: type,
      principalName: name,
    })),
  }
}
