/** `jackdaw apply` and `export` across real clusters, and `--apply` at the start of a cluster. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { newSession, type Session } from '../session.ts'
import { untilEnd } from '../waits.ts'

let session: Session
beforeAll(async () => {
  session = newSession()
  await session.sh('jackdaw start --brokers 3')
})
afterAll(() => session.end())

const file = (name: string, text: string) => writeFileSync(join(session.folder, name), text)

test('apply of an exported file changes nothing in its cluster, and creates the same topics in another', async () => {
  const { sh, folder } = session
  await sh('topics --create --topic 123 --partitions 2 --config retention.ms=77')
  const { stdout } = await sh('jackdaw export')
  expect(stdout).toContain(
    '  "123":\n    partitions: 2\n    replicas: 1\n    config:\n      retention.ms: 77\n',
  )
  expect(stdout).not.toContain('__')
  file('exported.yaml', stdout)
  expect((await sh('jackdaw apply exported.yaml')).stdout).toBe(
    'nothing to change for exported.yaml\n',
  )
  const other = join(folder, 'other.txt')
  const { code } = await sh(
    `jackdaw run --brokers 3 --apply exported.yaml -- sh -c 'jackdaw export --bootstrap-server $KAFKA_BOOTSTRAP_SERVERS > ${other}'`,
  )
  expect(code).toBe(0)
  expect((await sh(`diff exported.yaml ${other}`)).stdout).toBe('')
})

const avro = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'Order', fields })
const id = { name: 'id', type: 'long' }
const city = { name: 'city', type: ['null', 'geo.City'], default: null }

const shop = `topics:
  shop:
    keySchema: key.json
    schema:
      file: order.avsc
      references: {geo.City: city.avsc}
    records: [{key: 7, value: {id: 1, city: {name: Wien}}}]
  users:
    schema: user.proto
    records: [{value: {land: {code: AT}}}]
`

function writeShop(): void {
  file(
    'city.avsc',
    '{"type":"record","name":"geo.City","fields":[{"name":"name","type":"string"}]}',
  )
  file('order.avsc', avro(id, city))
  file('key.json', '{"$ref": "number.json"}')
  file('number.json', '{"type": "integer"}')
  file('user.proto', 'syntax = "proto3"; import "land.proto"; message User { Land land = 1; }')
  file('land.proto', 'syntax = "proto3"; message Land { string code = 1; }')
  file('shop.yaml', shop)
}

test('apply registers schemas with their references, and writes the records with them', {
  tags: 'slow',
}, async () => {
  const { sh } = session
  writeShop()
  const plan = `register number.json as the first version of number.json
register city.avsc as the first version of geo.City
register land.proto as the first version of land.proto
register key.json as the first version of shop-key
register order.avsc as the first version of shop-value
register user.proto as the first version of users-value
create shop: partitions 1, replicas 1, 1 record
create users: partitions 1, replicas 1, 1 record
`
  const planned = { code: 2, stdout: plan, stderr: '' }
  expect(await sh('jackdaw apply shop.yaml --plan')).toEqual(planned)
  expect((await sh('topics --list')).stdout).not.toContain('_schemas')
  expect(await sh('jackdaw apply shop.yaml')).toEqual({
    code: 0,
    stdout: `${plan}applied shop.yaml\n`,
    stderr: '',
  })
  const same = { code: 0, stdout: 'nothing to change for shop.yaml\n', stderr: '' }
  expect(await sh('jackdaw apply shop.yaml')).toEqual(same)
  const [order] = (await sh('jackdaw consume shop --to now')).stdout.split('\n')
  // Schema 4 and the JSON of the key; schema 5, then 1, the second branch, and the name.
  const { key, value } = JSON.parse(order!)
  expect([key, value]).toEqual(['\0\0\0\0\x047', '\0\0\0\0\x05\x02\x02\bWien'])
})

test('apply of an exported file registers the same schemas in another cluster', {
  tags: 'slow',
}, async () => {
  const { sh, folder } = session
  writeShop()
  file(
    'shared.yaml',
    'topics: {copy: {schema: {file: order.avsc, references: {geo.City: {subject: town-value}}}}, town: {schema: city.avsc}}',
  )
  await sh('jackdaw apply shared.yaml')
  file('exported.yaml', (await sh('jackdaw export')).stdout)
  expect((await sh('jackdaw apply exported.yaml')).stdout).toBe(
    'nothing to change for exported.yaml\n',
  )
  const other = join(folder, 'other.txt')
  await sh(`jackdaw run --brokers 3 --apply exported.yaml -- sh -c 'jackdaw export > ${other}'`)
  expect((await sh(`diff exported.yaml ${other}`)).stdout).toBe('')
  expect((await sh('grep -c subject: exported.yaml')).stdout).toBe('1\n')
})

test('start --apply creates the topics, and starts no broker if the file has an error', async () => {
  const { sh, folder } = session
  const home = join(folder, 'second')
  file('start.yaml', 'topics: [first]')
  file('fault.yaml', 'topics:\n  a: 0\n')
  const refused = await sh(`jackdaw start --home ${home} --apply fault.yaml`)
  expect(refused).toEqual({
    code: 1,
    stdout: '',
    stderr: 'jackdaw start: fault.yaml:2: "partitions" must be a positive integer\n',
  })
  expect(existsSync(home)).toBe(false)
  try {
    const { stdout } = await sh(`jackdaw start --home ${home} --apply start.yaml`)
    expect(stdout).toMatch(/^broker 1 runs on .*\ncreate first: partitions 1, replicas 1\n$/)
    expect((await sh(`topics --list --home ${home}`)).stdout).toBe('first\n')
  } finally {
    await sh(`jackdaw stop --home ${home}`)
  }
})

test('start --attached --apply prints the addresses after it has created the topics', {
  tags: 'slow',
}, async () => {
  const { sh } = session
  file('attached.yaml', 'topics: {seeded: {records: [one]}}')
  const attached = session.start('exec jackdaw start --attached --apply attached.yaml', {
    keepStdinOpen: true,
  })
  await attached.outputs((text) => text.includes('}\n'), 60_000)
  const { bootstrapServers } = JSON.parse(attached.stdout().toString())
  const at = `--bootstrap-server ${bootstrapServers}`
  const read = await sh(`console-consumer ${at} --topic seeded --from-beginning --max-messages 1`)
  expect(read.stdout).toBe('one\n')
  attached.child.stdin!.end()
  expect((await attached.finished).code).toBe(0)
})

test('run --apply exits with 125 if the file has an error', { tags: 'slow' }, async () => {
  file('missing-key.yaml', 'orders: 1')
  const { code, stderr } = await session.sh('jackdaw run --apply missing-key.yaml -- true')
  expect(code).toBe(125)
  expect(stderr).toBe('jackdaw run: missing-key.yaml:1: the file has no "topics" key\n')
})

test.each(['apply', 'start --apply'])(
  'an interrupted %s names the topic that may be half filled',
  async (words) => {
    const { sh } = session
    const topic = `half.${words.length}`
    file(
      'half.yaml',
      `topics: {single.${words.length}: {records: [a]}, ${topic}: {records: [a, b]}}`,
    )
    await sh('jackdaw fail Produce --drop-response --times 100000')
    const running = session.start(`exec jackdaw ${words} half.yaml`)
    await untilEnd(session, topic, 1, 2)
    running.child.kill('SIGINT')
    const stderr = `${(await running.finished).stderr}`
    await sh('jackdaw fail --end')
    expect(stderr).toContain(
      `topic ${topic} may have only part of its records: 0 of 2 are confirmed`,
    )
    expect(stderr).not.toContain('single')
    const again = await sh(`${/Run "(.*)"/.exec(stderr)![1]} && jackdaw apply half.yaml`)
    expect(again).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('2 records'),
    })
  },
)
