import type { GroupListing } from '../../client/admin/list-groups.ts'
import { javaHashMapOrder } from '../../protocol/java-hash-map.ts'
import { javaHashCode } from '../../protocol/names.ts'

/** Kafka's tools keep groups in a hash map. That removes duplicates and determines their order. */
export function groupsInOrder(groups: readonly GroupListing[]): GroupListing[] {
  const once = new Map(groups.map((each) => [each.groupId, each]))
  return javaHashMapOrder([...once.values()], { hash: ({ groupId }) => javaHashCode(groupId) })
}
