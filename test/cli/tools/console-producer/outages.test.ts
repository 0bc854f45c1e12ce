/** How long a write waits for a cluster that fails it, and what it says of its lines. */
import { describe, expect, test, vi } from 'vitest'
import { Failures } from '../../../../src/cli/tools/console-producer/failures.ts'
import { pause } from '../../../../src/host/clock.ts'
import { createTopics } from '../../../../src/protocol/apis/create-topics.ts'
import { describeConfigs } from '../../../../src/protocol/apis/describe-configs.ts'
import { metadata } from '../../../../src/protocol/apis/metadata.ts'
import {
  type Break,
  countTo,
  denyTopic,
  expectAccounted,
  expectResumable,
  kill,
  refuseWith,
  removeTopic,
  silence,
  writeThrough,
} from './faults.ts'
import {
  type Command,
  deliveryTimeoutMs,
  type InputKind,
  lineGapMs,
  maxBlockMs,
  Stage,
  stallMs,
} from './simulated-command.ts'

const inputs: InputKind[] = ['file', 'pipe', 'slow stream', 'typed']
const commands = inputs.flatMap((input) =>
  ['', '--rate 50', '--sync', '--schema latest'].map((options) => ({ input, options })),
)
const ownTimeout = `--command-property delivery.timeout.ms=${deliveryTimeoutMs}`
const isSlow = (input: InputKind) => input === 'slow stream' || input === 'typed'

/** The checks hold a stream for half a second. */
const measureInputMs = ({ input }: Command): number => (input === 'slow stream' ? 500 : 0)

interface Outage {
  readonly fail: Break
  /** The cluster breaks at the second Produce request, which it stores and doesn't answer. */
  readonly isMidway?: boolean
  readonly repairMs?: number
}

async function write(command: Command, { fail, isMidway = false, repairMs }: Outage) {
  const stage = await Stage.start()
  let brokeAtMs = Number.NaN
  const begin = () => {
    brokeAtMs = stage.cluster.clock.monotonic()
    const repair = fail(stage)
    if (repairMs !== undefined) stage.after(repairMs, repair)
  }
  let requestCount = 0
  stage.cluster.produceFault = () => {
    if (!isMidway || ++requestCount !== 2) return null
    begin()
    return { kind: 'lose-response' }
  }
  if (!isMidway) begin()
  const result = await stage.run(command)
  expect(brokeAtMs, `the write reaches the fault\n${result.stderr}`).not.toBeNaN()
  const { stored, broker } = stage
  return { ...result, stored, waitedMs: result.endMs - brokeAtMs, requests: broker.requests }
}

describe.each([
  {
    name: 'the broker is down',
    fail: kill,
    limitMs: maxBlockMs,
    said: /no broker responded within 4s/,
  },
  {
    name: 'the broker is silent',
    fail: silence,
    limitMs: maxBlockMs,
    said: /no broker responded within 4s/,
  },
  {
    name: 'the topic is missing',
    fail: removeTopic,
    limitMs: maxBlockMs,
    said: /t does not exist/,
  },
  {
    name: 'the topic is denied',
    fail: denyTopic,
    limitMs: 0,
    said: /not authorized to write to t/,
  },
])('if $name', ({ fail, limitMs, said }) => {
  // The check of a schema's registry needs a broker before any line is read.
  const endsUnread = ({ options }: { options: string }) =>
    options === '--schema latest' && (fail === kill || fail === silence)
  const isRetyped = (row: (typeof commands)[number]) =>
    row.input === 'typed' && row.options !== '--sync' && !endsUnread(row)

  test.each(commands.filter((row) => !isRetyped(row)))(
    '$input input with $options waits once, however long it is',
    async (row) => {
      for (const count of isSlow(row.input) ? [2, 20] : [100, 1000]) {
        const command = { ...row, count }
        const { code, stderr, stored, waitedMs, requests } = await write(command, { fail })
        expect({ code, stored }).toEqual({ code: 1, stored: [] })
        expect(stderr).toMatch(said)
        expect(stderr).toContain('Nothing was sent.')
        expect(waitedMs).toBeGreaterThanOrEqual(limitMs - 200)
        expect(waitedMs).toBeLessThanOrEqual(measureInputMs(command) + limitMs + 200)
        expect(requests.length).toBeLessThan(20)
      }
    },
  )

  test.each(commands.filter(isRetyped))(
    'each typed line with $options gets a new limit, and a later one arrives',
    async (row) => {
      const repairMs = limitMs === 0 ? 1.5 * lineGapMs : 2.5 * limitMs
      const result = await write({ ...row, count: 4 }, { fail, repairMs })
      expect(result).toMatchObject({ code: 1, stored: [3, 4] })
      expect(expectAccounted(result, 4).unnamed).toEqual([])
    },
  )

  if (limitMs === 0) return
  test.each(commands)(
    '$input input with $options arrives once if that ends in time',
    async (row) => {
      const count = isSlow(row.input) ? 2 : 100
      const result = await write({ ...row, count }, { fail, repairMs: limitMs - 1300 })
      expect(result).toMatchObject({ code: 0, stored: countTo(count) })
    },
  )
})

describe.each([
  { name: 'is killed', fail: kill, repairMs: deliveryTimeoutMs - 3000 },
  { name: 'falls silent', fail: silence, repairMs: deliveryTimeoutMs - 3000 },
])('if the broker $name midway', ({ fail, repairMs }) => {
  const outlasts = ({ input, options }: (typeof commands)[number]) =>
    isSlow(input) && (options === '' || options === '--schema latest')

  test.each(commands.filter((row) => !outlasts(row)))(
    '$input input with $options waits once, however long it is',
    async (row) => {
      // Of 80 lines, the rest fits into the buffer once the first ones have expired.
      for (const count of [80, 800]) {
        const result = await write({ ...row, count }, { fail, isMidway: true })
        expect(result.code).toBe(1)
        expect(result.waitedMs).toBeGreaterThan(deliveryTimeoutMs - 1500)
        const isFeed = row.input === 'pipe' && !/--rate|--sync/.test(row.options)
        expect(result.waitedMs).toBeLessThan(deliveryTimeoutMs + (isFeed ? stallMs + 500 : 3500))
        expect(expectAccounted(result, count).unnamed).toEqual([])
      }
    },
  )

  test.each(commands.filter(outlasts))(
    '$input input with $options outlasts it, and loses what has expired',
    async (row) => {
      const outage = { fail, isMidway: true, repairMs: 3 * deliveryTimeoutMs }
      // Only a timeout of the user's makes a feed's lines expire.
      const options = row.input === 'typed' ? row.options : `${row.options} ${ownTimeout}`
      const result = await write({ ...row, options, count: 40 }, outage)
      expect(result.code).toBe(1)
      expect(result.stored.slice(-10)).toEqual(countTo(40).slice(-10))
      expect(expectAccounted(result, 40).unnamed).toEqual([])
    },
  )

  test.each(commands)(
    '$input input with $options arrives once if it returns in time',
    async (row) => {
      const count = isSlow(row.input) ? 20 : 200
      const result = await write({ ...row, count }, { fail, isMidway: true, repairMs })
      expect(result).toMatchObject({ code: 0, stored: countTo(count) })
    },
  )
})

describe('a write that has begun', () => {
  const file = { input: 'file', count: 1000 } as const

  test('goes on if the broker returns during its last chance', async () => {
    const result = await write(file, {
      fail: kill,
      isMidway: true,
      repairMs: deliveryTimeoutMs + 500,
    })
    expect([result.code, result.stored.at(-1)]).toEqual([1, 1000])
    expect(expectAccounted(result, 1000).unnamed).toEqual([])
  })

  test.each([
    '',
    '--rate 50',
    '--command-property retries=3',
    '--rate 50 --command-property retries=3',
  ])('with %j ends if too few replicas are in sync for too long', async (options) => {
    const outage = { fail: refuseWith('NOT_ENOUGH_REPLICAS'), isMidway: true }
    const result = await write({ ...file, options }, outage)
    expect(result.stderr).toContain('no record has got through for 10s')
    expect(result.waitedMs).toBeLessThan(deliveryTimeoutMs + 3500)
    expect(expectAccounted(result, 1000).unnamed).toEqual([])
  })

  test('goes on however long its records are refused as invalid', async () => {
    const outage = { fail: refuseWith('INVALID_RECORD'), isMidway: true, repairMs: 20_000 }
    const result = await write({ ...file, count: 50, options: '--rate 2' }, outage)
    expect(result.stored.at(-1)).toBe(50)
  })

  test('outlasts an outage if its buffer is full, but no more input is waiting', async () => {
    const command = {
      input: 'slow stream',
      count: 12,
      linesPerChunk: 3,
      gapMs: 20_000,
      bufferBytes: 200,
      options: ownTimeout,
    } as const
    const result = await write(command, { fail: kill, isMidway: true, repairMs: 35_000 })
    expect(result.stored.at(-1)).toBe(12)
  })

  test('goes on if only one partition is dead', async () => {
    const stage = await Stage.start()
    stage.cluster.addTopic('t', [1, -1])
    const result = await stage.run({ ...file, count: 300, options: '--key-field text' })
    expect(result.endMs).toBeGreaterThan(3 * deliveryTimeoutMs)
    expect(result.stderr).toMatch(/^Wrote 1\d\d of 300 records/m)
    expect(expectAccounted({ ...result, stored: stage.stored }, 300).unnamed).toEqual([])
  })

  test.each([
    { options: '', killMs: null, stored: 100, why: 'goes on to the live partition' },
    { options: '', killMs: 1000, stored: 0, why: 'ends if that one dies too' },
    {
      options: '--partition 1',
      killMs: null,
      stored: 0,
      why: 'ends if no record can go elsewhere',
    },
    { options: '--rate 50', killMs: null, stored: 0, why: 'ends with a rate' },
  ])(
    'and has a long run of records for a dead partition $why',
    async ({ options, killMs, stored }) => {
      const stage = await Stage.start()
      stage.cluster.addTopic('t', [1, -1])
      if (killMs !== null) stage.after(killMs, () => stage.kill())
      const partitionOf = (line: number) => (line <= 200 ? 1 : 0)
      const { code, endMs } = await stage.run({
        ...file,
        count: 300,
        partitionOf,
        options: `--input jsonl ${options}`,
      })
      expect([code, stage.stored.length]).toEqual([1, stored])
      expect(endMs < 2 * deliveryTimeoutMs).toBe(stored === 0)
    },
  )

  test('ends after one last chance if its permission is revoked', async () => {
    const outage = { fail: refuseWith('TOPIC_AUTHORIZATION_FAILED'), isMidway: true }
    const result = await write({ ...file, options: '--rate 50' }, outage)
    expect(result.stderr).toContain('writing to t was denied')
    expect(result.waitedMs).toBeLessThan(3500)
  })

  test('ends at a denial of its first batch', async () => {
    const fail = refuseWith('TOPIC_AUTHORIZATION_FAILED')
    const result = await write({ ...file, options: '--rate 1' }, { fail })
    expect(result).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('writing to t was denied'),
    })
    expect(result.waitedMs).toBeLessThan(1000)
  })

  test('outlasts a later denial of a slow stream', async () => {
    const outage = {
      fail: refuseWith('TOPIC_AUTHORIZATION_FAILED'),
      isMidway: true,
      repairMs: 20_000,
    }
    expect((await write({ input: 'slow stream', count: 30 }, outage)).stored.at(-1)).toBe(30)
  })

  test("prints its result in a script that runs console-producer with Jackdaw's options", async () => {
    const command = { ...file, isKafkaTool: true, options: '--input plain' }
    const result = await write(command, { fail: kill, isMidway: true })
    expect(result.stderr).toContain('no record has got through')
    expect(expectAccounted(result, 1000).unnamed).toEqual([])
  })
})

describe('with the default buffer', () => {
  const lineBytes = 10_000
  const sizes = { bufferBytes: null, lineBytes } as const
  const countLines = (mebibytes: number) => Math.floor((mebibytes * 1024 * 1024) / lineBytes)
  /** 500 kB a second, which is more than twice what expires from the buffer. */
  const stream = { ...sizes, input: 'slow stream', linesPerChunk: 10, gapMs: 200 } as const
  const gaveUp = 'no record has got through for 10s'
  /** How long that stream takes to fill 2 MiB. */
  const fillMs = 4200
  const oneWaitMs = deliveryTimeoutMs + 3500

  describe('a stream that overflows it', () => {
    test.each([
      { name: 'killed', fail: kill },
      { name: 'silent', fail: silence },
      { name: 'short of replicas', fail: refuseWith('NOT_ENOUGH_REPLICAS') },
    ])('outlasts a broker that is $name, and keeps the lines that wait', async ({ fail }) => {
      const result = await writeThrough({ ...stream, count: 2500 }, [fail, 5000, 40_000])
      expect(result.stderr).not.toContain(gaveUp)
      expect(result).toMatchObject({ code: 0, stored: countTo(2500) })
    })

    test('keeps lines that arrive one by one', async () => {
      const command = { ...stream, count: 6000, lineBytes: 1000, linesPerChunk: 1 }
      const findArrivalMs = (line: number) =>
        line <= 300 ? line * 20 : line < 6000 ? 6000 : 30_000
      const result = await writeThrough({ ...command, findArrivalMs }, [kill, 5000, 24_000])
      expect(result).toMatchObject({ code: 0, stored: countTo(6000) })
    })

    test('gives up once 32 MiB are waiting', async () => {
      const result = await writeThrough({ ...stream, count: 100_000 }, [kill, 5000])
      expect(result.stderr).toContain(gaveUp)
      const waitingCount = result.readCount - result.stored.length
      expect(waitingCount).toBeGreaterThanOrEqual(countLines(32))
      expect(waitingCount).toBeLessThan(countLines(33))
      // The stream fills the memory in 67 seconds.
      expect(result.endMs).toBeGreaterThan(5000 + 65_000 + deliveryTimeoutMs)
      expect(result.endMs).toBeLessThan(5000 + 69_000 + deliveryTimeoutMs)
      expect(expectAccounted(result, 100_000).unnamed).toEqual([])
    })

    test('gives up one timeout after it ends during the outage', async () => {
      const result = await writeThrough({ ...stream, count: 1500 }, [kill, 5000])
      expect(result.code).toBe(1)
      expect(result.endMs).toBeGreaterThanOrEqual(30_000 + deliveryTimeoutMs)
      expect(result.endMs).toBeLessThan(30_500 + deliveryTimeoutMs)
      expect(expectAccounted(result, 1500).unnamed).toEqual([])
    })

    test('is stored if it ends just as the broker returns', async () => {
      const result = await writeThrough({ ...stream, count: 1500 }, [kill, 5000, 30_000])
      expect(result.stored.at(-1)).toBe(1500)
    })

    test('waits for the full time in a second outage, after a pause', async () => {
      const findArrivalMs = (line: number) => (line <= 600 ? line * 20 : 61_000)
      const command = { ...stream, count: 1200, findArrivalMs }
      const result = await writeThrough(command, [kill, 5000, 50_000], [kill, 60_000, 68_000])
      expect(result.stored.slice(-600)).toEqual(countTo(1200).slice(-600))
    })

    test('returns to the small buffer at an acknowledgement', async () => {
      const stage = await Stage.start()
      stage.after(5000, () => stage.after(15_000, stage.kill()))
      stage.after(29_000, () => stage.after(5000, stage.kill()))
      let readCount = 0
      stage.after(33_000, () => {
        readCount = stage.readCount
      })
      const findArrivalMs = (line: number) => Math.min(line * 20, 30_000)
      await stage.run({ ...stream, count: 3000, findArrivalMs })
      expect(readCount).toBeLessThan(1500 + countLines(7))
      expect(stage.stored.at(-1)).toBe(3000)
    })

    test('ends soon after a signal', async () => {
      const signal: Break = (stage) => {
        stage.signal('SIGTERM')
        return () => {}
      }
      const command = { ...stream, count: 100_000 }
      const result = await writeThrough(command, [kill, 5000], [signal, 20_000])
      expect(result.code).toBe(143)
      expect(result.endMs).toBeLessThan(30_000)
      expect(expectAccounted(result, 100_000).unnamed).toEqual([])
    })

    test.each([
      ['--max-memory-bytes 2097152', fillMs],
      ['--command-property buffer.memory=2097152', fillMs],
      [ownTimeout, 0],
      ['--rate 1000', 0],
      ['--sync', 0],
    ])('waits only once with %s', async (options, beforeMs) => {
      const result = await writeThrough({ ...stream, count: 100_000, options }, [kill, 5000])
      expect(result.code).toBe(1)
      expect(result.endMs).toBeLessThan(5000 + beforeMs + oneWaitMs)
    })
  })

  test.each([
    { input: 'file', mebibytes: 10, readMebibytes: 10 },
    { input: 'pipe', mebibytes: 3, readMebibytes: 3 },
    { input: 'pipe', mebibytes: 10, readMebibytes: 10 },
    { input: 'pipe', mebibytes: 1000, readMebibytes: 65 },
  ] as const)('a $input of $mebibytes MiB waits once', async ({ input, ...row }) => {
    const command = { ...sizes, input, count: countLines(row.mebibytes) }
    const stage = await Stage.start()
    let requestCount = 0
    stage.cluster.produceFault = () => {
      if (++requestCount === 2) stage.kill()
      return null
    }
    const { stderr, endMs } = await stage.run(command)
    // A pipe that fits into the memory has no rest to give up.
    expect(stderr).toContain(
      input === 'pipe' && row.mebibytes < 32 ? 'Everything up to record' : gaveUp,
    )
    expect(endMs).toBeLessThan(input === 'pipe' ? stallMs + deliveryTimeoutMs + 500 : oneWaitMs)
    expect(stage.readCount).toBeLessThanOrEqual(countLines(row.readMebibytes))
  })

  test('an acknowledgement during the last chance cancels giving up', async () => {
    const command = { ...stream, count: 1000, options: '--rate 50' }
    const result = await writeThrough(command, [kill, 5000, 5000 + deliveryTimeoutMs + 500])
    expect(result.stderr).toContain('the time ran out')
    expect(result.stderr).not.toContain(gaveUp)
    expect(result.stored.at(-1)).toBe(1000)
  })

  test("an old failure doesn't shorten the next wait", async () => {
    // The second chunk fails, and 6 MB follow after a pause.
    const findArrivalMs = (line: number) => (line <= 10 ? 0 : line <= 20 ? 3000 : 30_000)
    const command = {
      ...stream,
      count: 2000,
      findArrivalMs,
      options: `--command-property retries=3 ${ownTimeout}`,
    }
    const refuse = refuseWith('NOT_ENOUGH_REPLICAS')
    const result = await writeThrough(command, [refuse, 2500, 10_000], [refuse, 29_000, 36_000])
    expect(result.stderr).toContain('line 11 was not delivered')
    expect(result.stderr).not.toContain(gaveUp)
    expect(result.stored.at(-1)).toBe(2000)
  })

  describe.each(['NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'] as const)(
    'after %s',
    (error) => {
      const refuse = refuseWith(error)
      const command = { ...stream, lineBytes: 100, count: 1500 }
      const shortage = 't has too few in-sync replicas (min.insync.replicas), so its records wait'
      const countWarnings = (stderr: string) => stderr.split(shortage).length - 1

      test.each(['', '--rate 100', '--sync'])(
        'a running write with %j loses nothing',
        async (options) => {
          const result = await writeThrough(
            { ...command, options },
            [refuse, 5000, 13_000],
            [refuse, 20_000, 26_000],
          )
          expect(result).toMatchObject({ code: 0, stored: countTo(1500) })
          expect(countWarnings(result.stderr)).toBe(2)
          expect(result.stderr).toContain(`${shortage} ${options ? 'for up to 10s' : 'in memory'}`)
          expect(result.stderr).not.toContain("isn't taking records")
        },
      )

      test('a write names the shortage within three seconds, once for all partitions', async () => {
        const stage = await Stage.start()
        stage.cluster.addTopic('t', [1, 1, 1])
        stage.after(5000, () => stage.after(8000, refuse(stage)))
        let early = ''
        stage.after(8000, () => {
          early = stage.readStderr()
        })
        const { code, stderr } = await stage.run({ ...command, options: '--key-field text' })
        expect([code, countWarnings(early), countWarnings(stderr)]).toEqual([0, 1, 1])
      })

      test("a write doesn't mention a shortage of half a second", async () => {
        const result = await writeThrough({ ...command, options: '--timeout 0' }, [
          refuse,
          5000,
          5500,
        ])
        expect(result).toMatchObject({ code: 0, stderr: '' })
      })

      test.each([
        { why: 'begins during the shortage', fromMs: 0 },
        { why: 'has its own retries', options: '--command-property retries=3' },
        { why: 'has no idempotence', options: '--command-property enable.idempotence=false' },
        { why: 'is a script for Kafka', isKafkaTool: true },
      ])('a write that $why fails its records quickly', async ({ fromMs = 5000, ...given }) => {
        const stage = await Stage.start()
        stage.after(fromMs, () => refuse(stage))
        const count = fromMs / 20 + 50
        const { stderr, endMs } = await stage.run({ ...command, ...given, count })
        expect(stderr).toMatch(/the retries ran out|Error when sending message/)
        expect(stderr).not.toContain(shortage)
        expect(endMs).toBeLessThan(fromMs + 3000)
      })
    },
  )

  describe('a write that fails', () => {
    /** The broker stores its tenth request without a response, and is then gone. */
    async function writeKeys(count: number, options = '') {
      const stage = await Stage.start()
      stage.cluster.addTopic('t', [1, 1, 1])
      let requestCount = 0
      stage.cluster.produceFault = () => {
        if (++requestCount !== 10) return null
        stage.kill()
        return { kind: 'lose-response' }
      }
      const command = { ...sizes, input: 'file', lineBytes: 1000, count } as const
      const { stderr } = await stage.run({ ...command, options: `--key-field text ${options}` })
      return { stderr, stored: stage.stored }
    }

    test.each([
      { count: 4000, how: 'gives up' },
      { count: 600, how: 'reaches the end of its input' },
    ])('says where to resume if it $how', async ({ count, how }) => {
      const result = await writeKeys(count)
      expect(result.stderr.includes(gaveUp)).toBe(how === 'gives up')
      expect(result.stderr).toMatch(
        /^Wrote at least .*\. Everything up to record \d+ was stored, and nothing after record \d+\.\n$/m,
      )
      const { intact, reached } = expectResumable(result)
      const named = [...result.stderr.matchAll(/^records? (\d+)/gm)].map(([, line]) => Number(line))
      expect(intact + 1).toBe(Math.min(...named))
      expect(reached).toBeLessThan(300)
    })

    test.each([
      { count: 20, end: ' Everything up to record 10 was stored, and nothing after it.\n' },
      // The last ten lines get through.
      { count: 30, end: '\n' },
    ])('says where to resume after a pause only if its last lines failed: $count', async (row) => {
      const findArrivalMs = (line: number) => (line <= 10 ? 0 : line <= 20 ? 6000 : 40_000)
      const command = { ...stream, count: row.count, findArrivalMs, options: ownTimeout }
      const { stderr } = await writeThrough(command, [kill, 5000, 30_000])
      expect(stderr.split('10 were not sent.').at(-1)).toBe(row.end)
    })

    test('gives no such advice with acks=0', async () => {
      const { stderr } = await writeKeys(4000, '--request-required-acks 0')
      expect(stderr).toMatch(/Any later input wasn't sent\.\n$/)
    })
  })

  describe('a denied write', () => {
    const large = { ...sizes, input: 'pipe', lineBytes: 1000, count: 5000 } as const
    const denial = { kind: 'error', error: 'TOPIC_AUTHORIZATION_FAILED' } as const

    test('reads the responses under way, however long it takes to fail its other records', async () => {
      const stage = await Stage.start()
      stage.delayMs = 200
      let requestCount = 0
      stage.cluster.produceFault = () => {
        requestCount++
        return denial
      }
      const { take } = Failures.prototype
      vi.spyOn(Failures.prototype, 'take').mockImplementation(function (this: Failures, failure) {
        stage.suspend(failure.count)
        take.call(this, failure)
      })
      // Requests with larger batches would get a longer timeout.
      const { stderr } = await stage.run({ ...large, options: '--batch-size 16384' })
      expect(requestCount).toBe(2)
      expect(stderr).toMatch(/^Wrote 0 of .* were refused and .* Any later input wasn't sent\.\n$/m)
    })

    test("doesn't wait long for a silent broker, whose batch stays unknown", async () => {
      const stage = await Stage.start()
      let requestCount = 0
      stage.cluster.produceFault = () => (++requestCount === 1 ? denial : { kind: 'no-response' })
      const { stderr, endMs } = await stage.run(large)
      expect(stderr).toContain('may have been stored in t, but none was acknowledged')
      expect(expectResumable({ stderr, stored: stage.stored }).reached).toBe(stage.stored.at(-1))
      expect(endMs).toBeLessThan(2000)
    })
  })

  describe('a first wait that was suspended', () => {
    const pipe = { input: 'pipe', count: 3, bufferBytes: null } as const
    const atTerminal = { machine: { readAnswer: async () => 'y' } }

    describe.each([
      { name: 'a broker', fail: kill, command: pipe },
      { name: 'a topic', fail: removeTopic, command: pipe },
      { name: 'a broker at a terminal', fail: kill, command: { ...pipe, ...atTerminal } },
      {
        name: 'a broker in console-producer',
        fail: kill,
        command: { ...pipe, isKafkaTool: true, options: '--input plain' },
      },
    ])('while it waited for $name', ({ fail, command }) => {
      test.each([5000, 200_000])('finds what has appeared within %i ms', async (ms) => {
        const stage = await Stage.start()
        const repair = fail(stage)
        stage.after(2000, () => {
          stage.suspend(ms)
          // An instant response would overtake the overdue timers.
          stage.delayMs = 110
          repair()
        })
        const result = await stage.run(command)
        expect({ ...result, stored: stage.stored }).toMatchObject({ code: 0, stored: [1, 2, 3] })
      })

      test('tries only once more', async () => {
        const stage = await Stage.start()
        fail(stage)
        stage.after(2000, () => stage.suspend(5000))
        const { stderr, endMs } = await stage.run(command)
        expect(stderr).toContain('Nothing was sent.')
        expect(endMs).toBeLessThan(8500)
      })
    })
  })
})

describe('the first wait', () => {
  const pipe = { input: 'pipe', count: 3 } as const
  const createOnDemand = (stage: Stage) => {
    const create = removeTopic(stage)
    stage.broker.edit(metadata, (_, { request }) => {
      if (request.allowAutoTopicCreation && !stage.cluster.topics.has('t')) create()
    })
  }
  const hold = (api: typeof describeConfigs | typeof createTopics) => (stage: Stage) =>
    stage.broker.on(api, () => new Promise(() => {}))
  const beDistant = (stage: Stage) => {
    stage.delayMs = 700
  }
  const answerSlowly = ({ broker, cluster }: Stage) =>
    broker.edit(metadata, () => pause(cluster.clock, 1200))
  const startLate = (ms: number) => (stage: Stage) => stage.after(ms, stage.kill())
  const patient = '--max-block-ms 1000 --request-timeout-ms 8000'

  test.each([
    { why: 'the broker creates the topic', steps: [createOnDemand] },
    { why: 'a late broker creates the topic', steps: [createOnDemand, startLate(2700)] },
    {
      why: 'a distant broker creates the topic',
      steps: [createOnDemand, beDistant],
      options: '--max-block-ms 1500',
    },
    { why: 'a slow broker creates the topic', steps: [createOnDemand, answerSlowly] },
    {
      why: 'the topic appears at the last moment',
      steps: [(stage: Stage) => stage.after(3700, removeTopic(stage))],
    },
    {
      why: 'a distant handshake outlasts the limit',
      steps: [beDistant],
      options: '--max-block-ms 1500',
    },
    { why: 'the limit is 0', steps: [], options: '--max-block-ms 0' },
    {
      why: 'the limit is the largest long',
      steps: [createOnDemand],
      options: '--max-block-ms 9223372036854775807',
    },
    { why: 'the configs are late', steps: [hold(describeConfigs)], options: patient },
    {
      why: "a new topic's configs are late",
      steps: [createOnDemand, hold(createTopics)],
      options: patient,
    },
    { why: 'the input is later than the limit', steps: [startLate(12_000)], firstLineMs: 10_000 },
  ])("doesn't fail a write if $why", async ({ steps, ...command }) => {
    const stage = await Stage.start()
    for (const step of steps) step(stage)
    const result = await stage.run({ ...pipe, ...command })
    expect({ ...result, stored: stage.stored }).toMatchObject({ code: 0, stored: [1, 2, 3] })
    expect(result.endMs).toBeLessThan(15_000)
  })

  test("doesn't count the time at a prompt", async () => {
    const stage = await Stage.start()
    stage.cluster.addTopic('orders', [1])
    stage.after(12_500, () => stage.cluster.addTopic('ordres', [1]))
    const readAnswer = () => pause(stage.cluster.clock, 10_000).then(() => 'y')
    const result = await stage.run({ ...pipe, topic: 'ordres', machine: { readAnswer } })
    expect(result).toMatchObject({ code: 0, stderr: expect.stringContaining('Create ordres?') })
  })

  test('is shared by a late broker and a missing topic', async () => {
    const stage = await Stage.start()
    removeTopic(stage)
    startLate(2000)(stage)
    const { stderr, endMs } = await stage.run(pipe)
    expect(stderr).toContain('t does not exist')
    expect(endMs).toBeLessThan(maxBlockMs + 500)
  })

  test('lets a broker that appears after more than a minute check the records', async () => {
    const stage = await Stage.start()
    stage.configs = { 'cleanup.policy': 'compact' }
    startLate(65_000)(stage)
    const { stderr } = await stage.run({ ...pipe, options: '--max-block-ms 70000' })
    expect(stderr).toContain('record 1 has no key, but t is compacted. Nothing was sent.')
  })

  test.each([
    { input: 'file', fail: kill, endMs: 2000 },
    { input: 'file', fail: removeTopic, endMs: 2000 },
    { input: 'typed', fail: kill, endMs: 2000 },
    { input: 'pipe', fail: kill, endMs: 12_000 },
    { input: 'pipe', fail: removeTopic, endMs: 12_000 },
  ] as const)('ends at $endMs ms after a signal, with $input input and $fail', async (row) => {
    const stage = await Stage.start()
    row.fail(stage)
    stage.after(2000, () => stage.signal('SIGTERM'))
    expect(await stage.run({ ...pipe, input: row.input, options: '--max-block-ms 60000' })).toEqual(
      {
        code: 143,
        endMs: row.endMs,
        stderr: expect.stringContaining('Stopped before the first record. Nothing was sent.'),
      },
    )
  })

  test('still sends a drained pipe if its topic appears soon after a signal', async () => {
    const stage = await Stage.start()
    stage.after(2500, removeTopic(stage))
    stage.after(1000, () => stage.signal('SIGINT'))
    expect([(await stage.run(pipe)).code, stage.stored]).toEqual([130, [1, 2, 3]])
  })
})

describe('a script for Kafka', () => {
  const countErrors = (stderr: string) => stderr.match(/Error when sending message/g)?.length

  test.each([kill, removeTopic])('waits for each line after %o, and exits with 0', async (fail) => {
    const result = await write({ input: 'pipe', count: 3, isKafkaTool: true }, { fail })
    expect([result.code, countErrors(result.stderr)]).toEqual([0, 3])
    expect(result.waitedMs).toBeGreaterThan(2 * maxBlockMs)
  })

  test('goes on to the end of its input after the broker is killed', async () => {
    const command = { input: 'file', count: 150, isKafkaTool: true } as const
    const result = await write(command, { fail: kill, isMidway: true })
    expect(result.code).toBe(0)
    expect(countErrors(result.stderr)).toBeGreaterThanOrEqual(150 - result.stored.length)
  })
})

describe('a producer whose topic disappears', () => {
  const stream = { input: 'slow stream', count: 12 } as const
  const asked = 'This command asked the cluster to create it'

  test('says each time that it is back, if it returns with the same ID', async () => {
    const stage = await Stage.start()
    const { topics } = stage.cluster
    const topic = topics.get('t')!
    for (const ms of [2000, 12_000]) {
      stage.after(ms, () => topics.delete('t'))
      stage.after(ms + 6000, () => topics.set('t', topic))
    }
    const { stderr } = await stage.run({ ...stream, count: 22 })
    const lines = ['t was deleted', 't is back']
    expect(stderr.match(/t was deleted|t is back/g)).toEqual([...lines, ...lines])
    expect(stage.stored).toEqual(countTo(22))
  })

  test.each([
    { creator: 'the broker, on request', recreateMs: undefined, isNamed: true },
    { creator: 'a user, before the producer notices', recreateMs: 0, isNamed: false },
    { creator: 'a user, after the broker has ignored it', recreateMs: 6000, isNamed: false },
    { creator: 'a quick user, without automatic creation', recreateMs: 1700, isNamed: false },
  ])('names its own request if the creator is $creator: $isNamed', async (row) => {
    const stage = await Stage.start()
    const { cluster } = stage
    if (row.creator.includes('without automatic'))
      stage.configs = { 'auto.create.topics.enable': 'false' }
    const recreate = () => cluster.topics.has('t') || cluster.recreateTopic('t', [1])
    stage.after(2000, () => cluster.topics.delete('t'))
    if (row.recreateMs !== undefined) stage.after(2000 + row.recreateMs, recreate)
    else
      stage.broker.edit(metadata, (_, { request }) => request.allowAutoTopicCreation && recreate())
    const { stderr } = await stage.run(stream)
    expect(stderr).toContain('was created again with 1 partition\n')
    expect(stderr.includes(asked)).toBe(row.isNamed)
  })
})
