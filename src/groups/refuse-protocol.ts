/** Answers requests of another protocol than that of the group, with Kafka's errors. */
import type { ErrorName } from '../protocol/errors.ts'
import { reply, type Step } from './effects.ts'
import type { Outcomes, RequestEvent, RequestId } from './events.ts'
import { refuse, refusedJoin } from './refuse.ts'

export function refuseProtocol(
  step: Step,
  event: RequestEvent & { readonly requestId: RequestId },
): void {
  reply(step, event.requestId, outcomeOf(step.group.id, event))
}

function outcomeOf(groupId: string, event: RequestEvent): Outcomes[keyof Outcomes] {
  switch (event.kind) {
    case 'join':
      return refusedJoin('INCONSISTENT_GROUP_PROTOCOL', '')
    case 'sync':
    case 'heartbeat':
    case 'leave':
      return refuse(event, 'UNKNOWN_MEMBER_ID')
    case 'describe-classic':
      return { ...notOfProtocol(groupId, event, 'classic'), state: 'Dead' }
    case 'share-heartbeat':
    case 'share-describe':
    case 'share-offsets':
    case 'share-alter-offsets':
    case 'share-delete-offsets':
    case 'share-restore':
      return notOfProtocol(groupId, event, 'share')
    case 'streams-heartbeat':
    case 'streams-describe':
      return notOfProtocol(groupId, event, 'streams')
    case 'describe-consumer':
    case 'consumer-heartbeat':
      return notOfProtocol(groupId, event, 'consumer')
    default:
      return refuse(event, 'GROUP_ID_NOT_FOUND')
  }
}

function notOfProtocol(groupId: string, event: RequestEvent, protocol: string) {
  const error: ErrorName = 'GROUP_ID_NOT_FOUND'
  return { ...refuse(event, error), message: `Group ${groupId} is not a ${protocol} group.` }
}
