// @module-tag slow-file
/** The web UI's views of groups and configs show what belongs to their subject, and keep it fresh. */
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { hasBrowser, missingBrowser, startBrowser, visit } from '../../support/browser.ts'
import { end, type Running } from '../../support/processes.ts'
import { ack, RawShareSession } from '../../support/share-session.ts'
import { until } from '../../support/until.ts'
import { newSession, type Session } from '../session.ts'

const waitMs = 60_000

describe.skipIf(!hasBrowser)(`groups and configs in a browser${missingBrowser}`, () => {
  let session: Session
  let ui: Running
  let browser: Browser
  let page: Page

  async function run(line: string): Promise<string> {
    const { code, stdout, stderr } = await session.sh(line)
    expect(code, stderr).toBe(0)
    return stdout
  }

  beforeAll(async () => {
    session = newSession()
    await run(`set -e; jackdaw start --no-registry; jackdaw topics create billing read unread -p 2
      for topic in billing read unread; do seq 50 | jackdaw produce $topic -p 0; done
      jackdaw groups reset billing --topic read --to-latest --execute
      jackdaw groups reset billing --topic unread --to-earliest --execute
      jackdaw groups reset audit --topic billing --to-earliest --execute`)
    ui = session.start('exec jackdaw ui --no-open --port 0')
    await ui.outputs((output) => output.includes('token='), 60_000)
    browser = await startBrowser()
    page = (await visit(browser, /http\S+/.exec(ui.stdout().toString())![0])).page
    page.setDefaultTimeout(waitMs)
    await page
      .getByRole('link', { name: /^Topics/ })
      .first()
      .waitFor()
  })
  afterAll(async () => {
    await browser?.close()
    if (ui !== undefined) await end(ui, 'SIGINT')
    await session?.end()
  })

  const open = (path: string, window = page) => window.goto(new URL(path, page.url()).href)
  const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: waitMs })
  const readCells = (name: string) =>
    page.getByRole('row').filter({ hasText: name }).getByRole('gridcell').allTextContents()

  test('why covers a group and the topic with its name', async () => {
    await open('/why/billing')
    await page
      .locator('.finding')
      .getByText(/Group audit/)
      .first()
      .waitFor()
    await page
      .locator('.finding')
      .getByText(/Group billing/)
      .first()
      .waitFor()
  })

  test("a group's page leaves out the groups of a topic with its name", async () => {
    await open('/groups/billing')
    await page
      .locator('.finding')
      .getByText(/Group billing/)
      .first()
      .waitFor()
    expect((await page.locator('.finding').allTextContents()).join()).not.toContain('audit')
  })

  test.each([
    { path: '/topics/read/groups', lag: '0' },
    { path: '/topics/unread/groups', lag: '50' },
    { path: '/groups', lag: '50' },
  ])('$path shows a lag of $lag for a group with two topics', async ({ path, lag }) => {
    await open(path)
    await poll(async () => (await readCells('unread')).slice(0, 2)).toEqual(['billing', lag])
  })

  test('two members with one client ID have different names', async () => {
    const members = [1, 2].map(() => session.start('exec jackdaw consume read -g twins'))
    onTestFinished(async () => void (await Promise.all(members.map((one) => end(one, 'SIGINT')))))
    await open('/groups/twins')
    const names = page.getByRole('grid', { name: /^Partitions/ }).getByText(/ \(….{4}\)$/)
    await poll(async () => new Set(await names.allTextContents()).size).toBe(2)
  })

  test('"Read by" only links to the groups that have a page', async () => {
    await run('jackdaw groups reset console-consumer-7 --topic read --to-latest --execute')
    await open('/topics/read?open=0-0')
    const readers = page.getByRole('region', { name: 'Read by' })
    await readers.getByRole('link', { name: 'billing' }).waitFor()
    await readers.getByText('console-consumer-7').waitFor()
    expect(await readers.getByRole('link', { name: 'console-consumer-7' }).count()).toBe(0)
  })

  test('a config that the CLI alters appears, and an open dialog keeps its input', async () => {
    await open('/topics/read/settings')
    await page.getByRole('button', { name: 'Change retention.bytes' }).click()
    await page.getByLabel('Value for read').fill('777')
    await run('jackdaw topics alter read -c retention.ms=123456789')
    await page.getByText('123456789').waitFor()
    expect(await page.getByLabel('Value for read').inputValue()).toBe('777')
  })

  test.each([1, 4])("a share group's page stays current beside %d more windows", async (count) => {
    const [topic, groupId] = [`jobs${count}`, `workers${count}`]
    await run(`jackdaw topics create ${topic} -p 1 && jackdaw produce ${topic} job &&
      share-groups --reset-offsets --group ${groupId} --topic ${topic} --to-earliest --execute`)
    const { address } = (await session.status()).brokers[0]!
    const cluster = new Cluster({ bootstrap: parseBootstrap(address!) })
    onTestFinished(() => cluster.close())
    await cluster.metadata([topic])
    await open(`/groups/${groupId}`)
    await page.getByRole('heading', { name: 'Members' }).waitFor()
    for (let opened = 0; opened < count; opened++) {
      const other = await page.context().newPage()
      onTestFinished(() => other.close())
      await open('/groups/audit', other)
      await other.getByRole('heading', { name: 'Members' }).waitFor()
    }
    const member = { groupId, memberId: 'anna-id', topicId: cluster.cache.idOf(topic)! }
    const worker = new RawShareSession(await cluster.broker(1), member)
    await until(async () =>
      expect((await worker.fetch()).partitions[0]?.acquiredRecords).toHaveLength(1),
    )
    expect(await worker.acknowledge([[0, 0, ack.reject]])).toBe('NONE')
    await page.getByRole('gridcell', { name: 'rejected' }).waitFor()
  })
})
