/**
 * OAUTHBEARER (RFC 7628, KIP-255): the client sends a token at once. If the broker refuses the
 * token, it answers with a reason in JSON. The client acknowledges that with one byte, and only
 * then does the login fail.
 */
import { KafkaError } from '../../protocol/errors.ts'
import {
  LoginRefused,
  noBytes,
  type SaslAnswer,
  type SaslMechanism,
  type SaslServer,
} from './mechanism.ts'

const acknowledgement = 0x01
const separator = '\x01'

export type Extensions = readonly (readonly [name: string, value: string])[]

/**
 * The SASL extensions among the options of `sasl.jaas.config` (KIP-342). Confluent Cloud selects
 * the cluster and the identity pool by them. Throws INVALID_CONFIG for one that can't be sent.
 */
export function parseExtensions(options: ReadonlyMap<string, string>): Extensions {
  return [...options].flatMap(([option, value]) => {
    const name = /^(?:extension|unsecuredLoginExtension)_(.*)$/.exec(option)?.[1]
    if (name === undefined) return []
    const invalid = (why: string) =>
      new KafkaError('INVALID_CONFIG', `${option} in sasl.jaas.config ${why}`)
    if (name === 'auth') throw invalid('uses a reserved name')
    if (!/^[A-Za-z]+$/.test(name)) throw invalid('must have a name of letters only')
    if (!/^[\x20-\x7e\t\r\n]+$/.test(value)) throw invalid('must have a value of printable ASCII')
    return [[name, value] as const]
  })
}

export function oauthBearer(token: string, extensions: Extensions = []): SaslMechanism {
  const pairs = [['auth', `Bearer ${token}`], ...extensions].map(
    ([name, value]) => `${name}=${value}${separator}`,
  )
  let refusal: string | null = null
  return {
    name: 'OAUTHBEARER',
    first: () => Buffer.from(`n,,${separator}${pairs.join('')}${separator}`),
    next(challenge) {
      if (refusal !== null) throw new KafkaError('SASL_AUTHENTICATION_FAILED', refusal)
      if (challenge.length === 0) return null
      refusal = Buffer.from(challenge).toString()
      return Buffer.from([acknowledgement])
    },
  }
}

export type Validated =
  | { readonly ok: true; readonly name: string; readonly expiresAt: number }
  /** `why` is for the broker's log, `status` and `scope` are for the client (RFC 7628, 3.2.2). */
  | {
      readonly ok: false
      readonly why: string
      readonly status: 'invalid_token' | 'insufficient_scope'
      readonly scope?: string
    }

export type ValidateToken = (token: string) => Validated | Promise<Validated>

const nameText = '(?:[\\x01-\\x2b\\x2d-\\x3c\\x3e-\\x7f]|=2C|=3D)+'
const pair = '[A-Za-z]+=[\\x20-\\x7e\\t\\r\\n]+\\x01'
const firstMessage = new RegExp(`^n,(?:a=(${nameText}))?,\\x01((?:${pair})*)\\x01$`)
const authorization = /(?:^|\x01)auth=bearer +([-_.a-z0-9]+)\x01/i

export function oauthBearerServer(validate: ValidateToken): SaslServer {
  let refusal: { readonly why: string; readonly json: string } | null = null

  const login = (authorizationId: string, validated: Validated): SaslAnswer => {
    if (!validated.ok) {
      const { why, status, scope } = validated
      const more = scope === undefined ? '' : `, "scope":${JSON.stringify(scope)}`
      refusal = { why, json: `{"status":"${status}"${more}}` }
      return { message: Buffer.from(refusal.json), user: null }
    }
    const { name, expiresAt } = validated
    if (authorizationId !== '' && authorizationId !== name) {
      throw new LoginRefused(
        `the client has a token for ${name}, but requested a different authorization ID`,
        `Authentication failed: Client requested an authorization id (${authorizationId}) that is different from the token's principal name (${name})`,
      )
    }
    return { message: noBytes, user: { name, expiresAt } }
  }

  return {
    next(message) {
      if (refusal !== null) throw new LoginRefused(refusal.why, refusal.json)
      const [, authorizationId = '', pairs] =
        firstMessage.exec(Buffer.from(message).toString()) ?? []
      const token = pairs === undefined ? undefined : authorization.exec(pairs)?.[1]
      if (token === undefined) {
        throw new LoginRefused('the OAUTHBEARER message is malformed or truncated')
      }
      const name = authorizationId.replaceAll('=2C', ',').replaceAll('=3D', '=')
      const validated = validate(token)
      return validated instanceof Promise
        ? validated.then((settled) => login(name, settled))
        : login(name, validated)
    },
  }
}
