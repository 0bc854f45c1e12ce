/**
 * Configures TLS and SASL from `security.protocol` and its related configurations (KIP-43, 84, 152,
 * 651).
 */

import { describeName } from '../../../../base/secret-settings.ts'
import { type ClientOptions, systemHost } from '../../../../client/settings.ts'
import { configError, illegalArgument, javaError } from '../../../../compat/exceptions.ts'
import { readBinaryFile } from '../../../../host/files.ts'
import type { Route } from '../../../../host/routes/route.ts'
import { tlsNet } from '../../../../host/tls.ts'
import { commonClientConfigs } from '../../../../protocol/configs/client.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import { algorithmFault, versionsOf } from '../../../../security/java-security.ts'
import {
  authoritiesOf,
  identityOf,
  trustFault,
} from '../../../../security/key-stores/key-stores.ts'
import type { SslConfigs, SslName } from '../../../../security/ssl-configs.ts'
import { TokenFailure } from '../../../../security/token-failure.ts'
import { authenticate } from '../../../../wire/authenticate.ts'
import type { Connection } from '../../../../wire/connection.ts'
import type { ClientConfigs, CommonConfigs } from '../client-configs.ts'
import { readNamed } from '../file.ts'
import type { LoginFlags } from '../login-flags.ts'
import { GivenSettings, translateErrors } from './given-settings.ts'
import { readJavaTrustStore } from './java-trust.ts'
import { librdkafkaNames, translateLibrdkafka } from './librdkafka.ts'
import { type Login, notCreated } from './login.ts'
import { selectLogin } from './select-login.ts'

export type Protection = Pick<ClientOptions, 'host' | 'authenticate'>

export type ProtectionOptions = {
  readonly isTls: boolean
  readonly isSasl: boolean
  readonly flags?: LoginFlags | undefined
  readonly route?: Route | undefined
  /** Called when the cluster denies a permission. */
  readonly warn?: (text: string) => void
}

/**
 * Settings that neither select an identity nor weaken a check: timing, a broker's validation of
 * tokens, and Kerberos, which is refused as a mechanism.
 */
const withoutEffect =
  /^sasl\.(kerberos\.|login\.(refresh|retry|connect|read)\.|oauthbearer\.(jwks\.|expected\.|allow\.|clock\.|(scope|sub)\.claim\.|header\.))|^ssl\.(key|trust)store\.password$/

/** Kafka's own classes, which do what happens here anyway. */
const defaultClasses = {
  'sasl.login.class': /\.(DefaultLogin|OAuthBearerRefreshingLogin)$/,
  'sasl.client.callback.handler.class': /\.(OAuthBearer)?SaslClientCallbackHandler$/,
  'sasl.login.callback.handler.class': /\.AbstractLogin\$DefaultLoginCallbackHandler$/,
  'sasl.oauthbearer.jwt.validator.class': /\.ClientJwtValidator$/,
  'ssl.engine.factory.class': /\.DefaultSslEngineFactory$/,
}

/** Throws for a security setting that another client would apply, and this one wouldn't. */
export function protectionOf(
  { properties }: Pick<ClientConfigs<CommonConfigs>, 'properties'>,
  { isTls, isSasl, flags = {}, route, warn = () => {} }: ProtectionOptions,
): Protection & {
  readonly login: Login | null
  readonly warnings: readonly string[]
  /** With TLS: whether the brokers' certificates and host names are checked. */
  readonly isVerified?: boolean
} {
  const settings = new GivenSettings(translateLibrdkafka(properties, { isTls, isSasl }))
  const warnings: string[] = []
  const tls = isTls
    ? throughTls(settings, warnings, route)
    : route && { host: { ...systemHost, net: route.net } }
  const login = isSasl ? selectLogin(settings, flags, { warnings, warn }) : null
  settings.takeAll(withoutEffect)
  if (isSasl) settings.jaas.options.takeAll(/^(serviceName|debug)$/)
  for (const [name, classes] of Object.entries(defaultClasses)) settings.acceptClass(name, classes)
  const isInUse = (name: string) =>
    (isTls && /^(enable\.)?ssl\./.test(name)) || (isSasl && /^(enable\.)?sasl\./.test(name))
  const isKnown = (name: string) =>
    Object.hasOwn(commonClientConfigs, name) || librdkafkaNames.test(name)
  const known = Object.keys(commonClientConfigs)
  const describe = (name: string) =>
    known.includes(name) || !properties.has(name) ? name : describeName(name, properties, known)
  settings.refuseUnread((name) => isInUse(name) && isKnown(name), describe)
  // Kafka's tools accept a file with such names too, for example a broker's.
  const unknown = settings
    .unread()
    .filter((name) => isInUse(name) && !isKnown(name))
    .map(describe)
  if (unknown.length > 0) warnings.push(`ignoring unknown security settings: ${unknown.join(', ')}`)
  return { ...tls, ...(login !== null && { authenticate: logInWith(login) }), login, warnings }
}

function throughTls(
  given: GivenSettings,
  warnings: string[],
  route: Route | undefined,
): Protection & { readonly isVerified: boolean } {
  const configs: SslConfigs = { get: (name: SslName) => given.get(name) as never }
  const [chain, key] = ['certificate.chain', 'key'].map((part) =>
    given.peek(`ssl.keystore.${part}`),
  )
  if ((chain === undefined) !== (key === undefined)) {
    throw configError(
      'a client certificate and its key must be set together: ssl.keystore.certificate.chain and ssl.keystore.key, or ssl.certificate.location and ssl.key.location',
    )
  }
  const fault = algorithmFault(configs)
  if (fault !== null) throw notCreated(javaError(fault.exception, fault.message))
  const readFile = (path: string) => readNamed(path, readBinaryFile)
  const authorities = translateErrors(configError, () => authoritiesOf(configs, readFile))
  const trustsNobody = trustFault(authorities, configs.get('ssl.truststore.location'))
  if (trustsNobody !== null) throw configError(trustsNobody)
  const verification = 'enable.ssl.certificate.verification'
  const options = {
    authorities,
    furtherAuthorities:
      authorities === null ? readJavaTrustStore((text) => warnings.push(text)) : [],
    identity: translateErrors(
      (message) => notCreated(illegalArgument(message)),
      () => identityOf(configs, readFile),
    ),
    checksHost: (configs.get('ssl.endpoint.identification.algorithm') ?? '') !== '',
    checksCertificate: !/^(false|f|0)$/i.test(given.take(verification)?.trim() ?? ''),
    cipherSuites: configs.get('ssl.cipher.suites'),
    versions: translateErrors(
      (message) => notCreated(illegalArgument(message)),
      () => versionsOf(configs.get('ssl.enabled.protocols')),
    ),
  }
  if (!options.checksCertificate) {
    warnings.push(`the brokers' certificates are not verified, because ${verification} is false`)
  } else if (!options.checksHost) {
    warnings.push(
      "the brokers' host names are not verified, because ssl.endpoint.identification.algorithm turns the check off",
    )
  }
  try {
    const isVerified = options.checksCertificate && options.checksHost
    return { host: { ...systemHost, net: tlsNet(options, route?.dial) }, isVerified }
  } catch (error) {
    throw notCreated(illegalArgument((error as Error).message))
  }
}

function logInWith(login: Login): (connection: Connection) => Promise<number> {
  const loggedIn = new WeakSet<Connection>()
  return async (connection) => {
    try {
      const lifetimeMs = await authenticate(connection, await login.createMechanism(connection))
      loggedIn.add(connection)
      return lifetimeMs
    } catch (error) {
      if (!(error instanceof KafkaError) || error instanceof TokenFailure) throw error
      const isRefusal = error.error === 'SASL_AUTHENTICATION_FAILED'
      const refusal = (isRefusal ? login.explainRefusal?.(error, connection) : null) ?? error
      if (!loggedIn.has(connection) || refusal.fate !== 'final') throw refusal
      // Only a new connection accepts renewed credentials with another principal, or a second
      // login within a second.
      throw new KafkaError('NETWORK_EXCEPTION', `re-authentication failed: ${refusal.message}`)
    }
  }
}
