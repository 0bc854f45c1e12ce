import fc from 'fast-check'
import { expect, test } from 'vitest'
import { AbortedTransactions } from '../../src/client/consumer/aborted-transactions.ts'
import { RecordRun } from '../../src/client/consumer/record-run.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { findEarlierProducers, removeRange } from '../../src/log/remove-range.ts'
import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { SimDisk } from '../sim/disk.ts'
import { append, appendMarker, contents, defaults, marker, topicId, world } from './support.ts'

/** Producer 0 has no ID, 1 is idempotent, and the others are transactional. */
const steps = fc.array(
  fc.record({
    producer: fc.integer({ min: 0, max: 3 }),
    ending: fc.constantFrom(null, 'COMMIT' as const, 'ABORT' as const),
  }),
  { maxLength: 10 },
)
type Steps = typeof steps extends fc.Arbitrary<infer T> ? T : never

/** Writes to a log, and knows which offsets a `read_committed` consumer must get. */
class Model {
  log: PartitionLog
  committed: bigint[] = []
  readonly #open = new Map<number, bigint[]>()
  readonly #sequences = new Map<number, number>()

  constructor(log: PartitionLog) {
    this.log = log
  }

  write(list: Steps): void {
    for (const { producer, ending } of list) {
      const baseSequence = this.#sequences.get(producer) ?? 0
      this.#sequences.set(producer, baseSequence + 2)
      const identity = { producerId: BigInt(producer), producerEpoch: 0, baseSequence }
      const { baseOffset } = append(this.log, {
        records: ['a=1', 'b=2'],
        ...(producer > 0 && { ...identity, transactional: producer > 1 }),
      })
      const offsets = [baseOffset, baseOffset + 1n]
      if (producer <= 1) this.committed.push(...offsets)
      else this.#open.set(producer, [...(this.#open.get(producer) ?? []), ...offsets])
      if (producer > 1 && ending !== null) this.#end(producer, ending)
    }
    this.log.advanceHighWatermark(this.log.logEndOffset)
  }

  endAll(ending: 'COMMIT' | 'ABORT'): void {
    for (const producer of [...this.#open.keys()]) this.#end(producer, ending)
    this.log.advanceHighWatermark(this.log.logEndOffset)
  }

  #end(producer: number, ending: 'COMMIT' | 'ABORT'): void {
    appendMarker(this.log, marker(ending, { producerId: BigInt(producer) }))
    if (ending === 'COMMIT') this.committed.push(...this.#open.get(producer)!)
    this.#open.delete(producer)
  }
}

function readCommitted(log: PartitionLog): bigint[] {
  const offsets: bigint[] = []
  const upTo = log.lastStableOffset
  for (let startOffset = 0n; startOffset < upTo; ) {
    const { bytes } = log.read(startOffset, { bytesMax: 200, upTo, atLeastOneBatch: true })
    const aborted = new AbortedTransactions(log.abortedTransactions(startOffset, bytes, upTo))
    const fetched = { topic: 't', partition: 0, bytes, startOffset, aborted, checkCrcs: true }
    const run = new RecordRun(fetched, new RecordCursor())
    while (run.next()) offsets.push(run.offset())
    expect(run.position, 'a consumer makes progress').toBeGreaterThan(startOffset)
    startOffset = run.position
  }
  return offsets
}

test('removing a range leaves the other records, offsets and producers as they were', async () => {
  const rounds = fc.array(fc.record({ removed: steps, isKilled: fc.boolean() }), {
    minLength: 1,
    maxLength: 3,
  })
  const scenario = fc.record({
    seeds: steps,
    rounds,
    later: steps,
    segmentBytes: fc.constantFrom(300, 1 << 20),
  })
  const property = fc.asyncProperty(scenario, async ({ seeds, rounds, later, segmentBytes }) => {
    const config = { ...defaults, segmentBytes, indexIntervalBytes: 100 }
    let { disk, logs } = await world(new SimDisk(), { config: () => config })
    const model = new Model(logs.create('t', 0, topicId, config))
    // A transaction may begin before the range and end in it.
    model.write(seeds)
    const from = model.log.logEndOffset
    const seedRecords = contents(model.log)
    for (const { removed, isKilled } of rounds) {
      model.write(removed)
      model.endAll('ABORT')
      const to = model.log.logEndOffset
      removeRange(model.log, { from, to }, findEarlierProducers(model.log, from))
      model.committed = model.committed.filter((offset) => offset < from)
      if (isKilled) {
        ;({ disk, logs } = await world(disk.afterKill(), { config: () => config }))
        model.log = logs.get('t', 0)!
        model.log.advanceHighWatermark(to)
      }
      expect([model.log.logEndOffset, model.log.lastStableOffset]).toEqual([to, to])
      expect(contents(model.log).filter((text) => /[ab]=/.test(text))).toEqual(
        seedRecords.filter((text) => /[ab]=/.test(text)),
      )
    }
    model.write(later)
    model.endAll('COMMIT')
    expect(readCommitted(model.log)).toEqual(model.committed.toSorted((a, b) => Number(a - b)))
    await logs.close({ brokerEpoch: 1n })
  })
  await fc.assert(property, { seed: 1, numRuns: 200 })
})

test('a producer that only a snapshot knows continues its sequence after a crash', async () => {
  let { disk, logs } = await world(new SimDisk())
  const model = new Model(logs.create('t', 0, topicId, defaults))
  const write = () => model.write([{ producer: 1, ending: null }])
  const revertTo = (from: bigint) =>
    removeRange(model.log, { from, to: from + 2n }, findEarlierProducers(model.log, from))
  const restart = async () => {
    ;({ disk, logs } = await world(disk.afterKill()))
    model.log = logs.get('t', 0)!
  }
  write()
  model.log.roll()
  revertTo(0n)
  await logs.close({ brokerEpoch: 1n })
  await restart()
  write()
  revertTo(2n)
  await restart()
  write()
  expect(model.log.logEndOffset).toBe(6n)
  await logs.close({ brokerEpoch: 1n })
})
