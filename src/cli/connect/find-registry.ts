/** Finds the schema registry that a command uses. */

import { type RegistryServer, SchemaRegistry } from '../../registry/client/schema-registry.ts'
import { refused } from '../errors/tool-error.ts'
import { ownOptions } from '../options/common.ts'
import { Options } from '../options/options.ts'
import type { Machine } from '../run/machine.ts'
import { findAddresses, mayStart } from './server.ts'
import { clusterNamed } from './settings/named-clusters.ts'
import { resolveVariables } from './settings/providers.ts'

export interface RegistryOptions {
  readonly registry?: string
  readonly cluster?: string
  /** The home of the local cluster. */
  readonly home?: string
}

/** Where `jackdaw registry` listens. */
const usualRegistry = 'http://127.0.0.1:8081'

export const findRegistry = async (
  options: RegistryOptions,
  machine: Machine,
): Promise<SchemaRegistry> => new SchemaRegistry(await registryServers(options, machine))

export interface RecordsOptions extends RegistryOptions {
  readonly bootstrapServer?: string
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
  const { registry, cluster, properties } = options
  const given = properties === undefined ? null : serversNamed(properties, 'schema.registry.url')
  if (given !== null) return new SchemaRegistry(given, limits)
  const isNamed = isRegistryNamed(options, machine)
  const ofCluster =
    cluster === undefined || registry !== undefined ? null : serversOf(cluster, machine)
  if (ofCluster !== null) return new SchemaRegistry(ofCluster, limits)
  if (!isNamed && !isOfThisMachine(options)) return null
  const { cluster: _, ...others } = options
  const servers = await registryServers(others, machine)
  return new SchemaRegistry(servers, limits)
}

export const isRegistryNamed = ({ registry }: RecordsOptions, { env }: Machine): boolean =>
  registry !== undefined || !!env.SCHEMA_REGISTRY_URL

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
  if (registry !== undefined) return serversIn(registry, '--registry')
  if (cluster !== undefined) {
    const servers = serversOf(cluster, machine)
    if (servers !== null) return servers
    throw refused(
      `${cluster} has no schema.registry.url: name its registry with --registry, or start one ` +
        `with "jackdaw registry --cluster ${cluster}"`,
    )
  }
  const { SCHEMA_REGISTRY_URL: url } = machine.env
  return url ? serversIn(url, 'SCHEMA_REGISTRY_URL') : [{ url: await findLocal(options, machine) }]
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

function serversOf(cluster: string, machine: Machine): RegistryServer[] | null {
  const settings = resolveVariables(clusterNamed(cluster, machine).settings, machine)
  return serversNamed(settings, `schema.registry.url of ${cluster}`)
}

/** The settings have the names that they have in Confluent's clients. */
function serversNamed(
  settings: ReadonlyMap<string, string>,
  place: string,
): RegistryServer[] | null {
  const urls = settings.get('schema.registry.url')
  if (urls === undefined) return null
  const login =
    settings.get('schema.registry.basic.auth.user.info') ?? settings.get('basic.auth.user.info')
  const servers = serversIn(urls, place)
  return login === undefined ? servers : servers.map(({ url }) => ({ url, login }))
}

function serversIn(urls: string, place: string): RegistryServer[] {
  return urls.split(',').map((text) => {
    const trimmed = text.trim()
    const address = /^[a-z]+:\/\//i.test(trimmed) ? trimmed : `http://${trimmed}`
    if (!/^https?:/i.test(address) || !URL.canParse(address)) {
      // The text may have a password.
      throw refused(`${place} takes an address such as ${usualRegistry}`)
    }
    const { origin, pathname, username, password } = new URL(address)
    const login = username === '' ? undefined : `${decoded(username)}:${decoded(password)}`
    return { url: origin + pathname.replace(/\/+$/, ''), login }
  })
}

/** A percent sign that encodes nothing stands for itself. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
