/**
 * Chooses the schema registry on this machine for a command that names none. Schema IDs only mean
 * something in one registry, so another Jackdaw cluster's never replaces a cluster's own schemas, and
 * is never used in silence.
 */

import { orNull } from '../../base/or-null.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { parseBootstrap } from '../../client/bootstrap.ts'
import { answeringBrokers } from '../../cluster/brokers.ts'
import { findHome, type Home } from '../../cluster/home.ts'
import {
  asOwner,
  awaitRegistry,
  describeLostRegistry,
  findPlannedRegistry,
  hasStoredTopic,
  isStopped,
  noteLostRegistry,
  runningRegistry,
} from '../../cluster/registry.ts'
import { clusterHost as host } from '../../cluster/system-host.ts'
import { findListeningBroker, searchHomes, splitAddress } from '../../cluster/user-homes.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { schemaTopicName } from '../../protocol/names.ts'
import { type LostPort, LostRegistry } from '../../registry/client/lost-registry.ts'
import { identifyRegistry, isEmptyRegistry } from '../../registry/client/probe.ts'
import type { RegistryServer } from '../../registry/client/schema-registry.ts'
import { printProblem } from '../output/messages.ts'
import { commandName, type Machine } from '../run/machine.ts'
import { normalizeRegistryUrl, usualRegistry } from './registry-settings.ts'
import { clusterNamed } from './settings/named-clusters.ts'
import type { TargetOptions } from './target.ts'

export interface RegistryUse {
  /** Whether the command only decodes records. */
  readonly isRead?: boolean
  /** Whether the command will ask again before it uses another cluster's registry. */
  readonly isTentative?: boolean
  readonly timeoutMs?: number
}

interface Addressed {
  readonly home: Home
  /**
   * Whether the command uses the cluster of `--home` or JACKDAW_HOME, by default or through the
   * address that `jackdaw status` prints. Through any other, the user is an ordinary client.
   */
  readonly isOwner: boolean
}

/** Null unless the command's brokers are those of one of the user's clusters. */
export function findAddressed(target: TargetOptions, machine: Machine): Addressed | null {
  const selected = findHome(target.home, machine.env)
  const profile = target.cluster === undefined ? null : clusterNamed(target.cluster, machine)
  const text = profile?.addresses ?? target.bootstrapServer
  if (text === undefined) return { home: selected, isOwner: true }
  // A route leads to another place than its address says.
  if (profile?.route !== undefined) return null
  const addresses = parseOrNone(text)
  return searchHomes(host, { selected, env: machine.env }, (home) => {
    const broker = findListeningBroker(host, home, addresses)
    if (broker === null) return null
    const { port } = splitAddress(broker.address)
    const isUsual = addresses.some((address) => 'port' in address && address.port === port)
    return { home, isOwner: home === selected && profile === null && isUsual }
  })
}

/** The command reports a malformed address when it connects. */
function parseOrNone(text: string) {
  try {
    return parseBootstrap(text)
  } catch (error) {
    if (error instanceof KafkaError) return []
    throw error
  }
}

/** The addressed cluster's own registry. Null if it has none that runs. */
export function findOwnRegistry(target: TargetOptions, machine: Machine): RegistryServer | null {
  const home = findAddressed(target, machine)?.home
  const running = home && runningRegistry(host, home)
  return running ? { url: running.url } : null
}

/** Whether the addressed cluster's own registry runs, and has ever stored a schema. */
export function hasOwnSchemas(target: TargetOptions, machine: Machine): boolean {
  const home = findAddressed(target, machine)?.home
  if (home === undefined || runningRegistry(host, home) === null) return false
  return hasStoredTopic(host, home, schemaTopicName)
}

/** Whether the addressed cluster has ever stored a schema, even if its registry isn't running. */
export function storesSchemas(target: TargetOptions, machine: Machine): boolean {
  const home = findAddressed(target, machine)?.home
  if (home === undefined) return false
  // A read is no reason to fail on a file that was broken after its broker started.
  return orNull(() => hasStoredTopic(host, home, schemaTopicName)) ?? false
}

/** For brokers on this machine. */
export async function chooseLocalRegistry(
  target: TargetOptions,
  machine: Machine,
  use: RegistryUse,
): Promise<RegistryServer> {
  const addressed = findAddressed(target, machine)
  const borrow = (isJackdaws = false) =>
    noteIfBorrowed({ url: usualRegistry }, { addressed, target, machine, use, isJackdaws })
  if (addressed === null) return borrow()
  const { home, isOwner } = addressed
  await awaitRegistry(host, home)
  const running = runningRegistry(host, home)
  const isUnused = () => !hasStoredTopic(host, home, schemaTopicName)
  const identify = async (url: string) =>
    findRegistryHome(url, target, machine)
      ? ({ make: 'jackdaw' } as const)
      : identifyRegistry(url, use)

  if (running !== null) {
    if (isOwner) return asOwner(host, home, running)
    const own = { url: running.url }
    // An application may write to a second cluster, and still register its schemas at the usual port.
    if (own.url === usualRegistry || !(isUnused() || (await isEmptyRegistry(own, use)))) return own
    const { make } = await identify(usualRegistry)
    return make === 'none' ? own : borrow(make === 'jackdaw')
  }

  const usual = await identify(usualRegistry)
  // A running broker's file may have become malformed since its start.
  const planned = orNull(() => findPlannedRegistry(host, home))?.url
  // Users may run Confluent's registry instead of the cluster's own, or on its port.
  const isReplaced = planned === undefined || (planned === usualRegistry && !isStopped(host, home))
  if (usual.make === 'other' && isReplaced) return { url: usualRegistry }
  if (planned === undefined) {
    // "jackdaw schemas serve" may be serving this very cluster.
    const storedIn = 'clusterId' in usual ? usual.clusterId : null
    const ids = answeringBrokers(host, home).map(({ clusterId }) => clusterId)
    return borrow(usual.make === 'jackdaw' && !ids.some((id) => id === storedIn))
  }
  // A stopped cluster's registry is down with it, and no other takes its place.
  if (!isStopped(host, home) && usual.make !== 'other') {
    if (use.isRead && isUnused()) return borrow(usual.make === 'jackdaw')
    if (usual.make === 'none' && (await identify(planned)).make !== 'jackdaw') return borrow()
  }
  // One of the cluster's brokers may have taken the port during these checks.
  if (runningRegistry(host, home) !== null) return chooseLocalRegistry(target, machine, use)
  const wording = chooseWording(home, target, machine)
  throw new LostRegistry(terminalText(describeLostRegistry(host, home, wording)))
}

const chooseWording = (home: Home, target: TargetOptions, { env }: Machine) => ({
  namesHome: target.home !== undefined || home.root !== findHome(undefined, env).root,
})

/** Null unless the registry of the addressed cluster has lost its port. */
export async function findLostPort(
  target: TargetOptions,
  machine: Machine,
): Promise<LostPort | null> {
  const home = findAddressed(target, machine)?.home
  const note = home && (await noteLostRegistry(host, home, chooseWording(home, target, machine)))
  if (!note) return null
  return { note: terminalText(note), hasSchemas: hasStoredTopic(host, home, schemaTopicName) }
}

/** The user's cluster whose registry has this URL. */
export const findRegistryHome = (
  url: string,
  target: TargetOptions,
  { env }: Machine,
): Home | null =>
  searchHomes(host, { selected: findHome(target.home, env), env }, (home) =>
    runningRegistry(host, home)?.url === normalizeRegistryUrl(url) ? home : null,
  )

interface Borrowing {
  readonly addressed: Addressed | null
  readonly target: TargetOptions
  readonly machine: Machine
  readonly use: RegistryUse
  /** Whether the registry has shown itself to be another Jackdaw cluster's, such as another user's. */
  readonly isJackdaws?: boolean
}

const warned = new WeakSet<Machine['stderr']>()

/** Clusters may share a registry on purpose, so this only warns. */
export function noteIfBorrowed(
  server: RegistryServer,
  { addressed, target, machine, use, isJackdaws = false }: Borrowing,
): RegistryServer {
  const isOwn =
    addressed && runningRegistry(host, addressed.home)?.url === normalizeRegistryUrl(server.url)
  const lender = isOwn ? null : findRegistryHome(server.url, target, machine)
  if (isOwn || (lender === null && !isJackdaws)) return server
  if (!use.isTentative && !warned.has(machine.stderr)) {
    warned.add(machine.stderr)
    const whose = lender === null ? 'another Jackdaw cluster' : `the cluster in ${lender.root}`
    const text = `using the schema registry of ${whose}; confirm that with --registry ${server.url}, or name another`
    printProblem(machine, commandName('jackdaw', machine), terminalText(text))
  }
  return { ...server, isBorrowed: true }
}
