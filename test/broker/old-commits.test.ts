/** What the coordinator stores when a member commits after a rollback. */
import { expect, test } from 'vitest'
import { OldCommits } from '../../src/broker/checkpoints/old-commits.ts'
import type { OldPositions } from '../../src/broker/checkpoints/old-positions.ts'
import type { HostedReplica } from '../../src/broker/replication/hosted-replica.ts'

const target = { groupId: 'app', topic: 't', partition: 0 }
const saved = { offset: 2n, leaderEpoch: 0, metadata: 'saved' }
const at = (offset: bigint, leaderEpoch = -1) => ({ offset, leaderEpoch, metadata: null })

function createCommits({ hasLostReader = false } = {}) {
  const commits = new OldCommits({ hasLostReader: () => hasLostReader } as unknown as OldPositions)
  commits.endRollback([{ groupId: 'app', offsets: [{ topic: 't', partition: 0, ...saved }] }])
  return commits
}

/** Epoch 0 ends at 2, and epoch 1 at 3, the end of the log. */
function createReplica({ leading = true, inSync = [1] } = {}) {
  const epochEndOffset = (epoch: number) => ({ endOffset: epoch === 0 ? 2n : 3n })
  const log = { logEndOffset: 3n, epochEndOffset }
  return { log, leading, state: { brokerId: 1, inSync } } as unknown as HostedReplica
}

test.each([
  { offset: 3n, leaderEpoch: -1, isStored: true },
  { offset: 4n, leaderEpoch: -1, isStored: false },
  { offset: 2n, leaderEpoch: 0, isStored: true },
  { offset: 3n, leaderEpoch: 0, isStored: false },
  { offset: 3n, leaderEpoch: 1, isStored: true },
])('offset $offset in epoch $leaderEpoch: stored is $isStored', (row) => {
  const commit = at(row.offset, row.leaderEpoch)
  const stored = createCommits().correct(target, createReplica(), commit)
  expect(stored).toEqual(row.isStored ? commit : null)
})

test('a commit past the end of a replica that is out of sync is stored', () => {
  const hosted = createReplica({ leading: false, inSync: [2] })
  expect(createCommits().correct(target, hosted, at(5n))).toEqual(at(5n))
})

test.each([
  { coordinator: 'the leader', hosted: createReplica(), hasLostReader: true },
  { coordinator: 'a follower', hosted: createReplica({ leading: false }), hasLostReader: false },
  { coordinator: 'no replica', hosted: undefined, hasLostReader: false },
])("on $coordinator, a reset stores the checkpoint's offset, and then none", (row) => {
  const commits = createCommits(row)
  expect(commits.correct({ ...target, groupId: 'new' }, row.hosted, at(-2n))).toEqual(at(-1n))
  expect(commits.correct(target, row.hosted, at(-2n))).toEqual(saved)
  expect(commits.correct(target, row.hosted, at(-2n))).toEqual(at(-1n))
})

test('the leader stores a reset as it is when no reader has lost its position', () => {
  expect(createCommits().correct(target, createReplica(), at(-2n))).toEqual(at(-2n))
})

test('a reset during a rollback is ignored', () => {
  const commits = createCommits({ hasLostReader: true })
  commits.beginRollback()
  expect(commits.correct(target, createReplica(), at(-2n))).toBeNull()
})
