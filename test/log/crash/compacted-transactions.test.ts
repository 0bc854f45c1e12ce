// @module-tag slow-file
/**
 * Crashes the cleaner at every operation while it compacts transactions. A consumer must never get
 * records of an aborted transaction, and must get all of a committed one.
 */
import { expect, test } from 'vitest'
import type { Operation, SimDisk } from '../../sim/disk.ts'
import { CompactedTransactions, verifyTransactions } from './compacted-transactions.ts'
import { everywhere } from './everywhere.ts'
import { seedsOf } from './seeds.ts'

const stoppedAt = new Set<string>()

test.each(seedsOf([2, 3]))(
  'transactions survive crashes of the cleaner (seed %i)',
  async (seed) => {
    const live = (observe: (disk: SimDisk, operation: Operation) => void) =>
      new CompactedTransactions(seed, observe)
    const { tried, names } = await everywhere({ seed, steps: 60, live, verify: verifyTransactions })
    expect(tried).toBeGreaterThan(400)
    for (const name of names) {
      for (const what of wanted) if (name.includes(what)) stoppedAt.add(what)
    }
  },
)

const wanted = ['.txnindex.cleaned', '.log.cleaned', '.txnindex.swap', '.log.swap', '.txnindex']

test('the crashes include every step of the cleaner', ({ skip }) => {
  skip(process.env.JACKDAW_CRASH_SEEDS !== undefined, 'the chosen seeds may miss a step')
  expect([...stoppedAt].sort()).toEqual(wanted.sort())
})
