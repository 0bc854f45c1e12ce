/** The page of `jackdaw ui` in a real browser. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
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

/** The timeout for each element that has to appear. */
const waitMs = 20_000
const testMs = 120_000
/** A number with more digits than a JavaScript number keeps. */
const longNumber = '12345678901234567890'

describe.skipIf(!hasBrowser)(
  `jackdaw ui in a browser${missingBrowser}`,
  { timeout: testMs },
  () => {
    let session: Session
    let console: Running
    let url: string
    let browser: Browser
    let visitor: Visitor
    let page: Page

    beforeAll(async () => {
      session = newSession()
      const started = await session.sh(
        `jackdaw start --brokers 3 &&
      topics --create --topic orders --partitions 6 --replication-factor 3 &&
      topics --create --topic letters --partitions 1 --replication-factor 3 &&
      topics --create --topic counts --partitions 1 --replication-factor 3 &&
      topics --create --topic clicks --partitions 4 --replication-factor 3`,
      )
      expect(started).toMatchObject({ code: 0 })
      // Ties between timestamps are listed by partition, which can put the last record offscreen.
      const firstTimestamp = Date.now() - 3000
      const records = Array.from({ length: 3000 }, (_, index) => {
        const value = { order: index, amount: index / 10, customer: { name: `name-${index % 50}` } }
        const timestamp = firstTimestamp + index
        return JSON.stringify({ key: `customer-${index % 50}`, value, timestamp })
      })
      const special = [
        `{"key":"long","value":{"id":${longNumber}}}`,
        JSON.stringify({
          key: '<b>bold</b>\u202egnp.exe',
          value: '<img src=x onerror=alert(1)><script>alert(2)</script>',
          headers: { '<i>name</i>': '<a href=javascript:alert(3)>link</a>' },
        }),
      ]
      await produce('orders', records)
      await produce('letters', special)
      ;[console, browser] = await Promise.all([startConsole(), startBrowser()])
      url = urlOf(console)
      visitor = await visit(browser, url)
      page = visitor.page
      page.setDefaultTimeout(waitMs)
    })
    afterAll(async () => {
      await browser?.close()
      if (console !== undefined) await end(console, 'SIGINT')
      await session?.end()
    })

    async function produce(topic: string, lines: readonly string[]): Promise<void> {
      const producer = session.start(`exec jackdaw produce ${topic}`, { stdin: lines.join('\n') })
      expect((await producer.finished).code).toBe(0)
    }

    async function startConsole(options = ''): Promise<Running> {
      const started = session.start(`exec jackdaw ui --no-open --port 0 ${options}`)
      await started.outputs((output) => output.includes('token='), waitMs)
      return started
    }

    const address = async () => (await session.status()).brokers[0]!.address

    const urlOf = (started: Running) => /http\S+/.exec(started.stdout().toString())![0]

    const open = (path: string) => page.goto(new URL(path, url).href)
    const rows = (label: string) => page.getByRole('grid', { name: label }).getByRole('row')

    test('each view has an address that opens it', async () => {
      await session.sh(
        'console-consumer --topic orders --group billing --from-beginning --max-messages 1000',
      )
      const views = {
        '/': 'Broker 3',
        '/topics': 'letters',
        '/topics/orders': 'customer-49',
        '/topics/orders/partitions': 'In sync',
        '/topics/orders/settings': 'How long to retain records',
        '/topics/orders/groups': 'billing',
        '/groups': 'billing',
        '/groups/billing': 'has no active members',
        '/topics/nothing': 'Topic not found',
        '/nothing': 'Page not found',
      }
      for (const [path, text] of Object.entries(views)) {
        await open(path)
        await page.getByText(text).first().waitFor()
      }
      expect(visitor.faults).toEqual([])
    })

    // This runs before a broker is killed, because a broker keeps its timeline in memory.
    test("a group's page draws its commits", async () => {
      await open('/groups/billing')
      const timeline = page.getByRole('region', { name: 'Timeline' })
      await timeline
        .locator('.track [title*="committed orders"]')
        .first()
        .waitFor({ state: 'attached' })
    })

    test('a user finds a record by its text, and sees all digits of its numbers', async () => {
      await open('/topics')
      await page.getByRole('link', { name: 'letters' }).click()
      await page.keyboard.press('/')
      await page.keyboard.type(longNumber.slice(3, 12))
      await page.getByText('1 record', { exact: true }).waitFor()
      await rows('Records in letters').nth(1).click()
      const record = page.getByRole('complementary', { name: 'Record' })
      await record.getByText(`"id": ${longNumber}`).waitFor()
      expect(page.url()).toContain('filter=')
      expect(page.url()).toContain('open=0-0')
      await page.reload()
      await record.getByText(`"id": ${longNumber}`).waitFor()
    })

    test.each([
      ['a key', 'key=customer-7', 60],
      ['a condition on JSON', 'where=%24.amount%3E%3D299', 10],
      ['a text in a partition without it', 'filter=%22order%22%3A2999%7D&partition=0', 0],
      ['a time range before all records', 'from=time:2020-01-01T00:00&until=2020-01-02T00:00', 0],
    ])('the page searches records by %s', async (_, query, count) => {
      await open(`/topics/orders?${query}`)
      const found = count === 0 ? 'No matching records.' : `${count} records`
      await page.getByText(found, { exact: true }).waitFor()
    })

    test('the page shows a record with markup as text', async () => {
      await open('/topics/letters?open=0-1')
      const record = page.getByRole('complementary', { name: 'Record' })
      await record.getByText('<img src=x onerror=alert(1)><script>alert(2)</script>').waitFor()
      await record.getByText('<a href=javascript:alert(3)>link</a>').waitFor()
      // The page writes out characters that change the direction of text.
      await record.getByText('<b>bold</b>\\u202egnp.exe').waitFor()
      expect(
        await page.locator('main :is(img, script, b:text("bold"), i:text("name"))').count(),
      ).toBe(0)
      expect(visitor.faults).toEqual([])
    })

    test('a user decodes binary values as numbers', async () => {
      await produce('counts', ['{"value":{"base64":"AAAAAAAAC3Q="}}'])
      await open('/topics/counts')
      await page.getByText('0x0000000000000b74').waitFor()
      await page.getByLabel('Value format').selectOption('long')
      await rows('Records in counts').getByText('2932').click()
      const panel = page.getByRole('complementary', { name: 'Record' })
      await expect
        .poll(() => panel.locator('pre').textContent(), { timeout: waitMs })
        .toBe('2932\n')
    })

    test('the live view keeps up with 10,000 records a second', { tags: 'slow' }, async () => {
      await open('/topics/clicks?from=live')
      // The search starts at the end that the topic has by then.
      await retryUntil(
        async () => {
          await produce('clicks', ['{"value":"first"}'])
          return rows('Records in clicks').count()
        },
        (count) => count > 1,
      )
      const load = session.start(
        `exec producer-perf-test --topic clicks --num-records 40000 --record-size 100 --throughput 10000 --bootstrap-server ${await address()}`,
      )
      await page.getByText(/4\d,\d{3} records scanned/).waitFor()
      expect((await load.finished).code).toBe(0)
      // Only the rows on the screen are in the page.
      expect(await rows('Records in clicks').count()).toBeLessThan(60)
      // Rows keep their place while a record is open.
      await rows('Records in clicks').nth(3).click()
      await produce('clicks', ['{"value":"later"}'])
      await page.getByRole('button', { name: 'Show 1 newer record' }).click()
      await rows('Records in clicks').nth(1).getByText('later').waitFor()
      expect(visitor.faults).toEqual([])
    })

    test('a killed broker loses its leaders to other brokers, and gets them back', async () => {
      await open('/')
      const broker = (id: number) => page.getByRole('region', { name: `Broker ${id},` })
      const leaders = (id: number) => broker(id).locator('.leader').count()
      expect(await leaders(2)).toBeGreaterThan(0)
      await page.getByRole('button', { name: 'Kill broker 2' }).click()
      await page.getByRole('dialog').getByRole('button', { name: 'Kill' }).click()
      await page.getByText('Broker 2 is stopped').first().waitFor()
      await page.getByText(/Broker [13] leads .*, taking over from broker 2/).waitFor()
      expect(await leaders(2)).toBe(0)
      expect((await leaders(1)) + (await leaders(3))).toBe(12)
      await page.getByRole('button', { name: 'Start broker 2' }).click()
      await page.getByText('Broker 2 is running again').waitFor()
      await page.getByRole('button', { name: 'Kill broker 2' }).waitFor()
    })

    test('a user creates a topic, produces a record, and sends it to another topic', async () => {
      await open('/topics')
      await page.getByRole('button', { name: 'Create a topic' }).click()
      await page.getByLabel('Name').fill('fresh')
      await page.getByRole('button', { name: 'Create', exact: true }).click()
      await page.getByText('This topic is empty.').waitFor()
      await page.getByRole('button', { name: 'Produce', exact: true }).click()
      const dialog = page.getByRole('dialog')
      await dialog.getByRole('textbox', { name: 'Value' }).fill('{"made":"here"}')
      await dialog.getByRole('button', { name: 'Produce' }).click()
      await dialog.getByText('at offset 0').waitFor()
      await dialog.getByRole('button', { name: 'Produce another' }).waitFor()
      await dialog.getByRole('button', { name: 'Close' }).click()
      await rows('Records in fresh').getByRole('checkbox').check()
      await page.getByRole('button', { name: 'Resend 1 record' }).click()
      await dialog.getByLabel('Target topic').fill('letters')
      await dialog.getByText('1 record will go to letters.').waitFor()
      await dialog.getByRole('button', { name: 'Send' }).click()
      await dialog.getByText('1 record sent to letters').waitFor()
      // Submits the form again, as Enter in a field does. The record is not sent twice.
      await page.evaluate('document.querySelector("dialog form").requestSubmit()')
      expect((await session.sh('get-offsets --topic letters')).stdout).toBe('letters:0:3\n')
    })

    test('a user sends a dead letter back, once, and opens its original', async () => {
      await session.sh('topics --create --topic jobs && topics --create --topic jobs-dlt')
      await produce('jobs', ['first', 'second'])
      const origin = { topic: 'jobs', partition: '0', offset: '1' }
      const headers = Object.entries(origin).map(([name, text]) => [`dead-letter-${name}`, text])
      await produce('jobs-dlt', [
        JSON.stringify({ key: 'k', value: 'failed', headers: Object.fromEntries(headers) }),
      ])
      for (const [preview, outcome] of [
        ['1 record will go to jobs.', '1 record sent to jobs'],
        ['had been sent back earlier', 'had been sent back earlier'],
      ] as const) {
        await open('/topics/jobs-dlt')
        await rows('Records in jobs-dlt').getByRole('checkbox').check()
        await page.getByRole('button', { name: 'Resend 1 record' }).click()
        await page.getByRole('dialog').getByText(preview).waitFor()
        await page.getByRole('dialog').getByRole('button', { name: 'Send' }).click()
        await page.getByRole('dialog').getByRole('status').getByText(outcome).waitFor()
      }
      await open('/topics/jobs-dlt?open=0-0')
      await page.getByRole('link', { name: 'jobs 0:1' }).click()
      await page.getByRole('complementary', { name: 'Record' }).getByText('second').waitFor()
      await session.sh('topics --delete --topic "jobs.*|_jackdaw_redrives"')
    })

    test('a user previews a reset of offsets, and then executes it', async () => {
      await open('/groups/billing')
      await page.getByRole('button', { name: 'Reset offsets' }).click()
      const dialog = page.getByRole('dialog')
      await dialog
        .getByText(/replays (up to )?\d+ records/)
        .first()
        .waitFor()
      await dialog.getByRole('button', { name: 'Reset' }).click()
      await dialog.waitFor({ state: 'detached' })
      await page.getByText('3,000', { exact: true }).first().waitFor()
      await page.getByRole('button', { name: 'Reset offsets' }).click()
      await dialog.getByLabel('Reset to').selectOption('shift')
      await dialog.getByLabel('Records', { exact: true }).fill('5')
      await dialog
        .getByText(/skips (up to )?5 records/)
        .first()
        .waitFor()
    })

    test('a header with a stack trace is collapsed, and leaves room for the names', async () => {
      const name = 'kafka_dlt-exception-stacktrace'
      const trace = `java.lang.IllegalStateException\n${'\tat com.example.Handler.run\n'.repeat(60)}last frame`
      await session.sh('topics --create --topic dead --partitions 1')
      await produce('dead', [JSON.stringify({ value: 'v', headers: { [name]: trace } })])
      await open('/topics/dead?open=0-0')
      const row = page.getByRole('complementary', { name: 'Record' }).getByRole('row')
      expect((await row.getByRole('rowheader', { name }).boundingBox())!.width).toBeGreaterThan(150)
      expect((await row.boundingBox())!.height).toBeLessThan(80)
      await row.locator('summary').click()
      await row.getByText('last frame').waitFor()
      await page.getByText('up to 1 record').waitFor()
    })

    test('with many partitions, the overview starts with lag and lists them on request', async () => {
      await session.sh('topics --create --topic wide --partitions 20 --replication-factor 3')
      await open('/')
      const toggle = page.getByLabel('Show partitions')
      await toggle.waitFor()
      const headings = await page
        .getByRole('main')
        .getByRole('heading', { level: 2 })
        .allInnerTexts()
      expect(headings.slice(0, 3)).toEqual(['Groups with the most lag', 'Events', 'Broker 1'])
      expect(await page.locator('.broker li').count()).toBe(0)
      await toggle.check()
      await page.locator('[data-leader="wide 19"]').waitFor()
    })

    test('another site in the same browser can neither read nor change anything', async () => {
      const site = createServer((_, response) => {
        response.setHeader('content-type', 'text/html')
        response.end('<!doctype html><title>another site</title>')
      })
      await new Promise<void>((resolve) => site.listen(0, '127.0.0.1', resolve))
      const { port } = site.address() as AddressInfo
      // The same browser has a session, and another port of this machine belongs to the same site.
      const stranger = await page.context().newPage()
      await stranger.goto(`http://127.0.0.1:${port}/`)
      const target = new URL('/call/createTopic', url).href
      const answers = await stranger.evaluate(async (address) => {
        const topic = { partitions: 1, replicationFactor: 1 }
        const tries = (['cors', 'no-cors'] as const).flatMap((mode) =>
          ['application/json', 'text/plain'].map((type) =>
            fetch(address, {
              method: 'POST',
              mode,
              credentials: 'include',
              headers: { 'content-type': type },
              body: JSON.stringify({ name: 'foreign', ...topic }),
            }).then(
              (answer) => answer.text(),
              () => 'refused',
            ),
          ),
        )
        return Promise.all(tries)
      }, target)
      expect(answers.filter((answer) => answer !== 'refused' && answer !== '')).toEqual([])
      expect((await session.sh('topics --list')).stdout).not.toContain('foreign')
      await stranger.close()
      site.close()
    })

    test('a read-only console shows no buttons for changes, and refuses requests for them', async () => {
      const readOnly = await startConsole('--read-only')
      const { page: other } = await visit(browser, urlOf(readOnly))
      await other.getByText('Read-only').waitFor()
      expect(await other.getByRole('button', { name: /Kill|Create/ }).count()).toBe(0)
      const answer = await other.evaluate(async () => {
        const authorization = `Bearer ${Reflect.get(globalThis, 'localStorage').session}`
        const headers = { 'content-type': 'application/json', authorization }
        const body = '{"id":1,"action":"kill"}'
        return (await fetch('/call/broker', { method: 'POST', headers, body })).text()
      })
      expect(answer).toContain('The web UI is read-only')
      await other.context().close()
      await end(readOnly, 'SIGINT')
    })

    test('a user must unlock changes of a remote cluster first', async () => {
      const elsewhere = await startConsole(`--bootstrap-server ${await address()}`)
      const { page: other } = await visit(browser, `${urlOf(elsewhere)}`)
      await other.getByRole('link', { name: 'Topics' }).click()
      await other.getByRole('link', { name: 'orders' }).waitFor()
      expect(await other.getByRole('button', { name: 'Create a topic' }).count()).toBe(0)
      await other.getByRole('button', { name: 'Unlock' }).click()
      await other.getByRole('button', { name: 'Create a topic' }).waitFor()
      await other.context().close()
      await end(elsewhere, 'SIGINT')
    })
  },
)
