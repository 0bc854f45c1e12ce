// @module-tag slow-file
/** `jackdaw copy` with records that have a schema. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { end, type Running } from '../../support/processes.ts'
import { newSession, type Session } from '../session.ts'

/** The other cluster, and its registry. */
let staging: Session
let registry: Running
let url: string
let from: string
let session: Session
beforeAll(async () => {
  staging = newSession()
  session = newSession()
  await Promise.all([staging.sh('jackdaw start'), session.sh('jackdaw start')])
  registry = staging.start('exec jackdaw schemas serve --port 0')
  await registry.outputs((output) => /http:\S+\n/.test(output), 60_000)
  url = /http:\S+/.exec(registry.stdout().toString())![0]
  from = `--from-bootstrap-server ${(await staging.status()).brokers[0]!.address}`
})
afterAll(async () => {
  await end(registry, 'SIGINT')
  await Promise.all([staging.end(), session.end()])
})

const order = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'Order', fields })
const id = { name: 'id', type: 'long' }
const city = { name: 'city', type: ['null', 'geo.City'], default: null }

const file = ({ folder }: Session, name: string, text: string) =>
  writeFileSync(join(folder, name), text)

/** Creates the topic with a schema that refers to another one, and with one record. */
async function apply(at: Session, topic: string, fields: object[] = [id, city]): Promise<void> {
  file(at, 'city.avsc', '{"type":"record","name":"geo.City","fields":[{"name":"n","type":"int"}]}')
  file(at, 'order.avsc', order(...fields))
  const schema = '{file: order.avsc, references: {geo.City: city.avsc}}'
  const records = '[{value: {id: 7, city: {n: 5}}}]'
  file(at, 'topics.yaml', `topics: {${topic}: {schema: ${schema}, records: ${records}}}`)
  expect(await at.sh('jackdaw apply topics.yaml')).toMatchObject({ code: 0, stderr: '' })
}

/** The values with the schemas of the cluster itself. */
async function valuesOf(topic: string): Promise<unknown[]> {
  const own = session.start('exec jackdaw schemas serve --port 0')
  await own.outputs((output) => /http:\S+\n/.test(output), 60_000)
  const [address] = /http:\S+/.exec(own.stdout().toString())!
  const line = `jackdaw consume ${topic} --to now --output objects --registry ${address}`
  const { stdout } = await session.sh(line)
  await end(own, 'SIGINT')
  const lines = stdout.split('\n').filter((each) => each !== '')
  return lines.map((each) => JSON.parse(each).value)
}

const bytesOf = async (at: Session, topic: string) =>
  (await at.sh(`jackdaw consume ${topic} --to now | jq -c '[.key, .value, .headers]'`)).stdout

const seven = { id: 7, city: { n: 5 } }

test('schemas of a new topic keep their ids, and a second copy adds none', async () => {
  await apply(staging, 'early')
  await apply(staging, 'orders', [id, city, { name: 'x', type: 'int', default: 0 }])
  const first = await session.sh(`jackdaw copy orders ${from}`)
  expect(first.stderr).toBe('')
  expect(first.stdout).toContain(
    'registered version 1 of geo.City\nregistered version 1 of orders-value\nCreated the local topic',
  )
  expect(await bytesOf(session, 'orders')).toBe(await bytesOf(staging, 'orders'))
  const second = await session.sh(`jackdaw copy orders ${from} --again`)
  expect(second.stdout).not.toContain('registered')
  const value = { ...seven, x: 0 }
  expect(await valuesOf('orders')).toEqual([value, value])
})

test('records get the id of their schema here if theirs belongs to another one', async () => {
  for (const [index, type] of ['long', 'float', 'double', 'bytes', 'string'].entries()) {
    file(session, 'own.yaml', `topics: {own${index}: {schema: {avro: '"${type}"'}}}`)
    await session.sh('jackdaw apply own.yaml')
  }
  // This subject has a version that cannot read the records.
  file(session, 'own.yaml', `topics: {clash: {schema: {avro: '"int"'}}}`)
  await session.sh('jackdaw apply own.yaml')
  await apply(staging, 'clash', [id, city, { name: 'y', type: 'int', default: 0 }])
  const { stdout, stderr } = await session.sh(`jackdaw copy clash ${from}`)
  expect(stderr).toBe('')
  expect(stdout).toContain('1 key or value rewritten with the schema ID used here\n')
  expect(await valuesOf('clash')).toEqual([{ ...seven, y: 0 }])
})

test('a record with a guid finds its schema, and one without a schema stays as it is', async () => {
  const { stdout } = await staging.sh(`curl -s ${url}/subjects/early-value/versions/1`)
  const guid = Buffer.from(JSON.parse(stdout).guid.replaceAll('-', ''), 'hex')
  const header = Buffer.concat([Buffer.of(1), guid]).toString('base64')
  const records = [
    `{"value":{"base64":"DgIK"},"headers":{"__value_schema_id":{"base64":"${header}"}}}`,
    '{"key":{"base64":"AAAAAGMB"},"value":"plain"}',
  ]
  file(staging, 'records', records.join('\n'))
  await staging.sh('jackdaw produce mixed < records')
  const { stdout: told, stderr } = await session.sh(`jackdaw copy mixed ${from}`)
  expect(told).toContain('Copied 2 records')
  expect(stderr).toBe(
    'jackdaw copy: 1 key or value may have a schema, but the registry of the other cluster has no matching schema. They are copied unchanged.\n',
  )
  expect(await valuesOf('mixed')).toEqual([seven, 'plain'])
})

test('nothing is copied if the named registry does not work', async () => {
  const broken = createServer((_, response) => response.writeHead(503).end())
  await once(broken.listen(0, '127.0.0.1'), 'listening')
  const { port } = broken.address() as AddressInfo
  const wrong = `jackdaw copy early ${from} --from-registry http://127.0.0.1:${port}`
  const { code, stderr } = await session.sh(wrong)
  expect(code).toBe(1)
  expect(stderr).toContain('Use --no-schemas to copy only the records')
  expect((await session.sh('topics --list')).stdout).not.toContain('early')
  expect(await session.sh(`jackdaw copy early ${from} --no-schemas`)).toMatchObject({
    code: 0,
    stderr: '',
  })
  broken.close()
  expect(await bytesOf(session, 'early')).toBe(await bytesOf(staging, 'early'))
})

test("a target with the local cluster's ID gets the schemas in its own registry", async () => {
  const [local, twin] = [newSession(), newSession()]
  try {
    await local.sh('jackdaw start --registry')
    const { clusterId } = await local.status()
    await twin.sh(`jackdaw start --override jackdaw.cluster.id=${clusterId}`)
    const address = (await twin.status()).brokers[0]!.address
    expect((await twin.sh('jackdaw cluster cluster-id')).stdout).toContain(clusterId)
    await apply(local, 'twins')
    const line = `jackdaw copy twins --to-bootstrap-server ${address}`
    expect(await local.sh(`${line} --yes`)).toMatchObject({ code: 0, stderr: '' })
    expect(await local.sh(`${line} --verify`)).toMatchObject({ code: 0, stderr: '' })
  } finally {
    await Promise.all([local.end(), twin.end()])
  }
})

test('a copy in which only a schema is new registers nothing through a read-only profile', async () => {
  await apply(session, 'guarded')
  const { address } = (await staging.status()).brokers[0]!
  await session.sh(
    `jackdaw clusters add prod ${address} --read-only --property schema.registry.url=${url}`,
  )
  const copy = 'jackdaw copy guarded --to-cluster prod --yes'
  expect(await session.sh(`${copy} --allow-writes`)).toMatchObject({ code: 0 })
  await apply(session, 'guarded', [id, city, { name: 'z', type: 'int', default: 0 }])
  const refused = await session.sh(copy)
  expect(await (await fetch(`${url}/subjects/guarded-value/versions`)).json()).toEqual([1])
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('prod is read-only') })
})
