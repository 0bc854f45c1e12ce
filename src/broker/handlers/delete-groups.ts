import { deleteGroups } from '../../protocol/apis/delete-groups.ts'
import { code } from '../../protocol/errors.ts'
import { deleteWithState } from '../share/groups/state-calls.ts'
import { handler } from './handler.ts'

export default handler(deleteGroups, async (broker, { groupsNames }) => {
  const results = [...new Set(groupsNames)].map(async (groupId) => {
    const { error, deleting } = await broker.groups.request(groupId, { kind: 'delete-group' })
    if (deleting === undefined) return { groupId, errorCode: code(error) }
    // Without a wait: the deletion must precede the initialization for a member that joins now.
    return { groupId, errorCode: code(await deleteWithState(broker, groupId, deleting)) }
  })
  return { results: await Promise.all(results) }
})
