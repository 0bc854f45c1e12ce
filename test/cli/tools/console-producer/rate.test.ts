/** `produce --rate` with a simulated clock. */
import { expect, test } from 'vitest'
import { pass, play } from '../../../client/support/time.ts'
import { beginCluster, write } from './scripted-write.ts'

const listGaps = (times: number[]) => times.slice(1).map((time, index) => time - times[index]!)

test.each([
  { rate: 5, gapMs: 200, isSync: false },
  { rate: 5, gapMs: 200, isSync: true },
  { rate: 0.5, gapMs: 2000, isSync: false },
])(
  'at a rate of $rate, records are sent and stamped $gapMs ms apart (sync: $isSync)',
  async (row) => {
    const { cluster, partition, listTimestamps } = await beginCluster()
    const arrivals: number[] = []
    cluster.produceFault = () => {
      arrivals.push(cluster.clock.now())
      return null
    }
    expect(await play(cluster.clock, write(cluster, { count: 4, ...row }).code)).toBe(0)
    expect(partition.values).toEqual(['1', '2', '3', '4'])
    expect(listGaps(listTimestamps())).toEqual(Array(3).fill(row.gapMs))
    // The simulated clock moves in steps of 5 ms.
    for (const [index, time] of listTimestamps().entries())
      expect(arrivals[index]! - time).toBeLessThanOrEqual(5)
  },
)

test('a record keeps its own time', async () => {
  const { cluster, listTimestamps } = await beginCluster()
  await play(cluster.clock, write(cluster, { count: 2, rate: 5, timestamp: 1234 }).code)
  expect(listTimestamps()).toEqual([1234, 1234])
})

test('records are held back while the brokers are stalled, and then spaced again', async () => {
  const { cluster, partition, listTimestamps } = await beginCluster()
  const { clock } = cluster
  const { code } = write(cluster, { count: 40, rate: 10 })
  await pass(clock, 450)
  cluster.produceFault = () => ({ kind: 'error', error: 'NOT_ENOUGH_REPLICAS' })
  await pass(clock, 5000)
  cluster.produceFault = () => null
  const endOfStall = clock.now()
  expect(await play(clock, code)).toBe(0)
  expect(partition.values).toHaveLength(40)
  const times = listTimestamps()
  // Five were sent before the stall, and six in the half second that it takes to notice it.
  expect(times.filter((time) => time < endOfStall)).toHaveLength(11)
  expect(Math.min(...listGaps(times))).toBe(100)
})

test('a signal ends the wait at once, and the rest is not sent', async () => {
  const { cluster, partition } = await beginCluster()
  const { input, code, err } = write(cluster, { count: 5, rate: 0.001 })
  await pass(cluster.clock, 100)
  input.interrupt('SIGINT')
  await code
  expect(partition.values).toEqual(['1'])
  expect(err()).toBe(
    "jackdaw produce: Stopped before the end of the input; the rest wasn't sent. Wrote 1 record to t-0 at offset 0.\n",
  )
})
