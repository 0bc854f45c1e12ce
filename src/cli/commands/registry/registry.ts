/** `jackdaw schemas serve`: runs a Confluent-compatible schema registry for a cluster. */

import { within } from '../../../client/within.ts'
import { registryIdsPath } from '../../../cluster/home.ts'
import { runningRegistry } from '../../../cluster/registry.ts'
import { securedIdentity } from '../../../cluster/secure.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { Callers } from '../../../registry/server/callers.ts'
import { IdMemory } from '../../../registry/server/id-memory.ts'
import { serveHandedRegistry, serveRegistry } from '../../../registry/server/serve.ts'
import { withNamedCluster } from '../../connect/cluster.ts'
import { parseListenPort } from '../../options/port.ts'
import type { Context } from '../../run/context.ts'
import { exitCodeOf, type Machine, type Signal } from '../../run/machine.ts'
import { unlessStuck } from '../../run/unless-stuck.ts'
import { createClusterAccess } from './cluster-access.ts'

export interface RegistryOptions extends ConnectOptions {
  readonly port?: string
  readonly host?: string
  readonly readOnly?: boolean
}

/** First that of Confluent's registry, which clients expect. */
const usualPorts = Array.from({ length: 10 }, (_, index) => 8081 + index)

/** To leave its group, the registry needs a broker, and the last one may be gone. */
const leaveTimeoutMs = 500

/** Runs until Ctrl-C, or prints the address of the registry that a local cluster already has. */
export async function registry(
  { machine, host, home }: Context,
  { port, host: address, readOnly = false, ...options }: RegistryOptions,
): Promise<number> {
  const ports = port === undefined ? usualPorts : [parseListenPort(port)]
  const isOfHome = options.cluster === undefined && options.bootstrapServer === undefined
  const mayExist = isOfHome && port === undefined && address === undefined && !readOnly
  const ended = new Promise<Signal>((resolve) => machine.onSignal(resolve))
  const stop = new AbortController()
  void ended.then(() => stop.abort())
  return withNamedCluster(machine, options, async (cluster) => {
    cluster.outages.persist()
    const existing = mayExist ? runningRegistry(host, home) : null
    if (existing !== null) {
      machine.stderr.write(
        'the cluster already has a schema registry; use --port 0 to start another one\n',
      )
      machine.stdout.write(`${existing.url}\n`)
      return 0
    }
    const limits = { stop: stop.signal, clock: machine.clock, isStuck: () => cluster.isConnecting }
    const starting = serveRegistry(cluster, {
      address: address ?? '127.0.0.1',
      ports,
      readOnly: readOnly || cluster.settings.isReadOnly,
      warn: (text) => warn(machine, text),
    })
    const served = await unlessStuck(starting, limits)
    if (!served.ended) return exitCodeOf[await ended]
    machine.stdout.write(`${served.value.url}\n`)
    const signal = await ended
    await unlessStuck(served.value.end(), limits)
    return exitCodeOf[signal]
  })
}

/** The registry of a local cluster. The broker that holds its port starts and ends it. */
export async function serveSchemas({ machine, host, home }: Context): Promise<number> {
  const running = runningRegistry(host, home)!
  const { host: address, port } = running
  const memory = new IdMemory(host.disk, registryIdsPath(home))
  // It must not start brokers that have been stopped.
  const env = { ...machine.env, JACKDAW_NO_START: '1' }
  return withNamedCluster({ ...machine, env }, { home: home.root }, async (cluster) => {
    const callers = await Callers.of(cluster, createClusterAccess({ machine, host, home }, running))
    const identity = securedIdentity(host, home)
    const served = await serveHandedRegistry(
      cluster,
      { address, port, memory, callers, identity },
      (text) => warn(machine, text),
    )
    await served.ended
    await within(machine.clock, leaveTimeoutMs, served.end())
    return 0
  })
}

const warn = ({ stderr }: Machine, text: string) => stderr.write(`jackdaw schemas serve: ${text}\n`)
