import type { OutcomeOf } from '../../../groups/events.ts'
import { refuse } from '../../../groups/refuse.ts'
import type { ShareRequestEvent } from '../../../groups/share/events.ts'
import type { Broker } from '../../broker.ts'
import { isProtocolEnabled } from '../../groups/protocols.ts'

export const hasShareGroups = (broker: Broker): boolean => isProtocolEnabled(broker, 'share')

/** A client's request to a share group. The feature `share.version` can turn all of them off. */
export function requestOfClient<E extends ShareRequestEvent>(
  broker: Broker,
  groupId: string,
  event: E,
): Promise<OutcomeOf<E>> {
  if (hasShareGroups(broker)) return broker.groups.request(groupId, event)
  return Promise.resolve(refuse(event, 'UNSUPPORTED_VERSION') as OutcomeOf<E>)
}
