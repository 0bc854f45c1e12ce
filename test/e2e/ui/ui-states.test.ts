// @module-tag slow-file
/** Transactions, offline partitions and the keyboard in the web UI. */
import kafkajs from 'kafkajs'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasBrowser, missingBrowser, startBrowser, visit } from '../../support/browser.ts'
import { end, type Running } from '../../support/processes.ts'
import { newSession, type Session } from '../session.ts'

describe.skipIf(!hasBrowser)(`states in a browser${missingBrowser}`, { timeout: 120_000 }, () => {
  let session: Session
  let ui: Running
  let browser: Browser
  let page: Page

  const run = async (command: string) =>
    expect(await session.sh(command)).toMatchObject({ code: 0 })
  const open = (path: string) => page.goto(new URL(path, page.url()).href)

  beforeAll(async () => {
    session = newSession()
    await run('jackdaw start --brokers 3')
    await run('for name in v10 v2 payments; do jackdaw topics create $name -p 1; done')
    ui = session.start('exec jackdaw ui --no-open --port 0')
    await ui.outputs((output) => output.includes('token='), 30_000)
    browser = await startBrowser()
    page = (await visit(browser, /http\S+/.exec(ui.stdout().toString())![0])).page
    page.setDefaultTimeout(30_000)
  }, 120_000)
  afterAll(async () => {
    await browser?.close()
    if (ui) await end(ui, 'SIGINT')
    await session?.end()
  })

  test('topics sort by their numbers, and Enter opens the only match of the filter', async () => {
    await open('/topics')
    const links = page.getByRole('grid').getByRole('link')
    await links.first().waitFor()
    expect(await links.allTextContents()).toEqual(['payments', 'v2', 'v10'])
    await page.getByLabel('Filter topics').fill('pay')
    await page.getByText('1 of 3 topics').waitFor()
    await page.keyboard.press('Enter')
    await page.waitForURL(/topics\/payments/)
  })

  test('a live view shows a recreated topic from its start, and an old list opens none of it', async () => {
    await run('jackdaw produce phoenix old-0')
    await open('/topics/phoenix')
    await page.getByText('old-0').waitFor()
    const asked = page.waitForRequest(/record$/)
    await page.getByText('old-0').click()
    const opening = await asked
    await run('jackdaw topics delete phoenix && jackdaw produce phoenix old-1')
    expect(await (await page.request.fetch(opening)).text()).toContain('Topic phoenix was deleted')

    await open('/topics/phoenix?from=live')
    await page.getByText('0 records scanned').waitFor()
    await run('jackdaw topics delete phoenix')
    await page.getByText('The topic was deleted; waiting').waitFor()
    await page.getByTitle('Size on disk').waitFor({ state: 'hidden' })
    await run('jackdaw produce phoenix new-0')
    await page.getByText('The topic was recreated.').waitFor()
    await page.getByText('new-0').waitFor()
    await run('jackdaw topics delete phoenix')
  })

  test('the Produce form of a topic begins at its value', async () => {
    await open('/topics/v2')
    await page
      .getByRole('button', { name: /^Produce/ })
      .first()
      .click()
    await page.getByLabel('Value', { exact: true }).and(page.locator(':focus')).waitFor()
  })

  test('acls warns about an IPv6 host that no client would match', async () => {
    const { stderr } = await session.sh(
      'jackdaw acls --add --deny-principal User:x --deny-host ::1 --operation Read --topic other',
    )
    expect(stderr).toContain('Use 0:0:0:0:0:0:0:1 instead')
  })

  test('aborted and uncommitted records say so, also under "Read by"', async () => {
    await run('jackdaw produce payments first && jackdaw consume payments --group ledger --to end')
    await open('/')
    const brokers = (await page.locator('.copied code').textContent())!.split(',')
    const kafka = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING })
    const producer = kafka.producer({ transactionalId: 'pay', retry: { retries: 10 } })
    await producer.connect()
    try {
      const aborted = await producer.transaction()
      await aborted.send({ topic: 'payments', messages: [{ value: 'dropped' }] })
      await aborted.abort()
      const pending = await producer.transaction()
      await pending.send({ topic: 'payments', messages: [{ value: 'pending' }] })
      await open('/topics/payments?open=0-1')
      await page.getByText('Its transaction was aborted').waitFor()
      await page.getByText('only a read_uncommitted consumer receives it').waitFor()
      await open('/topics/payments?open=0-3')
      await page.getByRole('grid').getByText('open transaction').waitFor()
      await page.getByText("it can't until an open transaction ends").waitFor()
    } finally {
      await producer.disconnect()
    }
  })

  test("a share group's lag is unknown while the only replica is down", async () => {
    await run('jackdaw topics --create --topic jobs --replica-assignment 3')
    await run(
      'jackdaw configs --alter --group workers --add-config share.auto.offset.reset=earliest',
    )
    await run('seq 5 | jackdaw produce jobs --input plain')
    await run('jackdaw console-share-consumer --topic jobs --group workers --max-messages 5')
    await open('/groups/workers')
    const lag = page.locator('.facts dd').first()
    await lag.getByText('0', { exact: true }).waitFor()
    await page.locator('.track [title*="acquired records of jobs 0 up to 4"]').waitFor()
    await page.locator('.track [title*="acknowledged records of jobs 0 up to 4"]').waitFor()
    await page.locator('.track').first().focus()
    const newest = await page.locator('.described:not(:empty)').textContent()
    await page.keyboard.press('ArrowLeft')
    await expect.poll(() => page.locator('.described').textContent()).not.toBe(newest)
    await open('/')
    await page.getByRole('button', { name: 'Kill broker 3' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Kill' }).click()
    await page.locator('.facts').getByText('2 of 3').waitFor()
    await page.locator('.leaderless').getByRole('link', { name: 'jobs' }).waitFor()
    await open('/groups/workers')
    await lag.getByText('?', { exact: true }).waitFor()
  })

  test('every page names a lost majority and its remedy', async () => {
    await run('jackdaw kill 2 3 --hard')
    await open('/groups')
    await page.getByRole('alert').getByText('majority. Run "jackdaw start 2 3".').waitFor()
    await page.getByText("Some groups couldn't be listed.").waitFor()
  })
})
