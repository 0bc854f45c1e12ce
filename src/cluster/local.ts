/** Finds the local cluster for a tool without `--bootstrap-server`, and starts it if none runs. */
import { plainWord } from '../base/shell-word.ts'
import { pollUntil } from '../host/clock.ts'
import type { Address } from '../host/net.ts'
import {
  type BrokerProcess,
  type BrokerStatus,
  brokerIds,
  ClusterError,
  type ClusterHost,
  settledStatusOf,
  statusOf,
} from './brokers.ts'
import { assertNotGone } from './graduation.ts'
import { type Environment, findHome, type Home } from './home.ts'
import { listConnected } from './majority.ts'
import { portNote } from './ports.ts'
import { isServiceHome, rejectStoppedService } from './service.ts'
import { startBrokers, startTimeoutMs, withHome } from './start.ts'

/**
 * Limits what a command may start. A report on an `existing` cluster creates none, and a check of
 * a `running` one starts none, because that would hide the outage.
 */
export type Requirement = 'existing' | 'running'

export interface LocalOptions {
  readonly host: ClusterHost
  readonly env: Environment
  readonly home?: string | undefined
  readonly autoStart: boolean
  readonly requires?: Requirement | undefined
  /** How many brokers the command needs. Only a new cluster gets them. */
  readonly brokers?: number | undefined
  /** Called before a start, which takes a moment. */
  readonly onStarting: (message: string) => void
  /** Called after an existing cluster was started. */
  readonly onRestarted?: (brokers: readonly BrokerProcess[], home: Home) => Promise<void>
  /** Whether to say why a new cluster has another port than the usual one. */
  readonly explainsPorts?: boolean
  /** What the user can do if no broker runs and none may be started. */
  readonly advice?: string
}

/** A larger replication factor is more likely a mistake than a wish for that many processes. */
export const impliedBrokersMax = 5

/** The size of a new cluster for a command that needs this many brokers. */
export const chooseBrokerCount = (needed = 1): number =>
  needed >= 1 && needed <= impliedBrokersMax ? needed : 1

/** The unix sockets of the running brokers, except for those that have lost the controller. */
export async function findOrStartLocal(options: LocalOptions): Promise<Address[]> {
  const home = findHome(options.home, options.env)
  return findOrStart(home, options).catch(async (error) => {
    throw (await import('./ownership.ts')).explainOwnership(error, home)
  })
}

async function findOrStart(home: Home, options: LocalOptions): Promise<Address[]> {
  const { host, autoStart, requires, onStarting, advice, explainsPorts = false } = options
  const count = chooseBrokerCount(options.brokers)
  let current = await settledStatusOf(host, home)
  const runningCount = current.filter(({ state }) => state === 'running').length
  // Another command may still be starting the other brokers, and holds the lock meanwhile.
  if (runningCount > 0 && runningCount < count) {
    current = await withHome(host, home, () => statusOf(host, home))
  } else if (runningCount === 0 && (requires === 'running' || isServiceHome(host, home)))
    current = await awaitStart(host, home)
  const connected = listConnected(current)
  if (connected.length > 0)
    return connected.map(({ brokerProcess }) => ({ path: brokerProcess!.socket }))
  assertNotGone(host, home)
  const brokers = statusOf(host, home)
  const paused = brokers.filter(({ state }) => state === 'paused').map(({ id }) => id)
  if (paused.length > 0) throw allPaused(paused, home, options)
  const starting = brokers.some(({ state }) => state === 'starting')
  const known = brokerIds(host, home)
  if (isServiceHome(host, home)) throw rejectStoppedService(home, formatHomeOption(home, options))
  // Advice to start one would lead to an empty cluster, which may take the real one's port.
  if (requires !== undefined && known.length === 0 && !starting) {
    const other = 'it has no cluster, so specify one with --home or --bootstrap-server'
    throw new ClusterError(`no broker is running in ${home.root}; ${other}`)
  }
  if (requires === 'running' || (!autoStart && !starting)) {
    const start = `"jackdaw start${formatHomeOption(home, options)}"`
    const usual = `start one with ${start}, or specify a cluster with --bootstrap-server`
    throw new ClusterError(`no broker is running in ${home.root}; ${advice ?? usual}`)
  }
  const all = known.length === 0 ? Array.from({ length: count }, (_, index) => index + 1) : known
  const brokerProcesses = await startBrokers(host, home, {
    all,
    prefersExisting: true,
    onStarting: (addresses, registryUrl) => {
      const schemas = registryUrl === null ? '' : ` and a schema registry on ${registryUrl}`
      const what = addresses.length === 1 ? 'a local broker' : `${addresses.length} local brokers`
      onStarting(`starting ${what} on ${addresses.join(', ')}${schemas} in ${home.root}`)
      const note = explainsPorts && known.length === 0 ? portNote(host, home) : null
      if (note !== null) onStarting(note)
    },
    onChanged: onStarting,
    onWarning: onStarting,
  })
  if (known.length > 0) await options.onRestarted?.(brokerProcesses, home)
  return brokerProcesses.map(({ socket }) => ({ path: socket }))
}

/** Waits for a start by another command, which holds the lock, or by a broker's supervisor. */
async function awaitStart(host: ClusterHost, home: Home): Promise<BrokerStatus[]> {
  if (host.disk.stat(home.run) !== null) await withHome(host, home, () => {})
  const hasEnded = () => statusOf(host, home).every(({ state }) => state !== 'starting')
  await pollUntil(host.clock, hasEnded, { timeoutMs: startTimeoutMs, intervalMs: 50 })
  return statusOf(host, home)
}

/** What a suggested command needs to reach this cluster instead of the default one. */
const formatHomeOption = ({ root }: Home, { env }: LocalOptions): string =>
  root === findHome(undefined, env).root ? '' : ` --home ${plainWord(root)}`

function allPaused(ids: readonly number[], home: Home, options: LocalOptions): ClusterError {
  const list = ids.join(' ')
  const which = ids.length === 1 ? `broker ${list} is paused` : `brokers ${list} are paused`
  return new ClusterError(`${which}: jackdaw resume ${list}${formatHomeOption(home, options)}`)
}
