// @module-tag slow-file
/** `find`, `redrive`, `top` and the web UI say what a search has left out, and list only its records. */
import { writeFileSync } from 'node:fs'
import http from 'node:http'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { hasBrowser, missingBrowser, startBrowser } from '../../support/browser.ts'
import { runFullScreen } from '../../support/full-screen.ts'
import { listenOnLoopback } from '../../support/private-network.ts'
import { hangTimeoutMs } from '../../support/until.ts'
import { startWebUi, type WebUi } from '../../support/web-ui.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let gate: Awaited<ReturnType<typeof listenOnLoopback>>
/** The option for the cluster's registry behind a proxy, which only works if `isRegistryUp`. */
let registry: string
let isRegistryUp = false

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, stderr).toBe(0)
  return stdout
}

beforeAll(async () => {
  session = newSession()
  const schema = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'int' }] }
  writeFileSync(join(session.folder, 'order.avsc'), JSON.stringify(schema))
  await run(String.raw`set -e; jackdaw start; jackdaw topics create orders plain lookalike out -p 1
    printf '{"total":%s}\n' 11 12 13 | jackdaw produce orders --schema order.avsc -H source=web
    printf '{"total":%s}\n' 11 12 | jackdaw produce plain
    echo '{"value":{"base64":"AAAAAGMC"}}' | jackdaw produce lookalike --input jsonl`)
  const own = /http:\S*:\d+/.exec(await run('jackdaw status'))![0]
  gate = await listenOnLoopback(
    http.createServer(async (request, response) => {
      if (!isRegistryUp) return request.socket.destroy()
      const answer = await fetch(own + request.url)
      response.writeHead(answer.status).end(await answer.text())
    }),
  )
  registry = `--registry http://127.0.0.1:${gate.port}`
})
beforeEach(() => {
  isRegistryUp = false
})
afterAll(async () => {
  gate?.close()
  await session?.end()
})

test.each([
  'find missing x',
  'find plain --colour',
  'find plain --limit 0',
  'find plain --from never',
  "find plain '$.total>1,000'",
  "find plain 'value~('",
  'find plain --output xml',
  'find plain --cluster nowhere',
  'find',
])('%s is an error, and exits with 2', async (line) => {
  expect(await session.sh(`jackdaw ${line}`)).toMatchObject({ code: 2, stdout: '' })
})

test.each([
  ['orders $.total=99', true, 1, 'every record was decoded'],
  ['lookalike $.total=99', true, 2, "the registry doesn't know the ID"],
  ['lookalike $.total=99 --where value~^[{]', true, 1, 'another comparison decides'],
  ['lookalike text', true, 1, 'a text is looked for in the bytes'],
  ['lookalike header.source=web', true, 1, 'and a header needs no value'],
  ['plain $.total=99', false, 1, 'the topic needs no registry'],
  ['orders $.total=13', false, 2, 'nothing could be decoded'],
  ['orders header.source=web', false, 2, 'also if records match'],
  ['orders', false, 2, 'or are printed as bytes'],
])('find %s with a working registry (%s) exits with %i: %s', async (words, isUp, code) => {
  isRegistryUp = isUp
  expect(await session.sh(`jackdaw find ${words} ${registry}`)).toMatchObject({ code })
})

test('find counts the undecoded records, and not as searched', async () => {
  const { stderr } = await session.sh(`jackdaw find orders '$.total>12' ${registry}`)
  expect(stderr).toContain("the search is incomplete, because 3 records couldn't be decoded")
  expect(stderr).not.toContain('none has')
})

test('redrive stops at a value that its condition would test as bytes', async () => {
  const line = `jackdaw redrive orders --send-to out --where 'value!~total' ${registry} --execute`
  expect(await session.sh(line)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("offset 0 of partition 0 of orders couldn't be decoded"),
  })
  expect(await run('jackdaw consume out -e -q')).toBe('')
})

test('redrive needs no registry for a condition on a header', async () => {
  await run(`jackdaw redrive orders --send-to out --where header.source=web ${registry}`)
})

test('top says that a search is incomplete, until the registry is back', async () => {
  const top = runFullScreen(session, `jackdaw top ${registry}`, { columns: 200 })
  onTestFinished(async () => {
    top.type('\x03')
    await top.finished
  })
  await top.until('orders')
  top.type('/orders\r\r')
  await top.until('live: following')
  top.type('/$.total>12\r')
  expect(await top.until("incomplete, because 3 records couldn't")).not.toContain('no matches')
  isRegistryUp = true
  top.type('/$.total>=13\r')
  await top.until('1 found, all records searched')
})

describe.skipIf(!hasBrowser)(`in a browser${missingBrowser}`, () => {
  let browser: Browser
  let ui: WebUi
  beforeAll(async () => {
    browser = await startBrowser()
    ui = await startWebUi(session, browser, registry)
  })
  afterAll(async () => {
    await ui?.end()
    await browser?.close()
  })

  const readPage = () => ui.page.getByRole('main').innerText()
  const awaitText = (text: string) =>
    expect.poll(readPage, { timeout: hangTimeoutMs }).toContain(text)
  const condition = () => ui.page.getByLabel('Filter expression')

  test('a topic without schemas is searched completely while the registry is down', async () => {
    await ui.open('/topics/plain?where=$.total>12')
    await awaitText('All records in this range were searched.')
  })

  test('a list without a filter is not called incomplete', async () => {
    await ui.open('/topics/orders')
    await ui.button('Save as JSON').waitFor()
    expect(await readPage()).not.toContain('incomplete')
  })

  test('a search is incomplete while the registry is down, and complete once it is back', async () => {
    await ui.open('/topics/orders?where=$.total>12')
    await awaitText("The search is incomplete, because 3 records couldn't be decoded")
    expect(await readPage()).not.toMatch(/All records|No matching/)
    isRegistryUp = true
    await condition().fill('$.total>13')
    await awaitText('All records in this range were searched.')
    expect(await readPage()).not.toContain('incomplete')
  })

  test("Live goes on after a value that it can't compare, and its advice works", async () => {
    await run('jackdaw topics create weights -p 1')
    await ui.open('/topics/weights?from=live&where=$.n>5')
    await awaitText('Waiting for new records.')
    await run(`jackdaw produce weights '{"n":"<b>7</b> kg"}'`)
    await awaitText('$.n is "<b>7</b> kg" at offset 0 of partition 0 of weights')
    await run(`jackdaw produce weights '{"n":8}'`)
    await ui.page.locator('mark', { hasText: '8' }).waitFor()
    expect(await readPage()).toContain("incomplete, because 1 record couldn't be compared")
    const advised = /^ {2}(.+)/m.exec(await readPage())![1]!
    await ui.open('/topics/weights')
    await condition().fill(advised)
    await awaitText('1 record · 2 scanned, 100%')
    expect(await readPage()).not.toContain('incomplete')
  })

  test.each([
    ['Pacific/Honolulu', '$.at>=2027-01-04 14:10', true],
    ['Asia/Tokyo', '$.at>=2027-01-04 14:10', false],
    ['Pacific/Honolulu', '$.at', false],
  ])("a browser in %s with %s is told the server's zone: %s", async (timezoneId, where, isTold) => {
    if (session.env.TZ === undefined) {
      await run(`jackdaw produce visits '{"at":"2027-01-04T05:20:00Z"}'`)
      session.env.TZ = 'Asia/Tokyo'
      await ui.restart(registry)
    }
    const context = await browser.newContext({ timezoneId })
    onTestFinished(() => context.close())
    const page = await context.newPage()
    await page.goto(new URL('/topics/visits?token=a-token-for-tests', ui.page.url()).href)
    await page.getByLabel('Filter expression').fill(where)
    await page.getByText('1 record · 1 scanned, 100%').waitFor({ timeout: hangTimeoutMs })
    expect((await page.getByRole('main').innerText()).includes('Asia/Tokyo')).toBe(isTold)
  })

  test('Live keeps its counts over a restart', async () => {
    await ui.restart(registry)
    await ui.open('/topics/orders?from=live&where=$.total>12')
    await awaitText('Waiting for new records.')
    await run('echo \'{"total":14}\' | jackdaw produce orders --schema latest')
    await awaitText("1 record couldn't be decoded")
    await ui.restart(registry)
    await run('echo \'{"total":15}\' | jackdaw produce orders --schema latest')
    await awaitText("2 records couldn't be decoded")
    expect(await readPage()).toContain('2 records scanned')
  })

  test('each bookmark of Live comes with the count of the records before it', async () => {
    await run('jackdaw topics create spread -p 4')
    // The stream ends right after the rows, as it does if the server is stopped at that moment.
    await ui.page.addInitScript(`{
      const read = ReadableStreamDefaultReader.prototype.read
      ReadableStreamDefaultReader.prototype.read = async function () {
        const result = await read.call(this)
        if (new TextDecoder().decode(result.value).includes('last-one')) void this.cancel()
        return result
      }
    }`)
    await ui.open('/topics/spread?from=live')
    await awaitText('Waiting for new records.')
    await run(`for p in 0 1 2 3; do echo '{"partition":'$p',"value":"last-one"}'; done |
      jackdaw produce spread --input jsonl`)
    await awaitText('4 records scanned')
  })

  test('Enter just after typing opens no record of the previous search', async () => {
    await ui.open('/topics/plain?filter=11')
    await ui.button('Save as JSON').waitFor()
    await ui.page.evaluate(`(async () => {
      const field = document.querySelector('input.filter')
      field.value = '12'
      field.dispatchEvent(new Event('input', { bubbles: true }))
      await new Promise((resolve) => setTimeout(resolve))
      field.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }))
    })()`)
    await ui.page.locator('mark', { hasText: '12' }).waitFor()
    expect(new URL(ui.page.url()).searchParams.get('open')).toBe(null)
    await ui.page.getByLabel('Search records').press('Enter')
    expect(new URL(ui.page.url()).searchParams.get('open')).toBe('0-1')
  })

  test('"Show more" ends before the list would drop rows, and says so', async () => {
    await run('jackdaw topics create many -p 1 && seq 50600 | jackdaw produce many')
    // One large first page saves 98 clicks.
    const enlarge = (body: string) => body.replace('"limit":500', '"limit":49700')
    await ui.page.route(
      '**/messages',
      (route) => route.continue({ postData: enlarge(route.request().postData()!) }),
      { times: 1 },
    )
    await ui.open('/topics/many?from=oldest')
    await ui.button('Show more').click()
    await awaitText("The list can't hold more than 50,000 records.")
    expect(await ui.button('Show more').count()).toBe(0)
    expect(await ui.page.getByRole('gridcell').last().innerText()).toMatch(/^\d\d?$/)
  })
})
