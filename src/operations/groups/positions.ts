/** Reads where a group of any type stands, for the changes that depend on it. */

import { describeAnyGroups, hasDeniedTopic } from '../../client/admin/any-groups.ts'
import type { GroupDescription } from '../../client/admin/describe-groups.ts'
import { groupOffsets } from '../../client/admin/group-offsets.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow, type Result } from '../../client/result.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { readShareStates, type UnfinishedRecords } from './share-reset.ts'

export interface GroupPositions {
  /** Null if the group does not exist. */
  readonly description: GroupDescription | null
  /** Null unless it is a share group. */
  readonly shares: ReadonlyMap<string, UnfinishedRecords> | null
  /** The committed offset of each partition, or a share group's start offset. */
  readonly committed: ReadonlyMap<string, bigint>
}

export async function readPositions(cluster: Cluster, group: string): Promise<GroupPositions> {
  return readDescribed(cluster, group, (await describeAnyGroups(cluster, [group])).get(group)!)
}

/**
 * The offsets that the user can see of a group that is to be deleted. It may have a protocol other
 * than the consumers', as Kafka Connect's has, and topics that the user may not describe.
 */
export async function readVisibleOffsets(
  cluster: Cluster,
  group: string,
): Promise<GroupPositions['committed']> {
  const result = (await describeAnyGroups(cluster, [group], { allowsAnyProtocol: true })).get(
    group,
  )!
  if (!hasDeniedTopic(result)) return (await readDescribed(cluster, group, result)).committed
  return readCommitted(cluster, group).catch((error) => {
    // A share group has no committed offsets.
    if (error instanceof KafkaError && error.error === 'GROUP_ID_NOT_FOUND') return new Map()
    throw error
  })
}

async function readDescribed(
  cluster: Cluster,
  group: string,
  result: Result<GroupDescription>,
): Promise<GroupPositions> {
  const isMissing = !result.ok && result.error.error === 'GROUP_ID_NOT_FOUND'
  const description = isMissing ? null : orThrow(result)
  if (description?.type !== 'share')
    return { description, shares: null, committed: await readCommitted(cluster, group) }
  const shares = await readShareStates(cluster, group)
  const committed = new Map([...shares].map(([key, { start }]) => [key, start]))
  return { description, shares, committed }
}

async function readCommitted(cluster: Cluster, group: string): Promise<Map<string, bigint>> {
  const results = await groupOffsets(cluster, new Map([[group, null]]))
  return new Map(
    orThrow(results.get(group)!).map(({ topic, partition, result }) => [
      keyOf({ topic, partition }),
      orThrow(result).offset,
    ]),
  )
}
