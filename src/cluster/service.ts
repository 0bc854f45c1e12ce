/**
 * A home that `jackdaw start --foreground` has run without a terminal belongs to a service. If
 * another command started its brokers, the service would fail with "already running" from then on.
 */
import { areAllStopped, ClusterError, type ClusterHost } from './brokers.ts'
import { type Home, servicePath } from './home.ts'

export const isServiceHome = (host: ClusterHost, home: Home): boolean =>
  host.disk.stat(servicePath(home)) !== null

export function rememberService(host: ClusterHost, home: Home): void {
  host.disk.replaceFile(servicePath(home), Buffer.alloc(0))
}

export const forgetService = (host: ClusterHost, home: Home): void =>
  host.disk.remove(servicePath(home))

/** For a command that would otherwise advise a start, which locks the service out. */
export function assertServiceRuns(host: ClusterHost, home: Home): void {
  if (isServiceHome(host, home) && areAllStopped(host, home)) throw rejectStoppedService(home)
}

/** `homeOption` is what a command needs to reach this cluster, unless the caller adds that itself. */
export const rejectStoppedService = (home: Home, homeOption = ''): ClusterError =>
  new ClusterError(
    `no broker is running in ${home.root}, which belongs to a service; start the service, or run "jackdaw start${homeOption}" to use the cluster without it`,
  )
