import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findHome, logPath } from '../../src/cluster/home.ts'
import { startBrokers } from '../../src/cluster/start.ts'
import { clusterHost } from '../../src/cluster/system-host.ts'

const noSpace = 'ENOSPC: no space left on device, write'

test.each(['the start', 'the broker'])(
  'a start explains that the disk is full if %s fails',
  async (who) => {
    const folder = mkdtempSync(join(tmpdir(), 'jackdaw-full-disk-'))
    try {
      const home = findHome(join(folder, 'home'), { XDG_STATE_HOME: join(folder, 'state') })
      const processes = {
        ...clusterHost.processes,
        async startDetached() {
          if (who === 'the start') throw Object.assign(new Error(noSpace), { code: 'ENOSPC' })
          appendFileSync(logPath(home, 1), `jackdaw broker: ${noSpace}\n`)
          return { pid: 4711, ended: Promise.resolve({ code: 1, signal: null }), send: () => {} }
        },
      }
      const started = startBrokers({ ...clusterHost, processes }, home, { all: [1], ids: [1] })
      await expect(started).rejects.toThrow(
        `the disk of ${home.root} is full, and starting requires about 1 MB`,
      )
    } finally {
      rmSync(folder, { recursive: true })
    }
  },
)
