/** The fetches that find the age of each group's oldest unread record. */
import { expect, test, vi } from 'vitest'
import { findFirstRecords } from '../../../src/client/admin/record-times.ts'
import { Producer } from '../../../src/client/producer.ts'
import { orThrow } from '../../../src/client/result.ts'
import { writeRecords } from '../../../src/client/write-records.ts'
import { Connection } from '../../../src/wire/connection.ts'
import { readLastReport, Stage } from '../../cli/simulated/stage.ts'
import { SeededRandom } from '../../sim/random.ts'

/** Writes one batch of this many records and bytes to each partition of t. */
const writeBatch = (stage: Stage, count: number, bytes: number, partitions = [0]) =>
  stage.call(({ settings }) => {
    const value = Buffer.alloc(Math.floor(bytes / count) - 12, 'x')
    const records = partitions.flatMap((partition) =>
      Array.from({ length: count }, () => ({ partition, key: null, value })),
    )
    return writeRecords(settings, [{ topic: 't', records }], {
      batchSize: 1_040_000,
      lingerMs: 1000,
    })
  })

async function open(partitionCount: number, route?: 'TCP'): Promise<Stage> {
  const stage = await Stage.start(route)
  const assignment = new Array(partitionCount).fill(1).join(',')
  await stage.sh(`jackdaw topics --create --topic t --replica-assignment ${assignment}`)
  return stage
}

/** Runs a report at 100 ms per round trip, on the simulated clock. */
async function measure(stage: Stage, line: string) {
  const call = vi.mocked(Connection.prototype.call)
  call.mockClear()
  stage.sim.net.slowMs = 50
  const [began, process] = [stage.now, stage.run(line)]
  await stage.sim.until(() => process.code !== null)
  stage.sim.net.slowMs = 0
  expect(process.code, String(process.read('stderr'))).toBe(0)
  const connections = new Set(call.mock.contexts as Connection[])
  const bytes = [...connections]
    .filter(({ isOpen }) => !isOpen)
    .reduce((sum, { receivedBytes }) => sum + receivedBytes, 0)
  return { trips: Math.round((stage.now - began) / 101), bytes, process }
}

test.for([
  { groups: 60, batches: 60, batchBytes: 16_000, extraTrips: 3, copies: 1.3 },
  { groups: 300, batches: 300, batchBytes: 9000, extraTrips: 4, copies: 2.3 },
  { groups: 60, batches: 60, batchBytes: 33_000, extraTrips: 4, copies: 1.4 },
  { groups: 60, batches: 3, batchBytes: 1_000_000, extraTrips: 3, copies: 2.3 },
])(
  '$groups groups in $batches batches of $batchBytes bytes cost a few more round trips than one',
  async ({ groups, batches, batchBytes, extraTrips, copies }) => {
    const partitions = [0, 1, 2]
    const stage = await open(3, 'TCP')
    for (let index = 0; index < batches; index++)
      await writeBatch(stage, 20, batchBytes, partitions)
    await stage.commit('g0', 't', 0, partitions)
    const one = await measure(stage, 'lag --output json')
    for (let index = 1; index < groups; index++)
      await stage.commit(`g${index}`, 't', (20 * batches * index) / groups, partitions)
    const many = await measure(stage, 'lag --output json')
    const report = JSON.parse(String(many.process.read('stdout')))
    expect(report.filter(({ timeLagMs }: { timeLagMs: number }) => timeLagMs > 0).length).toBe(
      groups,
    )
    expect(many.trips - one.trips).toBeLessThanOrEqual(extraTrips)
    expect(many.bytes / (3 * batches * batchBytes)).toBeLessThan(copies)
  },
)

test.for([1, 2, 3])(
  'a search for many offsets finds what a search for each one does, with seed %i',
  async (seed) => {
    const random = new SeededRandom(seed)
    const stage = await open(1)
    let end = 0
    for (let step = 0; step < 25; step++) {
      const action = random.pick(['commit', 'abort', 'abort', 'write', 'write'])
      if (action === 'write') await writeBatch(stage, 3, random.pick([100, 9000, 70_000]))
      else await stage.sh(`transaction ${action} t a b`)
      end += 3
      await stage.sim.sleep(10)
    }
    await stage.sh(`write cut.json '{"version":1,"partitions":[{"topic":"t","partition":0,"offset":4}]}';
      delete-records --offset-json-file cut.json`)
    const positions = Array.from({ length: end + 2 }, (_, offset) => ({
      topic: 't',
      partition: 0,
      offset: BigInt(offset),
    })).filter(({ offset }) => offset < 6n || random.chance(0.6))
    for (const isolationLevel of ['read_committed', 'read_uncommitted'] as const) {
      const find = async (some: typeof positions) => {
        const found = await stage.call((admin) => findFirstRecords(admin, some, { isolationLevel }))
        return [...found.values()].map((result) => (result.ok ? result.value : result.error.error))
      }
      const each = []
      for (const position of positions) each.push(...(await find([position])))
      expect(await find(positions)).toEqual(each)
    }
  },
)

/** Aborts one transaction with a batch of this size for each record, and then writes a record. */
async function writeAborted(stage: Stage, count: number, batchBytes: number): Promise<void> {
  await stage.call(async ({ settings }) => {
    const producer = new Producer(settings, { transactionalId: 'large', batchSize: 1 })
    await producer.initTransactions()
    const topic = await producer.topic('t')
    for (let index = 0; index < count; index++) {
      topic.append(settings.host.clock.now(), null, Buffer.alloc(batchBytes), [], 0)
      await producer.flush()
    }
    await producer.endTransaction({ committed: false })
    await producer.close()
  })
  await stage.sim.sleep(100)
  await writeBatch(stage, 1, 100)
}

test.for([
  { count: 200, batchBytes: 30_000, isFound: true },
  { count: 80, batchBytes: 1_000_000, isFound: false },
])(
  'searches in one aborted transaction give up after 64 MB: $count batches of $batchBytes bytes',
  async ({ count, batchBytes, isFound }) => {
    const stage = await open(1)
    await writeAborted(stage, count, batchBytes)
    const positions = Array.from({ length: count }, (_, offset) => ({
      topic: 't',
      partition: 0,
      offset: BigInt(offset),
    }))
    const found = await stage.call((admin) =>
      findFirstRecords(admin, positions, { isolationLevel: 'read_committed' }),
    )
    const hasRecord = [...found.values()].map((result) => orThrow(result).timestamp !== null)
    expect(hasRecord[0]).toBe(isFound)
    expect(hasRecord.slice(isFound ? 0 : -60)).not.toContain(false)
  },
)

/** Groups a and b are in batches of 900 kB, of which a quota of 100 kB/s admits one at a time. */
async function openWithQuota(bytesPerSecond = 100_000): Promise<Stage> {
  const stage = await open(1, 'TCP')
  for (const [index, group] of ['a', 'b'].entries()) {
    await writeBatch(stage, 10, 900_000)
    await stage.commit(group, 't', 10 * index)
  }
  await stage.sh(
    `jackdaw configs --alter --entity-type users --entity-default --add-config consumer_byte_rate=${bytesPerSecond}`,
  )
  return stage
}

async function finish(stage: Stage, line: string) {
  const [began, process] = [stage.now, stage.run(line)]
  await stage.sim.until(() => process.code !== null)
  const seconds = Math.floor((stage.now - began) / 1000)
  return { code: process.code, seconds, stderr: String(process.read('stderr')) }
}

test('a live view keeps its lag under a quota, and names the quota', async () => {
  const stage = await openWithQuota(20_000)
  const lag = stage.run('lag --watch --output json')
  const { watch } = await stage.watch()
  await stage.sim.sleep(3000)
  for (let written = 1; written <= 8; written++) {
    await stage.write('t', 1)
    await stage.sim.sleep(4000)
    const lags = [20 + written, 10 + written]
    expect(readLastReport(lag).groups).toMatchObject(lags.map((lag) => ({ lag, timeLagMs: null })))
    expect(watch.view.groups.map(({ lag }) => Number(lag))).toEqual(lags)
  }
  expect(String(lag.read('stderr'))).toMatch(/their ages: broker 1 throttles .* quota/)
})

test('--max-time-lag repeats a throttled fetch until the quota admits it', async () => {
  const stage = await openWithQuota()
  expect(await finish(stage, 'lag --max-time-lag 1h')).toMatchObject({ code: 0, stderr: '' })
})

test('only --max-time-lag waits for a batch that never fits the quota, until its timeout', async () => {
  const stage = await openWithQuota(1000)
  const stderr = expect.stringContaining('quota')
  expect(await finish(stage, 'lag --max-lag 20')).toEqual({ code: 0, seconds: 0, stderr })
  expect(await finish(stage, 'lag')).toEqual({ code: 0, seconds: 0, stderr })
  expect(await finish(stage, 'lag --max-lag 19 --max-time-lag 1h')).toMatchObject({
    code: 1,
    seconds: 0,
  })
  const timed = await finish(stage, 'lag --max-time-lag 1h --timeout 5s')
  expect(timed).toEqual({ code: 1, seconds: 4, stderr })
})

test('the second reading of a gate does not wait for the end of a throttle', async () => {
  const stage = await openWithQuota(1000)
  await finish(stage, 'lag --max-lag 20')
  await stage.fault('Fetch', { delayMs: 2000 })
  const { code, seconds } = await finish(stage, 'lag --max-lag 20')
  expect([code, seconds < 5]).toEqual([0, true])
})

test('a search finds every partition although each response only has room for one', async () => {
  const partitions = [...Array(80).keys()]
  const stage = await Stage.start('TCP', { 'fetch.max.bytes': '1024' })
  await stage.sh(
    `jackdaw topics --create --topic t --replica-assignment ${partitions.map(() => 1)}`,
  )
  await writeBatch(stage, 1, 2000, partitions)
  await stage.commit('g', 't', 0, partitions)
  expect(await finish(stage, 'lag --max-time-lag 1h')).toMatchObject({ code: 0, stderr: '' })
})
