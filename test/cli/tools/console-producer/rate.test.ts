/** `produce --rate` with a simulated clock. */
import { expect, test } from 'vitest'
import { InterruptibleInput } from '../../../../src/cli/run/interruptible-input.ts'
import type { Input } from '../../../../src/host/stdio.ts'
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
    "jackdaw produce: Stopped before the end of the input; the rest wasn't sent. Wrote 1 record to t-0 at offset 0. The unsent input includes 4 more records.\n",
  )
})

test('a write stops once a batch has expired and nothing else gets through', async () => {
  const { cluster } = await beginCluster()
  const { code } = write(cluster, { count: 1000, rate: 10, settings: { deliveryTimeoutMs: 5000 } })
  await pass(cluster.clock, 450)
  cluster.move('t', 0, -1)
  await expect(play(cluster.clock, code)).rejects.toMatchObject({
    message: 'no record has got through for 5s (delivery.timeout.ms)',
    hint: expect.stringMatching(
      /^Wrote 5 of \d\d records to t; .* Any later input wasn't sent\. Everything up to record 5 was stored, and nothing after it\.$/,
    ),
  })
})

test('a write goes on at its rate if only one partition is out', async () => {
  const { cluster } = await beginCluster()
  const [working] = cluster.addTopic('t', [1, -1])
  let turn = 0
  const settings = { deliveryTimeoutMs: 5000, partitioner: () => turn++ % 2 }
  const beganAt = cluster.clock.now()
  expect(await play(cluster.clock, write(cluster, { count: 200, rate: 10, settings }).code)).toBe(1)
  expect(working!.values).toHaveLength(100)
  // The input takes 20 s. The first expiry holds it up, and the last one ends the write.
  expect(cluster.clock.now() - beganAt).toBeLessThan(31_000)
})

test.each([
  { waiting: '', hasRest: false },
  { waiting: 'more\n', hasRest: true },
])(
  'after a signal, a pipe with $waiting in it has a rest: $hasRest',
  async ({ waiting, hasRest }) => {
    const { clock } = (await beginCluster()).cluster
    let deliver = (_: Uint8Array) => {}
    const pipe: Input = {
      isTerminal: false,
      start({ chunk }) {
        deliver = chunk
      },
      drain: () => void (waiting && clock.schedule(5, () => deliver(Buffer.from(waiting)))),
      pause() {},
      resume() {},
    }
    const input = new InterruptibleInput(pipe, clock, { drainsPipe: false, peeksAtPipe: true })
    const ended = new Promise((end) => input.start({ chunk: () => expect.unreachable(), end }))
    input.interrupt('SIGINT')
    expect(await play(clock, ended)).toMatchObject({ hasRest })
  },
)
