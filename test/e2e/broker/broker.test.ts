/** One broker in the foreground: its configuration, its directory and a full disk. */
import { writeFileSync } from 'node:fs'
import net from 'node:net'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { knock } from '../../../src/cli/commands/doctor/examine.ts'
import { fetch } from '../../../src/protocol/apis/fetch.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { connect } from '../../support/one-broker.ts'
import { freePorts } from '../../support/ports.ts'
import { end, type Running } from '../../support/processes.ts'
import { retryUntil, retryUntilSuccess } from '../../support/retry-until.ts'
import { createTopic, sendBatches } from '../../support/send-batches.ts'
import {
  fetchBacklog,
  fetchVersion,
  stallConsumer,
  writeBacklog,
} from '../../support/stalled-consumers.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let running: Running[]
let address: string
beforeEach(async () => {
  session = newSession()
  running = []
  address = `127.0.0.1:${(await freePorts(1))[0]}`
})
afterEach(async () => {
  for (const each of running) await end(each, 'SIGKILL')
  await session.end()
})

/** Writes a server.properties of one node, with some settings of the test's own. */
function properties(more: Record<string, string> = {}): string {
  const all = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'log.dirs': join(session.folder, 'data'),
    listeners: `PLAINTEXT://${address}`,
    'offsets.topic.replication.factor': '1',
    ...more,
  }
  const path = join(session.folder, 'server.properties')
  writeFileSync(
    path,
    Object.entries(all)
      .map(([name, value]) => `${name}=${value}\n`)
      .join(''),
  )
  return path
}

async function startBroker(line: string): Promise<Running> {
  const broker = session.start(line)
  running.push(broker)
  await broker.outputs((output) => output.includes('"ready"'), 30_000)
  return broker
}

test('a broker listens at the address in its file, takes an override and warns of an unknown name', async () => {
  const config = properties({ 'num.prtitions': '3' })
  const broker = await startBroker(
    `exec jackdaw broker --config ${config} --override num.partitions=2`,
  )
  const { sh } = session
  await sh(`topics --bootstrap-server ${address} --create --topic t`)
  const { stdout } = await sh(`topics --bootstrap-server ${address} --describe --topic t`)
  expect(stdout).toContain('PartitionCount: 2')
  const finished = await end(broker, 'SIGTERM')
  expect(finished.code).toBe(0)
  const warnings = finished.stdout
    .toString()
    .split('\n')
    .filter((line) => line.includes('"warn"'))
  expect(warnings.map((line) => JSON.parse(line).msg)).toEqual([
    'unknown configuration: num.prtitions; did you mean num.partitions?',
  ])
})

describe('an error gives one line with its reason, and exit code 1', () => {
  const wrong: { why: string; more?: Record<string, string>; args?: string; says: RegExp }[] = [
    {
      why: 'a value of the wrong type',
      more: { 'num.partitions': 'many' },
      says: /^jackdaw broker: Invalid value many for configuration num\.partitions: Not a number/,
    },
    {
      why: 'a value out of bounds',
      args: '--override num.partitions=0',
      says: /^jackdaw broker: Invalid value 0 for configuration num\.partitions: Value must be at least 1/,
    },
    {
      why: 'an override without a value',
      args: '--override num.partitions',
      says: /^jackdaw broker: --override must be name=value, not "num\.partitions"\n$/,
    },
    {
      why: 'a directory that cannot be created',
      more: { 'log.dirs': '/dev/null/data' },
      says: /^jackdaw broker: the log directory \/dev\/null\/data failed \(ENOTDIR: not a directory/,
    },
  ]
  test.each(wrong)('$why', async ({ more, args = '', says }) => {
    const { code, stdout, stderr } = await session.sh(
      `jackdaw broker --config ${properties(more)} ${args}`,
    )
    expect(code).toBe(1)
    expect(stderr).toMatch(says)
    expect(stderr.trim().split('\n')).toHaveLength(1)
    expect(stdout).not.toMatch(/\bat .*:\d+:\d+/)
  })

  test('a missing file ends the broker with one line and exit code 1', async () => {
    expect(await session.sh('jackdaw broker --config none.properties')).toEqual({
      code: 1,
      stdout: '',
      stderr: 'jackdaw broker: --config names none.properties, but there is no such file\n',
    })
  })
})

test('a second broker on the same directory refuses with the id of the first one', async () => {
  const broker = await startBroker(`exec jackdaw broker --config ${properties()}`)
  const second = await session.sh(
    `jackdaw broker --config ${properties({ listeners: 'PLAINTEXT://127.0.0.1:0' })}`,
  )
  expect(second.code).toBe(1)
  expect(second.stderr).toContain(`is in use by process ${broker.child.pid}`)
  expect((await session.sh(`topics --bootstrap-server ${address} --list`)).code).toBe(0)
})

test('a port in use is reported, and its owner is not disturbed', async () => {
  await startBroker(`exec jackdaw broker --config ${properties()}`)
  const second = await session.sh(
    `jackdaw broker --config ${properties({ 'log.dirs': join(session.folder, 'other') })}`,
  )
  expect(second.code).toBe(1)
  expect(second.stderr).toContain(`port ${address.split(':')[1]} is in use by process `)
  expect((await session.sh(`topics --bootstrap-server ${address} --list`)).code).toBe(0)
})

test('a broker with too many clients refuses the next ones, but serves its owner and writes its logs', async () => {
  const socket = join(session.folder, 'own.sock')
  const config = properties({ 'jackdaw.socket': socket })
  const broker = await startBroker(`ulimit -n 200; exec jackdaw broker --config ${config}`)
  const first = await connect(address)
  const [host = '', port] = address.split(':')
  const clients = Array.from({ length: 300 }, () => net.connect({ host, port: Number(port) }))
  const closed = new Promise((resolve) => {
    for (const each of clients) each.on('error', () => {}).once('close', resolve)
  })
  await closed
  expect((await knock({ path: socket })).map(({ verdict }) => verdict)).toEqual(['good', 'good'])
  await createTopic(first, 'logs', { partitions: 300 })
  first.close()
  for (const each of clients) each.destroy()
  expect(`${broker.stdout()}${broker.stderr()}`).toContain(
    'connection refused: 150 files are open, and the last 50 of 200 are reserved for the logs',
  )
})

test('a broker with 256 open files serves 64 clients after writes to 300 partitions', async () => {
  await startBroker(`ulimit -n 256; exec jackdaw broker --config ${properties()}`)
  const first = await connect(address)
  await createTopic(first, 'wide', { partitions: 300 })
  const batch = encodeBatch({}, [{ key: null, value: Buffer.from('a') }])
  const write = (connection: typeof first) =>
    retryUntilSuccess(
      () => sendBatches(connection, 'wide', ...Array(300).fill(batch)),
      (answers) => answers.map(({ errorCode }) => errorCode),
    )
  await write(first)
  const clients = await Promise.all(Array.from({ length: 64 }, () => connect(address)))
  expect(await write(clients.at(-1)!)).toHaveLength(300)
  for (const client of [first, ...clients]) client.close()
})

test('consumers that stop reading share one budget, and others go on reading', async () => {
  await startBroker(`exec jackdaw broker --config ${properties()}`)
  const reader = await connect(address)
  const backlogBytes = await writeBacklog(reader)
  const read = async (changes = {}) => {
    const request = { ...fetchBacklog, ...changes }
    const { responses } = await reader.call(fetch, request, { version: fetchVersion })
    return responses[0]!.partitions.reduce((sum, { records }) => sum + records!.length, 0)
  }
  const stalled = await Promise.all(Array.from({ length: 30 }, () => stallConsumer(address)))
  // The kernel takes the small responses whole, so they don't stay in the budget.
  const large = stalled.filter(({ bytes }) => bytes > 10_000_000)
  expect(large.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(112 * 1024 * 1024)
  // The request would time out if the broker waited for more than the budget allows.
  const bytes = await read({ minBytes: backlogBytes, maxWaitMs: 3_600_000 })
  expect(bytes).toBeGreaterThan(0)
  expect(bytes).toBeLessThan(backlogBytes)
  // A consumer that always lists its partitions in the same order gets to the last one too.
  let last = 0
  for (let tries = 0; tries < 1000 && last === 0; tries++) {
    const { responses } = await reader.call(fetch, fetchBacklog, { version: fetchVersion })
    const { partitions } = responses[0]!
    expect(partitions.map(({ partitionIndex }) => partitionIndex)).toEqual([...partitions.keys()])
    last = partitions.at(-1)!.records!.length
  }
  expect(last, 'bytes from the last partition').toBeGreaterThan(0)
  for (const { socket } of stalled) socket.destroy()
  await retryUntil(read, (size) => size === backlogBytes)
  reader.close()
})

test('a full disk stops the broker with the reason, and acknowledged records are kept', {
  tags: 'slow',
}, async () => {
  const { sh } = session
  const config = properties()
  // No file may grow beyond these blocks of 512 bytes: the write fails half-way, as on a full disk.
  const broker = await startBroker(`ulimit -f 12000; exec jackdaw broker --config ${config}`)
  await sh(`topics --bootstrap-server ${address} --create --topic t`)
  await sh('seq -f "line %.0f" 1 1000000 > in.txt')
  const producer = session.start(
    `exec console-producer --bootstrap-server ${address} --topic t --max-block-ms 1000 --request-timeout-ms 1000 --producer-property delivery.timeout.ms=2000 --producer-property linger.ms=0 < in.txt`,
  )
  running.push(producer)
  const { code, stderr } = await broker.finished
  expect(code).toBe(1)
  expect(stderr.toString()).toMatch(
    /^jackdaw broker: the log directory \S+ failed \(E(FBIG|NOSPC): .*\)\n$/,
  )
  await producer.finished

  await startBroker(`exec jackdaw broker --config ${config}`)
  const read = await sh(
    `console-consumer --bootstrap-server ${address} --topic t --partition 0 --offset earliest --timeout-ms 1000 > out.txt; wc -l < out.txt`,
  )
  const count = Number(read.stdout)
  expect(count).toBeGreaterThan(1000)
  // The log holds the first lines of the input, without a gap or a duplicate.
  expect(await sh(`head -n ${count} in.txt | cmp - out.txt`)).toMatchObject({
    code: 0,
    stdout: '',
  })
})
