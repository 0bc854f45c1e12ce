/** The web UI's lists, files and schema pages show what is so, or say that they can't. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Producer } from '../../../src/client/producer.ts'
import { hasBrowser, missingBrowser, startBrowser } from '../../support/browser.ts'
import { startWebUi, type WebUi } from '../../support/web-ui.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let browser: Browser
let ui: WebUi
let page: Page

async function run(line: string): Promise<string> {
  const said = await session.sh(line)
  expect(said, `${line}: ${said.stderr}`).toMatchObject({ code: 0 })
  return said.stdout
}

const shows = (text: string | RegExp) => page.getByText(text).first().waitFor()
const dialog = () => page.getByRole('dialog')
const editor = () => page.getByLabel('New schema version')
const defineRecord = (...names: string[]) =>
  JSON.stringify({
    type: 'record',
    name: 'R',
    fields: names.map((name) => ({ name, type: 'int', default: 0 })),
  })

function register(subject: string, schema: string, file = 'schema.avsc') {
  writeFileSync(join(session.folder, file), schema)
  return run(`jackdaw schemas register ${file} --subject ${subject}`)
}

async function saveCsv(): Promise<string> {
  const download = page.waitForEvent('download')
  await ui.button('Save as CSV').click()
  return readFileSync(await (await download).path(), 'utf8')
}

describe.skipIf(!hasBrowser)(`pages of the web UI${missingBrowser}`, () => {
  beforeAll(async () => {
    session = newSession()
    await run(
      'jackdaw start --override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer --override allow.everyone.if.no.acl.found=true',
    )
    browser = await startBrowser()
    ui = await startWebUi(session, browser)
    page = ui.page
  })
  afterEach(() => page.unrouteAll({ behavior: 'ignoreErrors' }))
  afterAll(async () => {
    await ui?.end()
    await browser?.close()
    await session?.end()
  })

  describe('records', () => {
    test('a CSV file has a long key in hex, as the list does', async () => {
      await run(
        `echo '{"key":{"base64":"AAAAAAAAACo="},"value":"v"}' | jackdaw produce longs --input jsonl`,
      )
      await ui.open('/topics/longs')
      expect(await saveCsv()).toContain(',0x000000000000002a,v\r\n')
    })

    test("a CSV file with records that the registry's failure left as bytes says so", async () => {
      await run(`echo '{"value":{"base64":"AAAAAAEC"}}' | jackdaw produce framed --input jsonl`)
      // The broker's own port answers no HTTP request.
      await ui.restart(`--registry http://${(await session.status()).brokers[0]!.address}`)
      onTestFinished(() => ui.restart())
      await ui.open('/topics/framed')
      await saveCsv()
      await page.getByRole('alert').getByText('The file has 1 record as bytes').waitFor()
    })

    test("a transaction's label stays when the Value column has no room", async () => {
      const bootstrap = parseBootstrap((await session.status()).brokers[0]!.address!)
      await run('jackdaw topics create labels -p 1')
      const producer = new Producer(
        { bootstrap },
        { transactionalId: 'labels', transactionTimeoutMs: 600_000 },
      )
      onTestFinished(() => producer.close())
      await producer.initTransactions()
      const writer = await producer.topic('labels')
      const names = [...'abcdefgh']
      const value = JSON.stringify(Object.fromEntries(names.map((name) => [name, name.repeat(40)])))
      for (const isAborted of [true, false]) {
        writer.append(Date.now(), null, Buffer.from(value), [], 0)
        await producer.flush()
        if (isAborted) await producer.endTransaction({ committed: false })
      }
      await ui.open('/topics/labels')
      await ui.button('Columns …').click()
      for (const name of names) await dialog().getByRole('checkbox', { name, exact: true }).check()
      await dialog().locator('button[type=submit]').click()
      await page.getByRole('columnheader', { name: 'Value' }).waitFor({ state: 'detached' })
      expect(await page.locator('.badge').allInnerTexts()).toEqual(['open transaction', 'aborted'])
    })

    test('a copy says which header is in hex', async () => {
      await run(
        `echo '{"value":"v","headers":{"n":{"base64":"AAE="},"t":"12"}}' | jackdaw produce headed --input jsonl`,
      )
      await ui.open('/topics/headed?open=0-0')
      await ui.button('Produce a copy …').click()
      const rows = dialog().locator('.headers .fields')
      await rows.first().waitFor()
      expect((await rows.allInnerTexts()).map((text) => text.includes('hex'))).toEqual([
        true,
        false,
      ])
      expect(await dialog().getByLabel('Header value (hex)').count()).toBe(1)
    })
  })

  describe('schemas', () => {
    test("a new subject's draft keeps its type during a look at another view", async () => {
      await ui.open('/schemas/drafted/new')
      await editor().fill('{"type":"string"}')
      await page.getByLabel('Type').selectOption('JSON')
      await page
        .getByRole('navigation')
        .getByRole('link', { name: /^Topics/ })
        .click()
      await editor().waitFor({ state: 'detached' })
      await page.goBack()
      await ui.button('Register …').click()
      await ui.button('Register').click()
      await page.waitForURL('**/drafted?version=1')
      expect(await run('jackdaw schemas --json')).toMatch(/"drafted"[^}]*"JSON"/)
    })

    test('the list and a subject follow new versions', async () => {
      await register('growing', defineRecord('a'))
      await ui.open('/schemas')
      const latest = page.getByRole('row').filter({ hasText: 'growing' }).getByRole('gridcell')
      await latest.getByText('1', { exact: true }).waitFor()
      await register('growing', defineRecord('a', 'b'))
      await register('added', defineRecord('a'))
      await latest.getByText('2', { exact: true }).waitFor()
      await page.getByRole('link', { name: 'added' }).click()
      await shows('1 version')
      await register('added', defineRecord('a', 'newer'))
      await shows('newer')
      expect(await page.getByLabel('Version', { exact: true }).innerText()).toContain(
        'Version 2 (latest)',
      )
    })

    test('repeated reads that find no change, or fail, leave a draft and its dialog alone', async () => {
      await register('steady', defineRecord('a'))
      // A clock of its own lets the test skip the pauses between the reads.
      const own = await startWebUi(session, browser)
      onTestFinished(own.end)
      await own.page.clock.install()
      await own.open('/schemas/steady/new')
      const draft = own.page.getByLabel('New schema version')
      await draft.fill(defineRecord('a', 'b'))
      await own.button('Register …').click()
      let trials = 0
      await own.page.route('**/trySchema', () => trials++)
      for (const fails of [false, true]) {
        if (fails) await own.page.route('**/summaries', (route) => route.abort())
        for (let round = 0; round < 3; round++) {
          await own.page.clock.fastForward(6000)
          await own.post('subjects', {})
        }
        expect([await own.button('Register').isEnabled(), trials]).toEqual([true, 0])
        expect(await draft.inputValue()).toBe(defineRecord('a', 'b'))
      }
    })

    test('a version that arrives behind the dialog is not deleted unseen', async () => {
      await register('doomed', defineRecord('a'))
      await ui.open('/schemas/doomed')
      await ui.button('Delete …').click()
      await register('doomed', defineRecord('a', 'b'))
      await shows('Avro · 2 versions')
      await ui.button('Delete').click()
      await shows('changed after they were shown')
      await shows('This soft-deletes 2 versions')
    })

    test("versions that can't be compared have no mark", async () => {
      await register('mixed', defineRecord('a'))
      await ui.post('setCompatibility', { subject: 'mixed', level: 'NONE' })
      await register('mixed', '{"type":"object"}', 'schema.json')
      await ui.open('/schemas/mixed?version=2&other=1')
      const verdict = page.getByRole('listitem').filter({ hasText: 'is AVRO' })
      const mark = await verdict.evaluate(
        (item) => Reflect.get(globalThis, 'getComputedStyle')(item).listStyleType,
      )
      expect(mark).toBe('none')
    })
  })

  describe('access', () => {
    test('the filter finds ACLs by their permission', async () => {
      await run(
        'acls --add --deny-principal User:eve --allow-principal User:ann --operation Read --topic secret',
      )
      await ui.open('/access?filter=deny')
      const acls = page.getByRole('grid', { name: 'ACLs' })
      await acls.waitFor()
      expect(await acls.getByText(/^User:/).allInnerTexts()).toEqual(['User:eve'])
    })

    async function addMeanwhile(name: string): Promise<void> {
      await ui.open('/access')
      await shows(/No users yet|SCRAM-SHA/)
      await ui.button('Add a user …').click()
      await dialog().getByLabel('Name').fill(name)
      await dialog().getByLabel('Password').fill(`second-${name}`)
      await run(`jackdaw user add ${name} --password first-${name}`)
    }

    test('after a refusal, the password of a user that was added meanwhile can be changed', async () => {
      await addMeanwhile('carl')
      await ui.button('Add user').click()
      await shows('was added meanwhile')
      await ui.button('Change the password').click()
      await session.until('cat home/security/users.json', (text) => text.includes('second-carl'))
    })

    test('the second half of a double click changes no password', async () => {
      await addMeanwhile('dora')
      const submit = dialog().locator('button[type=submit]')
      await submit.click()
      await shows('was added meanwhile')
      await submit.hover()
      await page.mouse.down({ clickCount: 2 })
      await page.mouse.up({ clickCount: 2 })
      expect(await submit.isEnabled()).toBe(true)
      expect(await run('cat home/security/users.json')).toContain('first-dora')
    })
  })

  test('a group whose unread records were deleted is not caught up', async () => {
    const cut = { version: 1, partitions: [{ topic: 'cut', partition: 0, offset: 9 }] }
    writeFileSync(join(session.folder, 'cut.json'), JSON.stringify(cut))
    await run(`seq 9 | jackdaw produce cut && jackdaw consume cut -g late --from-beginning -n 1 &&
      jackdaw delete-records --offset-json-file cut.json`)
    await ui.open('/')
    await shows('lost unread records')
    await ui.open('/groups/late')
    await shows('Records were deleted from cut 0')
    expect(await page.getByRole('main').innerText()).not.toContain('caught up')
  })

  test('a bookmark of another stopped cluster advises to start that one', async () => {
    const home = join(session.folder, 'other')
    await run(`jackdaw start --no-registry --home ${home} && jackdaw stop --home ${home}`)
    await ui.open(`/clusters/${encodeURIComponent(home)}/topics`)
    await shows(`jackdaw start --home ${home}`)
  })
})
