import { expect, test } from 'vitest'
import { findBestReplica, type KnownLog, type ReplicaLog } from '../../src/metadata/best-replica.ts'

/** Each digit is the leader epoch of one record. */
function log(epochs: string, more: Partial<ReplicaLog> = {}): ReplicaLog {
  return {
    topicId: '',
    partitionIndex: 0,
    leaderEpoch: 9,
    lastEpoch: Number(epochs.at(-1) ?? -1),
    startOffset: 0n,
    endOffset: BigInt(epochs.length),
    logEndOffset: BigInt(epochs.length),
    highWatermark: 0n,
    isDamaged: false,
    epochs: [...new Set(epochs)].map((epoch) => ({
      epoch: Number(epoch),
      startOffset: BigInt(epochs.indexOf(epoch)),
    })),
    shutdownEpoch: -1,
    shutdownEndOffset: -1n,
    ...more,
  }
}

const wiped = log('', { isDamaged: true })
const wipedAt = (end: bigint) => ({ ...wiped, shutdownEpoch: 0, shutdownEndOffset: end })

test.each<[string, KnownLog[], number[] | undefined, string]>([
  ['a higher epoch loses to a replica that was in sync', [log('0000'), log('01')], [1], '1'],
  ['a log that only extends the best one wins', [log('00'), log('001')], [1], '2'],
  ['an absent replica that was out of sync is skipped', [log('00'), 'absent'], [1], '1'],
  ['an absent replica that was in sync is awaited', [log('00'), 'absent'], [1, 2], 'none'],
  ['a running replica is awaited', [log('00'), 'awaited'], [1], 'none'],
  ['all are awaited if those in sync are damaged', [wiped, log('0'), 'absent'], [1], 'none'],
  ['all are awaited without the set', [log('00'), 'absent'], undefined, 'none'],
  ['the last epoch decides without the set', [log('0000'), log('01')], undefined, '2'],
  [
    'a committed tail beats a higher epoch without the set',
    [log('0000', { highWatermark: 4n }), log('01', { highWatermark: 1n })],
    undefined,
    '1',
  ],
  [
    'a rollback of an earlier release counts',
    [log('0000', { highWatermark: 4n }), log('00', { lastEpoch: 1 })],
    undefined,
    '2',
  ],
  ['a stale winner may lack records', [wiped, log('00')], [1], '2 lossy'],
  ['a winner that reaches the end at shutdown lacks none', [wipedAt(2n), log('00')], [1], '2'],
  ['a winner that ends before it lacks some', [wipedAt(3n), log('00')], [1], '2 lossy'],
  ['a winner with other records lacks some', [wipedAt(2n), log('01')], [1], '2 lossy'],
  ['one intact replica in sync vouches for the winner', [wiped, log('00')], [1, 2], '2'],
  [
    'a high watermark exposes a log that looks intact',
    [log('0'), log('00', { highWatermark: 2n })],
    [1],
    '2 lossy',
  ],
])('in a recovery, %s', (_why, logs, lastInSync, expected) => {
  const ids = logs.map((_, index) => index + 1)
  const best = findBestReplica({ ids, findLog: (id) => logs[id - 1]!, lastLeader: 1, lastInSync })
  expect(best === undefined ? 'none' : `${best.id}${best.isLossy ? ' lossy' : ''}`).toBe(expected)
})
