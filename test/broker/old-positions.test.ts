/** What consumers without leader epochs get after a rollback. */
import { beforeEach, expect, test } from 'vitest'
import { OldPositions, type Reader } from '../../src/broker/checkpoints/old-positions.ts'
import type { HostedReplica } from '../../src/broker/replication/hosted-replica.ts'

let now: number
let positions: OldPositions
beforeEach(() => {
  now = 0
  positions = new OldPositions({ monotonic: () => now })
})

const replicaWith = (logEndOffset: bigint) =>
  ({ log: { name: 't-0', logEndOffset } }) as unknown as HostedReplica & {
    log: { logEndOffset: bigint }
  }
const reader = (clientId = 'app'): Reader => ({
  clientHost: '/127.0.0.1',
  clientId,
  disconnected: new AbortController().signal,
})

/** A log with three records at the checkpoint, and two more that the reader has read. */
function rolledBack(who: Reader) {
  const hosted = replicaWith(5n)
  expect(positions.isGone(who, hosted, 5n)).toBe(false)
  hosted.log.logEndOffset = 3n
  positions.rolledBack(hosted)
  return hosted
}

test('an offset after the checkpoint is out of range, even if the log has grown again', () => {
  const who = reader()
  const hosted = rolledBack(who)
  hosted.log.logEndOffset = 9n
  expect(positions.isGone(who, hosted, 5n)).toBe(true)
  expect(positions.takeReset(who, hosted)).toBe(3n)
  expect(positions.takeReset(who, hosted)).toBeNull()
  expect(positions.isGone(who, hosted, 3n)).toBe(false)
  expect(positions.isGone(who, hosted, 4n)).toBe(false)
})

test('an offset before the checkpoint, and one of a new consumer, are valid', () => {
  const hosted = replicaWith(3n)
  const who = reader()
  expect(positions.isGone(who, hosted, 2n)).toBe(false)
  positions.rolledBack(hosted)
  expect(positions.isGone(who, hosted, 2n)).toBe(false)
  expect(positions.isGone(reader(), hosted, 5n)).toBe(false)
  expect(positions.takeReset(who, hosted)).toBeNull()
})

test('a reader that has missed several rollbacks continues at the lowest end', () => {
  const who = reader()
  const hosted = replicaWith(9n)
  expect(positions.isGone(who, hosted, 9n)).toBe(false)
  for (const end of [3n, 7n, 5n]) {
    hosted.log.logEndOffset = end
    positions.rolledBack(hosted)
  }
  expect(positions.isGone(who, hosted, 9n)).toBe(true)
  expect(positions.takeReset(who, hosted)).toBe(3n)
})

test('other connections of the client get the reset offset until it fetches again', () => {
  const who = reader()
  const hosted = rolledBack(who)
  expect(positions.isGone(who, hosted, 5n)).toBe(true)
  expect(positions.takeReset(reader('other'), hosted)).toBeNull()
  expect(positions.takeReset(reader(), hosted)).toBe(3n)
  expect(positions.takeReset(reader(), hosted)).toBe(3n)
  expect(positions.isGone(who, hosted, 3n)).toBe(false)
  expect(positions.takeReset(reader(), hosted)).toBeNull()
})

test('an offset that the reader cannot have reached before the rollback is valid', () => {
  const who = reader()
  const hosted = rolledBack(who)
  hosted.log.logEndOffset = 9n
  expect(positions.isGone(who, hosted, 6n)).toBe(false)
})

test('a fetch that waits during a rollback leaves the error to the next fetch', () => {
  const who = reader()
  const hosted = rolledBack(who)
  expect(positions.hasGoneWhileWaiting(who, hosted, 5n)).toBe(true)
  expect(positions.takeReset(who, hosted)).toBeNull()
  now = 60_000
  expect(positions.isGone(who, hosted, 5n)).toBe(true)
  expect(positions.takeReset(who, hosted)).toBe(3n)
})

test('records that arrive during a wait count as read', () => {
  const who = reader()
  const hosted = replicaWith(3n)
  positions.isGone(who, hosted, 3n)
  hosted.log.logEndOffset = 5n
  expect(positions.hasGoneWhileWaiting(who, hosted, 3n)).toBe(false)
  hosted.log.logEndOffset = 3n
  positions.rolledBack(hosted)
  expect(positions.isGone(who, hosted, 5n)).toBe(true)
})

test('a client that repeats its offset gets it after a second', () => {
  const who = reader()
  const hosted = rolledBack(who)
  expect(positions.isGone(who, hosted, 5n)).toBe(true)
  now = 999
  expect(positions.isGone(who, hosted, 5n)).toBe(true)
  now = 1001
  expect(positions.isGone(who, hosted, 5n)).toBe(false)
  now = 3000
  expect(positions.takeReset(who, hosted)).toBeNull()
})

test('a reader is lost from its error until its next valid fetch, however long that takes', () => {
  const who = reader()
  const hosted = rolledBack(who)
  expect(positions.hasLostReader(hosted)).toBe(false)
  positions.isGone(who, hosted, 5n)
  now = 60_000
  expect(positions.hasLostReader(hosted)).toBe(true)
  positions.isGone(who, hosted, 3n)
  expect(positions.hasLostReader(hosted)).toBe(false)
})

test('a new connection past the end of the log is lost until it closes, and gets no reset', () => {
  const hosted = rolledBack(reader())
  const connection = new AbortController()
  const who = { ...reader(), disconnected: connection.signal }
  expect(positions.isGone(who, hosted, 5n)).toBe(false)
  expect(positions.hasLostReader(hosted)).toBe(true)
  expect(positions.takeReset(reader(), hosted)).toBeNull()
  connection.abort()
  now = 1000
  expect(positions.hasLostReader(hosted)).toBe(false)
})
