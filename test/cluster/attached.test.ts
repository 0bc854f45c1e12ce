/** Private clusters whose broker processes start while their home is prepared. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { findHome } from '../../src/cluster/home.ts'
import { startBrokers } from '../../src/cluster/start.ts'
import { clusterHost } from '../../src/cluster/system-host.ts'
import type { Processes } from '../../src/host/processes.ts'

test('broker processes that wait for their arguments are killed when the home cannot be prepared', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-attached-'))
  try {
    const home = findHome(join(folder, 'home'), { XDG_STATE_HOME: join(folder, 'state') })
    // The start must read this file, so a folder with its name makes the start fail.
    mkdirSync(join(home.root, 'broker-1.properties'), { recursive: true })
    const events: unknown[] = []
    const exit = deferred<{ code: null; signal: string }>()
    const processes: Processes = {
      ...clusterHost.processes,
      async startDetached({ args }) {
        events.push(args.at(-1))
        return { pid: 4711, ended: exit.promise, send: (text) => events.push(text) }
      },
      signal(...signal) {
        events.push(signal)
        exit.resolve({ code: null, signal: 'SIGKILL' })
        return true
      },
    }
    const start = { all: [1], ids: [1], attached: { removesHome: false } }
    await expect(startBrokers({ ...clusterHost, processes }, home, start)).rejects.toThrow('EISDIR')
    expect(events).toEqual(['--attached=', [4711, 'SIGKILL']])
  } finally {
    rmSync(folder, { recursive: true })
  }
})
