// Takes the picture of `jackdaw ui` for the docs: a cluster with example data, shortly after one of
// its brokers was killed. Needs Chromium and `npm run build`.
//
//   node scripts/picture.mjs
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import './ts.mjs'

const { startBrowser, visit } = await import('../test/support/browser.ts')
const { newSession } = await import('../test/e2e/session.ts')

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const topics = { orders: 6, payments: 3, shipments: 3 }
/** The plot shows the last five minutes. */
const filledMs = Number(process.env.SECONDS ?? 240) * 1000

const session = newSession()
const running = []
const start = (command) => running.push(session.start(`exec ${command}`))
let browser
try {
  await session.sh('jackdaw start --brokers 3')
  const { brokers } = await session.status()
  const address = `--bootstrap-server ${brokers[0].address}`
  for (const [topic, partitions] of Object.entries(topics)) {
    await session.sh(
      `topics --create --topic ${topic} --partitions ${partitions} --replication-factor 3`,
    )
  }
  const count = 100_000_000
  const load = (topic, rate) =>
    `producer-perf-test --topic ${topic} --num-records ${count} --record-size 300 --throughput ${rate} ${address}`
  start(load('orders', 400))
  start(load('payments', 150))
  start('console-consumer --topic orders --group billing > /dev/null')
  await session.sh('console-consumer --topic payments --group ledger --max-messages 100')
  await pause(filledMs / 2)
  start(load('orders', 250))
  await pause(filledMs / 2)
  const ui = session.start('exec jackdaw ui --no-open --port 0')
  running.push(ui)
  await ui.outputs((output) => output.includes('token='), 30_000)
  browser = await startBrowser()
  const { page } = await visit(browser, /http\S+/.exec(ui.stdout().toString())[0])
  await page.getByRole('button', { name: 'Kill broker 2' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Kill' }).click()
  await page.getByText('from broker 2').first().waitFor()
  await pause(3000)
  await page.screenshot({ path: join(root, 'docs/images/ui.png') })
} finally {
  await browser?.close()
  for (const { child } of running) child.kill('SIGKILL')
  await session.end()
}
