import { expect, test } from 'vitest'
import { Consumption } from '../../../../src/cli/tools/console-consumer/consume.ts'
import { Bounds } from '../../../../src/cli/tools/console-consumer/select/bounds.ts'
import { TailMerge } from '../../../../src/cli/tools/console-consumer/tail-merge.ts'
import { Consumer } from '../../../../src/client/consumer.ts'
import { encodeBatch } from '../../../../src/protocol/batch/encode.ts'
import { begin } from '../../../client/support/group-of-readers.ts'
import { play } from '../../../client/support/time.ts'
import { scriptedMachine } from '../../machine.ts'

const timestamps = [
  [1, 4],
  [3, 5],
  [2, 6],
]

test.each([
  {
    delayMs: 3000,
    timeoutMs: -1,
    printed: '123456',
    ending: 'enough',
    why: 'it waits for a slow one',
  },
  {
    delayMs: 9000,
    timeoutMs: -1,
    printed: '134526',
    ending: 'enough',
    why: 'it gives up the order',
  },
  {
    delayMs: 9000,
    timeoutMs: 1000,
    printed: '1345',
    ending: 'timeout',
    why: 'the others are printed',
  },
])(
  'a merge with a partition that is $delayMs ms late prints $printed: $why',
  async ({ delayMs, timeoutMs, printed, ending }) => {
    const { cluster } = await begin()
    const append = (partition: number) => {
      const records = timestamps[partition]!.map((time) => ({
        key: null,
        value: null,
        timestamp: BigInt(time),
      }))
      const batch = encodeBatch({ baseOffset: 0n, partitionLeaderEpoch: 0 }, records)
      cluster.topics.get('t')!.partitions[partition]!.batches.push(batch)
    }
    append(0)
    append(1)
    cluster.clock.schedule(delayMs, () => append(2))
    const consumer = new Consumer(cluster.options(), {})
    const ranges = [0, 1, 2].map((partition) => ({
      topic: 't',
      partition,
      start: 0n,
      end: 2n,
      isStartInLog: true,
    }))
    const bounds = new Bounds(consumer, ranges, () => {})
    bounds.assign(ranges, { startsAtCommits: false })
    const warnings: string[] = []
    const machine = { ...scriptedMachine(), clock: cluster.clock }
    const consumption = new Consumption({
      ...{ consumer, bounds, timeoutMs, machine },
      source: new TailMerge(consumer, bounds, { warn: (text) => warnings.push(text), timeoutMs }),
      formatter: { write: ({ cursor }, out) => out.text(String(cursor.timestamp())) },
      messagesMax: -1,
      accepts: null,
      schemas: null,
      skipsErrors: false,
      skipped: () => {},
      commitsFailedRecord: false,
      progress: null,
      ledger: { noteRecords: () => {} },
    })
    expect(await play(cluster.clock, consumption.run())).toEqual({ kind: ending })
    await play(cluster.clock, consumer.close())
    expect(machine.out()).toBe(printed)
    expect(warnings).toHaveLength(printed === [...printed].sort().join('') ? 0 : 1)
  },
)
