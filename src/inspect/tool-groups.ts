/** Groups that tools create for themselves, which would clutter a list of the user's groups. */
import type { GroupListing } from '../client/admin/list-groups.ts'

/** Each console consumer without `--group` leaves an empty group behind. */
export const isLeftoverGroup = (groupId: string, state: string | null): boolean =>
  state === 'Empty' && /^console-consumer-\d+$/.test(groupId)

/** Schema registries elect their leader in a group with the protocol type `sr`. */
export const isToolGroup = ({ groupId, state, protocolType }: GroupListing): boolean =>
  protocolType === 'sr' || isLeftoverGroup(groupId, state)
