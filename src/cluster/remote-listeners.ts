/** Makes the running brokers of a home open listeners for other nodes, and close them again. */

import { formatProperties } from '../base/properties.ts'
import { hostAndPort, listenerText, parseListeners } from '../broker/network/listener-addresses.ts'
import { pollUntil } from '../host/clock.ts'
import {
  answeringBrokers,
  type BrokerProcess,
  brokerIds,
  ClusterError,
  type ClusterHost,
  nextPollMs,
  runningProcess,
  signalBroker,
} from './brokers.ts'
import type { Graduation, NodeListener } from './graduation.ts'
import { type Home, logPath, nodeCertificatePath, ownerOnly, remoteAccessPath } from './home.ts'
import { nodePrincipal } from './node-access.ts'
import { controllerName, type NodeCertificate, tlsConfigs } from './node-files.ts'
import { readWritten } from './settings/file.ts'

/** A broker gives up after half a minute for each of its registrations. */
const reloadTimeoutMs = 120_000

export function keepCertificate({ disk }: ClusterHost, home: Home, kept: NodeCertificate): void {
  disk.replaceFile(nodeCertificatePath(home), Buffer.from(JSON.stringify(kept)), ownerOnly)
}

export const keptCertificate = ({ disk }: ClusterHost, home: Home): NodeCertificate =>
  JSON.parse(Buffer.from(disk.readFile(nodeCertificatePath(home))).toString())

/** The TCP listeners of a running broker, that of its controller last. */
export function listenersOf({ addresses = {}, controllerAddress }: BrokerProcess): NodeListener[] {
  const all = { ...addresses, ...(controllerAddress && { [controllerName]: controllerAddress }) }
  const texts = Object.entries(all).map(([name, address]) => `${name}://${address}`)
  return parseListeners('listeners', texts)
}

/** Brokers that do not run open the listeners at their start. */
export async function openListeners(
  host: ClusterHost,
  home: Home,
  { opened, nodes, interBrokerListener, hasTls }: Graduation,
): Promise<void> {
  const controllers = nodes.flatMap(({ controller }) => controller ?? [])
  const secured = hasTls && [
    ['principal', nodePrincipal] as const,
    ...tlsConfigs([controllerName, interBrokerListener], keptCertificate(host, home)),
  ]
  for (const id of brokerIds(host, home)) {
    const text = formatProperties([
      ['listeners', (opened[id] ?? []).map(listenerText).join(',')],
      ['local.ids', brokerIds(host, home).join(',')],
      ['protocol', hasTls ? 'SSL' : 'PLAINTEXT'],
      ['inter.broker.listener.name', interBrokerListener],
      ['controller.quorum.bootstrap.servers', controllers.map(hostAndPort).join(',')],
      ...(secured || []).filter(
        ([name]) => !name.endsWith(mappingRules) || takesRules(host, home, id),
      ),
    ])
    host.disk.replaceFile(remoteAccessPath(home, id), Buffer.from(text), ownerOnly)
  }
  await reloadAll(host, home)
}

const mappingRules = 'ssl.principal.mapping.rules'

/**
 * Earlier releases opened the listeners without mapping rules. Adding them reopens the listeners,
 * which cuts off the nodes that have joined, so it's only done if general rules keep them out.
 */
function takesRules(host: ClusterHost, home: Home, id: number): boolean {
  const path = remoteAccessPath(home, id)
  return (
    host.disk.stat(path) === null ||
    Buffer.from(host.disk.readFile(path)).includes(mappingRules) ||
    readWritten(host, home, id).has(mappingRules)
  )
}

export async function closeListeners(host: ClusterHost, home: Home): Promise<void> {
  for (const id of brokerIds(host, home)) host.disk.remove(remoteAccessPath(home, id))
  await reloadAll(host, home)
}

/**
 * One after the other, because the quorum changes the entry of one voter at a time. Throws the
 * first failure, after all brokers have had their turn.
 */
async function reloadAll(host: ClusterHost, home: Home): Promise<void> {
  const failures: unknown[] = []
  for (const broker of answeringBrokers(host, home)) {
    await reload(host, home, broker).catch((error) => failures.push(error))
  }
  if (failures.length > 0) throw failures[0]
}

async function reload(host: ClusterHost, home: Home, before: BrokerProcess): Promise<void> {
  const { id, pid } = before
  if (before.remote === undefined) throw earlierRelease(id)
  await signalBroker(host, before, 'SIGHUP')
  const reloadsBefore = before.remote.reloads
  const isDone = () => {
    const now = runningProcess(host, home, id)
    if (now?.pid !== pid || now.state !== 'running') return true
    const { reloads, fault } = now.remote!
    if (reloads <= reloadsBefore) return false
    if (fault !== null) throw new ClusterError(`broker ${id} cannot change its listeners: ${fault}`)
    return true
  }
  if (await pollUntil(host.clock, isDone, { timeoutMs: reloadTimeoutMs, intervalMs: nextPollMs }))
    return
  throw new ClusterError(`broker ${id} did not change its listeners; see ${logPath(home, id)}`)
}

export const earlierRelease = (id: number): ClusterError =>
  new ClusterError(`broker ${id} was started by an earlier release\nRun "jackdaw restart" first.`)
