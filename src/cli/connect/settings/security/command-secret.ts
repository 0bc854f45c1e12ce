/** The secret that `--password-command` or `--token-command` prints. */
import { systemHost } from '../../../../client/settings.ts'
import { runSecretCommand } from '../../../../host/secret-command.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import { parseJwt, timeOf } from '../../../../security/jwt.ts'
import { renewalShare } from '../../../../security/login-tokens.ts'
import type { SaslMechanism } from '../../../../security/sasl/mechanism.ts'
import { TokenFailure } from '../../../../security/token-failure.ts'
import type { Connection } from '../../../../wire/connection.ts'
import type { Login } from './login.ts'

type Flag = '--password-command' | '--token-command'

interface Secret {
  readonly text: Promise<string>
  renewAt: number
  /** Whether a login with this secret has succeeded. If it's refused later, it has expired. */
  hasWorked: boolean
}

/** A token that isn't a JWT doesn't say when it expires. */
const opaqueTokenReuseMs = 60_000

/** All clients of a process share a secret, so that a command prompts only once. */
const secrets = new Map<string, Secret>()

/** Runs the command again when a token is about to expire, or a secret stops working. */
export function createCommandLogin(
  { flag, command }: { flag: Flag; command: string },
  description: string,
  toMechanism: (secret: string) => SaslMechanism,
): Login {
  const key = `${flag} ${command}`
  const sent = new WeakMap<Connection, Secret>()
  const forget = (secret: Secret) => secrets.get(key) === secret && secrets.delete(key)

  function findSecret(): Secret {
    const known = secrets.get(key)
    if (known !== undefined && systemHost.clock.now() < known.renewAt) return known
    const text = readSecret(flag, command)
    const secret = { text, renewAt: Number.POSITIVE_INFINITY, hasWorked: false }
    text.then(
      (value) => {
        if (flag === '--token-command') secret.renewAt = findRenewalTime(value)
      },
      () => forget(secret),
    )
    secrets.set(key, secret)
    return secret
  }

  return {
    describe: () => description,
    prepare: () => findSecret().text,
    async createMechanism(connection) {
      const secret = findSecret()
      sent.set(connection, secret)
      const mechanism = toMechanism(await secret.text)
      const next = (challenge: Uint8Array) => {
        const reply = mechanism.next(challenge)
        if (reply === null) secret.hasWorked = true
        return reply
      }
      return { name: mechanism.name, first: () => mechanism.first(), next }
    },
    explainRefusal(refusal, connection) {
      const secret = sent.get(connection)!
      forget(secret)
      if (!secret.hasWorked) return refusal
      return new KafkaError('NETWORK_EXCEPTION', `${refusal.message}; running ${flag} again`)
    },
  }
}

async function readSecret(flag: Flag, command: string): Promise<string> {
  const failure = (why: string) => new TokenFailure('SASL_AUTHENTICATION_FAILED', `${flag} ${why}`)
  const output = await runSecretCommand(command).catch((error: Error) => {
    throw failure(error.message)
  })
  // A password may begin or end with a space.
  const secret = flag === '--token-command' ? output.trim() : output.replace(/[\r\n]+$/, '')
  if (secret === '') throw failure('printed nothing')
  const isValid = flag === '--token-command' ? /^[\x21-\x7e]+$/ : /^[^\0\r\n]+$/
  if (!isValid.test(secret)) throw failure('must print only the secret, on one line')
  return secret
}

function findRenewalTime(token: string): number {
  const now = systemHost.clock.now()
  const expiresAt = timeOf(parseJwt(token)?.claims.exp)
  return now + (expiresAt === null ? opaqueTokenReuseMs : (expiresAt - now) * renewalShare)
}
