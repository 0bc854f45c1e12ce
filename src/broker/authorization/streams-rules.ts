/** Who may join and see streams groups (KIP-1071). */

import { namedTopics } from '../../groups/streams/topology.ts'
import { topicNamesFault } from '../../groups/streams/validate.ts'
import { streamsGroupDescribe } from '../../protocol/apis/streams-group-describe.ts'
import { streamsGroupHeartbeat } from '../../protocol/apis/streams-group-heartbeat.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import { withOperations } from './group-rules.ts'
import { atTop, filtered, forEach, inOrder, needs, type Rule, unlessAllowed } from './rule.ts'

/**
 * READ on the group, and DESCRIBE on all topics of the topology. The handler checks CREATE when it
 * knows which internal topics are missing.
 */
export const mayJoinStreamsGroup: Rule<typeof streamsGroupHeartbeat> = inOrder(
  needs('READ', 'GROUP', ({ groupId }) => groupId, atTop(streamsGroupHeartbeat)),
  ({ request, access }) => {
    if (request.topology === null) return null
    const fault = topicNamesFault(request.topology)
    if (fault !== null) {
      const response = atTop(streamsGroupHeartbeat)(request, code(fault.error))
      return { refused: { ...response, errorMessage: fault.message } }
    }
    const names = [...namedTopics(request.topology)]
    if (names.every((name) => access.allows('DESCRIBE', 'TOPIC', name))) return null
    return { refused: atTop(streamsGroupHeartbeat)(request, code('TOPIC_AUTHORIZATION_FAILED')) }
  },
)

const refused = (groupId: string, error: ErrorName) => ({
  groupId,
  errorCode: code(error),
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  members: [],
})

/** DESCRIBE on each group and on all topics of its topology. */
export const mayDescribeStreamsGroups: Rule<typeof streamsGroupDescribe> = filtered(
  (response, asked) => ({
    ...response,
    groups: response.groups.map((group) => {
      const names = [...namedTopics({ subtopologies: group.topology?.subtopologies ?? [] })]
      const isVisible = names.every((name) => asked.access.allows('DESCRIBE', 'TOPIC', name))
      if (isVisible) return withOperations(group, asked)
      return {
        ...refused(group.groupId, 'TOPIC_AUTHORIZATION_FAILED'),
        errorMessage:
          'The described group uses topics that the client is not authorized to describe.',
      }
    }),
  }),
  forEach(
    streamsGroupDescribe,
    { list: 'groupIds', results: 'groups', position: 'first' },
    { errorOf: unlessAllowed('DESCRIBE', 'GROUP', (groupId) => groupId), refused },
  ),
)
