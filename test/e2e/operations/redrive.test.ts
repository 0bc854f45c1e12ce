import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { alterGroupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { type OutgoingRecord, writeRecords } from '../../../src/client/write-records.ts'
import type { Header } from '../../../src/protocol/batch/headers.ts'
import { createTopic, readCommitted, springHeaders, toHeaders } from '../../support/dead-letters.ts'
import { startJackdaw } from '../../support/jackdaw-cluster.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let cluster: Cluster

beforeAll(async () => {
  session = newSession()
  expect(await session.sh('jackdaw start --no-registry')).toMatchObject({ code: 0 })
  const address = (await session.status()).brokers[0]!.address!
  cluster = new Cluster({ bootstrap: parseBootstrap(address) })
})

afterAll(() => {
  cluster?.close()
  return session?.end()
})

const record = (key: string | null, value: string | null, headers: Header[] = []) => ({
  partition: 0,
  key: key === null ? null : Buffer.from(key, 'latin1'),
  value: value === null ? null : Buffer.from(value, 'latin1'),
  headers,
})
const write = (topic: string, records: OutgoingRecord[]) =>
  writeRecords(cluster, [{ topic, records }])
const redrive = (words: string) => session.sh(`jackdaw redrive ${words}`)

/** Creates `topic` and `topic-dlt`. */
async function prepare(topic: string, letters: OutgoingRecord[], configs = {}): Promise<void> {
  await createTopic(cluster, topic, configs)
  await createTopic(cluster, `${topic}-dlt`)
  await write(`${topic}-dlt`, letters)
}

test('a dry run groups by reason, and a filtered and an unfiltered run send each record once', async () => {
  const origin = { topic: 'orders', partition: 2 }
  const own = [...toHeaders({ trace: 'a' }), { key: 'trace', value: null }]
  const parseError = springHeaders(origin, { cause: 'a.ParseException' })
  await prepare('orders', [
    { ...record('k', '\xff\x00', [...own, ...springHeaders(origin)]), timestamp: Date.now() - 6e4 },
    record(null, '', parseError),
    record('', null, springHeaders(origin)),
    record('k', 'loops', [...toHeaders({ 'jackdaw.redrive.count': 3 }), ...springHeaders(origin)]),
  ])
  for (const group of ['billing', 'audit', 'analytics']) {
    await alterGroupOffsets(cluster, group, [{ ...origin, offset: 0n }])
  }
  const dry = await redrive('orders-dlt')
  expect(dry.stdout.replaceAll(/\S+( \d+s)? ago/g, 'TIME')).toBe(
    `orders-dlt has 4 dead letters from Spring Kafka.
COUNT  TO      REASON                           NEWEST
    3  orders  SocketTimeoutException: no luck  TIME
    1  orders  ParseException: no luck          TIME
orders is also read by analytics and audit, which will get these records again.
Nothing was sent. Add --execute to send 3 records; 1 would be skipped.
`,
  )
  expect((await session.sh('topics --list')).stdout).not.toContain('_jackdaw_redrives')
  const startedAt = Date.now()
  expect(await redrive('orders-dlt --reason timeout --rate 50 --execute')).toEqual({
    code: 0,
    stdout:
      'Sent 2 records to orders. Skipped 1 that has already come back 3 times (--max-attempts).\n',
    stderr: expect.stringContaining('The bytes and key of 2 records are unverified'),
  })
  expect(JSON.parse((await redrive('orders-dlt --execute --json')).stdout)).toMatchObject({
    ...{ total: 4, sentEarlier: 2, skipped: 1 },
    targets: [{ topic: 'orders', count: 1 }],
  })
  await redrive('orders-dlt --execute --max-attempts 4 --no-transactions')
  expect((await redrive('orders-dlt --execute')).stdout).toBe(
    'Nothing was sent. 4 were sent back earlier.\n',
  )
  const ours = (offset: number, count = 1) => [
    `jackdaw.redrive.source=orders-dlt:0:${offset}`,
    `jackdaw.redrive.count=${count}`,
  ]
  const returned = await readCommitted(cluster, 'orders')
  expect(returned).toMatchObject([
    { partition: 2, key: 'k', value: '\xff\x00', headers: ['trace=a', 'trace=null', ...ours(0)] },
    { partition: 2, key: '', value: null, headers: ours(2) },
    { partition: 2, key: null, value: '', headers: ours(1) },
    { partition: 2, key: 'k', value: 'loops', headers: ours(3, 4) },
  ])
  expect(returned[0]!.at).toBeGreaterThanOrEqual(startedAt)
})

test('an ACL that denies WRITE on the journal or the target stops a run before its first record', async () => {
  const secured = await startJackdaw({
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
  })
  const client = new Cluster({ bootstrap: parseBootstrap(secured.bootstrap) })
  onTestFinished(() => {
    client.close()
    return secured.stop()
  })
  const say = async (line: string) => {
    const result = await session.sh(`${line} --bootstrap-server ${secured.bootstrap}`)
    return { code: result.code, text: result.stdout + result.stderr }
  }
  for (const topic of ['guarded', 'guarded-dlt']) await createTopic(client, topic)
  const records = [record('k', 'v', springHeaders({ topic: 'guarded' }))]
  await writeRecords(client, [{ topic: 'guarded-dlt', records }])
  for (const topic of ['guarded', '_jackdaw_redrives']) {
    for (const rule of [
      '--allow-principal User:ANONYMOUS',
      '--deny-principal User:ANONYMOUS --operation Write',
    ])
      expect(await say(`acls --add --topic ${topic} ${rule}`)).toMatchObject({ code: 0 })
    const text = expect.stringMatching(`you need WRITE on ${topic}`)
    expect(await say('jackdaw redrive guarded-dlt')).toEqual({ code: 0, text })
    const refused = await say('jackdaw redrive guarded-dlt --execute --no-transactions')
    expect(refused).toEqual({ code: 1, text })
    expect(refused.text).not.toContain('again')
    expect(await say(`acls --remove --force --topic ${topic}`)).toMatchObject({ code: 0 })
    expect(await readCommitted(client, 'guarded')).toEqual([])
  }
})
