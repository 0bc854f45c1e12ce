import { join } from 'node:path'
import { orNull } from '../../../base/or-null.ts'
import { answeringBrokers, type BrokerProcess } from '../../../cluster/brokers.ts'
import { postponeSignals } from '../../../host/postponed-signals.ts'
import { makeTemporaryFolder } from '../../../host/private-folder.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import {
  type PortOptions,
  type PrivateCluster,
  parsePorts,
  startAttachedCluster,
} from '../../local/attached-cluster.ts'
import {
  listClusterVariables,
  parseVariable,
  type Variable,
} from '../../local/cluster-variables.ts'
import { newBrokerIds } from '../../local/start.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf } from '../../run/machine.ts'
import { runProgram } from '../../run/run-program.ts'

export interface RunOptions extends PortOptions {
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

/** The exit code of `env`, `nohup` and `timeout` for their own errors. */
const noClusterCode = 125

/** Runs a command with a private cluster, and sets the address in the environment. */
export async function run(
  { machine, host, home }: Context,
  command: readonly string[],
  {
    brokers,
    override = [],
    env: wanted = [],
    apply,
    secure,
    registry,
    port,
    registryPort,
  }: RunOptions,
): Promise<number> {
  const { stderr } = machine
  let more: readonly Variable[]
  let started: PrivateCluster
  try {
    more = wanted.map(parseVariable)
    const count = brokers === undefined ? undefined : newBrokerIds(brokers).length
    const options = { brokers: count, overrides: override, topicFile: apply, secure, registry }
    started = await postponeSignals((interrupted) =>
      startAttachedCluster(
        { host, machine },
        { ...options, ...parsePorts({ port, registryPort }), interrupted },
      ),
    )
  } catch (error) {
    // Whatever the reason, exit code 1 would look like a failed test.
    stderr.write(`jackdaw run: ${describeError(error)}\n`)
    return noClusterCode
  }
  const { cluster } = started
  const { root } = cluster.home
  try {
    const env = { ...machine.env, ...(await listClusterVariables(host, started, more)) }
    const since = host.clock.now()
    const { code, obstacle } = await runProgram(host.processes, command, { env })
    if (obstacle !== null) stderr.write(`jackdaw run: ${obstacle}\n`)
    // Whoever presses Ctrl-C does not look for a failure.
    if (obstacle !== null || code === exitCodeOf.SIGINT) return code
    const hasFailed = code !== 0
    const local = findLocalBrokers({ host, home })
    if (hasFailed || local.length > 0) {
      const { describeClients } = await import('./clients.ts')
      const lines = await describeClients(host.clock, {
        temporary: cluster.brokers,
        local,
        since,
        hasFailed,
      })
      for (const line of lines) stderr.write(`${line}\n`)
    }
    if (hasFailed) stderr.write(`jackdaw: the brokers' logs are in ${keepLogs(host, root)}\n`)
    return code
  } finally {
    await cluster.end()
  }
}

function findLocalBrokers({ host, home }: Pick<Context, 'host' | 'home'>): BrokerProcess[] {
  // The command's result doesn't depend on a home that can't be read.
  return orNull(() => answeringBrokers(host, home)) ?? []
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
