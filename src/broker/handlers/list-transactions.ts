import { re2 } from '../../base/re2.ts'
import { listTransactions } from '../../protocol/apis/list-transactions.ts'
import { code } from '../../protocol/errors.ts'
import { states, type TransactionMetadata } from '../../transactions/state.ts'
import { handler } from './handler.ts'

const isState = (name: string): boolean => (states as readonly string[]).includes(name)

export default handler(listTransactions, async ({ transactions, clock }, request) => {
  const unknownStateFilters = [...new Set(request.stateFilters)].filter((each) => !isState(each))
  const pattern = request.transactionalIdPattern ? re2(request.transactionalIdPattern) : null
  if (pattern !== null && 'fault' in pattern) {
    const errorCode = code('INVALID_REGULAR_EXPRESSION')
    return { errorCode, unknownStateFilters: [], transactionStates: [] }
  }
  const { error, transactions: known } = await transactions.list()
  const filters = {
    // Unknown states match no transaction.
    states: request.stateFilters,
    producerIds: request.producerIdFilters,
    durationMs: request.durationFilter,
    matches: (id: string) => pattern?.matches(id) ?? true,
  }
  const now = clock.now()
  const listed = known.filter(([id, metadata]) => isListed(id, metadata, filters, now))
  return {
    errorCode: code(error),
    unknownStateFilters,
    transactionStates: listed.map(([transactionalId, { producerId, state }]) => ({
      transactionalId,
      producerId,
      transactionState: state,
    })),
  }
})

/** The filters of ListTransactions (KIP-664, KIP-994, KIP-1152). */
interface Filters {
  readonly states: readonly string[]
  readonly producerIds: readonly bigint[]
  /** The minimum duration of the transaction. Negative: any. */
  readonly durationMs: bigint
  readonly matches: (transactionalId: string) => boolean
}

function isListed(
  id: string,
  metadata: TransactionMetadata,
  filters: Filters,
  now: number,
): boolean {
  const { state, producerId, startedAt } = metadata
  if (filters.producerIds.length > 0 && !filters.producerIds.includes(producerId)) return false
  if (filters.states.length > 0 && !filters.states.includes(state)) return false
  if (filters.durationMs >= 0n && BigInt(now - startedAt) <= filters.durationMs) return false
  return filters.matches(id)
}
