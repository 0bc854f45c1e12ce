import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findHome } from '../../src/cluster/home.ts'
import { startBrokers } from '../../src/cluster/start.ts'
import { clusterHost } from '../../src/cluster/system-host.ts'
import type { Processes } from '../../src/host/processes.ts'
import { extendTimeouts } from '../support/pauses.ts'

/** Each row has what the brokers log before they exit. */
test.each([
  { why: 'its only broker fails', reasons: ['bad'], message: 'bad' },
  { why: 'all fail alike', reasons: ['bad', 'bad', 'bad'], message: 'brokers 1, 2 and 3: bad' },
  {
    why: 'they fail differently',
    reasons: ['bad', 'worse', 'bad'],
    message: 'brokers 1 and 3: bad\nbroker 2: worse',
  },
  {
    why: 'one gives no reason',
    reasons: ['bad', ''],
    message: 'broker 1: bad\nbroker 2 exited during startup; see HOME/logs/broker-2.log',
  },
])('a start reports each failed broker when $why', async ({ reasons, message }) => {
  extendTimeouts()
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-failed-start-'))
  try {
    const home = findHome(join(folder, 'home'), { XDG_STATE_HOME: join(folder, 'state') })
    const processes: Processes = {
      ...clusterHost.processes,
      async startDetached({ outputFile }) {
        const reason = reasons[Number(/(\d+)\.log$/.exec(outputFile)![1]) - 1]
        if (reason) appendFileSync(outputFile, `jackdaw broker: ${reason}\n`)
        return { pid: 4711, ended: Promise.resolve({ code: 1, signal: null }), send: () => {} }
      },
    }
    const all = reasons.map((_, index) => index + 1)
    const started = startBrokers({ ...clusterHost, processes }, home, { all, ids: all })
    await expect(started).rejects.toHaveProperty('message', message.replace('HOME', home.root))
  } finally {
    rmSync(folder, { recursive: true })
  }
})
