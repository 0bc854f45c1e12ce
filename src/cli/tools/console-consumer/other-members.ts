import { describeGroups, type MemberDescription } from '../../../client/admin/describe-groups.ts'
import type { Cluster } from '../../../client/cluster.ts'
import type { Consumer } from '../../../client/consumer.ts'
import type { Cancel } from '../../../host/clock.ts'
import type { Machine } from '../../run/machine.ts'

/** Usually a consumer gets its partitions much sooner than this. */
const noticeMs = 3000

/** Says why a consumer gets no partitions: its group has other members. */
export function reportOtherMembers(
  { cluster, consumer }: { cluster: Cluster; consumer: Consumer },
  { clock, stderr }: Pick<Machine, 'clock' | 'stderr'>,
): Cancel {
  const { groupId, sessionTimeoutMs } = consumer.settings
  const look = async () => {
    if (groupId === null || consumer.assignment().length > 0) return
    // The consumer itself reports why a group cannot be reached.
    const groups = await describeGroups(cluster, [groupId]).catch(() => null)
    const group = groups?.get(groupId)
    if (!group?.ok || consumer.assignment().length > 0) return
    const text = waitingText(group.value.members, { groupId, sessionTimeoutMs })
    if (text !== null) stderr.write(`${text}\n`)
  }
  return clock.schedule(noticeMs, () => void look())
}

/** Null if the consumer is the only member. */
export function waitingText(
  members: readonly MemberDescription[],
  { groupId, sessionTimeoutMs }: { groupId: string; sessionTimeoutMs: number },
): string | null {
  const others = members.length - 1
  if (others < 1) return null
  const who = others === 1 ? 'another member' : `${others} other members`
  const until = `until its session times out, usually after ${sessionTimeoutMs / 1000} s`
  return (
    `waiting for partitions: group ${groupId} has ${who}. A member that was killed keeps ` +
    `its partitions ${until}.`
  )
}
