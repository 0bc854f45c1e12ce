/**
 * SCRAM (RFC 5802, RFC 7677) without channel binding, as in Kafka (KIP-84). Both sides prove that
 * they know the password without sending it.
 *
 *   client: n,,n=user,r=NONCE, and ,tokenauth=true for a delegation token
 *   broker: r=NONCE+MORE,s=SALT,i=ITERATIONS
 *   client: c=biws,r=NONCE+MORE,p=PROOF
 *   broker: v=SIGNATURE, or e=ERROR
 */
import { createHash, createHmac, pbkdf2Sync, timingSafeEqual } from 'node:crypto'
import { type ScramKeys, type ScramMechanism, scramMechanisms } from '../../base/scram-keys.ts'
import { KafkaError } from '../../protocol/errors.ts'
import {
  type Credentials,
  type LoggedIn,
  LoginRefused,
  type SaslAnswer,
  type SaslMechanism,
  type SaslServer,
} from './mechanism.ts'

/** With fewer iterations the password would be easy to guess from the messages (KIP-84). */
const iterationsMin = 4096
/** A malicious broker could keep the client busy with more. */
const iterationsMax = 10_000_000
const header = 'n,,'
const nonceBytes = 24

/** For one login. */
export const newNonce = (random: { bytes(size: number): Uint8Array }): string =>
  Buffer.from(random.bytes(nonceBytes)).toString('base64url')

export function scram(
  name: ScramMechanism,
  { username, password, isToken = false }: Credentials,
  nonce: string,
): SaslMechanism {
  const { digest } = scramMechanisms[name]
  const hmac = (key: Uint8Array, text: string) => createHmac(digest, key).update(text).digest()
  const firstBare = `n=${escaped(username)},r=${nonce}${isToken ? ',tokenauth=true' : ''}`
  let signature: Uint8Array | null = null

  const prove = (challenge: string): Uint8Array => {
    const { r, s, i } = attributes(challenge)
    const iterations = Number(i)
    if (r === undefined || s === undefined || !r.startsWith(nonce) || r === nonce) {
      throw failure('the server nonce does not begin with the client nonce')
    }
    if (!(iterations >= iterationsMin && iterations <= iterationsMax)) {
      throw failure(
        `the broker requested ${i} iterations, but the allowed range is ${iterationsMin} to ${iterationsMax}`,
      )
    }
    const length = createHash(digest).digest().length
    const salt = Buffer.from(s, 'base64')
    const salted = pbkdf2Sync(password, salt, iterations, length, digest)
    const clientKey = hmac(salted, 'Client Key')
    const storedKey = createHash(digest).update(clientKey).digest()
    const lastBare = `c=${Buffer.from(header).toString('base64')},r=${r}`
    const message = `${firstBare},${challenge},${lastBare}`
    const clientSignature = hmac(storedKey, message)
    const proof = xor(clientKey, clientSignature)
    signature = hmac(hmac(salted, 'Server Key'), message)
    return Buffer.from(`${lastBare},p=${Buffer.from(proof).toString('base64')}`)
  }

  const verify = (challenge: string): null => {
    const { v, e } = attributes(challenge)
    if (e !== undefined) throw failure(`the broker reports an error: ${e}`)
    const theirSignature = Buffer.from(v ?? '', 'base64')
    if (
      theirSignature.length !== signature!.length ||
      !timingSafeEqual(theirSignature, signature!)
    ) {
      throw failure('the broker could not prove that it knows the password')
    }
    return null
  }

  return {
    name,
    first: () => Buffer.from(header + firstBare),
    next: (challenge) => {
      const text = Buffer.from(challenge).toString()
      return signature === null ? prove(text) : verify(text)
    },
  }
}

/** What the broker stores of a user's password. */
export interface ScramCredential extends ScramKeys {
  readonly salt: Uint8Array
  readonly iterations: number
}

export interface ScramServerOptions {
  readonly mechanism: ScramMechanism
  /** The broker's part of the nonce, in printable characters without a comma. */
  readonly nonce: string
  readonly credentialOf: (user: string) => ScramCredential | undefined
  /** The credential of a delegation token, and whom it stands for. */
  readonly tokenOf?: (id: string) => ScramToken | undefined
}

export interface ScramToken {
  readonly credential: ScramCredential
  readonly user: LoggedIn
}

/**
 * Apache Kafka refuses an unknown user at the first message, and a wrong password at the second.
 */
export function scramServer({
  mechanism,
  nonce,
  credentialOf,
  tokenOf = () => undefined,
}: ScramServerOptions): SaslServer {
  const { digest, iterationsMin } = scramMechanisms[mechanism]
  let begun: Begun | null = null

  const challenge = (text: string): SaslAnswer => {
    const [, authorizationId = '', bare, saslName, clientNonce, extensions] =
      firstMessage.exec(text) ?? []
    if (bare === undefined) throw new LoginRefused('the first SCRAM message is malformed')
    const name = unescaped(saslName!)
    const isToken = extensions!.split(',').includes('tokenauth=true')
    const token = isToken ? tokenOf(name) : undefined
    if (isToken && token === undefined) throw new LoginRefused('there is no such delegation token')
    const { credential, user } = token ?? { credential: credentialOf(name), user: { name } }
    // A name that does not exist may be a password in the wrong field, so it is not logged.
    if (credential === undefined)
      throw new LoginRefused(`this user has no ${mechanism} credentials`)
    if (authorizationId !== '' && unescaped(authorizationId) !== name) {
      const why =
        'Authentication failed: Client requested an authorization id that is different from username'
      throw new LoginRefused(why, why)
    }
    const { salt, iterations } = credential
    if (iterations < iterationsMin) {
      throw new LoginRefused(`${name} has a password with only ${iterations} iterations`)
    }
    const joint = clientNonce! + nonce
    const answer = `r=${joint},s=${Buffer.from(salt).toString('base64')},i=${iterations}`
    begun = { name, user, credential, joint, messages: `${bare},${answer}` }
    return { message: Buffer.from(answer), user: null }
  }

  const verify = (text: string, { name, user, credential, joint, messages }: Begun): SaslAnswer => {
    const [, withoutProof, itsNonce, proofText] = lastMessage.exec(text) ?? []
    // Old releases of librdkafka repeat their own nonce before that of both sides.
    if (!itsNonce?.endsWith(joint)) {
      throw new LoginRefused(`the final message from ${name} has the wrong nonce`)
    }
    const message = `${messages},${withoutProof}`
    const hmac = (key: Uint8Array) => createHmac(digest, key).update(message).digest()
    const proof = Buffer.from(proofText!, 'base64')
    const clientKey = xor(proof, hmac(credential.storedKey))
    const storedKey = createHash(digest).update(clientKey).digest()
    if (
      storedKey.length !== credential.storedKey.length ||
      !timingSafeEqual(storedKey, credential.storedKey)
    ) {
      throw new LoginRefused(`wrong password for ${name}`)
    }
    const signature = hmac(credential.serverKey).toString('base64')
    return { message: Buffer.from(`v=${signature}`), user }
  }

  return {
    next(message) {
      const text = Buffer.from(message).toString()
      return begun === null ? challenge(text) : verify(text, begun)
    },
  }
}

interface Begun {
  readonly name: string
  readonly user: LoggedIn
  readonly credential: ScramCredential
  /** The nonces of the client and the broker together. */
  readonly joint: string
  /** The first messages of both sides, which both sides sign. */
  readonly messages: string
}

const saslName = '(?:[^\\0=,]|=2C|=3D)+'
const nonceText = '[\\x21-\\x2b\\x2d-\\x7e]+'
const extension = ',[A-Za-z]+=[^\\0,]+'
const firstMessage = new RegExp(
  `^n,(?:a=(${saslName}))?,(?:m=[^\\0,]+,)?(n=(${saslName}),r=(${nonceText})((?:${extension})*))$`,
)
const lastMessage = new RegExp(
  `^(c=[^\\0,]*,r=(${nonceText})(?:${extension})*?),p=([A-Za-z0-9+/=]*)$`,
)

const xor = (one: Uint8Array, other: Uint8Array): Buffer =>
  Buffer.from(other.map((byte, at) => byte ^ (one[at] ?? 0)))

/** Kafka does not apply SASLprep to names and passwords. */
const escaped = (username: string): string => username.replaceAll('=', '=3D').replaceAll(',', '=2C')
const unescaped = (text: string): string => text.replaceAll('=2C', ',').replaceAll('=3D', '=')

function attributes(text: string): { readonly [name: string]: string | undefined } {
  return Object.fromEntries(
    text.split(',').map((each) => [each.slice(0, 1), each.slice(2)] as const),
  )
}

const failure = (reason: string): KafkaError => new KafkaError('SASL_AUTHENTICATION_FAILED', reason)
