import type { OutcomeOf } from '../../../groups/events.ts'
import { refuse } from '../../../groups/refuse.ts'
import type { ShareRequestEvent } from '../../../groups/share/events.ts'
import type { Broker } from '../../broker.ts'

export const hasShareGroups = ({ image }: Broker): boolean =>
  (image.features.get('share.version') ?? 0) > 0

/** A client's request to a share group. The feature `share.version` can turn all of them off. */
export function requestOfClient<E extends ShareRequestEvent>(
  broker: Broker,
  groupId: string,
  event: E,
): Promise<OutcomeOf<E>> {
  if (hasShareGroups(broker)) return broker.groups.request(groupId, event)
  return Promise.resolve(refuse(event, 'UNSUPPORTED_VERSION') as OutcomeOf<E>)
}
