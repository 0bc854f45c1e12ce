/** A pipe's lines wait out an outage in memory. outages.test.ts has the other inputs. */
import { describe, expect, test } from 'vitest'
import { SeededRandom } from '../../../sim/random.ts'
import { runsAll } from '../../../support/level.ts'
import {
  type Break,
  countTo,
  expectAccounted,
  kill,
  refuseWith,
  silence,
  writeThrough,
} from './faults.ts'
import { deliveryTimeoutMs, Stage, stallMs } from './simulated-command.ts'

const dayMs = 86_400_000
const feed = { input: 'slow stream', bufferBytes: null, count: 60 } as const
const failDisk = refuseWith('KAFKA_STORAGE_ERROR')
const waits = "t-0 isn't taking records, so they wait in memory"
const signal: Break = (stage) => {
  stage.signal('SIGTERM')
  return () => {}
}
/** The broker stores the next request, and is gone before it has responded. */
const loseAcknowledgement: Break = (stage) => {
  let restart = () => {}
  stage.cluster.produceFault = () => {
    stage.cluster.produceFault = () => null
    restart = stage.kill()
    return { kind: 'lose-response' }
  }
  return () => {
    stage.cluster.produceFault = () => null
    restart()
  }
}

describe('a feed', () => {
  test.each([
    { name: 'is killed', fail: kill },
    { name: 'is silent', fail: silence },
    { name: 'has a disk error', fail: failDisk },
    { name: 'loses an acknowledgement', fail: loseAcknowledgement },
  ])('stores every line once if its broker $name for longer than the timeout', async ({ fail }) => {
    const result = await writeThrough(feed, [fail, 3000, 45_000])
    expect(result).toMatchObject({ code: 0, stored: countTo(60) })
    expect(result.stderr).not.toContain('twice')
  })

  test('names an error after five seconds, even if a failover may end it', async () => {
    const result = await writeThrough(feed, [refuseWith('NOT_LEADER_OR_FOLLOWER'), 3000, 10_000])
    expect(result.stderr).toContain(`${waits}; the last attempt got NOT_LEADER_OR_FOLLOWER`)
  })

  test('names the error once for each outage, and not for a short one', async () => {
    const result = await writeThrough(
      feed,
      [failDisk, 3000, 5000],
      [failDisk, 10_000, 25_000],
      [failDisk, 35_000, 50_000],
    )
    const warning = expect.stringContaining(`${waits}; the last attempt got KAFKA_STORAGE_ERROR`)
    expect(result.stderr.split('\n')).toEqual([warning, warning, 'Wrote 60 records to t.', ''])
  })

  test.each([
    { name: 'is killed', fail: kill },
    { name: 'has a disk error', fail: failDisk },
  ])('gets a full timeout after its end if its broker $name', async ({ fail }) => {
    const result = await writeThrough({ ...feed, count: 30 }, [
      fail,
      3000,
      28_000 + deliveryTimeoutMs,
    ])
    expect(result).toMatchObject({ code: 0, stored: countTo(30) })
  })

  test.each([
    '--command-property retries=3',
    '--command-property enable.idempotence=false',
    '--request-required-acks 1',
  ])('with %s ends when its retries run out, instead of going on behind a gap', async (options) => {
    const result = await writeThrough({ ...feed, options }, [failDisk, 3000, 20_000])
    expect([result.code, result.stored]).toEqual([1, countTo(result.stored.length)])
    expect(result.endMs).toBeLessThan(10_000)
    expect(result.stderr).toContain("a batch couldn't be retried any longer")
    expect(expectAccounted(result, 60).unnamed).toEqual([])
  })

  test("goes on to the live partitions while one has no leader, and loses none of that one's lines", async () => {
    const stage = await Stage.start()
    const [live] = stage.cluster.addTopic('t', [1, -1])
    let liveCount = 0
    stage.after(stallMs + 3000, () => {
      liveCount = live!.values.length
      stage.cluster.move('t', 1, 1)
    })
    const partitionOf = (line: number) => (line <= 40_000 ? 1 : 0)
    const command = {
      input: 'pipe',
      bufferBytes: null,
      count: 41_000,
      linesPerChunk: 500,
      partitionOf,
    } as const
    const { code } = await stage.run({ ...command, options: '--input jsonl' })
    expect([code, liveCount, stage.stored.length]).toEqual([0, 1000, 41_000])
  })

  test("doesn't expire its backlog while it drains over a slow link", async () => {
    const stage = await Stage.start()
    stage.after(3000, () => {
      const restart = stage.kill()
      stage.after(20_000, () => {
        stage.delayMs = 400
        restart()
      })
    })
    const command = { ...feed, count: 2000, lineBytes: 1000, linesPerChunk: 100 }
    const { code, endMs } = await stage.run({ ...command, options: '--batch-size 8000' })
    expect([code, stage.stored]).toEqual([0, countTo(2000)])
    expect(endMs).toBeGreaterThan(23_000 + deliveryTimeoutMs)
  })

  test('keeps its lines if the process is suspended with a full buffer', async () => {
    const stage = await Stage.start()
    stage.after(3000, () => {
      stage.after(2 * deliveryTimeoutMs + 4000, stage.kill())
      stage.after(3000, () => stage.suspend(2 * deliveryTimeoutMs))
    })
    const findArrivalMs = (line: number) => (line <= 10 ? 0 : line <= 500 ? 4000 : 40_000)
    const command = { ...feed, count: 510, lineBytes: 10_000, linesPerChunk: 10, findArrivalMs }
    expect([(await stage.run(command)).code, stage.stored]).toEqual([0, countTo(510)])
  })

  test.each([
    { outageMs: dayMs - 60_000, stored: countTo(20), said: [] },
    { outageMs: 2 * dayMs, stored: [...countTo(5), ...countTo(20).slice(3)], said: ['4 to 5'] },
  ])(
    'says which lines may repeat if its producer ID can have expired: $outageMs ms',
    async (row) => {
      const stage = await Stage.start()
      stage.after(3500, () => {
        const restart = loseAcknowledgement(stage)
        stage.after(3000, () => {
          stage.suspend(row.outageMs)
          if (row.outageMs > dayMs) stage.cluster.topics.get('t')!.partitions[0]!.producers.clear()
          restart()
        })
      })
      const findArrivalMs = (line: number) => (line <= 3 ? 0 : line <= 5 ? 4000 : line * 1000)
      const { code, stderr } = await stage.run({
        ...feed,
        count: 20,
        findArrivalMs,
        runMsMax: 3 * dayMs,
      })
      const said = [...stderr.matchAll(/lines (.*) may have been stored twice/g)].map(
        (match) => match[1],
      )
      expect({ code, stored: stage.stored, said }).toEqual({
        code: 0,
        stored: row.stored,
        said: row.said,
      })
    },
  )
})

describe('as with any write', () => {
  test('a short pipe that has ended fails quickly', async () => {
    const stage = await Stage.start()
    failDisk(stage)
    const { code, stderr, endMs } = await stage.run({ input: 'pipe', count: 3 })
    expect([code, stderr]).toEqual([1, expect.stringContaining('the retries ran out')])
    expect(endMs).toBeLessThan(3000)
  })

  test.each([
    {
      why: 'has its own timeout',
      options: `--command-property delivery.timeout.ms=${deliveryTimeoutMs}`,
    },
    { why: 'is a script for Kafka', isKafkaTool: true },
    { why: 'is typed', input: 'typed' },
  ] as const)('a stream that $why drops lines and goes on', async ({ why, ...given }) => {
    const { stored } = await writeThrough({ ...feed, count: 30, ...given }, [
      failDisk,
      3000,
      20_000,
    ])
    expect(stored).not.toContain(10)
    expect(stored.at(-1)).toBe(30)
  })

  test("a feed's line that is too large fails alone and at once", async () => {
    const stage = await Stage.start()
    stage.after(3000, () => Object.assign(stage.cluster, { batchBytesMax: 50 }))
    stage.after(6000, () => Object.assign(stage.cluster, { batchBytesMax: Infinity }))
    let early = ''
    stage.after(6000, () => {
      early = stage.readStderr()
    })
    const { code } = await stage.run({ ...feed, count: 12 })
    expect([code, early, stage.stored.at(-1)]).toEqual([
      1,
      expect.stringContaining('not delivered'),
      12,
    ])
  })

  test('a pipe keeps its small buffer on a slow link', async () => {
    const stage = await Stage.start()
    stage.delayMs = 250
    let waitingMax = 0
    stage.cluster.produceFault = () => {
      waitingMax = Math.max(waitingMax, stage.readCount - stage.stored.length)
      return null
    }
    // It flows for longer than the checks hold it, at 1 MB a second.
    const findArrivalMs = (line: number) => (line <= 10 ? 0 : 15_000 + line * 10)
    const command = { ...feed, count: 1500, lineBytes: 10_000, linesPerChunk: 10, findArrivalMs }
    const { code, endMs } = await stage.run({ ...command, options: '--batch-size 30000' })
    expect([code, endMs > 36_000]).toEqual([0, true])
    expect(waitingMax * 10_000).toBeLessThan(2.5 * 1024 * 1024)
  })

  test.each([
    { name: 'killed', fail: kill, signalMs: 8000, endMs: 3000 + deliveryTimeoutMs + 1500 },
    { name: 'killed', fail: kill, signalMs: 19_000, endMs: 25_500 },
    { name: 'failing', fail: failDisk, signalMs: 19_000, endMs: 27_000 },
  ])('a signal at $signalMs ms starts no new wait for a $name broker', async (row) => {
    const result = await writeThrough(feed, [row.fail, 3000], [signal, row.signalMs])
    expect(result.code).toBe(143)
    expect(result.endMs).toBeLessThan(row.endMs)
    expect(expectAccounted(result, 60).unnamed).toEqual([])
  })
})

const faults = [
  kill,
  silence,
  failDisk,
  loseAcknowledgement,
  refuseWith('NOT_ENOUGH_REPLICAS'),
  refuseWith('NOT_LEADER_OR_FOLLOWER'),
]
const memoryBytes = 300_000

test.each(countTo(runsAll ? 300 : 24))(
  'a feed with seed %i stores each line once and in order, or ends and names it',
  async (seed) => {
    const random = new SeededRandom(seed)
    const between = (low: number, high: number) => low + Math.floor(random.number() * (high - low))
    const stage = await Stage.start()
    const partitions = stage.cluster.addTopic('t', Array(between(1, 4)).fill(1))
    const { clock } = stage.cluster
    /** An outage passes for up to 40 seconds step by step, and then for up to three days at once. */
    const arrivals: number[] = []
    let atMs = 4000
    let waitingMax = 0
    for (let line = 0; line < 3; line++) arrivals.push(line * 500)
    for (let left = between(1, 5); left > 0; left--) {
      const fail = faults[between(0, faults.length)]!
      const steppedMs = between(1000, 40_000)
      const skippedMs = [0, 0, between(0, 3_600_000), between(dayMs, 3 * dayMs)][between(0, 4)]!
      const count = between(1, random.chance(0.2) ? 500 : 120)
      const endMs = atMs + steppedMs + skippedMs
      for (let line = 0; line < count; line++)
        arrivals.push(random.chance(0.7) ? atMs + between(0, steppedMs) : endMs + between(0, 4000))
      stage.after(atMs, () => {
        const repair = fail(stage)
        stage.after(steppedMs, () => {
          waitingMax = Math.max(waitingMax, stage.readCount - stage.stored.length)
          stage.suspend(endMs - clock.monotonic())
          if (skippedMs >= dayMs) for (const { producers } of partitions) producers.clear()
          repair()
        })
      })
      atMs = endMs + between(4000, 8000)
    }
    arrivals.sort((a, b) => a - b).push(atMs, atMs)
    const count = arrivals.length - 1
    const { code, stderr } = await stage.run({
      ...feed,
      count,
      lineBytes: 1000,
      findArrivalMs: (line) => arrivals[line - 1]!,
      options: `--max-memory-bytes ${memoryBytes} --key-field text`,
      runMsMax: atMs + 300_000,
    })
    const repeats = [...stderr.matchAll(/records? (.*) may have been stored twice/g)]
      .flatMap(([, ranges]) => [...ranges!.matchAll(/(\d+)(?: to (\d+))?/g)])
      .flatMap(([, first, last = first]) => countTo(Number(last)).slice(Number(first) - 1))
    const stored = partitions.flatMap(({ values }) => {
      const lines = values.map((value) => Number(/line-(\d+)/.exec(value)![1]))
      const firsts = [...new Set(lines)]
      expect(firsts, stderr).toEqual(firsts.toSorted((a, b) => a - b))
      const unnamed = lines.filter(
        (line, index) => lines.indexOf(line) < index && !repeats.includes(line),
      )
      expect(unnamed, stderr).toEqual([])
      return firsts
    })
    // One chunk waits for room, and each line has a key as long as its value.
    expect(waitingMax).toBeLessThan(memoryBytes / 2000 + 10)
    if (code === 0) return expect(stored.toSorted((a, b) => a - b)).toEqual(countTo(count))
    expect(stderr).toContain('no record has got through')
    expect(waitingMax + stage.readCount - stored.length).toBeGreaterThan(memoryBytes / 2000 - 10)
    expect(expectAccounted({ stderr, stored }, count).unnamed).toEqual([])
  },
)
