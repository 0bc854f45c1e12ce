/** The commands on the standard input of `jackdaw start --attached`. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { type Running, start } from '../../support/processes.ts'

interface Answer {
  readonly [name: string]: unknown
}

let attached: Running
let registry: string
beforeAll(async () => {
  attached = start(jackdawCommand('jackdaw', ['start', '--attached'])!, { keepStdinOpen: true })
  const [introduction] = await answers(0)
  registry = introduction!.schemaRegistryUrl as string
})
afterAll(async () => {
  attached.child.stdin!.end()
  expect((await attached.finished).code).toBe(0)
})

let read = 0

/** Writes the lines, and returns an answer for each, in the order of their arrival. */
async function answers(count: number, ...lines: (Answer | string | Buffer)[]): Promise<Answer[]> {
  for (const line of lines) {
    const isRaw = typeof line === 'string' || Buffer.isBuffer(line)
    attached.child.stdin!.write(isRaw ? line : `${JSON.stringify(line)}\n`)
  }
  const wanted = read + Math.max(count, 1)
  const linesSoFar = () => attached.stdout().toString().split('\n').slice(0, -1)
  await attached.outputs(() => linesSoFar().length >= wanted, 60_000)
  const arrived = linesSoFar().slice(read, wanted)
  read = wanted
  return arrived.map((line) => JSON.parse(line))
}

const ask = async (request: Answer) => (await answers(1, request))[0]!

test('records come back as they were written', async () => {
  expect(await ask({ command: 'createTopics', topics: { orders: 2 } })).toEqual({
    done: 'createTopics',
  })
  const bytes = { base64: '/w==' }
  const line = `{"command":"produce","topic":"orders","records":[
    {"key":"ä","value":{"id":9007199254740993},"headers":{"trace":"1"},"partition":1,"timestamp":5},
    {"value":{"base64":"/w=="},"partition":1}]}`
  const text = Buffer.from(`${line.replaceAll('\n', '')}\n`)
  // The chunks of a pipe may end within a character.
  const cut = text.indexOf('ä') + 1
  attached.child.stdin!.write(text.subarray(0, cut))
  const other = answers(1, text.subarray(cut))
  expect(await other).toEqual([{ done: 'produce' }])
  const { records } = await ask({ command: 'records', topic: 'orders', count: 2 })
  const place = { topic: 'orders', partition: 1 }
  expect(records).toEqual([
    {
      ...{ ...place, offset: 0, timestamp: 5, key: 'ä' },
      ...{ value: '{"id":9007199254740993}', headers: { trace: '1' } },
    },
    {
      ...{ ...place, offset: 1, timestamp: expect.any(Number), key: null },
      ...{ value: '\ufffd', valueBytes: bytes, headers: {} },
    },
  ])
})

test('headers that an object would drop or move are also listed', async () => {
  const bytes = { base64: '/w==' }
  const repeated = [
    { key: 'a', value: '1' },
    { key: 'a', value: bytes },
  ]
  const numeric = [
    { key: 'a', value: null },
    { key: '7', value: '2' },
  ]
  const written = [{ headers: repeated }, { headers: numeric }]
  await ask({ command: 'produce', topic: 'headers', records: written })
  expect((await ask({ command: 'records', topic: 'headers' })).records).toMatchObject([
    { headerList: [repeated[0], { key: 'a', value: '\ufffd', valueBytes: bytes }] },
    { headerList: numeric },
  ])
})

test('a record for a missing partition fails the whole command', async () => {
  await ask({ command: 'createTopics', topics: { narrow: 2 } })
  const records = [{ value: 'a' }, { value: 'b', partition: 2 }]
  expect(await ask({ command: 'produce', topic: 'narrow', records })).toEqual({
    error: 'narrow has no partition 2, only 0 to 1',
    code: 'UNKNOWN_TOPIC_OR_PARTITION',
  })
  expect(await ask({ command: 'records', topic: 'narrow' })).toMatchObject({ records: [] })
})

test('the stored records are read before the timeout applies', async () => {
  await ask({ command: 'createTopics', topics: { stored: 3 } })
  await ask({ command: 'produce', topic: 'stored', records: [{ value: 'x' }] })
  const read = (count?: number) => ask({ command: 'records', topic: 'stored', count, timeoutMs: 0 })
  expect(await read(1)).toMatchObject({ records: [{ value: 'x' }] })
  expect(await read()).toMatchObject({ records: [{ value: 'x' }] })
  expect((await read(2)).error).toContain('within 0 ms; 1 arrived')
})

test('a value with a schema is JSON', async () => {
  const schema = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'int' }] }
  const response = await fetch(`${registry}/subjects/sales-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: JSON.stringify(schema) }),
  })
  const { id } = (await response.json()) as { id: number }
  const encoded = { base64: Buffer.from([0, 0, 0, 0, id, 14]).toString('base64') }
  await ask({ command: 'produce', topic: 'sales', records: [{ value: encoded }] })
  const { records } = await ask({ command: 'records', topic: 'sales', count: 1 })
  expect(records).toMatchObject([{ value: '{"id":7}', valueBytes: encoded }])
})

test('a command with an id does not wait for those before it', async () => {
  const reading = { id: 'r', command: 'records', topic: 'later', count: 1 }
  const records = [{ value: 'now' }]
  const both = await answers(2, reading, { id: 7, command: 'produce', topic: 'later', records })
  const byId = new Map(both.map(({ id, ...answer }) => [id, answer]))
  expect(byId.get(7)).toEqual({ done: 'produce' })
  expect(byId.get('r')).toMatchObject({ done: 'records', records: [{ value: 'now' }] })
})

test('requests fail as often as wanted, and brokers stop and start', async () => {
  const fail = { command: 'fail', api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', times: 2 }
  const { failure } = await ask(fail)
  await ask({ command: 'produce', topic: 'failures', records: [{ value: 'x' }] })
  expect(await ask({ command: 'hits', failure })).toEqual({ done: 'hits', hits: 2 })
  expect(await ask({ command: 'endFailures' })).toEqual({ done: 'endFailures' })
  expect(await ask({ command: 'kill', brokers: [1] })).toEqual({ done: 'kill' })
  expect(await ask({ command: 'start' })).toEqual({ done: 'start' })
  expect(await ask({ command: 'records', topic: 'failures' })).toMatchObject({
    records: [{ value: 'x' }],
  })
})

test('a command that waits in vain says what arrived', async () => {
  await ask({ command: 'produce', topic: 'few', records: [{ value: 'x' }] })
  const { error, code } = await ask({ command: 'records', topic: 'few', count: 2, timeoutMs: 200 })
  expect(error).toBe('few: 2 records not reached within 200 ms; 1 arrived, ending with:\n  null: x')
  expect(code).toBe('REQUEST_TIMED_OUT')
  expect(await ask({ command: 'records', topic: 'fwe', count: 2, timeoutMs: 50 })).toEqual({
    error: 'there is no topic fwe; did you mean few?',
    code: 'UNKNOWN_TOPIC_OR_PARTITION',
  })
})

test.each([
  [{ command: 'records' }, 'the command requires "topic", such as "orders"'],
  [{ command: 'kill' }, 'the command requires "brokers", such as [2]'],
  [{ command: 'produce', topic: 'a', records: [{ valeu: 1 }] }, 'a record has no field "valeu"'],
  [{ command: 'hits', failure: 70 }, 'there is no failure 70'],
  [
    { command: 'reset' },
    'unknown command "reset"; expected one of checkpoint, revert, rollback, createTopics',
  ],
])('%j gets a reason', async (request, reason) => {
  const { error } = await ask(request)
  expect(error).toContain(reason)
})

test('recover revives the broker and ends failures, which keep their hits', async () => {
  await ask({ command: 'createTopics', topics: ['recovered'] })
  const produce = { command: 'produce', topic: 'recovered', records: [{ value: 'a' }] }
  const fail = { command: 'fail', api: 'Produce', error: 'INVALID_RECORD', times: 100 }
  const { failure } = await ask(fail)
  expect(await ask(produce)).toMatchObject({ code: 'INVALID_RECORD' })
  for (const command of ['pause', 'kill']) {
    await ask({ command, brokers: [1] })
    expect(await ask({ command: 'recover' })).toEqual({ done: 'recover' })
    expect(await ask(produce)).toEqual({ done: 'produce' })
  }
  expect(await ask({ command: 'hits', failure })).toMatchObject({ hits: 1 })
})
