/** The transactional ids in ListTransactions with each filter. */
import { expect, test } from 'vitest'
import type { Broker } from '../../src/broker/broker.ts'
import type { Call } from '../../src/broker/handlers/handler.ts'
import listTransactions from '../../src/broker/handlers/list-transactions.ts'
import type { State, TransactionMetadata } from '../../src/transactions/state.ts'

const now = 1_000_000
const known: [string, TransactionMetadata][] = (
  [
    ['payments', 'Ongoing', 1n],
    ['orders', 'Empty', 2n],
    ['from-a-file\n', 'CompleteCommit', 3n],
  ] as const
).map(([id, state, producerId]) => [id, content(state, producerId)])

function content(state: State, producerId: bigint): TransactionMetadata {
  return { state, producerId, startedAt: now - 5000 } as TransactionMetadata
}

test.each([
  { filters: {}, listed: ['payments', 'orders', 'from-a-file\n'], why: 'no filter' },
  {
    filters: { transactionalIdPattern: '' },
    listed: ['payments', 'orders', 'from-a-file\n'],
    why: 'an empty pattern',
  },
  {
    filters: { transactionalIdPattern: '.*' },
    listed: ['payments', 'orders'],
    why: 'a dot, which matches no line break',
  },
  { filters: { stateFilters: ['Ongoing'] }, listed: ['payments'], why: 'a state' },
  { filters: { stateFilters: ['Open'] }, listed: [], unknown: ['Open'], why: 'an unknown state' },
  {
    filters: { stateFilters: ['Open', 'Empty', 'Open'] },
    listed: ['orders'],
    unknown: ['Open'],
    why: 'a known and an unknown state',
  },
  { filters: { producerIdFilters: [2n] }, listed: ['orders'], why: 'a producer id' },
  { filters: { durationFilter: 5000n }, listed: [], why: 'a longer duration' },
  { filters: { transactionalIdPattern: 'pay.*' }, listed: ['payments'], why: 'a pattern' },
])('ListTransactions with $why lists $listed', async ({ filters, listed, unknown = [] }) => {
  const transactions = { list: async () => ({ error: 'NONE', transactions: known }) }
  const request = {
    stateFilters: [],
    producerIdFilters: [],
    durationFilter: -1n,
    transactionalIdPattern: null,
    ...filters,
  }
  const broker = { transactions, clock: { now: () => now } } as unknown as Broker
  const answer = await listTransactions.handle(broker, request, {} as Call)
  const ids = answer.transactionStates.map(
    (each: { transactionalId: string }) => each.transactionalId,
  )
  expect([ids, answer.unknownStateFilters]).toEqual([listed, unknown])
})
