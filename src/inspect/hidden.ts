/** Brokers leave out whatever the user may not describe, so an empty answer may not mean "none". */
import type { Cluster } from '../client/cluster.ts'
import type { ClusterView, GroupView } from './types.ts'

/** The owner's socket bypasses ACLs. */
export const mayHideNames = ({ settings }: Cluster): boolean =>
  !settings.bootstrap.every((address) => 'path' in address)

export const hiddenHedge = 'or you may not see them'

/** Such as `no topics yet`. */
export const describeNone = (what: string, mayHide: boolean | undefined): string =>
  mayHide ? `no ${what}, ${hiddenHedge}` : `no ${what} yet`

export const describeNoOffsets = (mayHide: boolean | undefined): string =>
  mayHide ? `has no offsets, ${hiddenHedge}` : 'has no committed offsets'

/** Why a group's lack of partitions proves nothing. Null if it really has none. */
export function explainNoPartitions(group: GroupView | undefined): string | null {
  if (group === undefined || group.isUnmeasured || group.topics.length > 0)
    return "Its offsets aren't known yet."
  return group.mayHide ? `It ${describeNoOffsets(true)}.` : null
}

type GroupList = Pick<ClusterView, 'isLoadingGroups' | 'hasUnlistedGroups'>

/** Null if every broker has listed its groups. */
export function explainGroupList({ isLoadingGroups, hasUnlistedGroups }: GroupList): string | null {
  if (isLoadingGroups) return 'The list of groups is still loading.'
  return hasUnlistedGroups ? "Some groups couldn't be listed." : null
}

export function formatGroupCount(
  count: number,
  list: GroupList,
  format: (count: number) => string = String,
): string {
  if (explainGroupList(list) === null) return format(count)
  return count === 0 ? '?' : `${format(count)}+`
}
