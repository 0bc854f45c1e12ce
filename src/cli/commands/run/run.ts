import { constants } from 'node:os'
import { join } from 'node:path'
import { ClusterError } from '../../../cluster/brokers.ts'
import { makeTemporaryFolder } from '../../../host/private-folder.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { type PrivateCluster, startAttachedCluster } from '../../local/attached-cluster.ts'
import { librdkafkaQueue } from '../../local/librdkafka-queue.ts'
import { newBrokerIds } from '../../local/start.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf, type Machine } from '../../run/machine.ts'

export interface RunOptions {
  readonly brokers?: string
  readonly override?: readonly string[]
  readonly env?: readonly string[]
  /** A file with topics that are created before the command starts. */
  readonly apply?: string
  /**
   * Whether the command gets the address of listeners with TLS and a login. Further variables then
   * have the login.
   */
  readonly secure?: boolean
  /** False: no schema registry. */
  readonly registry?: boolean
}

/**
 * The exit codes of `env`, `nohup` and `timeout` for their own errors. Otherwise the exit code is
 * that of the command.
 */
const exitCodes = { noCluster: 125, notExecutable: 126, notFound: 127, signal: 128 }

/** Runs a command with a private cluster, and sets the address in the environment. */
export async function run(
  { machine, host }: Context,
  command: readonly string[],
  { brokers, override = [], env: wanted = [], apply, secure, registry }: RunOptions,
): Promise<number> {
  const { stderr } = machine
  let more: readonly Variable[]
  let started: PrivateCluster
  try {
    more = wanted.map(parseVariable)
    const count = newBrokerIds(brokers).length
    const options = {
      ...{ brokers: count, overrides: override, topicFile: apply, secure, registry },
    }
    started = await startAttachedCluster({ host }, options)
  } catch (error) {
    // Whatever the reason, exit code 1 would look like a failed test.
    stderr.write(`jackdaw run: ${describeError(error)}\n`)
    return exitCodes.noCluster
  }
  const { cluster, login } = started
  const { root } = cluster.home
  try {
    const { address, kcat, variables } =
      login === null
        ? openClient(cluster.bootstrapServers)
        : await readLogin({ host, home: cluster.home }, login.username)
    const kcatFile = join(root, 'kcat.conf')
    host.disk.writeFile(kcatFile, Buffer.from(kcat))
    const own = { KCAT_CONFIG: kcatFile, JACKDAW_HOME: root }
    const env = {
      ...{ ...machine.env, ...registryVariables(cluster.registryUrl) },
      ...{ ...variables, ...addressVariables(address, more), ...own },
    }
    const { code, hasRun } = await runCommand(command, env, { host, machine })
    // Whoever presses Ctrl-C does not look for a failure.
    if (hasRun && code !== 0 && code !== exitCodeOf.SIGINT) {
      stderr.write(`jackdaw: the brokers' logs are in ${keepLogs(host, root)}\n`)
    }
    return code
  } finally {
    await cluster.end()
  }
}

async function runCommand(
  [file, ...args]: readonly string[],
  env: Machine['env'],
  { host, machine }: Pick<Context, 'host' | 'machine'>,
): Promise<{ code: number; hasRun: boolean }> {
  try {
    const child = await host.processes.startForeground({ file: file!, args, env })
    const { code, signal } = await child.ended
    const outcome = code ?? exitCodes.signal + constants.signals[signal as NodeJS.Signals]
    return { code: outcome, hasRun: true }
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT'
    const why = isMissing ? 'command not found' : (error as Error).message
    machine.stderr.write(`jackdaw run: ${file}: ${why}\n`)
    return { code: isMissing ? exitCodes.notFound : exitCodes.notExecutable, hasRun: false }
  }
}

/**
 * Environment variables in which frameworks and tools expect the address of Kafka. They have no
 * other meaning.
 */
const addressNames = [
  'KAFKA_BOOTSTRAP_SERVERS',
  'KAFKA_BROKERS',
  'RPK_BROKERS',
  'SPRING_KAFKA_BOOTSTRAP_SERVERS',
]

const registryNames = ['SCHEMA_REGISTRY_URL', 'SPRING_KAFKA_PROPERTIES_SCHEMA_REGISTRY_URL']

const registryVariables = (url: string | null): Machine['env'] =>
  url === null ? {} : Object.fromEntries(registryNames.map((name) => [name, url]))

interface ClientSettings {
  readonly address: string
  /** The content of kcat's configuration file. */
  readonly kcat: string
  readonly variables: { readonly [name: string]: string }
}

const openClient = (address: string): ClientSettings => ({
  address,
  kcat: `bootstrap.servers=${address}\n${librdkafkaQueue}\n`,
  variables: {},
})

/** The settings with a login. The variables are for the same programs that read the address. */
async function readLogin(
  at: Pick<Context, 'host' | 'home'>,
  user: string,
): Promise<ClientSettings> {
  const { clientConfigs, javaSettings, loginOf, variablesOf } = await import(
    '../../local/client-settings.ts'
  )
  const login = loginOf(at, user)
  const ofSpring = javaSettings(login).map(([name, value]) => [
    `SPRING_KAFKA_PROPERTIES_${name.toUpperCase().replaceAll('.', '_')}`,
    value,
  ])
  return {
    address: login.addresses.join(','),
    kcat: clientConfigs.librdkafka!(login),
    variables: {
      ...variablesOf(login),
      ...Object.fromEntries(ofSpring),
      RPK_TLS_CA: login.authority,
      RPK_SASL_MECHANISM: login.mechanism,
      RPK_USER: login.user,
      RPK_PASS: login.password,
    },
  }
}

interface Variable {
  readonly name: string
  readonly text: string
}

function addressVariables(address: string, more: readonly Variable[]): { [name: string]: string } {
  const own = addressNames.map((name) => ({ name, text: '{address}' }))
  return Object.fromEntries(
    [...own, ...more].map(({ name, text }) => [name, text.replaceAll('{address}', address)]),
  )
}

function parseVariable(given: string): Variable {
  const [, name, text = '{address}'] = /^([^=]+)(?:=(.*))?$/s.exec(given) ?? []
  if (name !== undefined) return { name, text }
  throw new ClusterError(`--env must be NAME or NAME=VALUE, not "${given}"`)
}

/** Moves the logs out of the cluster's folder, which is deleted. */
function keepLogs({ disk }: Context['host'], root: string): string {
  const kept = join(makeTemporaryFolder('jackdaw-logs-'), 'logs')
  disk.makeDirectory(kept)
  // File by file, because Windows can't rename a directory whose files the brokers have open.
  const logs = join(root, 'logs')
  for (const name of disk.names(logs)) disk.rename(join(logs, name), join(kept, name))
  return kept
}
