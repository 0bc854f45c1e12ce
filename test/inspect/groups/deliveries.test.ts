import { expect, test } from 'vitest'
import type { BrokerDeliveries } from '../../../src/client/admin/deliveries.ts'
import { offsetOfPosition, shareProgressOf } from '../../../src/inspect/groups/positions.ts'
import { offsetRows } from '../../../src/inspect/lag/rows.ts'
import { GroupTracker } from '../../../src/inspect/lag/tracker.ts'
import { buildGroup, buildRow } from '../lag/samples.ts'

const place = { topic: 'jobs', partition: 0 }
const stored = [{ ...place, startOffset: 10n, leaderEpoch: 0, lag: 7n }]

const told = (more: Partial<BrokerDeliveries>) =>
  new Map<string, BrokerDeliveries>([
    [
      'g',
      {
        ...{ throttleTimeMs: 0, errorCode: 0, now: 1000n, deliveryCountMax: 5, isFull: false },
        ...{ partitions: [], inFlight: [], givenUp: [], givenUpCounts: [], ...more },
      },
    ],
  ])

const noted = (topic: string, offset: bigint, timestamp: bigint) => {
  const range = { topic, partition: 0, offset, count: 2, deliveryCount: 1 }
  return told({
    givenUp: [{ ...range, memberId: '', clientId: '', timestamp, reason: 'rejected' }],
    givenUpCounts: [{ topic, partition: 0, count: 2n }],
  })
}

test('the notes of all brokers are joined, without those of topics that the group has lost', () => {
  const answers = new Map([
    [1, noted('jobs', 1n, 100n)],
    [2, noted('jobs', 5n, 900n)],
    [3, noted('former', 0n, 950n)],
    [4, null],
  ])
  expect(shareProgressOf('g', stored, answers).deliveries).toMatchObject({
    givenUpCount: 4,
    givenUp: [
      { offset: 5n, agoMs: 100, memberId: null },
      { offset: 1n, agoMs: 900 },
    ],
    missing: [expect.stringContaining('Broker 4 is unreachable')],
  })
})

test('the leader knows the position of a share group better than the share state', () => {
  const counts = { doneCount: 3, acquiredCount: 1, releasedCount: 0, isAtLimit: false }
  const live = told({ partitions: [{ ...place, startOffset: 12n, ...counts }] })
  expect(shareProgressOf('g', stored, new Map([[1, live]])).positions).toEqual([
    { ...place, offset: 15n, oldest: 12n },
  ])
  expect(shareProgressOf('g', stored, new Map([[1, new Map()]]))).toMatchObject({
    positions: [{ offset: 10n, lag: 7n }],
    deliveries: { isKnown: false, missing: [expect.stringContaining("don't report")] },
  })
})

test('a partition whose offset cannot be read stays a row of the lag report', () => {
  const failed = [{ ...place, startOffset: null, leaderEpoch: null, lag: null, hasFailed: true }]
  const [position] = shareProgressOf('g', failed, new Map()).positions
  const committed = [{ ...position!, leaderEpoch: null }]
  expect(offsetRows({ group: 'g', members: [] }, { committed, ends: new Map() })).toMatchObject([
    { ...place, currentOffset: null, lag: null },
  ])
})

test.each([
  ['the stored start offset trails the records that are done', 7n, 20n, 13n],
  ['a broker before Kafka 4.2 reports no lag', null, 20n, 10n],
  ['the end is older than the lag', 7n, 15n, 10n],
  ['the partition has no leader', 7n, null, 10n],
])('the position when %s', (_, lag, end, position) => {
  expect(offsetOfPosition({ offset: 10n, lag }, end)).toBe(position)
})

test('records that are written between two requests do not count as read', () => {
  const tracker = new GroupTracker()
  const measureRead = (at: number, lag: bigint, logEndOffset: bigint) => {
    const position = { ...place, offset: 10n, lag }
    const currentOffset = offsetOfPosition(position, logEndOffset)
    const group = buildGroup([buildRow({ ...place, position, currentOffset, logEndOffset })])
    return tracker.add(at, { ...group, type: 'share' }).consumed
  }
  expect(measureRead(0, 90n, 100n)).toBeNull()
  expect(measureRead(1000, 190n, 205n)).toBe(0)
  expect(measureRead(2000, 150n, 205n)).toBe(22.5)
})

test('a partition that several members share has one row, so that its lag counts once', () => {
  const member = (id: string) => ({ consumerId: id, clientId: id, host: '', assignment: [place] })
  const rows = offsetRows(
    { group: 'g', members: [member('a'), member('b')], type: 'share' },
    {
      committed: [{ ...place, offset: 10n, lag: 7n, leaderEpoch: null }],
      ends: new Map([['jobs-0', 20n]]),
    },
  )
  expect(rows).toMatchObject([{ consumerId: 'a', currentOffset: 13n, lag: 7n }])
})
