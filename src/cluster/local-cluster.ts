import type { ClusterHost } from './brokers.ts'
import type { Home } from './home.ts'

/** A local cluster's directory, and access to the machine that it runs on. */
export interface LocalCluster {
  readonly host: ClusterHost
  readonly home: Home
}
