/** `consume --rate` on a scripted cluster, with the real coordinator and a simulated clock. */
import { describe, expect, test } from 'vitest'
import {
  type ConsumeOptions,
  Consumption,
} from '../../../../src/cli/tools/console-consumer/consume.ts'
import type { ConsumerOptions } from '../../../../src/client/consumer/settings.ts'
import { Consumer } from '../../../../src/client/consumer.ts'
import { pause } from '../../../../src/host/clock.ts'
import { fetch } from '../../../../src/protocol/apis/fetch.ts'
import { encodeBatch } from '../../../../src/protocol/batch/encode.ts'
import { begin, type Place } from '../../../client/support/group-of-readers.ts'
import { pass, play } from '../../../client/support/time.ts'
import { scriptedMachine } from '../../machine.ts'

/** Each partition gets its records in one batch, so that a consumer holds them all at once. */
async function beginWith(counts: number[]) {
  const place = await begin()
  for (const [index, count] of counts.entries()) {
    const records = Array.from({ length: count }, () => ({ key: null, value: Buffer.from('v') }))
    const batch = encodeBatch({ baseOffset: 0n, partitionLeaderEpoch: 0 }, records)
    if (count > 0) place.cluster.topics.get('t')!.partitions[index]!.batches.push(batch)
  }
  return place
}

function read(place: Place, options: Partial<ConsumeOptions>, settings: ConsumerOptions = {}) {
  const { clock } = place.cluster
  const printed: { at: number; record: string }[] = []
  const events: string[] = []
  const output = { delayMs: 0 }
  const machine = { ...scriptedMachine(), clock }
  machine.stdout.writeLater = async (bytes) => {
    const records = Buffer.from(bytes).toString().trim().split('\n')
    if (output.delayMs > 0) await pause(clock, output.delayMs)
    output.delayMs = 0
    for (const record of records) printed.push({ at: clock.monotonic(), record })
  }
  const consumer = new Consumer(place.cluster.options(++place.seeds), {
    groupId: 'g',
    autoOffsetReset: 'earliest',
    autoCommitIntervalMs: 100,
    sessionTimeoutMs: 6000,
    heartbeatIntervalMs: 500,
    ...settings,
  })
  consumer.subscribe(
    { topics: ['t'] },
    { revoked: () => void events.push('revoked'), lost: () => void events.push('lost') },
  )
  const consumption = new Consumption({
    consumer,
    formatter: {
      write: ({ partition, cursor }, out) => out.text(`${partition}: ${cursor.offset()}\n`),
    },
    messagesMax: -1,
    timeoutMs: -1,
    bounds: null,
    accepts: null,
    schemas: null,
    skipsErrors: false,
    skipped: () => {},
    commitsFailedRecord: false,
    progress: null,
    ledger: { noteRecords: () => {} },
    machine,
    ...options,
  })
  const ending = consumption.run()
  return {
    consumer,
    consumption,
    printed,
    events,
    output,
    ending,
    records: () => printed.map(({ record }) => record),
    gaps: () => printed.slice(1).map(({ at }, index) => at - printed[index]!.at),
    async close() {
      consumption.stop()
      await play(clock, ending)
      await play(clock, consumer.close())
    },
  }
}

const countCommitted = ({ groups }: Place) =>
  Number([...groups.committed('g', 't').values()].reduce((sum, offset) => sum + offset, 0n))

test.each([
  [5, 200],
  [0.5, 2000],
])('at a rate of %d, records of several partitions are %d ms apart', async (rate, gapMs) => {
  const place = await beginWith([2, 3])
  const reader = read(place, { rate, messagesMax: 5 })
  expect(await play(place.cluster.clock, reader.ending)).toEqual({ kind: 'limit' })
  expect(reader.gaps()).toEqual(Array(4).fill(gapMs))
  expect(place.cluster.clock.monotonic()).toBe(reader.printed[4]!.at)
  await reader.close()
})

test('only the records that pass the filters count', async () => {
  const place = await beginWith([100])
  const accepts: ConsumeOptions['accepts'] = ({ cursor }) => cursor.offset() % 40n === 0n
  const reader = read(place, { rate: 10, messagesMax: 3, accepts })
  await play(place.cluster.clock, reader.ending)
  expect(reader.records()).toEqual(['0: 0', '0: 40', '0: 80'])
  expect(reader.gaps()).toEqual([100, 100])
  await reader.close()
})

test('a blocked output is not followed by a burst', async () => {
  const place = await beginWith([50])
  const reader = read(place, { rate: 10, messagesMax: 8 })
  await place.until(() => reader.printed.length === 2)
  reader.output.delayMs = 3000
  await play(place.cluster.clock, reader.ending)
  expect(reader.gaps()).toEqual([100, 3100, 100, 100, 100, 100, 100])
  await reader.close()
})

test('the wait for a turn is not a wait for a record, and fetches nothing twice', async () => {
  const place = await beginWith([4])
  const offsets: bigint[] = []
  const broker = place.cluster.brokers.get(1)!
  const serve = broker.scriptOf(fetch)!
  broker.on(fetch, (request, call) => {
    const asked = request.topics[0]!.partitions.find(({ partition }) => partition === 0)
    if (asked) offsets.push(asked.fetchOffset)
    return serve(request, call) as never
  })
  const reader = read(place, { rate: 0.25, timeoutMs: 3500 })
  expect(await play(place.cluster.clock, reader.ending)).toEqual({ kind: 'timeout' })
  expect(reader.printed).toHaveLength(4)
  expect(new Set(offsets)).toEqual(new Set([0n, 4n]))
  await reader.close()
})

describe.each<[string, ConsumerOptions]>([
  ['the eager protocol', { assignors: ['range'] }],
  ['the cooperative protocol', { assignors: ['cooperative-sticky'] }],
  ['the consumer protocol', { groupProtocol: 'consumer' }],
])('a slow member with %s', (_, settings) => {
  test('commits what it has printed, stops at once, and is continued exactly', async () => {
    const place = await beginWith([6])
    const first = read(place, { rate: 1 }, settings)
    await place.until(() => {
      expect(countCommitted(place)).toBeLessThanOrEqual(first.printed.length)
      return countCommitted(place) === 3
    })
    first.consumption.stop()
    // The clock stands still.
    expect(await first.ending).toEqual({ kind: 'stopped' })
    await first.close()
    const second = read(place, { rate: 100, messagesMax: 3 }, settings)
    await play(place.cluster.clock, second.ending)
    await second.close()
    expect([...first.records(), ...second.records()]).toEqual(place.written)
  })

  test('prints nothing more of the partitions that a new member takes', async () => {
    const place = await beginWith(Array(6).fill(40))
    const first = read(place, { rate: 20 }, settings)
    await place.until(() => first.printed.length > 3)
    const second = read(place, { rate: 20 }, settings)
    await place.until(() => countCommitted(place) === 240)
    expect(first.events).toContain('revoked')
    expect(second.printed.length).toBeGreaterThan(0)
    expect([...first.records(), ...second.records()].sort()).toEqual(place.written.sort())
    await first.close()
    await second.close()
  })

  test('stays a member at a rate slower than max.poll.interval.ms', async () => {
    const place = await beginWith([3])
    const slow = { ...settings, maxPollIntervalMs: 1500, autoCommitIntervalMs: 60_000 }
    const reader = read(place, { rate: 0.125, messagesMax: 3 }, slow)
    await place.until(() => reader.printed.length === 1)
    const { member } = reader.consumer
    await play(place.cluster.clock, reader.ending)
    expect(reader.gaps()).toEqual([8000, 8000])
    expect(reader.records()).toEqual(place.written)
    expect([reader.events, reader.consumer.member]).toEqual([[], member])
    await reader.close()
  })

  test('holds its records back once its session may have expired', async () => {
    const place = await beginWith([1000])
    const { clock } = place.cluster
    const reader = read(place, { rate: 2 }, settings)
    await place.until(() => reader.printed.length === 1)
    place.groups.refuses = (api) => api.endsWith('Heartbeat')
    await pass(clock, 16_000)
    const count = reader.printed.length
    expect(count).toBeGreaterThan(4)
    await pass(clock, 3000)
    expect(reader.printed).toHaveLength(count)
    place.groups.refuses = () => false
    await place.until(() => reader.printed.length > count)
    await reader.close()
  })
})
