import { ascending } from '../../base/bigint.ts'
import { controlTypeOf } from '../../protocol/batch/control.ts'
import * as layout from '../../protocol/batch/layout.ts'
import { records } from '../../protocol/batch/reader.ts'
import type { AbortedTransaction } from '../segments/transaction-index.ts'

interface OpenAbort {
  readonly transaction: AbortedTransaction
  /** Whether the log still has batches of the transaction. */
  hasBatches: boolean
}

/**
 * The transactions that the cleaner meets while it reads a log. Records of aborted transactions are
 * removed. A marker is removed when its transaction has no batches left.
 */
export class CleanedTransactions {
  /** Ordered by first offset. */
  #aborted: AbortedTransaction[] = []
  readonly #openAborts = new Map<bigint, OpenAbort>()
  readonly #openCommits = new Set<bigint>()
  #next = 0

  /** Adds the aborted transactions of the segment that is read next. */
  add(transactions: Iterable<AbortedTransaction>): void {
    this.#aborted = [...this.#aborted.slice(this.#next), ...transactions]
    this.#next = 0
    this.#aborted.sort((a, b) => ascending(a.firstOffset, b.firstOffset))
  }

  /** Returns whether the batch belongs to an aborted transaction. */
  onBatchRead(bytes: Uint8Array, at: number): boolean {
    this.#openUpTo(layout.lastOffsetOf(bytes, at))
    if (!layout.isTransactional(bytes, at)) return false
    const producerId = layout.producerIdOf(bytes, at)
    const open = this.#openAborts.get(producerId)
    if (open === undefined) {
      this.#openCommits.add(producerId)
      return false
    }
    open.hasBatches = true
    return true
  }

  /**
   * `isObsolete`: the transaction has no batches left, so the marker may be removed. `aborted`: the
   * aborted transaction that must stay in the `.txnindex`.
   */
  onControlBatchRead(
    bytes: Uint8Array,
    at: number,
  ): { isObsolete: boolean; aborted: AbortedTransaction | null } {
    this.#openUpTo(layout.lastOffsetOf(bytes, at))
    const producerId = layout.producerIdOf(bytes, at)
    for (const { key } of records(bytes, at)) {
      switch (key === null ? null : controlTypeOf(key)) {
        case 'ABORT': {
          const open = this.#openAborts.get(producerId)
          this.#openAborts.delete(producerId)
          return open?.hasBatches ? { isObsolete: false, aborted: open.transaction } : obsolete
        }
        case 'COMMIT':
          return this.#openCommits.delete(producerId) ? needed : obsolete
        default:
          return needed
      }
    }
    // An earlier compaction has removed the marker and kept the empty batch.
    return obsolete
  }

  #openUpTo(offset: bigint): void {
    for (; this.#next < this.#aborted.length; this.#next++) {
      const transaction = this.#aborted[this.#next]!
      if (transaction.firstOffset > offset) return
      const { producerId } = transaction
      if (!this.#openAborts.has(producerId)) {
        this.#openAborts.set(producerId, { transaction, hasBatches: false })
      }
    }
  }
}

const obsolete = { isObsolete: true, aborted: null }
const needed = { isObsolete: false, aborted: null }
