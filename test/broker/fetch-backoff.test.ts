import { expect, test } from 'vitest'
import { FetchBackoff } from '../../src/broker/replication/fetch-backoff.ts'

test('a follower wakes for the earliest retry that is still to come', () => {
  const backoff = new FetchBackoff()
  for (const backoffMs of [300, 100, 200]) {
    backoff.failed(`t-${backoffMs}`, 'CORRUPT_MESSAGE', { now: 0, backoffMs })
  }
  expect([0, 150, 300].map((now) => backoff.nextRetryMs(now))).toEqual([100, 50, null])
})
