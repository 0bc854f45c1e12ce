/**
 * Kafka's unsecured tokens for development: nobody has signed them, so every client can be every
 * user. The options stand in `sasl.jaas.config`.
 */

import { trimmed } from '../protocol/configs.ts'
import { KafkaError } from '../protocol/errors.ts'
import { isText, parseJwt, rejectToken, timeOf, unsecuredJwt } from './jwt.ts'
import type { Validated, ValidateToken } from './sasl/oauthbearer.ts'

type Options = ReadonlyMap<string, string>

/** Throws INVALID_CONFIG for an invalid option. */
export function unsecuredValidator(options: Options, now: () => number): ValidateToken {
  const option = (name: string, usual: string): string =>
    options.get(`unsecuredValidator${name}`)?.trim() || usual
  const nameClaim = option('PrincipalClaimName', 'sub')
  const scopeClaim = option('ScopeClaimName', 'scope')
  const required = option('RequiredScope', '').split(' ').filter(Boolean)
  const skewMs = Number(option('AllowableClockSkewMs', '0'))
  if (!Number.isInteger(skewMs) || skewMs < 0) {
    throw new KafkaError(
      'INVALID_CONFIG',
      `unsecuredValidatorAllowableClockSkewMs is ${skewMs}, but must be a non-negative integer`,
    )
  }

  return (token): Validated => {
    const jwt = parseJwt(token)
    if (jwt === null) return rejectToken('it is not a complete JWT')
    const { header, claims } = jwt
    if (header.alg !== 'none' || !token.endsWith('.')) {
      return rejectToken('it is signed, and only unsecured tokens are accepted here')
    }
    const name = claims[nameClaim]
    if (!isText(name) || trimmed(name) === '') return rejectToken(`it has no ${nameClaim} claim`)
    const [expiresAt, issuedAt] = [timeOf(claims.exp), timeOf(claims.iat)]
    if (expiresAt === null) return rejectToken('it has no exp claim')
    if (claims.iat !== undefined && issuedAt === null)
      return rejectToken('the iat claim is not a number')
    if (now() - skewMs >= expiresAt) return rejectToken('it has expired')
    if (issuedAt !== null && issuedAt > now() + skewMs)
      return rejectToken('it was issued in the future')
    if (issuedAt !== null && issuedAt >= expiresAt)
      return rejectToken('it expires before it was issued')
    const scope = claims[scopeClaim]
    if (typeof scope === 'number') return rejectToken(`its ${scopeClaim} claim is a number`)
    // A text is one scope, even with blanks in it.
    const scopes = [scope ?? []].flat().map((each) => trimmed(String(each)))
    if (required.some((each) => !scopes.includes(each))) {
      const why = `the token for ${name} lacks one of the required scopes: ${required.join(' ')}`
      return { ok: false, why, status: 'insufficient_scope', scope: required.join(' ') }
    }
    return { ok: true, name, expiresAt }
  }
}

const lifetimeSecondsUsual = 3600

/**
 * The token that a client makes for itself from options such as `unsecuredLoginStringClaim_sub`.
 * Throws INVALID_CONFIG if it has no name.
 */
export function unsecuredToken(options: Options, now: number): string {
  const seconds = now / 1000
  const lifetime = Number(options.get('unsecuredLoginLifetimeSeconds') || lifetimeSecondsUsual)
  const claims: { [name: string]: unknown } = {}
  for (const [option, value] of options) {
    const [, kind, name] = /^unsecuredLogin(String|Number|List)Claim_(.+)$/.exec(option) ?? []
    if (kind === 'String') claims[name!] = value
    if (kind === 'Number') claims[name!] = Number(value)
    // The first character separates the others.
    if (kind === 'List') claims[name!] = value === '' ? [] : value.slice(1).split(value[0]!)
  }
  const nameClaim = options.get('unsecuredLoginPrincipalClaimName') || 'sub'
  if (typeof claims[nameClaim] !== 'string') {
    throw new KafkaError(
      'INVALID_CONFIG',
      `sasl.jaas.config does not set unsecuredLoginStringClaim_${nameClaim}`,
    )
  }
  return unsecuredJwt({ iat: seconds, exp: seconds + lifetime, ...claims })
}
