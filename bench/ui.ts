/**
 * What `jackdaw ui` and its page cost: the size of the page, the time until it shows the cluster,
 * and processor time and memory while nothing happens and while 10,000 records a second arrive.
 * Needs Chromium.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { newSession } from '../test/e2e/session.ts'
import { startBrowser, visit } from '../test/support/browser.ts'
import type { Running } from '../test/support/processes.ts'
import { projectRoot } from '../test/support/project.ts'
import { cpuSeconds } from './support/measure.ts'

const loads = 9
const watchedMs = 10_000

const readDist = (name: string) => readFileSync(join(projectRoot, 'dist', name))
// Views that few people open are in scripts of their own, which `import()` loads.
const shared = [
  ...readDist('page.js')
    .toString()
    .matchAll(/from"\.\/([^"]+)"/g),
]
const files = ['page.html', 'page.css', 'page.js', ...shared.map(([, name]) => name!)]
const packed = files.reduce((sum, name) => sum + gzipSync(readDist(name)).length, 0)
console.log(`the page, packed: ${Math.round(packed / 1000)} kB`)

const session = newSession()
const running: Running[] = []
const browser = await startBrowser()
try {
  await session.sh('jackdaw start --brokers 3')
  await session.sh('topics --create --topic clicks --partitions 4 --replication-factor 3')
  const ui = session.start('exec jackdaw ui --no-open --port 0')
  running.push(ui)
  await ui.outputs((output) => output.includes('token='), 30_000)
  const { page } = await visit(browser, /http\S+/.exec(ui.stdout().toString())![0])
  await page.locator('.broker').first().waitFor()

  // Chromium has several renderers. A long loop makes the page's renderer the busiest.
  await page.evaluate('for (const end = Date.now() + 3000; Date.now() < end; );')
  const renderer = await busiestRenderer()
  const workedMs = cpuMs(renderer)
  const shownMs: number[] = []
  for (let i = 0; i < loads; i++) {
    await page.reload({ waitUntil: 'commit' })
    await page.locator('.broker').first().waitFor()
    // The next frame is the first one that shows the brokers.
    shownMs.push(
      await page.evaluate<number>(
        'new Promise((resolve) => requestAnimationFrame(() => resolve(performance.now())))',
      ),
    )
  }
  shownMs.sort((a, b) => a - b)
  console.log(`the cluster is on the screen after ${Math.round(shownMs[loads >> 1]!)} ms`)
  // Unlike the time that passes, it does not grow with the other work of the machine.
  const eachMs = Math.round((cpuMs(renderer) - workedMs) / loads)
  console.log(`the page takes ${eachMs} ms of processor time until then`)

  const report = async (what: string) => {
    const pids = { 'jackdaw ui': ui.child.pid!, 'the page': renderer }
    const before = Object.values(pids).map(cpuMs)
    await pause(watchedMs)
    for (const [index, [name, own]] of Object.entries(pids).entries()) {
      const share = ((cpuMs(own) - before[index]!) / watchedMs) * 100
      console.log(`${what}: ${name} takes ${share.toFixed(1)} % of a core, ${memoryMb(own)} MB`)
    }
  }
  await pause(3000)
  await report('idle')
  await page.goto(new URL('/topics/clicks?from=live', page.url()).href)
  const { brokers } = await session.status()
  running.push(
    session.start(
      `exec producer-perf-test --topic clicks --num-records 400000 --record-size 100 --throughput 10000 --bootstrap-server ${brokers[0]!.address}`,
    ),
  )
  await page.getByText(/\d\d,\d{3} records scanned/).waitFor()
  await report('10,000 records a second')
} finally {
  await browser.close()
  for (const { child } of running) child.kill('SIGKILL')
  await session.end()
}

async function busiestRenderer(): Promise<number> {
  const client = await browser.newBrowserCDPSession()
  const { processInfo } = await client.send('SystemInfo.getProcessInfo')
  const renderers = processInfo.filter(({ type }) => type === 'renderer')
  return renderers.reduce((one, other) => (other.cpuTime > one.cpuTime ? other : one)).id
}

function cpuMs(pid: number): number {
  return cpuSeconds(pid) * 1000
}

/** Memory that is shared with other processes counts in part. */
function memoryMb(pid: number): number {
  const text = readFileSync(`/proc/${pid}/smaps_rollup`, 'latin1')
  return Math.round(Number(/^Pss:\s+(\d+)/m.exec(text)![1]) / 1000)
}
