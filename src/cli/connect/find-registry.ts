/** Finds the schema registry that a command uses. */

import { terminalText } from '../../base/terminal-text.ts'
import { refused } from '../../compat/tool-error.ts'
import { type RegistryServer, SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { ownOptions } from '../options/common.ts'
import { Options } from '../options/options.ts'
import type { Machine } from '../run/machine.ts'
import { parseServers, type Settings, secureServers, usualRegistry } from './registry-settings.ts'
import { findAddresses, mayStart } from './server.ts'
import { parsePairs, readProperties } from './settings/file.ts'
import { clusterNamed, type NamedCluster } from './settings/named-clusters.ts'
import { resolveVariables } from './settings/providers.ts'
import { openRoute } from './settings/route-flags.ts'

export interface RegistryOptions {
  readonly registry?: string
  readonly cluster?: string
  readonly allowWrites?: boolean
  /** The home of the local cluster. */
  readonly home?: string
}

export const findRegistry = async (
  options: RegistryOptions,
  machine: Machine,
): Promise<SchemaRegistry> => new SchemaRegistry(await registryServers(options, machine))

export interface RecordsOptions extends RegistryOptions {
  readonly bootstrapServer?: string
  /** The file and the properties of the Kafka client, which can name the registry. */
  readonly commandConfig?: string
  readonly commandProperties?: readonly string[]
  /** The properties of a reader or formatter, which can name the registry. */
  readonly properties?: ReadonlyMap<string, string>
}

/**
 * The registry for the records of a cluster. Null if none is named for a cluster elsewhere: the
 * registry of this machine would have other schemas with the same ids.
 */
export async function findRegistryOfRecords(
  options: RecordsOptions,
  machine: Machine,
  limits: { readonly timeoutMs?: number } = {},
): Promise<SchemaRegistry | null> {
  const { cluster, ...others } = options
  const { properties = new Map<string, string>() } = options
  const named = findNamed(options, machine)
  if (named === null && !machine.env.SCHEMA_REGISTRY_URL && !isOfThisMachine(options)) return null
  const servers = named?.servers ?? (await registryServers(others, machine))
  const settings = new Map([
    ...(named?.settings ?? readClientSettings(options, machine)),
    ...properties,
  ])
  const secured = await secureServers(servers, settings, warnOn(machine))
  const profile = cluster === undefined ? null : clusterNamed(cluster, machine, options)
  return new SchemaRegistry(await applyProfile(secured, profile), limits)
}

/**
 * A profile's protection and route apply to whichever registry is used with it. The exception is a
 * registry on this machine that the profile doesn't name, which needs no route.
 */
export async function applyProfile(
  servers: readonly RegistryServer[],
  profile: NamedCluster | null,
): Promise<RegistryServer[]> {
  const route = await openRoute(profile?.route)
  const own = profile?.settings.get(urlSetting) ?? ''
  return servers.map((server) => {
    const { host } = new URL(server.url)
    const isRouted = !localAddress.test(host) || own.includes(host)
    const readOnlyProfile = profile?.isReadOnly ? profile.name : undefined
    return { ...server, readOnlyProfile, dial: isRouted ? route?.dial : undefined }
  })
}

/** Without a profile's route. Empty if the options name no registry. */
export async function findNamedServers(
  options: RecordsOptions,
  machine: Machine,
): Promise<RegistryServer[]> {
  const named = findNamed(options, machine)
  return named === null ? [] : secureServers(named.servers, named.settings, warnOn(machine))
}

const urlSetting = 'schema.registry.url'

/** The registry that the command line, a config file or a named cluster specifies. */
function findNamed(
  options: RecordsOptions,
  machine: Machine,
): { servers: RegistryServer[]; settings: Settings } | null {
  const { registry, cluster, properties } = options
  const client = readClientSettings(options, machine)
  const clientUrls = client.get(urlSetting)
  const propertyUrls = properties?.get(urlSetting)
  const urls = propertyUrls ?? registry ?? clientUrls
  if (urls !== undefined) {
    const place = propertyUrls === undefined && registry !== undefined ? '--registry' : urlSetting
    // Never send the credentials for one registry to another.
    const settings = (clientUrls ?? urls) === urls ? client : new Map()
    return { servers: parseServers(urls, place), settings }
  }
  if (cluster === undefined) return null
  const settings = resolveVariables(clusterNamed(cluster, machine).settings, machine)
  const clusterUrls = settings.get(urlSetting)
  if (clusterUrls === undefined) return null
  const servers = parseServers(clusterUrls, `${urlSetting} of ${cluster}`)
  return { servers, settings: new Map([...settings, ...client]) }
}

function readClientSettings(
  { commandConfig, commandProperties = [] }: RecordsOptions,
  machine: Machine,
): Settings {
  const inFile = commandConfig === undefined ? [] : readProperties(commandConfig)
  const all = new Map([...inFile, ...parsePairs(commandProperties)])
  const isRelevant = [...all.keys()].some((name) =>
    /^(schema\.registry|basic\.auth|bearer\.auth)\./.test(name),
  )
  return isRelevant ? resolveVariables(all, machine) : new Map()
}

const warnOn =
  ({ stderr }: Machine) =>
  (text: string) =>
    stderr.write(`jackdaw: ${terminalText(text)}\n`)

/** Whether the user specified a registry, rather than relying on that of the local cluster. */
export const isRegistryNamed = (options: RecordsOptions, machine: Machine): boolean =>
  !!machine.env.SCHEMA_REGISTRY_URL || findNamed(options, machine) !== null

export const isOfThisMachine = ({ cluster, bootstrapServer }: RecordsOptions): boolean =>
  cluster === undefined && localAddress.test(bootstrapServer ?? 'localhost')

const localAddress = /^\s*(?:localhost|127\.|\[::1\]|\/)/i

export async function registryServers(
  options: RecordsOptions,
  machine: Machine,
): Promise<RegistryServer[]> {
  const { registry, cluster } = options
  if (registry !== undefined && cluster !== undefined) {
    throw refused('--registry and --cluster both name a registry: give only one of them')
  }
  if (registry !== undefined) return parseServers(registry, '--registry')
  if (cluster !== undefined) {
    const servers = await findNamedServers({ cluster }, machine)
    if (servers.length > 0) return applyProfile(servers, clusterNamed(cluster, machine, options))
    throw refused(
      `${cluster} has no schema.registry.url: name its registry with --registry, or start one ` +
        `with "jackdaw schemas serve --cluster ${cluster}"`,
    )
  }
  const { SCHEMA_REGISTRY_URL: url } = machine.env
  return url
    ? parseServers(url, 'SCHEMA_REGISTRY_URL')
    : [{ url: await findLocal(options, machine) }]
}

/**
 * The registry of the local cluster, which is started if necessary. A cluster of an earlier release
 * may have none.
 */
async function findLocal(
  { home: named, bootstrapServer }: RecordsOptions,
  machine: Machine,
): Promise<string> {
  const [{ findHome }, { runningRegistry }, { answeringBrokers }, { clusterHost }] =
    await Promise.all([
      import('../../cluster/home.ts'),
      import('../../cluster/registry.ts'),
      import('../../cluster/brokers.ts'),
      import('../../cluster/system-host.ts'),
    ])
  const home = findHome(named, machine.env)
  if (bootstrapServer !== undefined) {
    const ports = answeringBrokers(clusterHost, home).map(({ address }) => portOf(address))
    // Another cluster of this machine may have the address.
    if (!bootstrapServer.split(',').some((each) => ports.includes(portOf(each)))) {
      return usualRegistry
    }
  } else if (runningRegistry(clusterHost, home) === null) {
    const options = new Options(new Map(named === undefined ? [] : [['home', [named]]]), ownOptions)
    if (mayStart(options, machine)) await findAddresses({ kind: 'local' }, options, machine)
  }
  return runningRegistry(clusterHost, home)?.url ?? usualRegistry
}

const portOf = (address: string): string => address.slice(address.lastIndexOf(':') + 1).trim()
