/** The requests of a consumer, for tests that decide when each of them is sent. */
import { expect } from 'vitest'
import { fetch, noSession } from '../../src/protocol/apis/fetch.ts'
import { joinGroup } from '../../src/protocol/apis/join-group.ts'
import { syncGroup } from '../../src/protocol/apis/sync-group.ts'
import { encodeAssignment, encodeSubscription } from '../../src/protocol/records/member-bytes.ts'
import type { SentRequestOf } from '../../src/protocol/schema.ts'
import type { Connection } from '../../src/wire/connection.ts'

export interface Partitions {
  readonly topic: string
  readonly partitions: readonly number[]
}

/** Joins a new classic group, and takes these partitions. Returns the member ID. */
export async function joinAlone(
  coordinator: Connection,
  groupId: string,
  assigned: Partitions,
): Promise<string> {
  const metadata = encodeSubscription({ topics: [assigned.topic], userData: null }, 0)
  const protocols = [{ name: 'range', metadata }]
  const timeouts = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 }
  const { errorCode, memberId, generationId } = await coordinator.call(
    joinGroup,
    { groupId, memberId: '', protocolType: 'consumer', protocols, ...timeouts },
    // Later versions need a second request with the member ID.
    { version: 3 },
  )
  expect(errorCode).toBe(0)
  const assignment = encodeAssignment({ assignedPartitions: [assigned], userData: null })
  const request = { groupId, memberId, generationId, assignments: [{ memberId, assignment }] }
  expect(await coordinator.call(syncGroup, request, { version: 3 })).toMatchObject({ errorCode: 0 })
  return memberId
}

export type FetchFields = Partial<SentRequestOf<typeof fetch>> & { readonly fetchOffset?: bigint }

/** Sends one Fetch, and returns whether its response has records. */
export async function fetchOnce(
  leader: Connection,
  { topic, partitions }: Partitions,
  { fetchOffset = 0n, maxWaitMs = 5000, ...fields }: FetchFields = {},
): Promise<boolean> {
  const wanted = partitions.map((partition) => ({
    partition,
    fetchOffset,
    logStartOffset: 0n,
    partitionMaxBytes: 1 << 20,
  }))
  const topics = [{ topic, partitions: wanted }]
  const { responses } = await leader.call(
    fetch,
    { ...noSession, maxWaitMs, minBytes: 1, isolationLevel: 0, rackId: '', topics, ...fields },
    { version: 11, timeoutMs: maxWaitMs + 60_000 },
  )
  const answered = responses.flatMap((response) => response.partitions)
  expect(answered.map(({ errorCode }) => errorCode)).toEqual(partitions.map(() => 0))
  return answered.some(({ records }) => records !== null && records.length > 0)
}
