/** Topics from a file: what `jackdaw apply` plans, changes and refuses. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Script } from './script.ts'

const script = new Script(async () => {}, { brokers: 3 })

const file = (name: string, text: string) => writeFileSync(join(script.folder, name), text)

test('apply shows its plan, carries it out, and finds nothing to change the second time', async () => {
  const { sh } = script
  const text = `topics:
  orders:
    partitions: 2
    replicas: 2
    config: {retention.ms: 604800000, cleanup.policy: [compact, delete]}
    records: [{key: a, value: {amount: 7}}, {key: b, value: plain}]
  audit:
`
  file('topics.yaml', text)
  const plan = `create orders: partitions 2, replicas 2, retention.ms 604800000, cleanup.policy compact,delete, 2 records
create audit: partitions 1, replicas 1
`
  expect(await sh('jackdaw apply topics.yaml --plan')).toEqual({
    code: 2,
    stdout: plan,
    stderr: '',
  })
  expect((await sh('topics --list')).stdout).toBe('\n')
  const done = { code: 0, stdout: `${plan}applied topics.yaml\n`, stderr: '' }
  expect(await sh('jackdaw apply topics.yaml')).toEqual(done)
  const same = { code: 0, stdout: 'nothing to change for topics.yaml\n', stderr: '' }
  expect(await sh('jackdaw apply topics.yaml')).toEqual(same)
  expect(await sh('jackdaw apply topics.yaml --plan')).toEqual(same)
  const read = await sh('console-consumer --topic orders --from-beginning --max-messages 2')
  expect(read.stdout.split('\n').sort()).toEqual(['', 'plain', '{"amount":7}'])
})

test('apply gives a topic more partitions and replicas, and changes its configurations', async () => {
  const { sh } = script
  await sh('topics --create --topic grown --partitions 1 --replication-factor 1')
  file(
    'grown.json',
    '{"topics": {"grown": {"partitions": 3, "replicas": 3, "config": {"retention.ms": 5}}}}',
  )
  const { stdout } = await sh('jackdaw apply grown.json')
  expect(stdout).toBe(`change grown: partitions 1 -> 3, replicas 1 -> 3, retention.ms 604800000 -> 5
applied grown.json
`)
  const described = await sh('topics --describe --topic grown --output json')
  expect(JSON.parse(described.stdout)).toMatchObject([
    { partitionCount: 3, replicationFactor: 3, configs: { 'retention.ms': '5' } },
  ])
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

test('apply names the field that breaks a reader, and changes nothing', async () => {
  const { sh } = script
  writeShop()
  await sh('jackdaw apply shop.yaml')
  file('order.avsc', avro(id, city, { name: 'price', type: 'double' }))
  file(
    'shop.yaml',
    `${shop}  later:\n    schema: land.proto\n    records: [{value: {code: [5]}}]\n`,
  )
  expect(await sh('jackdaw apply shop.yaml')).toEqual({
    code: 1,
    stdout: '',
    stderr: `jackdaw apply: shop.yaml:4: order.avsc cannot be registered under shop-value: version 1: Field \`price\` has no default, so old records cannot be read. Add a default.
shop.yaml:13: the value does not match the schema of topic later: code: expected a string, got an array
`,
  })
  expect((await sh('topics --list')).stdout).not.toContain('later')
  file('order.avsc', avro(id, city, { name: 'price', type: 'double', default: 0 }))
  file('shop.yaml', shop)
  expect((await sh('jackdaw apply shop.yaml')).stdout).toBe(
    'register order.avsc as version 2 of shop-value\napplied shop.yaml\n',
  )
})

test('--prune deletes only topics that the same file created', async () => {
  const { sh } = script
  await sh('topics --create --topic by-hand')
  file('first.yaml', 'topics: [one, two]')
  file('second.yaml', 'topics: [three]')
  await sh('jackdaw apply first.yaml && jackdaw apply second.yaml')
  file('first.yaml', 'topics: [one]')
  expect((await sh('jackdaw apply first.yaml')).stdout).toBe('nothing to change for first.yaml\n')
  const bootstrap = script.address
  const pruned = await sh(`jackdaw apply first.yaml --prune --bootstrap-server ${bootstrap}`)
  expect(pruned.stdout).toBe('delete two\napplied first.yaml\n')
  expect(pruned.stderr).toContain('did not create them: ')
  const left = (await sh('topics --list')).stdout.split('\n')
  expect(left).toEqual(expect.arrayContaining(['by-hand', 'one', 'three']))
  expect(left).not.toContain('two')
})

test('--recreate creates a topic again with fewer partitions and the records of the file', async () => {
  const { sh } = script
  await sh('topics --create --topic shrunk --partitions 3; seq 5 | console-producer --topic shrunk')
  file('shrunk.yaml', 'topics: {shrunk: {partitions: 1, records: [new]}}')
  expect((await sh('jackdaw apply shrunk.yaml --recreate')).stdout).toBe(
    'recreate shrunk: partitions 1, replicas 1, 1 record; it has 3 partitions, and its records are deleted\napplied shrunk.yaml\n',
  )
  const read = await sh('console-consumer --topic shrunk --from-beginning --max-messages 1')
  expect(read.stdout).toBe('new\n')
})

test('apply names each error of a file with its line, and changes nothing', async () => {
  const { sh } = script
  await sh('topics --create --topic wide --partitions 3')
  file(
    'wrong.yaml',
    `topics:
  fine:
  wide:
    partitions: 2
  many:
    replicas: 4
`,
  )
  expect(await sh('jackdaw apply wrong.yaml')).toEqual({
    code: 1,
    stdout: '',
    stderr: `jackdaw apply: wrong.yaml:4: topic wide has 3 partitions, and Kafka cannot remove partitions; use --recreate to delete the topic and its records and recreate it with 2
wrong.yaml:6: topic many cannot have 4 replicas: there are 3 brokers
`,
  })
  file(
    'refused.yaml',
    `topics:
  fine:
  typo:
    config:
      retention.sm: 1
  value:
    config:
      retention.ms: soon
`,
  )
  const { code, stderr } = await sh('jackdaw apply refused.yaml')
  expect(code).toBe(1)
  expect(
    stderr,
  ).toBe(`jackdaw apply: refused.yaml:5: topic typo: Unknown topic config name: retention.sm; did you mean "retention.ms"?
refused.yaml:8: topic value: Invalid value soon for configuration retention.ms: expected a whole number, without a unit
`)
  expect((await sh('topics --list')).stdout).not.toContain('fine')
  await sh("sed -i.old 's/  fine:/  fine: { replicas: 9 }/' refused.yaml")
  expect((await sh('jackdaw apply refused.yaml')).stderr).toMatch(
    /:2: topic fine cannot have 9 replicas.*\n.*:5: topic typo: .*did you mean "retention.ms"/,
  )
})

test('a failed apply names the half-filled topic, but no full or empty one', async () => {
  const config = { 'max.message.bytes': 200 }
  const [small, large] = [
    { partition: 0, value: 'a' },
    { partition: 1, value: 'x'.repeat(300) },
  ]
  const seed = (...records: object[]) => ({ partitions: 2, config, records })
  const topics = { filled: seed(small), halved: seed(small, large), unfilled: seed(large) }
  file('failing.json', JSON.stringify({ topics }))
  const { code, stderr } = await script.sh('jackdaw apply failing.json')
  expect(code).toBe(1)
  expect(stderr.match(/topic .* only part.*/g)).toEqual([
    'topic halved has only part of its records: 1 of 2 are confirmed',
  ])
})
