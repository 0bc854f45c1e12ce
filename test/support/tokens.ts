/** Tokens of OAUTHBEARER, with the user for whom Apache Kafka accepts each. */
import { generateKeyPairSync, type KeyPairKeyObjectResult, sign } from 'node:crypto'
import { unsecuredJwt } from '../../src/security/jwt.ts'

const rsaPair = (modulusLength = 2048) => generateKeyPairSync('rsa', { modulusLength })
const rsa = rsaPair()
const otherRsa = rsaPair()
const shortRsa = rsaPair(1024)
const ec = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const ed25519 = generateKeyPairSync('ed25519')

const now = Math.floor(Date.now() / 1000)
const usual = { sub: 'alice', iss: 'https://id', aud: 'kafka', iat: now, exp: now + 3600 }
const part = (value: object | string) =>
  Buffer.from(typeof value === 'string' ? value : JSON.stringify(value)).toString('base64url')

interface Signing {
  /** Members of the header besides `alg` and `kid`. Undefined removes a member. */
  readonly header?: object
  readonly alg?: string
  readonly pair?: KeyPairKeyObjectResult
}

/** The key that signs the token; `a` by default. */
function token(
  claims: object | string = {},
  { header = {}, alg = 'RS256', pair = rsa }: Signing = {},
): string {
  const whole = typeof claims === 'string' ? claims : { ...usual, ...claims }
  const signed = `${part({ alg, kid: 'a', ...header })}.${part(whole)}`
  const digest = alg === 'EdDSA' ? null : 'sha256'
  const key = { key: pair.privateKey, dsaEncoding: 'ieee-p1363' } as const
  return `${signed}.${sign(digest, Buffer.from(signed), key).toString('base64url')}`
}

const key = (pair: KeyPairKeyObjectResult, members: object) => ({
  ...pair.publicKey.export({ format: 'jwk' }),
  ...members,
})
const usualKeys = [key(rsa, { kid: 'a' }), key(otherRsa, { kid: 'b' })]

export interface TokenCase {
  readonly what: string
  readonly token: string
  /** The expected user, or null if the token was rejected. */
  readonly user: string | null
  /** The reason in the broker's log. */
  readonly logged?: string
  readonly keys?: readonly object[]
  /** The broker expects neither an issuer nor an audience. */
  readonly expectsNone?: boolean
  /** The broker has the settings of `optOuts`. */
  readonly optsOut?: boolean
}

const withoutKid = { header: { kid: undefined } }
const text = JSON.stringify(usual)

/** The settings of a broker for these tokens. */
export const expectations = {
  'sasl.oauthbearer.expected.issuer': usual.iss,
  'sasl.oauthbearer.expected.audience': 'other,kafka',
}

export const optOuts = {
  'sasl.oauthbearer.allow.unverified.issuer': 'true',
  'sasl.oauthbearer.allow.unverified.audience': 'true',
}

export const tokenCases: readonly TokenCase[] = [
  { what: 'an RSA key', token: token(), user: 'alice' },
  {
    what: 'an elliptic key',
    keys: [key(ec, { kid: 'a' })],
    token: token({}, { alg: 'ES256', pair: ec }),
    user: 'alice',
  },
  {
    what: 'Ed25519',
    keys: [key(ed25519, { kid: 'a' })],
    token: token({}, { alg: 'EdDSA', pair: ed25519 }),
    user: 'alice',
  },
  { what: 'several audiences', token: token({ aud: ['x', 'kafka'] }), user: 'alice' },
  { what: 'blanks around the name', token: token({ sub: ' bob ' }), user: 'bob' },
  { what: 'a name of blanks', token: token({ sub: ' ' }), user: null, logged: 'no sub' },
  { what: 'no key id and two keys', token: token({}, withoutKid), user: 'alice' },
  {
    what: 'no key id and keys of other algorithms',
    keys: [key(ec, {}), key(otherRsa, { alg: 'PS256' }), key(rsa, { alg: 'RS256' })],
    token: token({}, withoutKid),
    user: 'alice',
  },
  {
    what: 'a key id that an encryption key has, too',
    keys: [key(otherRsa, { kid: 'a', use: 'enc' }), key(rsa, { kid: 'a', use: 'sig' })],
    token: token(),
    user: 'alice',
  },
  ...[{ use: 'enc' }, { use: 5 }, { key_ops: ['encrypt'] }, { alg: 5 }, { x5t: 'x' }].map(
    (members) => ({
      what: `a key with ${JSON.stringify(members)}`,
      keys: [key(rsa, { kid: 'a', ...members })],
      token: token({}, { header: { x5t: 'y' } }),
      user: null,
      logged: 'no matching key',
    }),
  ),
  {
    what: 'an RSA key of 1024 bits',
    keys: [key(shortRsa, { kid: 'a' })],
    token: token({}, { pair: shortRsa }),
    user: null,
    logged: 'only 1024 bits',
  },
  {
    what: 'a signature of another key',
    token: token({}, { pair: otherRsa }),
    user: null,
    logged: 'signature',
  },
  {
    what: 'an unknown key',
    token: token({}, { header: { kid: 'x' } }),
    user: null,
    logged: 'no matching key',
  },
  {
    what: 'an algorithm for other keys',
    token: token({}, { alg: 'ES256' }),
    user: null,
    logged: 'no matching key',
  },
  {
    what: 'a secret in place of a key',
    token: token({}, { alg: 'HS256' }),
    user: null,
    logged: 'unsupported algorithm',
  },
  { what: 'no signature', token: unsecuredJwt(usual), user: null, logged: 'unsigned' },
  ...[{ crit: ['x'], x: 1 }, { crit: 'x' }, { b64: false }].map((header) => ({
    what: `${JSON.stringify(header)} in its header`,
    token: token({}, { header }),
    user: null,
    logged: 'extension',
  })),
  {
    what: 'another token inside',
    token: token({}, { header: { cty: 'JWT' } }),
    user: null,
    logged: 'nested tokens',
  },
  ...[
    { claims: { exp: now - 60 }, logged: 'has expired' },
    { claims: { exp: undefined }, logged: 'no exp' },
    { claims: { exp: 1e19 }, logged: 'no exp' },
    { claims: { iat: undefined }, logged: 'no iat' },
    { claims: { iat: -5 }, logged: 'no iat' },
    { claims: { iat: now + 7200 }, logged: 'expires before it becomes valid' },
    { claims: { nbf: now + 3000 }, logged: 'not valid yet' },
    { claims: { nbf: `${now}` }, logged: "nbf claim isn't a timestamp" },
    { claims: { iss: 'x' }, logged: 'its issuer' },
    { claims: { iss: 5 }, logged: 'not a string' },
    { claims: { jti: 5 }, logged: 'not a string' },
    { claims: { aud: 'x' }, logged: 'its audience' },
    { claims: { aud: undefined }, logged: 'its audience' },
    { claims: { aud: ['kafka', 5] }, logged: 'its audience' },
    { claims: { scope: ' ' }, logged: 'scope claim is malformed' },
    { claims: { scope: ['a', 'a '] }, logged: 'scope claim is malformed' },
    { claims: { scope: ['a', 5] }, logged: 'scope claim is malformed' },
  ].map(({ claims, logged }) => ({
    what: JSON.stringify(claims, (_, value) => value ?? null),
    token: token(claims),
    user: null,
    logged,
  })),
  ...[text.replace('{', '{"sub":"bob",'), text.replace('{', '{"x":{"a":1,"\\u0061":2},')].map(
    (claims) => ({
      what: `two members of one name: ${claims.slice(0, 20)}`,
      token: token(claims),
      user: null,
      logged: 'not a complete JWT',
    }),
  ),
  {
    what: 'an unexpected audience',
    expectsNone: true,
    token: token({ aud: [] }),
    user: null,
    logged: 'its audience',
  },
  ...['billing', ['a', 'b'], [], undefined, 7].map((aud) => ({
    what: `the unverified audience ${JSON.stringify(aud)}`,
    expectsNone: true,
    optsOut: true,
    token: token({ aud, iss: 'anyone' }),
    user: 'alice',
  })),
  {
    what: 'another audience than the expected one, despite the opt-out',
    optsOut: true,
    token: token({ aud: 'billing' }),
    user: null,
    logged: 'its audience',
  },
  {
    what: 'another issuer than the expected one, despite the opt-out',
    optsOut: true,
    token: token({ iss: 'anyone' }),
    user: null,
    logged: 'its issuer',
  },
  { what: 'no audience', expectsNone: true, token: token({ aud: undefined }), user: 'alice' },
]

/** Kafka tries only the first key that fits, which refuses new tokens while keys change. */
export const ofSecondKey: TokenCase = {
  what: 'no key id and a signature of the second key',
  token: token({}, { ...withoutKid, pair: otherRsa }),
  user: 'alice',
}

/** What a key set has in its file. */
export const keySetOf = ({ keys = usualKeys }: TokenCase): string => JSON.stringify({ keys })

/** Unsecured tokens, for which the broker has one option or none. */
export const unsecuredCases = [
  { what: 'the required scope', option: 'RequiredScope=a', claims: { scope: 'a' }, user: 'alice' },
  { what: 'scopes', option: 'RequiredScope=a b', claims: { scope: ['b', ' a'] }, user: 'alice' },
  { what: 'two scopes in a text', option: 'RequiredScope=a', claims: { scope: 'a b' }, user: null },
  { what: 'no scope', option: 'RequiredScope=undefined', claims: {}, user: null },
  { what: 'a number as scope', option: 'ScopeClaimName=exp', claims: {}, user: null },
  { what: 'blanks around the name', option: '', claims: { sub: ' bob ' }, user: ' bob ' },
  { what: 'a name of control characters', option: '', claims: { sub: '\x01' }, user: null },
].map(({ what, option, claims, user }) => ({
  what,
  options: option === '' ? [] : [`unsecuredValidator${option}`.split('=') as [string, string]],
  token: unsecuredJwt({ ...usual, ...claims }),
  user,
}))
