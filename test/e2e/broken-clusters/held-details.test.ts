/** A proxy on each socket of a local cluster holds the requests that a command can do without. */

import { once } from 'node:events'
import { renameSync } from 'node:fs'
import net from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Cluster } from '../../../src/client/cluster.ts'
import { Producer } from '../../../src/client/producer.ts'
import { describeDeliveries } from '../../../src/protocol/apis/describe-deliveries.ts'
import { describeExpiry } from '../../../src/protocol/apis/describe-expiry.ts'
import { describeHistory } from '../../../src/protocol/apis/describe-history.ts'
import { describeReverts } from '../../../src/protocol/apis/describe-reverts.ts'
import { describeTimeline } from '../../../src/protocol/apis/describe-timeline.ts'
import { apiByKey } from '../../../src/protocol/apis/index.ts'
import { FrameReader, framePrefix } from '../../../src/wire/frames.ts'
import { newSession, type Session } from '../session.ts'

const details = [
  ...['Fetch', 'ListOffsets', 'DescribeConfigs', 'DescribeLogDirs', 'ListTransactions'],
  ...['DescribeAcls', 'DescribeClientQuotas', 'DescribeHistory', 'DescribeDeliveries'],
  ...['DescribeReverts', 'DescribeExpiry'],
]
const knownApis = [
  ...apiByKey.values(),
  describeDeliveries,
  describeExpiry,
  describeHistory,
  describeReverts,
  describeTimeline,
]
const maxTimestamp = Buffer.from('fffffffffffffffd', 'hex')

let session: Session
const servers: net.Server[] = []
let held: readonly string[] = []
const reached = new Set<string>()

/** Like a broker, it doesn't read on behind a request that it holds. */
async function startProxy(path: string): Promise<void> {
  renameSync(path, `${path}~`)
  const server = net.createServer((client) => {
    const broker = net.connect(`${path}~`).on('error', () => client.destroy())
    broker.pipe(client.on('error', () => {}).on('close', () => broker.destroy()))
    const frames = new FrameReader(2 ** 30)
    let isHolding = false
    const take = (bytes: Uint8Array) => {
      if (isHolding) return
      const frame = Buffer.from(bytes)
      const name = knownApis.find(({ key }) => key === frame.readInt16BE(0))?.name ?? ''
      // The brokers replicate over these sockets too.
      const clientId = frame.toString('utf8', 10, 10 + frame.readInt16BE(8))
      const isOfTool = !/^(broker|node)-/.test(clientId)
      isHolding =
        isOfTool && held.includes(name) && (name !== 'ListOffsets' || frame.includes(maxTimestamp))
      if (isHolding) reached.add(name)
      else broker.write(Buffer.concat([framePrefix(frame.length), frame]))
    }
    client.on('data', (chunk) => frames.push(chunk, take))
  })
  servers.push(server)
  await once(server.listen(path), 'listening')
}

async function run(line: string): Promise<void> {
  const { code, stderr } = await session.sh(line, 180_000)
  expect(code, stderr).toBe(0)
}

beforeAll(async () => {
  session = newSession()
  await run(`set -e; jackdaw start --brokers 3 --no-registry --override offsets.topic.num.partitions=3
    jackdaw topics create orders paid open moved -r 3 --config retention.bytes=1000000000
    seq 9 | jackdaw produce orders
    jackdaw configs --alter --group workers --add-config share.auto.offset.reset=earliest
    console-share-consumer --topic orders --group workers --max-messages 1
    jackdaw configs --alter --client slow --add-config producer_byte_rate=1000`)
  const { brokers } = await session.status()
  const cluster = new Cluster({ bootstrap: brokers.map(({ socket }) => ({ path: socket })) })
  for (const topic of ['paid', 'open']) {
    const options = { transactionalId: topic, addsPartitions: true, transactionTimeoutMs: 900_000 }
    const producer = new Producer(cluster, options)
    await producer.initTransactions()
    const target = await producer.topic(topic)
    await producer.addToTransaction({ topic, partition: 0 })
    target.append(Date.now(), null, Buffer.from('a'), [], 0)
    await producer.flush()
    if (topic === 'paid') await producer.endTransaction({ committed: true })
    await producer.close()
  }
  cluster.close()
  const produce = `jackdaw produce moved -b ${brokers[0]!.address} --command-property client.id=slow`
  await run(`set -e; ${produce} ${'x'.repeat(12_000)}
    jackdaw fail Produce TOPIC_AUTHORIZATION_FAILED; ${produce} x || jackdaw fail --end
    consumer-groups --reset-offsets --group billing --topic orders --to-offset 3 --execute
    consumer-groups --reset-offsets --group done --topic paid --to-offset 1 --execute`)
  for (const { socket } of brokers) await startProxy(socket)
})

afterAll(async () => {
  held = []
  await session.end()
  for (const server of servers) server.close()
})

type Row = readonly [line: string, code: number, answer: RegExp]

/** Runs the commands at once, and returns their outputs. */
async function hold(apis: readonly string[], rows: readonly Row[]): Promise<string[]> {
  held = apis
  reached.clear()
  const outputs = rows.map(async ([line, code, answer]) => {
    const { stdout, ...result } = await session.sh(`exec jackdaw ${line} 2>&1`)
    expect.soft(stdout, line).toMatch(answer)
    expect.soft(result.code, `${line}\n${stdout}`).toBe(code)
    expect.soft(stdout, line).not.toMatch(/n't respond|unreachable/)
    return stdout
  })
  const printed = await Promise.all(outputs)
  expect([...reached].sort()).toEqual([...apis].sort())
  return printed
}

let replicas = 3

async function checkCommands(apis: readonly string[]): Promise<string[]> {
  replicas = 5 - replicas
  const [why, doctor, ...others] = await hold(apis, [
    ['why', 1, /6 records in orders are waiting/],
    ['doctor', 0, /has no active members|An open transaction/],
    ['lag billing', 0, /orders +0 +3 +9 +6/],
    ['lag billing --output prometheus', 0, /group="billing".*} 6$/m],
    ['why orders 0:5', 1, /billing/],
    [`topics alter moved -r ${replicas}`, 0, new RegExp(`replication factor of ${replicas}`)],
  ])
  for (const api of apis) {
    for (const output of [why, doctor])
      expect.soft(output).toMatch(new RegExp(`ouldn't check .*didn't answer ${api}`))
  }
  expect.soft(doctor).not.toMatch(/couldn't check the retention/)
  // Its lag is only a transaction marker.
  expect(why).not.toContain('Group done')
  expect(why).not.toContain('No quota')
  return others
}

test('each command gives the rest of its answer while every detail is held', async () => {
  const [lag] = await checkCommands(details)
  expect(lag).toContain('at most this many')
  expect(lag).toContain("couldn't check the records and their ages")
})

test.for(details)('each command does without %s alone', { tags: 'slow' }, async (api) => {
  await checkCommands([api])
})

test('a diagnosis is incomplete without the timeline or the open transactions', {
  tags: 'slow',
}, async () => {
  await hold(
    ['DescribeTimeline', 'DescribeProducers'],
    [
      ['why', 1, /is incomplete.*6 records in orders/s],
      ['why --json', 1, /"part":"clients","reason":"failed","brokers":\[1,2,3\]/],
    ],
  )
})

test('with a broker down, the commands do without the configs and the reassignments', async () => {
  held = []
  await run('jackdaw stop 3')
  await hold(
    ['DescribeConfigs', 'ListPartitionReassignments'],
    [
      ['why orders', 1, /6 records in orders.*Couldn't check the reassignments/s],
      ['doctor', 1, /couldn't check the configs/],
      ['lag billing --until-lag 6 --timeout 5m', 0, /couldn't check the configs/],
    ],
  )
})
