/**
 * Whether the value of a topic's `*.replication.throttled.replicas` covers this replica. The value
 * is `*` or a list of `partition:broker`.
 */
export function isThrottledReplica(
  list: readonly string[],
  { partition, brokerId }: { partition: number; brokerId: number },
): boolean {
  const named = `${partition}:${brokerId}`
  return list.some((each) => each.trim() === '*' || each.trim() === named)
}
