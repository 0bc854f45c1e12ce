/** A copy either brings everything, unchanged and no more exposed, or says why it doesn't. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { UserError } from '../../../src/base/user-error.ts'
import { createAcls, deleteAcls, describeAcls } from '../../../src/client/admin/acls.ts'
import { describeCluster } from '../../../src/client/admin/cluster.ts'
import { describeTopics } from '../../../src/client/admin/describe-topics.ts'
import { updateFeatures } from '../../../src/client/admin/features.ts'
import { alterGroupOffsets, groupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { alterClientQuotas } from '../../../src/client/admin/quotas.ts'
import { createTopics, deleteTopics, listTopics } from '../../../src/client/admin/topics.ts'
import { fenceProducer } from '../../../src/client/admin/transactions.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import type { ProducerOptions } from '../../../src/client/producer/settings.ts'
import { Producer } from '../../../src/client/producer.ts'
import { readRange } from '../../../src/client/read-committed.ts'
import { orThrow } from '../../../src/client/result.ts'
import { findHome } from '../../../src/cluster/home.ts'
import { clusterHost } from '../../../src/cluster/system-host.ts'
import { systemClock } from '../../../src/host/clock.ts'
import { aclOf, type Rule } from '../../../src/inspect/access/rules.ts'
import {
  type CopyOptions,
  type CopyRequest,
  copyCluster,
} from '../../../src/operations/copy/copy.ts'
import { readLogs } from '../../../src/operations/copy/plan.ts'
import type { Side } from '../../../src/operations/copy/sides.ts'
import {
  readTopicConfigs,
  setTopicConfigs,
  toEffective,
} from '../../../src/operations/copy/topic-configs.ts'
import { journalConfigs, journalTopic } from '../../../src/operations/journal-topic.ts'
import { aclPermissions, everyAcl } from '../../../src/protocol/acls.ts'
import { compressionOf } from '../../../src/protocol/batch/layout.ts'
import { SchemaRegistry } from '../../../src/registry/client/schema-registry.ts'
import { type ServedRegistry, serveRegistry } from '../../../src/registry/server/serve.ts'
import { type Jackdaw, type JackdawOptions, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { retryUntil } from '../../support/retry-until.ts'

type TestSide = Side & { readonly jackdaw: Jackdaw }

let a: TestSide
let b: TestSide

async function startSide(name: string, config: JackdawOptions['config'] = {}): Promise<TestSide> {
  const jackdaw = await startJackdaw({ config })
  const cluster = new Cluster({ bootstrap: parseBootstrap(jackdaw.bootstrap) })
  const clusterId = (await describeCluster(cluster)).clusterId!
  const fixed = { isLocal: false, principal: 'User:ANONYMOUS', brokerCount: 1, connect: {} }
  return { ...fixed, jackdaw, cluster, clusterId, name }
}

/** Gives the tests of a block a pair of clusters of their own. */
function useClusters(source: JackdawOptions['config'] = {}, target = source): void {
  beforeAll(async () => {
    ;[a, b] = await Promise.all([startSide('A', source), startSide('B', target)])
  })
  afterAll(async () => {
    for (const { cluster } of [a, b]) cluster.close()
    await Promise.all([a.jackdaw.stop(), b.jackdaw.stop()])
  })
}

type Extras = Partial<CopyRequest> & { from?: Side; to?: Side; onQuestion?: () => Promise<unknown> }

/** Null copies all topics. `text` has the output, or the refusal. */
async function copy(topic: string | null, options: CopyOptions = {}, extras: Extras = {}) {
  const { from = a, to = b, onQuestion } = extras
  const lines: string[] = []
  const print = (...more: string[]) => void lines.push(...more)
  const request: CopyRequest = {
    ...{ one: topic === null ? null : { topic, name: topic }, isSample: false, slice: {}, options },
    ...{ registries: null, clock: systemClock },
    local: { host: clusterHost, home: findHome(a.jackdaw.home, process.env) },
    reporter: {
      ...{ info: print, warn: print, progress() {}, table() {}, trackRecords: () => null },
      async confirm() {
        await onQuestion?.()
        return true
      },
    },
    watchInterruption: () => ({ isRequested: false, wake() {} }),
    ...extras,
  }
  const result = await copyCluster({ source: from, target: to }, request).then(
    (isComplete) => (isComplete ? 'complete' : 'incomplete'),
    (error) => {
      if (!(error instanceof UserError)) throw error
      print(error.message)
      return 'refused'
    },
  )
  return { result, text: lines.join('\n') }
}

const outcome = (result: string, text: string | RegExp = '') => ({
  result,
  text: typeof text === 'string' ? expect.stringContaining(text) : expect.stringMatching(text),
})

const numbers = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, index) => String(from + index))

async function create({ cluster }: Side, name: string, configs = {}, partitions = 1) {
  orThrow((await createTopics(cluster, [{ name, partitions, configs }])).get(name)!)
}

type Content = string | { key?: Buffer | null; value: Buffer | null; timestamp?: number }

/** A string is both key and value. A transaction stays open. */
async function write(
  { cluster }: Side,
  name: string,
  records: Content[],
  options: ProducerOptions = {},
) {
  const producer = new Producer(cluster, { maxRequestSize: 30_000_000, ...options })
  const topic = await producer.topic(name)
  for (const record of records) {
    const {
      key = null,
      value,
      timestamp = Date.now(),
    }: Exclude<Content, string> = typeof record === 'string'
      ? { key: Buffer.from(record), value: Buffer.from(record) }
      : record
    topic.append(timestamp, key, value, [], 0)
  }
  await producer.close()
}

async function readRecords({ cluster }: Side, topic: string) {
  const log = (await readLogs(cluster, { topic, partitions: [0] })).get(0)!
  const records: { key: string; value: string; timestamp: bigint; codec: unknown }[] = []
  await readRange(cluster, { topic, partition: 0, ...log }, (run) => {
    const { bytes, keyStart, keyEnd, valueStart, valueEnd } = run.cursor
    const text = (start: number, end: number) =>
      Buffer.from(bytes.subarray(start, end)).toString('latin1')
    const [key, value] = [text(keyStart, keyEnd), text(valueStart, valueEnd)]
    records.push({ key, value, timestamp: run.timestamp(), codec: compressionOf(run.batch) })
    return true
  })
  return records
}

const read = async (side: Side, topic: string) =>
  (await readRecords(side, topic)).map(({ value }) => value)
const readConfigs = async (side: Side, topic: string) =>
  Object.fromEntries(toEffective((await readTopicConfigs(side, topic))![0]!))
const hasTopic = async ({ cluster }: Side, topic: string) =>
  (await listTopics(cluster)).some(({ name }) => name === topic)

async function cut({ cluster }: Side, topic: string, beforeOffset: bigint) {
  const at = { topic, partition: 0, beforeOffset }
  orThrow((await deleteRecords(cluster, [at])).get(at)!)
}

describe('a target with other defaults', () => {
  useClusters(
    {},
    {
      'log.cleanup.policy': 'compact',
      'log.retention.bytes': 1_000_000,
      'message.max.bytes': 500_000,
      // With the usual burst of ten seconds, a copy may send everything before a quota applies.
      'quota.window.num': 2,
    },
  )
  const lossless = {
    'cleanup.policy': 'delete',
    'retention.bytes': '-1',
    'max.message.bytes': '1048588',
  }

  test('a journal that an administrator created with a retention keeps its records', async () => {
    await create(b, journalTopic, { 'retention.ms': '1000' })
    await create(a, 'first')
    await write(a, 'first', numbers(0, 3))
    expect(await copy('first')).toEqual(
      outcome('complete', `retention.ms=-1, retention.bytes=-1 for ${journalTopic}`),
    )
    expect(await readConfigs(b, journalTopic)).toMatchObject(journalConfigs)
  })

  test.each([
    ['a new topic', 'new', null],
    ['an existing topic that inherits them', 'inherits', {}],
  ])("%s gets the source's values", async (_, name, configs) => {
    await create(a, name)
    if (configs !== null) await create(b, name, configs)
    await write(a, name, numbers(0, 3))
    expect(await copy(name)).toEqual(outcome('complete', 'B has all records'))
    expect(await readConfigs(b, name)).toMatchObject(lossless)
  })

  test('a config that was set on the target topic is refused by name, unless --keep lifts it', async () => {
    await create(a, 'short')
    await create(b, 'short', { 'retention.ms': '60000' })
    await write(a, 'short', numbers(0, 3))
    expect(await copy('short')).toEqual(
      outcome('refused', 'retention.ms=60000 (source: 604800000)'),
    )
    expect(await read(b, 'short')).toEqual([])
    expect(await copy('short', { keep: true })).toEqual(
      outcome('complete', 'keeps more than the source'),
    )
    expect(await readConfigs(b, 'short')).toMatchObject({ ...lossless, 'retention.ms': '-1' })
  })

  test("--keep lifts the source's own size limit", async () => {
    await create(a, 'sized', { 'retention.bytes': '3000000' })
    await copy('sized', { keep: true })
    expect(await readConfigs(b, 'sized')).toMatchObject({ 'retention.bytes': '-1' })
  })

  test('keyed records are refused for a topic with more partitions, and others cause a warning', async () => {
    for (const name of ['keyed', 'keyless'])
      await Promise.all([create(a, name), create(b, name, {}, 6)])
    await write(a, 'keyed', ['ann'])
    await write(a, 'keyless', [{ value: Buffer.from('v') }])
    expect(await copy('keyed')).toEqual(
      outcome('refused', 'has 6 partitions, but the source has 1'),
    )
    expect(await copy('keyless')).toEqual(
      outcome('complete', 'has 6 partitions, but the source has 1'),
    )
  })

  test('batches keep their codecs, also one that only fits while it is compressed', async () => {
    await create(a, 'packed')
    const padded = (from: number) => numbers(from, from + 3000).map((value) => value.padEnd(100))
    await write(a, 'packed', ['x'.repeat(2_000_000)], { compression: 'zstd' })
    for (const [index, compression] of (['gzip', 'none', 'lz4', 'snappy'] as const).entries()) {
      await write(a, 'packed', padded(3000 * index), { compression, batchSize: 100_000 })
      await write(a, 'packed', ['small', { value: null, timestamp: -1 }], { compression })
    }
    // The log now starts in the middle of a compressed batch.
    await create(a, 'partial')
    await write(a, 'partial', padded(0), { compression: 'zstd', batchSize: 100_000 })
    await cut(a, 'partial', 7n)
    for (const name of ['packed', 'partial']) {
      expect(await copy(name)).toEqual(outcome('complete'))
      expect(await readRecords(b, name)).toEqual(await readRecords(a, name))
    }
  })

  test('a target with a quota gets several transactions, none of them aborted', {
    tags: 'slow',
  }, async () => {
    await create(a, 'throttled')
    const values = numbers(0, 600).map((value) => value.padEnd(500))
    await write(a, 'throttled', values)
    const entity = new Map([['user', null] as const])
    await alterClientQuotas(b.cluster, { entity, changes: [['producer_byte_rate', 20_000]] })
    expect(await copy('throttled')).toEqual(outcome('complete'))
    expect(await read(b, 'throttled')).toEqual(values)
    const { end } = (await readLogs(b.cluster, { topic: 'throttled', partitions: [0] })).get(0)!
    const steps = (await readRecords(b, journalTopic)).filter(({ key }) =>
      key.includes('/throttled/'),
    )
    expect(steps.length).toBeGreaterThan(1)
    expect(Number(end)).toBeLessThanOrEqual(values.length + steps.length)
  })
})

describe('the balance and the journal', () => {
  useClusters()
  async function prepare(name: string, count = 10, configs = {}): Promise<void> {
    await create(a, name, configs)
    await write(a, name, numbers(0, count))
  }

  test('records behind an open transaction are a remainder', async () => {
    await prepare('held')
    await copy('held')
    await write(a, 'held', ['open'], { transactionalId: 'stopped' })
    await write(a, 'held', numbers(10, 100))
    const held =
      'held-0: an open transaction (transactional ID stopped) held back up to 91 records (offsets 10 to 100)'
    for (const options of [{}, { yes: true }]) {
      const copied = await copy('held', options)
      expect(copied).toEqual(outcome('incomplete', held))
      expect(copied.text).not.toMatch(/up to date|has all/)
    }
    await fenceProducer(a.cluster, 'stopped')
    await retryUntil(
      () => read(a, 'held'),
      ({ length }) => length === 100,
    )
    expect(await copy('held')).toEqual(outcome('complete', 'B has all records'))
    expect(await read(b, 'held')).toEqual(numbers(0, 100))
  })

  test.each([
    ['some', 6n],
    ['all', 10n],
  ])('a source that deletes %s records during the run leaves a remainder', async (name, before) => {
    await prepare(name)
    expect(await copy(name, {}, { onQuestion: () => cut(a, name, before) })).toEqual(
      outcome('incomplete', `${name}-0: A deleted up to ${before} records`),
    )
    expect(await read(b, name)).toEqual(numbers(Number(before), 10))
    const next = await copy(name)
    expect(next).toEqual(
      outcome('complete', `deleted up to ${before} records of ${name} that were not copied`),
    )
    expect(next.text).not.toMatch(/up to date|has all/)
  })

  test('copies that the target has deleted are a remainder while the source has them', async () => {
    await prepare('trimmed')
    await copy('trimmed')
    await cut(b, 'trimmed', 4n)
    expect(await copy('trimmed')).toEqual(
      outcome('incomplete', 'trimmed-0: B has deleted the copies of up to 4 records'),
    )
    await cut(a, 'trimmed', 4n)
    expect(await copy('trimmed')).toEqual(outcome('complete', 'up to date'))
  })

  test.each([
    [0, true],
    [86_400_000, false],
  ])('with delete.retention.ms=%i, a later run warns about tombstones: %s', async (ms, warns) => {
    const name = `table${ms}`
    await prepare(name, 2, { 'cleanup.policy': 'compact', 'delete.retention.ms': String(ms) })
    await copy(name)
    await write(a, name, ['new'])
    expect((await copy(name)).text.includes('may have removed tombstones')).toBe(warns)
  })

  test('clusters that share an ID are told apart by their topics', async () => {
    await prepare('twin')
    expect(await copy('twin', {}, { to: { ...b, clusterId: a.clusterId } })).toEqual(
      outcome('complete'),
    )
    expect(await copy(null, {}, { to: a })).toEqual(outcome('refused', 'are the same cluster'))
  })

  test('a journal without epochs and sequences, as earlier releases wrote it, resumes', async () => {
    await prepare('old', 30)
    await create(b, 'old')
    await write(b, 'old', numbers(0, 20))
    const keys = [a, b].map(async ({ cluster, clusterId }) => {
      const { topicId } = orThrow((await describeTopics(cluster, ['old'])).get('old')!)
      return `${clusterId}/old/${topicId}`
    })
    const key = Buffer.from((await Promise.all(keys)).join(' '))
    const value = Buffer.from('{"partition":0,"read":[0,20],"runs":[0,0,20],"hasMarker":true}')
    await write(b, journalTopic, [{ key, value }])
    expect(await copy('old')).toEqual(outcome('complete', 'Copied 10 records'))
    expect(await copy('old')).toEqual(outcome('complete', 'up to date'))
    expect(await copy('old', {}, { from: b, to: a })).toEqual(outcome('complete'))
    for (const side of [a, b]) expect(await read(side, 'old')).toEqual(numbers(0, 30))
  })

  test('a rollback is noticed after the log has grown again, and --again resets both directions', async () => {
    await create(a, 'undone')
    const { brokers } = await a.jackdaw.status()
    await takeCheckpoint(brokers)
    await write(a, 'undone', numbers(0, 10))
    await copy('undone')
    await rollBack(brokers)
    await write(a, 'undone', numbers(10, 40))
    const back = { from: b, to: a }
    for (const extras of [{}, back]) {
      expect(await copy('undone', {}, extras)).toEqual(
        outcome('refused', 'undone-0 of A has different records from offset 0'),
      )
    }
    expect(await copy('undone', { again: true }, back)).toEqual(outcome('complete'))
    expect(await copy('undone')).toEqual(outcome('complete', 'Copied 30 records'))
    expect(await read(b, 'undone')).toEqual(numbers(0, 40))
    expect(await copy('undone', {}, back)).toEqual(outcome('complete'))
    expect(await read(a, 'undone')).toEqual([...numbers(10, 40), ...numbers(0, 10)])
  })

  test('a journal that has lost records stops the copy until --again', async () => {
    await prepare('forgotten')
    await copy('forgotten')
    await cut(b, journalTopic, -1n)
    expect(await copy('forgotten')).toEqual(
      outcome('refused', `${journalTopic} of B has lost records`),
    )
    expect(await copy('forgotten', { again: true })).toEqual(outcome('complete'))
    expect(await copy('forgotten')).toEqual(outcome('complete', 'up to date'))
    await prepare('fresh')
    for (const text of ['Copied 10 records', 'up to date'])
      expect(await copy('fresh')).toEqual(outcome('complete', text))
  })

  test('a journal that was deleted stops the copy', async () => {
    await prepare('orphan')
    await copy('orphan')
    orThrow((await deleteTopics(b.cluster, [journalTopic])).get(journalTopic)!)
    await retryUntil(
      () => hasTopic(b, journalTopic),
      (exists) => !exists,
    )
    expect(await copy('orphan')).toEqual(outcome('refused', 'has no record of it'))
  })
})

const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
}
const allow = (user: string, operation: Rule['operation'], name: string) =>
  aclOf({
    principal: `User:${user}`,
    host: '*',
    isAllowed: true,
    operation,
    type: 'TOPIC',
    name,
    isPrefix: false,
  })
const listAcls = ({ cluster }: Side, resourceName: string) =>
  describeAcls(cluster, { ...everyAcl, resourceName })

async function grant(side: Side, ...acls: ReturnType<typeof allow>[]): Promise<void> {
  await createAcls(side.cluster, acls)
  await retryUntil(
    () => listAcls(side, acls[0]!.resourceName),
    ({ length }) => length >= acls.length,
  )
}

async function prepareClosed(name: string): Promise<void> {
  await create(a, name)
  await write(a, name, numbers(0, 3))
  await grant(a, allow('ann', 'READ', name))
}

const superUser = { ...authorizer, 'super.users': 'User:ANONYMOUS' }

describe('ACLs, for a super user', () => {
  useClusters(superUser)

  test("a topic's ACLs are in force before its first record", async () => {
    await prepareClosed('pay')
    expect(await copy('pay')).toEqual(outcome('complete', /Copied 1 ACL\.\nCopied 3 records/))
    expect(await describeAcls(b.cluster, everyAcl)).toEqual([allow('ann', 'READ', 'pay')])
    await prepareClosed('more')
    expect(await copy(null)).toEqual(outcome('complete', /Copied 1 ACL\.\nmore: copied 3 records/))
  })

  test('a reader that only the target allows is refused by name', async () => {
    await prepareClosed('wider')
    await grant(b, allow('bob', 'READ', 'wider'))
    expect(await copy('wider')).toEqual(outcome('refused', 'User:bob could read wider in B'))
    expect(await hasTopic(b, 'wider')).toBe(false)
  })

  test.each([
    ['sample', {}, { isSample: true }],
    ['no-acls', { acls: false }, {}],
  ])('a copy with %s goes ahead with a warning', async (name, options, extras) => {
    await prepareClosed(name)
    expect(await copy(name, options, extras)).toEqual(
      outcome('complete', `everyone could read ${name} in B`),
    )
    expect(await listAcls(b, name)).toEqual([])
  })

  test('no record is copied until the target can store a DENY for an address range', async () => {
    const upgrade = async ({ cluster }: Side) => {
      const levels = new Map([['metadata.version', 33]])
      for (const result of (await updateFeatures(cluster, levels, { type: 'upgrade' })).values()) {
        orThrow(result)
      }
    }
    await upgrade(a)
    await prepareClosed('ranged')
    const deny = { host: '10.0.0.0/8', permissionType: aclPermissions.DENY }
    const acls = [allow('ann', 'READ', 'ranged'), { ...allow('ann', 'READ', 'ranged'), ...deny }]
    await grant(a, ...acls)
    expect(await copy('ranged')).toEqual(
      outcome('refused', /no records were copied.*\n.*features upgrade --release-version 4.4/),
    )
    await upgrade(b)
    expect(await copy('ranged')).toEqual(outcome('complete', 'Copied 3 records'))
    expect(await listAcls(b, 'ranged')).toEqual(expect.arrayContaining(acls))
  })
})

describe('ACLs, for another user', () => {
  useClusters(superUser, { ...authorizer, 'super.users': 'User:admin' })

  test('ACLs that would lock out the copier are refused before any change', async () => {
    await prepareClosed('pay')
    expect(await copy('pay')).toEqual(outcome('refused', 'would lock User:ANONYMOUS out of B'))
    expect(await listTopics(b.cluster)).not.toContainEqual(expect.objectContaining({ name: 'pay' }))
    await retryUntil(
      () => describeAcls(b.cluster, everyAcl),
      ({ length }) => length === 0,
    )
    await deleteAcls(a.cluster, [everyAcl])
  })

  test('a hidden journal in the source only stops a copy that could bring duplicates', async () => {
    await create(a, 'orders')
    await write(a, 'orders', numbers(0, 3))
    await copy('orders')
    await create(b, 'remote')
    await grant(b, allow('mover', 'ALL', journalTopic))
    const back = { from: b, to: a }
    expect(await copy('orders', {}, back)).toEqual(
      outcome('refused', `not authorized to read ${journalTopic} on B`),
    )
    for (const value of numbers(0, 2)) {
      await write(b, 'remote', [value])
      expect(await copy('remote', {}, back)).toEqual(outcome('complete'))
    }
    expect(await read(a, 'remote')).toEqual(numbers(0, 2))
  })
})

describe('schema IDs that mean something else in the target', () => {
  useClusters()
  let served: ServedRegistry[] = []
  let extras: Extras
  let target: SchemaRegistry
  const avro = (schema: string) => ({ schema, schemaType: 'AVRO', references: [] })
  const frame = (id: number, ...data: number[]) => Buffer.of(0, 0, 0, 0, id, ...data)
  const long = (number: number) => Buffer.from(number.toString(16).padStart(16, '0'), 'hex')
  /** The schemas that the IDs in the copy refer to. */
  const resolve = async (topic: string, part: 'key' | 'value') => {
    const ids = new Set((await readRecords(b, topic)).map((record) => record[part].charCodeAt(4)))
    return Promise.all(
      [...ids].map(async (id) => (await target.getSchema(id, `${topic}-${part}`)).schema),
    )
  }

  beforeAll(async () => {
    const options = { address: '127.0.0.1', ports: [0], readOnly: false, warn() {} }
    served = await Promise.all([a, b].map(({ cluster }) => serveRegistry(cluster, options)))
    const [from, to] = served.map(({ url }) => [{ url }])
    extras = { registries: { from: from!, to: to! } }
    const source = new SchemaRegistry(from!)
    target = new SchemaRegistry(to!)
    for (const subject of ['days-value', 'users-key', 'broken-value', 'packed-value'])
      await source.register(subject, avro('"int"'))
    await source.register('days-value', avro('"long"'))
    await source.register(':.eu:regional-value', avro('"boolean"'))
    for (const type of ['string', 'double'])
      await target.register(`${type}-value`, avro(`"${type}"`))
    await target.register(':.eu:other-value', avro('"float"'))
  })
  afterAll(() => Promise.all(served.map((registry) => registry.end())))

  async function prepare(name: string, records: Content[], options: ProducerOptions = {}) {
    await create(a, name)
    await write(a, name, records, options)
  }

  test('numbers that look like IDs stay as they are', async () => {
    await prepare(
      'visits',
      numbers(25_200_000, 25_201_000).map((key) => ({ key: long(Number(key)), value: null })),
    )
    expect(await copy('visits', {}, extras)).toEqual(outcome('complete'))
    expect(await readRecords(b, 'visits')).toEqual(await readRecords(a, 'visits'))
  })

  test('every value is translated, however many keys look like unknown IDs', async () => {
    const records = numbers(0, 200)
      .map(Number)
      .map((day) => ({
        key: long(1_780_000_000_000 + day * 86_400_000),
        value: frame(day < 150 ? 1 : 2, 2),
      }))
    await prepare('days', records)
    expect(await copy('days', {}, extras)).toEqual(
      outcome('complete', '200 keys and values rewritten'),
    )
    expect(await resolve('days', 'value')).toEqual(['"int"', '"long"'])
  })

  test('values in large compressed batches are translated once', async () => {
    await prepare('packed', Array(9000).fill({ value: frame(1, 2) }), {
      compression: 'zstd',
      batchSize: 60_000,
    })
    expect(await copy('packed', {}, extras)).toEqual(
      outcome('complete', '9,000 keys and values rewritten'),
    )
    expect(await resolve('packed', 'value')).toEqual(['"int"'])
  })

  test('a value is translated within its context', async () => {
    await prepare('regional', [{ value: frame(1, 1) }])
    expect(await copy('regional', {}, extras)).toEqual(outcome('complete'))
    expect(await resolve('regional', 'value')).toEqual(['"boolean"'])
  })

  test.each([
    ['users', 'key', { key: frame(1, 2), value: null }],
    ['events', 'value', { value: frame(2, 2) }],
  ] as const)('the IDs of %s-%s only change on request', async (name, part, record) => {
    await prepare(name, [record])
    expect(await copy(name, {}, extras)).toEqual(
      outcome('refused', `--translate-ids ${name}-${part}`),
    )
    expect(await hasTopic(b, name)).toBe(false)
    expect(await copy(name, { translateIds: [`${name}-${part}`] }, extras)).toEqual(
      outcome('complete'),
    )
    expect(await resolve(name, part)).toEqual([part === 'key' ? '"int"' : '"long"'])
  })

  test("one record that can't be translated stops the copy before it writes", async () => {
    await prepare('broken', [{ value: frame(1, 2) }, { value: frame(1, 0x80) }])
    expect(await copy('broken', {}, extras)).toEqual(
      outcome('refused', 'the value at offset 1 of broken-0'),
    )
    expect(await hasTopic(b, 'broken')).toBe(false)
    expect(await copy('broken', { keepIds: ['brokn-value'] }, extras)).toEqual(
      outcome('refused', 'not "brokn-value"'),
    )
    expect(await copy('broken', { keepIds: ['broken-value'] }, extras)).toEqual(outcome('complete'))
    expect(await readRecords(b, 'broken')).toEqual(await readRecords(a, 'broken'))
  })
})

describe('schema IDs that are free in the target', () => {
  useClusters()
  let served: ServedRegistry[] = []
  let extras: Extras
  let source: SchemaRegistry
  let target: SchemaRegistry

  beforeAll(async () => {
    const options = { address: '127.0.0.1', ports: [0], readOnly: false, warn() {} }
    served = await Promise.all([a, b].map(({ cluster }) => serveRegistry(cluster, options)))
    const [from, to] = served.map(({ url }) => [{ url }])
    extras = { registries: { from: from!, to: to! } }
    source = new SchemaRegistry(from!)
    target = new SchemaRegistry(to!)
  })
  afterAll(() => Promise.all(served.map((registry) => registry.end())))

  /** Registers a schema that's new to the source, and writes a key with it. */
  async function evolve(topic: string, subject: string, doc: string) {
    const schema = JSON.stringify({ type: 'record', name: topic, doc, fields: [] })
    const { id } = await source.register(subject, { schema, schemaType: 'AVRO', references: [] })
    await write(a, topic, [{ key: Buffer.of(0, 0, 0, 0, id), value: null }])
  }

  async function expectExactCopy(topic: string) {
    expect(await copy(topic, {}, extras)).toEqual(outcome('complete'))
    const records = await readRecords(b, topic)
    expect(records).toEqual(await readRecords(a, topic))
    for (const id of records.map(({ key }) => key.charCodeAt(4))) {
      expect((await target.getSchema(id, '')).schema).toBe((await source.getSchema(id, '')).schema)
    }
    for (const subject of await target.listSubjects()) {
      expect(await target.getMode(subject)).toBe('READWRITE')
    }
  }

  test.each([
    ['keyed', 'keyed-key'],
    ['named', 'com.example.Named'],
  ])('%s: a version that is added between two runs keeps its ID', async (topic, subject) => {
    await create(a, topic)
    await evolve(topic, subject, 'first')
    await expectExactCopy(topic)
    await evolve(topic, subject, 'second')
    await expectExactCopy(topic)
  })

  test('deleted versions that records still use keep their IDs', async () => {
    await create(a, 'pruned')
    for (const doc of ['first', 'second', 'third']) await evolve('pruned', 'pruned-key', doc)
    for (const version of [1, 2]) {
      await fetch(`${served[0]!.url}/subjects/pruned-key/versions/${version}`, { method: 'DELETE' })
    }
    await expectExactCopy('pruned')
    expect(await target.listSubjects()).toContain('pruned-key-copied')
  })
})

describe('what the target does after a copy', () => {
  useClusters()

  test('old records are refused, even if a recent one precedes them in the source', async () => {
    await create(a, 'backfill')
    const old = { value: Buffer.from('old'), timestamp: Date.now() - 30 * 86_400_000 }
    await write(a, 'backfill', ['recent', old, old])
    const { text } = await copy('backfill', { dryRun: true }, { slice: { last: 2 } })
    expect(text).toContain('some of these records are older than retention.ms')
    expect(await copy('backfill', {}, { slice: { last: 2 } })).toEqual(outcome('refused', '--keep'))
    expect((await listTopics(b.cluster)).map(({ name }) => name)).not.toContain('backfill')
    const unchecked = await copy(
      'backfill',
      { dryRun: true, configCheck: false },
      { slice: { last: 2 } },
    )
    expect(unchecked).toEqual(outcome('complete', 'deletes them within minutes'))
    expect(await copy('backfill', { keep: true }, { slice: { last: 2 } })).toEqual(
      outcome('complete'),
    )
  })

  test('old records are refused if only an aborted recent one precedes them', async () => {
    await create(a, 'retried')
    await write(a, 'retried', ['aborted'], { transactionalId: 'retried' })
    await fenceProducer(a.cluster, 'retried')
    const old = { value: Buffer.from('old'), timestamp: Date.now() - 30 * 86_400_000 }
    await write(a, 'retried', [old])
    await retryUntil(
      () => read(a, 'retried'),
      ({ length }) => length === 1,
    )
    expect(await copy('retried')).toEqual(outcome('refused', '--keep'))
  })

  test('the plan names the records without a key that a compacted target would reject', async () => {
    await create(a, 'keyless')
    const keyed = { key: Buffer.from('k'), value: Buffer.from('v') }
    await write(a, 'keyless', [keyed, { value: keyed.value }, keyed, { value: keyed.value }, keyed])
    await setTopicConfigs(a, 'keyless', { 'cleanup.policy': 'compact' })
    await expect
      .poll(() => copy('keyless', { dryRun: true }))
      .toEqual(outcome('refused', '2 records without a key: keyless-0 between offsets 1 and 3'))
    await create(b, 'keyless')
    expect(await copy('keyless', { keep: true, configCheck: false })).toEqual(outcome('complete'))
  })

  test("a copy that pushes out the target's own records causes a warning", async () => {
    const fill = async (side: Side) => {
      await create(side, 'capped', { 'retention.bytes': '15000' })
      await write(side, 'capped', [{ value: Buffer.alloc(10_000) }])
    }
    await Promise.all([fill(a), fill(b)])
    const warning = "can delete the topic's existing records"
    expect((await copy('capped', { dryRun: true })).text).toContain(warning)
    expect((await copy('capped', { dryRun: true, keep: true })).text).not.toContain(warning)
  })

  test('a copy back into a LogAppendTime topic is only refused if it has records', async () => {
    await create(a, 'stamped', { 'message.timestamp.type': 'LogAppendTime' })
    await write(a, 'stamped', numbers(0, 3))
    expect(await copy('stamped')).toEqual(outcome('complete'))
    const back = { from: b, to: a }
    expect(await copy('stamped', {}, back)).toEqual(outcome('complete'))
    await write(b, 'stamped', ['new'])
    expect(await copy('stamped', {}, back)).toEqual(outcome('refused', 'changes the timestamps'))
  })

  test('a group gets new metadata, even if its offset stays', async () => {
    await create(a, 'noted')
    await write(a, 'noted', numbers(0, 3))
    for (const metadata of ['first', 'second']) {
      const commit = { topic: 'noted', partition: 0, offset: 1n, metadata }
      await alterGroupOffsets(a.cluster, 'noting', [commit])
      expect(await copy('noted')).toEqual(outcome('complete'))
      const found = await groupOffsets(b.cluster, new Map([['noting', null]]))
      expect(orThrow(orThrow(found.get('noting')!)[0]!.result)).toMatchObject({
        offset: 1n,
        metadata,
      })
    }
  })
})
