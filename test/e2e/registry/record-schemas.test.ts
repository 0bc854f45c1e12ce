/** `jackdaw consume`, `find` and `produce` with records that have a schema in a registry. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { end, type Running } from '../../support/processes.ts'
import { newSession, type Session } from '../session.ts'

const schema = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'customer', type: ['null', 'string'], default: null },
  ],
}
/** Schema 1, then `{"id": 9007199254740993, "customer": "anna"}`. */
const anna = '{"base64":"AAAAAAGCgICAgICAIAIIYW5uYQ=="}'
const annaJson = '{"id":9007199254740993,"customer":"anna"}'

let session: Session
let registry: Running
let url: string
beforeAll(async () => {
  session = newSession()
  registry = session.start('exec jackdaw schemas serve --port 0')
  await registry.outputs((output) => /http:\S+\n/.test(output), 60_000)
  url = /http:\S+/.exec(registry.stdout().toString())![0]
  session.env.SCHEMA_REGISTRY_URL = url
  writeFileSync(join(session.folder, 'order.avsc'), JSON.stringify(schema))
  await session.sh('jackdaw schemas register order.avsc --subject orders-value')
  const lines = [`{"key":"a","value":${anna}}`, '{"key":"b","value":{"customer":"ben"}}']
  writeFileSync(join(session.folder, 'orders.jsonl'), lines.join('\n'))
  await session.sh('jackdaw produce orders < orders.jsonl')
})
afterAll(async () => {
  await end(registry, 'SIGINT')
  await session.end()
})

const out = async (line: string) => (await session.sh(line)).stdout

test('consume and find show records as JSON, and search in it', async () => {
  const pretty = await out('jackdaw consume orders --to now --output pretty')
  expect(pretty).toContain('a  Order v1  {"id": 9007199254740993, "customer": "anna"}\n')
  for (const command of [
    "jackdaw consume orders --to now --where '$.customer=anna'",
    "jackdaw consume orders --to now --grep 'r.:.anna'",
    "jackdaw find orders '$.id=9007199254740993'",
  ]) {
    // Without --registry the record keeps its bytes, so that it can be written again.
    const found = (await out(command)).trimEnd().split('\n')
    expect(found, command).toEqual([expect.stringContaining(`"value":${anna},`)])
    const decoded = await out(`${command} --registry ${url} --output objects`)
    expect(decoded).toContain(`"value":${annaJson},`)
  }
  expect(await out('jackdaw find orders 740993 --output pretty')).toContain('"anna"')
})

test('console-consumer and the lines for programs keep the bytes', async () => {
  const bytes = Buffer.from(JSON.parse(anna).base64, 'base64').toString()
  const plain = 'console-consumer --topic orders --from-beginning --max-messages 2'
  expect(await out(plain)).toBe(`${bytes}\n{"customer":"ben"}\n`)
  await session.sh('jackdaw consume orders --to now | jackdaw produce copy')
  expect(await out('jackdaw consume copy --to now')).toContain(`"value":${anna},`)
})

test('produce registers a schema, and sends nothing if a record does not fit', async () => {
  const produce = (schema: string, ...values: string[]) =>
    session.sh(
      `printf '%s\\n' ${values.map((value) => `'{"value":${value}}'`).join(' ')} |
       jackdaw produce written --schema ${schema}`,
    )
  expect(await produce('order.avsc', annaJson)).toMatchObject({ code: 0 })
  expect(await out('jackdaw consume written --to now')).toContain(`"value":${anna},`)
  const refused = await produce('latest', annaJson, '{"id":"x"}')
  expect(refused).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/Line 2 does not fit version 1 of written-value: id: .*"x"/),
  })
  await session.sh('jackdaw produce written --schema latest \'{"id": 7}\'')
  const decoded = await out(`jackdaw consume written --to now --output objects --registry ${url}`)
  const values = decoded.match(/"value":\{.*?\}/g)
  expect(values).toEqual([`"value":${annaJson}`, '"value":{"id":7,"customer":null}'])
})
