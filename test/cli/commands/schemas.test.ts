/** `jackdaw schemas` with a registry in this process. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { lineChanges } from '../../../src/base/line-changes.ts'
import { checkSchema, registerSchema } from '../../../src/cli/commands/schemas/check.ts'
import { compareSchemas } from '../../../src/cli/commands/schemas/compare.ts'
import { deleteSchemas } from '../../../src/cli/commands/schemas/delete.ts'
import { listSchemas } from '../../../src/cli/commands/schemas/list.ts'
import { showSchema } from '../../../src/cli/commands/schemas/show.ts'
import { complete } from '../../../src/cli/program/complete.ts'
import type { HttpServer } from '../../../src/host/http.ts'
import { startRegistryServer } from '../../../src/registry/server/http-server.ts'
import { LiveRegistry } from '../../registry/core/live-registry.ts'
import { extendTimeouts } from '../../support/pauses.ts'
import { scriptedMachine } from '../machine.ts'

let registry: LiveRegistry
let server: HttpServer
let folder: string

beforeEach(async () => {
  extendTimeouts()
  registry = new LiveRegistry()
  server = await startRegistryServer({
    ...{ address: '127.0.0.1', port: 0 },
    newRequestId: () => 'id',
    respond: async (request) => registry.respond(request),
    onError: (error) => {
      throw error
    },
  })
  folder = mkdtempSync(join(tmpdir(), 'jackdaw-schemas-'))
})
afterEach(() => {
  server.close()
  rmSync(folder, { recursive: true })
})

type ScriptedMachine = ReturnType<typeof scriptedMachine>

async function run(
  command: (machine: ScriptedMachine) => Promise<unknown>,
  { terminal = false } = {},
) {
  const env = { SCHEMA_REGISTRY_URL: `http://127.0.0.1:${server.port}` }
  const machine = scriptedMachine({ env, terminal })
  const code = (await command(machine)) ?? 0
  return { code, out: machine.out(), err: machine.err() }
}

function write(name: string, content: string | object): string {
  const file = join(folder, name)
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content))
  return file
}

const order = (...fields: object[]) => ({ type: 'record', name: 'Order', fields })
const id = { name: 'id', type: 'long' }
const price = { name: 'price', type: 'double' }
const city = { name: 'city', type: 'string', default: '' }

const subject = 'orders-value'

async function register(content: object, to = subject, references: string[] = []) {
  const file = write('given.avsc', content)
  const options = { subject: to, reference: references }
  expect((await run((machine) => registerSchema(machine, file, options))).code).toBe(0)
}

const check = (name: string, content: string | object, options: object = {}) =>
  run((machine) => checkSchema(machine, write(name, content), { subject, ...options }))

test('schemas of all types are registered, listed and shown', async () => {
  expect((await run((machine) => listSchemas(machine, {}))).out).toContain('has no schemas')
  const proto = write('user.proto', 'syntax = "proto3"; message User { string name = 1; }')
  const json = write('view.JSON', { type: 'object' })
  await register(order(id))
  await register(order(id, city))
  for (const [file, to] of [
    [proto, 'users-value'],
    [json, 'views-value'],
  ] as const) {
    const registered = await run((machine) => registerSchema(machine, file, { subject: to }))
    expect(registered.out).toMatch(
      new RegExp(`^registered under ${to} as version 1, with id \\d\\n$`),
    )
  }
  expect((await run((machine) => listSchemas(machine, {}))).out).toBe(`\
SUBJECT       TYPE      VERSIONS  COMPATIBILITY
orders-value  AVRO      1-2       BACKWARD
users-value   PROTOBUF  1         BACKWARD
views-value   JSON      1         BACKWARD
`)
  const listed = await run((machine) => listSchemas(machine, { json: true }))
  expect(JSON.parse(listed.out)[0]).toEqual({
    ...{ subject, type: 'AVRO', versions: [1, 2], compatibility: 'BACKWARD' },
  })
  const first = await run((machine) => showSchema(machine, { subject, version: '1' }, {}))
  expect(JSON.parse(first.out)).toEqual(order(id))
  const user = await run((machine) => showSchema(machine, { subject: 'users-value' }, {}))
  expect(user.out).toBe('syntax = "proto3";\n\nmessage User {\n  string name = 1;\n}\n')
})

describe('check', () => {
  test('names the field that breaks a version, and what would help', async () => {
    await register(order(id))
    expect(await check('good.avsc', order(id, city))).toMatchObject({
      code: 0,
      out: 'good.avsc is compatible with orders-value (BACKWARD)\n',
    })
    const broken = await check('order.avsc', order(id, price))
    expect(broken).toMatchObject({
      code: 1,
      out: `order.avsc cannot be registered under orders-value:
  version 1: Field \`price\` has no default, so old records cannot be read. Add a default.
`,
    })
    const file = write('order.avsc', order(id, price))
    expect(await run((machine) => registerSchema(machine, file, { subject }))).toEqual(broken)
    expect(registry.send('GET', `/subjects/${subject}/versions`)).toEqual([1])
  })

  test('names all versions that a transitive level compares', async () => {
    registry.send('PUT', `/config/${subject}`, { compatibility: 'FULL_TRANSITIVE' })
    await register(order(id, city))
    await register(order(id))
    const { out } = await check('order.avsc', order(city, price))
    expect(out).toContain('  versions 1-2: Field `price` has no default')
    expect(out).toContain('  versions 1-2: Field `id` is gone')
  })

  test.each([
    ['a new subject', 'new.avsc', order(id), 0, 'but the registry has no subject orders-value'],
    ['a text without JSON', 'cut.avsc', '{"type":', 1, 'line 1, column 9: expected a JSON value'],
    ['an unknown type', 'long.avsc', order({ ...id, type: 'lng' }), 1, 'Undefined schema: lng'],
  ])('of %s', async (_, name, content, code, expected) => {
    const checked = await check(name, content)
    expect(checked.code).toBe(code)
    expect(checked.out).toContain(expected)
  })

  test('shows the words of the registry if no other reason is known', async () => {
    const { out } = await check('order.avsc', order({ name: 'city', type: 'geo.City' }), {
      reference: ['geo.City=city:1'],
    })
    expect(out).toContain('No schema reference found for subject "city" and version 1')
  })

  test('of another type says so', async () => {
    await register(order(id))
    const { code, out } = await check('order.json', { type: 'object' })
    expect(code).toBe(1)
    expect(out).toContain('version 1: Its type is AVRO, not JSON. Use another subject.')
  })

  test('takes the schemas that a file refers to', async () => {
    await register({ type: 'enum', name: 'geo.Country', symbols: ['CZ'] }, 'country')
    const country = { name: 'country', type: 'geo.Country' }
    const reference = ['geo.Country=country:1']
    await register(order(country), subject, reference)
    expect((await check('a.avsc', order(country, city), { reference })).code).toBe(0)
    const { out } = await check('b.avsc', order(country, price), { reference })
    expect(out).toContain('version 1: Field `price` has no default')
  })

  test('of a file without a known ending is refused', async () => {
    await expect(check('order.txt', '')).rejects.toThrow('.avsc (Avro), .proto (Protobuf) or .json')
  })
})

describe('an Avro type from another file', () => {
  const record = (name: string, ...types: unknown[]) => ({
    type: 'record',
    name,
    fields: types.map((type, index) => ({ name: `f${index}`, type })),
  })
  const country = { type: 'enum', name: 'geo.Country', symbols: ['CZ'] }
  const listReferences = (of: string) =>
    (registry.send('GET', `/subjects/${of}/versions/latest`) as { references?: object[] })
      .references
  const reference = (name: string, subject = name) => ({ name, subject, version: 1 })

  test('is registered as a reference, after the types that it uses itself', async () => {
    write('b.avsc', `\uFEFF${JSON.stringify(record('shop.Buyer', 'geo.Country', 'Plain'))}`)
    write('c.AVSC', country)
    write('plain.avsc', record('Plain'))
    write('broken.avsc', '{"type": "record", "name": "shop.Buyer"')
    write('unused.avsc', record('shop.Unused', 'Nowhere'))
    mkdirSync(join(folder, 'directory.avsc'))
    const schema = record('shop.Order', ['null', 'Buyer'], 'geo.Country')
    expect((await check('given.avsc', schema)).code).toBe(0)
    expect(registry.send('GET', '/subjects')).toEqual([])
    await register(schema)
    await register(schema)
    expect(listReferences(subject)).toEqual([reference('shop.Buyer'), reference('geo.Country')])
    expect(listReferences('shop.Buyer')).toEqual([reference('geo.Country'), reference('Plain')])
    expect(registry.send('GET', `/subjects/${subject}/versions`)).toEqual([1])
  })

  test('is not searched for if the schema or a --reference of any name defines it', async () => {
    await register(country, 'country')
    write('one.avsc', country)
    write('two.avsc', country)
    await register(record('Inline', country, 'geo.Country'), 'inline')
    expect(listReferences('inline')).toBeUndefined()
    write('buyer.avsc', record('Buyer', 'geo.Country'))
    await register(record('Order', 'geo.Country', 'Buyer'), subject, ['any=country:1'])
    expect(listReferences(subject)).toEqual([reference('any', 'country'), reference('Buyer')])
    expect(listReferences('Buyer')).toEqual([reference('any', 'country')])
  })

  test.each([
    [[record('B'), record('Outer', record('B'))], 'B is defined in 0.avsc and 1.avsc'],
    [[record('B', ['null', 'A'])], "a.avsc and 0.avsc use each other's types"],
  ])('is not chosen among %j', async (neighbours, message) => {
    for (const [index, content] of neighbours.entries()) write(`${index}.avsc`, content)
    await expect(check('a.avsc', record('A', 'B'))).rejects.toThrow(message)
  })

  test('that no file defines is reported with the file that uses it', async () => {
    write('b.avsc', record('B', 'C'))
    const { out } = await check('a.avsc', record('A', 'B'))
    expect(out).toContain('Undefined schema: C. b.avsc uses it, but no valid .avsc file')
  })
})

test('an import whose subject another file has leads to --reference', async () => {
  const common = (type: string) => ({ type: 'object', properties: { id: { type } } })
  const event = write('event.json', { properties: { meta: { $ref: 'common.json' } } })
  const add = (file: string, subject: string, ...reference: string[]) =>
    run((machine) => registerSchema(machine, file, { subject, reference }))
  write('common.json', common('string'))
  expect((await add(event, 'a')).code).toBe(0)
  const other = write('common.json', common('integer'))
  expect((await add(event, 'b')).out).toMatch(/another file .*"--reference common.json=SUBJECT:1"/)
  await add(other, 'SUBJECT')
  expect((await add(event, 'b', 'common.json=SUBJECT:1')).code).toBe(0)
})

test('compare shows changed lines, and which version can read the other', async () => {
  await register(order(id, { ...price, doc: 'In the currency of the customer' }))
  await register(order(id, city))
  const versions = ['latest', '1'] as const
  const { out } = await run((machine) => compareSchemas(machine, { subject, versions }, {}))
  expect(out).toMatch(/^- .*"price"/m)
  expect(out).toMatch(/^\+ .*"city"/m)
  expect(out).toMatch(/^ .*"id"/m)
  expect(out).toContain('version 2 can read records of version 1\n')
  expect(out).toMatch(/^version 1 cannot read records of version 2\n {2}Field `price` is gone/m)
})

test('delete removes a version or a subject, and with --permanent for good', async () => {
  await register(order(id))
  await register(order(id, city))
  const remove = (version?: string, permanent = false) =>
    run((machine) =>
      deleteSchemas(machine, { subject, ...(version && { version }) }, { permanent }),
    )
  expect((await remove('latest')).out).toBe('deleted version 2 of orders-value\n')
  await expect(remove('2')).rejects.toThrow('use --permanent to delete it permanently')
  expect((await remove('2', true)).out).toBe('deleted version 2 of orders-value\n')
  expect((await remove()).out).toBe('deleted version 1 of orders-value\n')
  expect(registry.send('GET', '/subjects?deleted=true')).toEqual([subject])
  expect((await remove(undefined, true)).out).toBe('deleted version 1 of orders-value\n')
  expect(registry.send('GET', '/subjects?deleted=true')).toEqual([])
  await expect(remove()).rejects.toThrow('there is no subject orders-value')
})

test('a misspelt subject and a wrong version have a hint', async () => {
  await register(order(id))
  const show = (subject: string, version: string) =>
    run((machine) => showSchema(machine, { subject, version }, {}))
  await expect(show('order-value', '1')).rejects.toThrow('did you mean orders-value?')
  await expect(show(subject, '3')).rejects.toThrow('orders-value only has versions 1')
  await expect(show(subject, '-3')).rejects.toThrow(
    'the version must be a positive number or "latest"',
  )
})

test('texts of strangers cannot change the terminal', async () => {
  const evil = '\u009b2J\u202e'
  const named = `a${'\u202e'}b`
  await register({ ...order(id), doc: evil }, named)
  await register({ ...order({ ...id, doc: evil }) }, named)
  const all = [
    (machine: ScriptedMachine) => listSchemas(machine, {}),
    (machine: ScriptedMachine) => showSchema(machine, { subject: named }, {}),
    (machine: ScriptedMachine) =>
      compareSchemas(machine, { subject: named, versions: ['1', '2'] }, {}),
    (machine: ScriptedMachine) =>
      checkSchema(machine, write(`${named}.avsc`, order(price)), { subject: named }),
    (machine: ScriptedMachine) => deleteSchemas(machine, { subject: named }, {}),
  ]
  for (const command of all) {
    const { out, err } = await run(command, { terminal: true })
    expect(out + err).toContain('\\u202e')
    expect(out + err).not.toMatch(/[\u0080-\u009f\u202e]/)
  }
})

test('completion knows commands, files and subjects that a shell can take', async () => {
  for (const name of [subject, '$(reboot)', '--permanent']) await register(order(id), name)
  const completed = async (...words: string[]) => {
    const { out } = await run((machine) => complete(machine, ['jackdaw', 'schemas', ...words]))
    return out
  }
  expect(await completed('')).toMatch(
    /^check\t.*\ncompare\t.*\ndelete\t.*\nregister\t.*\nserve\t.*\nshow\t.*\n$/m,
  )
  expect(await completed('show', '')).toBe('orders-value\n')
  expect(await completed('check', '')).toBe(':file\n')
  expect(await completed('check', '--s')).toMatch(/^--subject\t.*\n$/)
  expect(await completed('check', 'a.avsc', '--subject', 'or')).toBe('orders-value\n')
})

test.each([
  ['no change', 'abc', 'abc', []],
  ['a change in the middle', 'abcdefghi', 'abcdXfghi', ['…', ...'bcd', '-e', '+X', ...'fgh', '…']],
  ['an added line', '', 'a', ['+a']],
  ['a removed line', 'ab', 'b', ['-a', 'b']],
  ['two changes', 'axbyc', 'aXbYc', ['a', '-x', '+X', 'b', '-y', '+Y', 'c']],
])('line changes: %s', (_, before, after, expected) => {
  const lines = lineChanges([...before], [...after])
  expect(lines.map((line) => line.trim().replace(' ', ''))).toEqual(expected)
})
