/**
 * What a listener does for its security protocol: it speaks TLS, and it finds out who its clients
 * are. Loaded only for a listener that is not PLAINTEXT.
 */
import type { Address, ServerSocket, Socket, SocketEvents } from '../../host/net.ts'
import { ensureUsable, type TlsContext } from '../../host/tls.ts'
import { type ClientAuth, TlsServer } from '../../host/tls-server.ts'
import { scramCredential } from '../../metadata/scram.ts'
import type { BrokerConfigs } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { anonymous, type Principal } from '../../protocol/principal.ts'
import { subjectOf } from '../../security/certificate.ts'
import { trustFault } from '../../security/key-stores/key-stores.ts'
import { mappedName, parseRules, type Rule } from '../../security/principal-mapping.ts'
import type { Broker } from '../broker.ts'
import { CloseConnection } from '../handlers/handler.ts'
import type { ClientSession } from '../network/client-session.ts'
import type { SecurityProtocol } from '../network/security-protocols.ts'
import type { Host } from '../node-options.ts'
import { ListenerConfigs } from './listener-configs.ts'
import { type Mechanism, mechanismsOf } from './mechanisms.ts'
import { SaslSession } from './sasl-session.ts'
import { scramToken } from './scram-token.ts'
import {
  clientAuthOf,
  ensureBrokersConnect,
  ensureSameOwner,
  expiryWarning,
  tlsContextOf,
} from './tls.ts'

/**
 * Without a leader, the nodes of a quorum log in by the users that are known. They give up their
 * requests after `controller.quorum.request.timeout.ms`, 2 seconds by default.
 */
const usersWaitMs = 1000

export interface ListenerSecurityOptions {
  readonly broker: Broker
  readonly host: Pick<Host, 'clock' | 'random' | 'disk' | 'net'>
  readonly listener: string
  readonly protocol: Exclude<SecurityProtocol, 'PLAINTEXT'>
  /** The brokers connect to each other here, with the certificate of the listener. */
  readonly isInterBroker: boolean
}

export class ListenerSecurity {
  /** Which tokens the listener accepts, if it expects no issuer or no audience. */
  readonly tokenWarnings: string[] = []
  readonly #options: ListenerSecurityOptions
  readonly #tls: TlsServer | null
  /** The certificates in use. */
  #context: TlsContext | null = null
  readonly #rules: readonly Rule[]
  readonly #mechanisms: ReadonlyMap<string, Mechanism> | null

  /** Throws INVALID_CONFIG if the listener would not be as secure as configured. */
  constructor(options: ListenerSecurityOptions) {
    this.#options = options
    const { protocol, listener } = options
    try {
      this.#tls = protocol.endsWith('SSL') ? this.#startTls() : null
      this.#rules = parseRules(this.#configs().get('ssl.principal.mapping.rules'))
      this.#mechanisms = protocol.startsWith('SASL_') ? this.#readMechanisms() : null
    } catch (cause) {
      const { message } = cause as Error
      throw new KafkaError('INVALID_CONFIG', `listener ${listener}: ${message}`, { cause })
    }
  }

  /** The SASL mechanisms, which are none for mutual TLS. Null if clients stay anonymous. */
  get authentication(): string[] | null {
    if (this.#mechanisms !== null) return [...this.#mechanisms.keys()]
    return this.#configs().get('ssl.client.auth').toLowerCase() === 'required' ? [] : null
  }

  listen(address: Address, accept: (socket: Socket) => SocketEvents): Promise<ServerSocket> {
    const { net } = this.#options.host
    if (this.#tls === null) return net.listen(address, accept)
    const listen = net.accepting?.(this.#tls.listen) ?? this.#tls.listen
    return listen(address, accept)
  }

  newSession(socket: Socket): ClientSession {
    const { broker, host } = this.#options
    if (this.#mechanisms === null) return new CertificateSession(socket, this.#rules)
    const configs = this.#configs()
    return new SaslSession({
      broker,
      clock: host.clock,
      mechanisms: this.#mechanisms,
      loginBytesMax: configs.get('sasl.server.max.receive.size'),
      failureDelayMs: configs.get('connection.failed.authentication.delay.ms'),
    })
  }

  /**
   * Reads the certificates again, because a configuration or a file may have changed. If the new
   * ones cannot be used, that is logged, and the old ones stay.
   */
  async renewCertificates(): Promise<void> {
    if (this.#tls === null) return
    const { broker, listener } = this.#options
    try {
      const context = this.#readContext(broker.settings.broker)
      if (JSON.stringify(context) === JSON.stringify(this.#context)) return
      await this.#ensureReplaces(context)
      this.#tls.renew(context)
      this.#context = context
      broker.logger.info({ listener }, 'new connections get the new certificate')
    } catch (error) {
      broker.logger.error(
        { listener, error },
        'cannot use the new certificate, so the old one stays in use',
      )
    }
  }

  /** Why the broker could not use the certificates in these configurations. Null: it can. */
  async certificateFault(configs: BrokerConfigs): Promise<string | null> {
    if (this.#tls === null) return null
    try {
      const context = this.#readContext(configs)
      ensureUsable(context)
      await this.#ensureReplaces(context)
      return null
    } catch (error) {
      return `listener ${this.#options.listener}: ${(error as Error).message}`
    }
  }

  async #ensureReplaces(context: TlsContext): Promise<void> {
    const configs = this.#configs()
    const current = this.#context!
    ensureSameOwner(current, context, {
      allowsSubject: configs.get('ssl.allow.dn.changes'),
      allowsNames: configs.get('ssl.allow.san.changes'),
    })
    if (this.#options.isInterBroker) {
      await ensureBrokersConnect(current, context, this.#clientAuth(configs))
    }
  }

  #clientAuth(configs: ListenerConfigs): ClientAuth {
    return clientAuthOf(configs, { hasSasl: this.#options.protocol.startsWith('SASL_') })
  }

  #configs(mechanism?: string): ListenerConfigs {
    const { broker, listener } = this.#options
    return new ListenerConfigs(broker.settings.broker, listener, mechanism)
  }

  #startTls(): TlsServer {
    const context = this.#readContext(this.#options.broker.settings.broker)
    this.#context = context
    const { broker, listener } = this.#options
    const configs = this.#configs()
    const clientAuth = this.#clientAuth(configs)
    if (clientAuth === 'none' && configs.get('ssl.client.auth') !== 'none') {
      broker.logger.warn(
        { listener },
        `clients need no certificate here: beside logins, only ${configs.nameOf('ssl.client.auth')} has an effect`,
      )
    }
    if (clientAuth !== 'none' && context.authorities === null) {
      broker.logger.warn(
        { listener },
        'clients with a certificate of any public authority are accepted: set ssl.truststore.location',
      )
    }
    const trustsNobody = trustFault(context.authorities, configs.get('ssl.truststore.location'))
    if (clientAuth !== 'none' && trustsNobody !== null) {
      broker.logger.warn({ listener }, `no client's certificate is accepted: ${trustsNobody}`)
    }
    return new TlsServer({ ...context, clientAuth })
  }

  #readContext(configs: BrokerConfigs): TlsContext {
    const { broker, host, listener } = this.#options
    const own = new ListenerConfigs(configs, listener)
    const context = tlsContextOf(own, (path) => host.disk.readFile(path))
    if (context.identity === null) {
      throw new KafkaError(
        'INVALID_CONFIG',
        'there is no certificate: set ssl.keystore.location, or ssl.keystore.key and ssl.keystore.certificate.chain',
      )
    }
    const warning = expiryWarning(context, host.clock.now())
    if (warning !== null) {
      const place = own.get('ssl.keystore.location') ?? 'ssl.keystore.certificate.chain'
      const advice = `${place} needs a new certificate`
      broker.logger.warn({ listener }, `clients will refuse it: ${warning}; ${advice}`)
    }
    return context
  }

  #readMechanisms(): ReadonlyMap<string, Mechanism> {
    const { broker, host, listener } = this.#options
    return mechanismsOf({
      warnAboutTokens: (text) => {
        const warning = `listener ${listener} ${text}`
        broker.logger.warn({ listener }, warning)
        this.tokenWarnings.push(warning)
      },
      ...host,
      logger: broker.logger,
      listener,
      readFile: (path) => host.disk.readFile(path),
      hasAllUsers: async () => {
        const { quorum } = broker
        if (!quorum.hasCaughtUp) await quorum.until(() => quorum.hasCaughtUp, usersWaitMs)
        return quorum.hasCaughtUp
      },
      credentialOf: (mechanism, user) => scramCredential(broker.image, mechanism, user),
      tokenOf: (mechanism, id) => scramToken(broker, { mechanism, id, random: host.random }),
      configsOf: (mechanism) => this.#configs(mechanism),
    })
  }
}

/** The client of a listener with TLS and without SASL. Its name is in its certificate, if any. */
class CertificateSession implements ClientSession {
  readonly #socket: Socket
  readonly #rules: readonly Rule[]
  #principal: Principal | null = null
  readonly isLoggedIn = true
  readonly loginBytesMax = 0
  readonly refusal = null

  constructor(socket: Socket, rules: readonly Rule[]) {
    this.#socket = socket
    this.#rules = rules
  }

  get principal(): Principal {
    return this.#principal ?? anonymous
  }

  answer(): undefined {
    this.#principal ??= this.#read()
  }

  #read(): Principal {
    const { peerCertificate } = this.#socket
    if (peerCertificate == null) return anonymous
    const subject = subjectOf(peerCertificate)
    const name = mappedName(this.#rules, subject)
    if (name !== null) return { type: 'User', name }
    throw new CloseConnection(`no rule of ssl.principal.mapping.rules is for ${subject}`)
  }
}
