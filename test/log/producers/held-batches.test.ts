/**
 * The first batches of a transaction wait for the answer of its coordinator. No later batch may be
 * appended before them (KIP-890).
 */
import { expect, test } from 'vitest'
import type { PartitionLog } from '../../../src/log/partition-log.ts'
import { batch, defaults, topicId, world } from '../support.ts'

const producerId = 7n
const now = 1_800_000_000_000

function sent(baseSequence: number, producerEpoch = 0): Uint8Array {
  return batch({
    records: ['k=v'],
    producerId,
    producerEpoch,
    baseSequence,
    transactional: true,
  })
}

const outcome = (log: PartitionLog, bytes: Uint8Array) => {
  const appended = log.appendAsLeader(bytes, { leaderEpoch: 0, origin: 'client', now })
  return appended.ok ? 'taken' : appended.error
}

interface Case {
  readonly why: string
  readonly isFromZero: boolean
  readonly held: readonly [sequence: number, epoch?: number][]
  readonly tries: readonly (readonly [sequence: number, outcome: string, epoch?: number])[]
}

const outOfOrder = 'OUT_OF_ORDER_SEQUENCE_NUMBER'

test.each<Case>([
  {
    why: 'a producer with a new epoch for each transaction must start with sequence 0',
    isFromZero: true,
    held: [[5]],
    tries: [
      [5, outOfOrder],
      [0, 'taken'],
      [1, 'taken'],
    ],
  },
  {
    why: 'a later batch is refused until the first one was sent again',
    isFromZero: false,
    held: [[8], [9]],
    tries: [
      [9, outOfOrder],
      [8, 'taken'],
      [9, 'taken'],
    ],
  },
  {
    why: 'the batch with the lowest sequence comes first, in whatever order they arrive',
    isFromZero: false,
    held: [[9], [8]],
    tries: [[9, outOfOrder]],
  },
  {
    why: 'a producer whose records were deleted continues its sequence',
    isFromZero: false,
    held: [[8]],
    tries: [[8, 'taken']],
  },
  {
    why: 'a late batch of an older epoch does not hold up the new epoch',
    isFromZero: false,
    held: [[8, 1], [3]],
    tries: [[8, 'taken', 1]],
  },
  {
    why: 'a new epoch clears the held batches of the old one',
    isFromZero: false,
    held: [[3], [8, 1]],
    tries: [[8, 'taken', 1]],
  },
])('$why', async ({ isFromZero, held, tries }) => {
  const { logs } = await world()
  const log = logs.create('t', 0, topicId, defaults)
  for (const [sequence, epoch] of held)
    log.producers.hold(sent(sequence, epoch), { isFromZero, now })
  for (const [sequence, expected, epoch] of tries) {
    expect(outcome(log, sent(sequence, epoch)), `sequence ${sequence}`).toBe(expected)
  }
})

test('held batches that are not sent again expire after producer.id.expiration.ms', async () => {
  const { logs } = await world()
  const log = logs.create('t', 0, topicId, defaults)
  log.producers.hold(sent(3), { isFromZero: false, now })
  expect(outcome(log, sent(4))).toBe(outOfOrder)
  log.producers.expire(now + 1000, 1000)
  expect(outcome(log, sent(4))).toBe('taken')
})

test('a known producer continues its sequence while its next batch is held', async () => {
  const { logs } = await world()
  const log = logs.create('t', 0, topicId, defaults)
  expect(outcome(log, sent(0))).toBe('taken')
  log.producers.hold(sent(1), { isFromZero: true, now })
  expect([outcome(log, sent(2)), outcome(log, sent(1))]).toEqual([outOfOrder, 'taken'])
})
