/** The web UI's forms write what they show, and its dialogs follow the cluster. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Producer } from '../../../src/client/producer.ts'
import { hasBrowser, missingBrowser, startBrowser } from '../../support/browser.ts'
import { end } from '../../support/processes.ts'
import { interpose, startWebUi, type WebUi } from '../../support/web-ui.ts'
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

const read = async (topic: string, options = '') =>
  (await run(`jackdaw consume ${topic} --to end --output jsonl ${options}`))
    .split('\n')
    .flatMap((line) => (line === '' ? [] : JSON.parse(line)))
const readValues = async (topic: string) => (await read(topic)).map(({ value }) => value)
const readHex = (topic: string) =>
  run(`jackdaw consume ${topic} --to end --key-format hex --value-format hex -f '%k:%s '`)
const write = (topic: string, ...records: object[]) => {
  const lines = records.map((record) => JSON.stringify(record)).join('\n')
  writeFileSync(join(session.folder, 'records.jsonl'), lines)
  return run(`jackdaw produce ${topic} --input jsonl < records.jsonl`)
}
const commit = (group: string, topic: string, offset: number) =>
  run(`jackdaw groups reset ${group} --topic ${topic} --to-offset ${offset} --yes`)

const dialog = () => page.getByRole('dialog')
const button = (name: string | RegExp) => dialog().getByRole('button', { name, exact: true })
const box = (name: string) => dialog().getByRole('textbox', { name, exact: true })
const shows = (text: string | RegExp) => page.getByText(text).first().waitFor()

async function openProduce(topic: string, query = ''): Promise<void> {
  await run(`topics --create --if-not-exists --topic ${topic}`)
  await ui.open(`/topics/${topic}${query}`)
  await ui.button('Produce').click()
  await button('Produce').click({ trial: true })
}

async function openCopy(topic: string, query = ''): Promise<void> {
  await ui.open(`/topics/${topic}?open=0-0${query}`)
  await ui.button('Produce a copy …').click()
}

async function produce(offset: number, name = 'Produce'): Promise<void> {
  await button(name).click()
  await shows(`Produced to partition 0 at offset ${offset}.`)
}

async function openResend(topic: string, count: number): Promise<void> {
  await ui.open(`/topics/${topic}`)
  const boxes = page.getByLabel(`Records in ${topic}`).getByRole('checkbox')
  for (let index = 0; index < count; index++) await boxes.nth(index).check()
  await ui.button(/^Resend/).click()
}

/** Writes a record in a transaction, and returns the function that ends it. */
async function begin(topic: string, value: string) {
  const bootstrap = parseBootstrap((await session.status()).brokers[0]!.address!)
  const options = { transactionalId: `${topic}-${value}`, transactionTimeoutMs: 600_000 }
  const producer = new Producer({ bootstrap }, options)
  onTestFinished(() => producer.close())
  await producer.initTransactions()
  ;(await producer.topic(topic)).append(Date.now(), null, Buffer.from(value), [], 0)
  await producer.flush()
  return (committed: boolean) => producer.endTransaction({ committed })
}

describe.skipIf(!hasBrowser)(`forms in the web UI${missingBrowser}`, () => {
  beforeAll(async () => {
    session = newSession()
    await run('jackdaw start --override num.partitions=1')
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

  test('an empty list of topics opens the dialog that creates one', async () => {
    await ui.open('/topics')
    await page.getByText('Create one here.').click()
    await dialog().getByRole('heading', { name: 'Create a topic' }).waitFor()
  })

  describe('Produce with a schema', { tags: 'slow' }, () => {
    const register = (topic: string, ...names: string[]) => {
      const fields = names.map((name) => ({ name, type: 'int', default: 0 }))
      writeFileSync(
        join(session.folder, 'r.avsc'),
        JSON.stringify({ type: 'record', name: 'R', fields }),
      )
      return run(`jackdaw schemas register r.avsc --subject ${topic}-value`)
    }
    const remove = (topic: string) => ui.post('deleteSubject', { subject: `${topic}-value` })

    test('a version that arrives behind the form is only written at the second click', async () => {
      await register('versioned', 'a')
      await openProduce('versioned')
      await box('Value').fill('{"a":7}')
      await register('versioned', 'a', 'b')
      await button('Produce').click()
      await shows('The schema has changed')
      await dialog().getByLabel('Encode with version 2').waitFor()
      await produce(0)
      // After the schema's ID come 7 and the new field's 0.
      expect(await readHex('versioned')).toMatch(/^:00\w{8}0e00 $/)

      await openCopy('versioned')
      await register('versioned', 'a', 'b', 'c')
      await produce(1)
      await openProduce('versioned')
      await dialog()
        .getByLabel(/^Encode with/)
        .uncheck()
      await register('versioned', 'a', 'b', 'c', 'd')
      await produce(2)
      const value = { text: '{"a":1}', isHex: false, schema: {} }
      const input = { topic: 'versioned', partition: null, key: null, value, headers: [] }
      expect(await ui.post('produce', input)).not.toContain('faults')
    })

    test.each([
      ['replaced', ['A', 'C']],
      ['renamed', ['C']],
    ])('a Protobuf message that is %s behind the form keeps its text', async (topic, messages) => {
      const subject = `${topic}-value`
      const define = (names: string[]) => {
        const lines = names.map(
          (name) => `message ${name} { int32 ${name === 'A' ? 'a' : 'b'} = 1; }`,
        )
        const text = `syntax = "proto3"; ${lines.join(' ')}`
        return ui.post('registerSchema', { subject, type: 'PROTOBUF', text })
      }
      const menu = dialog().getByLabel('Protobuf message')
      await define(['A', 'B'])
      await ui.post('setCompatibility', { subject, level: 'NONE' })
      await openProduce(topic)
      await menu.selectOption('B')
      await box('Value').fill('{"b":7}')
      await define(messages)
      const confirm = () => button('Produce').click()
      expect(await interpose(page, 'produce', { confirm, change: async () => {} })).toContain(
        `version 2 of ${subject}, which has no message B.`,
      )
      await dialog().getByLabel('Encode with version 2').waitFor()
      if (messages.length > 1) await menu.selectOption('C')
      expect(await box('Value').inputValue()).toBe('{"b":7}')
      await produce(0)
      // After the schema's ID come the message's index and 7.
      expect(await readHex(topic)).toMatch(messages.length > 1 ? /02020807 $/ : /000807 $/)
    })

    test('a deleted subject never leads to plain text, and its namesake is noticed', async () => {
      await register('reborn', 'a')
      await openProduce('reborn')
      await box('Value').fill('{"a":7}')
      await remove('reborn')
      for (const _ of [1, 2]) {
        const confirm = () => button('Produce').click()
        expect(await interpose(page, 'produce', { confirm, change: async () => {} })).toContain(
          'has no subject',
        )
      }
      await run('jackdaw schemas delete reborn-value --permanent')
      await register('reborn', 'a', 'other')
      await button('Produce').click()
      await shows('the latest is now version 1 of reborn-value')
      await produce(0)
    })
  })

  describe('a search without a match', { tags: 'slow' }, () => {
    const complete = 'All records in this range were searched.'
    const search = (query: Record<string, string>) =>
      ui.open(`/topics/sought?${new URLSearchParams(query)}`)
    beforeAll(async () => {
      const value = '{"amount":5}'
      await write('sought', { key: { base64: 'AAAAAAAAABM=' }, value }, { key: '0x00ab', value })
    })

    test.each([
      [{ where: '$.amount>abc' }, `$.amount is a number, so it can't be compared with "abc".`],
      [{ where: '$.amuont=5' }, /none has \$\.amuont; did you mean \$\.amount\?$/],
      [{ key: '19' }, 'Binary keys only match once you choose their format in the Key menu.'],
      [{ key: '0x0000000000000013' }, 'Binary keys only match'],
    ])('for %j gives its reason', async (query, reason) => {
      await search(query)
      await shows(reason)
      expect(await page.getByRole('main').innerText()).not.toContain('jackdaw find')
    })

    test('has its result while the reasons are pending, and after they fail', async () => {
      await page.route('**/explainNoMatch', async (route) => {
        await shows(complete)
        await route.fulfill({ body: '{"error":"no reasons"}\n' })
      })
      const failed = page.waitForResponse('**/explainNoMatch')
      await search({ key: '19' })
      await (await failed).finished()
      await shows(complete)
      expect(await page.getByRole('main').innerText()).not.toContain('no reasons')
    })

    test('is not the result for a text key that looks like hex', async () => {
      await search({ key: '0x00ab' })
      await page.getByRole('gridcell', { name: '0x00ab' }).waitFor()
    })

    test('says nothing of binary keys once their format is chosen', async () => {
      const input = { topic: 'sought', from: 'newest', filter: { key: '20' }, fields: [] }
      expect(await ui.post('explainNoMatch', { ...input, keyFormat: 'hex' })).toBe('{"value":[]}\n')
    })

    test('in Live asks for no reasons, and a format menu keeps its rows', async () => {
      let asked = 0
      await page.route('**/explainNoMatch', (route) => {
        asked++
        return route.continue()
      })
      await search({ from: 'live', where: '$.amount>5' })
      await shows('Waiting for new records.')
      await write('sought', { key: { base64: 'AAAAAAAAACo=' }, value: '{"amount":6}' })
      await page.getByRole('gridcell', { name: '0x000000000000002a' }).waitFor()
      await page.getByLabel('Key format').selectOption('long')
      await page.getByRole('gridcell', { name: '42', exact: true }).waitFor()
      expect(asked).toBe(0)
    })
  })

  describe('Produce', () => {
    test("a key and a value are encoded in the list's formats, or refused", async () => {
      await openProduce('numbers', '?keyFormat=long&valueFormat=short')
      await dialog().getByRole('textbox', { name: /^Key/ }).fill('42')
      expect(await box('Key (long)').count()).toBe(1)
      await box('Value (short)').fill('70000')
      await button('Produce').click()
      await shows('The value must be a whole number from -32768 to 32767.')
      await box('Value (short)').fill('7')
      await produce(0)
      await dialog().getByLabel('no value (a tombstone)').check()
      await produce(1, 'Produce another')
      expect(await readHex('numbers')).toBe('000000000000002a:0007 000000000000002a: ')
    })

    test("the server's format applies unless the menu names another", async () => {
      await ui.restart('--key-format int')
      onTestFinished(() => ui.restart())
      for (const [offset, query] of ['', '?keyFormat=string'].entries()) {
        await openProduce('ints', query)
        await dialog().getByRole('textbox', { name: /^Key/ }).fill('42')
        await produce(offset)
      }
      expect(await readHex('ints')).toBe('0000002a: 3432: ')
    })

    test('a copy keeps the bytes of a formatted part, unless it is edited', async () => {
      const uuid = '00112233445566778899aabbccddeeff'
      await run(
        `jackdaw produce copied --key ${uuid} --value 5 --key-format hex --value-format int`,
      )
      await openCopy('copied', '&keyFormat=uuid&valueFormat=int')
      await dialog()
        .getByRole('textbox', { name: /^Value/ })
        .fill('10')
      await produce(1)
      expect(await readHex('copied')).toBe(`${uuid}:00000005 ${uuid}:0000000a `)
    })

    test('the second half of a double click writes nothing', async () => {
      await openProduce('clicked')
      await produce(0)
      await button('Produce another').hover()
      await page.mouse.down()
      await page.mouse.up()
      await shows('at offset 1.')
      await button('Produce another').hover()
      await page.mouse.down({ clickCount: 2 })
      await page.mouse.up({ clickCount: 2 })
      await box('Value').fill('last')
      await button('Produce another').click()
      await session.until('jackdaw consume clicked --to end', (out) => out.includes('last'))
      expect(await readValues('clicked')).toEqual(['', '', 'last'])
    })

    test('"Produce another" validates the form, and a failure removes the last success', async () => {
      await openProduce('again')
      await produce(0)
      await dialog().getByLabel('Partition').fill('')
      await dialog().getByLabel('Partition').pressSequentially('1e')
      await button('Produce another').click()
      await dialog().getByLabel('Partition').fill('9')
      await button('Produce another').click()
      await shows('has no partition 9')
      expect(await dialog().getByText('Produced to').count()).toBe(0)
      expect(await read('again')).toHaveLength(1)
    })

    test('Enter adds no line break to a key, and an empty row is no header', async () => {
      await openProduce('typed')
      await box('Key').pressSequentially('k\n')
      await button('Add a header').click()
      await produce(0)
      const [{ key, headers = [] }] = await read('typed')
      expect({ key, headers }).toEqual({ key: 'k', headers: [] })
    })

    test('line breaks, a header without a value and a second record are still written', async () => {
      await openProduce('meant')
      await box('Key').fill('a')
      await box('Key').press('Shift+Enter')
      await box('Value').pressSequentially('x\ny')
      await button('Add a header').click()
      await box('Header name').fill('flag')
      await produce(0)
      await produce(1, 'Produce another')
      const record = { key: 'a\n', value: 'x\ny', headers: [{ key: 'flag', value: '' }] }
      expect(await read('meant')).toMatchObject([record, record])
    })

    test('a copy still keeps the line break of its key, and an empty header', async () => {
      const record = { key: 'a\r\nb', value: 'v', headers: [{ key: '', value: '' }] }
      await write('odd', record)
      await openCopy('odd')
      await produce(1)
      expect(await read('odd')).toMatchObject([record, record])
    })

    test('Enter still lays out the JSON of an encoded key', async () => {
      const schema = { type: 'record', name: 'Id', fields: [{ name: 'id', type: 'int' }] }
      writeFileSync(join(session.folder, 'id.avsc'), JSON.stringify(schema))
      await run('jackdaw schemas register id.avsc --subject encoded-key')
      await openProduce('encoded')
      await box('Key').fill('')
      await box('Key').pressSequentially('{\n"id": 1}')
      expect(await box('Key').inputValue()).toBe('{\n"id": 1}')
      await produce(0)
      expect(await readHex('encoded')).toMatch(/^00\w{8}02: $/)
    })
  })

  describe('Resend', { tags: 'slow' }, () => {
    test('uncommitted records are left out, and an open one can follow its commit', async () => {
      await run('jackdaw produce mixed plain && jackdaw topics create copies')
      await (await begin('mixed', 'aborted'))(false)
      const finish = await begin('mixed', 'open')
      await openResend('mixed', 3)
      await dialog().getByLabel('Target topic').fill('copies')
      await button('Send').click()
      await shows('sent to copies')
      expect(await readValues('copies')).toEqual(['plain'])
      await shows('Skipped 1 record from an aborted transaction.')
      await shows('1 record is left to send.')
      await finish(true)
      await session.until(
        'jackdaw consume mixed --to end --isolation-level read_committed',
        (out) => out.includes('open'),
      )
      await button('Send the rest').click()
      await button('Send the rest').waitFor({ state: 'detached' })
      expect(await readValues('copies')).toEqual(['plain', 'open'])
    })

    test("a share group doesn't forget an archived record whose transaction is open", async () => {
      await run(`jackdaw produce jobs plain && jackdaw topics create failed &&
        share-groups --reset-offsets --group workers --topic jobs --to-earliest --execute`)
      await (await begin('jobs', 'aborted'))(false)
      const finish = await begin('jobs', 'open')
      await run('console-share-consumer --topic jobs --group workers --reject --max-messages 3')
      const { stdout, stderr } = await session.sh(
        'jackdaw share-groups archived workers --send-to failed',
      )
      expect(await readValues('failed')).toEqual(['plain'])
      expect(stdout + stderr).toContain('1 record from an aborted transaction')
      expect(stdout + stderr).not.toContain('no longer exists')
      expect(await run('jackdaw share-groups archived workers')).toMatch(/^.*"open".*\n$/)
      await finish(true)
    })

    test('a compacted topic gets nothing if a record has no key', async () => {
      await write('keyed', { key: 'a', value: 'x' }, { value: 'y' })
      await run('jackdaw topics create table -c cleanup.policy=compact')
      await openResend('keyed', 2)
      await dialog().getByLabel('Target topic').fill('table')
      await button('Send').click()
      expect(await dialog().locator('.error').innerText()).toContain(
        'Record 0:1 of keyed has no key',
      )
      expect(await read('table')).toEqual([])
    })

    test('after another failure, the dialog says how many records are left', async () => {
      await write('large', { value: 'x'.repeat(3000) }, { value: 'y'.repeat(3000) })
      await run('jackdaw topics create small -c max.message.bytes=1000')
      await openResend('large', 2)
      await dialog().getByLabel('Target topic').fill('small')
      await button('Send').click()
      await button('Send the rest').waitFor()
      expect(await dialog().innerText()).toContain('2 records are left to send.')
    })

    test('nothing can be sent until the preview has succeeded', async () => {
      await write('letters', {
        value: 'x',
        headers: [{ key: 'x-original-topic', value: 'letters' }],
      })
      const body = `${JSON.stringify({ error: 'No preview today' })}\n`
      let wasEnabled = true
      await page.route('**/previewSendBack', async (route) => {
        wasEnabled = await button('Send').isEnabled()
        await route.fulfill({ body })
      })
      await openResend('letters', 1)
      await shows('No preview today')
      expect([wasEnabled, await button('Send').isEnabled()]).toEqual([false, false])
    })
  })

  describe('groups', () => {
    test('a stopped group without commits is reset once its member has left', async () => {
      await run('seq 3 | jackdaw produce unread --input plain')
      const member = session.start(
        'exec console-consumer --topic unread --group idle --from-beginning --command-property enable.auto.commit=false',
      )
      onTestFinished(async () => void (await end(member, 'SIGKILL')))
      await member.outputs((output) => output.includes('3'), 60_000)
      await ui.open('/groups/idle')
      await ui.button('Reset offsets …').click()
      await shows('Stop its members first')
      await end(member, 'SIGINT')
      await page.getByText('Stop its members first').waitFor({ state: 'detached' })
      await shows('Nothing to reset. Choose a topic.')
      await dialog().getByRole('combobox', { name: 'Topic' }).selectOption('unread')
      await button('Reset').click()
      await dialog().waitFor({ state: 'detached' })
      expect(await run('jackdaw lag idle')).toMatch(/unread +0 +0 +3 +3/)
    })

    test('a refused deletion of a group works at the second click', async () => {
      await run('seq 3 | jackdaw produce moving --input plain')
      await commit('mover', 'moving', 1)
      await ui.open('/groups/mover')
      await ui.button('Delete …').click()
      const confirm = () => button('Delete group').click()
      await interpose(page, 'removeGroup', { confirm, change: () => commit('mover', 'moving', 2) })
      await shows('has committed other offsets meanwhile')
      await confirm()
      await page.waitForURL('**/groups')
    })

    test('a refused deletion of records counts them again', async () => {
      await run('jackdaw produce cut a && jackdaw checkpoint && jackdaw produce cut b')
      await ui.open('/topics/cut')
      await ui.button('Delete …').click()
      await dialog().getByRole('combobox').selectOption('records')
      await interpose(page, 'removeRecords', {
        confirm: () => button(/Delete.* 2 records/).click(),
        change: () => run('jackdaw rollback && seq 4 | jackdaw produce cut --input plain'),
      })
      await shows('was rolled back or truncated meanwhile')
      await button(/Delete.* 5 records/).waitFor()
    })
  })

  describe('users', { tags: 'slow' }, () => {
    async function openAddUser(name: string): Promise<void> {
      await ui.open('/access')
      await page
        .getByText(/No users yet|SCRAM-SHA/)
        .first()
        .waitFor()
      await ui.button('Add a user …').click()
      await dialog().getByLabel('Name').fill(name)
    }

    test('a password appears under the name that was sent', async () => {
      await openAddUser('ann')
      await interpose(page, 'addUser', {
        confirm: () => button('Add user').click(),
        change: () => dialog().getByLabel('Name').fill('bob'),
      })
      expect(await dialog().getByText('has the following password').innerText()).toMatch(/^ann /)
    })

    test("the dialog doesn't turn into a change of somebody else's new user", async () => {
      await openAddUser('carl')
      await run('jackdaw user add carl')
      await page.getByText('carl', { exact: true }).first().waitFor()
      expect(await button('Change the password').count()).toBe(0)
      await button('Add user').click()
      await shows('User carl was added meanwhile')
    })

    test("a change of a password doesn't bring a removed user back", async () => {
      await run('jackdaw user add dora')
      await openAddUser('dora')
      const answer = await interpose(page, 'addUser', {
        confirm: () => button('Change the password').click(),
        change: () => run('jackdaw user remove dora'),
      })
      expect(answer).toContain('User dora was removed meanwhile')
    })
  })

  test('a link to a record in a missing partition names that partition', async () => {
    await run('jackdaw produce linked x')
    await ui.open('/topics/linked?open=7-0')
    const error = page.getByRole('complementary', { name: 'Record' }).locator('.error')
    expect(await error.innerText()).toContain('Topic linked has no partition 7')
  })
})
