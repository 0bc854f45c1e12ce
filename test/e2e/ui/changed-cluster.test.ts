// @module-tag slow-file
/** An open tab, while something else takes the place of its cluster. */
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { hasBrowser, missingBrowser, startBrowser } from '../../support/browser.ts'
import { freePorts } from '../../support/ports.ts'
import { interpose, startWebUi, type WebUi } from '../../support/web-ui.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let browser: Browser
/** The session's own cluster, and a second one. Both have a topic `orders`. */
const homes = { own: '', other: '' }
const addresses = { own: '', other: '' }

async function run(line: string): Promise<string> {
  const said = await session.sh(line)
  expect(said, `${line}: ${said.stderr}`).toMatchObject({ code: 0 })
  return said.stdout
}

const listTopics = (home: string) => run(`topics --list --home ${home}`)
const readAddress = async (home: string): Promise<string> =>
  JSON.parse(await run(`jackdaw status --json --home ${home}`)).brokers[0].address

async function openUi(options = ''): Promise<WebUi> {
  const ui = await startWebUi(session, browser, options)
  onTestFinished(ui.end)
  return ui
}

async function askToDelete(ui: WebUi, path = '/topics/orders', { isLocked = false } = {}) {
  await ui.open(path)
  if (isLocked) await ui.button('Unlock').click()
  await ui.button('Delete …').click()
  return () => ui.button('Delete topic').click()
}

async function expectBothWhole(): Promise<void> {
  for (const home of Object.values(homes)) expect(await listTopics(home)).toContain('orders')
}

describe.skipIf(!hasBrowser)(`a tab and its cluster${missingBrowser}`, () => {
  beforeAll(async () => {
    session = newSession()
    Object.assign(homes, { own: session.home, other: join(session.folder, 'other') })
    for (const [name, home] of Object.entries(homes) as ['own' | 'other', string][]) {
      await run(`jackdaw start --no-registry --home ${home} &&
        jackdaw produce orders from-${name} --home ${home}`)
      addresses[name] = await readAddress(home)
    }
    browser = await startBrowser()
  })
  afterAll(async () => {
    await browser?.close()
    await session?.sh(`jackdaw stop --home ${homes.other}`)
    await session?.end()
  })

  test('an open dialog deletes nothing after a restart with another home', async () => {
    const ui = await openUi()
    const confirm = await askToDelete(ui)
    const change = () => ui.restart(`--home ${homes.other}`)
    await interpose(ui.page, 'removeTopic', { confirm, change })
    await expectBothWhole()

    await ui.button('Reload').waitFor()
    expect(await ui.page.getByRole('main').innerText()).toContain(homes.other)
    expect(await ui.page.getByText('from-own').count()).toBe(0)
    await ui.button('Reload').click()
    await ui.page.getByRole('gridcell', { name: 'from-other' }).waitFor()
    await ui.button('Delete …').click()
    await ui.page.getByRole('dialog').getByText(`local cluster in ${homes.other}`).waitFor()
  })

  test("a dialog that disappears doesn't claim that its topic was deleted", async () => {
    const ui = await openUi()
    await askToDelete(ui)
    await ui.restart(`--home ${homes.other}`)
    const notice = ui.page.getByText('Delete from orders: nothing was changed')
    expect(await notice.innerText()).not.toContain('deleted')
  })

  test('a tab of the local cluster reads nothing after a restart with a profile', async () => {
    await run(`jackdaw clusters add staging ${addresses.other}`)
    const ui = await openUi()
    await ui.open('/topics/orders')
    const answer = await interpose(ui.page, 'record', {
      confirm: () => ui.page.getByRole('gridcell', { name: 'from-own' }).click(),
      change: () => ui.restart('--cluster staging'),
    })
    expect(answer).not.toContain('from-other')
    await ui.page.getByText('this address now serves staging').waitFor()
    expect(await ui.button('Unlock').count()).toBe(0)
  })

  test.each([
    ['repointed', () => addresses.own, 'The cluster changed'],
    ['made read-only', () => `${addresses.other} --read-only`, 'is read-only'],
  ])('an unlocked profile that is %s deletes nothing', async (_, settings, reason) => {
    await run(`jackdaw clusters add edited ${addresses.other} --replace`)
    const ui = await openUi()
    const confirm = await askToDelete(ui, '/clusters/edited/topics/orders', { isLocked: true })
    const change = () => run(`jackdaw clusters add edited ${settings()} --replace`)
    const answer = await interpose(ui.page, 'removeTopic', { confirm, change })
    await expectBothWhole()
    expect(answer).toContain(reason)
  })

  test('a tunnel that leads to another cluster deletes nothing, and is locked again', async () => {
    const [port] = await freePorts(1)
    const tunnelled = join(session.folder, 'tunnelled')
    const [first, second] = [`${tunnelled}-1`, `${tunnelled}-2`]
    const listenerPorts: number[] = []
    for (const home of [first, second]) {
      onTestFinished(async () => void (await session.sh(`jackdaw stop --home ${home}`)))
      const [own] = await freePorts(1)
      await run(`jackdaw start --no-registry --home ${home} --port ${own} \
          --override advertised.listeners=PLAINTEXT://127.0.0.1:${port} &&
        jackdaw produce orders hello --home ${home}`)
      listenerPorts.push(own!)
    }
    const sockets = new Set<Socket>()
    const dropAll = () => {
      for (const socket of sockets) socket.destroy()
    }
    const tunnel = createServer((near) => {
      const far = connect(listenerPorts[0]!, '127.0.0.1')
      for (const socket of [near, far]) sockets.add(socket.on('error', () => {}))
      near.pipe(far).pipe(near)
    })
    await new Promise<void>((resolve) => tunnel.listen(port, '127.0.0.1', resolve))
    onTestFinished(() => {
      tunnel.close()
      dropAll()
    })
    const ui = await openUi(`--bootstrap-server 127.0.0.1:${port}`)
    await ui.open('/topics')
    await ui.button('Unlock').click()
    await ui.button('Create a topic').click()
    await ui.page.getByLabel('Name').fill('misplaced')
    await interpose(ui.page, 'createTopic', {
      confirm: () => ui.button('Create').click(),
      async change() {
        listenerPorts.shift()
        dropAll()
      },
    })
    for (const home of [first, second]) expect(await listTopics(home)).toBe('orders\n')
    await ui.button('Reload').click()
    await ui.button('Unlock').waitFor()
  })

  test('a tab carries on after a restart, a revert and a reset of the same cluster', async () => {
    const home = join(session.folder, 'lasting')
    const at = (line: string) => run(`export JACKDAW_HOME=${home}; ${line}`)
    onTestFinished(async () => void (await session.sh(`jackdaw stop --home ${home}`)))
    await at('jackdaw start --no-registry && jackdaw produce first 1 && jackdaw checkpoint')
    const ui = await openUi(`--home ${home}`)
    const link = (name: string) => ui.page.getByRole('link', { name, exact: true })
    await ui.open('/topics')
    await link('first').waitFor()
    await ui.restart(`--home ${home}/../lasting`)
    await at('jackdaw produce second 1')
    await link('second').waitFor()
    await at('jackdaw revert && jackdaw produce reverted 1')
    await link('reverted').waitFor()
    await at('jackdaw stop')
    await ui.button('Start the cluster').click()
    await ui.button('Start the cluster').waitFor({ state: 'detached' })
    await at('jackdaw reset --yes && jackdaw produce third 1')
    await link('third').click()
    await ui.button('Delete …').click()
    await ui.button('Delete topic').click()
    await ui.page.waitForURL('**/topics')
    expect(await listTopics(home)).not.toContain('third')
  })

  test("a bookmarked profile's tab carries on after its cluster was unreachable", async () => {
    await run(`jackdaw clusters add flaky ${addresses.other} &&
      jackdaw produce marked earlier --home ${homes.other}`)
    const ui = await openUi()
    await ui.open('/clusters/flaky/topics/marked')
    await ui.page.getByRole('gridcell', { name: 'earlier' }).waitFor()
    await run(`jackdaw stop --home ${homes.other}`)
    await ui.restart()
    await ui.page
      .getByRole('alert')
      .filter({ hasNotText: 'server is unreachable' })
      .first()
      .waitFor()
    await run(`jackdaw start --no-registry --home ${homes.other} &&
      jackdaw produce later 1 --home ${homes.other}`)
    await ui.page
      .getByRole('link', { name: /^Topics/ })
      .first()
      .click()
    await ui.page.getByRole('link', { name: 'later', exact: true }).waitFor()
  })

  test('"Start the cluster" creates one after a reset, and advice names its home', async () => {
    const home = join(session.folder, 'emptied')
    onTestFinished(async () => void (await session.sh(`jackdaw stop --home ${home}`)))
    await run(`jackdaw start --no-registry --home ${home}`)
    const ui = await openUi(`--home ${home}`)
    const command = await ui.page.locator('code.command').innerText()
    await run(`jackdaw reset --yes --home ${home}`)
    await ui.button('Start the cluster').click()
    await ui.page.getByRole('region', { name: 'Broker 1, running' }).waitFor()
    await session.until(`topics --list --no-start --home ${home} && echo up`, (out) => out !== '')
    await run(command)
    expect(await listTopics(home)).toContain('orders')
  })

  test("a profile without a registry is told about the profile's setting", async () => {
    await run(`jackdaw clusters add bare ${addresses.other}`)
    const ui = await openUi()
    await ui.open('/clusters/bare/schemas')
    await ui.page.getByText('add "schema.registry.url" to the profile bare').waitFor()
  })

  test("a failed Start's advice goes once the cluster is healthy", async () => {
    const home = join(session.folder, 'three')
    onTestFinished(async () => void (await session.sh(`jackdaw stop --home ${home}`)))
    await run(`jackdaw start --no-registry --brokers 3 --home ${home}`)
    const ui = await openUi(`--home ${home}`)
    await run(`jackdaw kill 3 --home ${home}`)
    const body = `${JSON.stringify({ error: 'Start it with --force-quorum.' })}\n`
    await ui.page.route('**/broker', (route) => route.fulfill({ body }))
    await ui.button('Start broker 3').click()
    await ui.page.getByText('--force-quorum').waitFor()
    await run(`jackdaw start --no-registry --home ${home}`)
    await ui.page.getByText('--force-quorum').waitFor({ state: 'detached' })
  })
})
