/**
 * Runs the checks on one group, in an order that lets a cause suppress the symptoms it explains.
 */
import type { Finding } from './cause.ts'
import { isConsoleGroup } from './facts.ts'
import { type GroupCase, isUnrecorded } from './group-case.ts'
import {
  findDisconnected,
  findIdleMembers,
  findMissedHeartbeats,
  findNoMember,
  findPollTimeouts,
  findRebalances,
} from './member-causes.ts'
import {
  findOutOfRange,
  findStartAtEnd,
  findUnsubscribed,
  hasLostRecords,
  isPastEnd,
} from './offset-causes.ts'
import { findPace } from './pace-causes.ts'
import { findRetryLoops } from './retry-causes.ts'
import { findShareCauses } from './share-causes.ts'
import { findStalls } from './stall-causes.ts'
import { lagReasons } from './why-lag.ts'

/**
 * `isBlocked`: the broker rejects or throttles the group's requests, which explains a standstill.
 */
export function findGroupCauses(group: GroupCase, isBlocked: boolean): Finding[] {
  const { id, about, detail } = group
  if (group.group.state === 'NotReady') {
    const text = `Group ${id}${lagReasons(group.group, detail)[0]!.text.slice('It'.length)}`
    const evidence = ["Check the application's log for the name of the topic."]
    return [{ ...about, kind: 'no-partition', text, evidence, command: ['topics', '--describe'] }]
  }
  if (group.group.type === 'share') {
    return [...findShareCauses(group), ...findNoMember(group), ...findIdleMembers(group)]
  }
  const unsubscribed = findUnsubscribed(group)
  // Retention sooner or later overtakes the offsets in a topic that the group no longer reads.
  const subscribed = group.evidence.filter((at) =>
    unsubscribed.every(({ topic }) => topic !== at.topic),
  )
  const findings = [...findOutOfRange({ ...group, evidence: subscribed }), ...unsubscribed]
  const hasWrongOffset = findings.some(({ kind }) => kind !== 'unsubscribed')
  // A consumer with auto.offset.reset=none exits on such an offset, and is restarted.
  const disruptions =
    isBlocked || hasWrongOffset
      ? [findNoMember]
      : [findPollTimeouts, findMissedHeartbeats, findRetryLoops, findNoMember, findRebalances]
  // Each of these also makes members leave, records repeat and offsets stand still.
  for (const find of disruptions) {
    const found = find(group)
    findings.push(...found)
    if (found.some(({ isNote, kind }) => !isNote || kind === 'rebalances')) return findings
  }
  findings.push(...findStartAtEnd(group), ...findIdleMembers(group))
  if (isBlocked) return findings
  // The console consumer doesn't commit unless it's given a group.
  if (isConsoleGroup(id) && group.evidence.every(({ committed }) => committed === null))
    return findings
  const consumed = group.evidence.filter(
    (at) => at.owner !== null && !isPastEnd(at) && !hasLostRecords(at) && !isUnrecorded(group, at),
  )
  const stalls = findStalls(group, consumed)
  return [
    ...findings,
    ...(stalls.length > 0 ? stalls : findDisconnected(group)),
    ...(stalls.some(({ isNote }) => !isNote) ? [] : findPace(group, consumed)),
  ]
}
