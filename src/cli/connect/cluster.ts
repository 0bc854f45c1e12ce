import { plainWord } from '../../base/shell-word.ts'
import type { Cluster } from '../../client/cluster.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isException } from '../errors/exceptions.ts'
import { commandConfigOption, ownOptions } from '../options/common.ts'
import { Options } from '../options/options.ts'
import type { Machine } from '../run/machine.ts'
import { openAdmin } from './admin.ts'
import { findServer, type Server } from './server.ts'

export interface ConnectOptions {
  readonly home?: string
  readonly cluster?: string
  readonly bootstrapServer?: string
  readonly commandConfig?: string
}

function givenOptions({ home, cluster, bootstrapServer, commandConfig }: ConnectOptions) {
  return Object.entries({
    home,
    cluster,
    'bootstrap-server': bootstrapServer,
    'command-config': commandConfig,
  }).flatMap(([option, value]) => (value === undefined ? [] : [[option, [value]] as const]))
}

/** The options that lead another command to the same cluster, each with a blank before it. */
export const connectWords = (options: ConnectOptions): string =>
  givenOptions(options)
    .map(([option, [value]]) => ` --${option} ${plainWord(value)}`)
    .join('')

/**
 * Runs `work` with the cluster that the options name. Without such an option, uses the local
 * cluster and starts it if necessary.
 */
export function withNamedCluster<T>(
  machine: Machine,
  options: ConnectOptions,
  work: (cluster: Cluster) => Promise<T>,
): Promise<T> {
  return withPlainErrors(async () => {
    const cluster = await openNamedCluster(machine, options)
    try {
      return await work(cluster)
    } finally {
      cluster.close()
    }
  })
}

export async function openNamedCluster(machine: Machine, named: ConnectOptions): Promise<Cluster> {
  const given = givenOptions(named)
  const options = new Options(new Map(given), [...ownOptions, ...commandConfigOption('file')])
  const isLocal = named.cluster === undefined && named.bootstrapServer === undefined
  const server: Server = isLocal ? { kind: 'local' } : await findServer(options, machine)
  return openAdmin(options, { tool: 'jackdaw', server, machine })
}

/**
 * Errors of the cluster or of a configuration file are reported without a stack trace, because they
 * are no bugs.
 */
export async function withPlainErrors<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    if (!(error instanceof KafkaError || isException(error))) throw error
    throw new ClusterError(error.message, { cause: error })
  }
}
