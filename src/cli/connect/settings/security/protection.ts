/**
 * Configures TLS and SASL from `security.protocol` and its related configurations (KIP-43, 84, 152,
 * 651).
 */
import { type ClientOptions, systemHost } from '../../../../client/settings.ts'
import { configError, illegalArgument, javaError, javaText } from '../../../../compat/exceptions.ts'
import type { ToolError } from '../../../../compat/tool-error.ts'
import { fetchText } from '../../../../host/fetch-text.ts'
import { readBinaryFile } from '../../../../host/files.ts'
import { tlsNet } from '../../../../host/tls.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import { type JaasEntry, loginModules, parseJaas } from '../../../../security/jaas.ts'
import { algorithmFault, versionsOf } from '../../../../security/java-security.ts'
import {
  authoritiesOf,
  identityOf,
  trustFault,
} from '../../../../security/key-stores/key-stores.ts'
import { loginTokens, type NewToken } from '../../../../security/login-tokens.ts'
import type { Credentials, SaslMechanism } from '../../../../security/sasl/mechanism.ts'
import { oauthBearer, parseExtensions } from '../../../../security/sasl/oauthbearer.ts'
import { plain } from '../../../../security/sasl/plain.ts'
import { newNonce, scram } from '../../../../security/sasl/scram.ts'
import type { SslConfigs, SslName } from '../../../../security/ssl-configs.ts'
import { authenticate } from '../../../../wire/authenticate.ts'
import type { ClientConfigs, CommonConfigs } from '../client-configs.ts'
import { readNamed } from '../file.ts'

export type Protection = Pick<ClientOptions, 'host' | 'authenticate'>

export function protectionOf(
  configs: ClientConfigs<CommonConfigs>,
  { isTls, isSasl }: { isTls: boolean; isSasl: boolean },
): Protection {
  return { ...(isTls ? throughTls(configs) : {}), ...(isSasl ? asSomebody(configs) : {}) }
}

function throughTls(given: ClientConfigs<CommonConfigs>): Protection {
  const configs: SslConfigs = { get: (name: SslName) => given.get(name) as never }
  const fault = algorithmFault(configs)
  if (fault !== null) throw notCreated(javaError(fault.exception, fault.message))
  const readFile = (path: string) => readNamed(path, readBinaryFile)
  const authorities = translateErrors(configError, () => authoritiesOf(configs, readFile))
  const trustsNobody = trustFault(authorities, configs.get('ssl.truststore.location'))
  if (trustsNobody !== null) throw configError(trustsNobody)
  const options = {
    authorities,
    identity: translateErrors(
      (message) => notCreated(illegalArgument(message)),
      () => identityOf(configs, readFile),
    ),
    checksHost: (configs.get('ssl.endpoint.identification.algorithm') ?? '') !== '',
    cipherSuites: configs.get('ssl.cipher.suites'),
    versions: translateErrors(
      (message) => notCreated(illegalArgument(message)),
      () => versionsOf(configs.get('ssl.enabled.protocols')),
    ),
  }
  try {
    return { host: { ...systemHost, net: tlsNet(options) } }
  } catch (error) {
    throw notCreated(illegalArgument((error as Error).message))
  }
}

function asSomebody(configs: ClientConfigs<CommonConfigs>): Protection {
  const newLogin = loginOf(configs)
  return { authenticate: async (connection) => authenticate(connection, await newLogin()) }
}

const scramModule = loginModules['SCRAM-SHA-512']
const passwordModules: readonly string[] = [loginModules.PLAIN, scramModule]

/** Reports a wrong configuration now instead of at the first connection. */
function loginOf(
  configs: ClientConfigs<CommonConfigs>,
): () => SaslMechanism | Promise<SaslMechanism> {
  const name = configs.get('sasl.mechanism')
  const jaas = configs.get('sasl.jaas.config')
  if (jaas === null || jaas === undefined) {
    throw illegalArgument(
      "Could not find a 'KafkaClient' entry in the JAAS configuration: set sasl.jaas.config.",
    )
  }
  switch (name) {
    case 'PLAIN': {
      const credentials = credentialsOf(jaas)
      return () => plain(credentials)
    }
    case 'SCRAM-SHA-256':
    case 'SCRAM-SHA-512': {
      const credentials = credentialsOf(jaas)
      return () => scram(name, credentials, newNonce(systemHost.random))
    }
    case 'OAUTHBEARER': {
      const { options } = optionsOf(jaas, [loginModules.OAUTHBEARER])
      const newToken = tokensOf(configs, options)
      const extensions = translateErrors(configError, () => parseExtensions(options))
      return async () => oauthBearer(await newToken(), extensions)
    }
    default:
      throw configError(
        `sasl.mechanism=${name} is not possible with these tools; they support PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER`,
      )
  }
}

function tokensOf(
  configs: ClientConfigs<CommonConfigs>,
  jaasOptions: ReadonlyMap<string, string>,
): NewToken {
  return translateErrors(configError, () =>
    loginTokens({
      configs,
      jaasOptions,
      encodesHeader: configs.get('sasl.oauthbearer.header.urlencode'),
      now: () => systemHost.clock.now(),
      readFile: (path) => readNamed(path, readBinaryFile),
      fetchText,
    }),
  )
}

function optionsOf(jaas: string, modules: readonly string[]): JaasEntry {
  const entry = translateErrors(illegalArgument, () => parseJaas(jaas))
  if (modules.includes(entry.loginModule)) return entry
  const why = `No LoginModule found for ${entry.loginModule}`
  throw notCreated(javaError('javax.security.auth.login.LoginException', why))
}

function credentialsOf(jaas: string): Credentials {
  const { loginModule, options } = optionsOf(jaas, passwordModules)
  const value = (name: string): string => {
    const found = options.get(name)
    if (found === undefined) throw illegalArgument(`sasl.jaas.config has no ${name}`)
    return found
  }
  const isToken = loginModule === scramModule && options.get('tokenauth')?.toLowerCase() === 'true'
  return { username: value('username'), password: value('password'), isToken }
}

/** The exception of Kafka's clients if their network layer cannot be created. */
export function notCreated(cause: ToolError): ToolError {
  const kafkaException = 'org.apache.kafka.common.KafkaException'
  return javaError(kafkaException, 'Failed to create new NetworkClient', {
    cause: javaError(kafkaException, javaText(cause), { cause }),
  })
}

/** Turns the error of a shared function into the exception that Kafka's clients throw. */
function translateErrors<T>(exception: (message: string) => ToolError, run: () => T): T {
  try {
    return run()
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    throw exception(error.message)
  }
}
