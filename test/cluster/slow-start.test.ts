/** A broker with many partitions, or after a crash, may need minutes to open them. */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openingPartitions } from '../../src/broker/status-file.ts'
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

test.each([
  { logged: 'waiting for the quorum', givesUpAfterMs: 60_000, why: 'has logged nothing else' },
  {
    logged: openingPartitions,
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
        appendFileSync(logPath(home, 1), `{"msg":"${row.logged}"}\n`)
        return { pid: 4711, ended: new Promise<never>(() => {}), send: () => {} }
      },
      signal: () => true,
    }
    const host = { ...clusterHost, clock: fastClock, processes }
    await expect(startBrokers(host, home, { all: [1], ids: [1] })).rejects.toThrow(
      'did not respond',
    )
    expect(fastClock.monotonic() - startedAt).toBeGreaterThan(row.givesUpAfterMs)
  } finally {
    rmSync(folder, { recursive: true })
  }
})
