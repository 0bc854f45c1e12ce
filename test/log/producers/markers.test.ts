/**
 * Which transaction markers a log accepts: those of the newest coordinator, and with KIP-890 none
 * of an earlier transaction.
 */
import { expect, test } from 'vitest'
import { ProducerState } from '../../../src/log/producers/producer-state.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { assignOffsets } from '../../../src/protocol/batch/validate.ts'
import { endTxnRecord } from '../../../src/protocol/records/control-batch.ts'

const transactional = { producerId: 7n, transactional: true, baseTimestamp: 0n }

function data(producerEpoch: number): Uint8Array {
  const fields = { ...transactional, producerEpoch, baseSequence: 0 }
  return encodeBatch(fields, [{ key: null, value: Buffer.from('v') }])
}

const marker = (producerEpoch: number, coordinatorEpoch: number): Uint8Array =>
  encodeBatch({ ...transactional, producerEpoch, control: true }, [
    endTxnRecord('COMMIT', coordinatorEpoch),
  ])

function stateAfter(...batches: Uint8Array[]): ProducerState {
  const state = new ProducerState()
  for (const [index, batch] of batches.entries()) {
    assignOffsets(batch, { baseOffset: BigInt(index), leaderEpoch: 0 })
    state.apply(batch, 0)
  }
  return state
}

const ended = [data(0), marker(1, 5)]
const open = [...ended, data(1)]

test.each([
  { log: open, at: [2, 5, 2], error: null, why: 'a marker ends the open transaction' },
  {
    log: open,
    at: [1, 5, 2],
    error: 'INVALID_PRODUCER_EPOCH',
    why: 'a late marker of the previous transaction is refused',
  },
  {
    log: open,
    at: [0, 5, 2],
    error: 'INVALID_PRODUCER_EPOCH',
    why: 'a late marker of a much older transaction is refused',
  },
  {
    log: open,
    at: [1, 5, 0],
    error: null,
    why: 'a marker of transaction version 0 has the same epoch as its transaction',
  },
  {
    log: ended,
    at: [1, 5, 2],
    error: null,
    why: 'a marker that is sent again is accepted if no transaction is open',
  },
  {
    log: open,
    at: [2, 4, 2],
    error: 'TRANSACTION_COORDINATOR_FENCED',
    why: 'a marker of an old coordinator is refused',
  },
  {
    log: [data(32_767)],
    at: [32_767, 0, 2],
    error: null,
    why: 'a marker with the highest epoch ends its transaction',
  },
  { log: [], at: [9, 0, 2], error: null, why: 'a marker of an unknown producer is accepted' },
])('$why', ({ log, at, error }) => {
  const [epoch, coordinatorEpoch, transactionVersion] = at as [number, number, number]
  const place = { topicPartition: 't-0', offset: 3n, origin: 'coordinator' as const }
  const batch = marker(epoch, coordinatorEpoch)
  const fault = stateAfter(...log).fault(batch, 0, { ...place, transactionVersion })
  expect(fault?.error ?? null).toBe(error)
})

const commit = endTxnRecord('COMMIT', 0)

test.each([
  ['has no key', [{ ...commit, key: null }]],
  ['has no value', [{ ...commit, value: null }]],
  ['is of another type', [{ ...commit, key: Uint8Array.of(0, 0, 0, 2) }]],
  ['was removed by compaction', []],
])('a control record that %s is accepted and ends no transaction', (_why, records) => {
  const fields = { ...transactional, producerEpoch: 0, control: true, lastOffsetDelta: 0 }
  const batch = encodeBatch({ ...fields, baseOffset: 3n }, records)
  const state = stateAfter(...open)
  const place = { topicPartition: 't-0', offset: 3n, origin: 'coordinator' as const }
  expect(state.fault(batch, 0, { ...place, transactionVersion: 2 })).toBeNull()
  expect(state.apply(batch, 0)).toBeNull()
  expect(state.isInTransaction(7n, 1)).toBe(true)
})
