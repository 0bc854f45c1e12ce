/** A command's client tells a held detail from a slow one. Time is simulated. */
import { expect, onTestFinished, test } from 'vitest'
import { listOffsets } from '../../src/client/admin/offsets.ts'
import { recordTimes } from '../../src/client/admin/record-times.ts'
import { Cluster } from '../../src/client/cluster.ts'
import type { Results } from '../../src/client/result.ts'
import type { ClientSettings } from '../../src/client/settings.ts'
import { pause } from '../../src/host/clock.ts'
import { apiVersions } from '../../src/protocol/apis/api-versions.ts'
import { fetch } from '../../src/protocol/apis/fetch.ts'
import { listOffsets as listOffsetsApi } from '../../src/protocol/apis/list-offsets.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import type { AnyApi } from '../../src/protocol/schema.ts'
import { ScriptedCluster } from './support/scripted-cluster.ts'
import { pass, play } from './support/time.ts'

const at = { topic: 't', partition: 0, offset: 0n, spec: 'latest' as const }
const local = { findLocalCluster: async () => ({ hasAuthorizer: false }) }
const everything = [apiVersions, metadata, listOffsetsApi, fetch]
const unanswered = /didn't answer Fetch in time/

async function begin(settings: Partial<ClientSettings> = {}) {
  const scripted = await ScriptedCluster.start(1)
  const { clock } = scripted
  const broker = scripted.brokers.get(1)!
  scripted
    .addTopic('t', [1])[0]!
    .batches.push(encodeBatch({ baseTimestamp: 1n }, [{ key: null, value: null }]))
  const cluster = new Cluster({ ...scripted.options(), caller: 'command', ...settings })
  onTestFinished(() => cluster.close())
  const delay = (apis: readonly AnyApi[], findDelayMs: () => number) => {
    for (const api of apis) {
      const script = broker.scriptOf(api)!
      broker.on(api, async (...given) => {
        await pause(clock, Math.max(0, findDelayMs()))
        return script(...given) as never
      })
    }
  }
  const describe = (results: Results<typeof at, unknown>) => {
    const result = results.get(at)!
    return result.ok ? 'answered' : result.error.message
  }
  const readAge = () => recordTimes(cluster, [at]).then(describe)
  const readEnd = () => listOffsets(cluster, [at], { timeoutMs: 20_000 }).then(describe)
  const count = (name: string) => broker.requests.filter((api) => api === name).length
  return { cluster, clock, delay, readAge, readEnd, count }
}

test.each([
  { where: 'on the local cluster', settings: local, delayMs: 3500, outcome: /answered/ },
  { where: 'on the local cluster', settings: local, delayMs: 6000, outcome: unanswered },
  { where: 'on another cluster', settings: {}, delayMs: 10_000, outcome: /answered/ },
  { where: 'on another cluster', settings: {}, delayMs: 13_000, outcome: unanswered },
  {
    where: "within the user's timeout",
    settings: { userTimeoutMs: 25_000 },
    delayMs: 25_000,
    outcome: /answered/,
  },
  {
    where: 'in a script for Kafka',
    settings: { caller: 'kafka-script' as const },
    delayMs: 25_000,
    outcome: /answered/,
  },
])('a detail that takes $delayMs ms $where: $outcome', async ({ settings, delayMs, outcome }) => {
  const { cluster, clock, delay, readAge } = await begin(settings)
  cluster.details.doWithout()
  delay([fetch], () => delayMs)
  expect(await play(clock, readAge())).toMatch(outcome)
  expect(cluster.details.listUnanswered()).toHaveLength(outcome === unanswered ? 1 : 0)
})

test('a request overtakes a slow detail, which a command that needs it still gets', async () => {
  const { clock, delay, readAge, readEnd, count } = await begin(local)
  delay([fetch], () => 25_000)
  expect(await play(clock, Promise.all([readAge(), readEnd()]))).toEqual(['answered', 'answered'])
  expect(count('Fetch')).toBe(1)
})

test('a detail that was given up is only requested again later', async () => {
  const { cluster, clock, delay, readAge, readEnd, count } = await begin(local)
  cluster.details.doWithout()
  delay([fetch], () => (count('Fetch') === 1 ? 600_000 : 0))
  for (const _ of [1, 2]) expect(await play(clock, readAge())).toMatch(unanswered)
  expect(await play(clock, readEnd())).toBe('answered')
  await pass(clock, 30_000)
  expect(await play(clock, readAge())).toBe('answered')
})

test.each([0, 400, 2000])('at a round trip of %d ms, details open no connection', async (ms) => {
  const { cluster, clock, delay, readAge, readEnd, count } = await begin(local)
  cluster.details.doWithout()
  delay(everything, () => ms)
  await play(clock, readEnd())
  const handshakes = count('ApiVersions')
  expect(await play(clock, Promise.all([readAge(), readEnd()]))).toEqual(['answered', 'answered'])
  expect(count('ApiVersions')).toBe(handshakes)
})

test('a local broker that is too busy to answer anything keeps its detail', async () => {
  const { cluster, clock, delay, readAge, readEnd } = await begin(local)
  cluster.details.doWithout()
  await play(clock, readEnd())
  const freeAt = clock.monotonic() + 15_000
  delay(everything, () => freeAt - clock.monotonic())
  expect(await play(clock, readAge())).toBe('answered')
})

test("a broker that holds a required request isn't called unresponsive", async () => {
  const { cluster, clock, delay, readEnd } = await begin(local)
  cluster.details.doWithout()
  delay([listOffsetsApi], () => 600_000)
  expect(await play(clock, readEnd())).toMatch(/responds, but didn't answer a request in time/)
})

test('a broker whose every detail is slow gets few new connections', async () => {
  const { cluster, clock, delay, readAge, count } = await begin()
  cluster.details.doWithout()
  delay([fetch], () => 2000)
  for (let round = 0; round < 12; round++) expect(await play(clock, readAge())).toBe('answered')
  expect(count('ApiVersions')).toBeLessThanOrEqual(5)
})
