/** Where the schema registry of a local cluster answers. */
import {
  createOwnerToken,
  readOwnerToken,
  readRegistryHolder,
  registryHost,
} from '../broker/registry-holder.ts'
import { pollUntil } from '../host/clock.ts'
import { isEverywhere } from '../host/http-hosts.ts'
import { checkProcess } from '../host/processes.ts'
import {
  answeringBrokers,
  brokerIds,
  ClusterError,
  type ClusterHost,
  runningProcess,
} from './brokers.ts'
import { type Home, registryPath } from './home.ts'
import { chooseRegistryPort } from './ports.ts'
import { editFile, readWritten, skimWritten, withProperty } from './settings/file.ts'

export { createOwnerToken, registryHost }

const portProperty = 'jackdaw.registry.port'

export interface RunningRegistry {
  readonly url: string
  /** Where it listens. */
  readonly host: string
  readonly port: number
  /** The broker that holds the port. */
  readonly pid: number
}

/** Null if no broker holds a port for it. */
export function runningRegistry(host: ClusterHost, home: Home): RunningRegistry | null {
  const holder = readRegistryHolder(host, registryPath(home))
  if (holder === null) return null
  // In a sandbox, the process table may miss the holder, or have another process with its ID.
  const isHolder = (id: number) => {
    const broker = runningProcess(host, home, id)
    return broker?.pid === holder.pid && broker.identity === holder.identity
  }
  const isRunning = checkProcess(host.processes, holder) === 'alive'
  if (!isRunning && !brokerIds(host, home).some(isHolder)) return null
  const { host: address = registryHost, port, pid } = holder
  return { url: urlOf(port), host: address, port, pid }
}

const takeoverTiming = { timeoutMs: 5000, intervalMs: 50 }

/** If the broker that held the registry's port has ended, waits for another to take it over. */
export async function awaitRegistry(host: ClusterHost, home: Home): Promise<void> {
  const isSettled = () =>
    runningRegistry(host, home) !== null ||
    readRegistryHolder(host, registryPath(home)) === null ||
    !answeringBrokers(host, home).some(({ id }) => skimWritten(host, home, id).has(portProperty))
  await pollUntil(host.clock, isSettled, takeoverTiming)
}

/** Null if this user can't read the token, or if it belongs to a registry on another port. */
export function findOwnerToken(
  host: Pick<ClusterHost, 'disk'>,
  home: Home,
  port: number,
): string | null {
  const found = readOwnerToken(host, registryPath(home))
  return found?.port === port ? found.token : null
}

/**
 * The registry as the owner's tools use it, without ACLs. The token is read for each request,
 * because it changes when another broker takes over the port.
 */
export function asOwner(
  host: Pick<ClusterHost, 'disk'>,
  home: Home,
  { url, host: address, port }: RunningRegistry,
): { readonly url: string; readonly getOwnerToken: () => string | null } {
  // If the registry listens elsewhere, another program may answer at its loopback URL.
  const isAtUrl = address === registryHost || isEverywhere(address)
  return { url, getOwnerToken: () => (isAtUrl ? findOwnerToken(host, home, port) : null) }
}

/** Where a cluster that starts will have its registry. Null: nowhere, or on any free port. */
export function plannedRegistryUrl(host: Pick<ClusterHost, 'disk'>, home: Home): string | null {
  const [first] = brokerIds(host, home)
  if (first === undefined) return null
  const port = registryPortIn(readWritten(host, home, first))
  return port === null || port === 0 ? null : urlOf(port)
}

const urlOf = (port: number): string => `http://${registryHost}:${port}`

/** The port in the properties file of a broker. Null if the cluster has no registry. */
export function registryPortIn(properties: ReadonlyMap<string, string>): number | null {
  const text = properties.get(portProperty)
  return text === undefined ? null : Number(text)
}

/**
 * Gives the cluster a registry, or takes it away, from now on. A registry whose port is taken gets
 * another one.
 */
export async function changeRegistry(
  host: ClusterHost,
  home: Home,
  isWanted: boolean,
): Promise<void> {
  const ids = brokerIds(host, home)
  const ports = ids.map((id) => readWritten(host, home, id).get(portProperty))
  const known = ports.find((each) => each !== undefined)
  // Another program may have taken the port since then.
  const isUsable = known !== undefined && (known === '0' || (await host.ports.claim(Number(known))))
  const chosen = async () => (isUsable ? known : String(await chooseRegistryPort(host, home)))
  const port = isWanted ? await chosen() : null
  const changed = ids.filter((_, index) => (ports[index] ?? null) !== port)
  if (changed.some((id) => runningProcess(host, home, id) !== null)) {
    const option = isWanted ? '--registry' : '--no-registry'
    throw new ClusterError(
      `${option} cannot be applied while brokers are running\nRun "jackdaw stop" first.`,
    )
  }
  for (const id of changed)
    editFile(host, home, id, (text) => withProperty(text, portProperty, port))
}
