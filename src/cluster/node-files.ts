/**
 * Checks the properties files of the nodes to which a local cluster moves, and completes them. The
 * user's files need only an id, listeners and a directory. This code reads and writes nothing.
 */
import {
  hostAndPort,
  type ListenerAddress,
  listenerText,
  parseListeners,
} from '../broker/network/listener-addresses.ts'
import { protocolOf } from '../broker/network/security-protocols.ts'
import type { NodeListener } from './graduation.ts'

type Properties = ReadonlyMap<string, string>

/** The running cluster of a home. */
export interface HomeFacts {
  readonly clusterId: string
  readonly ids: readonly number[]
  /** The listeners for clients of the first broker, as clients reach them. */
  readonly listeners: readonly NodeListener[]
  /** The TCP listeners of controllers that the user has configured. */
  readonly controllers: readonly NodeListener[]
  readonly ports: readonly number[]
  /** The first broker's static configurations, and dynamic ones that secure its listeners. */
  readonly configs: Properties
}

export interface NodeFile {
  /** As the user has typed it. */
  readonly name: string
  readonly properties: Properties
}

export interface NewNode extends NodeFile {
  readonly id: number
  readonly isBroker: boolean
  readonly isController: boolean
  /** The addresses on which the node listens, and those at which others reach it. */
  readonly listeners: readonly ListenerAddress[]
  readonly advertised: readonly ListenerAddress[]
}

export interface NodePlan {
  readonly nodes: readonly NewNode[]
  readonly interBrokerListener: string
  readonly hasTls: boolean
  /** Whether the new nodes are on other machines. */
  readonly isRemote: boolean
  /** What the user must change first. */
  readonly faults: readonly string[]
  /** What the user should know. */
  readonly notes: readonly string[]
}

export const controllerName = 'CONTROLLER'
/** The listener between brokers, if the files have none that can serve. */
const replicationName = 'REPLICATION'
export const nodeName = 'jackdaw-node'
export const nodePrincipal = `User:CN=${nodeName}`
/** The principal in requests that a broker of the home forwards for its unix socket. */
const ownerPrincipal = 'Owner:ANONYMOUS'
/** The replication factor of the internal topics in Apache Kafka. */
export const internalCopies = 3

export const isLoopback = (host: string): boolean => /^(localhost|127(\.\d+){3}|::1)$/i.test(host)

const listIn = (properties: Properties, name: string): string[] =>
  (properties.get(name) ?? '')
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '')

export const listenerNamed = (listeners: readonly NodeListener[], name: string) =>
  listeners.find((each) => each.name === name) ?? null

const protocolMapOf = (properties: Properties): string =>
  properties.get('listener.security.protocol.map') ?? ''

const protocolAtHome = ({ listeners, configs }: HomeFacts, name: string): string =>
  protocolOf(name, listeners, protocolMapOf(configs))

/** Without an entry of its own, a listener has the protocol of its namesake in the home. */
function protocolOn(home: HomeFacts, { properties }: NewNode, name: string): string {
  const own = protocolMapOf(properties)
    .toUpperCase()
    .split(',')
    .map((each) => each.split(':').map((part) => part.trim()))
    .find(([each]) => each === name)?.[1]
  return own ?? protocolAtHome(home, name)
}

/** With SASL, only the listener's own value counts. */
function demandsCertificates(properties: Properties, name: string, protocol: string): boolean {
  const general = protocol === 'SSL' ? properties.get('ssl.client.auth') : undefined
  const value = properties.get(clientAuthName(name)) ?? general
  return protocol.endsWith('SSL') && value?.trim().toLowerCase() === 'required'
}

const clientAuthName = (listener: string): string =>
  `listener.name.${listener.toLowerCase()}.ssl.client.auth`

export function planNodes(
  home: HomeFacts,
  files: readonly NodeFile[],
  { wantsTls }: { wantsTls: boolean },
): NodePlan {
  const faults: string[] = []
  const read = files.flatMap((file) => readNode(file, faults) ?? [])
  const isSecured =
    (home.configs.get('authorizer.class.name') ?? '') !== '' ||
    home.listeners.some(({ name }) => protocolAtHome(home, name) !== 'PLAINTEXT')
  // An authorizer must be able to tell the nodes from clients.
  const hasTls =
    wantsTls || isSecured || read.some(({ properties }) => properties.get('authorizer.class.name'))
  const isRemote = read.some(({ advertised }) => advertised.some(({ host }) => !isLoopback(host)))
  const interBrokerListener = chooseListener(home, read, { hasTls, isRemote })
  const nodes = withListener(home, read, interBrokerListener)
  const notes: string[] = []
  if (faults.length === 0) faults.push(...clusterFaults(home, nodes, { hasTls, isRemote }))
  for (const node of nodes) {
    const found = listenerFaults(home, node, { isSecured, interBrokerListener })
    faults.push(...found.faults.map((each) => `${node.name}: ${each}`))
    notes.push(...found.notes)
    const directories = node.properties.get('log.dirs') ?? node.properties.get('log.dir') ?? ''
    if (/(^|,)\/tmp\//.test(directories)) {
      notes.push(`node ${node.id} stores its data under /tmp, which many systems clear`)
    }
  }
  return { nodes, interBrokerListener, hasTls, isRemote, faults, notes }
}

/** Null if the file has faults. */
function readNode(file: NodeFile, faults: string[]): NewNode | null {
  const { name, properties } = file
  const before = faults.length
  const fault = (text: string) => void faults.push(`${name}: ${text}`)
  const parsed = (config: string) => {
    try {
      return parseListeners(config, listIn(properties, config))
    } catch (error) {
      fault((error as Error).message)
      return []
    }
  }
  const id = (properties.get('node.id') ?? properties.get('broker.id') ?? '').trim()
  if (!/^\d{1,9}$/.test(id)) fault('node.id must be a unique number')
  if (!properties.get('log.dirs') && !properties.get('log.dir')) {
    fault('log.dirs must specify a data directory')
  }
  const roles = properties.has('process.roles') ? listIn(properties, 'process.roles') : null
  const isBroker = roles?.includes('broker') ?? true
  const isController = roles?.includes('controller') ?? true
  if (!isBroker && !isController) fault('process.roles must be broker, controller or both')
  const names = listIn(properties, 'controller.listener.names').join().toUpperCase()
  if (!['', controllerName].includes(names)) {
    fault(`controller.listener.names must be ${controllerName}, as in the local cluster`)
  }
  const listeners = parsed('listeners')
  const given = parsed('advertised.listeners')
  const advertised = listeners.map((each) => listenerNamed(given, each.name) ?? each)
  if (faults.length > before) return null
  if (isController !== (listenerNamed(listeners, controllerName) !== null)) {
    fault(
      isController
        ? `listeners must include ${controllerName}://HOST:PORT`
        : `listeners includes ${controllerName}, but process.roles does not include controller`,
    )
  }
  if (isBroker && listeners.every((each) => each.name === controllerName)) {
    fault('listeners must include a client listener, such as PLAINTEXT://HOST:PORT')
  }
  for (const each of advertised) {
    if (!['', '0.0.0.0', '::'].includes(each.host) && each.port !== 0) continue
    fault(
      `advertised.listeners must include ${each.name}://HOST:PORT, with an address that ` +
        'others can reach',
    )
  }
  if (faults.length > before) return null
  return { ...file, id: Number(id), isBroker, isController, listeners, advertised }
}

/**
 * The brokers use a listener of the clients only if that changes nothing for the clients: it is
 * within reach of the new nodes as it is, and needs no certificates.
 */
function chooseListener(
  home: HomeFacts,
  nodes: readonly NewNode[],
  { hasTls, isRemote }: { hasTls: boolean; isRemote: boolean },
): string {
  const brokers = nodes.filter(({ isBroker }) => isBroker)
  const named = brokers[0]?.properties.get('inter.broker.listener.name') ?? 'PLAINTEXT'
  const name = named.trim().toUpperCase()
  const isPlainOnAll = brokers.every(
    (node) => listenerNamed(node.listeners, name) && protocolOn(home, node, name) === 'PLAINTEXT',
  )
  const atHome = listenerNamed(home.listeners, name)
  const isShareable = atHome === null || (!hasTls && !(isRemote && isLoopback(atHome.host)))
  return isPlainOnAll && isShareable ? name : replicationName
}

/** Gives brokers that lack this listener the first free port after their own. */
function withListener(home: HomeFacts, nodes: readonly NewNode[], name: string): NewNode[] {
  const taken = new Set(nodes.flatMap(({ listeners }) => listeners.map(({ port }) => port)))
  return nodes.map((node) => {
    if (!node.isBroker || listenerNamed(node.listeners, name) !== null) return node
    // A listener for clients may be meant for its own machine only.
    const { name: model } = listenerNamed(node.listeners, controllerName) ?? node.listeners[0]!
    const bound = listenerNamed(node.listeners, model)!
    const reached = listenerNamed(node.advertised, model)!
    let port = Math.max(...node.listeners.map((each) => each.port)) + 1
    const isHere = isLoopback(reached.host)
    while (taken.has(port) || (isHere && home.ports.includes(port))) port++
    if (isHere) taken.add(port)
    return {
      ...node,
      listeners: [...node.listeners, { name, host: bound.host, port }],
      advertised: [...node.advertised, { name, host: reached.host, port }],
    }
  })
}

function clusterFaults(
  home: HomeFacts,
  nodes: readonly NewNode[],
  { hasTls, isRemote }: { hasTls: boolean; isRemote: boolean },
): string[] {
  const faults: string[] = []
  if (!nodes.some(({ isBroker }) => isBroker)) faults.push('none of the new nodes is a broker')
  if (!nodes.some(({ isController }) => isController)) {
    faults.push('none of the new nodes is a controller')
  }
  const owners = new Map<string, string>([
    ...home.ids.map((id) => [`node.id ${id}`, 'the local cluster'] as const),
    ...home.ports.map((port) => [`port ${port}`, 'the local cluster'] as const),
  ])
  for (const { name, id, advertised } of nodes) {
    const addresses = advertised.map((each) =>
      isLoopback(each.host) ? `port ${each.port}` : hostAndPort(each),
    )
    for (const each of [`node.id ${id}`, ...addresses]) {
      const owner = owners.get(each)
      if (owner !== undefined)
        faults.push(`${name}: ${each} is already used by ${owner}; choose another one`)
      owners.set(each, name)
    }
    const controller = listenerNamed(advertised, controllerName)
    if (isRemote && controller !== null && isLoopback(controller.host)) {
      faults.push(`${name}: the other nodes cannot reach ${listenerText(controller)}`)
    }
  }
  const isUnfit = ({ host }: NodeListener) => hasTls || (isRemote && isLoopback(host))
  if (home.controllers.some(isUnfit)) {
    faults.push(
      `the local brokers already have a listener named ${controllerName}; remove it from ` +
        'their properties files and restart them',
    )
  }
  return faults
}

function listenerFaults(
  home: HomeFacts,
  node: NewNode,
  { isSecured, interBrokerListener }: { isSecured: boolean; interBrokerListener: string },
): { faults: string[]; notes: string[] } {
  const faults: string[] = []
  const notes: string[] = []
  for (const name of [controllerName, interBrokerListener]) {
    if (protocolOn(home, node, name) === 'PLAINTEXT') continue
    faults.push(
      `do not set a security protocol for ${name}; --secure configures TLS and certificates ` +
        'for it',
    )
  }
  // A client only learns of brokers that have a listener with the name of its own.
  for (const { name, port } of node.isBroker ? home.listeners : []) {
    const protocol = protocolAtHome(home, name)
    if (listenerNamed(node.listeners, name) !== null) {
      if (protocolOn(home, node, name) === protocol) continue
      faults.push(`${name} must be ${protocol}, as its clients expect`)
    } else if (isSecured && protocol === 'PLAINTEXT') {
      notes.push(`clients on port ${port} cannot switch to node ${node.id}, which has no ${name}`)
    } else
      faults.push(
        `listeners must include ${name}://HOST:PORT, or clients on port ${port} will lose the ` +
          'cluster',
      )
  }
  for (const each of isSecured ? node.listeners : []) {
    if ([controllerName, interBrokerListener].includes(each.name)) continue
    const protocol = protocolOn(home, node, each.name)
    const demands = (properties: Properties) => demandsCertificates(properties, each.name, protocol)
    // The node gets no settings of TLS from the home.
    if (demands(home.configs) && !demands(node.properties)) {
      faults.push(
        `${each.name} would accept clients without a certificate; add ` +
          `${clientAuthName(each.name)}=required and a truststore`,
      )
    }
    const atHome = listenerNamed(home.listeners, each.name)
    const isOpenAlready = atHome !== null && !isLoopback(atHome.host)
    if (protocol !== 'PLAINTEXT' || isOpenAlready) continue
    if (isLoopback(each.host)) continue
    faults.push(`${listenerText(each)} would expose a secured cluster to other machines; remove it`)
  }
  return { faults, notes }
}

/** In PEM. */
export interface NodeCertificate {
  readonly certificate: string
  readonly key: string
  readonly authority: string
}

/** The settings of listeners that let in nodes with this certificate, and nobody else. */
export function tlsConfigs(
  names: readonly string[],
  { certificate, key, authority }: NodeCertificate,
): [string, string][] {
  const configs = Object.entries({
    'ssl.client.auth': 'required',
    // All nodes have the same certificate, and trust no other one.
    'ssl.endpoint.identification.algorithm': '',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': certificate,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': authority,
  })
  return names.flatMap((name) => ofListener(name, configs))
}

export const ofListener = (name: string, configs: Iterable<readonly [string, string]>) =>
  [...configs].map(([key, value]): [string, string] => [
    `listener.name.${name.toLowerCase()}.${key}`,
    value,
  ])

/** The settings of the home that only fit its own brokers, or one machine. */
const isOfNode =
  /^(jackdaw|listeners?|advertised|controller|broker|node|process|inter\.broker|security|ssl|sasl|cordoned|config\.providers|leader\.imbalance|early\.start|metadata\.log\.dir|log\.dirs?)(\.|$)|^(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\.(replication\.factor|min\.isr)$/

/** The node's own settings count before those of the home, but not before what the move needs. */
export function completedProperties(
  home: HomeFacts,
  { nodes, interBrokerListener }: NodePlan,
  node: NewNode,
  {
    homeControllers,
    certificate,
  }: { homeControllers: readonly NodeListener[]; certificate: NodeCertificate | null },
): Map<string, string> {
  const brokers = nodes.filter(({ isBroker }) => isBroker).length
  const copies = Math.min(internalCopies, brokers)
  const properties = new Map([
    ...[...home.configs].filter(([name]) => !isOfNode.test(name)),
    ['offsets.topic.replication.factor', String(copies)],
    ...['transaction.state.log', 'share.coordinator.state.topic'].flatMap((topic) => [
      [`${topic}.replication.factor`, String(copies)] as const,
      [`${topic}.min.isr`, String(Math.max(1, copies - 1))] as const,
    ]),
    // A follower begins to fetch from a new leader only after these times. Producers wait for that.
    ['replica.fetch.wait.max.ms', '200'],
    ['replica.fetch.backoff.ms', '100'],
    ...node.properties,
  ])
  for (const [name, value] of properties) {
    const isCount = /\.(replication\.factor|min\.isr)$/.test(name)
    if (isCount && Number(value) > brokers) properties.set(name, String(brokers))
  }
  for (const name of replaced) properties.delete(name)
  const authorizer =
    properties.get('authorizer.class.name') || home.configs.get('authorizer.class.name')
  if (authorizer) properties.set('authorizer.class.name', authorizer)
  const between = [controllerName, interBrokerListener]
  const names = new Set([...between, ...node.listeners.map(({ name }) => name)])
  const protocol = (name: string) =>
    certificate !== null && between.includes(name) ? 'SSL' : protocolOn(home, node, name)
  const controllers = nodes.flatMap((each) => listenerNamed(each.advertised, controllerName) ?? [])
  const roles = [node.isBroker && 'broker', node.isController && 'controller']
  const needed: [string, string][] = [
    ['node.id', String(node.id)],
    ['process.roles', roles.filter(Boolean).join(',')],
    ['listeners', node.listeners.map(listenerText).join(',')],
    ['advertised.listeners', node.advertised.map(listenerText).join(',')],
    [
      'listener.security.protocol.map',
      [...names].map((name) => `${name}:${protocol(name)}`).join(),
    ],
    ['controller.listener.names', controllerName],
    ['inter.broker.listener.name', interBrokerListener],
    [
      'controller.quorum.bootstrap.servers',
      [...controllers, ...homeControllers].map(hostAndPort).join(','),
    ],
    // Apache Kafka ignores this, and gets the id when its directory is formatted.
    ['jackdaw.cluster.id', home.clusterId],
    ...(certificate === null ? [] : tlsConfigs(between, certificate)),
  ]
  if (certificate !== null && authorizer) {
    const users = [home.configs, node.properties].flatMap(
      (each) => each.get('super.users')?.split(';') ?? [],
    )
    const all = new Set([...users, nodePrincipal, ownerPrincipal].filter((each) => each !== ''))
    needed.push(['super.users', [...all].join(';')])
  }
  return new Map([...properties, ...needed])
}

/** The move decides who votes, and how brokers reach each other. */
const replaced = [
  'broker.id',
  'controller.quorum.voters',
  'controller.quorum.auto.join.enable',
  'security.inter.broker.protocol',
]
