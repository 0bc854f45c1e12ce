/** The JWT with which a client proves its identity to an identity provider (RFC 7523). */
import { type KeyObject, sign } from 'node:crypto'
import type { Claims } from './jwt.ts'

export interface AssertionOptions {
  readonly key: KeyObject
  readonly algorithm: string
  readonly header: Claims
  readonly claims: Claims
  readonly lifetimeSeconds: number
  /** How long before its creation the assertion is valid, to allow for clock skew. */
  readonly earlySeconds: number
  readonly id: string | null
}

export function signAssertion(options: AssertionOptions, now: number): string {
  const { key, algorithm, lifetimeSeconds, earlySeconds, id } = options
  const iat = Math.floor(now / 1000)
  const times = { iat, exp: iat + lifetimeSeconds, nbf: iat - earlySeconds }
  const signed = [
    { ...options.header, alg: algorithm, typ: 'JWT' },
    { ...options.claims, ...times, ...(id !== null && { jti: id }) },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  const signature = sign('sha256', Buffer.from(signed), { key, dsaEncoding: 'ieee-p1363' })
  return `${signed}.${signature.toString('base64url')}`
}
