/**
 * Signed tokens of OAUTHBEARER (KIP-768). The keys are those of a JSON Web Key Set (RFC 7517). A
 * token or a key that Kafka refuses is refused here, too.
 */

import { constants, createPublicKey, type JsonWebKey, type KeyObject, verify } from 'node:crypto'
import { trimmed } from '../protocol/configs.ts'
import { type Claims, haveText, isText, type Jwt, parseJwt, rejectToken, timeOf } from './jwt.ts'
import type { Validated, ValidateToken } from './sasl/oauthbearer.ts'

export interface SignedTokenOptions {
  readonly issuer: string | null
  /** Null turns the check off. With an empty list, a token must not name an audience. */
  readonly audiences: readonly string[] | null
  readonly nameClaim: string
  readonly scopeClaim: string
  readonly skewMs: number
  readonly now: () => number
  /** The keys of the set that `fits` accepts. Rejects if the key set cannot be read. */
  readonly keysThat: (fits: (key: Claims) => boolean) => Promise<readonly Claims[]>
}

interface Algorithm {
  readonly hash: string | null
  /** Type and curves as a key names them. */
  readonly kty: string
  readonly crv?: readonly string[]
}

/** PSS signatures have a salt as long as their hash (RFC 7518, section 3.5). */
const saltLength = constants.RSA_PSS_SALTLEN_DIGEST
const algorithms: { readonly [name: string]: Algorithm } = {
  RS256: { hash: 'sha256', kty: 'RSA' },
  RS384: { hash: 'sha384', kty: 'RSA' },
  RS512: { hash: 'sha512', kty: 'RSA' },
  PS256: { hash: 'sha256', kty: 'RSA' },
  PS384: { hash: 'sha384', kty: 'RSA' },
  PS512: { hash: 'sha512', kty: 'RSA' },
  ES256: { hash: 'sha256', kty: 'EC', crv: ['P-256'] },
  ES384: { hash: 'sha384', kty: 'EC', crv: ['P-384'] },
  ES512: { hash: 'sha512', kty: 'EC', crv: ['P-521'] },
  EdDSA: { hash: null, kty: 'OKP', crv: ['Ed25519', 'Ed448'] },
}

/** Shorter keys of RSA are not allowed (RFC 7518, section 3.3). */
const rsaBitsMin = 2048

export const signedTokenValidator =
  (options: SignedTokenOptions): ValidateToken =>
  async (token) => {
    const jwt = parseJwt(token)
    if (jwt === null) return rejectToken('it is not a complete JWT')
    const { header, claims } = jwt
    const { alg } = header
    if (!isText(alg) || !Object.hasOwn(algorithms, alg)) {
      return rejectToken('it is unsigned, or uses an unsupported algorithm')
    }
    const fault = headerFault(header)
    if (fault !== null) return rejectToken(fault)
    try {
      const fitting = await options.keysThat((key) => isFor(key, header, algorithms[alg]!))
      // As in Kafka, `alg` of a key only decides between several.
      const isNamed = (key: Claims) => key.alg == null || key.alg === alg
      const keys = fitting.length > 1 ? fitting.filter(isNamed) : fitting
      if (keys.length === 0) return rejectToken('the key set has no matching key')
      const faults = keys.map((key) => signatureFault(jwt, alg, key))
      if (!faults.includes(null)) return rejectToken(faults[0]!)
    } catch (error) {
      return rejectToken(unreadable(error))
    }
    return validated(claims, options)
  }

const unreadable = (error: unknown) => `its key cannot be read: ${(error as Error).message}`

const thumbprints = ['x5t', 'x5t#S256']

function headerFault(header: Claims): string | null {
  const { crit, b64, cty } = header
  // A token with an unknown extension must be refused (RFC 7515, section 4.1.11).
  if (crit != null || (b64 ?? true) !== true) return 'it requires an unsupported extension'
  if (!haveText(header, ['kid', 'cty', ...thumbprints])) return 'its header is malformed'
  return /^(application\/)?jwt$/i.test(String(cty)) ? 'nested tokens are not supported' : null
}

function isFor(key: Claims, header: Claims, { kty, crv }: Algorithm): boolean {
  const { use, key_ops: operations } = key
  return (
    haveText(key, ['kid', 'alg', ...thumbprints]) &&
    key.kty === kty &&
    (crv === undefined || crv.includes(key.crv as string)) &&
    (use == null || use === 'sig') &&
    (operations == null || (Array.isArray(operations) && operations.includes('verify'))) &&
    (header.kid == null || header.kid === key.kid) &&
    thumbprints.every(
      (name) => header[name] == null || key[name] == null || header[name] === key[name],
    )
  )
}

function signatureFault({ signed, signature }: Jwt, name: string, jwk: Claims): string | null {
  let key: KeyObject
  try {
    key = createPublicKey({ key: jwk as JsonWebKey, format: 'jwk' })
  } catch (error) {
    return unreadable(error)
  }
  const { modulusLength: bits = rsaBitsMin } = key.asymmetricKeyDetails!
  if (bits < rsaBitsMin) return `its key has only ${bits} bits`
  const padding = name.startsWith('PS')
    ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength }
    : {}
  const options = { key, dsaEncoding: 'ieee-p1363', ...padding } as const
  const isRight = verify(algorithms[name]!.hash, Buffer.from(signed), options, signature)
  return isRight ? null : 'its signature is invalid'
}

function validated(claims: Claims, options: SignedTokenOptions): Validated {
  const { issuer, nameClaim, scopeClaim, skewMs } = options
  const now = options.now()
  if (!haveText(claims, ['iss', 'sub', 'jti']))
    return rejectToken('the iss, sub or jti claim is not a string')
  const [expiresAt, issuedAt, notBefore] = [claims.exp, claims.iat, claims.nbf].map(timeOf)
  if (expiresAt == null) return rejectToken('it has no exp claim')
  if (issuedAt == null || issuedAt < 0) return rejectToken('it has no iat claim')
  if (notBefore == null && claims.nbf != null) return rejectToken("the nbf claim isn't a timestamp")
  if (now - skewMs >= expiresAt) return rejectToken('it has expired')
  if (notBefore != null && now + skewMs < notBefore) return rejectToken('it is not valid yet')
  if (expiresAt < Math.max(issuedAt, notBefore ?? 0))
    return rejectToken('the token expires before it becomes valid')
  if (issuer !== null && claims.iss !== issuer)
    return rejectToken('its issuer is not the expected one')
  if (options.audiences !== null && !isForUs(claims.aud, options.audiences))
    return rejectToken('its audience is not an expected one')
  const scope = claims[scopeClaim]
  const scopes = isText(scope) ? [scope] : Array.isArray(scope) ? scope : []
  const named = new Set(scopes.map((each) => isText(each) && trimmed(each)).filter(Boolean))
  if (named.size < scopes.length) return rejectToken(`its ${scopeClaim} claim is malformed`)
  const name = claims[nameClaim]
  if (!isText(name) || trimmed(name) === '') return rejectToken(`it has no ${nameClaim} claim`)
  return { ok: true, name: trimmed(name), expiresAt }
}

/** A token for somebody in particular is only for those who say that they are meant. */
function isForUs(audience: unknown, ours: readonly string[]): boolean {
  if (audience == null) return ours.length === 0
  const meant = [audience].flat()
  return meant.every(isText) && meant.some((each) => ours.includes(each))
}
