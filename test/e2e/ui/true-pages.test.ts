/** The web UI's lists, files and schema pages show what is so, or say that they can't. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page, Route } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Producer } from '../../../src/client/producer.ts'
import { hasBrowser, missingBrowser, startBrowser } from '../../support/browser.ts'
import { until } from '../../support/until.ts'
import { interpose, startWebUi, type WebUi } from '../../support/web-ui.ts'
import { newSession, type Session } from '../session.ts'

const authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'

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

/** Deletes the records of partition 0 before this offset. */
function deleteBefore(topic: string, offset: number) {
  const cut = { version: 1, partitions: [{ topic, partition: 0, offset }] }
  writeFileSync(join(session.folder, 'cut.json'), JSON.stringify(cut))
  return run('jackdaw delete-records --offset-json-file cut.json')
}

/** Repeats the page's refresh until it shows this text, without waiting for the pauses. */
const refreshUntil = (text: string) =>
  until(async () => {
    await page.clock.fastForward(5000)
    expect(await page.getByRole('main').innerText()).toContain(text)
  })

/** The clock can't be uninstalled, so the test gets a web UI of its own. */
async function useOwnClock(): Promise<void> {
  const shared = ui
  ui = await startWebUi(session, browser)
  page = ui.page
  onTestFinished(async () => {
    await ui.end()
    ui = shared
    page = ui.page
  })
  await page.clock.install()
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
      `jackdaw start --override ${authorizer} --override allow.everyone.if.no.acl.found=true`,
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

    test("a CSV file with records that the registry's failure left as bytes says so", {
      tags: 'slow',
    }, async () => {
      await run(`echo '{"value":{"base64":"AAAAAAEC"}}' | jackdaw produce framed --input jsonl`)
      // The broker's own port answers no HTTP request.
      await ui.restart(`--registry http://${(await session.status()).brokers[0]!.address}`)
      onTestFinished(() => ui.restart())
      await ui.open('/topics/framed')
      await saveCsv()
      await page.getByRole('alert').getByText('The file has 1 record as bytes').waitFor()
    })

    test("a transaction's label stays when the Value column has no room", {
      tags: 'slow',
    }, async () => {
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

      // A live row is never updated, so it can't say that its transaction is still open.
      await ui.open('/topics/labels?from=live')
      await shows('Waiting for new records.')
      writer.append(Date.now(), null, Buffer.from('pending'), [], 0)
      await producer.flush()
      await page.getByRole('gridcell', { name: 'pending' }).waitFor()
      await producer.endTransaction({ committed: true })
      expect(await page.locator('.badge').allInnerTexts()).toEqual([])
    })

    test("a value that is too large to read has unknown fields, and a small one's can be absent", async () => {
      const values = [{ id: 1 }, { id: 2, pad: 'x'.repeat(1_100_000) }, {}]
      writeFileSync(join(session.folder, 'large'), values.map((v) => JSON.stringify(v)).join('\n'))
      await run(`jackdaw topics create large -p 1 -c max.message.bytes=2000000 &&
        jackdaw produce large --input plain --command-property max.request.size=2000000 < large`)
      await ui.open('/topics/large?column=$.id')
      await shows('3 records')
      const rows = page.getByRole('row').filter({ has: page.getByRole('gridcell') })
      await rows.nth(2).waitFor()
      const cells = (await rows.all()).map((row) => row.getByRole('gridcell').nth(5).innerText())
      expect(await Promise.all(cells)).toEqual(['-', '?', '1'])
    })

    test('a search has no count of scanned records after Show more, which reads some again', async () => {
      await run('seq 1200 | sed s/^/n/ | jackdaw produce many --input plain')
      await ui.open('/topics/many?filter=n')
      await shows(/^500 records · [\d,]+ scanned/)
      await ui.button('Show more').click()
      await shows('1,000 records')
      expect(await page.locator('.status').innerText()).not.toContain('scanned')
    })

    test('a copy without a value goes to its partition, and says where its key keeps one', async () => {
      await run(`jackdaw topics create keyed -p 2 -c cleanup.policy=compact &&
        jackdaw produce keyed a -k k -p 0 && jackdaw produce keyed b -k k -p 1`)
      await ui.open('/topics/keyed?open=0-0')
      await ui.button('Produce a copy …').click()
      await dialog().getByRole('checkbox', { name: 'no value' }).check()
      await dialog().getByRole('button', { name: 'Produce', exact: true }).click()
      await shows('Produced to partition 0 at offset 1.')
      expect(await dialog().innerText()).toContain('its key keeps a value in partition 1')
    })

    test('a key and a value keep their text when they are switched off and on', async () => {
      await run('jackdaw topics create toggled')
      await ui.open('/topics/toggled')
      await ui.button('Produce').click()
      for (const name of ['Key', 'Value']) {
        const field = dialog().getByRole('textbox', { name, exact: true })
        const without = dialog().getByRole('checkbox', { name: `no ${name.toLowerCase()}` })
        await field.fill('typed')
        await without.check()
        await without.uncheck()
        expect(await field.inputValue()).toBe('typed')
      }
    })

    test('a time before 1970 is before every record, in a search, a deletion and a reset', async () => {
      await run(`seq 3 | jackdaw produce aged &&
        jackdaw groups reset aged --topic aged --to-latest --execute`)
      await ui.open('/topics/aged?from=time:1969-07-20T20:17:00')
      await page
        .locator('.status')
        .getByText(/^3 records|not supported/)
        .waitFor()
      expect.soft(await page.locator('.status').innerText()).toContain('3 records')
      const deletion = await ui.post('previewRecords', { topic: 'aged', olderThan: -1 })
      expect.soft(JSON.parse(deletion)).toMatchObject({ value: { partitions: [] } })
      const target = { to: 'time', time: -1e10 }
      expect(await ui.post('previewReset', { group: 'aged', target })).toMatch(
        /replay (up to )?3 records/,
      )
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

  describe('schemas', { tags: 'slow' }, () => {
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
      await own.page.getByText('identical to version 1').waitFor()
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
      await shows('This soft-deletes 1 version')
      await register('doomed', defineRecord('a', 'b'))
      await shows('Avro · 2 versions')
      await ui.button('Delete').click()
      await shows('changed after they were shown')
      await shows('This soft-deletes 2 versions')
    })

    test('a version that arrives behind the Register dialog is not overwritten unseen', async () => {
      await register('raced', defineRecord('a'))
      await useOwnClock()
      await ui.open('/schemas/raced/new')
      await shows('identical to version 1')
      await editor().fill(defineRecord('a', 'mine'))
      await ui.button('Register …').click()
      await register('raced', defineRecord('a', 'theirs'))
      await refreshUntil('Avro · 2 versions')
      const confirm = () => ui.button('Register').click()
      const answer = await interpose(page, 'registerSchema', { confirm, change: async () => {} })
      expect(answer).toContain('nothing was registered')
      await dialog().locator('del').getByText('theirs').waitFor()
      await ui.button('Register').click()
      await page.waitForURL('**/raced?version=3')
    })

    test('after a refusal, a later version is not deleted unseen either', async () => {
      await register('twice', defineRecord('a'))
      await useOwnClock()
      await ui.open('/schemas/twice')
      await ui.button('Delete …').click()
      await shows('This soft-deletes 1 version')
      await register('twice', defineRecord('a', 'b'))
      await ui.button('Delete').click()
      await shows('This soft-deletes 2 versions')
      await register('twice', defineRecord('a', 'b', 'c'))
      await refreshUntil('Avro · 3 versions')
      expect(await dialog().innerText()).toContain('This soft-deletes 2 versions')
      await ui.button('Delete').click()
      await shows('This soft-deletes 3 versions')
    })

    test("a version isn't shown under another's name, and its error ends with the outage", async () => {
      await register('hung', defineRecord('a'))
      await register('hung', defineRecord('a', 'newer'))
      await useOwnClock()
      await ui.open('/schemas/hung')
      await shows('newer')
      const held = new Promise<Route>((hold) => void page.route('**/schema', hold, { times: 1 }))
      await page.getByLabel('Version', { exact: true }).selectOption('1')
      const route = await held
      expect(await page.getByText('newer').count()).toBe(0)
      await route.fulfill({ body: '{"error":"The registry hangs"}\n' })
      await refreshUntil('"name": "a"')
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

  describe('access', { tags: 'slow' }, () => {
    test('the filter finds ACLs by their permission', async () => {
      await run(
        'acls --add --deny-principal User:eve --allow-principal User:ann --operation Read --topic secret',
      )
      await ui.open('/access?filter=deny')
      const acls = page.getByRole('grid', { name: 'ACLs' })
      await acls.waitFor()
      expect(await acls.getByText(/^User:/).allInnerTexts()).toEqual(['User:eve'])
    })

    test.each([
      { user: 'user:carol', topic: 'orders', warnings: [/Use User:carol instead/] },
      { user: 'carol', topic: 'orders, payments', warnings: [/matches no topic/] },
      { user: 'carol', topic: '*.events', warnings: [/matches no topic/] },
      { user: '*', topic: '*', warnings: [] },
      { user: 'Group:ops', topic: 'future.*', warnings: [] },
      { user: 'User:CN=a,OU=b', topic: 'future_1-a', warnings: [] },
    ])('ACLs for $user on $topic get the warnings $warnings', async ({ user, topic, warnings }) => {
      await ui.open('/access')
      await ui.button('Add ACLs …').click()
      await dialog()
        .getByRole('combobox')
        .filter({ hasText: /consume/i })
        .selectOption('consume')
      await dialog().getByLabel(/^User/).fill(user)
      await dialog()
        .getByLabel(/^Topic/)
        .fill(topic)
      await dialog()
        .getByLabel(/^(Consumer g|G)roup/)
        .fill('a, b')
      await shows('may read group a, b.')
      expect(await dialog().locator('.warning').allInnerTexts()).toEqual(
        warnings.map((warning) => expect.stringMatching(warning)),
      )
    })

    test("reads that hang end with their page, and so free the browser's connections", async () => {
      const held: Route[] = []
      await page.route(/\/call\/(users|rules)$/, (route) => void held.push(route))
      await ui.open('/access')
      await until(() => expect(held).toHaveLength(2))
      await page.getByRole('link', { name: /^Topics/ }).click()
      await ui.button('Create a topic').waitFor()
      await until(() => expect(held.filter((route) => !route.request().failure())).toEqual([]))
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
    await run('seq 9 | jackdaw produce cut && jackdaw consume cut -g late --from-beginning -n 1')
    await deleteBefore('cut', 9)
    await ui.open('/')
    await shows('lost unread records')
    await ui.open('/groups/late')
    await shows('Records were deleted from cut 0')
    expect(await page.getByRole('main').innerText()).not.toContain('caught up')
    expect(await page.locator('.facts').innerText()).toMatch(/Behind\s+lost/i)
  })

  test("a topic's Groups tab says that a group has lost some of its records", async () => {
    await run('seq 9 | jackdaw produce part && jackdaw consume part -g part --from-beginning -n 1')
    await deleteBefore('part', 5)
    await ui.open('/topics/part/groups')
    await shows(/were deleted before/)
  })

  test('a reset is refused if its offset was deleted, but not the records before it', async () => {
    await run(`jackdaw topics create reset -p 1 && seq 100 | jackdaw produce reset &&
      jackdaw groups reset reset --topic reset --to-offset 80 --execute`)
    await ui.open('/groups/reset')
    await ui.button('Reset offsets …').click()
    await shows(/replays (up to )?80 records/)
    const confirm = () => ui.button('Reset').click()
    const change = () => deleteBefore('reset', 60)
    expect(await interpose(page, 'reset', { confirm, change })).toContain(
      'Offset 0 of reset-0 was deleted after the preview',
    )
    await shows(/replays (up to )?20 records/)
    expect(await interpose(page, 'reset', { confirm, change })).toBe('')
    expect(await run('consumer-groups --describe --group reset')).toMatch(/reset +0 +60 /)
  })

  test('a bookmark of another stopped cluster advises to start that one', {
    tags: 'slow',
  }, async () => {
    const home = join(session.folder, 'other')
    await run(`jackdaw start --no-registry --home ${home} && jackdaw stop --home ${home}`)
    await ui.open(`/clusters/${encodeURIComponent(home)}/topics`)
    await shows(`jackdaw start --home ${home}`)
  })

  test("a refusal to drop another cluster's override advises a command for that cluster", {
    tags: 'slow',
  }, async () => {
    const home = join(session.folder, 'guarded')
    await run(`jackdaw start --no-registry --home ${home} --override ${authorizer}`)
    onTestFinished(async () => void (await run(`jackdaw stop --home ${home}`)))
    await ui.open(`/clusters/${encodeURIComponent(home)}/topics`)
    await ui.button('Create a topic').first().waitFor()
    await run(`jackdaw stop --home ${home}`)
    await ui.button('Start the cluster').click()
    const refusal = await page.getByText('To start without that').innerText()
    const [, advice] = /To start without that, run "(.*)"/.exec(refusal)!
    expect(advice).toBe(`jackdaw start --home ${home}`)
    await run(advice!)
  })
})
