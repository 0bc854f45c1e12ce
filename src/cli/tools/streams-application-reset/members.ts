import { trimHost } from '../../../base/host-name.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { describeGroups, type MemberDescription } from '../../../client/admin/describe-groups.ts'
import { removeMembers } from '../../../client/admin/remove-members.ts'
import { describeStreamsGroups } from '../../../client/admin/streams-groups.ts'
import type { Result } from '../../../client/result.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { executionError, javaError, wrapErrors } from '../../../compat/exceptions.ts'
import type { Run } from '../../groups/requests.ts'
import { inKafkasOrder } from '../../groups/reset/scenarios.ts'
import { listText } from './offsets.ts'

const illegalState = 'java.lang.IllegalStateException'

/** Throws if the application's group has members. With `--force` it removes them. */
export async function ensureStopped({ options, admin: { cluster }, machine }: Run): Promise<void> {
  const group = options.text('application-id')!
  const described = (await describeGroups(cluster, [group])).get(group)!
  // Kafka's tool overlooks streams groups, and deletes the topics of a running application.
  if (
    !described.ok &&
    membersOf((await describeStreamsGroups(cluster, [group])).get(group)!).length > 0
  ) {
    throw javaError(
      illegalState,
      `Streams group '${group}' is still active. Make sure to stop all running application instances before running the reset tool.`,
    )
  }
  const members = membersOf(described)
  if (members.length === 0) return
  if (!options.has('force')) throw stillActive(group, members)
  machine.stdout.write(`Force deleting all active members in the group: ${group}\n`)
  if (!options.has('dry-run')) await wrapErrors(removeMembers(cluster, group, members))
}

function membersOf<M>(result: Result<{ readonly members: readonly M[] }>): readonly M[] {
  if (result.ok) return result.value.members
  if (['GROUP_ID_NOT_FOUND', 'UNSUPPORTED_VERSION'].includes(result.error.error)) return []
  throw executionError(result.error)
}

function stillActive(group: string, members: readonly MemberDescription[]) {
  const who = members.map(({ clientId, host }) => `${clientId} from ${trimHost(host)}`)
  return javaError(
    illegalState,
    `Consumer group '${group}' is still active and has following members: ${listText(members.map(javaMember))}. Make sure to stop all running application instances before running the reset tool. You can use option '--force' to remove active members from the group.`,
    {
      sentence: terminalText(`${group} is still running: ${who.join('; ')}`),
      hint: 'Stop it. If it has stopped without leaving its group, add --force.',
    },
  )
}

/** The text of Java's MemberDescription. */
function javaMember(member: MemberDescription): string {
  const { memberId, instanceId, clientId, host, targetAssignment: target } = member
  const text = (partitions: readonly TopicPartition[]) =>
    `(topicPartitions=${inKafkasOrder(partitions).map(keyOf).join(',')})`
  const fields = {
    memberId,
    groupInstanceId: instanceId,
    rackId: null,
    clientId,
    host,
    assignment: text(member.assignment),
    targetAssignment: target === null ? 'Optional.empty' : `Optional[${text(target)}]`,
    memberEpoch: member.memberEpoch,
    upgraded: member.upgraded,
  }
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${value}`)
  return `(${pairs.join(', ')})`
}
