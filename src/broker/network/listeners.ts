/**
 * The listeners of one broker: the TCP ports of `listeners` and the unix sockets. Requests wait
 * until the broker is ready. Programs that start a broker often wait for its port and then expect
 * answers, so the ports of clients open last.
 */

import type { Clock } from '../../host/clock.ts'
import type { Disk } from '../../host/disk.ts'
import type { Address, Net } from '../../host/net.ts'
import { missingAddressCodes } from '../../host/ports.ts'
import type { Random } from '../../host/random.ts'
import { isPortReserved } from '../../host/shadowed-port.ts'
import type { Endpoint } from '../../metadata/image.ts'
import type { BrokerConfigs, Properties } from '../../protocol/configs/effective.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { securityProtocols } from '../../protocol/security-protocols.ts'
import type { Broker } from '../broker.ts'
import { own } from '../configs/jackdaw-configs.ts'
import {
  bootstrapServers,
  controllerListener,
  controllerSocket,
  remoteVoters,
} from '../configs/quorum-configs.ts'
import { servedOn } from '../handlers/index.ts'
import type { ControllerPort } from '../quorum/own-address.ts'
import { fixedConfigsOf } from '../security/listener-configs.ts'
import type { ListenerSecurity } from '../security/listener-security.ts'
import type { BrokerProcess } from '../status-file.ts'
import {
  anyPort,
  explainBindFailure,
  isTaken,
  listPortsToTry,
  removeStaleSocket,
} from './binding.ts'
import { ConnectionLimit, type Limits, unlimited } from './connection-limit.ts'
import { interBrokerListener } from './inter-broker.ts'
import { LimitSettings } from './limit-settings.ts'
import {
  addressesOf,
  advertisedAddress,
  type ListenerAddress,
  listenerText,
  listImpliedAdvertised,
  parseListeners,
  unixListener,
} from './listener-addresses.ts'
import { protocolOf, type SecurityProtocol } from './security-protocols.ts'
import { Server } from './server.ts'

export interface ListenersOptions {
  readonly clock: Clock
  readonly random: Random
  readonly net: Net
  readonly disk: Disk
  readonly broker: Broker
  readonly properties: Properties
  /** Requests of clients wait for this promise. */
  readonly ready: Promise<void>
  /**
   * Requests of the quorum wait for this one. It resolves earlier, because `ready` depends on it.
   */
  readonly quorumReady: Promise<void>
}

type Kind = 'broker' | 'controller'

const closeGraceMs = 1000
const cannotChange = 'cannot change the listeners'

interface Listener {
  readonly name: string
  readonly kind: Kind
  /** The entry in `listeners`; null for a unix socket. */
  readonly configured: ListenerAddress | null
  /** Whether it is open for the nodes outside of a local cluster. */
  readonly isRemote: boolean
  readonly protocol: SecurityProtocol
  readonly security: ListenerSecurity | null
  /** Its configurations that count only when it is opened. */
  readonly fixed: string
  /** One for each address. The address of the first one is registered. */
  readonly servers: readonly Server[]
}

/** What the servers of one listener have in common. */
interface Served {
  readonly kind: Kind
  readonly name: string
  readonly security: ListenerSecurity | null
}

const noLimits: Limits = {
  broker: unlimited,
  windows: { samples: 1, sampleMs: 1000 },
  ofListener: () => unlimited,
  ofAddress: () => unlimited,
}

export class Listeners {
  readonly #options: ListenersOptions
  readonly #limit: ConnectionLimit
  readonly #limits: LimitSettings
  /** There are no limits for the quorum's connections. */
  readonly #noLimit: ConnectionLimit
  #listeners: readonly Listener[] = []
  /** Why listeners did not open at the start, by their names. */
  readonly #postponed = new Map<string, KafkaError>()
  /** Why listeners did not open later, by their names. */
  readonly #faults = new Map<string, string>()
  /** Resolves when the last change of `listeners` is complete. */
  #changing: Promise<void> = Promise.resolve()
  /** Whether clients may connect to ports. */
  #isOpen = false
  #isClosed = false

  constructor(options: ListenersOptions) {
    this.#options = options
    const { clock, settings, quotas } = options.broker
    const windows = () => quotas.windows
    const image = () => options.broker.image
    this.#limits = new LimitSettings({ settings, image, windows })
    this.#limit = new ConnectionLimit({ clock, limits: () => this.#limits })
    this.#noLimit = new ConnectionLimit({ clock, limits: () => noLimits })
  }

  /**
   * Opens the sockets and the ports of the quorum, and finds out whether those of clients are free.
   * Throws INVALID_CONFIG if a listener cannot be opened. `hasMetadata`: the metadata may have
   * other certificates for a secured listener than the properties file. If those of the file cannot
   * be used, the listener waits for `reconfigure`.
   */
  async bind({ hasMetadata = false } = {}): Promise<void> {
    const { broker, properties } = this.#options
    const socket = own(properties, 'jackdaw.socket')
    try {
      if (socket !== null) await this.#bindSocket('broker', socket)
      const forController = controllerSocket(properties, broker.id)
      if (forController !== null) await this.#bindSocket('controller', forController)
      // Read all key stores first. Programs that wait for one port expect the others to be open,
      // too.
      const ports = []
      for (const each of this.#configured()) {
        const mayWait = hasMetadata && this.#kindOf(each) === 'broker'
        const security = await this.#securityOf(each).catch((error) => {
          if (!mayWait || !(error instanceof KafkaError)) throw error
          broker.logger.warn({ error }, 'a listener stays closed until the metadata is loaded')
          this.#postponed.set(each.name, error)
          return undefined
        })
        if (security !== undefined) ports.push([each, security] as const)
      }
      for (const [each, security] of ports) await this.#bindPort(each, security)
      // The machine may have another address by now. The local cluster must start all the same.
      for (const each of this.#remote()) await this.#openOrRestore(each, [])
    } catch (error) {
      await this.close()
      throw error
    }
  }

  /** Opens the ports of clients. Throws the reason if a listener cannot be opened. */
  async open(): Promise<void> {
    const opened = this.#changing.then(() => this.#openPorts())
    this.#changing = opened.catch(() => {})
    await opened
    const open = this.#listeners.map(({ name }) => name)
    const closedOne = this.#configured().find(
      ({ name }) => this.#postponed.has(name) && !open.includes(name),
    )
    if (closedOne !== undefined) throw this.#postponed.get(closedOne.name)!
  }

  async #openPorts(): Promise<void> {
    this.#isOpen = true
    for (const { configured, servers } of this.#listeners) {
      for (const server of servers) {
        if (server.isListening || this.#isClosed) continue
        await server.listen().catch(async (cause) => {
          throw await explainBindFailure(this.#options, configured!, cause)
        })
      }
    }
  }

  /**
   * Applies the current values of `listeners` and of the limits for connections. If a listener
   * cannot be opened, that is logged, and the other ones stay. Returns whether the registered
   * endpoints have changed.
   */
  reconfigure(): Promise<boolean> {
    void this.limitsChanged()
    const changed = this.#changing.then(() => this.#changeListeners())
    this.#changing = changed.then(() => {})
    return changed
  }

  /** Why a listener for the nodes outside of the local cluster is closed. Null: all are open. */
  remoteFault(): string | null {
    for (const { name } of this.#options.broker.settings.remote?.listeners ?? []) {
      if (this.#listeners.some((each) => each.isRemote && each.name === name)) continue
      return this.#faults.get(name) ?? `listener ${name} already exists`
    }
    return null
  }

  /** Called when configurations or the quotas of addresses have changed. */
  async limitsChanged(): Promise<void> {
    await this.#limits.update()
    this.#limit.limitChanged()
  }

  /** Why the open listeners could not use these configurations. Null: they can. */
  async configsFault(configs: BrokerConfigs): Promise<string | null> {
    try {
      const wanted = parseListeners('listeners', configs.get('listeners'))
      const kept = this.#listeners.filter(({ name }) => wanted.some((each) => each.name === name))
      for (const { name, protocol, security } of kept) {
        // As in Kafka. Otherwise the configurations would show a listener as secured that is not.
        if (protocolOf(name, wanted, configs.get('listener.security.protocol.map')) !== protocol) {
          return `Security protocol cannot be updated for existing listener ListenerName(${name})`
        }
        const current = this.#options.broker.settings.broker
        const isSecured = security !== null
        if (
          fixedConfigsOf(name, configs, { isSecured }) !==
          fixedConfigsOf(name, current, { isSecured })
        ) {
          return `Configs cannot be updated dynamically for existing listener ListenerName(${name}), restart broker or create a new listener for update`
        }
        const fault = (await security?.certificateFault(configs)) ?? null
        if (fault !== null) return fault
      }
      return null
    } catch (error) {
      if (error instanceof KafkaError) return error.message
      throw error
    }
  }

  async #changeListeners(): Promise<boolean> {
    const before = JSON.stringify(this.endpoints())
    for (const { security } of this.#listeners) await security?.renewCertificates()
    try {
      const forClients = this.#configured().filter((each) => this.#kindOf(each) === 'broker')
      const wanted = [...forClients, ...this.#remote()]
      const wantedTexts = new Set(wanted.map(listenerText))
      // The quorum goes on using the address that the controller had at the start.
      const stays = (listener: Listener) =>
        (listener.kind === 'controller' && !listener.isRemote) ||
        listener.configured === null ||
        (wantedTexts.has(listenerText(listener.configured)) && this.#isAsConfigured(listener))
      const removed = this.#listeners.filter((each) => !stays(each))
      // Close the removed listeners first, because a new one may have the port of an old one.
      this.#listeners = this.#listeners.filter(stays)
      await Promise.all(removed.map(closeServers))
      const open = new Set(
        this.#listeners.flatMap(({ configured }) => configured ?? []).map(listenerText),
      )
      for (const each of wanted) {
        if (!open.has(listenerText(each))) await this.#openOrRestore(each, removed)
      }
    } catch (error) {
      this.#options.broker.logger.error({ error }, cannotChange)
    }
    return JSON.stringify(this.endpoints()) !== before
  }

  /**
   * At the start, listeners open before the broker knows its dynamic configurations. Those may ask
   * for another protocol, for example.
   */
  #isAsConfigured({ name, configured, protocol, fixed }: Listener): boolean {
    const isSecured = protocol !== 'PLAINTEXT'
    const { broker } = this.#options.broker.settings
    return (
      this.#protocolOf(configured!) === protocol &&
      fixedConfigsOf(name, broker, { isSecured }) === fixed
    )
  }

  /** If the listener cannot be opened, opens it again at its former address. */
  async #openOrRestore(wanted: ListenerAddress, removed: readonly Listener[]): Promise<void> {
    if (this.#isClosed) return
    try {
      await this.#bindPort(wanted, await this.#securityOf(wanted))
    } catch (error) {
      this.#options.broker.logger.error({ error, listener: wanted.name }, cannotChange)
      this.#faults.set(wanted.name, (error as Error).message)
      const former = removed.find(({ name }) => name === wanted.name)?.configured
      if (former) await this.#bindPort(former, await this.#securityOf(former))
    }
  }

  #configured(): ListenerAddress[] {
    return parseListeners('listeners', this.#options.broker.settings.get('listeners'))
  }

  /** The listeners for the nodes outside of the local cluster. */
  #remote(): ListenerAddress[] {
    const listeners = this.#options.broker.settings.remote?.listeners ?? []
    return listeners.filter(({ name }) => !this.#configured().some((each) => each.name === name))
  }

  #isRemote(name: string): boolean {
    return this.#remote().some((each) => each.name === name)
  }

  #protocolOf({ name }: ListenerAddress): SecurityProtocol {
    const { settings } = this.#options.broker
    if (this.#isRemote(name)) return settings.remote!.protocol
    return protocolOf(name, this.#configured(), settings.get('listener.security.protocol.map'))
  }

  /** Null: the listener is PLAINTEXT. */
  async #securityOf(address: ListenerAddress): Promise<ListenerSecurity | null> {
    const protocol = this.#protocolOf(address)
    if (protocol === 'PLAINTEXT') return null
    const { ListenerSecurity } = await import('../security/listener-security.ts')
    const { broker, ...host } = this.#options
    return new ListenerSecurity({
      ...{ broker, host, protocol, listener: address.name },
      isInterBroker: this.#isInterBroker(address.name),
    })
  }

  listTokenWarnings(): string[] {
    return this.#listeners.flatMap(({ security }) => security?.tokenWarnings ?? [])
  }

  /** How the listeners for clients authenticate them. Anonymous listeners are omitted. */
  authenticating(): NonNullable<BrokerProcess['authenticating']> {
    return Object.fromEntries(
      this.#listeners.flatMap(({ name, kind, protocol, security }) => {
        const mechanisms = kind === 'broker' ? security?.authentication : null
        return mechanisms ? [[name, { protocol, mechanisms }]] : []
      }),
    )
  }

  /**
   * The endpoints to register for this broker or its controller: those of `advertised.listeners`,
   * or the addresses of the listeners with their actual ports.
   */
  endpoints(kind: Kind = 'broker'): Endpoint[] {
    const { id, settings } = this.#options.broker
    const advertised = settings.get('advertised.listeners')
    const given = parseListeners('advertised.listeners', advertised ?? [])
    // The other voters know this controller by the address in their own configurations.
    const asVoter = kind === 'controller' ? remoteVoters(settings).get(id) : undefined
    const [name] = settings.get('controller.listener.names')
    if (asVoter !== undefined && name !== undefined) given.push({ name, ...asVoter })
    const ofKind = this.#listeners.filter((each) => each.kind === kind)
    if (kind === 'controller') {
      const ports = ofKind.flatMap(({ configured, isRemote }) =>
        isRemote ? [] : (configured ?? []),
      )
      given.push(...listImpliedAdvertised(ports, bootstrapServers(settings)))
    }
    // The controller's socket has the name of its port, and a name may be registered only once.
    const isHidden = ({ name, configured }: Listener) =>
      configured === null && ofKind.some((each) => each.name === name && each.configured !== null)
    // A socket has no port. But a controller of Apache Kafka resigns if a broker registers port 0.
    const hasOthers = this.#listeners.some(
      ({ kind, configured }) => kind === 'controller' && configured !== null,
    )
    const socketPort = hasOthers || settings.remote ? 1 : 0
    return ofKind
      .filter((each) => !isHidden(each))
      .map(({ name, configured, protocol, servers: [server] }) => {
        const { address } = server!
        const endpoint =
          'path' in address
            ? { host: address.path, port: socketPort }
            : advertisedAddress({ name, host: configured!.host, port: address.port }, given)
        return { name, ...endpoint, securityProtocol: securityProtocols[protocol] }
      })
  }

  /** Where the controller listens over TCP, and what it advertises for each of those ports. */
  controllerPorts(): ControllerPort[] {
    const endpoints = this.endpoints('controller')
    return this.#listeners.flatMap(({ name, kind, configured, servers: [server] }) => {
      const { address } = server!
      if (kind !== 'controller' || 'path' in address) return []
      const advertised = endpoints.find((endpoint) => endpoint.name === name)!
      return { host: configured!.host, port: address.port, advertised }
    })
  }

  /** Accepts no more requests, and closes connections after the responses to current ones. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#listeners.map(closeServers))
  }

  async #bindSocket(kind: Kind, path: string): Promise<void> {
    await removeStaleSocket(this.#options, path)
    try {
      const name = kind === 'broker' ? unixListener : controllerListener
      const server = await this.#serve({ kind, name, security: null }, { path })
      const plain = { protocol: 'PLAINTEXT', security: null, fixed: '' } as const
      const listener = { name, kind, configured: null, isRemote: false, ...plain }
      this.#listeners = [...this.#listeners, { ...listener, servers: [server] }]
    } catch (cause) {
      const text = `jackdaw.socket: cannot listen on ${path}: ${(cause as Error).message}`
      throw new KafkaError('INVALID_CONFIG', text, { cause })
    }
  }

  async #bindPort(configured: ListenerAddress, security: ListenerSecurity | null): Promise<void> {
    const { name, host, port } = configured
    const kind = this.#kindOf(configured)
    const protocol = this.#protocolOf(configured)
    const what = { kind, name, security, isRemote: this.#isRemote(name) }
    const { broker } = this.#options.broker.settings
    const fixed = fixedConfigsOf(name, broker, { isSecured: protocol !== 'PLAINTEXT' })
    const [first = host, ...more] = addressesOf(host)
    // Leave out an address that has a listener of its own on this port.
    const others = more.filter(
      (each) => !this.#configured().some((other) => other.host === each && other.port === port),
    )
    const ports = listPortsToTry(port, this.#options.properties)
    for (const each of ports) {
      try {
        const server = await this.#serve(what, { host: first, port: each })
        const servers = [server, ...(await this.#serveOthers(what, server, others))]
        this.#listeners = [...this.#listeners, { ...what, configured, protocol, fixed, servers }]
        return
      } catch (cause) {
        if ((isTaken(cause) || isPortReserved(cause)) && each !== ports.at(-1)) continue
        throw await explainBindFailure(this.#options, { host, port: each }, cause)
      }
    }
  }

  /** Listens on the same port of the host's other addresses, as far as the machine has them. */
  async #serveOthers(
    what: Served,
    { address }: Server,
    hosts: readonly string[],
  ): Promise<Server[]> {
    const servers: Server[] = []
    for (const host of hosts) {
      const port = 'port' in address ? address.port : anyPort
      try {
        servers.push(await this.#serve(what, { host, port, ipv6Only: true }))
      } catch (error) {
        const { code = '' } = error as NodeJS.ErrnoException
        if (missingAddressCodes.includes(code)) continue
        const { logger } = this.#options.broker
        logger.warn({ listener: what.name, host, port, error }, 'cannot listen on a second address')
      }
    }
    return servers
  }

  /** A local cluster keeps its ports, because another one that starts looks for free ports. */
  #waits(kind: Kind, address: Address): boolean {
    const isFixed = 'port' in address && address.port !== anyPort
    const hasSocket = own(this.#options.properties, 'jackdaw.socket') !== null
    return isFixed && kind === 'broker' && !this.#isOpen && !hasSocket
  }

  async #serve({ kind, name, security }: Served, address: Address): Promise<Server> {
    const { net, broker, ready, quorumReady } = this.#options
    const { settings } = broker
    const server = new Server({
      net: security ?? net,
      ...(security === null ? {} : { newSession: (socket) => security.newSession(socket) }),
      broker,
      name,
      address,
      handlers: servedOn(kind, { isSocket: 'path' in address }),
      requestBytesMax: settings.get('socket.request.max.bytes'),
      limit: kind === 'broker' ? this.#limit : this.#noLimit,
      isProtected: () => this.#isInterBroker(name) && this.#hasSeveral(),
      idleMsMax: Number(settings.get('connections.max.idle.ms')),
      ready: kind === 'broker' ? ready : quorumReady,
    })
    await (this.#waits(kind, address) ? server.tryAddress() : server.listen())
    return server
  }

  #kindOf({ name }: ListenerAddress): Kind {
    const controllers = this.#options.broker.settings.get('controller.listener.names')
    return controllers.includes(name) ? 'controller' : 'broker'
  }

  #isInterBroker(name: string): boolean {
    const { properties, broker } = this.#options
    return name === interBrokerListener(properties, broker.settings) || this.#isRemote(name)
  }

  /** With only one listener, protecting brokers would exempt all clients from the limit. */
  #hasSeveral(): boolean {
    const forBrokers = this.#configured().filter((each) => this.#kindOf(each) === 'broker')
    const sockets = own(this.#options.properties, 'jackdaw.socket') === null ? 0 : 1
    return forBrokers.length + sockets > 1
  }
}

async function closeServers({ servers }: Listener): Promise<void> {
  await Promise.all(servers.map((server) => server.close(closeGraceMs)))
}
