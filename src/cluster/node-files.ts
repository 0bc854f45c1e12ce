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
import type { NodeListener } from './graduation.ts'
import {
  type Findings,
  findMappedProtocol,
  findMechanisms,
  findMissingListeners,
  findProtocol,
  findWiderAccess,
  inheritLoginConfigs,
  isLoopback,
  isSecured,
  listenerPrefix,
  type NodeSettings,
  nodePrincipal,
  ownerPrincipal,
  splitList,
} from './node-access.ts'

type Properties = ReadonlyMap<string, string>

/** The running cluster of a home. */
export interface HomeFacts {
  readonly clusterId: string
  readonly ids: readonly number[]
  /** What is in force on each running broker. */
  readonly brokers: readonly NodeSettings[]
  /** The client listeners of all brokers, as clients reach them. */
  readonly listeners: readonly NodeListener[]
  /** The TCP listeners of controllers that the user has configured. */
  readonly controllers: readonly NodeListener[]
  readonly ports: readonly number[]
  /** The configs that new nodes can inherit: the first broker's static and per-broker ones. */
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
/** The replication factor of the internal topics in Apache Kafka. */
export const internalCopies = 3

const listIn = (properties: Properties, name: string): string[] => splitList(properties.get(name))

export const listenerNamed = (listeners: readonly NodeListener[], name: string) =>
  listeners.find((each) => each.name === name) ?? null

/** The configs of a local broker that has this listener. */
const findOwnerConfigs = ({ brokers }: HomeFacts, name: string): Properties | undefined =>
  brokers.find(({ listeners }) => listenerNamed(listeners, name))?.configs

/** Without an entry of its own, a listener has the protocol of its namesake in the home. */
const protocolOn = (home: HomeFacts, { properties }: NewNode, name: string): string =>
  findMappedProtocol(properties, name) ??
  findProtocol(findOwnerConfigs(home, name) ?? home.configs, name)

export function planNodes(
  home: HomeFacts,
  files: readonly NodeFile[],
  { wantsTls }: { wantsTls: boolean },
): NodePlan {
  const faults: string[] = []
  const read = files.flatMap((file) => readNode(file, faults) ?? [])
  // An authorizer must be able to tell the nodes from clients.
  const hasTls =
    wantsTls ||
    isSecured(home.brokers) ||
    read.some(({ properties }) => properties.get('authorizer.class.name'))
  const isRemote = read.some(({ advertised }) => advertised.some(({ host }) => !isLoopback(host)))
  const interBrokerListener = chooseListener(home, read, { hasTls, isRemote })
  const nodes = withListener(home, read, interBrokerListener)
  const notes: string[] = []
  if (faults.length === 0) faults.push(...clusterFaults(home, nodes, { hasTls, isRemote }))
  for (const node of nodes) {
    for (const name of [controllerName, interBrokerListener]) {
      if (protocolOn(home, node, name) === 'PLAINTEXT') continue
      faults.push(
        `${node.name}: do not set a security protocol for ${name}; --secure configures TLS and ` +
          'certificates for it',
      )
    }
    const directories = node.properties.get('log.dirs') ?? node.properties.get('log.dir') ?? ''
    if (/(^|,)\/tmp\//.test(directories)) {
      notes.push(`node ${node.id} stores its data under /tmp, which many systems clear`)
    }
  }
  const access = checkAccess(home, { nodes, interBrokerListener })
  faults.push(...access.faults)
  notes.push(...access.notes)
  return { nodes, interBrokerListener, hasTls, isRemote, faults, notes }
}

type Layout = Pick<NodePlan, 'nodes' | 'interBrokerListener'>

/** Judges the completed files, because those are what the nodes will run with. */
function checkAccess(home: HomeFacts, layout: Layout): Findings {
  const isForClients = ({ name }: ListenerAddress) =>
    name !== controllerName &&
    (name !== layout.interBrokerListener || listenerNamed(home.listeners, name) !== null)
  const targets = layout.nodes.map((node) => ({
    ...node,
    listeners: node.listeners.filter(isForClients),
    configs: completedProperties(home, layout, node, { homeControllers: [], certificate: null }),
  }))
  const brokers = targets.filter(({ isBroker }) => isBroker)
  const { faults, notes } = findMissingListeners(home.brokers, brokers, { everywhere: true })
  faults.push(...findWiderAccess(home.brokers, targets))
  for (const { name, listeners, configs } of brokers) {
    for (const listener of listeners) {
      const login = `${listenerPrefix(listener.name)}plain.sasl.jaas.config`
      const needsLogin = findMechanisms(configs, listener.name).includes('PLAIN')
      if (!needsLogin || configs.has(login)) continue
      notes.push(`${name}: ${listener.name} has no users without ${login} or a JAAS file`)
    }
  }
  return { faults, notes }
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
    // The cluster's general rules would rename the principal, which is a super user.
    'ssl.principal.mapping.rules': 'DEFAULT',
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
  [...configs].map(([key, value]): [string, string] => [listenerPrefix(name) + key, value])

/** The settings of the home that only fit its own brokers, or one machine. */
const isOfNode =
  /^(jackdaw|listeners?|advertised|controller|broker|node|process|inter\.broker|security|ssl|sasl|cordoned|config\.providers|leader\.imbalance|early\.start|metadata\.log\.dir|log\.dirs?)(\.|$)|^(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\.(replication\.factor|min\.isr)$/

/** The node's own settings count before those of the home, but not before what the move needs. */
export function completedProperties(
  home: HomeFacts,
  { nodes, interBrokerListener }: Layout,
  node: NewNode,
  {
    homeControllers,
    certificate,
  }: { homeControllers: readonly NodeListener[]; certificate: NodeCertificate | null },
): Map<string, string> {
  const brokers = nodes.filter(({ isBroker }) => isBroker).length
  const copies = Math.min(internalCopies, brokers)
  // An inherited `log.retention.ms` would win over the node's own `log.retention.hours`.
  const stripUnit = (name: string) => name.replace(/\.(ms|minutes|hours)$/, '')
  const ownNames = new Set([...node.properties.keys()].map(stripUnit))
  const isSetByNode = (name: string) => name.startsWith('log.') && ownNames.has(stripUnit(name))
  const properties = new Map([
    ...[...home.configs].filter(([name]) => !isOfNode.test(name) && !isSetByNode(name)),
    ...node.listeners.flatMap(({ name }) => {
      const source = findOwnerConfigs(home, name)
      return source === undefined ? [] : inheritLoginConfigs(source, node.properties, name)
    }),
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
