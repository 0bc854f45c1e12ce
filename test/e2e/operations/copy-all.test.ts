// @module-tag slow-file
/** `jackdaw copy` moves topics, groups and settings between two clusters, in several runs. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { changeFaults, type FaultOptions, faultOf } from '../../../src/client/admin/faults.ts'
import { alterGroupOffsets, groupOffsets } from '../../../src/client/admin/group-offsets.ts'
import {
  deleteRecords,
  type IsolationLevel,
  listOffsets,
} from '../../../src/client/admin/offsets.ts'
import {
  alterShareGroupOffsets,
  shareGroupOffsets,
} from '../../../src/client/admin/share-groups.ts'
import { createTopics, deleteTopics, listTopics } from '../../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import { Producer } from '../../../src/client/producer.ts'
import { orThrow } from '../../../src/client/result.ts'
import { type ApacheCluster, startApacheKafka } from '../../support/apache-cluster.ts'
import { apache } from '../../support/apache-tools.ts'
import { type Jackdaw, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { end } from '../../support/processes.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
}

/** The local cluster has two brokers, and staging has one. */
let local: Jackdaw
let staging: Jackdaw
let here: Cluster
let there: Cluster
let session: Session
const clientOf = (bootstrap: string) => new Cluster({ bootstrap: parseBootstrap(bootstrap) })
const shell = (line: string) => `export JACKDAW_HOME=${local.home}; ${line}`
const sh = (line: string) => session.sh(shell(line), 240_000)

beforeAll(async () => {
  session = newSession()
  local = await startJackdaw({
    brokers: 2,
    config: { ...authorizer, 'log.cleaner.backoff.ms': 100 },
  })
  staging = await startJackdaw({ config: authorizer })
  here = clientOf(local.bootstrap)
  there = clientOf(staging.bootstrap)
  await sh(`jackdaw clusters add staging ${staging.bootstrap}`)
})
afterAll(async () => {
  here?.close()
  there?.close()
  await Promise.all([local?.stop(), staging?.stop(), session?.end()])
})

const numbers = (from: number, to: number, prefix = '') =>
  Array.from({ length: to - from }, (_, index) => `${prefix}${from + index}`)

async function create(cluster: Cluster, name: string, more: object = {}): Promise<void> {
  orThrow((await createTopics(cluster, [{ name, partitions: 1, ...more }])).get(name)!)
}

/** Each value is its own key. The partitions take turns. */
async function write(cluster: Cluster, name: string, values: string[], partitions = 1) {
  const producer = new Producer(cluster, { batchSize: 65_536 })
  const topic = await producer.topic(name)
  for (const [index, value] of values.entries()) {
    const bytes = Buffer.from(value)
    if (!topic.append(Date.now(), bytes, bytes, [], index % partitions)) await producer.room()
  }
  await producer.close()
}

async function endOf(
  cluster: Cluster,
  topic: string,
  isolationLevel: IsolationLevel,
  partition = 0,
) {
  const at = { topic, partition, spec: 'latest' } as const
  return orThrow((await listOffsets(cluster, [at], { isolationLevel })).get(at)!).offset
}

/** Reads committed records up to the end, or `count` of them. A group goes on, and commits. */
async function read(
  cluster: Cluster,
  topic: string,
  { group = null as string | null, count = Number.POSITIVE_INFINITY, partition = 0 } = {},
): Promise<string[]> {
  const at = { topic, partition }
  const last = await endOf(cluster, topic, 'read_committed', partition)
  const consumer = new Consumer(cluster, {
    ...{ groupId: group, enableAutoCommit: false, fetchMaxWaitMs: 10 },
    ...{ isolationLevel: 'read_committed', autoOffsetReset: 'earliest' },
  })
  consumer.assign([at])
  const values: string[] = []
  while (values.length < count && (consumer.position(at) ?? -1n) < last) {
    const run = await consumer.poll(50)
    while (values.length < count && run?.next()) {
      const { bytes, valueStart, valueEnd } = run.cursor
      values.push(Buffer.from(bytes.subarray(valueStart, valueEnd)).toString())
    }
  }
  if (group !== null) await consumer.commit()
  await consumer.close()
  return values
}

async function setOffset(cluster: Cluster, group: string, topic: string, offset: bigint) {
  const offsets = [{ topic, partition: 0, offset, metadata: 'of the application' }]
  for (const each of orThrow(await alterGroupOffsets(cluster, group, offsets)).values())
    orThrow(each)
}

async function committed(cluster: Cluster, group: string) {
  const [first] = orThrow((await groupOffsets(cluster, new Map([[group, null]]))).get(group)!)
  return first === undefined ? null : orThrow(first.result)
}

async function withFault<T>({ status }: Jackdaw, fault: FaultOptions, work: () => Promise<T>) {
  const sockets = (await status()).brokers.map(({ socket }) => socket)
  const added = [faultOf('copy', { times: 1_000_000, ...fault })]
  for (const socket of sockets) await changeFaults(socket, { added })
  try {
    return await work()
  } finally {
    for (const socket of sockets) await changeFaults(socket, { removed: ['copy'] })
  }
}

/** Expects a copy without a complaint, and returns its output. */
async function copy(words: string): Promise<string> {
  const { code, stdout, stderr } = await sh(`jackdaw copy ${words} --yes`)
  expect({ code, stderr }, stdout).toEqual({ code: 0, stderr: '' })
  return stdout
}

const compacted = {
  'cleanup.policy': 'compact,delete',
  'min.cleanable.dirty.ratio': '0.01',
  'segment.ms': '600000',
}
/** A record that is so much later begins a segment, and compaction cleans the one before. */
const segmentLaterMs = 1_800_000

/**
 * Leaves the values 0 to 999, among deleted, compacted and aborted records. Returns the producer,
 * whose open transaction has 1000 to 1099.
 */
async function writeHistory(name: string): Promise<Producer> {
  await create(here, name, { configs: compacted, replicationFactor: 2 })
  const producer = new Producer(here, { transactionalId: name, transactionTimeoutMs: 600_000 })
  const topic = await producer.topic(name)
  const now = Date.now()
  const append = (key: string, value: string, time = now) =>
    topic.append(time, Buffer.from(key), Buffer.from(value))
  for (const key of numbers(0, 77, 'deleted')) append(key, 'deleted')
  await producer.endTransaction({ committed: true })
  for (let first = 0; first < 1000; first += 125) {
    for (const key of numbers(first, first + 125)) {
      if (Number(key) % 3 === 0 && first < 875) append(key, 'compacted')
      append(key, key, first < 875 ? now : now + segmentLaterMs)
    }
    await producer.endTransaction({ committed: true })
    for (const key of numbers(0, 7)) append(key, 'aborted')
    await producer.endTransaction({ committed: false })
  }
  const cut = { topic: name, partition: 0, beforeOffset: 77n }
  orThrow((await deleteRecords(here, [cut])).get(cut)!)
  await retryUntil(
    async () => (await read(here, name)).length,
    (count) => count === 1000,
  )
  for (const key of numbers(1000, 1100)) append(key, key)
  await producer.flush()
  return producer
}

describe('a whole cluster', () => {
  const all = '--all --to-cluster staging'
  let open: Producer
  beforeAll(async () => {
    open = await writeHistory('orders')
    expect(await read(here, 'orders', { group: 'billing', count: 600 })).toEqual(numbers(0, 600))
    await read(here, 'orders', { group: 'slow', count: 100 })
    await create(here, 'wide', {
      partitions: 20,
      replicationFactor: 2,
      configs: { 'min.insync.replicas': '2' },
    })
    await write(here, 'wide', numbers(0, 60), 20)
    writeFileSync(
      join(session.folder, 'topics.yaml'),
      `topics: {typed: {schema: {avro: '"long"'}, records: [{value: 7}]}}`,
    )
    const prepared = await sh(
      [
        'jackdaw apply topics.yaml',
        'topics --create --topic __odd',
        'configs --alter --broker-defaults --add-config max.connections=900',
        'acls --add --allow-principal User:ann --operation Read --topic secret- --resource-pattern-type prefixed',
        'configs --alter --user ann --add-config producer_byte_rate=1000',
        "configs --alter --user ann --add-config 'SCRAM-SHA-256=[password=secret]'",
        'configs --alter --group billing --add-config consumer.session.timeout.ms=50000',
      ].join(' && '),
    )
    expect(prepared.code, prepared.stderr).toBe(0)
  })
  afterAll(() => open?.close())

  test('a script without --yes gets the plan, and nothing changes', async () => {
    const { code, stdout, stderr } = await sh(`jackdaw copy ${all}`)
    expect(
      stdout
        .replace(/up to [\d,]+ records? in (.*?), about .*/g, 'records in $1')
        .replace(/from offset \d+/, 'from offset N'),
    ).toBe(
      `From the local cluster to staging, this will:
  register in the topic _schemas the missing versions of typed-value
  create the topic orders: 1 partition, 1 replica, cleanup.policy=compact,delete, min.cleanable.dirty.ratio=0.01, segment.ms=600000
  copy into orders records in 1 partition
  create the topic typed: 1 partition, 1 replica
  copy into typed records in 1 partition
  create the topic wide: 20 partitions, 1 replica
  copy into wide records in 20 partitions
  create the topic _jackdaw_copies, which tracks copy progress
  translate the offsets of group billing for orders
  translate the offsets of group slow for orders
  configure group billing: consumer.session.timeout.ms=50000
  set the quota of user ann: producer_byte_rate=1000
  add the ACL: allow User:ann READ on topic secret- (prefix)
It will skip:
  min.insync.replicas of wide, which is 2, and the copy has 1 replica
  orders-0 from offset N, where a transaction is still open
  the topic __odd, which looks internal; specify it by name to copy it
  the cluster-wide broker configs: max.connections=900
  the password of ann, which cannot be read. To set one: jackdaw configs --alter --user=ann --add-config 'SCRAM-SHA-256=[password=…]' --cluster staging
`,
    )
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('Add --yes') })
    expect(await listTopics(there)).toEqual([])
  })

  test.skipIf(!hasTerminals)('a person who says no changes nothing', async () => {
    const typed = [{ prompt: 'Change staging? [y/N] ', keys: 'n\n' }]
    const { text } = await atTerminal(session, shell(`jackdaw copy ${all}`), typed)
    expect(text).toContain('Nothing was copied.')
    expect(await listTopics(there)).toEqual([])
  })

  test('a group that had read 600 of 1,000 records reads the other 400', async () => {
    const first = await sh(`jackdaw copy ${all} --yes`)
    expect(first).toEqual({
      code: 1,
      stdout: expect.stringContaining('orders: copied 1,000 records'),
      stderr: expect.stringMatching(
        /^jackdaw copy: the copy in staging is incomplete:\norders-0: an open transaction \(transactional ID orders\) held back up to 100 records .*\n$/,
      ),
    })
    expect(await read(there, 'orders', { group: 'billing' })).toEqual(numbers(600, 1000))
    expect(await read(there, 'orders')).toEqual(numbers(0, 1000))
    expect(await read(there, 'wide', { partition: 19 })).toEqual(['19', '39', '59'])
    const { stdout } = await sh(
      `export JACKDAW_HOME=${staging.home}; acls --list; configs --describe --user ann; configs --describe --group billing`,
    )
    expect(stdout).toMatch(/secret-.*User:ann.*producer_byte_rate=1000.*session.timeout.ms=50000/s)
    const schemas = await sh(`JACKDAW_HOME=${staging.home} jackdaw schemas show typed-value`)
    expect(schemas.stdout).toContain('"long"')
  })

  test('a second run brings what is new, and moves groups on but never back', async () => {
    await open.endTransaction({ committed: true })
    await retryUntil(
      async () => (await read(here, 'orders')).length,
      (count) => count === 1100,
    )
    await read(here, 'orders', { group: 'slow', count: 250 })
    await read(here, 'orders', { group: 'quick', count: 1050 })
    await read(here, 'orders', { group: 'done' })
    // The source no longer has the place of the slow group.
    const cut = { topic: 'orders', partition: 0, beforeOffset: 900n }
    orThrow((await deleteRecords(here, [cut])).get(cut)!)
    const { code, stdout, stderr } = await sh(`jackdaw copy ${all} --yes`)
    expect({ code, stderr }).toEqual({
      code: 0,
      stderr:
        'jackdaw copy: group billing is further ahead in staging, so its offsets there are kept (orders-0)\n',
    })
    expect(stdout).toContain('orders: copied 100 records')
    expect(stdout).not.toMatch(/ACL|quota|configure|wide: copied|registered/)
    expect((await committed(there, 'done'))?.offset).toBe(
      await endOf(there, 'orders', 'read_uncommitted'),
    )
    expect(await read(there, 'orders', { group: 'slow' })).toEqual(numbers(350, 1100))
    expect(await read(there, 'orders', { group: 'quick' })).toEqual(numbers(1050, 1100))
    expect(await read(there, 'orders', { group: 'billing', count: 30 })).toEqual(
      numbers(1000, 1030),
    )
  })

  test('a copy back brings only the records that were written there, and the groups', async () => {
    await write(there, 'orders', numbers(1100, 1200))
    await read(there, 'orders', { group: 'slow', count: 40 })
    const before = await read(here, 'orders')
    await copy('--all --from-cluster staging')
    expect(await read(here, 'orders')).toEqual([...before, ...numbers(1100, 1200)])
    expect(await read(here, 'wide', { partition: 19 })).toEqual(['19', '39', '59'])
    expect(await read(here, 'orders', { group: 'billing' })).toEqual(numbers(1030, 1200))
    expect(await read(here, 'orders', { group: 'slow' })).toEqual(numbers(1140, 1200))
    await copy('orders --to-cluster staging')
    expect(await read(there, 'orders')).toEqual(numbers(0, 1200))
    expect(await read(there, 'orders', { group: 'billing' })).toEqual([])
  })
})

test('export --all has the settings that apply gives to a cluster', async () => {
  const text = `topics: {}
brokers:
  max.connections: 800
groups:
  filed:
    consumer.session.timeout.ms: 55000
quotas:
  - user: null
    client-id: filed
    request_percentage: 12.5
acls:
  - deny: User:bob
    operation: DESCRIBE_CONFIGS
    topic: filed-
    prefix: true
    host: 10.0.0.7
users:
  bob:
    - SCRAM-SHA-512
`
  const apply = (name: string, content: string) => {
    writeFileSync(join(session.folder, name), content)
    return sh(`jackdaw apply ${name} --cluster staging`)
  }
  expect(await apply('wrong.yaml', text.replace('request_', 'wrong_'))).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^jackdaw apply: wrong.yaml:8: .*wrong_percentage/),
  })
  expect(await apply('settings.yaml', text)).toEqual({
    code: 0,
    stdout: `configure all brokers: max.connections=800
configure group filed: consumer.session.timeout.ms=55000
set the quota of each user with client-id filed: request_percentage=12.5
add the ACL: deny User:bob DESCRIBE_CONFIGS on topic filed- (prefix) from 10.0.0.7
applied settings.yaml
`,
    stderr: `jackdaw: bob needs a password: jackdaw configs --alter --user=bob --add-config 'SCRAM-SHA-512=[password=…]' --cluster staging\n`,
  })
  await sh(`configs --cluster staging --alter --user=bob --add-config 'SCRAM-SHA-512=[password=b]'`)
  const { stdout: exported } = await sh('jackdaw export --all --cluster staging')
  const { brokers, groups, quotas, acls, users } = parse(text)
  expect(parse(exported)).toMatchObject({
    ...{ brokers, groups, users },
    ...{ quotas: expect.arrayContaining(quotas), acls: expect.arrayContaining(acls) },
  })
  expect(exported).not.toContain('_jackdaw_copies')
  const again = await apply('exported.yaml', stringify({ ...parse(exported), topics: {} }))
  expect(again).toEqual({ code: 0, stdout: 'nothing to change for exported.yaml\n', stderr: '' })
})

test('in a topic with other records, no group is moved over one that it has not read', async () => {
  await Promise.all([create(here, 'mixed'), create(there, 'mixed')])
  await write(here, 'mixed', numbers(0, 10))
  await write(there, 'mixed', numbers(0, 5, 'own'))
  for (const group of ['new', 'behind', 'through']) await setOffset(here, group, 'mixed', 6n)
  await setOffset(there, 'behind', 'mixed', 3n)
  await setOffset(there, 'through', 'mixed', 5n)
  const { code, stdout, stderr } = await sh('jackdaw copy mixed --to-cluster staging --yes')
  expect(code).toBe(0)
  expect(stdout).toContain('they are appended after its existing records')
  expect(stderr).toMatch(
    /^jackdaw copy: group behind has not yet read records that exist only in staging.*\n$/,
  )
  expect(await committed(there, 'new')).toMatchObject({ metadata: 'of the application' })
  expect(await read(there, 'mixed', { group: 'new' })).toEqual(numbers(6, 10))
  expect(await read(there, 'mixed', { group: 'through' })).toEqual(numbers(6, 10))
  expect(await read(there, 'mixed', { group: 'behind' })).toEqual([
    'own3',
    'own4',
    ...numbers(0, 10),
  ])
})

test('a group with members in the target keeps its offsets until they have stopped', async () => {
  await Promise.all([create(here, 'busy'), create(there, 'idle')])
  await write(here, 'busy', numbers(0, 10))
  await setOffset(here, 'working', 'busy', 6n)
  const member = new Consumer(there, {
    groupId: 'working',
    enableAutoCommit: false,
    fetchMaxWaitMs: 10,
  })
  member.subscribe({ topics: ['idle'] })
  while (member.assignment().length === 0) await member.poll(50)
  const { code, stdout, stderr } = await sh('jackdaw copy busy --to-cluster staging --yes')
  await member.close()
  expect(stdout).toContain(
    'It will skip:\n  the offsets of group working, which has active members in staging',
  )
  expect({ code, stderr }).toEqual({
    code: 1,
    stderr: expect.stringContaining('it has active members there'),
  })
  expect(await committed(there, 'working')).toBeNull()
  await copy('busy --to-cluster staging')
  expect(await read(there, 'busy', { group: 'working' })).toEqual(numbers(6, 10))
})

test('a group that is new in the target skips no record that was written there between copies', async () => {
  await create(here, 'forked')
  await write(here, 'forked', numbers(0, 10))
  await copy('forked --to-cluster staging')
  await write(here, 'forked', numbers(10, 13))
  await write(there, 'forked', numbers(0, 2, 'own'))
  await read(there, 'forked', { group: 'abroad' })
  const { code, stderr } = await sh('jackdaw copy forked --from-cluster staging --groups')
  expect({ code, stderr }).toEqual({
    code: 0,
    stderr: expect.stringContaining('group abroad has not yet read records'),
  })
  expect(await read(here, 'forked', { group: 'abroad' })).toEqual([
    '10',
    '11',
    '12',
    'own0',
    'own1',
  ])
})

test('only the groups of the plan are moved', async () => {
  await Promise.all([create(here, 'planned'), create(there, 'planned')])
  await write(here, 'planned', numbers(0, 10))
  for (const group of ['named', 'leaving']) await setOffset(here, group, 'planned', 6n)
  const member = new Consumer(there, {
    groupId: 'leaving',
    enableAutoCommit: false,
    fetchMaxWaitMs: 10,
  })
  member.subscribe({ topics: ['planned'] })
  while (member.assignment().length === 0) await member.poll(50)
  const held = { api: 'Produce', topic: 'planned', error: 'NOT_ENOUGH_REPLICAS' }
  const { finished } = await withFault(staging, held, async () => {
    const running = session.start(shell('exec jackdaw copy planned --to-cluster staging --yes'))
    await running.outputs(
      (text) => text.includes('group leaving, which has active members'),
      60_000,
    )
    await member.close()
    await setOffset(here, 'late', 'planned', 6n)
    return running
  })
  const { code, stderr } = await finished
  const kept = (id: string) =>
    `jackdaw copy: group ${id} keeps its offsets for planned in staging: they were not in the plan. Copy again.\n`
  expect({ code, stderr: String(stderr) }).toEqual({
    code: 1,
    stderr: kept('late') + kept('leaving'),
  })
  expect(await committed(there, 'named')).toMatchObject({ offset: 6n })
  expect(await committed(there, 'late')).toBeNull()
  expect(await committed(there, 'leaving')).toBeNull()
})

test('the plan for one topic says that its records may bring schemas', async () => {
  await create(here, 'events')
  await write(here, 'events', ['a'])
  expect(await copy('events --to-cluster staging --dry-run')).toContain(
    '  register in the topic _schemas any missing schemas that the records use\n',
  )
})

test('a sample into a topic that exists needs only READ, and tells of added partitions', async () => {
  await Promise.all([create(here, 'guarded'), create(there, 'guarded', { partitions: 3 })])
  await write(there, 'guarded', numbers(0, 3), 3)
  const rule = `--bootstrap-server ${staging.bootstrap} --allow-principal User:ANONYMOUS --operation Read --topic guarded`
  await sh(`acls --add ${rule}`)
  expect((await sh('jackdaw copy guarded --from-cluster staging --as unguarded')).code).toBe(1)
  expect(await sh('jackdaw copy guarded --from-cluster staging')).toEqual({
    code: 0,
    stdout: expect.stringContaining('Added 2 partitions to the local topic guarded.\n'),
    stderr: expect.stringMatching(
      /not authorized to describe the configs.*\n.*everyone could read guarded/,
    ),
  })
  expect(await read(here, 'guarded', { partition: 2 })).toEqual(['2'])
})

test('a share group begins at the same record', async () => {
  await create(here, 'jobs')
  await write(here, 'jobs', numbers(0, 10))
  const start = { topic: 'jobs', partition: 0, offset: 7n }
  orThrow(orThrow(await alterShareGroupOffsets(here, 'workers', [start])).get(start)!)
  expect(await copy('jobs --to-cluster staging --last 5')).toContain('group workers: set 1 offset')
  const offsets = orThrow((await shareGroupOffsets(there, ['workers'])).get('workers')!)
  expect(offsets).toMatchObject([{ topic: 'jobs', startOffset: 2n }])
})

test('a topic that was deleted and recreated is copied from its beginning', async () => {
  const remake = async (cluster: Cluster) => {
    orThrow((await deleteTopics(cluster, ['phoenix'])).get('phoenix')!)
    await create(cluster, 'phoenix')
  }
  await create(there, 'phoenix')
  await write(there, 'phoenix', numbers(0, 5, 'old'))
  await copy('phoenix --from-cluster staging')
  await remake(there)
  const client = clientOf(staging.bootstrap)
  await write(client, 'phoenix', numbers(0, 8, 'new'))
  client.close()
  const { stderr } = await sh('jackdaw copy phoenix --from-cluster staging')
  expect(stderr).toContain('phoenix was deleted and recreated in staging')
  expect(await read(here, 'phoenix')).toEqual([...numbers(0, 5, 'old'), ...numbers(0, 8, 'new')])
  await remake(here)
  await copy('phoenix --from-cluster staging')
  expect(await read(here, 'phoenix')).toEqual(numbers(0, 8, 'new'))
})

test('older records follow after an earlier slice, unless compaction would keep the wrong ones', async () => {
  await create(here, 'slices')
  await create(there, 'table', { configs: { 'cleanup.policy': 'compact' } })
  await write(here, 'slices', numbers(0, 6))
  await copy('slices --to-cluster staging --last 2')
  const rest = await sh('jackdaw copy slices --to-cluster staging --yes')
  expect(rest.stderr).toContain('up to 4 records of slices will be appended after newer records')
  expect(await read(there, 'slices')).toEqual(['4', '5', '0', '1', '2', '3'])
  const intoTable = 'jackdaw copy slices --to-cluster staging --as table --yes --no-config-check'
  expect((await sh(`${intoTable} --last 2`)).code).toBe(0)
  const refused = await sh(intoTable)
  expect(refused).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('--again to copy both'),
  })
  expect((await sh(`${intoTable} --again`)).code).toBe(0)
  expect(await read(there, 'table')).toEqual(['4', '5', ...numbers(0, 6)])
})

test('a target that refuses transactions gets nothing, unless the copy goes without them', async () => {
  await create(here, 'plain')
  await write(here, 'plain', numbers(0, 5))
  const rule = `--bootstrap-server ${staging.bootstrap} --deny-principal User:ANONYMOUS --operation Write --transactional-id '*'`
  await sh(`acls --add ${rule}`)
  const { code, stderr } = await sh('jackdaw copy plain --to-cluster staging --yes')
  expect({ code, stderr }).toEqual({
    code: 1,
    stderr: expect.stringMatching(/WRITE permission on.*\n.*--no-transactions/),
  })
  expect((await listTopics(there)).map(({ name }) => name)).not.toContain('plain')
  await copy('plain --to-cluster staging --no-transactions')
  await sh(`acls --remove --force ${rule}`)
  await write(here, 'plain', numbers(5, 8))
  await copy('plain --to-cluster staging')
  expect(await read(there, 'plain')).toEqual(numbers(0, 8))
})

test('a record that the target refuses leaves nothing behind that would come twice', async () => {
  await create(here, 'heavy')
  await create(there, 'heavy', { configs: { 'max.message.bytes': '1000' } })
  const values = [...numbers(0, 5), 'x'.repeat(2000), 'last']
  await write(here, 'heavy', values)
  const { code, stderr } = await sh(
    'jackdaw copy heavy --to-cluster staging --yes --no-config-check',
  )
  expect({ code, stderr }).toEqual({
    code: 1,
    stderr: expect.stringMatching(
      /rejected records.*max.message.bytes.*didn't reach up to 7 records/s,
    ),
  })
  await sh('configs --cluster staging --alter --topic heavy --delete-config max.message.bytes')
  expect(await sh('jackdaw copy heavy --to-cluster staging --yes')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('heavy contains aborted records from an earlier copy'),
  })
  expect(await read(there, 'heavy')).toEqual(values)
})

test('no record comes twice after kill -9, or with two copies at once', async () => {
  const values = numbers(0, 30_000).map((each) => each.padEnd(500))
  await Promise.all([create(here, 'long'), create(there, 'long')])
  await write(here, 'long', values)
  await setOffset(here, 'halfway', 'long', 20_000n)
  const begin = () => session.start(shell('exec jackdaw copy long --to-cluster staging --yes'))
  /** Waits for a commit beyond the offset, and for records in the next transaction. */
  const midway = async (offset: bigint) => {
    const ends = async () => ({
      all: await endOf(there, 'long', 'read_uncommitted'),
      stable: await endOf(there, 'long', 'read_committed'),
    })
    const seen = await retryUntil(ends, ({ all, stable }) => stable > offset && all > stable, {
      timeoutMs: 120_000,
    })
    return seen.all
  }
  // Each fetch brings a thirtieth of the records.
  const slow = { api: 'Fetch', topic: 'long', delayMs: 700 }
  const second = await withFault(local, slow, async () => {
    const first = begin()
    await midway(0n).finally(() => end(first, 'SIGKILL'))
    const killedAt = await endOf(there, 'long', 'read_uncommitted')
    const running = begin()
    await midway(killedAt + 1n)
    // It stands still in a transaction, so that it cannot end before the third one has begun.
    running.child.kill('SIGSTOP')
    return running
  })
  const third = await begin().finished.finally(() => second.child.kill('SIGCONT'))
  expect(third.code, String(third.stderr)).toBe(0)
  expect((await second.finished).code).toBe(1)
  expect(String(second.stderr())).toContain('another copy took over long')
  const copied = await read(there, 'long')
  expect(copied.map(Number)).toEqual(values.map(Number))
  expect(await read(there, 'long', { group: 'halfway', count: 1 })).toEqual([values[20_000]])
})

test('a topic with very many gaps takes several transactions, also before transaction.version 2', async () => {
  const downgrade = await sh('features --cluster staging downgrade --feature transaction.version=0')
  expect(downgrade.code, downgrade.stderr).toBe(0)
  await create(here, 'sparse', { configs: compacted })
  const values = numbers(0, 30_000)
  await write(
    here,
    'sparse',
    values.flatMap((value) => ['replaced', value]),
  )
  const producer = new Producer(here)
  const topic = await producer.topic('sparse')
  topic.append(Date.now() + segmentLaterMs, Buffer.from('last'), Buffer.from('last'))
  await producer.close()
  await retryUntil(
    async () => (await read(here, 'sparse', { count: 1 }))[0],
    (first) => first === '0',
  )
  await setOffset(here, 'gapped', 'sparse', 2n * 29_000n)
  await copy('sparse --to-cluster staging')
  const records = await read(here, 'sparse')
  expect(await read(there, 'sparse')).toEqual(records)
  const markers = Number(await endOf(there, 'sparse', 'read_committed')) - records.length
  expect(markers).toBeGreaterThan(1)
  expect(await read(there, 'sparse', { group: 'gapped' })).toEqual(records.slice(29_000))
})

test.each([
  ['--to-cluster staging', /no topic specified/],
  ['orders --all --to-cluster staging', /a topic name cannot be used with --all/],
  ['--all --as other --to-cluster staging', /--as cannot be used with --all/],
  ['--all --from-cluster staging --to-cluster staging', /are the same cluster/],
])('copy %s fails with an explanation', async (words, text) => {
  expect(await sh(`jackdaw copy ${words}`)).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(text),
  })
})

const java = apache()

describe.skipIf(!java.ok)(`to Apache Kafka${java.ok ? '' : ` (skipped: ${java.reason})`}`, () => {
  let kafka: ApacheCluster | undefined
  const clients: Cluster[] = []
  afterAll(async () => {
    for (const client of clients) client.close()
    await kafka?.stop()
  })

  test('groups go on with the next record, there and back', async () => {
    const few = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 }
    kafka = await startApacheKafka({ config: { ...authorizer, ...few } })
    const target = clientOf(kafka.bootstrap)
    clients.push(target)
    const open = await writeHistory('payments')
    await read(here, 'payments', { group: 'accounting', count: 600 })
    const to = `--to-bootstrap-server ${kafka.bootstrap}`
    expect(await sh(`jackdaw copy payments ${to} --yes`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('an open transaction (transactional ID payments)'),
    })
    expect(await read(target, 'payments', { group: 'accounting' })).toEqual(numbers(600, 1000))
    await open.endTransaction({ committed: false })
    await open.close()
    await write(target, 'payments', numbers(1000, 1010))
    await read(target, 'payments', { group: 'accounting', count: 4 })
    await copy(`payments --from-bootstrap-server ${kafka.bootstrap} --groups`)
    expect(await read(here, 'payments')).toEqual(numbers(0, 1010))
    expect(await read(here, 'payments', { group: 'accounting' })).toEqual(numbers(1004, 1010))
  })
})
