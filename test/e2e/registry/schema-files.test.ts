/** Schemas with keys, several messages and imports, and registries that need TLS and a login. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { newSession, type Session } from '../session.ts'

const proto3 = 'syntax = "proto3";'
const files = {
  'key.avsc': '{"type":"record","name":"K","fields":[{"name":"id","type":"int"}]}',
  'avro.json': '{"type":"record","name":"K","fields":[]}',
  'proto/common/unit.proto': `${proto3} package common; enum Unit { EUR = 0; USD = 1; }`,
  'proto/common/money.proto': `${proto3} package common; import "common/unit.proto"; message Money { int64 cents = 1; Unit unit = 2; }`,
  'proto/common/new.proto': 'edition = "2023";',
  'proto/shop/v1/order.proto': `${proto3} package shop.v1; import "common/money.proto";
    message Item { int32 id = 1; } message Order { int32 id = 1; common.Money total = 2; }`,
  'proto/shop/v1/lost.proto': `${proto3} import "common/gone.proto"; message M { common.Gone g = 1; }`,
  'proto/shop/v1/newer.proto': `${proto3} import "common/new.proto"; message M {}`,
  'octal.proto': `${proto3}\nmessage M { int32 a = 010; }`,
  'uses-octal.proto': `${proto3} import "octal.proto"; message N { M m = 1; }`,
  'octal.yaml': 'topics: { octal-applied: { schema: octal.proto } }',
  'words.json': '{"properties":{"s":{"pattern":"^(?!admin)([a-z]+ ?)+$"}}}',
  'topics.yaml': `topics:
    applied:
      schema: { file: proto/shop/v1/order.proto, message: Order }
      records: [{ value: { id: 1, total: { cents: 5 } } }]`,
}
const order = 'proto/shop/v1/order.proto'

let session: Session
let url: string
beforeEach(async () => {
  session = newSession()
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(session.folder, path)), { recursive: true })
    writeFileSync(join(session.folder, path), text)
  }
  await run('jackdaw start --registry')
  url = JSON.parse(await run('jackdaw status --json')).schemaRegistryUrl
})
afterEach(() => session.end())

async function run(line: string): Promise<string> {
  const result = await session.sh(line)
  expect(result, line).toMatchObject({ code: 0 })
  return result.stdout
}

/** Without --registry, consume prints the stored bytes. */
async function readBytes(topic: string) {
  const lines = (await run(`jackdaw consume ${topic} --to now`)).trimEnd().split('\n')
  return lines
    .map((line) => JSON.parse(line))
    .map(({ key, value, headers }) => ({ key, value, headers }))
}

test('check finds imports from the root above the file, and registers nothing', async () => {
  expect(await run(`jackdaw schemas check ${order} --subject orders-value`)).toContain(
    'is a valid schema',
  )
  expect(await (await fetch(`${url}/subjects`)).json()).toEqual([])
})

test('consume | produce keeps the bytes of keys, messages, headers and tombstones', async () => {
  const produce = `jackdaw produce orders --schema ${order} --key-schema key.avsc`
  await run(`${produce} --message Order --key '{"id":1}' --header a=b '{"id":1}'`)
  await run(
    `printf '%s\\n' '{"key":{"id":2},"value":{"id":2}}' '{"key":{"id":1},"value":null}' | ${produce}`,
  )
  expect(await run('jackdaw consume orders --to now --output pretty')).toMatch(
    /Order v1 .*\n(.*\n)*.*Item v1 /,
  )
  const original = await readBytes('orders')
  expect(original.map(({ key, value }) => [key.slice(5), value?.slice(5)])).toEqual([
    ['\x02', '\x02\x02\x08\x01'],
    ['\x04', '\x00\x08\x02'],
    ['\x02', undefined],
  ])

  await run(`jackdaw schemas register ${order} --subject copy-value`)
  const copy = `jackdaw consume orders --to now --output objects --registry ${url} | jackdaw produce copy --schema latest`
  expect(await session.sh(copy)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('not a version of copy-key'),
  })
  await run('jackdaw schemas register key.avsc --subject copy-key')
  await run(copy)
  expect(await readBytes('copy')).toEqual(original)
})

test('apply finds the same imports, and writes the chosen message', async () => {
  await run('jackdaw apply topics.yaml')
  expect(await run('jackdaw consume applied --to now --output pretty')).toContain(
    'Order v1  {"id": 1, "total": {"cents": 5, "unit": "EUR"}}',
  )
})

test.each([
  [
    'schemas register proto/shop/v1/lost.proto --subject s',
    'lost.proto imports common/gone.proto, which is not in',
  ],
  [
    'produce t {} --schema proto/shop/v1/lost.proto',
    'lost.proto imports common/gone.proto, which is not in',
  ],
  [
    'schemas check proto/shop/v1/newer.proto --subject s',
    /in common\/new\.proto:1:8: .* Use syntax = "proto3"/,
  ],
  ['schemas check avro.json --subject s', 'give the file the extension .avsc'],
  ['produce t {} --schema order.avdl', 'is Avro IDL; convert it'],
  [
    `produce t {} --schema ${order} --message Ordr`,
    '--message takes one of shop.v1.Item, shop.v1.Order',
  ],
  ['produce t {} --schema key.avsc --message K', '--message requires a Protobuf schema'],
  ['produce t {} --message K', '--message requires --schema'],
  ['schemas --registry http://ann:12/x@127.0.0.1', 'write / as %2F'],
])('jackdaw %s fails with the fix', async (command, says) => {
  const { code, stdout, stderr } = await session.sh(`jackdaw ${command}`)
  expect(stdout + stderr).toMatch(says)
  expect(code).toBe(1)
})

test('the settings of user config reach a registry with TLS and a login', async () => {
  const secured = newSession()
  try {
    const prepared =
      await secured.sh(`jackdaw start --secure --registry && jackdaw user add alice &&
      jackdaw user config alice --for registry > registry.properties &&
      jackdaw produce t --schema ${join(session.folder, 'key.avsc')} --command-config registry.properties '{"id":7}' &&
      sed -n 's/^schema.registry.url=//p' registry.properties | tr -d '\\\\' > url`)
    expect(prepared).toMatchObject({ code: 0 })
    const pretty = 'jackdaw consume t --to now --output pretty'
    expect((await secured.sh(`${pretty} --command-config registry.properties`)).stdout).toContain(
      'K v1  {"id": 7}',
    )
    const formatted =
      'jackdaw avro-console-consumer --topic t --from-beginning --max-messages 1 --formatter-config registry.properties'
    expect((await secured.sh(formatted)).stdout).toBe('{"id":7}\n')
    expect((await secured.sh(`SCHEMA_REGISTRY_URL=$(cat url) ${pretty}`)).stderr).toMatch(
      /stays as bytes: schema 1: .*certificate/,
    )
  } finally {
    await secured.end()
  }
})

test('produce registers a schema file only after the input has passed every check', async () => {
  writeFileSync(join(session.folder, 'text.avsc'), '"string"')
  writeFileSync(
    join(session.folder, 'large.json'),
    JSON.stringify({ value: 'x'.repeat(1_100_000) }),
  )
  await run(`jackdaw produce source --schema key.avsc '{"id":1}'`)
  const listSubjects = async () => (await fetch(`${url}/subjects`)).json()
  const subjects = await listSubjects()
  for (const [line, reason] of [
    [`printf '{"id":1}\\n{}' | jackdaw produce fresh --schema key.avsc`, 'Line 2 does not fit'],
    [`jackdaw produce fresh --sync --schema text.avsc --key-schema key.avsc -k x a`, 'has a key'],
    [`jackdaw produce fresh --schema key.avsc -p 3 '{"id":1}'`, '--partitions 4'],
    [`jackdaw produce 'a b' --schema key.avsc '{"id":1}'`, 'a b'],
    ['jackdaw produce fresh --schema text.avsc < large.json', 'too large'],
    ['jackdaw consume source -e | jackdaw produce fresh --schema text.avsc', 'already encoded'],
  ] as const) {
    expect(await session.sh(line), line).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(reason),
    })
    expect(await listSubjects(), line).toEqual(subjects)
  }
  expect(await run('topics --list')).not.toContain('fresh')
  await run('jackdaw consume source -e | jackdaw produce fresh --schema key.avsc')
  expect(await readBytes('fresh')).toEqual(await readBytes('source'))
})

test('a literal that protoc reads in another way causes a warning, also in an import', async () => {
  for (const line of [
    `jackdaw produce octal '{"a":1}' --schema octal.proto`,
    `jackdaw produce uses-octal '{}' --schema uses-octal.proto`,
    'jackdaw consume octal --to end --value-format octal.proto',
    'jackdaw find octal a --value-format octal.proto',
    'jackdaw schemas check octal.proto --subject octal-value',
    'jackdaw schemas register octal.proto --subject octal-value',
    'jackdaw apply octal.yaml',
  ]) {
    expect(await session.sh(line), line).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(
        /: octal\.proto:2: .* 010 as 10, but protoc reads it as octal 8/,
      ),
    })
  }
})

test('a record that reaches a limit is not called a misfit', async () => {
  const value = `{"s":"${'a'.repeat(60)}!"}`
  expect(
    await session.sh(`echo '${value}' | jackdaw produce words --schema words.json`),
  ).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(
      'Line 1 exceeds a limit of Jackdaw, although it may fit words.json: the pattern',
    ),
  })
})

test('records have the same bytes whether their schemas are new or registered already', async () => {
  const records = [
    { key: { id: 1 }, value: { id: 2 } },
    { key: null, value: { id: 3 }, offset: 7 },
    { key: { id: 4 }, value: null },
    { id: 5 },
  ]
  const base64 = Buffer.concat([Buffer.of(1), Buffer.alloc(16)]).toString('base64')
  const withIdHeader = { value: { id: 6 }, headers: { __value_schema_id: { base64 } } }
  for (const [topic, input] of Object.entries({
    bare: records,
    named: [...records, withIdHeader],
  })) {
    writeFileSync(
      join(session.folder, 'input'),
      input.map((item) => JSON.stringify(item)).join('\n'),
    )
    const produce = `jackdaw produce ${topic} --key-schema key.avsc --schema ${order} < input`
    await run(`${produce} && ${produce}`)
    const stored = await readBytes(topic)
    expect(stored).toHaveLength(2 * input.length)
    expect(stored.slice(0, input.length)).toEqual(stored.slice(input.length))
  }
})
