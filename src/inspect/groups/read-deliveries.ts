import { describeMissingName } from '../../base/missing-name.ts'
import { describeAnyGroups } from '../../client/admin/any-groups.ts'
import { listGroups } from '../../client/admin/list-groups.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Deliveries } from './deliveries.ts'
import { readShareProgress } from './positions.ts'

/** More than a broker keeps notes. */
const wholeListMax = 100_000

/** With everything that the brokers know. Throws if the group is not a share group. */
export async function readDeliveries(cluster: Cluster, group: string): Promise<Deliveries> {
  const described = (await describeAnyGroups(cluster, [group])).get(group)!
  const isMissing = described.ok
    ? described.value.state === 'Dead'
    : described.error.error === 'GROUP_ID_NOT_FOUND'
  if (isMissing) {
    const { groups } = await listGroups(cluster)
    const names = groups.map(({ groupId }) => groupId)
    throw new KafkaError('GROUP_ID_NOT_FOUND', describeMissingName('group', group, names))
  }
  const { type } = orThrow(described)
  if (type !== 'share') {
    const text = `${group} is a ${type} group; only share groups acknowledge individual records`
    throw new KafkaError('INVALID_REQUEST', text)
  }
  const progress = await readShareProgress(cluster, [group], { rangesMax: wholeListMax })
  return orThrow(progress.get(group)!).deliveries
}
