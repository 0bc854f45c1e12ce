// @module-tag slow-file
/**
 * Every way to break a local cluster, on every screen that judges it. Where an independent client
 * can't write, read and commit, none gives an all-clear. Where nothing is broken, all of them do.
 */
import { fileURLToPath } from 'node:url'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasBrowser, startBrowser, visit } from '../../support/browser.ts'
import { runFullScreen } from '../../support/full-screen.ts'
import { optionalRows } from '../../support/optional-rows.ts'
import { end, start } from '../../support/processes.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { type Breakage, splitBreakages } from './breakages.ts'
import { canMount, type Scene, Stage } from './stage.ts'

const inCi = [
  'nothing is broken',
  'a replica is being added',
  'writes get an error',
  'writes are held',
  'the leader is killed',
  'the controller is cut off',
  'too few replicas are in sync',
  "the only replica's directory is deleted",
  'the disk is full',
]

/** The client has to fail in these rows, which shows that it's a judge at all. */
const blocking =
  /^(writes (get|are held)|one client|commits|the only replica is|too few|the majority|the disk)/

const clientId = 'probe'
/** How long a client of a broken cluster may try. */
const attemptMs = 4000
const patienceMs = 60_000

const stage = new Stage()
let browser: Browser | undefined

beforeAll(async () => {
  if (hasBrowser && hasTerminals) browser = await startBrowser()
})
afterAll(() => Promise.all([stage.close(), browser?.close()]))

const openers = [openTop, ...optionalRows('a browser', hasBrowser, [openWebUi])]

async function startClient({ addresses, topic, group }: Scene) {
  const script = fileURLToPath(new URL('probe.mjs', import.meta.url))
  const args = [script, addresses.join(','), topic, group, clientId]
  const probe = start(
    { command: process.execPath, args },
    { keepStdinOpen: true, timeoutMs: 5 * patienceMs },
  )
  await probe.outputs((output) => output.includes('joined'), patienceMs)
  return {
    /** Whether it can write with acks=all, read that record and commit. */
    canWork(timeoutMs: number): Promise<boolean> {
      probe.child.stdin!.write('\n')
      const done = probe.outputs((output) => /^committed$/m.test(output), timeoutMs)
      return done.then(
        () => true,
        () => false,
      )
    },
    close: () => end(probe, 'SIGKILL'),
  }
}

interface Screen {
  readonly name: string
  readonly text: string
  readonly isAllClear: boolean
  readonly code?: number
}

const unwrap = (text: string) => text.replaceAll(/\s+/g, ' ')

function runCommands({ session, topic }: Scene): Promise<Screen[]> {
  const look = async (line: string, allClear: RegExp, { isPiped = false } = {}) => {
    const { text, code } = isPiped
      ? await session.sh(line).then(({ stdout, stderr, code }) => ({ text: stdout + stderr, code }))
      : await atTerminal(session, line, [], { columns: 80 })
    const name = `${line.split(' ')[1]}${isPiped ? ' in a pipe' : ''}`
    return { name, text, code, isAllClear: allClear.test(text) }
  }
  return Promise.all([
    look('jackdaw status', /is healthy/),
    look('jackdaw status', /^healthy: controller \d, \d+ partitions$/m, { isPiped: true }),
    look('jackdaw doctor', /Clients can use this cluster\./),
    // It may say so if it goes on to name the broker that is down.
    look(`jackdaw why ${topic}`, /No problems found(?![\s\S]*running\s+without)/),
    look('jackdaw top', /^healthy$/m, { isPiped: true }),
  ])
}

interface Console {
  readonly name: string
  read(): Promise<Pick<Screen, 'text' | 'isAllClear'>>
  close(): Promise<unknown>
}

/** Its tab of brokers lists every finding. */
async function openTop({ session }: Scene): Promise<Console> {
  const top = runFullScreen(session, 'jackdaw top')
  await top.until('3 brokers')
  top.type('3')
  return {
    name: 'top',
    read: async () => ({ text: top.screen.text, isAllClear: /healthy$/m.test(top.screen.text) }),
    close() {
      top.type('q')
      return top.finished
    },
  }
}

/** Its cluster page has no sentence for an all-clear, only the lack of problems. */
async function openWebUi({ session }: Scene): Promise<Console> {
  const ui = session.start('exec jackdaw ui --no-open --port 0', { timeoutMs: 5 * patienceMs })
  await ui.outputs((output) => output.includes('token='), patienceMs)
  const { page } = await visit(browser!, /http\S+/.exec(ui.stdout().toString())![0])
  await page.getByRole('heading', { name: 'Broker 3' }).waitFor({ timeout: patienceMs })
  return {
    name: 'the web UI',
    async read() {
      const alarms = await page.locator('.trouble, .problems').allTextContents()
      const notes = await page.locator('p.quiet').allTextContents()
      return { text: [...alarms, ...notes].join('\n'), isAllClear: alarms.length === 0 }
    },
    close: () => Promise.all([page.context().close(), end(ui, 'SIGINT')]),
  }
}

/** A console follows the cluster with a delay, so it's read once it has caught up with the row. */
async function readConsole(console: Console, { named, reaction }: Breakage): Promise<Screen> {
  const wanted = reaction === 'move' ? /is adding 1 replica/ : named
  const hasCaughtUp = async () => {
    const { text, isAllClear } = await console.read()
    return (wanted?.test(unwrap(text)) ?? true) && isAllClear === (named === null)
  }
  // The caller's checks say what is wrong.
  await expect
    .poll(hasCaughtUp, { timeout: patienceMs / 2 })
    .toBe(true)
    .catch(() => {})
  return { name: console.name, ...(await console.read()) }
}

function check(row: Breakage, isUsable: boolean, { name, text, isAllClear, code }: Screen): void {
  const story = `${name} (exit code ${code}):\n${text}\n`
  if (!isUsable)
    expect.soft(isAllClear, `an all-clear for a client that fails, from ${story}`).toBe(false)
  if (name.startsWith('status')) expect.soft(code, story).toBe(Number(row.failsStatus))
  if (row.named !== null) {
    expect.soft(isAllClear, `an all-clear from ${story}`).toBe(false)
    // In a pipe, `status` keeps its own words for a lost majority.
    const isExempt = name === 'status in a pipe' && /quorum has no leader/.test(text)
    if (!isExempt) expect.soft(unwrap(text), story).toMatch(row.named)
    return
  }
  expect.soft(isAllClear, `no all-clear from ${story}`).toBe(true)
  expect.soft(code ?? 0, story).toBe(0)
  expect.soft(text, story).not.toMatch(/under-replicated|out of sync|fault|warning|failed/)
}

/** `topics` only speaks of partitions, so only these rows concern it. */
const topicWords: Readonly<Record<string, RegExp>> = {
  'a replica is being added':
    /topic\d+ 1 2 .* is adding 1 replica to broker \d\. .*Every partition has a leader and is in sync/,
  'too few replicas are in sync':
    /1 below min ISR.* 1 partition is below min.insync.replicas, so writes with acks=all fail there/,
  'the controller is cut off': /under-replicated\. Broker \d is cut off\. Run "jackdaw fail --end"/,
}

async function checkTopics({ name }: Breakage, { session, addresses, victim }: Scene) {
  if (!(name in topicWords)) return
  // Over TCP, the first address is that of a broker that may have outdated metadata.
  const isCutOff = name.includes('cut off')
  for (const target of ['', ...(isCutOff ? [`--bootstrap-server ${addresses[victim - 1]}`] : [])]) {
    const { text } = await atTerminal(session, `jackdaw topics list ${target}`)
    expect.soft(unwrap(text)).toMatch(topicWords[name]!)
  }
}

/** Tests ask for health during a fault, so it only adds a field. */
async function checkJson({ name }: Breakage, { session, topic }: Scene) {
  if (name !== 'writes are held') return
  const faults = [{ type: 'request', api: 'Produce', effect: 'Produce requests are held' }]
  const status = JSON.parse((await session.sh('jackdaw status --json')).stdout)
  expect(status).toMatchObject({ health: { verdict: 'healthy', problems: [] }, faults })
  expect(status).not.toHaveProperty('notes')
  const why = await session.sh(`jackdaw why ${topic} --json`)
  expect(JSON.parse(why.stdout)).toMatchObject({ causes: [], faults })
  expect(why.code).toBe(0)
}

async function judgeScreens(row: Breakage, scene: Scene): Promise<void> {
  // Consoles that are already open have connections to the victim.
  const [client, ...consoles] = await Promise.all([
    startClient(scene),
    ...openers.map((open) => open(scene)),
  ])
  try {
    await scene.begin()
    await scene.settle()
    const isUsable = await client.canWork(row.named === null ? patienceMs : attemptMs)
    if (row.named === null) expect(isUsable, 'the client works').toBe(true)
    if (blocking.test(row.name)) expect(isUsable, 'the client works').toBe(false)
    const screens = await Promise.all([
      runCommands(scene),
      ...consoles.map((console) => readConsole(console, row)),
    ])
    for (const screen of screens.flat()) check(row, isUsable, screen)
    await checkTopics(row, scene)
    await checkJson(row, scene)
  } finally {
    await Promise.all([client, ...consoles].map((program) => program.close()))
  }
}

describe.runIf(hasTerminals)('the screens agree with a client', () => {
  for (const { rows, tags } of splitBreakages(inCi)) {
    for (const row of rows) {
      test.runIf(canMount || !row.needsSmallDisk)(`if ${row.name}`, { tags }, () =>
        stage.play(row, clientId, (scene) => judgeScreens(row, scene)),
      )
    }
  }
})
