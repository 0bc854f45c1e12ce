// @module-tag slow-file
/** Records with schemas, and the schemas themselves, on the page of `jackdaw ui`. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { SchemaRegistry } from '../../../src/registry/client/schema-registry.ts'
import { encodePart } from '../../../src/ui/server/encode-parts.ts'
import {
  hasBrowser,
  missingBrowser,
  startBrowser,
  type Visitor,
  visit,
} from '../../support/browser.ts'
import { end, type Running } from '../../support/processes.ts'
import { newSession, type Session } from '../session.ts'

const waitMs = 20_000
const markup = '<img src=x onerror=alert(1)>\u202egnp.exe'
const shownMarkup = markup.replace('\u202e', '\\u202e')

const fields = [
  { name: 'id', type: 'long', doc: markup },
  { name: 'total', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } },
  { name: 'placed', type: { type: 'long', logicalType: 'timestamp-millis' } },
]
const orderWith = (...more: object[]) =>
  JSON.stringify({ type: 'record', name: 'Order', fields: [...fields, ...more] })

describe.skipIf(!hasBrowser)(`schemas in a browser${missingBrowser}`, { timeout: 120_000 }, () => {
  let session: Session
  let registry: Running
  let console: Running
  let browser: Browser
  let visitor: Visitor
  let page: Page

  beforeAll(async () => {
    session = newSession()
    registry = session.start('exec jackdaw schemas serve --port 0')
    await registry.outputs((output) => /http:\S+\n/.test(output), 60_000)
    session.env.SCHEMA_REGISTRY_URL = /http:\S+/.exec(registry.stdout().toString())![0]
    const file = (name: string, text: string) => writeFileSync(join(session.folder, name), text)
    file('order.avsc', orderWith())
    const orders = [1, 2, 3].map((id) => {
      const value = `{"id":900719925474099${id},"total":${id}.50,"placed":"2026-12-24T10:00:00Z"}`
      return `{"key":"k-${id}","value":${value}}`
    })
    file('orders.jsonl', orders.join('\n'))
    // The second has the id of no schema.
    file('others.jsonl', '{"value":{"base64":"AAAAAAEC"}}\n{"value":{"base64":"AAAAAGMC"}}')
    const made = await session.sh(
      'jackdaw produce orders --schema order.avsc < orders.jsonl && jackdaw produce orders < others.jsonl',
    )
    expect(made).toMatchObject({ code: 0 })
    console = await startConsole()
    browser = await startBrowser()
    visitor = await visit(browser, urlOf(console))
    page = visitor.page
    page.setDefaultTimeout(waitMs)
  })
  afterAll(async () => {
    await browser?.close()
    for (const running of [console, registry]) if (running) await end(running, 'SIGINT')
    await session?.end()
  })

  async function register(subject: string, schema: string, schemaType = 'AVRO'): Promise<number> {
    const url = `${session.env.SCHEMA_REGISTRY_URL}/subjects/${subject}/versions`
    const headers = { 'content-type': 'application/json' }
    const body = JSON.stringify({ schema, schemaType })
    const response = await fetch(url, { method: 'POST', headers, body })
    expect(response.status).toBe(200)
    return ((await response.json()) as { id: number }).id
  }

  test.each([
    ['["null","string","long"]', '13', 'fits more than one type'],
    ['["null","string","long"]', '{"long":13}', '041a'],
    ['["null","string","long"]', '{"string":"13"}', '02043133'],
    ['["null","string"]', '13', '02043133'],
    ['["null","string"]', 'null', 'fits more than one type'],
    ['["null","string"]', '{"string":"null"}', '02086e756c6c'],
    ['["string","double"]', '1e3', 'fits more than one type'],
    ['"string"', 'null', '086e756c6c'],
    ['"string"', '13', '043133'],
    ['"long"', '13', '1a'],
  ])('with the schema %s, %s gives %s', async (schema, text, expected) => {
    const topic = `scalar-${schema.replace(/\W/g, '')}`
    await register(`${topic}-value`, schema)
    const client = new SchemaRegistry([{ url: session.env.SCHEMA_REGISTRY_URL! }])
    const written = { text, isHex: false, schema: {} }
    const part = await encodePart(client, { topic, side: 'value', written, headers: [] })
    if ('fault' in part) expect(part.fault.text).toContain(expected)
    else expect(Buffer.from(part.bytes!).toString('hex', 5)).toBe(expected)
  })

  async function startConsole(options = ''): Promise<Running> {
    const started = session.start(`exec jackdaw ui --no-open --port 0 ${options}`)
    await started.outputs((output) => output.includes('token='), waitMs)
    return started
  }

  const urlOf = (started: Running) => /http\S+/.exec(started.stdout().toString())![0]
  const open = (path: string) => page.goto(new URL(path, page.url()).href)
  const record = () => page.getByRole('complementary', { name: 'Record' })

  test('a record with a schema is shown and found as JSON', async () => {
    await open('/topics/orders?where=%24.id%3D9007199254740992')
    await page.getByText('1 record', { exact: true }).waitFor()
    await page.getByRole('grid').getByText('Order v1').click()
    await record().getByText('"id": 9007199254740992').waitFor()
    await record().getByText('"total": 2.50').waitFor()
    await record().getByText('"placed": "2026-12-24T10:00:00.000Z"').waitFor()
    await record().getByRole('link', { name: 'Order v1' }).click()
    await page.getByText('"logicalType": "decimal"').waitFor()
    expect(page.url()).toContain('/schemas/orders-value?version=1')
    await open('/topics/orders?filter=12-24t10')
    await page.getByText('3 records', { exact: true }).waitFor()
  })

  test('a record that cannot be decoded stays visible, with the reason', async () => {
    await open('/topics/orders?open=0-3')
    await record().getByText('The value does not fit Order v1: total: ').waitFor()
    await open('/topics/orders?open=0-4')
    await record()
      .getByText('Schema 99: the registry rejected the request: Schema 99 not found.')
      .waitFor()
    await record().getByText('00 00 00 00 63 02').waitFor()
  })

  test('a user finds the schema of a topic, and sees what changed between two versions', async () => {
    await open('/topics/orders')
    await page.getByRole('link', { name: 'Schemas' }).last().click()
    await page.getByRole('link', { name: 'orders-value' }).click()
    await page.getByText(`"doc": "${shownMarkup}"`).waitFor()
    await register('orders-value', orderWith({ name: 'note', type: 'string', default: markup }))
    await page.reload()
    await page.getByLabel('Compare with').selectOption('1')
    await page.getByText('Version 2 can read records of version 1.').waitFor()
    expect(await page.locator('ins').allTextContents()).toEqual([
      expect.stringContaining(`"default": "${shownMarkup}"`),
    ])
    expect(await page.locator('main :is(img, script)').count()).toBe(0)
    expect(visitor.faults).toEqual([])
  })

  test('a user tries a new version until it fits, and registers it', async () => {
    await open('/schemas')
    await page.getByRole('button', { name: 'Add a schema' }).click()
    await page.getByLabel('Subject').fill('<b>bold</b>')
    await page.getByRole('button', { name: 'Continue' }).click()
    const field = page.getByLabel('New schema version')
    await field.fill('{"type":"record","name":"A","fields":[{"name":"x","type":"lon"}]}')
    await page.getByText('Undefined schema: lon').waitFor()
    const button = page.getByRole('button', { name: 'Register …' })
    expect(await button.isDisabled()).toBe(true)
    await field.fill('{"type":"record","name":"A","fields":[{"name":"x","type":"long"}]}')
    await button.click()
    await page.getByRole('dialog').getByRole('button', { name: 'Register' }).click()
    await page.getByText('Version 1 (latest)').waitFor({ state: 'attached' })
    await page.getByRole('link', { name: 'New version' }).click()
    await page.getByText('This is identical to version 1.').waitFor()
    const more = '{"name":"x","type":"long"},{"name":"y","type":"int"}'
    await field.fill(`{"type":"record","name":"A","fields":[${more}]}`)
    await page.getByText('Version 1: Field `y` has no default').waitFor()
    expect(await button.isDisabled()).toBe(true)
    await field.fill(
      '{"type":"record","name":"A","fields":[{"name":"z","type":"int","default":1}]}',
    )
    await page.getByText('Version 2 can read records of version 1.').waitFor()
    await page.getByText('Version 1 cannot read records of version 2.').waitFor()
    expect(await button.isDisabled()).toBe(false)
    // A look at another view keeps the text.
    await page.getByRole('link', { name: 'Versions' }).click()
    await page.getByRole('link', { name: 'New version' }).click()
    expect(await field.inputValue()).toContain('"z"')
    await open('/schemas')
    await page.getByRole('link', { name: '<b>bold</b>' }).waitFor()
    expect(visitor.faults).toEqual([])
  })

  test('the name of a schema is shown as text beside a record', async () => {
    const title = '<i>name</i>\u202e\u001b[31m'
    await register('clicks-value', JSON.stringify({ title, type: 'object' }), 'JSON')
    await session.sh(`jackdaw produce clicks --schema latest '{"page":1}'`)
    await open('/topics/clicks?open=0-0')
    await record().getByText('<i>name</i>\\u202e\\u001b[31m v1').waitFor()
    expect(await page.locator('main i:text("name")').count()).toBe(0)
  })

  test('a read-only console tries schemas, and registers none', async () => {
    const readOnly = await startConsole('--read-only')
    const { page: other } = await visit(browser, urlOf(readOnly))
    await other.goto(new URL('/schemas/orders-value/new', other.url()).href)
    await other.getByText(/This is identical to version \d/).waitFor()
    expect(await other.getByRole('button', { name: /Register|Add/ }).count()).toBe(0)
    const answer = await other.evaluate(async () => {
      const authorization = `Bearer ${Reflect.get(globalThis, 'localStorage').session}`
      const headers = { 'content-type': 'application/json', authorization }
      const body = '{"subject":"a","type":"AVRO","text":"\\"int\\""}'
      return (await fetch('/call/registerSchema', { method: 'POST', headers, body })).text()
    })
    expect(answer).toContain('The web UI is read-only')
    await other.context().close()
    await end(readOnly, 'SIGINT')
  })

  test('without a registry, the record says why it is shown as bytes', async () => {
    const alone = await startConsole('--registry http://127.0.0.1:1')
    const { page: other, faults } = await visit(browser, urlOf(alone))
    await other.goto(new URL('/topics/orders?open=0-0', other.url()).href)
    await other.getByText('no schema registry is listening on http://127.0.0.1:1').waitFor()
    await other.getByRole('link', { name: 'Schemas' }).first().click()
    await other.getByText("The schemas couldn't be loaded.").waitFor()
    expect(alone.stderr().toString()).not.toContain('schema')
    expect(faults).toEqual([])
    await other.context().close()
    await end(alone, 'SIGINT')
  })

  const dialog = () => page.getByRole('dialog')
  const press = (name: string) => dialog().getByRole('button', { name, exact: true }).click()

  test('a user produces with the schemas of a topic, and copies the record', async () => {
    await session.sh('jackdaw topics create typed -p 1')
    await register('typed-key', '"long"')
    await register('typed-value', orderWith())
    await open('/topics/typed')
    await page.getByRole('button', { name: 'Produce', exact: true }).click()
    await dialog().getByLabel('Encode with version 1 of typed-value').waitFor()
    const value = dialog().getByRole('textbox', { name: 'Value', exact: true })
    const example = await value.inputValue()
    await value.fill(example.replace('"total": 1', '"total": 1.234'))
    await press('Produce')
    await dialog().getByText('total: expected at most 2 digits after the point').waitFor()
    await expect
      .poll(() =>
        page.evaluate(
          '(({ value, selectionStart, selectionEnd }) => value?.slice(selectionStart, selectionEnd))(document.activeElement)',
        ),
      )
      .toBe('1.234')
    await value.fill(example)
    await press('Produce')
    await dialog().getByText('at offset 0').waitFor()

    await register('typed-value', orderWith({ name: 'note', type: 'string', default: '' }))
    await open('/topics/typed?open=0-0')
    await page.getByRole('button', { name: 'Produce a copy' }).click()
    await value.fill((await value.inputValue()).replace('"id": 1', '"id": 2'))
    await press('Produce')
    await dialog().getByText('at offset 1').waitFor()
    const { stdout } = await session.sh(
      'jackdaw consume typed --to end --output jsonl --registry $SCHEMA_REGISTRY_URL',
    )
    const records = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    expect(records.map((each) => [each.keySchema.version, each.valueSchema.version])).toEqual([
      [1, 1],
      [1, 1],
    ])
    expect(records.map((each) => JSON.parse(each.value).id)).toEqual([1, 2])
  })

  test.each([
    ['PROTOBUF', 'syntax = "proto3"; message A { int32 id = 1; }', '{"id":1}'],
    ['JSON', '{"type":"object","additionalProperties":{},"required":["id"]}', '{"id":"text"}'],
  ])('the example of a %s schema can be produced as it is', async (type, schema, expected) => {
    await session.sh(`jackdaw topics create ${type} -p 1`)
    await register(`${type}-value`, schema, type)
    await open(`/topics/${type}`)
    await page.getByRole('button', { name: 'Produce', exact: true }).click()
    await press('Produce')
    await dialog().getByText('at offset 0').waitFor()
    const { stdout } = await session.sh(
      `jackdaw consume ${type} --to end --output jsonl --registry $SCHEMA_REGISTRY_URL`,
    )
    expect(JSON.parse(stdout)).toMatchObject({ value: expected, valueSchema: { version: 1 } })
  })

  const copyFirst = async (topic: string) => {
    await open(`/topics/${topic}?open=0-0`)
    await page.getByRole('button', { name: 'Produce a copy' }).click()
  }
  /** Without the registry, so the values are the stored bytes. */
  async function readStored(topic: string) {
    const { stdout } = await session.sh(
      `env -u SCHEMA_REGISTRY_URL jackdaw consume ${topic} --to end --output jsonl`,
    )
    const lines = stdout.trim().split('\n')
    return lines.map((line) => JSON.parse(line))
  }

  test("a copy of librdkafka's key stays in its partition", async () => {
    await session.sh(`jackdaw topics create hashed -p 12 &&
      jackdaw produce hashed old -k u4 --command-property partitioner=consistent_random`)
    await open('/topics/hashed?open=5-0')
    await page.getByRole('button', { name: 'Produce a copy' }).click()
    await press('Produce')
    await dialog().getByText('Produced to partition 5 at offset 1').waitFor()
  })

  test('an edited copy keeps the line breaks of its value and its headers', async () => {
    const line = JSON.stringify({ value: 'a\r\nb\rc', headers: { trace: 'x\ny' } })
    writeFileSync(join(session.folder, 'breaks.jsonl'), line)
    await session.sh('jackdaw topics create breaks -p 1 && jackdaw produce breaks < breaks.jsonl')
    await copyFirst('breaks')
    for (const name of ['Value', 'Header value']) {
      const box = dialog().getByRole('textbox', { name, exact: true })
      await box.press('Control+Home')
      await box.pressSequentially('12')
    }
    await press('Produce')
    await dialog().getByText('at offset 1').waitFor()
    expect((await readStored('breaks'))[1]).toMatchObject({
      value: '12a\r\nb\rc',
      headers: [{ key: 'trace', value: '12x\ny' }],
    })
  })

  test.each([
    ['binary', '"bytes"', 'ff0061'],
    ['absent', '["null","string"]', '00'],
    ['null-text', '["null","string"]', '02086e756c6c'],
    ['number-text', '["string","long"]', '00043133'],
    ['number', '["string","long"]', '021a'],
  ])('a copy of %s data with the schema %s has the same bytes', async (topic, schema, hex) => {
    const head = Buffer.alloc(5)
    head.writeUInt32BE(await register(`${topic}-value`, schema), 1)
    const base64 = Buffer.concat([head, Buffer.from(hex, 'hex')]).toString('base64')
    await session.sh(
      `jackdaw topics create ${topic} -p 1 &&
      echo '{"value":{"base64":"${base64}"}}' | jackdaw produce ${topic}`,
    )
    await copyFirst(topic)
    await dialog().locator('button:enabled', { hasText: 'Produce' }).waitFor()
    for (const box of await dialog().getByLabel('Encode with').all()) await box.check()
    await press('Produce')
    await dialog().getByText('at offset 1').waitFor()
    const [original, copy] = await readStored(topic)
    expect(copy.value).toEqual(original.value)
  })

  test('a copy to a topic without its schema is refused in the terms of the form', async () => {
    await copyFirst('orders')
    // The button is disabled for a moment, while the form asks for that topic's schemas.
    await Promise.all([
      page.waitForResponse((response) => !!response.request().postData()?.includes('elsewhere')),
      dialog().getByLabel('Topic').fill('elsewhere'),
    ])
    await press('Produce')
    await dialog()
      .getByText(`isn't a version of elsewhere-value. Register it there, or clear`)
      .waitFor()
  })

  test('the chosen Protobuf message stays while a user switches the schema off and on', async () => {
    await session.sh('jackdaw topics create pair -p 1')
    await register('pair-value', 'syntax = "proto3"; message A {} message B {}', 'PROTOBUF')
    await open('/topics/pair')
    await page.getByRole('button', { name: 'Produce', exact: true }).click()
    await dialog().getByLabel('Protobuf message').selectOption('B')
    await dialog().getByLabel('Encode with').uncheck()
    await dialog().getByLabel('Encode with').check()
    expect(await dialog().getByLabel('Protobuf message').inputValue()).toBe('B')
  })

  test('a fault names a field that has a space in its name', async () => {
    await register('spaced-value', '{"properties":{"unit price":{"type":"integer"}}}', 'JSON')
    const client = new SchemaRegistry([{ url: session.env.SCHEMA_REGISTRY_URL! }])
    const written = { text: '{"unit price":"x"}', isHex: false, schema: {} }
    const part = await encodePart(client, { topic: 'spaced', side: 'value', written, headers: [] })
    expect(part).toMatchObject({ fault: { path: 'unit price' } })
  })

  test("a user changes a subject's compatibility level, and deletes the subject", async () => {
    const ask = async (path: string) => (await fetch(session.env.SCHEMA_REGISTRY_URL + path)).json()
    await register('old-value', '"long"')
    await open('/schemas/old-value')
    await page.getByRole('button', { name: 'Change compatibility' }).click()
    await dialog().getByRole('combobox').selectOption('FULL')
    await press('Change')
    await page.getByText('1 version · FULL').waitFor()
    expect(await ask('/config/old-value')).toMatchObject({ compatibilityLevel: 'FULL' })
    await page.getByRole('button', { name: 'Delete' }).click()
    await press('Delete')
    await page.getByRole('button', { name: 'Add a schema' }).waitFor()
    expect(await ask('/subjects')).not.toContain('old-value')
  })

  test('a user reads the configs of a topic, a broker and a group', async () => {
    await open('/topics/orders/settings')
    expect(await page.locator('.settings dt').first().textContent()).toBe('cleanup.policy')
    await page.getByText('without an effect on this broker').waitFor()
    await open('/')
    await page.getByRole('button', { name: 'Configuration of broker' }).click()
    await dialog().getByText('num.partitions', { exact: true }).waitFor()
    await session.sh('jackdaw consume orders --group audit --to end')
    await open('/groups/audit')
    await page.getByRole('button', { name: 'Configuration of audit' }).click()
    await dialog().getByText('share.auto.offset.reset', { exact: true }).waitFor()
  })
})
