/** The beginning of a move: checks the cluster and the new nodes, and writes their files. */

import { createHash } from 'node:crypto'
import { dirname, resolve } from 'node:path'
import { plural } from '../../base/format.ts'
import { formatProperties, loadProperties } from '../../base/properties.ts'
import { listPartitionReassignments } from '../../client/admin/cluster.ts'
import type { TopicDescription } from '../../client/admin/describe-topics.ts'
import { describeQuorum } from '../../client/admin/quorum.ts'
import { Cluster } from '../../client/cluster.ts'
import { type BrokerProcess, ClusterError } from '../../cluster/brokers.ts'
import type { Graduation, NodeListener, OtherNode } from '../../cluster/graduation.ts'
import { ownerOnly } from '../../cluster/home.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { findProtocol, isLoopback, listenerPrefix, nodeName } from '../../cluster/node-access.ts'
import {
  completedProperties,
  controllerName,
  type HomeFacts,
  listenerNamed,
  type NewNode,
  type NodeFile,
  type NodePlan,
  ofListener,
  planNodes,
} from '../../cluster/node-files.ts'
import { choosePort } from '../../cluster/ports.ts'
import { earlierRelease, keepCertificate, listenersOf } from '../../cluster/remote-listeners.ts'
import { findKind, readStart } from '../../host/files.ts'
import { ownAddresses } from '../../host/machine-facts.ts'
import { lookUpAddresses } from '../../host/names.ts'
import { replaceWithBackup } from '../../host/replace-with-backup.ts'
import { describeAllTopics } from '../placements.ts'
import type { Reporter } from '../reporter.ts'
import { isStatic, makeDynamic } from '../voters.ts'
import { refuse } from './messages.ts'
import { describeLocalBroker, findOverrides, pickAuthorizerConfigs } from './node-settings.ts'
import { findShorterGroupRetention } from './retention.ts'

export interface Beginning {
  readonly files: readonly string[]
  readonly host: string | undefined
  readonly port: number | undefined
  readonly secure: boolean
  readonly reporter: Reporter
}

/** The distance from a home's first port to those for other nodes. */
const portOffset = 200
const securedListener = 'SECURE'

export const sampleFile = `A new node on this machine needs a file such as node2.properties:

  node.id=2
  listeners=PLAINTEXT://localhost:9392,CONTROLLER://localhost:9393
  log.dirs=/var/lib/kafka

On another machine it has that machine's address in place of localhost.`

export function readNodeFile({ host }: LocalCluster, name: string): NodeFile & { digest: string } {
  const stat = host.disk.stat(name)
  if (stat === null || stat.isDirectory) {
    throw new ClusterError(`there is no file ${name}. ${sampleFile}`)
  }
  const bytes = host.disk.readFile(name)
  const digest = createHash('sha256').update(bytes).digest('hex')
  return { name, digest, properties: loadProperties(bytes, name) }
}

/** Returns the note for the home. Throws if something is missing, and has changed nothing then. */
export async function begin(
  local: LocalCluster,
  brokers: readonly BrokerProcess[],
  beginning: Beginning,
): Promise<Graduation> {
  const { host, home } = local
  const earlier = brokers.find(({ remote }) => remote === undefined)
  if (earlier !== undefined) throw earlierRelease(earlier.id)
  const files = beginning.files.map((name) => readNodeFile(local, name))
  const cluster = new Cluster({ bootstrap: brokers.map(({ socket }) => ({ path: socket })) })
  try {
    const { facts, hidden, overrides } = await describeHome(local, cluster, brokers)
    const plan = planNodes(facts, files, { wantsTls: beginning.secure })
    const topics = await describeAllTopics(cluster)
    const faults = [
      ...plan.faults,
      ...findShorterGroupRetention(
        facts.brokers,
        plan.nodes.map(({ name, properties }) => ({
          name,
          configs: new Map([...facts.configs, ...properties]),
        })),
      ),
      ...(await clusterFaults(cluster, facts, { topics, plan })),
      ...(await hostFaults(beginning.host, plan.isRemote)),
    ]
    const secured = await provideKeyStores(local, facts, { plan, faults })
    if (faults.length > 0) refuse('the cluster cannot be migrated yet', faults)
    const notes = [
      ...plan.notes,
      ...copyNotes(topics, plan),
      ...hidden.map(
        (name) => `the new nodes will not inherit ${name} unless their properties files set it`,
      ),
    ]
    for (const graduation of notes) beginning.reporter.warn(graduation)

    // Voters that only the configuration names cannot change.
    if ((await describeQuorum(cluster)).voters.some(isStatic)) await makeDynamic(cluster)
    const opened = await chooseListeners(local, brokers, plan, beginning)
    const homeControllers = [
      ...facts.controllers,
      ...Object.values(opened).flatMap((each) => listenerNamed(each, controllerName) ?? []),
    ]
    const certificate = plan.hasTls
      ? (await import('../../cluster/secure.ts')).nodeCertificate(host, nodeName)
      : null
    if (certificate !== null) keepCertificate(host, home, certificate)
    const nodes = plan.nodes.map((node, index) => {
      const completed = completedProperties(facts, plan, node, { homeControllers, certificate })
      const other = otherNode(node, plan, files[index]!.digest)
      const added = (secured.get(node.id) ?? []).filter(
        ([name]) => name.includes('.ssl.') || !completed.has(name),
      )
      const text = formatProperties(new Map([...completed, ...added]))
      writeReadyFile(local, other.readyFile, heading + text, beginning.reporter)
      return { ...other, authorizerConfigs: pickAuthorizerConfigs(completed) }
    })
    const { interBrokerListener, hasTls } = plan
    return {
      clusterId: facts.clusterId,
      nodes,
      opened,
      interBrokerListener,
      hasTls,
      overrides,
      target: 'away',
      phase: 'moving',
      isTurnedBack: false,
      throttle: null,
      replicationFactor: null,
      copies: {},
    }
  } finally {
    cluster.close()
  }
}

const heading = `# Written by "jackdaw graduate": the settings of the local cluster, those of your file, and
# what the move needs. The node keeps this file after the move.
`

/** An earlier migration's file is kept too, because the node's owner may have edited it. */
function writeReadyFile({ host }: LocalCluster, path: string, text: string, reporter: Reporter) {
  const kind = findKind(path)
  const isSame = kind === 'file' && readStart(path, Buffer.byteLength(text) + 1) === text
  replaceWithBackup(host, path, text, {
    permissions: ownerOnly,
    keepsExisting: kind !== null && !isSame,
    warn: (sentence) => reporter.warn(sentence),
  })
  host.disk.syncDirectory(dirname(path))
}

function otherNode(node: NewNode, { interBrokerListener }: NodePlan, digest: string): OtherNode {
  const { id, name, advertised } = node
  const forBrokers = listenerNamed(advertised, interBrokerListener)
  const others = advertised.filter((each) => each.name !== controllerName && each !== forBrokers)
  const forClients =
    listenerNamed(others, securedListener) ??
    listenerNamed(advertised, 'PLAINTEXT') ??
    others[0] ??
    forBrokers
  const file = resolve(name)
  const readyFile = `${file.replace(/\.properties$/, '')}.ready.properties`
  const controller = listenerNamed(advertised, controllerName)
  return { id, file, readyFile, digest, forClients, forBrokers, controller }
}

/** `hidden`: the secrets that the first broker doesn't report and that its file lacks. */
async function describeHome(
  local: LocalCluster,
  cluster: Cluster,
  processes: readonly BrokerProcess[],
) {
  const running = processes.filter(({ roles }) => roles.includes('broker'))
  const brokers = await Promise.all(
    running.map((broker) => describeLocalBroker(local, cluster, broker)),
  )
  const { written, inheritable, hidden } = brokers[0]!
  const all = processes.flatMap(listenersOf)
  const facts: HomeFacts = {
    clusterId: processes[0]!.clusterId,
    ids: processes.map(({ id }) => id),
    brokers,
    listeners: all.filter(({ name }) => name !== controllerName),
    controllers: all.filter(({ name }) => name === controllerName),
    ports: [...all.map(({ port }) => port), Number(written.get('jackdaw.registry.port') ?? 0)],
    configs: inheritable,
  }
  const overrides = Object.fromEntries(brokers.map((broker) => [broker.id, findOverrides(broker)]))
  return { facts, overrides, hidden: hidden.filter((name) => /secret/.test(name)) }
}

async function clusterFaults(
  cluster: Cluster,
  { ids }: HomeFacts,
  { topics, plan }: { topics: readonly TopicDescription[]; plan: NodePlan },
): Promise<string[]> {
  const faults: string[] = []
  const running = await listPartitionReassignments(cluster)
  if (running.length > 0) {
    faults.push(`wait for the reassignment of ${plural(running.length, 'partition')} to finish`)
  }
  const known = [...ids, ...plan.nodes.map(({ id }) => id)]
  const replicas = topics.flatMap(({ partitions }) => partitions.flatMap((each) => each.replicas))
  for (const id of new Set(replicas)) {
    if (!known.includes(id))
      faults.push(`broker ${id} still hosts replicas; add its properties file to --to`)
  }
  return faults
}

/** The user must name the address: nothing is opened to other machines by a guess. */
export async function hostFaults(given: string | undefined, isRemote: boolean): Promise<string[]> {
  const own = ownAddresses()
  const outer = (own ?? []).filter((each) => !isLoopback(each) && !each.startsWith('fe80:'))
  const choice = outer.length === 0 ? '' : `, such as ${outer.join(' or ')}`
  if (isRemote && (given === undefined || isLoopback(given))) {
    return [`--host must be the address at which the new nodes can reach this machine${choice}`]
  }
  if (given === undefined || isLoopback(given) || own === null) return []
  const [address = ''] = await lookUpAddresses(given)
  return outer.includes(address) ? [] : [`--host must be an address of this machine${choice}`]
}

/**
 * By node, the settings of the listener of `jackdaw start --secure`, unless its file has a
 * keystore. Any other TLS listener without a keystore is a fault: the node would not start.
 */
async function provideKeyStores(
  { host, home }: LocalCluster,
  facts: HomeFacts,
  { plan, faults }: { plan: NodePlan; faults: string[] },
) {
  const all = new Map<number, [string, string][]>()
  if (faults.length > 0) return all
  for (const node of plan.nodes) {
    const configs = completedProperties(facts, plan, node, {
      homeControllers: [],
      certificate: null,
    })
    for (const listener of node.advertised) {
      const prefix = listenerPrefix(listener.name)
      const hasKeys = [...configs.keys()].some((name) =>
        /^ssl\.(keystore\.|engine\.factory\.class)/.test(name.replace(prefix, '')),
      )
      if (hasKeys || !findProtocol(configs, listener.name).endsWith('SSL')) continue
      const { securedConfigs } = await import('../../cluster/secure.ts')
      const issued =
        listener.name === securedListener
          ? securedConfigs(host, home, { id: node.id, hosts: [listener.host] })
          : null
      if (issued !== null) all.set(node.id, ofListener(securedListener, issued))
      else
        faults.push(
          `${node.name}: ${listener.name} requires a keystore; add ${prefix}ssl.keystore.location`,
        )
    }
  }
  return all
}

function copyNotes(topics: readonly TopicDescription[], { nodes }: NodePlan): string[] {
  const brokers = nodes.filter(({ isBroker }) => isBroker).length
  const fewer = topics.filter(({ partitions }) =>
    partitions.some(({ replicas }) => replicas.length > brokers),
  )
  if (fewer.length === 0) return []
  const [count, left] = [plural(fewer.length, 'topic'), plural(brokers, 'replica')]
  return [`the partitions of ${count} will have only ${left}, one on each new broker`]
}

/** By broker, the listeners that it lacks for the new nodes. */
async function chooseListeners(
  local: LocalCluster,
  brokers: readonly BrokerProcess[],
  { nodes, interBrokerListener }: NodePlan,
  { host = '127.0.0.1', port }: Beginning,
): Promise<Graduation['opened']> {
  const wanted = brokers.map((broker) => {
    const names = [
      ...(broker.roles.includes('controller') ? [controllerName] : []),
      interBrokerListener,
    ]
    const lacking = names.filter((name) => listenerNamed(listenersOf(broker), name) === null)
    return [broker.id, lacking.map((name) => ({ name, host, port: 0 }))] as const
  })
  const taken = nodes.flatMap(({ advertised }) => advertised.filter(({ host }) => isLoopback(host)))
  return withPorts(local, Object.fromEntries(wanted), { first: port, taken })
}

/** Gives the listeners free ports, from the first one on. */
export async function withPorts(
  { host, home }: LocalCluster,
  opened: Graduation['opened'],
  { first, taken }: { first: number | undefined; taken: readonly NodeListener[] },
): Promise<Graduation['opened']> {
  const chosen: { [id: number]: NodeListener[] } = {}
  let next = first ?? (home.firstPort || 9092) + portOffset
  for (const [id, listeners] of Object.entries(opened)) {
    chosen[Number(id)] = []
    for (const each of listeners) {
      let port: number
      do {
        port = await choosePort(host, home, next)
        next = port + 1
      } while (taken.some((other) => other.port === port))
      chosen[Number(id)]!.push({ ...each, port })
    }
  }
  return chosen
}
