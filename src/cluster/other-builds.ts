/**
 * A broker loads rarely used code on first use, so it breaks once an upgrade or a rebuild has
 * replaced its files.
 */
import { type Build, readBuild } from '../broker/build.ts'
import { findExecutable } from '../host/processes.ts'
import { isSocketMissing } from '../host/socket-files.ts'
import { isConfirmed } from './broker-identity.ts'
import { type BrokerProcess, ClusterError, type ClusterHost, statusOf } from './brokers.ts'
import { foregroundSocketPath, type Home } from './home.ts'
import type { LocalCluster } from './local-cluster.ts'
import { bundle } from './start.ts'

const restartService = 'restart "jackdaw start --foreground", or the service that runs it'

/** One sentence for each reason why running brokers need a restart. */
export function describeOtherBuilds(host: ClusterHost, home: Home): string[] {
  const own = readBuild(host.disk)
  const byReason = new Map<string, number[]>()
  for (const broker of listRunning(host, home)) {
    const reason = findReason(host, broker, own)
    if (reason !== null) byReason.set(reason, [...(byReason.get(reason) ?? []), broker.id])
  }
  return [...byReason].map(
    ([reason, ids]) =>
      `${ids.length === 1 ? `broker ${ids[0]} is` : `brokers ${ids.join(', ')} are`} running ${reason}`,
  )
}

const listRunning = (host: ClusterHost, home: Home): BrokerProcess[] =>
  statusOf(host, home).flatMap(({ brokerProcess }) => brokerProcess ?? [])

function findReason(host: ClusterHost, broker: BrokerProcess, own: Build | null): string | null {
  const { build, hasNoStatusFile } = broker
  if (build === null || hasNoStatusFile) return null
  if (build !== undefined && readBuild(host.disk, build.directory)?.id !== build.id) {
    const what = own?.id === build.id ? 'an installation' : 'another build'
    return `from ${what} of Jackdaw whose files are gone, so some requests may fail`
  }
  if (own !== null && build?.id !== own.id) return 'another build of Jackdaw'
  return findMissingNode(host, broker) === null
    ? null
    : "on a Node.js that is gone, so the schema registry or a crashed broker can't be started"
}

function findMissingNode(host: ClusterHost, broker: BrokerProcess): string | null {
  const path = broker.executable ?? (isConfirmed(host, broker) ? findExecutable(broker.pid) : null)
  return path !== null && host.disk.stat(path) === null ? path : null
}

/** A foreground process starts brokers with its own files and Node.js, whoever asks for one. */
function findMissingForForeground(host: ClusterHost, broker: BrokerProcess): string | null {
  const program = broker.build && `${broker.build.directory}/broker.cjs`
  return program && host.disk.stat(program) === null ? program : findMissingNode(host, broker)
}

export function listRestartAdvice(host: ClusterHost, home: Home): string[] {
  const reasons = describeOtherBuilds(host, home)
  if (reasons.length === 0) return []
  const remedy = chooseRestart(host, home)
  return reasons.map((text) => `${text}; ${remedy}`)
}

function chooseRestart(host: ClusterHost, home: Home): string {
  const ownId = readBuild(host.disk)?.id
  const staysOutdated = (broker: BrokerProcess) =>
    broker.starter !== undefined &&
    (findMissingForForeground(host, broker) !== null ||
      (broker.build && readBuild(host.disk, broker.build.directory)?.id !== ownId))
  const needsService =
    !isSocketMissing(foregroundSocketPath(home)) && listRunning(host, home).some(staysOutdated)
  return needsService ? restartService : 'run "jackdaw restart"'
}

/**
 * Throws if a running broker is from a release without overrides files. It doesn't record the
 * settings that it has read, and creates the coordinators' topics for the size at its start.
 * `outcome` is a clause such as `no broker was added`.
 */
export function assertResizable({ host, home }: LocalCluster, outcome: string): void {
  const own = readBuild(host.disk)
  const older = listRunning(host, home).find(
    (broker) =>
      !broker.hasOverridesFile &&
      broker.containerRegistryPort === undefined &&
      findReason(host, broker, own) !== null,
  )
  if (older === undefined) return
  throw new ClusterError(
    `${outcome}, because broker ${older.id} is running an older release of Jackdaw\n` +
      `First ${chooseRestart(host, home)}.`,
  )
}

/** Throws if a file is missing without which the running brokers couldn't be started again. */
export function assertRestartable(
  host: ClusterHost,
  home: Home,
  { isForeground }: { isForeground: boolean },
): void {
  const running = listRunning(host, home)
  if (running.length === 0) return
  const [missing] = isForeground
    ? running.flatMap((broker) => findMissingForForeground(host, broker) ?? [])
    : [process.execPath, bundle(host, 'broker')].filter((path) => host.disk.stat(path) === null)
  if (missing === undefined) return
  throw new ClusterError(
    `the brokers couldn't start again without ${missing}, so nothing was stopped\n` +
      (isForeground ? `To use this installation, ${restartService}.` : 'Install Jackdaw again.'),
  )
}
