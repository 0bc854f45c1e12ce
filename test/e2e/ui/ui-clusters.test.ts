// @module-tag slow-file
/** Several clusters in one page of `jackdaw ui`, their users and ACLs, and the answers of `why`. */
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
import { newSession, type Session } from '../session.ts'

const waitMs = 40_000
const authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'

describe.skipIf(!hasBrowser)(`two clusters in a browser${missingBrowser}`, () => {
  let session: Session
  let otherHome: string
  const consoles: Running[] = []
  let browser: Browser
  let visitor: Visitor
  let page: Page

  async function startConsole(options = ''): Promise<Visitor> {
    const started = session.start(`exec jackdaw ui --no-open --port 0 ${options}`)
    consoles.push(started)
    await started.outputs((output) => output.includes('token='), waitMs)
    const found = await visit(browser, /http\S+/.exec(started.stdout().toString())![0])
    found.page.setDefaultTimeout(waitMs)
    return found
  }

  beforeAll(async () => {
    session = newSession()
    otherHome = join(session.folder, 'other')
    const made = await session.sh(
      `jackdaw start --no-registry --secure --override ${authorizer} &&
      seq 3 | jackdaw produce orders --input plain &&
      console-consumer --topic orders --group billing --from-beginning --max-messages 1 &&
      export JACKDAW_HOME=${otherHome} && jackdaw start --no-registry &&
      jackdaw produce parcels fragile && jackdaw status --json`,
    )
    expect(made).toMatchObject({ code: 0 })
    const { address } = JSON.parse(made.stdout.trimEnd().split('\n').at(-1)!).brokers[0]
    await session.sh(`jackdaw clusters add staging ${address}`)
    browser = await startBrowser()
    visitor = await startConsole()
    page = visitor.page
  })
  afterAll(async () => {
    await browser?.close()
    await Promise.all(consoles.map((each) => end(each, 'SIGINT')))
    await session?.sh(`jackdaw stop --home ${otherHome}`)
    await session?.end()
  })

  const open = (path: string, at = page) => at.goto(new URL(path, at.url()).href)
  const button = (name: string) => page.getByRole('button', { name, exact: true })
  const link = (name: string) => page.getByRole('link', { name, exact: true })
  const dialog = () => page.getByRole('dialog')

  test('a user changes to a cluster with a name, unlocks it, and changes only that one', async () => {
    await open('/topics')
    await link('orders').waitFor()
    await page.getByLabel('Current cluster').selectOption('staging')
    await link('parcels').click()
    await page.getByRole('gridcell', { name: 'fragile' }).waitFor()
    expect(new URL(page.url()).pathname).toBe('/clusters/staging/topics/parcels')
    expect(await button('Delete …').count()).toBe(0)
    await button('Unlock').click()
    await button('Delete …').click()
    await button('Delete topic').click()
    await page.getByText('No topics, or you may not see them.').waitFor()
    expect(new URL(page.url()).pathname).toBe('/clusters/staging/topics')
    await page.getByLabel('Current cluster').selectOption('local cluster')
    await link('orders').waitFor()
    expect(visitor.faults).toEqual([])
  })

  test('the address of an unknown cluster says so, and offers the others', async () => {
    await open('/clusters/stagin/topics')
    await page.getByText('did you mean staging?').waitFor()
    await page.getByLabel('Current cluster').selectOption('local cluster')
    await link('orders').waitFor()
    await open(`/clusters/${encodeURIComponent(session.folder)}`)
    await page.getByText('No local cluster found in').waitFor()
  })

  test('a user that the page adds logs in, and may write as long as the ACL exists', async () => {
    await open('/access')
    await button('Add a user …').click()
    await dialog().getByLabel('Name').fill('alice')
    await button('Add user').click()
    const password = await dialog().locator('code').innerText()
    await button('Close').click()
    await page.getByRole('gridcell', { name: 'SCRAM-SHA-256, SCRAM-SHA-512' }).waitFor()
    const settings = await session.sh('jackdaw user config --for java alice | tee alice.properties')
    expect(settings.stdout).toContain(password)
    const address = /^bootstrap\.servers=(.*)$/m.exec(settings.stdout)![1]
    const write = `jackdaw produce orders new --bootstrap-server ${address} --command-config alice.properties 2>&1 && echo written`

    await button('Add ACLs …').click()
    await dialog().getByLabel('User').fill('alice')
    await dialog()
      .getByLabel(/^Topic/)
      .fill('ord*')
    await dialog().getByText('User:alice may write to any topic with the prefix "ord".').waitFor()
    await button('Add 3 ACLs').click()
    const row = page
      .getByRole('grid', { name: 'ACLs' })
      .getByRole('row')
      .filter({ hasText: 'write' })
    await row.waitFor()
    await session.until(write, (out) => out.endsWith('written\n'))

    await row.getByRole('button').click()
    await button('Remove ACL').click()
    await row.waitFor({ state: 'detached' })
    await session.until(write, (out) => /authoriz|may not/i.test(out))
    expect((await session.sh('acls --list')).stdout.match(/User:alice/g)).toHaveLength(2)

    await page.getByRole('grid', { name: 'Users' }).getByRole('button', { name: 'Remove' }).click()
    await dialog().getByText('would inherit its 2 ACLs').waitFor()
    await button('Remove user').click()
    await page.getByText('No users yet.').waitFor()
    expect((await session.sh('jackdaw user config alice')).code).toBe(1)
    expect(visitor.faults).toEqual([])
  })

  test('the page has the answer of jackdaw why, and says who has read a record', async () => {
    await open('/groups/billing')
    await page.getByRole('region', { name: 'Cause' }).first().waitFor()
    await page.getByRole('main').getByRole('link', { name: 'Diagnose' }).click()
    await page.getByRole('button', { name: 'Refresh' }).waitFor()
    const { causes } = JSON.parse((await session.sh('jackdaw why billing --json')).stdout)
    const cause = page.getByRole('region', { name: 'Cause' }).filter({ hasText: causes[0].text })
    expect(await cause.locator('code').innerText()).toBe(causes[0].command)
    const readers = page.getByRole('region', { name: 'Read by' })
    await open('/topics/orders')
    await page.getByRole('gridcell', { name: '3', exact: true }).last().click()
    await readers.getByText("billing hasn't reached it yet: 1 record is ahead of it.").waitFor()
    await open('/topics/orders?open=0-0')
    await readers.getByText(/billing is past it/).waitFor()
    expect(visitor.faults).toEqual([])
  })

  test('a read-only console of one cluster changes no user, and opens no other cluster', async () => {
    const { page: other } = await startConsole('--cluster staging --read-only')
    await open('/access', other)
    await other.getByText('The cluster has no authorizer').waitFor()
    expect(await other.getByRole('main').getByRole('button').count()).toBe(0)
    expect(await other.getByLabel('Current cluster').count()).toBe(0)
    const send = (name: string) =>
      other.evaluate(async (path) => {
        const authorization = `Bearer ${Reflect.get(globalThis, 'localStorage').session}`
        const headers = { 'content-type': 'application/json', authorization }
        const body = '{"user":"bob","password":"secret"}'
        return (await fetch(path, { method: 'POST', headers, body })).text()
      }, `/call/${name}`)
    expect(await send('addUser')).toContain('The web UI is read-only')
    expect(await send('staging/users')).toContain('The web UI shows only one cluster')
  })
})
