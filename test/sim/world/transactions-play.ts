/**
 * Plays one seed of transactions. Brokers fail, responses get lost, several producers share a
 * transactional id, and some transactions take too long. Each transaction must be there as a whole
 * or not at all, with the outcome that its client knows, and none may stay open for ever.
 */
import type { PartitionLog } from '../../../src/log/partition-log.ts'
import { isControl, producerIdOf } from '../../../src/protocol/batch/layout.ts'
import { records } from '../../../src/protocol/batch/reader.ts'
import type { Trace } from '../trace.ts'
import { batchesOf, ensure } from './history.ts'
import { LedgerWorld, soonMs } from './ledger-world.ts'
import { faultOf } from './play.ts'
import { chooseShape } from './shape.ts'
import { partitions, topic } from './topics.ts'
import { Transactor, transactionTimeoutMs } from './transactor.ts'

async function play(world: LedgerWorld, seed: number): Promise<void> {
  const { brokers, time, net, random, trouble } = world
  await world.prepare(partitions)
  const ids = brokers.map(({ id }) => id)
  const transactors = ['a', 'b', 'c', 'd'].map(
    (name, index) =>
      new Transactor({
        name,
        // The first two share an id and fence each other; the others have their own.
        transactionalId: index < 2 ? 'shared' : name,
        raises: (index + seed) % 2 === 0,
        triesMax: random.pick([1, 3, 12]),
        brokers: ids,
        time,
        net,
        random,
      }),
  )
  let failure: unknown = null
  for (const each of transactors) {
    each.run().catch((error) => {
      failure = error
    })
  }
  await world.until(soonMs, 'a transaction is committed', () =>
    transactors.some(({ committed }) => committed.size > 0),
  )
  world.aimedApis.push('EndTxn')
  await trouble.run(8000)
  trouble.end()
  const before = transactors.map(({ committed }) => committed.size)
  await world.until(soonMs, 'all clients commit again', () =>
    transactors.every(({ committed }, i) => i < 2 || committed.size > before[i]! + 5),
  )
  for (const each of transactors) each.isOver = true
  await world.until(soonMs, 'all have ended', () => transactors.every(({ isIdle }) => isIdle))
  // A client may have given up in the middle of a transaction, which then ends by its timeout.
  await world.run(transactionTimeoutMs)
  await world.until(soonMs, 'all transactions have ended', () => isStable(world))
  if (failure !== null) throw failure
  const found = Array.from({ length: partitions }, (_, partition) =>
    committedIn(world.leading(topic, partition)!),
  )
  judge(transactors, found)
}

/**
 * Checks that each transaction is in all partitions or in none, once, and with the outcome that its
 * client knows.
 */
function judge(transactors: readonly Transactor[], found: readonly string[][]): void {
  const [one = []] = found
  const seen = new Set(one)
  for (const each of found) {
    ensure(new Set(each).size === each.length, 'a transaction is there twice')
    ensure(
      each.length === one.length && each.every((value) => seen.has(value)),
      'a transaction is only in some of the partitions',
    )
  }
  for (const { committed, aborted } of transactors) {
    for (const value of committed)
      ensure(seen.has(value), `transaction ${value} was committed and is lost`)
    for (const value of aborted)
      ensure(!seen.has(value), `transaction ${value} was aborted and is there`)
  }
  const count = transactors.reduce((sum, { committed }) => sum + committed.size, 0)
  ensure(count > 10, `only ${count} transactions were committed`)
}

function isStable(world: LedgerWorld): boolean {
  if (!world.inSync()) return false
  const names = [...world.brokers[0]!.node!.image.topicsByName.values()]
  return names.every(({ name, partitions: all }) =>
    all.every((_, partition) => {
      const log = world.leading(name, partition)
      return log !== null && log.lastStableOffset === log.logEndOffset
    }),
  )
}

/** The committed values in the log. Also checks that no two transactions share a marker. */
function committedIn(log: PartitionLog): string[] {
  const open = new Map<bigint, string[]>()
  const committed: string[] = []
  for (const batch of batchesOf(log, 0n, log.logEndOffset)) {
    const producerId = producerIdOf(batch)
    const values = open.get(producerId) ?? []
    open.set(producerId, values)
    if (!isControl(batch)) {
      for (const { value } of records(batch)) values.push(Buffer.from(value!).toString())
      continue
    }
    ensure(new Set(values).size <= 1, `the transactions ${values} share one marker in ${log.name}`)
    const [marker] = records(batch)
    if (Buffer.from(marker!.key!).readInt16BE(2) === 1) committed.push(...values)
    open.delete(producerId)
  }
  return committed
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playTransactionsSeed(seed: number, trace?: Trace): Promise<string | null> {
  const world = new LedgerWorld({
    seed,
    shape: chooseShape(seed),
    voters: 3,
    others: seed % 2,
    troubleMs: 0,
    trace,
  })
  return faultOf(seed, world, play(world, seed))
}
