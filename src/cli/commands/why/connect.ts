import type { Cluster } from '../../../client/cluster.ts'
import type { ConnectOptions } from '../../../inspect/connect-options.ts'
import { withReadOnlyCluster } from '../../connect/cluster.ts'
import { withSpinner } from '../../output/spinner.ts'
import type { Machine } from '../../run/machine.ts'
import { withoutStart } from '../../run/without-start.ts'

/** Runs `work` with a read-only client, and shows a spinner until it ends or prints. */
export function withExaminedCluster<T>(
  machine: Machine,
  options: ConnectOptions,
  work: (cluster: Cluster, machine: Machine) => Promise<T>,
): Promise<T> {
  return withReadOnlyCluster(withoutStart(machine), options, (cluster) =>
    withSpinner(machine, 'checking the cluster', (quiet) => work(cluster, quiet)),
  )
}
