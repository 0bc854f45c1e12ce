/** Leaves out the records that no transaction has committed, because a copy would be committed. */

import { plural } from '../../base/format.ts'
import type { Cluster } from '../../client/cluster.ts'
import { AbortedRecords } from '../../inspect/messages/aborted.ts'
import type { Match } from '../../inspect/messages/scan.ts'
import type { Positions } from '../../inspect/messages/types.ts'

export class UncommittedRecords {
  readonly #transactions: AbortedRecords
  readonly #source: { readonly topic: string; readonly topicId?: string | undefined }
  aborted = 0
  /** Their transaction, or an earlier one, is open. They may still be sent later. */
  readonly open: Positions[number][] = []

  constructor(cluster: Cluster, source: { topic: string; topicId?: string | undefined }) {
    this.#transactions = new AbortedRecords(cluster)
    this.#source = source
  }

  /** Returns the committed records, and notes the others. */
  async leaveOut(matches: readonly Match[]): Promise<Match[]> {
    const committed: Match[] = []
    for (const match of matches) {
      const { partition, offset, isTransactional } = match
      const outcome = isTransactional
        ? await this.#transactions.findOutcome({ ...this.#source, partition }, offset)
        : 'committed'
      if (outcome === 'committed') committed.push(match)
      else if (outcome === 'aborted') this.aborted++
      else this.open.push({ partition, offset })
    }
    return committed
  }

  get problems(): string[] {
    const describe = (count: number, why: string) =>
      count === 0 ? [] : [`Skipped ${plural(count, 'record')} ${why}.`]
    return [
      ...describe(this.aborted, 'from an aborted transaction'),
      ...describe(this.open.length, 'in or behind a transaction that may still be open'),
    ]
  }
}
