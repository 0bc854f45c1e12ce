/**
 * Every command on a replicated cluster that is slow but healthy: it gives its complete answer and
 * its usual exit code, stores each record once, and opens a bounded number of connections. CI runs
 * a sample. `npm run test:all` runs the whole table, and JACKDAW_BROKER=apache runs it against
 * Apache Kafka.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { SeededRandom } from '../../sim/random.ts'
import type { ProxyOptions } from '../../support/broker-proxy.ts'
import { runsAll } from '../../support/level.ts'
import { bulkRows, type Row, rows } from './rows.ts'
import { openRunner, type Runner, sampleRows } from './runner.ts'

const { JACKDAW_BROKER: broker, JACKDAW_SEED: seed = '1' } = process.env
const random = new SeededRandom(Number(seed))
let runner: Runner

const sample = () => [
  ...sampleRows(rows, runsAll ? 1 : 0.04, random),
  ...sampleRows(runsAll ? bulkRows : [random.pick(bulkRows)], 1, random),
]

beforeAll(async () => {
  runner = await openRunner({ isApache: broker === 'apache', isReplicated: true })
})
afterAll(() => runner?.close())

interface Condition {
  readonly proxy?: ProxyOptions
  /** A broker is away for a while. */
  readonly isAbsence?: true
  readonly isFailover?: true
}

/** Three for each broker, and as many again for probes and for a command's second client. */
const connectionsMax = 20
/** An absent broker is tried about once a second on each of them. */
const absenceConnectionsMax = 100

const namesAbsent =
  /brokers? \d.*(n't respond|unreachable|down|offline)|^ +\d +(unreachable|down|fenced)|^NO (broker \d|127)|\(id: \d[^)]*\) -> ERROR/im

/** Runs a row, and applies the one rule. Returns its requests. */
async function judge(row: Row, condition: Condition, scratch?: string): Promise<string[]> {
  const { isAbsence, isFailover } = condition
  const run = await runner.start(row, condition.proxy, scratch)
  const { code, output, story } = await run.finish()
  const { connections, requests } = run.traffic
  expect(connections, story).toBeLessThanOrEqual(isAbsence ? absenceConnectionsMax : connectionsMax)
  if (row.isPerBroker && isAbsence && namesAbsent.test(output)) return requests
  if (isFailover && row.failoverRefusal?.test(output)) return requests
  // A fenced broker is no longer part of the cluster.
  const moved =
    row.failoverAnswer ?? (row.isPerBroker && row.command !== 'doctor' && row.offlineAnswer)
  const absent = run.findAbsent((isFailover && moved) || row.answer, output)
  expect({ code, absent }, story).toEqual({ code: row.code ?? 0, absent: [] })
  await run.awaitEffect(story)
  return requests
}

/** The proxy causes these, so they can all happen at once. */
describe.concurrent('behind a proxy', () => {
  test.each(sample())('under a quota: %s', async (_, row) => {
    // The throttle is longer than the producers' request timeout.
    await judge(row, { proxy: { quota: { bytes: 1_000_000, throttleMs: 2000 } } })
  })

  test.each(sample())('while a broker pauses for 7 s: %s', async (_, row) => {
    await judge(row, { proxy: { paused: { index: 1, durationMs: 7000 } }, isAbsence: true })
  })

  test.each(sample())('with a slow answer to one API: %s', async (_, row, chance) => {
    const used = [...new Set(await judge(row, {}))]
    const api = used[Math.floor(chance * used.length)]!
    // A late handshake is a pause of that broker.
    const absence = api === 'ApiVersions' && ({ isAbsence: true } as const)
    await judge(row, { proxy: { slow: { api, delayMs: 5000 } }, ...absence })
  })

  test.each(sample())('with low size limits: %s', async (_, row) => {
    const scratch = await runner.createScratch(row)
    for (const topic of scratch === 'none' ? [] : [scratch, `${scratch}-target`]) {
      const line = `configs --alter --topic ${topic} --add-config max.message.bytes=100000`
      expect(await runner.runDirectly(line)).toMatchObject({ code: 0 })
    }
    await judge(row, { proxy: { requestBytesMax: 300_000 } }, scratch)
  })
})

interface Failover {
  /** Runs just before the commands start. */
  readonly begin?: () => Promise<void>
  /** Runs beside them. */
  readonly meanwhile?: () => Promise<void>
  readonly end?: () => Promise<void>
  readonly proxy?: ProxyOptions
}

const failovers: Record<string, Failover> = {
  'just after a broker was killed': {
    begin: () => runner.site.killBroker(),
    end: () => runner.site.startBroker(),
  },
  'while a broker is silent until it is replaced': {
    begin: () => runner.site.silenceBroker(true),
    end: () => runner.site.silenceBroker(false),
  },
  'during a rolling restart': {
    // On a long link, each command lasts until a restart hits it.
    proxy: { roundTripMs: 400 },
    async meanwhile() {
      for (const id of [2, 3, 1]) {
        await runner.site.stopBroker(id)
        await runner.site.startBroker(id)
        await runner.site.awaitHealth({ isPreferred: false })
      }
    },
  },
}

/** These happen to the brokers themselves, so a few commands share each one. */
const waveSize = 11
const names = Object.keys(failovers)

describe.each(runsAll ? names : [random.pick(names)])('%s', (name) => {
  const { begin, meanwhile, end, proxy = {} } = failovers[name]!
  const chosen = sample()
  const waves = Array.from({ length: Math.ceil(chosen.length / waveSize) }, (_, index) =>
    chosen.slice(index * waveSize, (index + 1) * waveSize),
  )

  test.each(
    waves.map(
      (wave) => [[...new Set(wave.map(([, row]) => row.command))].join(', '), wave] as const,
    ),
  )(
    '%s',
    async (_, wave) => {
      await runner.site.awaitHealth({ isPreferred: true })
      const scratches = await Promise.all(wave.map(([, row]) => runner.createScratch(row)))
      await begin?.()
      const condition = { proxy, isAbsence: true, isFailover: true } as const
      const faults = wave.map(([title, row], index) =>
        judge(row, condition, scratches[index]).then(
          () => [],
          (error) => [`${title}: ${error.message}`],
        ),
      )
      await Promise.all([...faults, meanwhile?.()])
      await end?.()
      expect((await Promise.all(faults)).flat()).toEqual([])
    },
    300_000,
  )
})
