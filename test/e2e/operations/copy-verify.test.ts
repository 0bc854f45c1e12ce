// @module-tag slow-file
/** `copy --verify` on targets that are built by hand, so that the right verdict is known. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { createAcls } from '../../../src/client/admin/acls.ts'
import { alterGroupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { alterClientQuotas } from '../../../src/client/admin/quotas.ts'
import { alterShareGroupOffsets } from '../../../src/client/admin/share-groups.ts'
import { createTopics, listTopics } from '../../../src/client/admin/topics.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Producer } from '../../../src/client/producer.ts'
import { orThrow } from '../../../src/client/result.ts'
import { aclOf } from '../../../src/inspect/access/rules.ts'
import { SchemaRegistry } from '../../../src/registry/client/schema-registry.ts'
import { serveRegistry } from '../../../src/registry/server/serve.ts'
import { type Jackdaw, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let brokers: Jackdaw[]
let source: Cluster
let target: Cluster

beforeAll(async () => {
  session = newSession()
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  }
  brokers = await Promise.all([startJackdaw({ config }), startJackdaw({ config })])
  source = new Cluster({ bootstrap: [{ path: brokers[0]!.socket }] })
  target = new Cluster({ bootstrap: [{ path: brokers[1]!.socket }] })
  await session.sh(
    `jackdaw clusters add old ${brokers[0]!.bootstrap}; jackdaw clusters add new ${brokers[1]!.bootstrap}`,
  )
})
afterAll(async () => {
  source.close()
  target.close()
  await Promise.all([...brokers.map((broker) => broker.stop()), session.end()])
})

const now = Date.now()
type Content = string | { key?: Buffer; value: Buffer | null; header?: string; timestamp?: number }

async function fill(cluster: Cluster, name: string, records: Content[], more = {}) {
  orThrow((await createTopics(cluster, [{ name, partitions: 1, ...more }])).get(name)!)
  const producer = new Producer(cluster)
  const topic = await producer.topic(name)
  for (const record of records) {
    const content = typeof record === 'string' ? { value: Buffer.from(record) } : record
    const headers = content.header ? [{ key: content.header, value: null }] : []
    topic.append(content.timestamp ?? now, content.key ?? null, content.value, headers, 0)
  }
  await producer.close()
}

async function verify(args: string) {
  const { code, stdout, stderr } = await session.sh(
    `jackdaw copy ${args} --from-cluster old --to-cluster new --verify`,
  )
  return { code, text: stdout + stderr }
}

const verdict = (code: number, text: string) => ({ code, text: expect.stringContaining(text) })
const b = Buffer.from('b')

test.each<[string, Content[], number, string]>([
  ['equal', ['a', 'b', 'c'], 0, 'verified: new matches old in 1 topic, 3 records'],
  ['longer', ['x', 'a', 'b', 'c'], 0, "has 1 record that the source doesn't have"],
  ['shorter', ['a', 'c'], 1, 'shorter-0: new lacks 1 record, starting at offset 1 of the source\n'],
  ['doubled', ['a', 'b', 'b', 'c'], 1, 'new has 1 duplicate'],
  ['swapped', ['a', 'c', 'b'], 1, 'the order differs: offset 2 of the source is offset 1'],
  ['value', ['a', 'B', 'c'], 1, 'at offset 1, differs in its value'],
  ['key', ['a', { key: Buffer.of(), value: b }, 'c'], 1, 'differs in its key'],
  ['header', ['a', { value: b, header: 'h' }, 'c'], 1, 'differs in its headers'],
  ['time', ['a', { value: b, timestamp: now + 1 }, 'c'], 1, 'differs in its timestamp'],
])('records: %s', async (name, records, code, text) => {
  await Promise.all([fill(source, name, ['a', 'b', 'c']), fill(target, name, records)])
  expect(await verify(name)).toEqual(verdict(code, text))
})

test('an open transaction in the target could hide duplicates', async () => {
  await Promise.all([fill(source, 'hidden', ['a']), fill(target, 'hidden', ['a'])])
  const producer = new Producer(target, { transactionalId: 'hiding' })
  await producer.initTransactions()
  const topic = await producer.topic('hidden')
  topic.append(now, null, Buffer.from('a'), [], 0)
  await producer.flush()
  expect(await verify('hidden')).toEqual(verdict(1, 'in new hides the offsets from 1'))
  await producer.endTransaction({ committed: false })
  await producer.close()
})

test('a key of a compacted topic must have the same latest value', async () => {
  const compacted = { configs: { 'cleanup.policy': 'compact' } }
  const [older, newer] = ['1', '2'].map((value) => ({ key: b, value: Buffer.from(value) }))
  await fill(source, 'latest', [newer!], compacted)
  await fill(target, 'latest', [newer!, older!], compacted)
  expect(await verify('latest')).toEqual(verdict(1, 'new has another latest value for 1 key'))
})

test('it writes nothing, not even a missing topic', async () => {
  await fill(source, 'absent', ['a'])
  const before = await listTopics(target)
  expect(await verify('absent')).toEqual(verdict(1, 'new has no topic absent'))
  expect(await listTopics(target)).toEqual(before)
})

test('only the selected records count, and records that the source has deleted do not', async () => {
  await fill(source, 'recent', ['a', 'x', 'x', 'x'])
  await fill(target, 'recent', ['x', 'x'])
  expect(await verify('recent --last 1')).toEqual(verdict(0, '1 topic, 1 record'))
  expect(await verify('recent --last 3')).toEqual(verdict(1, 'new lacks 1 record'))
  await deleteRecords(source, [{ topic: 'recent', partition: 0, beforeOffset: 2n }])
  expect(await verify('recent')).toEqual(verdict(0, '1 topic, 2 records'))
})

test.each([
  ['retention', { configs: { 'retention.ms': '86400000' } }, 1, 'retention.ms is 86400000, not'],
  ['forever', { configs: { 'retention.ms': '-1' } }, 0, 'retention.ms is -1, not 604800000'],
  ['compact', { configs: { 'cleanup.policy': 'compact' } }, 1, 'cleanup.policy is compact'],
  ['wider', { partitions: 2 }, 1, 'has 2 partitions, not 1'],
])('configs: %s', async (name, settings, code, text) => {
  await Promise.all([fill(source, name, []), fill(target, name, [], settings)])
  expect(await verify(name)).toEqual(verdict(code, text))
})

test.each([
  ['group', alterGroupOffsets],
  ['share-group', alterShareGroupOffsets],
])('a %s must have the same next record, whatever its offset', async (topic, alter) => {
  await Promise.all([
    fill(source, topic, ['a', 'b', 'c']),
    fill(target, topic, ['x', 'a', 'b', 'c']),
  ])
  const commit = (cluster: Cluster, offset: bigint) =>
    alter(cluster, topic, [{ topic, partition: 0, offset, metadata: '' }])
  await commit(source, 1n)
  expect(await verify(topic)).toEqual(verdict(1, `group ${topic} has no offset`))
  expect(await verify(`${topic} --no-groups`)).toEqual(verdict(0, '3 records\n'))
  await commit(target, 1n)
  expect(await verify(topic)).toEqual(verdict(1, 'would consume 1 record again'))
  await commit(target, 3n)
  expect(await verify(topic)).toEqual(verdict(1, "is past 1 record that it hasn't consumed"))
  await commit(target, 2n)
  expect(await verify(topic)).toEqual(verdict(0, '3 records, 1 group'))
})

test('the target must have the ACLs of the topic, and no more readers', async () => {
  await Promise.all([fill(source, 'salaries', []), fill(target, 'salaries', [])])
  const allow = (cluster: Cluster, principal: string, name: string) =>
    createAcls(cluster, [
      aclOf({
        ...{ principal, host: '*', isAllowed: true, operation: 'READ' },
        ...{ type: 'TOPIC', name, isPrefix: name !== 'salaries' },
      }),
    ])
  await allow(source, 'User:ann', 'sal')
  expect(await verify('salaries')).toEqual(verdict(1, 'new lacks the ACL: allow User:ann READ'))
  await allow(target, 'User:ann', 'salaries')
  expect(await verify('salaries')).toEqual(verdict(0, '1 ACL'))
  await allow(target, 'User:eve', 'sa')
  expect(await verify('salaries')).toEqual(verdict(1, 'only new has the ACL: allow User:eve READ'))
  expect(await verify('salaries --no-acls')).toEqual(verdict(0, 'verified'))
})

test('a topic that is closed by default must not be open in the target', async () => {
  await Promise.all([fill(source, 'closed', []), fill(target, 'closed', [])])
  expect(await verify('closed')).toEqual(verdict(0, 'verified'))
  const rule = { principal: 'User:eve', host: '*', isAllowed: true, operation: 'READ' } as const
  await createAcls(target, [aclOf({ ...rule, type: 'TOPIC', name: 'closed', isPrefix: false })])
  expect(await verify('closed')).toEqual(verdict(1, 'only new has the ACL: allow User:eve READ'))
  await session.sh('jackdaw topics --create --topic closed')
  const { address } = (await session.status()).brokers[0]!
  const open = `jackdaw copy closed --from-cluster old --to-bootstrap-server ${address} --verify`
  expect(await session.sh(open)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('closed: everyone can read it'),
  })
})

test('a schema ID may differ only in a value with a subject, and must mean the same', async () => {
  const register = async (cluster: Cluster, subject: string, schema: string) => {
    const options = { address: '127.0.0.1', ports: [0], readOnly: false, warn() {} }
    const served = await serveRegistry(cluster, options)
    const content = { schema, schemaType: 'AVRO', references: [] }
    await new SchemaRegistry([{ url: served.url }]).register(subject, content).finally(served.end)
  }
  const framed = (id: number) => Buffer.of(0, 0, 0, 0, id, 4, 104, 105)
  await register(source, 'users-value', '"string"')
  await register(target, 'prices-value', '"double"')
  await fill(source, 'users', [{ key: framed(1), value: framed(1) }])
  await fill(target, 'users', [{ key: framed(1), value: framed(2) }])
  await fill(target, 'untranslated', [{ key: framed(1), value: framed(1) }])
  await fill(target, 'rekeyed', [{ key: framed(2), value: framed(2) }])
  expect(await verify('users')).toEqual(verdict(1, 'new lacks version 1 of subject users-value'))
  for (const name of ['users', 'untranslated', 'rekeyed']) {
    await register(target, `${name}-value`, '"string"')
  }
  expect(await verify('users')).toEqual(verdict(0, '1 record, 1 subject'))
  expect(await verify('users --as untranslated')).toEqual(verdict(1, 'differs in its value'))
  expect(await verify('users --as rekeyed')).toEqual(verdict(1, 'differs in its key'))
  expect(await verify('users --as rekeyed --translate-ids users-key')).toEqual(
    verdict(0, 'verified'),
  )
})

test('a registry that both clusters use needs no subject for the new name', async () => {
  const options = { address: '127.0.0.1', ports: [0], readOnly: false, warn() {} }
  const { url, end } = await serveRegistry(source, options)
  const content = { schema: '"int"', schemaType: 'AVRO', references: [] }
  await new SchemaRegistry([{ url }]).register('shared-value', content)
  await Promise.all([fill(source, 'shared', ['a']), fill(target, 'renamed', ['a'])])
  const args = `shared --as renamed --from-registry ${url} --to-registry ${url}`
  expect(await verify(args).finally(end)).toEqual(verdict(0, 'verified'))
})

test('--all also compares quotas', async () => {
  const entity = new Map([['user', 'ann'] as const])
  await alterClientQuotas(source, { entity, changes: [['producer_byte_rate', 1000]] })
  expect(await verify('--all')).toEqual(
    verdict(1, 'the quota of user ann in new: producer_byte_rate is not set, not 1000'),
  )
})
