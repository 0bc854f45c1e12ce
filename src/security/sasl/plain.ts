/**
 * PLAIN (RFC 4616): the client sends its name and password unencrypted. The broker's messages to
 * the client are those of Apache Kafka.
 */
import { createHash, timingSafeEqual } from 'node:crypto'
import {
  type Credentials,
  LoginRefused,
  noBytes,
  type SaslMechanism,
  type SaslServer,
} from './mechanism.ts'

export function plain({ username, password }: Credentials): SaslMechanism {
  return {
    name: 'PLAIN',
    first: () => Buffer.from(`\0${username}\0${password}`),
    next: () => null,
  }
}

export const plainServer = (passwords: ReadonlyMap<string, string>): SaslServer => ({
  next(message) {
    const parts = Buffer.from(message).toString().split('\0')
    if (parts.length !== 3) {
      const count = Math.min(parts.length, 4)
      throw refused(`Invalid SASL/PLAIN response: expected 3 tokens, got ${count}`)
    }
    const [authorizationId, name, password] = parts as [string, string, string]
    if (name === '') throw refused('Authentication failed: username not specified')
    if (password === '') throw refused('Authentication failed: password not specified')
    const expected = passwords.get(name)
    // Without such a user, the comparison takes the same time.
    const isRight = isSame(password, expected ?? `${password} `)
    if (!isRight) {
      // A name that does not exist may be a password in the wrong field, so it is not logged.
      const why = expected === undefined ? 'there is no such user' : `wrong password for ${name}`
      throw new LoginRefused(why, 'Authentication failed: Invalid username or password')
    }
    if (authorizationId !== '' && authorizationId !== name) {
      throw refused(
        'Authentication failed: Client requested an authorization id that is different from username',
      )
    }
    return { message: noBytes, user: { name } }
  },
})

const refused = (message: string) => new LoginRefused(message, message)

const isSame = (one: string, other: string): boolean => timingSafeEqual(hashed(one), hashed(other))

const hashed = (text: string): Buffer => createHash('sha256').update(text).digest()
