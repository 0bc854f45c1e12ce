import { appendFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { AttachedCluster } from '../../src/cluster/attached.ts'
import type { Exit } from '../../src/cluster/foreground-link.ts'
import { findHome, logPath } from '../../src/cluster/home.ts'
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
    message:
      'broker 1: bad\nbroker 2 exited with code 1 during startup; see HOME/logs/broker-2.log',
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

/** Its broker has written its output and ended by the time that the starter learns its ID. */
function createDyingHost(output: string, exit: Exit = { code: 1, signal: null }) {
  const logs: string[] = []
  const processes: Processes = {
    ...clusterHost.processes,
    async startDetached({ outputFile }) {
      appendFileSync(outputFile, output)
      logs.push(outputFile)
      return { pid: 4711, ended: Promise.resolve(exit), send: () => {} }
    },
  }
  return { host: { ...clusterHost, processes }, logs }
}

const formatUncaught = (report: string) =>
  `/app/setup.cjs:1\nthrow problem\n^\n\n${report}\n\nNode.js v20.19.0\n`
const frames = '    at load (/app/setup.cjs:1:7)\n'

test.each<{ why: string; output: string; exit?: Exit; message: string }>([
  {
    why: 'throws an error with a long stack',
    output: formatUncaught(`TypeError [ERR_X]: no\nDATABASE_URL\n${frames.repeat(500)}`),
    message: 'broker 1 exited during startup: TypeError [ERR_X]: no DATABASE_URL',
  },
  {
    why: 'throws a string',
    output: formatUncaught('oops\n(Use `node --trace-uncaught ...` to show where it was thrown)'),
    message: 'broker 1 exited during startup: oops',
  },
  {
    why: 'complains in colour after a log entry',
    output: '{"level":"info"}\r\n\x1b[31mset API_KEY\x1b[0m\r\n',
    message: 'broker 1 exited during startup: set API_KEY',
  },
  {
    why: 'runs out of memory',
    output: '<--- Last few GCs --->\nFATAL ERROR: heap out of memory\n 1: 0xb8ced1 node::Abort()\n',
    exit: { code: null, signal: 'SIGABRT' },
    message: 'broker 1 exited with SIGABRT during startup: FATAL ERROR: heap out of memory',
  },
  {
    why: 'is killed after unrelated output',
    output: 'tracing is on\n',
    exit: { code: null, signal: 'SIGKILL' },
    message: 'broker 1 exited with SIGKILL during startup',
  },
  { why: 'prints nothing', output: '', message: 'broker 1 exited with code 1 during startup' },
  {
    why: 'has a full disk',
    output: 'jackdaw broker: ENOSPC: no space left on device, write\n',
    message: 'the disk of TMP is full, and starting requires about 1 MB',
  },
])('a temporary cluster names the cause and no file if its broker $why', async (row) => {
  extendTimeouts()
  const { host, logs } = createDyingHost(row.output, row.exit)
  const error = await AttachedCluster.start(host, { brokers: 1, overrides: [] }).catch((e) => e)
  expect(error.message).toBe(row.message.replace('TMP', join(logs[0]!, '..', '..', '..')))
  expect(existsSync(logs[0]!)).toBe(false)
})

test("a lasting cluster quotes this start's error, and names the log", async () => {
  extendTimeouts()
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-failed-start-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const home = findHome(join(folder, 'home'), { XDG_STATE_HOME: join(folder, 'state') })
  const start = (output: string) =>
    startBrokers(createDyingHost(output).host, home, { all: [1], ids: [1] })
  await expect(start('jackdaw broker: an earlier failure\n')).rejects.toThrow('an earlier failure')
  await expect(start('Error: no such module\n')).rejects.toHaveProperty(
    'message',
    `broker 1 exited during startup: Error: no such module; see ${logPath(home, 1)}`,
  )
})
