/** Formats the log directories of the node that a properties file describes. */
import { loadProperties } from '../base/properties.ts'
import { splitCommas } from '../base/split-commas.ts'
import { uuidFrom } from '../base/uuid.ts'
import { lookUpVariables } from '../broker/configs/properties-file.ts'
import { parseBootstrapServers } from '../broker/configs/quorum-configs.ts'
import {
  advertisedAddress,
  listImpliedAdvertised,
  parseListeners,
} from '../broker/network/listener-addresses.ts'
import { formatDirectory, kraftVersions } from '../broker/quorum/format.ts'
import { isFormatted } from '../broker/quorum/formatted.ts'
import { scramUser } from '../broker/quorum/scram-argument.ts'
import { ClusterError, type ClusterHost } from './brokers.ts'
import type { Environment } from './home.ts'

export interface StorageFormat {
  readonly config: string
  /** Has the values of variables such as `${env:NAME}` in the file. */
  readonly env: Environment
  readonly clusterId: string
  /** The node is the only voter of a new quorum. Otherwise its configuration names the voters. */
  readonly isStandalone: boolean
  /** Leave formatted directories as they are, instead of refusing to format any. */
  readonly ignoresFormatted: boolean
  /** Users with SCRAM credentials, as `--add-scram` takes them. */
  readonly users: readonly string[]
}

/** Returns the directories that were formatted. The first one has the metadata log. */
export async function formatStorage(
  { disk, clock, random }: Pick<ClusterHost, 'disk' | 'clock' | 'random'>,
  { config, env, clusterId, isStandalone, ignoresFormatted, users }: StorageFormat,
): Promise<string[]> {
  const { id, directories, controllers } = await readNode({ disk }, config, env)
  const formatted = directories.filter((directory) => isFormatted(disk, directory))
  if (formatted.length > 0 && !ignoresFormatted) {
    throw new ClusterError(
      `Log directory ${formatted[0]} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
    )
  }
  const records = users.map((each) => scramUser(each, random))
  const fresh = directories.filter((directory) => !formatted.includes(directory))
  for (const directory of fresh) {
    const directoryId = uuidFrom(random)
    const isVoter = isStandalone && directory === directories[0]
    const own = { id, directoryId, endpoints: controllers, kraftVersion: kraftVersions }
    const voters = isVoter ? [own] : []
    const first = directory === directories[0] ? records : []
    formatDirectory(
      { disk, clock },
      { id, directory, directoryId },
      { clusterId, voters, users: first },
    )
  }
  return fresh
}

const usualDirectory = '/tmp/kafka-logs'

async function readNode({ disk }: Pick<ClusterHost, 'disk'>, path: string, env: Environment) {
  if (disk.stat(path) === null) throw new ClusterError(`there is no file ${path}`)
  const written = loadProperties(disk.readFile(path), path)
  const properties = await lookUpVariables(written, env)
  const listOf = (name: string) => splitCommas(properties.get(name))
  const id = properties.get('node.id') ?? properties.get('broker.id') ?? ''
  if (!/^\d+$/.test(id)) throw new ClusterError(`${path} has no node.id`)
  const named = listOf('log.dirs')
  const logDirectories = named.length > 0 ? named : [properties.get('log.dir') ?? usualDirectory]
  const metadata = properties.get('metadata.log.dir') ?? logDirectories[0]!
  const advertised = parseListeners('advertised.listeners', listOf('advertised.listeners'))
  const controllers = listOf('controller.listener.names').map((name) => name.toUpperCase())
  const ports = parseListeners('listeners', listOf('listeners')).filter(({ name }) =>
    controllers.includes(name),
  )
  const servers = parseBootstrapServers(listOf('controller.quorum.bootstrap.servers'))
  advertised.push(...listImpliedAdvertised(ports, servers))
  return {
    id: Number(id),
    directories: [...new Set([metadata, ...logDirectories])],
    controllers: ports.map((each) => ({ name: each.name, ...advertisedAddress(each, advertised) })),
  }
}
