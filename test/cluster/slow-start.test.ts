/** A broker with many partitions, or after a crash, may need minutes to open them. */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { openingPartitions } from '../../src/broker/status-file.ts'
import { AttachedCluster } from '../../src/cluster/attached.ts'
import { findHome, logPath } from '../../src/cluster/home.ts'
import { startBrokers } from '../../src/cluster/start.ts'
import { clusterHost } from '../../src/cluster/system-host.ts'
import { type Clock, systemClock } from '../../src/host/clock.ts'
import type { Processes } from '../../src/host/processes.ts'

const speed = 1000
const fastClock: Clock = {
  ...systemClock,
  monotonic: () => systemClock.monotonic() * speed,
  schedule: (delayMs, run, options) => systemClock.schedule(delayMs / speed, run, options),
}

const logElections = (count: number) =>
  Array.from({ length: count }, (_, epoch) => `{"leaderId":1,"epoch":${epoch}}`).join('\n')

test.each([
  { logged: logElections(2), givesUpAfterMs: 60_000, why: 'has logged an ordinary election' },
  {
    logged: logElections(9),
    givesUpAfterMs: 60_000,
    why: 'keeps losing its leader',
    error: /did not respond.*\nElections .* keep timing out.*controller.quorum.fetch.timeout.ms/,
  },
  {
    logged: `{"msg":"${openingPartitions}"}`,
    givesUpAfterMs: 120_000,
    why: 'has last opened partitions after 60 s',
  },
])('a start gives up after $givesUpAfterMs ms if the broker $why', async (row) => {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-slow-start-'))
  try {
    const home = findHome(join(folder, 'home'), { XDG_STATE_HOME: join(folder, 'state') })
    let startedAt = 0
    const processes: Processes = {
      ...clusterHost.processes,
      async startDetached() {
        startedAt = fastClock.monotonic()
        appendFileSync(logPath(home, 1), `${row.logged}\n`)
        return { pid: 4711, ended: new Promise<never>(() => {}), send: () => {} }
      },
      signal: () => true,
    }
    const host = { ...clusterHost, clock: fastClock, processes }
    await expect(startBrokers(host, home, { all: [1], ids: [1] })).rejects.toThrow(
      row.error ?? /did not respond[^\n]*$/,
    )
    expect(fastClock.monotonic() - startedAt).toBeGreaterThan(row.givesUpAfterMs)
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test('a temporary cluster that gives up quotes its log, and names none of its files', async () => {
  const ended = deferred<{ code: null; signal: string }>()
  const processes: Processes = {
    ...clusterHost.processes,
    async startDetached({ outputFile }) {
      appendFileSync(outputFile, `${logElections(9)}\n`)
      return { pid: 4711, ended: ended.promise, send: () => {} }
    },
    signal(_, signal) {
      ended.resolve({ code: null, signal })
      return true
    },
  }
  const host = { ...clusterHost, clock: fastClock, processes }
  await expect(AttachedCluster.start(host, { brokers: 1, overrides: [] })).rejects.toThrow(
    /^broker 1 did not respond within 60 s; its log ends with: \S+"epoch":8}\nElections [^/]+$/,
  )
})
