import type { Cluster } from '../../client/cluster.ts'

export type Side = {
  readonly cluster: Cluster
  /** For messages. */
  readonly name: string
  readonly isLocal: boolean
  readonly clusterId: string
  readonly brokerCount: number
  /** The option that leads a tool to this cluster, with a blank before it. */
  readonly option: string
}

export type Sides = { readonly source: Side; readonly target: Side }
