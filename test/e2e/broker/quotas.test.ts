// @module-tag slow-file
/** Clients above their quotas for bytes get the throttle times of Apache Kafka. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { alterClientQuotas } from '../../../src/protocol/apis/alter-client-quotas.ts'
import { describeClientQuotas } from '../../../src/protocol/apis/describe-client-quotas.ts'
import { fetch } from '../../../src/protocol/apis/fetch.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import type { Connection } from '../../../src/wire/connection.ts'
import { apache } from '../../support/apache-tools.ts'
import type { Kind } from '../../support/launch-node.ts'
import { connect, type OneBroker, startOn } from '../../support/one-broker.ts'
import { optionalRows } from '../../support/optional-rows.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { createTopic } from '../../support/send-batches.ts'

let root: string
let broker: OneBroker | undefined
const open: Connection[] = []
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'jackdaw-quotas-'))
})
afterEach(async () => {
  for (const each of open.splice(0)) each.close()
  await broker?.kill()
  rmSync(root, { recursive: true, force: true })
})

const limit = 10_000
const batchBytes = 60_000

async function connectAs(clientId: string): Promise<Connection> {
  const connection = await connect(broker!.address, clientId)
  open.push(connection)
  return connection
}

async function setQuotas(admin: Connection, clientId: string): Promise<void> {
  const entity = [{ entityType: 'client-id', entityName: clientId }]
  const names = ['producer_byte_rate', 'consumer_byte_rate']
  const ops = names.map((key) => ({ key, value: limit, remove: false }))
  await admin.call(alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false })
  const components = [{ entityType: 'client-id', matchType: 0, match: clientId }]
  // The broker applies quotas a moment after the controller has stored them.
  await retryUntil(
    () => admin.call(describeClientQuotas, { components, strict: true }),
    ({ entries }) => entries?.[0]?.values.length === ops.length,
  )
}

/** Sends a batch with one record. Returns the throttle time. */
async function send(connection: Connection): Promise<number> {
  const records = encodeBatch({}, [{ key: null, value: randomBytes(batchBytes) }])
  const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }]
  const request = { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData }
  return (await connection.call(produce, request, { version: 9 })).throttleTimeMs
}

async function read(connection: Connection, fetchOffset: bigint) {
  const partition = { partition: 0, fetchOffset, partitionMaxBytes: batchBytes + 1000 }
  const { throttleTimeMs, responses } = await connection.call(
    fetch,
    {
      ...{ maxWaitMs: 0, minBytes: 1, isolationLevel: 0, forgottenTopicsData: [], rackId: '' },
      topics: [{ topic: 't', partitions: [partition] }],
    },
    { version: 12 },
  )
  return { throttleMs: throttleTimeMs, bytes: responses[0]?.partitions[0]?.records?.length ?? 0 }
}

const kinds: readonly Kind[] = ['jackdaw', ...optionalRows('Apache Kafka', apache().ok, ['apache'])]

test.each(kinds)('%s throttles a producer and a consumer', { timeout: 180_000 }, async (kind) => {
  broker = await startOn(root, kind)
  const other = broker.connection
  await createTopic(other, 't')
  await setQuotas(other, 'app')

  const producer = await connectAs('app')
  // The quota allows 60,000 bytes in 10 s, 6,000 a second. These 120,000 bytes exceed it for 2 s.
  expect(await send(producer)).toBe(0)
  const throttled = await send(producer)
  expect(throttled).toBeGreaterThan(1500)
  expect(throttled).toBeLessThan(2500)
  for (let i = 0; i < 3; i++) expect(await send(other)).toBe(0)

  const consumer = await connectAs('app')
  const first = await read(consumer, 0n)
  expect(first.throttleMs).toBe(0)
  expect(first.bytes).toBeGreaterThan(batchBytes)
  const second = await read(consumer, 1n)
  expect(second.throttleMs).toBeGreaterThan(1500)
  expect(second.throttleMs).toBeLessThan(2500)
  expect(second.bytes).toBe(0)
})
