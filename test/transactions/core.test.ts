/** The core of the transaction coordinator. Each test is a rule of KIP-98, KIP-360 or KIP-890. */
import { describe, expect, test } from 'vitest'
import {
  noPartitions,
  type State,
  states,
  transition,
  transitions,
} from '../../src/transactions/state.ts'
import { TransactionHarness, t0 } from './harness.ts'

describe('InitProducerId', () => {
  test('the first producer gets epoch 0, and each later one fences the producers before it', () => {
    const harness = new TransactionHarness()
    expect(harness.init()).toEqual({ error: 'NONE', producerId: 100n, producerEpoch: 0 })
    expect(harness.init()).toEqual({ error: 'NONE', producerId: 100n, producerEpoch: 1 })
    expect(harness.add(100n, 0)).toBe('PRODUCER_FENCED')
    expect(harness.add(100n, 1)).toBe('NONE')
  })

  test.each([
    { timeoutMs: 0, why: 'no timeout' },
    { timeoutMs: 900_001, why: 'more than transaction.max.timeout.ms' },
  ])('fails for an invalid timeout: $why', ({ timeoutMs }) => {
    const harness = new TransactionHarness()
    expect(harness.init(null, timeoutMs).error).toBe('INVALID_TRANSACTION_TIMEOUT')
    expect(harness.transaction.metadata).toBeNull()
  })

  test('aborts an open transaction and lets the client retry', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.add(100n, 0)
    expect(harness.init().error).toBe('CONCURRENT_TRANSACTIONS')
    expect(harness.markers).toMatchObject({ commit: false, producerEpoch: 1, partitions: t0 })
    expect(harness.init().error).toBe('CONCURRENT_TRANSACTIONS')
    harness.marked()
    expect(harness.init()).toEqual({ error: 'NONE', producerId: 100n, producerEpoch: 2 })
    expect(harness.end(100n, 0).error).toBe('PRODUCER_FENCED')
  })

  test('raises the epoch of a producer that sends its epoch, but only once for a repeated request (KIP-360)', () => {
    const harness = new TransactionHarness()
    harness.init()
    const expected = { producerId: 100n, producerEpoch: 0 }
    expect(harness.init(expected).producerEpoch).toBe(1)
    expect(harness.init(expected).producerEpoch).toBe(1)
    expect(harness.init({ producerId: 100n, producerEpoch: 1 }).producerEpoch).toBe(2)
    expect(harness.init(expected).error).toBe('PRODUCER_FENCED')
    expect(harness.init({ producerId: 7n, producerEpoch: 2 }).error).toBe('PRODUCER_FENCED')
  })

  test('returns a new producer id when the epochs are exhausted', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.transaction.metadata = { ...harness.metadata, producerEpoch: 32_765 }
    expect(harness.init()).toMatchObject({ producerId: 100n, producerEpoch: 32_766 })
    expect(harness.init()).toMatchObject({ producerId: 101n, producerEpoch: 0 })
    expect(harness.metadata.previousProducerId).toBe(100n)
    expect(harness.add(100n, 32_766)).toBe('INVALID_PRODUCER_ID_MAPPING')
  })
})

describe('AddPartitionsToTxn', () => {
  test.each([
    { id: 101n, epoch: 0, error: 'INVALID_PRODUCER_ID_MAPPING' },
    { id: 100n, epoch: 1, error: 'PRODUCER_FENCED' },
    { id: 100n, epoch: 0, error: 'NONE' },
  ])('returns $error for producer $id with epoch $epoch', ({ id, epoch, error }) => {
    const harness = new TransactionHarness()
    harness.init()
    expect(harness.add(id, epoch)).toBe(error)
  })

  test('writes nothing if the partitions are already part of the transaction', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.add(100n, 0)
    const { length } = harness.records
    expect(harness.add(100n, 0)).toBe('NONE')
    expect(harness.records).toHaveLength(length)
  })

  test('must be retried while the previous transaction is ending', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.add(100n, 0)
    harness.end(100n, 0)
    expect(harness.add(100n, 1)).toBe('CONCURRENT_TRANSACTIONS')
    harness.marked()
    expect(harness.add(100n, 1)).toBe('NONE')
    expect(harness.metadata.partitions).toEqual(t0)
  })

  test('tells a broker that verifies partitions which ones are missing', () => {
    const harness = new TransactionHarness()
    harness.init()
    const partitions = new Map([['t', new Set([0, 1])]])
    const event = { kind: 'verify' as const, producerId: 100n, producerEpoch: 0, partitions }
    expect(harness.request(event).missing).toEqual(partitions)
    harness.add(100n, 0)
    expect(harness.request(event)).toEqual({
      error: 'NONE',
      missing: new Map([['t', new Set([1])]]),
    })
    expect(harness.request({ ...event, producerEpoch: 3 }).error).toBe('PRODUCER_FENCED')
  })

  test('tells a broker that the producer is fenced, even while the transaction is ending', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.add(100n, 0, 0)
    harness.init()
    const event = { kind: 'verify' as const, producerId: 100n, partitions: t0 }
    expect(harness.request({ ...event, producerEpoch: 0 }).error).toBe('PRODUCER_FENCED')
    expect(harness.request({ ...event, producerEpoch: 1 }).error).toBe('CONCURRENT_TRANSACTIONS')
    const other = { ...event, producerId: 7n, producerEpoch: 1 }
    expect(harness.request(other).error).toBe('INVALID_PRODUCER_ID_MAPPING')
  })
})

describe('EndTxn', () => {
  test('raises the epoch of a client since KIP-890, and repeats its response', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.add(100n, 0)
    const answer = { error: 'NONE', producerId: 100n, producerEpoch: 1 }
    expect(harness.end(100n, 0)).toEqual(answer)
    expect(harness.markers).toMatchObject({ commit: true, producerEpoch: 1, transactionVersion: 2 })
    expect(harness.end(100n, 0).error).toBe('CONCURRENT_TRANSACTIONS')
    // The producer ends its next transaction, which has no partitions, too early.
    expect(harness.end(100n, 1, false).error).toBe('CONCURRENT_TRANSACTIONS')
    harness.marked()
    expect(harness.metadata).toMatchObject({ state: 'CompleteCommit', partitions: noPartitions })
    expect(harness.end(100n, 0)).toEqual(answer)
    expect(harness.end(100n, 0, false).error).toBe('INVALID_TXN_STATE')
    expect(harness.end(100n, 1).error).toBe('INVALID_TXN_STATE')
  })

  test('does not change the epoch of an older client', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.add(100n, 0, 0)
    expect(harness.end(100n, 0, false, 0)).toEqual({
      error: 'NONE',
      producerId: 100n,
      producerEpoch: 0,
    })
    expect(harness.markers).toMatchObject({
      commit: false,
      producerEpoch: 0,
      transactionVersion: 0,
    })
    expect(harness.end(100n, 0, true, 0).error).toBe('CONCURRENT_TRANSACTIONS')
    harness.marked()
    expect(harness.end(100n, 0, false, 0).error).toBe('NONE')
    expect(harness.end(100n, 0, true, 0).error).toBe('INVALID_TXN_STATE')
  })

  test.each([
    { commit: true, version: 0, error: 'INVALID_TXN_STATE' },
    { commit: false, version: 0, error: 'INVALID_TXN_STATE' },
    { commit: true, version: 2, error: 'INVALID_TXN_STATE' },
    { commit: false, version: 2, error: 'NONE' },
  ])(
    'returns $error for a transaction without partitions (commit $commit, version $version)',
    ({ commit, version, error }) => {
      const harness = new TransactionHarness()
      harness.init()
      expect(harness.end(100n, 0, commit, version).error).toBe(error)
      expect(harness.metadata.state).toBe(error === 'NONE' ? 'CompleteAbort' : 'Empty')
    },
  )

  test('returns a new producer id when it exhausts the epochs', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.transaction.metadata = { ...harness.metadata, producerEpoch: 32_766 }
    harness.add(100n, 32_766)
    const answer = { error: 'NONE', producerId: 101n, producerEpoch: 0 }
    expect(harness.end(100n, 32_766)).toEqual(answer)
    expect(harness.markers).toMatchObject({ producerId: 100n, producerEpoch: 32_767 })
    expect(harness.add(101n, 0)).toBe('CONCURRENT_TRANSACTIONS')
    harness.marked()
    expect(harness.end(100n, 32_766)).toEqual(answer)
    expect(harness.add(101n, 0)).toBe('NONE')
  })
})

describe('timeouts', () => {
  test.each([0, 2])(
    'a transaction that takes too long is aborted (client version %i)',
    (version) => {
      const harness = new TransactionHarness()
      harness.init(null, 1000)
      harness.now += 50_000
      harness.play({ kind: 'check-timeout' })
      expect(harness.metadata.state).toBe('Empty')
      harness.add(100n, 0, version)
      harness.now += 1000
      harness.play({ kind: 'check-timeout' })
      expect(harness.metadata.state).toBe('Ongoing')
      harness.now += 1
      harness.play({ kind: 'check-timeout' })
      expect(harness.markers).toMatchObject({ commit: false, producerEpoch: 1 })
      harness.marked()
      expect(harness.add(100n, 0)).toBe('PRODUCER_FENCED')
      expect(harness.end(100n, 0, true, version).error).toBe('PRODUCER_FENCED')
      // The producer can continue with the epoch of the abort.
      const before = { producerId: 100n, producerEpoch: 0 }
      expect(harness.init(before)).toEqual({ error: 'NONE', producerId: 100n, producerEpoch: 1 })
    },
  )

  test('a producer whose last epoch has timed out gets a new producer id from its abort', () => {
    const harness = new TransactionHarness()
    harness.init(null, 1000)
    harness.transaction.metadata = { ...harness.metadata, producerEpoch: 32_766 }
    harness.add(100n, 32_766)
    harness.now += 1001
    harness.play({ kind: 'check-timeout' })
    harness.marked()
    const answer = { error: 'NONE', producerId: 101n, producerEpoch: 0 }
    expect(harness.end(100n, 32_766, false)).toEqual(answer)
    harness.reload()
    expect(harness.end(100n, 32_766, false), 'repeated').toEqual(answer)
    expect(harness.add(101n, 0)).toBe('NONE')
  })

  test('a transaction still times out after the clock was set back', () => {
    const harness = new TransactionHarness()
    harness.init(null, 1000)
    harness.add(100n, 0)
    harness.now -= 600_000
    harness.play({ kind: 'check-timeout' })
    expect(harness.metadata.state).toBe('Ongoing')
    harness.reload()
    harness.now += 1001
    harness.play({ kind: 'check-timeout' })
    expect(harness.markers).toMatchObject({ commit: false })
  })

  test('before transaction.version 2, a producer whose transaction timed out stays fenced', () => {
    const harness = new TransactionHarness()
    harness.transactionVersion = 1
    harness.init(null, 1000)
    harness.add(100n, 0, 0)
    harness.now += 1001
    harness.play({ kind: 'check-timeout' })
    expect(harness.markers).toMatchObject({ producerEpoch: 1, transactionVersion: 0 })
    harness.marked()
    expect(harness.init({ producerId: 100n, producerEpoch: 0 }).error).toBe('PRODUCER_FENCED')
  })

  test('an unused transactional id expires, one with an open transaction does not', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.add(100n, 0)
    harness.now += 5000
    harness.play({ kind: 'check-expiration' })
    expect(harness.metadata.state).toBe('Ongoing')
    harness.end(100n, 0)
    harness.marked()
    harness.now += 1000
    harness.play({ kind: 'check-expiration' })
    expect(harness.transaction.metadata).toBeNull()
    expect(harness.records.at(-1)!.value).toBeNull()
    expect(harness.add(100n, 1)).toBe('INVALID_PRODUCER_ID_MAPPING')
  })
})

describe('a new coordinator', () => {
  test('sends the markers of a decided transaction', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.add(100n, 0)
    harness.end(100n, 0)
    const { markers } = harness
    harness.reload()
    expect(harness.markers).toEqual(markers)
    harness.marked()
    harness.reload()
    expect(harness.markers).toBeNull()
    expect(harness.metadata).toMatchObject({ state: 'CompleteCommit', producerEpoch: 1 })
  })

  test('ignores the markers of an earlier transaction', () => {
    const harness = new TransactionHarness()
    harness.init()
    harness.add(100n, 0)
    harness.end(100n, 0)
    harness.marked()
    harness.add(100n, 1)
    harness.end(100n, 1)
    harness.play({ kind: 'markers-written', producerId: 100n, producerEpoch: 1 })
    expect(harness.metadata.state).toBe('PrepareCommit')
  })
})

describe('a rollback', () => {
  test.each([
    { version: 2, next: 1, why: 'its epoch grows with every transaction' },
    { version: 0, next: 0, why: 'its epoch stays' },
  ])('aborts an open transaction and does not fence its producer: $why', ({ version, next }) => {
    const harness = new TransactionHarness()
    harness.init()
    harness.add(100n, 0, version)
    harness.play({ kind: 'abort' })
    expect(harness.markers).toMatchObject({ commit: false, partitions: t0 })
    harness.marked()
    const ended = { error: 'NONE', producerId: 100n, producerEpoch: next }
    expect(harness.end(100n, 0, false, version)).toEqual(ended)
    expect(harness.add(100n, next, version)).toBe('NONE')
  })

  test('leaves a transactional id without an open transaction alone', () => {
    const harness = new TransactionHarness()
    harness.init()
    const written = harness.records.length
    harness.play({ kind: 'abort' })
    expect(harness.records).toHaveLength(written)
  })
})

test.each(states.flatMap((from) => states.map((to) => ({ from, to }))))(
  'the transition from $from to $to is allowed only if the diagram has it',
  ({ from, to }) => {
    const harness = new TransactionHarness()
    harness.init()
    const metadata = { ...harness.metadata, state: from }
    const isDrawn = (transitions[from] as readonly State[]).includes(to)
    if (isDrawn) expect(transition(metadata, { state: to }).state).toBe(to)
    else expect(() => transition(metadata, { state: to })).toThrow(`no move from ${from} to ${to}`)
  },
)
