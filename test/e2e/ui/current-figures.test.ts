/** The web UI shows a figure as unknown, with the reason, instead of an old value. */
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasBrowser, missingBrowser, startBrowser, visit } from '../../support/browser.ts'
import { end, type Running } from '../../support/processes.ts'
import { newSession, type Session } from '../session.ts'

describe.skipIf(!hasBrowser)(`figures in a browser${missingBrowser}`, () => {
  let session: Session
  let ui: Running
  let browser: Browser
  let page: Page

  const run = async (command: string) =>
    expect(await session.sh(command)).toMatchObject({ code: 0 })
  const open = (path: string) => page.goto(new URL(path, page.url()).href)
  const findCell = (row: string, text: string) =>
    page.getByRole('row').filter({ hasText: row }).getByText(text, { exact: true }).first()

  beforeAll(async () => {
    session = newSession()
    await run(`set -e; jackdaw start --no-registry; jackdaw topics create orders scratch -p 1
      jackdaw groups reset billing --topic orders --to-earliest --execute
      jackdaw groups reset cleaner --topic scratch --to-earliest --execute`)
    ui = session.start('exec jackdaw ui --no-open --port 0')
    await ui.outputs((output) => output.includes('token='), 30_000)
    browser = await startBrowser()
    page = (await visit(browser, /http\S+/.exec(ui.stdout().toString())![0])).page
    page.setDefaultTimeout(40_000)
  })
  afterAll(async () => {
    await browser?.close()
    if (ui) await end(ui, 'SIGINT')
    await session?.end()
  })

  test('failing lookups make the figures unknown, and a deleted topic delays no other', async () => {
    await open('/groups')
    await findCell('billing', 'drained').waitFor()
    await run('jackdaw fail ListOffsets NOT_LEADER_OR_FOLLOWER --times 99999')
    await findCell('billing', '?').waitFor()
    await page.getByText(/orders 0: the lag is unknown: .*NOT_LEADER_OR_FOLLOWER/).waitFor()
    await open('/topics')
    await findCell('orders', '?').waitFor()
    await open('/')
    await page.getByText(/Broker 1 didn't return some offsets/).waitFor()
    await page.getByText('No group is known to lag.').waitFor()
    await run('jackdaw topics delete scratch; jackdaw fail --end; seq 100 | jackdaw produce orders')
    await open('/groups')
    await findCell('billing', '100').waitFor()
  })

  test('a held request makes the lag unknown, and the topics are still counted', async () => {
    await open('/groups/billing')
    await run('jackdaw fail OffsetFetch --hold')
    await page.getByText(/the lag is unknown: broker 1 didn't answer .*OffsetFetch/i).waitFor()
    await run('seq 7 | jackdaw produce scratch')
    await open('/topics')
    await findCell('scratch', '7').waitFor()
    await run('jackdaw fail --end')
  })
})
