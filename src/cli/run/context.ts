import { ClusterError } from '../../cluster/brokers.ts'
import { findHome } from '../../cluster/home.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import type { Machine } from './machine.ts'

/** The machine and the local cluster that a command works with. */
export interface Context extends LocalCluster {
  readonly machine: Machine
}

export function context(machine: Machine, { home }: { home?: string | undefined }): Context {
  // An unset variable in a script gives an empty path, which must not mean the current folder.
  if (home === '') throw new ClusterError('--home requires a directory')
  return { machine, host: clusterHost, home: findHome(home, machine.env) }
}
