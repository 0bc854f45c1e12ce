/** Where the schema registry of a local cluster answers. */
import { resolve } from 'node:path'
import { orNull } from '../base/or-null.ts'
import { plainWord } from '../base/shell-word.ts'
import {
  createOwnerToken,
  readOwnerToken,
  readRegistryHolder,
  registryHost,
} from '../broker/registry-holder.ts'
import { pollUntil } from '../host/clock.ts'
import { fileExists } from '../host/files.ts'
import { isEverywhere } from '../host/http-hosts.ts'
import { isFree } from '../host/ports.ts'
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
import { findOverrides, type Overrides, readSettings } from './settings/overrides.ts'

export { createOwnerToken, registryHost }

export const registryPortProperty = 'jackdaw.registry.port'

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
  // A live process proves nothing, because a copy of the directory has the original's file.
  const isHolder = (id: number) => {
    const broker = runningProcess(host, home, id)
    if (broker?.pid !== holder.pid) return false
    return broker.identity === holder.identity || checkProcess(host.processes, holder) === 'alive'
  }
  if (!brokerIds(host, home).some(isHolder)) return null
  const { host: address = registryHost, port, pid } = holder
  return { url: urlOf(port), host: address, port, pid }
}

export const isStopped = (host: ClusterHost, home: Home): boolean =>
  brokerIds(host, home).every((id) => runningProcess(host, home, id) === null)

/**
 * Removes the file of a holder that isn't one of this directory's brokers. They would leave the port
 * to a live one, and tools would wait for the successor of a dead one.
 */
export function forgetOtherHolder(host: ClusterHost, home: Home): void {
  const holder = readRegistryHolder(host, registryPath(home))
  if (holder === null || runningRegistry(host, home) !== null) return
  // A temporary cluster only remembers its registry's port in this file.
  const hasFixedPort = findPlannedRegistry(host, home) !== null
  if ((hasFixedPort && isStopped(host, home)) || checkProcess(host.processes, holder) === 'alive')
    host.disk.remove(registryPath(home))
}

const takeoverTiming = { timeoutMs: 5000, intervalMs: 50 }

/** If the broker that held the registry's port has ended, waits for another to take it over. */
export async function awaitRegistry(host: ClusterHost, home: Home): Promise<void> {
  const isSettled = () =>
    runningRegistry(host, home) !== null ||
    readRegistryHolder(host, registryPath(home)) === null ||
    !answeringBrokers(host, home).some(({ id }) =>
      skimWritten(host, home, id).has(registryPortProperty),
    )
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

export interface PlannedRegistry {
  readonly url: string
  readonly port: number
}

/**
 * Where the registry belongs, with the overrides of a running broker, or else with these. Null:
 * nowhere, or on any free port.
 */
export function findPlannedRegistry(
  host: ClusterHost,
  home: Home,
  overrides?: Overrides,
): PlannedRegistry | null {
  const [running] = answeringBrokers(host, home)
  const id = running?.id ?? brokerIds(host, home)[0]
  if (id === undefined) return null
  const port =
    running?.containerRegistryPort ??
    registryPortIn(readSettings(host, home, id, findOverrides(host, home, id, overrides)))
  return port ? { url: urlOf(port), port } : null
}

const canBind = ({ port }: PlannedRegistry): Promise<boolean> => isFree(port, [registryHost])

/** Where the registry will be after a start with these overrides. Null if its port is taken. */
export async function predictRegistryUrl(
  host: ClusterHost,
  home: Home,
  overrides: Overrides,
): Promise<string | null> {
  const planned = findPlannedRegistry(host, home, overrides)
  if (planned === null) return null
  return runningRegistry(host, home) !== null || (await canBind(planned)) ? planned.url : null
}

/** A note for a running cluster whose registry has lost its port. Null otherwise. */
export async function noteLostRegistry(
  host: ClusterHost,
  home: Home,
  wording = { namesHome: false },
): Promise<string | null> {
  if (runningRegistry(host, home) !== null || answeringBrokers(host, home).length === 0) return null
  // A note is no reason to fail on a file that was broken after its broker started.
  const planned = orNull(() => findPlannedRegistry(host, home))
  // A broker takes a free port within a second, and may have done so during this check.
  if (planned === null || (await canBind(planned)) || runningRegistry(host, home)) return null
  return describeLostRegistry(host, home, wording)
}

/** For a cluster whose planned registry isn't running. */
export function describeLostRegistry(
  host: ClusterHost,
  home: Home,
  { namesHome }: { readonly namesHome: boolean },
): string {
  const command = (words: string) =>
    `"jackdaw ${words}${namesHome ? ` --home ${plainWord(home.root)}` : ''}"`
  const problem = `the schema registry${namesHome ? ` of the cluster in ${home.root}` : ''} isn't running`
  if (isStopped(host, home))
    return `${problem}, because the cluster is stopped; run ${command('start --registry')}`
  const planned = findPlannedRegistry(host, home)
  // Only the user knows whose registry has the port: a copy has its original's ID and fingerprint.
  const remedy = answeringBrokers(host, home)[0]?.containerRegistryPort
    ? `if another node of this cluster has that port, use its registry with --registry ${planned?.url}`
    : `to move it, run ${command('stop')}, then ${command('start --registry')}`
  return `${problem}, because it couldn't get port ${planned?.port}; ${remedy}`
}

/** Whether a broker has a replica of this topic on its disk. Asking the registry would create it. */
export const hasStoredTopic = (host: ClusterHost, home: Home, topic: string): boolean =>
  brokerIds(host, home).some((id) => {
    const settings = readSettings(host, home, id)
    const written = (settings.get('log.dirs') ?? settings.get('log.dir') ?? '').split(',')
    const directories = runningProcess(host, home, id)?.logDirs ?? written
    return directories.some((path) => fileExists(resolve(home.root, path.trim(), `${topic}-0`)))
  })

const urlOf = (port: number): string => `http://${registryHost}:${port}`

/** The port in the properties file of a broker. Null if the cluster has no registry. */
export function registryPortIn(properties: ReadonlyMap<string, string>): number | null {
  const text = properties.get(registryPortProperty)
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
  const ports = ids.map((id) => readWritten(host, home, id).get(registryPortProperty))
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
    editFile(host, home, id, (text) => withProperty(text, registryPortProperty, port))
}
