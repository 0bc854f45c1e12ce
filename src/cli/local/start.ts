import { listAbandoned } from '../../cluster/addition-notes.ts'
import { replacesListeners } from '../../cluster/addresses.ts'
import {
  type BrokerProcess,
  brokerIds,
  brokersMax,
  ClusterError,
  settledStatusOf,
  statusOf,
} from '../../cluster/brokers.ts'
import { collectTokenWarnings } from '../../cluster/client-listeners.ts'
import { missingVotersPath, securityPath } from '../../cluster/home.ts'
import { chooseBrokerCount } from '../../cluster/local.ts'
import { listRestartAdvice } from '../../cluster/other-builds.ts'
import { isPort, portMax, portNote } from '../../cluster/ports.ts'
import { findPlannedRegistry, runningRegistry } from '../../cluster/registry.ts'
import { findOverrides } from '../../cluster/settings/overrides.ts'
import { refuseOtherSize, type Start, startLocked, withStartLock } from '../../cluster/start.ts'
import { readPlan } from '../../cluster/unfinished-home.ts'
import { warnAboutData } from '../output/data-warning.ts'
import { shows } from '../output/display.ts'
import { announce } from '../output/messages.ts'
import type { Context } from '../run/context.ts'
import { commandName } from '../run/machine.ts'
import { brokersNamed } from './ids.ts'
import { describeStart, introduction } from './introduction.ts'
import { formatLocalCommand } from './local-command.ts'
import { offerMoreBrokers, sizeNewCluster } from './needed-brokers.ts'

export interface StartOptions {
  readonly override?: readonly string[]
  /** The number of brokers of a new cluster. */
  readonly brokers?: string
  /** Restart brokers that crash: all, or those with these IDs. */
  readonly restart?: boolean | readonly number[]
  /** The port of the first broker, which is saved. */
  readonly port?: string
  /** A file with topics to create. */
  readonly apply?: string
  /** Add a listener with TLS and a login. */
  readonly secure?: boolean
  /** Have a schema registry, or none, from now on. */
  readonly registry?: boolean
  /** Go on without the voters that don't run. */
  readonly forceQuorum?: boolean
  /** This process runs the cluster in the foreground. */
  readonly foreground?: boolean
}

/**
 * Starts all brokers, or those that are named, and prints their addresses. Brokers that are running
 * are left alone.
 */
export async function start(
  context: Context,
  options: StartOptions,
  named: readonly string[] = [],
): Promise<void> {
  const { brokers, port, apply } = options
  const { machine, host, home } = context
  const topics =
    apply === undefined
      ? null
      : (await import('../../operations/apply/apply.ts')).applyLater({ host }, apply, (...lines) =>
          warnAboutData(machine, commandName('jackdaw', machine), ...lines),
        )
  const needed = topics?.brokersNeeded
  // Locking creates the directory, which a mistyped command must not leave behind.
  if (host.disk.stat(home.root) === null) {
    const all = newBrokerIds(brokers ?? `${chooseBrokerCount(needed)}`)
    brokersNamed(all, named)
    if (port !== undefined) portOf(port, all.length)
  }
  // In a sandbox, this explains a running cluster better than a lock that is denied.
  await settledStatusOf(host, home)
  const onUnprotected = (message: string) => machine.stderr.write(`jackdaw: ${message}\n`)
  const { brokerProcesses, isNewCluster } = await withStartLock(host, home, () =>
    startAndAnnounce(context, { ...options, needed, onUnprotected }, named),
  )
  if (!isNewCluster) await settleCluster(context)
  if (topics !== null && brokers === undefined)
    await offerMoreBrokers(context, topics.brokersNeeded)
  for (const line of (await topics?.apply(home, brokerProcesses)) ?? [])
    machine.stdout.write(`${line}\n`)
  if (!isNewCluster) {
    await (await import('./recovery-notes.ts')).warnAfterRestart(context, brokerProcesses)
  }
}

/** What follows the start of an existing cluster, once its home is no longer locked. */
export async function settleCluster(context: Context): Promise<void> {
  const { host, home } = context
  if (listAbandoned(context).length > 0) await (await import('./resize.ts')).finishGrowing(context)
  if (brokerIds(host, home).length > 1)
    await (await import('./drifted-settings.ts')).warnOfDrifts(context)
}

/** The caller has locked the home. `needed`: how many brokers a new cluster's topics need. */
export async function startAndAnnounce(
  context: Context,
  options: StartOptions &
    Pick<Start, 'inherited' | 'onLaunched' | 'onUnprotected'> & {
      readonly needed?: number | undefined
    },
  named: readonly string[],
): Promise<{ brokerProcesses: BrokerProcess[]; isNewCluster: boolean }> {
  const {
    override = [],
    brokers,
    restart = false,
    port,
    secure = false,
    registry,
    inherited,
  } = options
  const { machine, host, home } = context
  const { ids: known } = await readPlan(host, home)
  const all =
    known.length === 0
      ? newBrokerIds(brokers ?? `${sizeNewCluster(machine, options.needed)}`)
      : known
  if (brokers !== undefined && all.length !== Number(brokers))
    throw refuseOtherSize(home, brokers, all.length)
  const ids = brokersNamed(all, named)
  const ports = port === undefined ? undefined : [portOf(port, all.length)]
  const warn = (message: string) => machine.stderr.write(`jackdaw: ${message}\n`)
  const mayIgnoreOverrides =
    override.length > 0 &&
    (await import('../../cluster/running-overrides.ts')).checkOverrides(
      context,
      override,
      { all, ids },
      (words) => formatLocalCommand(context, words),
    )
  const before = new Set<number>()
  for (const { id, state } of statusOf(host, home)) {
    if (state === 'running' || state === 'paused') before.add(id)
    if (state !== 'paused' || !ids.includes(id)) continue
    await (await import('../../cluster/pause.ts')).pauseOrResume(host, home, id, 'SIGCONT')
    warn(`resumed broker ${id}, which was paused`)
  }
  const brokerProcesses = await startLocked(host, home, {
    ...{ all, ids, inherited, restart, secure, registry, ports },
    overrides: override,
    forcesQuorum: options.forceQuorum,
    isForeground: options.foreground,
    replacesService: true,
    onLaunched: options.onLaunched,
    onUnprotected: options.onUnprotected,
    onChanged: warn,
    onWarning: warn,
  })
  const isNew = known.length === 0 && port === undefined
  const note = isNew && shows('remarks', machine) ? portNote(host, home) : null
  if (note !== null) warn(note)
  const schemas = runningRegistry(host, home)
  const lines = brokerProcesses.map((broker) => {
    const line = introduction(broker, before.has(broker.id))
    return `${line}${broker.pid === schemas?.pid ? `; schemas on ${schemas.url}` : ''}\n`
  })
  announce(context, describeStart(brokerProcesses, before), lines.join(''))
  if (brokerProcesses.some(({ pid }) => pid === schemas?.pid))
    announce(context, `The schema registry is on ${schemas!.url}.`)
  if (before.size > 0) for (const advice of listRestartAdvice(host, home)) warn(advice)
  for (const warning of collectTokenWarnings(brokerProcesses)) warn(warning)
  const planned = schemas === null ? (findPlannedRegistry(host, home)?.url ?? null) : null
  if (planned !== null) {
    warn(
      `the schema registry cannot start: port ${planned} is in use. To pick another port, ` +
        'run "jackdaw stop", then "jackdaw start --registry"',
    )
  }
  if (mayIgnoreOverrides) {
    warn('--override only takes effect when a broker starts; run "jackdaw stop" first')
  }
  const secured = replacesListeners(findOverrides(host, home, ids[0]!))
    ? []
    : await loadSecuredAddresses({ host, home })
  if (secured.length > 0) {
    const [where, next] = [
      `TLS and SASL on ${secured.join(',')}`,
      '"jackdaw user add NAME" to create a user',
    ]
    announce(context, `Clients can use ${where}. Run ${next}.`, `with ${where}; run ${next}\n`)
  }
  if (host.disk.stat(missingVotersPath(home)) !== null) {
    const { completeVoters } = await import('../../operations/brokers.ts')
    await completeVoters(context, {
      warn,
      onVotersChanged: (voters) => warn(`the metadata quorum now has ${voters.length} voters`),
    })
  }
  return { brokerProcesses, isNewCluster: known.length === 0 }
}

/** Loads the code for certificates only if the home has secured listeners. Most homes have none. */
async function loadSecuredAddresses({ host, home }: Pick<Context, 'host' | 'home'>) {
  if (host.disk.stat(securityPath(home, '')) === null) return []
  return (await import('../../cluster/secure.ts')).securedAddresses(host, home)
}

export function newBrokerIds(brokers = '1'): number[] {
  const count = Number(brokers)
  if (!Number.isInteger(count) || count < 1 || count > brokersMax) {
    throw new ClusterError(`--brokers must be an integer from 1 to ${brokersMax}, not "${brokers}"`)
  }
  return Array.from({ length: count }, (_, index) => index + 1)
}

function portOf(text: string, brokers: number): number {
  const port = Number(text)
  if (isPort(port) && isPort(port + brokers - 1)) return port
  const hint = text.includes(',') ? '; a list of ports requires --attached' : ''
  throw new ClusterError(`--port must be a number from 1 to ${portMax}, not "${text}"${hint}`)
}
