/** JSON Web Tokens (RFC 7519): what both kinds of validation of OAUTHBEARER need. */
import type { Validated } from './sasl/oauthbearer.ts'

export type Claims = { readonly [name: string]: unknown }

export interface Jwt {
  readonly header: Claims
  readonly claims: Claims
  /** What the signature is for. */
  readonly signed: string
  readonly signature: Buffer
}

/** Null: the text is no token. */
export function parseJwt(token: string): Jwt | null {
  const parts = token.split('.')
  if (parts.length !== 3) return null
  const [header, claims] = [parts[0]!, parts[1]!].map(objectIn)
  if (!header || !claims) return null
  const signature = Buffer.from(parts[2]!, 'base64url')
  return { header, claims, signed: `${parts[0]}.${parts[1]}`, signature }
}

function objectIn(part: string): Claims | null {
  try {
    const text = Buffer.from(part, 'base64url').toString()
    const value: unknown = JSON.parse(text)
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return null
    // Of two members with the same name only the last one is left. Others may take the first one.
    return membersIn(text) === membersIn(JSON.stringify(value)) ? (value as Claims) : null
  } catch {
    return null
  }
}

/** In valid JSON, only the name of a member has a colon after it. */
const membersIn = (json: string): number =>
  [...json.matchAll(/"(?:[^"\\]|\\.)*"(\s*:)?/g)].filter(([, colon]) => colon !== undefined).length

/** A token without a signature. */
export function unsecuredJwt(claims: Claims): string {
  const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url')
  return `${part({ alg: 'none' })}.${part(claims)}.`
}

/** A time in a token has seconds since the epoch, perhaps with a fraction. */
export const timeOf = (claim: unknown): number | null =>
  typeof claim === 'number' && Math.abs(claim) <= Number.MAX_SAFE_INTEGER ? claim * 1000 : null

export const isText = (value: unknown): value is string => typeof value === 'string'

/** Whether each of these members is a text, or not there. */
export const haveText = (object: Claims, names: readonly string[]): boolean =>
  names.every((name) => object[name] == null || isText(object[name]))

export const rejectToken = (why: string): Validated => ({
  ok: false,
  why: `the token was rejected: ${why}`,
  status: 'invalid_token',
})
