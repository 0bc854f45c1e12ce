/** The APIs of the group coordinator for share groups (KIP-932). Their code loads on first use. */
import { alterShareGroupOffsets } from '../../protocol/apis/alter-share-group-offsets.ts'
import { deleteShareGroupOffsets } from '../../protocol/apis/delete-share-group-offsets.ts'
import { describeShareGroupOffsets } from '../../protocol/apis/describe-share-group-offsets.ts'
import { shareGroupDescribe } from '../../protocol/apis/share-group-describe.ts'
import { shareGroupHeartbeat } from '../../protocol/apis/share-group-heartbeat.ts'
import { handler } from './handler.ts'

const members = () => import('../share/groups/members.ts')
const offsets = () => import('../share/groups/offsets.ts')

export const shareGroupHandlers = [
  handler(shareGroupHeartbeat, async (...call) => (await members()).heartbeat(...call)),
  handler(shareGroupDescribe, async (broker, request) =>
    (await members()).describeGroups(broker, request),
  ),
  handler(describeShareGroupOffsets, async (...call) => (await offsets()).describeOffsets(...call)),
  handler(alterShareGroupOffsets, async (broker, request) =>
    (await offsets()).alterOffsets(broker, request),
  ),
  handler(deleteShareGroupOffsets, async (broker, request) =>
    (await offsets()).deleteOffsets(broker, request),
  ),
]
