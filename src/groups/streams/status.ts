/** What a heartbeat tells a member besides its tasks (KIP-1071). */
export interface Status {
  readonly code: number
  readonly detail: string
}

export const statusCodes = {
  staleTopology: 0,
  missingSourceTopics: 1,
  incorrectlyPartitionedTopics: 2,
  missingInternalTopics: 3,
  shutdownApplication: 4,
  assignmentDelayed: 5,
  missingClientTags: 6,
} as const

export const status = (kind: keyof typeof statusCodes, detail: string): Status => ({
  code: statusCodes[kind],
  detail,
})

const topicsNamedMax = 3

/** Names the first topics and counts the others. */
export function summaryOfTopics(topics: Iterable<string>): string {
  const names = [...topics].sort()
  const more = names.length - topicsNamedMax
  const named = names.slice(0, topicsNamedMax).join(', ')
  return more > 0 ? `${named} and ${more} additional topics` : named
}

export const staleTopology = (memberEpoch: number, groupEpoch: number): Status =>
  status(
    'staleTopology',
    `The member's topology epoch ${memberEpoch} is behind the group's topology epoch ${groupEpoch}.`,
  )

export const delayed = (by: 'initial rebalance delay' | 'assignment interval'): Status =>
  status('assignmentDelayed', `Assignment delayed due to the configured ${by}.`)

export const shutdownBy = (memberId: string): Status =>
  status(
    'shutdownApplication',
    `Streams group member ${memberId} encountered a fatal error and requested a shutdown for the ` +
      'entire application.',
  )

export const missingTags = (keys: readonly string[]): Status =>
  status(
    'missingClientTags',
    `Missing required client tags for rack-aware standby assignment: [${keys.join(', ')}]. ` +
      "Configure them via 'client.tag.<tagKey>' in your Streams config.",
  )
