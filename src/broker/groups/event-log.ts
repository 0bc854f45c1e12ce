/**
 * Events of a group's history in the broker's log: a sentence for people, and the same as fields
 * for programs.
 */
import type {
  AssignmentSummary,
  HistoryEvent,
  MemberIdentity,
} from '../../groups/history-events.ts'
import type { Logger } from '../logger.ts'

export function logGroupEvent(logger: Logger, group: string, event: HistoryEvent): void {
  const { kind, ...rest } = event
  const fields = 'partitions' in event ? assignmentFields(event) : rest
  logger.info({ group, event: kind, ...fields }, describeEvent(group, event))
}

/** Without the partitions themselves: there may be thousands. */
const assignmentFields = ({ generation, protocol, partitions }: AssignmentSummary) => ({
  generation,
  protocol,
  partitions: Object.fromEntries(partitions),
})

function describeEvent(group: string, event: HistoryEvent): string {
  switch (event.kind) {
    case 'joined':
      return `${nameOf(event.member)} joined group ${group}${because(event.reason)}`
    case 'left':
      return `${nameOf(event.member)} left group ${group}${because(event.reason)}`
    case 'timed-out':
      return `${nameOf(event.member)} timed out in group ${group}${because(event.reason)}`
    case 'fenced': {
      const why = 'by' in event ? `${event.by} took over its instance id` : event.reason
      return `${nameOf(event.member)} was fenced in group ${group}${because(why)}`
    }
    case 'rebalance-began':
      return `group ${group} rebalances${because(event.reason)}`
    case 'assigned':
      return `group ${group} has assigned its partitions: ${assignmentText(event)}`
    case 'taken-over':
      return `this broker coordinates group ${group} now: ${assignmentText(event)}`
    case 'offsets-expired':
      return `committed offsets of group ${group} expired: ${event.reason}`
    case 'emptied':
      return `group ${group} has no members, generation ${event.generation}`
  }
}

/** A client need not give a reason. */
const because = (reason: string): string => (reason === '' ? '' : `: ${reason}`)

const nameOf = ({ memberId, clientHost }: MemberIdentity): string =>
  `${memberId} from ${clientHost.replace(/^\//, '')}`

function assignmentText({ generation, protocol, partitions }: AssignmentSummary): string {
  const shares = [...partitions].map(([memberId, count]) =>
    count < 0 ? memberId : `${memberId} has ${count}`,
  )
  return [`generation ${generation}`, protocol, ...shares].filter((each) => each !== '').join(', ')
}
