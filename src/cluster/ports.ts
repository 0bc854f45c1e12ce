/**
 * Chooses the ports of brokers. A port is chosen at the first start of a home and written into the
 * broker's properties file. It changes only when the user asks for another one: a program that
 * knows the address must never reach another cluster there.
 *
 *   <ports>/9092    names the home with this port: no other cluster takes it while that home exists
 */
import { join } from 'node:path'
import { orNull } from '../base/or-null.ts'
import type { ListenerAddress } from '../broker/network/listener-addresses.ts'
import { answeringBrokers, brokerIds, ClusterError, type ClusterHost } from './brokers.ts'
import { findHome, type Home, kafkaPort } from './home.ts'
import { skimWritten } from './settings/file.ts'

export type PortHost = Pick<ClusterHost, 'disk' | 'ports'>

export const portMax = 65_535

/**
 * Returns this port, or the next one that is free and belongs to no other home. 0 stands for any
 * port that the system chooses at the start.
 */
export async function choosePort(
  host: PortHost,
  home: Home,
  wanted: number,
  taken: Iterable<number> = [],
): Promise<number> {
  if (wanted === 0) return 0
  if (!isPort(wanted)) {
    throw new ClusterError(`JACKDAW_FIRST_PORT must be a number from 1 to ${portMax}`)
  }
  const own = new Set([...portsOf(host, home.root), ...taken])
  for (let port = wanted; port <= portMax; port++) {
    const isKept = own.has(port) || isKeptByOther(host, home, port)
    if (isKept || !(await host.ports.claim(port))) continue
    keep(host, home, port)
    return port
  }
  throw new ClusterError(`no port from ${wanted} to ${portMax} is free`)
}

/** From Kafka's port to that of Confluent's registry, 8081, which clients expect. */
const registryOffset = 8081 - kafkaPort

export const chooseRegistryPort = (host: PortHost, home: Home): Promise<number> =>
  choosePort(host, home, home.firstPort && Math.max(1, home.firstPort + registryOffset))

/** Why a new cluster did not get the first port. Null if it did, or if a program has the port. */
export function portNote(host: Pick<PortHost, 'disk'>, home: Home): string | null {
  const keeper = keeperOf(host, home, home.firstPort)
  if (keeper === null || keeper === home.root) return null
  const take =
    'to use it for this cluster, run "jackdaw stop", then "jackdaw start --port ' +
    `${home.firstPort}"`
  return `port ${home.firstPort} belongs to the cluster in ${keeper}; ${take}`
}

export const isPort = (port: number): boolean =>
  Number.isInteger(port) && port >= 1 && port <= portMax

/**
 * The listeners with fixed ports, for a home of an earlier release, whose brokers chose a port at
 * each start.
 */
export async function settleListeners(
  host: PortHost,
  home: Home,
  listeners: readonly ListenerAddress[],
): Promise<ListenerAddress[]> {
  const settled: ListenerAddress[] = []
  for (const each of listeners) {
    const isKept = isKeptByOther(host, home, each.port)
    const isFree = each.port === 0 || (!isKept && (await host.ports.claim(each.port)))
    if (isFree && each.port !== 0) keep(host, home, each.port)
    settled.push(isFree ? each : { ...each, port: await choosePort(host, home, each.port + 1) })
  }
  return settled
}

export function keep({ disk }: Pick<PortHost, 'disk'>, home: Home, port: number): void {
  try {
    disk.makeDirectory(home.ports)
    disk.writeFile(join(home.ports, String(port)), Buffer.from(`${home.root}\n`))
  } catch {
    // If this user cannot write there, a port counts as free when no process listens on it.
  }
}

const isKeptByOther = (host: Pick<PortHost, 'disk'>, home: Home, port: number): boolean =>
  ![null, home.root].includes(keeperOf(host, home, port))

/** The root of the home that has the port, whether it runs or not. Null if there is none. */
export function keeperOf(
  { disk }: Pick<PortHost, 'disk'>,
  home: Pick<Home, 'ports'>,
  port: number,
): string | null {
  const path = join(home.ports, String(port))
  if (disk.stat(path) === null) return null
  const root = Buffer.from(disk.readFile(path)).toString().trimEnd()
  // The home may be deleted, or have another port now. If its files can't be read, the note stands.
  const ports = orNull(() => portsOf({ disk }, root)) ?? [port]
  return ports.includes(port) ? root : null
}

/** The roots of all homes of this user that have ports. */
export function knownRoots({ disk }: Pick<PortHost, 'disk'>, home: Pick<Home, 'ports'>): string[] {
  if (disk.stat(home.ports) === null) return []
  const roots = disk.names(home.ports).map((name) => keeperOf({ disk }, home, Number(name)))
  return [...new Set(roots.filter((root) => root !== null))].sort()
}

/** The clusters of this user in which a broker runs, with the addresses of these brokers. */
export function runningClusters(
  host: ClusterHost,
  home: Home,
): { root: string; addresses: string[] }[] {
  return knownRoots(host, home).flatMap((root) => {
    const brokers = answeringBrokers(host, { ...home, root, run: findHome(root, {}).run })
    return brokers.length === 0 ? [] : [{ root, addresses: brokers.map(({ address }) => address) }]
  })
}

function portsOf({ disk }: Pick<PortHost, 'disk'>, root: string): number[] {
  return brokerIds({ disk }, { root }).flatMap((id) => {
    const properties = skimWritten({ disk }, { root }, id)
    const listeners = properties.get('listeners')?.split(',') ?? []
    const ports = listeners.map((each) => Number(/:(\d+)\s*$/.exec(each)?.[1]))
    return [...ports, Number(properties.get('jackdaw.registry.port'))]
  })
}
