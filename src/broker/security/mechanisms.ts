/** The SASL mechanisms that a listener offers, from its configurations. */
import type { ScramMechanism } from '../../base/scram-keys.ts'
import type { Clock } from '../../host/clock.ts'
import { fetchText } from '../../host/fetch-text.ts'
import type { Random } from '../../host/random.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { type JaasEntry, JaasError, loginModules, parseJaas } from '../../security/jaas.ts'
import { LoginRefused, type SaslServer } from '../../security/sasl/mechanism.ts'
import { oauthBearerServer, type ValidateToken } from '../../security/sasl/oauthbearer.ts'
import { plainServer } from '../../security/sasl/plain.ts'
import {
  newNonce,
  type ScramCredential,
  type ScramToken,
  scramServer,
} from '../../security/sasl/scram.ts'
import { signedTokenValidator } from '../../security/signed-tokens.ts'
import { unsecuredValidator } from '../../security/unsecured-tokens.ts'
import { CloseConnection } from '../handlers/handler.ts'
import type { Logger } from '../logger.ts'
import { KeySet } from './key-set.ts'
import type { ListenerConfigs } from './listener-configs.ts'

export interface Mechanism {
  newLogin(): SaslServer
  /** `connections.max.reauth.ms`. 0: a session ends only with its credentials. */
  readonly maxReauthMs: number
}

export interface MechanismOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly listener: string
  /** Takes the rest of a sentence that begins with the listener. */
  readonly warnAboutTokens: (text: string) => void
  readonly readFile: (path: string) => Uint8Array
  /** Waits a while for the users and delegation tokens. False: some may still be missing. */
  readonly hasAllUsers: () => Promise<boolean>
  readonly credentialOf: (mechanism: ScramMechanism, user: string) => ScramCredential | undefined
  readonly tokenOf: (mechanism: ScramMechanism, id: string) => ScramToken | undefined
  /** The configurations of the listener for one mechanism. */
  readonly configsOf: (mechanism?: string) => ListenerConfigs
}

const isSupported = (name: string): name is keyof typeof loginModules =>
  Object.hasOwn(loginModules, name)
const unsupported = (name: string): string =>
  `the mechanism ${name} is not supported, only ${Object.keys(loginModules).join(', ')}`

/** Throws INVALID_CONFIG if one of them cannot be offered as it is configured. */
export function mechanismsOf(options: MechanismOptions): ReadonlyMap<string, Mechanism> {
  const names = options.configsOf().get('sasl.enabled.mechanisms')
  return new Map(
    names.map((name) => {
      const configs = options.configsOf(name)
      const maxReauthMs = Number(configs.get('connections.max.reauth.ms'))
      return [name, { newLogin: loginsOf(name, configs, options), maxReauthMs }]
    }),
  )
}

function loginsOf(
  name: string,
  configs: ListenerConfigs,
  options: MechanismOptions,
): () => SaslServer {
  const handlerClass = configs.own('sasl.server.callback.handler.class') ?? null
  if (handlerClass !== null && !(name === 'OAUTHBEARER' && signedHandler.test(handlerClass))) {
    throw invalid(
      `${configs.nameOf('sasl.server.callback.handler.class')}: ${handlerClass} cannot be loaded`,
    )
  }
  ensureLoginHandler(name, configs)
  switch (name) {
    case 'PLAIN': {
      const passwords = passwordsOf(loginOf(name, configs))
      return () => plainServer(passwords)
    }
    case 'SCRAM-SHA-256':
    case 'SCRAM-SHA-512': {
      const { random, hasAllUsers, credentialOf, tokenOf } = options
      return () => {
        const server = scramServer({
          mechanism: name,
          nonce: newNonce(random),
          credentialOf: (user) => credentialOf(name, user),
          tokenOf: (id) => tokenOf(name, id),
        })
        return {
          async next(message) {
            const isFinal = await hasAllUsers()
            try {
              return await server.next(message)
            } catch (error) {
              if (isFinal || !(error instanceof LoginRefused)) throw error
              // Clients try again after this, and give up after a refusal.
              throw new CloseConnection(`${error.message}, but the metadata is not complete yet`)
            }
          },
        }
      }
    }
    case 'OAUTHBEARER': {
      const validate =
        handlerClass === null ? unsecured(configs, options) : signed(configs, options)
      return () => oauthBearerServer(validate)
    }
    default:
      throw invalid(`sasl.enabled.mechanisms: ${unsupported(name)}`)
  }
}

/**
 * The entry of `sasl.jaas.config` for this mechanism. Without the prefix of the listener and the
 * mechanism, Kafka's brokers ignore it.
 */
export function loginOf(mechanism: string, configs: ListenerConfigs): JaasEntry {
  if (!isSupported(mechanism)) throw invalid(unsupported(mechanism))
  const name = configs.nameOf('sasl.jaas.config')
  const module = loginModules[mechanism]
  const text = configs.own('sasl.jaas.config') ?? null
  if (text === null) throw invalid(`${name} is missing: ${module} required …;`)
  let entry: JaasEntry
  try {
    entry = parseJaas(text)
  } catch (error) {
    if (!(error instanceof JaasError)) throw error
    const expected = `${module} required NAME="VALUE" …;`
    throw invalid(`${name} is not written as ${expected} (${error.reason})`)
  }
  if (entry.loginModule === module) return entry
  throw invalid(`${name} has another login module than ${module}`)
}

/** Throws INVALID_CONFIG for a custom login callback handler. */
export function ensureLoginHandler(mechanism: string, configs: ListenerConfigs): void {
  const name = 'sasl.login.callback.handler.class'
  const handlerClass = configs.own(name) ?? null
  if (handlerClass === null) return
  if (mechanism === 'OAUTHBEARER' && loginHandler.test(handlerClass)) return
  throw invalid(`${configs.nameOf(name)}: ${handlerClass} cannot be loaded`)
}

const userOption = 'user_'

const passwordsOf = ({ options }: JaasEntry): Map<string, string> =>
  new Map(
    [...options]
      .filter(([name]) => name.startsWith(userOption))
      .map(([name, password]) => [name.slice(userOption.length), password]),
  )

function unsecured(configs: ListenerConfigs, { clock, logger, listener }: MechanismOptions) {
  const { options } = loginOf('OAUTHBEARER', configs)
  logger.warn(
    { listener },
    'OAUTHBEARER accepts unsecured tokens here: every client can log in as any user',
  )
  return unsecuredValidator(options, () => clock.now())
}

/** The names of these classes have changed with Kafka 4.1. */
const loginHandler =
  /^org\.apache\.kafka\.common\.security\.oauthbearer\.(secured\.)?OAuthBearerLoginCallbackHandler$/
const signedHandler =
  /^org\.apache\.kafka\.common\.security\.oauthbearer\.(secured\.)?OAuthBearerValidatorCallbackHandler$/

function signed(
  configs: ListenerConfigs,
  { clock, logger, listener, readFile, warnAboutTokens }: MechanismOptions,
): ValidateToken {
  const url = configs.get('sasl.oauthbearer.jwks.endpoint.url')
  if (url === null) {
    throw invalid('sasl.oauthbearer.jwks.endpoint.url is missing, which has the keys of the tokens')
  }
  if (!/^(file|https?):/.test(url)) {
    throw invalid('sasl.oauthbearer.jwks.endpoint.url does not begin with file:, http: or https:')
  }
  const issuer = configs.get('sasl.oauthbearer.expected.issuer')
  const expected = configs.get('sasl.oauthbearer.expected.audience')
  const skipsAudience =
    expected.length === 0 && configs.get('sasl.oauthbearer.allow.unverified.audience')
  const audiences = skipsAudience ? null : expected
  const skipsIssuer = configs.get('sasl.oauthbearer.allow.unverified.issuer')
  // A user who has opted out needs no advice.
  const issuerAdvice = skipsIssuer ? '' : '; set sasl.oauthbearer.expected.issuer'
  if (issuer === null) warnAboutTokens(`accepts signed tokens from any issuer${issuerAdvice}`)
  if (skipsAudience) warnAboutTokens('accepts signed tokens for any audience')
  else if (expected.length === 0)
    warnAboutTokens(
      'only accepts tokens without an audience; set sasl.oauthbearer.expected.audience',
    )
  const refreshMs = Number(configs.get('sasl.oauthbearer.jwks.endpoint.refresh.ms'))
  const onFailure = (error: Error) =>
    logger.warn({ listener, error }, 'cannot read the key set again; its known keys stay valid')
  const keys = new KeySet({ url, clock, readFile, fetchText, refreshMs, onFailure })
  return signedTokenValidator({
    issuer,
    audiences,
    nameClaim: configs.get('sasl.oauthbearer.sub.claim.name'),
    scopeClaim: configs.get('sasl.oauthbearer.scope.claim.name'),
    skewMs: configs.get('sasl.oauthbearer.clock.skew.seconds') * 1000,
    now: () => clock.now(),
    keysThat: (fits) => keys.keysThat(fits),
  })
}

const invalid = (message: string) => new KafkaError('INVALID_CONFIG', message)
