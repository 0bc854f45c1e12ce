/** The rules for a producer's epochs, sequence numbers and transactions. */
import { expect, test } from 'vitest'
import type { Origin } from '../../../src/log/producers/check.ts'
import { ProducerState } from '../../../src/log/producers/producer-state.ts'
import { batch, marker, type Sent } from '../support.ts'

const send = (producerEpoch: number, baseSequence: number, rest: Partial<Sent> = {}) =>
  batch({ records: ['k=v'], producerId: 1n, producerEpoch, baseSequence, at: 0, ...rest })
const commit = (producerEpoch: number, coordinatorEpoch = 0) =>
  marker('COMMIT', { producerId: 1n, producerEpoch, coordinatorEpoch })
const transactional = { transactional: true }
const outOfOrder = 'OUT_OF_ORDER_SEQUENCE_NUMBER'
const oldEpoch = 'INVALID_PRODUCER_EPOCH'

function replay(...batches: Uint8Array[]): ProducerState {
  const state = new ProducerState()
  for (const bytes of batches) state.apply(bytes, 0)
  return state
}

function check(state: ProducerState, bytes: Uint8Array, origin: Origin = 'client') {
  const place = { topicPartition: 't-0', offset: 9n, origin, transactionVersion: 2 }
  return state.fault(bytes, 0, place)?.error ?? null
}

test.each([
  ['the next sequence', send(1, 4), send(1, 5), null],
  ['a skipped sequence', send(1, 4), send(1, 6), outOfOrder],
  ['a restarted sequence', send(1, 4), send(1, 0), outOfOrder],
  ['a sequence that wraps to 0', send(1, 0x7fffffff), send(1, 0), null],
  ['a sequence that wraps to 1', send(1, 0x7fffffff), send(1, 1), outOfOrder],
  ['a new epoch from 0', send(1, 4), send(2, 0), null],
  ['a new epoch that continues', send(1, 4), send(2, 5), outOfOrder],
  ['the first known epoch', send(-1, 4), send(2, 9), null],
  ['an old epoch', send(1, 4), send(0, 5), oldEpoch],
  ['a marker of an old epoch', send(1, 4), commit(0), oldEpoch],
  ['a late marker', send(1, 4, transactional), commit(1), oldEpoch],
  ['a marker of the highest epoch', send(0x7fff, 4, transactional), commit(0x7fff), null],
  ['a repeated marker', commit(1, 5), commit(1, 5), null],
  ['an old coordinator', commit(1, 5), commit(1, 4), 'TRANSACTION_COORDINATOR_FENCED'],
])('a leader checks %s, and a follower accepts it', (_why, first, second, error) => {
  expect(check(replay(first), second)).toBe(error)
  expect(check(replay(first), second, 'replication')).toBeNull()
})

test('an open transaction belongs to one epoch and admits only transactional batches', () => {
  const state = replay(send(1, 0, transactional))
  expect(check(state, send(1, 1))).toBe('INVALID_TXN_STATE')
  expect(check(state, send(1, 1, transactional))).toBeNull()
  expect([1, 2].map((epoch) => state.isInTransaction(1n, epoch))).toEqual([true, false])
})

test('a duplicate has the same epoch, first sequence and last sequence', () => {
  const pair = { records: ['a=1', 'b=2'] }
  const state = replay(send(1, 0, pair))
  expect(state.duplicate(send(1, 0, pair), 0)).not.toBeNull()
  for (const other of [send(2, 0, pair), send(1, 0), send(1, 1)]) {
    expect(state.duplicate(other, 0)).toBeNull()
  }
})

test('idle producers and held batches expire, but open transactions do not', () => {
  const state = replay(
    send(0, 0, { producerId: 2n }),
    send(0, 0, { producerId: 3n, ...transactional }),
  )
  state.hold(send(0, 0), { isFromZero: false, now: 0 })
  expect([state.expire(99, 100), check(state, send(0, 1))]).toEqual([0, outOfOrder])
  expect([state.expire(100, 100), check(state, send(0, 1))]).toEqual([1, null])
  expect(state.active()).toMatchObject([{ producerId: 3n }])
})

test.each(['onHighWatermarkUpdated', 'onLogStartUpdated'] as const)(
  'a transaction is unstable until %s passes its marker',
  (advance) => {
    const begin = (id: bigint) => send(0, 0, { producerId: id, baseOffset: id, ...transactional })
    const state = new ProducerState()
    state.restore(replay(...[2n, 1n, 3n, 4n].map(begin)).snapshot(), 5n)
    const stable = [4n, 1n, 3n, 2n].map((producerId, index) => {
      const bytes = marker('ABORT', { producerId }).fill(5 + index, 7, 8)
      return state.lastStableOffset(state.apply(bytes, 0)!)
    })
    expect(stable).toEqual([1n, 2n, 2n, 9n])
    const unstable = [5n, 6n, 7n, 8n, 9n].map((offset) => {
      state[advance](offset)
      return state.firstUnstableOffset
    })
    expect(unstable).toEqual([1n, 1n, 2n, 2n, null])
  },
)
