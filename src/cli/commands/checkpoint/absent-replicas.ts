import { ClusterError, statusOf } from '../../../cluster/brokers.ts'
import { askCluster } from '../../../inspect/health.ts'
import { offsetsTopic } from '../../../protocol/names.ts'
import { describeAbsentBrokers } from '../../local/absent-brokers.ts'
import { findHomeOption } from '../../local/local-command.ts'
import type { Context } from '../../run/context.ts'

/** A checkpoint needs every partition's leader, and would wait a minute for one that can't come. */
export async function refuseAbsentReplicas({ machine, host, home }: Context): Promise<void> {
  const absent = describeAbsentBrokers(machine, findHomeOption({ home, machine }).home)
  if (absent.size === 0) return
  const { topics = [] } = (await askCluster(statusOf(host, home))) ?? {}
  for (const { name, isInternal, partitions } of topics) {
    const stranded = partitions.find(({ replicas }) => replicas.every((id) => absent.has(id)))
    if (stranded === undefined || (isInternal && name !== offsetsTopic)) continue
    const cause = absent.get(stranded.replicas[0]!)
    throw new ClusterError(`${name}-${stranded.partition} can't be saved, because ${cause}`)
  }
}
