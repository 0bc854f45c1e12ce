// @module-tag slow-file
/** What a user sees and changes on the page of `jackdaw ui`, with a cluster of one broker. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  hasBrowser,
  missingBrowser,
  startBrowser,
  type Visitor,
  visit,
} from '../../support/browser.ts'
import { end, type Running } from '../../support/processes.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { newSession, type Session } from '../session.ts'

const waitMs = 20_000

describe.skipIf(!hasBrowser)(
  `one broker in a browser${missingBrowser}`,
  { timeout: 120_000 },
  () => {
    let session: Session
    let console: Running
    let browser: Browser
    let visitor: Visitor
    let page: Page

    /** Resolves with the printed address. */
    async function startConsole(port: number | string): Promise<string> {
      console = session.start(`exec jackdaw ui --no-open --port ${port}`)
      await console.outputs((output) => output.includes('token='), waitMs)
      return /http\S+/.exec(console.stdout().toString())![0]
    }

    beforeAll(async () => {
      session = newSession()
      const made = await session.sh(
        `jackdaw start && topics --create --topic orders --partitions 2 &&
      seq 20 | jackdaw produce orders --input plain &&
      console-consumer --topic orders --group billing --from-beginning --max-messages 5`,
      )
      expect(made).toMatchObject({ code: 0 })
      const url = await startConsole(0)
      browser = await startBrowser()
      visitor = await visit(browser, url)
      page = visitor.page
      page.setDefaultTimeout(waitMs)
      // The next address would end the page before it has left the key of its browser.
      const browsers = join(session.env.XDG_STATE_HOME!, 'jackdaw', 'browsers.json')
      await retryUntil(
        async () => existsSync(browsers),
        (exists) => exists,
      )
    })
    afterAll(async () => {
      await browser?.close()
      if (console !== undefined) await end(console, 'SIGINT')
      await session?.end()
    })

    const open = (path: string) => page.goto(new URL(path, page.url()).href)

    test('many addresses opened in one tab, and the way back', async () => {
      for (let times = 0; times < 4; times++) {
        await open('/topics')
        await page.getByRole('link', { name: 'orders' }).waitFor()
        await open('/topics/orders?from=live')
        await page.getByText('Live, ').waitFor()
      }
      await page.goBack({ waitUntil: 'commit' })
      await page.getByRole('link', { name: 'orders' }).waitFor()
      await page.goBack({ waitUntil: 'commit' })
      await page.getByText('Live, ').waitFor()
      expect(visitor.faults).toEqual([])
    })

    test('many windows side by side', async () => {
      const windows: Page[] = []
      for (let count = 0; count < 8; count++) {
        const next = await page.context().newPage()
        windows.push(next)
        await next.goto(new URL('/groups', page.url()).href)
        await next.getByRole('link', { name: 'billing' }).waitFor({ timeout: waitMs })
      }
      await Promise.all(windows.map((each) => each.close()))
    })

    test('a search shows and marks the place in the value that it has found', async () => {
      await session.sh(
        `node -e 'console.log(JSON.stringify({ many: "x".repeat(3000), name: "Jörg Müller" }))' | jackdaw produce letters --input plain`,
      )
      await open('/topics/letters?filter=m%C3%BCller')
      await page.locator('mark', { hasText: 'Müller' }).waitFor()
      await open('/topics/letters?where=%24.name%3DJ%C3%B6rg%20M%C3%BCller')
      await page.locator('mark', { hasText: '"name":"Jörg Müller"' }).waitFor()
    })

    test('a user saves the found records as lines of JSON', async () => {
      await open('/topics/orders?filter=1')
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('button', { name: 'Save as JSON' }).click(),
      ])
      expect(download.suggestedFilename()).toBe('orders.jsonl')
      const lines = readFileSync(await download.path(), 'utf8')
        .trimEnd()
        .split('\n')
      const values = lines.map((line) => Number(JSON.parse(line).value))
      expect(values.sort((a, b) => a - b)).toEqual([
        1,
        ...Array.from({ length: 10 }, (_, i) => 10 + i),
      ])
    })

    test('a user makes fields of JSON columns, which the topic keeps, and saves them as CSV', async () => {
      const line = '{"customer":{"city":"=1+1"},"total":12.50}'
      await session.sh(`echo '${line}' | jackdaw produce sales --input plain`)
      await open('/topics/sales')
      await page.getByRole('button', { name: 'Columns' }).click()
      await page.getByLabel('customer.city').check()
      await page.getByLabel('total').check()
      await page.getByRole('button', { name: 'Show', exact: true }).click()
      await page.getByRole('gridcell', { name: '12.50', exact: true }).waitFor()
      expect(new URL(page.url()).searchParams.getAll('column')).toEqual([
        '$.customer.city',
        '$.total',
      ])
      await open('/topics/sales')
      await page.getByRole('gridcell', { name: '=1+1', exact: true }).waitFor()
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('button', { name: 'Save as CSV' }).click(),
      ])
      const [head, row] = readFileSync(await download.path(), 'utf8').split('\r\n')
      expect(head).toMatch(/,key,customer\.city,total,value$/)
      expect(row).toContain(`,'=1+1,12.50,"{`)
      expect(visitor.faults).toEqual([])
    })

    test('new columns keep the records of a live search', async () => {
      await open('/topics/sales?from=live&column=%24.total')
      await page.getByText('Live, ').waitFor()
      const cell = (name: string) => page.getByRole('gridcell', { name, exact: true })
      await retryUntil(
        async () => {
          await session.sh(`echo '{"total":7,"city":"Bern"}' | jackdaw produce sales --input plain`)
          return cell('7').count()
        },
        (count) => count > 0,
      )
      await page.getByRole('button', { name: 'Columns' }).click()
      await page.getByLabel('city', { exact: true }).check()
      await page.getByRole('button', { name: 'Show', exact: true }).click()
      await cell('Bern').first().waitFor()
      await page.getByText('Live, ').waitFor()
    })

    test('a user deletes records, a group and a topic, and adds partitions', async () => {
      const dialog = page.getByRole('dialog')
      const button = (name: string) => page.getByRole('button', { name })
      await open('/topics/orders/partitions')
      await button('Add partitions').click()
      await dialog.getByLabel('Partitions').fill('4')
      await dialog.getByRole('button', { name: 'Add 2 partitions' }).click()
      await page.getByRole('grid').getByRole('row').nth(4).waitFor()

      await button('Delete').click()
      await dialog.getByLabel('Delete').selectOption('all records, but keep the topic')
      await dialog.getByRole('button', { name: 'Delete up to 20 records' }).click()
      await dialog.waitFor({ state: 'detached' })
      await page.getByText(/^0 records/).waitFor()

      await open('/groups/billing')
      await button('Delete').click()
      await dialog.getByRole('button', { name: 'Delete group' }).click()
      await page.getByText('No consumer groups yet').waitFor()

      await open('/topics/orders')
      await button('Delete').click()
      await dialog.getByRole('button', { name: 'Delete topic' }).click()
      await page.getByRole('link', { name: 'letters' }).waitFor()
      expect((await session.sh('topics --list')).stdout).not.toContain('orders')
      expect((await session.sh('consumer-groups --list')).stdout).not.toContain('billing')
      expect(visitor.faults).toEqual([])
    })

    test('a browser stays in after a new start, and another one does not get in', async () => {
      const { port, origin } = new URL(page.url())
      const stranger = await browser.newContext()
      await end(console, 'SIGINT')
      await startConsole(port)
      await page.evaluate('localStorage.clear()')
      await open('/topics')
      await page.getByRole('link', { name: 'letters' }).waitFor()
      const other = await stranger.newPage()
      await other.goto(origin)
      await other.getByText('contains the access token').waitFor()
      await stranger.close()
    })

    test('every view says that the cluster is stopped, and how old it is, and starts it', async () => {
      await open('/topics')
      await page.getByRole('link', { name: 'letters' }).waitFor()
      await session.sh('jackdaw stop')
      for (const view of ['Groups', 'Topics', 'Cluster']) {
        await page.getByRole('link', { name: view, exact: view === 'Cluster' }).click()
        await page.getByText('The cluster is stopped.').waitFor()
        await page.getByText(/The data below is \d+m?s old/).waitFor()
      }
      // The answer arrives after the banner has gone, so a notice reports it.
      await page.route('**/startCluster', async (route) => {
        const response = await route.fetch({ timeout: 0 })
        await page.getByText('The cluster is stopped.').waitFor({ state: 'detached' })
        await route.fulfill({ response })
      })
      await page.getByRole('button', { name: 'Start the cluster' }).click()
      await page.getByText('Started the cluster.').waitFor()
      await page.getByText('Broker 1 is running again').waitFor()
    })
  },
)
