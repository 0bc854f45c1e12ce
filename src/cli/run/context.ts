import { findHome } from '../../cluster/home.ts'
import type { LocalCluster } from '../../cluster/local-cluster.ts'
import { clusterHost } from '../../cluster/system-host.ts'
import { rejectEmptyHome } from '../options/empty-values.ts'
import type { Machine } from './machine.ts'

/** The machine and the local cluster that a command works with. */
export interface Context extends LocalCluster {
  readonly machine: Machine
}

export function context(machine: Machine, { home }: { home?: string | undefined }): Context {
  if (home === '') throw rejectEmptyHome()
  return { machine, host: clusterHost, home: findHome(home, machine.env) }
}
