/** How this node connects to a secured listener of another node. */
import { fetchText } from '../../host/fetch-text.ts'
import { tlsNet } from '../../host/tls.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { loginTokens, type NewToken } from '../../security/login-tokens.ts'
import type { SaslMechanism } from '../../security/sasl/mechanism.ts'
import { oauthBearer, parseExtensions } from '../../security/sasl/oauthbearer.ts'
import { plain } from '../../security/sasl/plain.ts'
import { newNonce, scram } from '../../security/sasl/scram.ts'
import { authenticate } from '../../wire/authenticate.ts'
import type { Settings } from '../configs/settings.ts'
import type { ConnectionSecurity } from '../network/node-connections.ts'
import type { SecurityProtocol } from '../network/security-protocols.ts'
import type { Host } from '../node-options.ts'
import { ListenerConfigs } from './listener-configs.ts'
import { ensureLoginHandler, loginOf } from './mechanisms.ts'
import { tlsContextOf } from './tls.ts'

export interface PeerSecurityOptions {
  readonly host: Pick<Host, 'clock' | 'random' | 'disk' | 'net'>
  readonly settings: Settings
  readonly listener: string
  readonly protocol: SecurityProtocol
  readonly mechanism: () => string
}

export class PeerSecurity {
  readonly #options: PeerSecurityOptions
  /** All connections share the tokens of OAUTHBEARER as long as they have the same login. */
  #tokens: { readonly login: string | null | undefined; readonly newToken: NewToken } | null = null

  constructor(options: PeerSecurityOptions) {
    this.#options = options
  }

  /**
   * Reads the configurations anew for each connection, so that a renewed certificate is used.
   * Throws INVALID_CONFIG if they do not suffice.
   */
  forConnection(): ConnectionSecurity {
    const { host, settings, listener, protocol } = this.#options
    const configs = new ListenerConfigs(settings.broker, listener)
    const hasTls = protocol.endsWith('SSL')
    const net = hasTls
      ? tlsNet({
          ...tlsContextOf(configs, (path) => host.disk.readFile(path)),
          checksHost: configs.get('ssl.endpoint.identification.algorithm') !== '',
        })
      : host.net
    if (!protocol.startsWith('SASL_')) return { net }
    const newLogin = this.#logins()
    return {
      net,
      authenticate: async (connection) => authenticate(connection, await newLogin()),
    }
  }

  #logins(): () => SaslMechanism | Promise<SaslMechanism> {
    const { host, settings, listener } = this.#options
    const mechanism = this.#options.mechanism()
    const configs = new ListenerConfigs(settings.broker, listener, mechanism)
    const { options } = loginOf(mechanism, configs)
    ensureLoginHandler(mechanism, configs)
    if (mechanism === 'OAUTHBEARER') {
      const login = configs.own('sasl.jaas.config')
      if (this.#tokens === null || this.#tokens.login !== login) {
        const newToken = loginTokens({
          configs,
          jaasOptions: options,
          now: () => host.clock.now(),
          readFile: (path) => host.disk.readFile(path),
          fetchText,
        })
        this.#tokens = { login, newToken }
      }
      const { newToken } = this.#tokens
      const extensions = parseExtensions(options)
      return async () => oauthBearer(await newToken(), extensions)
    }
    const [username, password] = [options.get('username'), options.get('password')]
    if (username === undefined || password === undefined) {
      const name = configs.nameOf('sasl.jaas.config')
      throw new KafkaError('INVALID_CONFIG', `${name} has no username and password for this node`)
    }
    const credentials = { username, password }
    if (mechanism === 'PLAIN') return () => plain(credentials)
    const scramName = mechanism as 'SCRAM-SHA-256' | 'SCRAM-SHA-512'
    return () => scram(scramName, credentials, newNonce(host.random))
  }
}
