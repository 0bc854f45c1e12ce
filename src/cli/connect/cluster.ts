import { type ClusterDescription, describeCluster } from '../../client/admin/cluster.ts'
import type { Cluster } from '../../client/cluster.ts'
import { done, failed, type Result } from '../../client/result.ts'
import { within } from '../../client/within.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import { isException } from '../../compat/exceptions.ts'
import type { ConnectOptions } from '../../inspect/connect-options.ts'
import { isLocalCluster } from '../../inspect/connect-options.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { reasonOf } from '../../wire/reasons.ts'
import { commandConfigOption, ownOptions } from '../options/common.ts'
import { Options } from '../options/options.ts'
import type { Machine } from '../run/machine.ts'
import { silent } from '../run/machine.ts'
import { openAdmin } from './admin.ts'
import { ensureLocalIsMeant, findServer, type Server, toServer } from './server.ts'
import { ensureLogin, type NamedCluster } from './settings/named-clusters.ts'

type ClusterChoice = ConnectOptions & {
  /** How many brokers the command needs, in case it creates the local cluster. */
  readonly brokers?: number
  readonly isReadOnly?: boolean
}

function givenOptions({ home, cluster, bootstrapServer, commandConfig }: ConnectOptions) {
  return Object.entries({
    home,
    cluster,
    'bootstrap-server': bootstrapServer,
    'command-config': commandConfig,
  }).flatMap(([option, value]) => (value === undefined ? [] : [[option, [value]] as const]))
}

/**
 * Runs `work` with the cluster that the options name. Without such an option, uses the local
 * cluster and starts it if necessary.
 */
export function withNamedCluster<T>(
  machine: Machine,
  options: ClusterChoice,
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

/** Like `withNamedCluster`, with a client that can't change anything. */
export function withReadOnlyCluster<T>(
  machine: Machine,
  options: ConnectOptions,
  work: (cluster: Cluster) => Promise<T>,
): Promise<T> {
  return withNamedCluster(machine, { ...options, isReadOnly: true }, work)
}

export async function openNamedCluster(machine: Machine, named: ClusterChoice): Promise<Cluster> {
  const given = new Map<string, readonly string[]>(givenOptions(named))
  if (named.allowWrites) given.set('allow-writes', [])
  const options = new Options(given, [...ownOptions, ...commandConfigOption('file')])
  const isLocal = isLocalCluster(named)
  if (isLocal) await ensureLocalIsMeant(options, machine)
  const found: Server = isLocal ? { kind: 'local' } : await findServer(options, machine)
  const server = { ...found, brokers: named.brokers }
  const { isReadOnly = false } = named
  return openAdmin(options, { tool: 'jackdaw', server, machine, isReadOnly })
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

const noOptions = new Options(new Map(), [])

/** Opens a client for a cluster profile. */
export function connect(profile: NamedCluster, machine: Machine): Promise<Cluster> {
  const server = toServer(profile)
  return openAdmin(noOptions, { tool: 'jackdaw', server, machine })
}

/** Describes the cluster, without retries. The error's message says why it didn't respond. */
export async function tryCluster(
  cluster: NamedCluster,
  { machine, limitMs }: { machine: Machine; limitMs: number },
): Promise<Result<ClusterDescription>> {
  const late = `no response within ${limitMs / 1000} seconds`
  try {
    // The limit includes the DNS lookup.
    const asked = await within(machine.clock, limitMs, ask(cluster, machine, limitMs))
    return asked.ended ? done(asked.value) : failed(new KafkaError('NETWORK_EXCEPTION', late))
  } catch (error) {
    const reason = reasonOf(error) ?? innermost(error)
    const text = /timed out/i.test(reason) ? late : reason
    return failed(new KafkaError('NETWORK_EXCEPTION', text, { cause: error }))
  }
}

async function ask(
  profile: NamedCluster,
  machine: Machine,
  timeoutMs: number,
): Promise<ClusterDescription> {
  ensureLogin(profile.settings, profile.name)
  // A stalled broker uses up an attempt, so each further address gets one.
  const once = new Map([
    ...profile.settings,
    ['retries', String(profile.addresses.split(',').length - 1)],
  ])
  const client = await connect({ ...profile, settings: once }, silent(machine))
  try {
    return await describeCluster(client, { timeoutMs })
  } finally {
    client.close()
  }
}

/** The innermost cause. The outer errors only say that a call has failed. */
function innermost(error: unknown): string {
  if (error instanceof Error && error.cause instanceof Error) return innermost(error.cause)
  return describeError(error)
}
