/**
 * Keeps a write from pairing one cluster with another's schema registry. The records would get IDs
 * that mean other schemas to their readers, and the schemas would land in the wrong registry.
 */

import { terminalText } from '../../base/terminal-text.ts'
import { proveDifference, readFingerprint } from '../../client/admin/fingerprint.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { MetadataResponse } from '../../client/metadata-cache.ts'
import { isHomeOf } from '../../cluster/brokers.ts'
import { findHome } from '../../cluster/home.ts'
import { runningRegistry } from '../../cluster/registry.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import { ToolError } from '../../compat/tool-error.ts'
import { isLocalCluster } from '../../inspect/connect-options.ts'
import {
  RegistryError,
  type RegistryServer,
  SchemaRegistry,
} from '../../registry/client/schema-registry.ts'
import { type Machine, silent } from '../run/machine.ts'
import {
  findNamed,
  findRegistryOfRecords,
  findServersOfRecords,
  listRegistryUrls,
  localAddress,
  urlSetting,
} from './find-registry.ts'
import { findAddressed, findOwnRegistry, findRegistryHome } from './local-registry.ts'
import { namesLocalCluster, shareAddress } from './other-cluster.ts'
import { normalizeRegistryUrl } from './registry-settings.ts'
import { clusterNamed, readClusters } from './settings/named-clusters.ts'
import type { TargetOptions } from './target.ts'

interface PairingCheck {
  /** The option that would name the registry. */
  readonly option?: string
  /** Requests the list of brokers, for a caller with a time limit of its own. */
  readonly readBrokers?: () => Promise<MetadataResponse>
}

/** Like `findRegistryOfRecords`, for a command that writes records or schemas. */
export async function findRegistryForWrites(
  cluster: Cluster,
  options: TargetOptions,
  machine: Machine,
  check: PairingCheck = {},
): Promise<SchemaRegistry | null> {
  await ensurePaired(cluster, options, machine, check)
  return findRegistryOfRecords(options, machine)
}

/**
 * Throws if the registry is known to belong to another cluster, unless the command line, the
 * profile or the settings file names it.
 */
export async function ensurePaired(
  cluster: Cluster,
  options: TargetOptions,
  machine: Machine,
  { option = '--registry', readBrokers = () => cluster.metadata([]) }: PairingCheck = {},
): Promise<void> {
  const quiet = silent(machine)
  if (findNamed(options, quiet) !== null) return
  const servers = await findServersOfRecords(options, quiet)
  const owner =
    servers && (await findOtherOwner(servers, { cluster, options, machine: quiet, readBrokers }))
  if (owner === null) return
  const origin = machine.env.SCHEMA_REGISTRY_URL ? ' from SCHEMA_REGISTRY_URL' : ''
  // Scripts get no hints, so the message itself contains the fix.
  const lines = [
    `the schema registry ${servers![0]!.url}${origin} belongs to ${owner}, so nothing was written.`,
    `Name the registry of this cluster with ${option} ${findOwnRegistry(options, quiet)?.url ?? 'URL'}.`,
  ]
  throw new ToolError(lines.map(terminalText).join('\n'))
}

interface Pairing {
  readonly cluster: Cluster
  readonly options: TargetOptions
  readonly machine: Machine
  readonly readBrokers: () => Promise<MetadataResponse>
}

/** Null if the registry is this cluster's, or if nothing shows that it's another's. */
async function findOtherOwner(
  servers: readonly RegistryServer[],
  { cluster, options, machine, readBrokers }: Pairing,
): Promise<string | null> {
  const urls = servers.map(({ url }) => normalizeRegistryUrl(url))
  const isLocal = isLocalCluster(options)
  const home = findHome(options.home, machine.env)
  const isOfHome = urls.includes(runningRegistry(clusterHost, home)?.url ?? '')
  if (isOfHome && isLocal) return null
  const { clusterId, brokers: nodes } = await readBrokers()
  if (isOfHome) {
    const isSame = isHomeOf(clusterHost, home, { clusterId, nodes: [...nodes] })
    return isSame ? null : `the local cluster in ${home.root}`
  }
  const registry = new SchemaRegistry(servers)
  const storedIn = await registry.getKafkaClusterId().catch(treatAsUnknown)
  const hasSameId = storedIn !== null && storedIn === clusterId
  // A copy has its original's ID and fingerprint, so only their directories tell them apart.
  const isGuessed = servers[0]!.isBorrowed && !machine.env.SCHEMA_REGISTRY_URL
  const original = hasSameId && isGuessed && findRegistryHome(urls[0]!, options, machine)
  if (original && findAddressed(options, machine)) return `the local cluster in ${original.root}`
  if (hasSameId && !(await hasOtherFingerprint(registry, cluster))) return null
  const profiles = [...readClusters(machine).values()].filter(({ settings }) =>
    listRegistryUrls(settings.get(urlSetting)).some((url) =>
      urls.includes(normalizeRegistryUrl(url)),
    ),
  )
  const { cluster: name, bootstrapServer = '' } = options
  const own = name === undefined ? bootstrapServer : clusterNamed(name, machine).addresses
  const isTarget = (addresses: string) =>
    isLocal ? namesLocalCluster(addresses, home) : shareAddress(addresses, own)
  if (profiles.some(({ addresses }) => isTarget(addresses))) return null
  const differs = storedIn !== null && clusterId !== null
  // An address on the command line may be a forwarded port of the profile's cluster.
  if (profiles.length > 0 && (differs || bootstrapServer === '')) {
    return `the cluster ${profiles[0]!.name}`
  }
  // Elsewhere, several clusters often share a registry that stores its schemas in one of them.
  const isOnThisMachine = urls.some((url) => localAddress.test(new URL(url).host))
  if (!differs || !(isLocal || isOnThisMachine)) return null
  return hasSameId ? 'another cluster with the same ID' : `the cluster with the ID ${storedIn}`
}

async function hasOtherFingerprint(registry: SchemaRegistry, cluster: Cluster): Promise<boolean> {
  const reported = await registry.getClusterFingerprint().catch(treatAsUnknown)
  return reported !== null && proveDifference(reported, await readFingerprint(cluster))
}

/** If the registry is unusable, the write itself reports that. */
function treatAsUnknown(error: unknown): null {
  if (error instanceof RegistryError) return null
  throw error
}
