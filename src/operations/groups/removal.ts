/** Deletes a group. A group has no ID besides its name, so its offsets show whether it's the same. */

import { deleteGroups } from '../../client/admin/group-offsets.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import { parsePartitionKey } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { readVisibleOffsets } from './positions.ts'

export interface GroupPreview {
  readonly group: string
  /** The topics in which it has offsets. */
  readonly topics: readonly string[]
  /** By the key of their partition. A script has seen none. */
  readonly offsets: readonly { readonly key: string; readonly offset: bigint }[] | undefined
}

export async function previewGroup(cluster: Cluster, group: string): Promise<GroupPreview> {
  const committed = await readVisibleOffsets(cluster, group)
  const offsets = [...committed].map(([key, offset]) => ({ key, offset }))
  const topics = new Set(offsets.map(({ key }) => parsePartitionKey(key).topic))
  return { group, topics: [...topics].sort(), offsets }
}

/** Throws if the group has members, or an offset that the preview didn't have. */
export async function removeGroup(
  cluster: Cluster,
  { group, offsets }: GroupPreview,
): Promise<void> {
  if (offsets !== undefined) {
    const shown = new Map(offsets.map(({ key, offset }) => [key, offset]))
    const committed = await readVisibleOffsets(cluster, group)
    if ([...committed].some(([key, offset]) => shown.get(key) !== offset)) {
      const text = `group ${group} has committed other offsets meanwhile, so it wasn't deleted`
      throw new KafkaError('INVALID_REQUEST', text)
    }
  }
  orThrow((await deleteGroups(cluster, [group])).get(group)!)
}
