/** A server on a unix socket, with handlers of the tests. */
import { mkdtempSync, rmSync } from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { ResponseBudget } from '../../src/base/reusable-buffers.ts'
import type { Broker } from '../../src/broker/broker.ts'
import { Faults } from '../../src/broker/faults/faults.ts'
import { encodeEarly } from '../../src/broker/handlers/encode-response.ts'
import {
  type Call,
  CloseConnection,
  type Handler,
  handler,
} from '../../src/broker/handlers/handler.ts'
import { Server, type ServerOptions } from '../../src/broker/network/server.ts'
import { FirstBatches } from '../../src/broker/replication/first-batches.ts'
import { ClientTimeline } from '../../src/broker/timeline/timeline.ts'
import { type FaultOptions, faultOf } from '../../src/client/admin/faults.ts'
import { type Clock, systemClock } from '../../src/host/clock.ts'
import { type Socket, type SocketEvents, systemNet } from '../../src/host/net.ts'
import { faultActions } from '../../src/protocol/apis/alter-faults.ts'
import { apiVersions } from '../../src/protocol/apis/api-versions.ts'
import { describeCluster } from '../../src/protocol/apis/describe-cluster.ts'
import { fetch } from '../../src/protocol/apis/fetch.ts'
import { heartbeat } from '../../src/protocol/apis/heartbeat.ts'
import { initProducerId } from '../../src/protocol/apis/init-producer-id.ts'
import { listGroups } from '../../src/protocol/apis/list-groups.ts'
import { produce } from '../../src/protocol/apis/produce.ts'
import {
  decodeFrom,
  encode,
  requestHeaderVersion,
  responseHeaderVersion,
} from '../../src/protocol/codec.ts'
import { code } from '../../src/protocol/errors.ts'
import { requestHeader, responseHeader } from '../../src/protocol/headers.ts'
import { Reader } from '../../src/protocol/reader.ts'
import type { AnyApi, SentRequestOf } from '../../src/protocol/schema.ts'
import { FrameReader, framePrefix } from '../../src/wire/frames.ts'
import { SimClock } from '../sim/clock.ts'
import { frozenClock } from '../support/pauses.ts'
import { type LogLine, rememberingLogger } from '../support/remembering-logger.ts'
import { until } from '../support/until.ts'
import { limitOf } from './support/limit-of.ts'

let folder: string
let servers: Server[]
let sockets: net.Socket[]

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'jackdaw-server-'))
  servers = []
  sockets = []
})
afterEach(async () => {
  for (const socket of sockets) socket.destroy()
  await Promise.all(servers.map((server) => server.close(0)))
  rmSync(folder, { recursive: true, force: true })
})

async function serve(
  handlers: readonly Handler[],
  {
    broker,
    ...options
  }: Omit<Partial<ServerOptions>, 'broker'> & { broker?: Partial<Broker> } = {},
): Promise<{ path: string; server: Server; lines: LogLine[] }> {
  const logger = rememberingLogger()
  const path = join(folder, `${servers.length}.sock`)
  const server = new Server({
    net: systemNet,
    broker: {
      // Otherwise a pause counts as a slow request, and ends the client's turn.
      clock: frozenClock,
      logger,
      faults: new Faults(),
      replicas: { firstBatches: new FirstBatches(systemClock) },
      responseBudget: new ResponseBudget(),
      timeline: new ClientTimeline({ now: () => 0 }),
      quotas: { isActive: false },
      ...broker,
    } as unknown as Broker,
    handlers: new Map(handlers.map((each) => [each.api.key, each])),
    name: 'TEST',
    address: { path },
    requestBytesMax: 100_000,
    limit: limitOf(() => 100),
    isProtected: () => false,
    idleMsMax: -1,
    ready: Promise.resolve(),
    ...options,
  })
  servers.push(server)
  await server.listen()
  return { path, server, lines: logger.lines }
}

interface Client {
  socket: net.Socket
  frames: Buffer[]
  /** Resolves when so many frames have arrived, and rejects if the socket closes first. */
  received(count: number): Promise<Buffer[]>
  closed: Promise<void>
}

async function connect(path: string, { allowHalfOpen = false } = {}): Promise<Client> {
  const socket = net.connect({ path, allowHalfOpen })
  sockets.push(socket)
  await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject))
  socket.on('error', () => {})
  const frames: Buffer[] = []
  const waiting = new Set<() => void>()
  const reader = new FrameReader(1 << 30)
  socket.on('data', (chunk) => {
    reader.push(chunk, (frame) => frames.push(Buffer.from(frame)))
    for (const look of waiting) look()
  })
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()))
  return {
    socket,
    frames,
    received: (count) =>
      new Promise((resolve, reject) => {
        void closed.then(() =>
          reject(new Error(`closed after ${frames.length} of ${count} frames`)),
        )
        const look = () => {
          if (frames.length < count) return
          waiting.delete(look)
          resolve(frames)
        }
        waiting.add(look)
        look()
      }),
    closed,
  }
}

interface RequestOptions {
  version?: number
  correlationId?: number
  clientId?: string | null
}

function request<A extends AnyApi>(
  api: A,
  value: SentRequestOf<A>,
  { version = api.versions[1], correlationId = 1, clientId = 'test' }: RequestOptions = {},
): Buffer {
  const headed = encode(requestHeader, requestHeaderVersion(api, version), {
    requestApiKey: api.key,
    requestApiVersion: version,
    correlationId,
    clientId,
  })
  const content = Buffer.concat([headed, encode(api.request, version, value)])
  return Buffer.concat([framePrefix(content.length), content])
}

function response(api: AnyApi, frame: Uint8Array, version = api.versions[1]) {
  const reader = new Reader(frame)
  const { correlationId } = decodeFrom(reader, responseHeader, responseHeaderVersion(api, version))
  return { correlationId, ...decodeFrom(reader, api.response, version) }
}

const correlationIds = (frames: readonly Buffer[]): number[] =>
  frames.map((frame) => frame.readInt32BE(0))

const beat = (correlationId: number, memberId = '') =>
  request(heartbeat, { groupId: 'g', generationId: 1, memberId }, { correlationId })

const alive = handler(heartbeat, () => ({ errorCode: 0 }))

async function isServed(path: string): Promise<void> {
  const other = await connect(path)
  other.socket.write(beat(77))
  expect(correlationIds(await other.received(1))).toEqual([77])
  other.socket.destroy()
}

test('a client whose pipelined requests take long lets others in between them', async () => {
  let busyMs = 0
  const clock = { ...systemClock, monotonic: () => busyMs }
  const turns: string[] = []
  const slow = handler(heartbeat, () => {
    busyMs += 1000
    turns.push('request')
    setImmediate(() => turns.push('others'))
    return { errorCode: 0 }
  })
  const { path } = await serve([slow], { broker: { clock } })
  const client = await connect(path)
  client.socket.write(Buffer.concat([beat(1), beat(2), beat(3)]))
  expect(correlationIds(await client.received(3))).toEqual([1, 2, 3])
  expect(turns.slice(0, 5)).toEqual(['request', 'others', 'request', 'others', 'request'])
})

describe('the server closes the connection, but no other one, and logs the reason after', () => {
  const header = (key: number, version: number) => {
    const bytes = Buffer.alloc(8)
    bytes.writeInt16BE(key, 0)
    bytes.writeInt16BE(version, 2)
    return bytes
  }
  const framed = (content: Uint8Array) => Buffer.concat([framePrefix(content.length), content])
  test.each([
    { why: 'an empty frame', bytes: framed(Buffer.alloc(0)), logged: 'a request of 0 bytes' },
    { why: 'half a header', bytes: framed(Buffer.alloc(5)), logged: 'a request of 5 bytes' },
    { why: 'an unknown API', bytes: framed(header(9999, 0)), logged: 'API key 9999 is not served' },
    {
      why: 'an API that is not served',
      bytes: framed(header(0, 9)),
      logged: 'API key 0 is not served',
    },
    {
      why: 'a version too new',
      bytes: framed(header(12, 99)),
      logged: 'Heartbeat version 99 is not served',
    },
    {
      why: 'a version below 0',
      bytes: framed(header(12, -1)),
      logged: 'Heartbeat version -1 is not served',
    },
    {
      why: 'an incomplete body',
      bytes: framed(beat(1).subarray(4, 24)),
      logged: 'Heartbeat version 4 cannot be read',
    },
    { why: 'a negative length', bytes: framePrefix(-1), logged: 'a frame of -1 bytes' },
    {
      why: 'more than socket.request.max.bytes',
      bytes: framePrefix(100_001),
      logged: 'a frame of 100001 bytes; the limit is 100000',
    },
    { why: 'a length of 2 GiB', bytes: framePrefix(2 ** 31 - 1), logged: 'a frame of 2147483647' },
    { why: 'text', bytes: Buffer.from('GET / HTTP/1.1\r\n\r\n'), logged: 'a frame of 1195725856' },
  ])('$why', async ({ bytes, logged }) => {
    const { path, lines } = await serve([alive])
    const neighbour = await connect(path)
    const client = await connect(path)
    client.socket.write(bytes)
    await client.closed
    expect(client.frames).toEqual([])
    expect(lines).toEqual([
      {
        level: 'warn',
        fields: expect.objectContaining({ listener: 'TEST', client: '' }),
        message: expect.stringContaining(`connection closed: ${logged}`),
      },
    ])
    neighbour.socket.write(beat(5))
    expect(correlationIds(await neighbour.received(1))).toEqual([5])
    await isServed(path)
  })

  test('a version that is too old, whose client ID is logged', async () => {
    const { path, lines } = await serve([handler(fetch, () => null)])
    const client = await connect(path)
    client.socket.write(framed(Buffer.concat([header(fetch.key, 0), Buffer.from('\0\x03old')])))
    await client.closed
    expect(lines).toMatchObject([
      { fields: { clientId: 'old' }, message: 'connection closed: Fetch version 0 is not served' },
    ])
  })

  test('a version that is unstable in Kafka', async () => {
    const { path, lines } = await serve([handler(initProducerId, () => null)])
    const client = await connect(path)
    const value = { transactionalId: null, transactionTimeoutMs: 1, enable2Pc: false }
    client.socket.write(request(initProducerId, value, { version: 6 }))
    await client.closed
    expect(lines[0]!.message).toContain('InitProducerId version 6 is not served')
  })

  test('earlier requests, which are answered', async () => {
    const { path } = await serve([handler(heartbeat, async () => ({ errorCode: 0 }))])
    const client = await connect(path)
    client.socket.write(Buffer.concat([beat(1), beat(2), Buffer.from('nonsense, much of it')]))
    await client.closed
    expect(correlationIds(client.frames)).toEqual([1, 2])
  })

  test('an error of a handler', async () => {
    const failing = handler(heartbeat, (_, { memberId }) => {
      throw memberId === 'refused' ? new CloseConnection('no') : new Error('a bug')
    })
    const { path, lines } = await serve([failing])
    for (const member of ['refused', 'unforeseen']) {
      const client = await connect(path)
      client.socket.write(beat(1, member))
      await client.closed
    }
    expect(lines.map(({ level, message }) => `${level}: ${message}`)).toEqual([
      'warn: connection closed: no',
      'error: connection closed: a request failed with an unexpected error',
    ])
  })
})

test('the server handles pipelined requests one after the other', async () => {
  const gates = new Map(['a', 'b', 'c'].map((name) => [name, deferred<void>()]))
  const began: string[] = []
  const slow = handler(heartbeat, async (_, { memberId }) => {
    began.push(memberId)
    await gates.get(memberId)!.promise
    return { errorCode: 0 }
  })
  const { path } = await serve([slow, handler(listGroups, () => ({ errorCode: 0, groups: [] }))])
  const client = await connect(path)
  client.socket.write(
    Buffer.concat([
      beat(1, 'a'),
      beat(2, 'b'),
      request(listGroups, {}, { correlationId: 3 }),
      beat(4, 'c'),
    ]),
  )
  gates.get('c')!.resolve()
  gates.get('b')!.resolve()
  await freeIsServed()
  // As in Kafka, the second request is handled when the first one is answered.
  expect(began.filter((name) => name !== 'free')).toEqual(['a'])
  gates.get('a')!.resolve()
  expect(correlationIds(await client.received(4))).toEqual([1, 2, 3, 4])

  async function freeIsServed(): Promise<void> {
    gates.set('free', deferred())
    gates.get('free')!.resolve()
    const other = await connect(path)
    other.socket.write(beat(9, 'free'))
    await other.received(1)
  }
})

describe('the buffer of a Produce request', () => {
  /** Sends one request after the other, and returns the buffer of each. With acks=−1 they wait. */
  async function buffersOf(
    size: number,
    { acks, waiting }: { acks: number[]; waiting: Promise<void> },
  ) {
    const used: ArrayBufferLike[] = []
    const response = { responses: [] }
    const handle = handler(produce, (_, sent) => {
      used.push(sent.topicData[0]!.partitionData[0]!.records!.buffer)
      return sent.acks === -1 ? waiting.then(() => response) : response
    })
    const { path } = await serve([handle], { requestBytesMax: 1 << 20 })
    const client = await connect(path)
    const partitionData = [{ index: 0, records: Buffer.alloc(size) }]
    const topicData = [{ name: 't', partitionData }]
    for (const [index, each] of acks.entries()) {
      client.socket.write(
        request(produce, { acks: each, timeoutMs: 1000, topicData }, { version: 9 }),
      )
      await until(() => expect(used.length).toBe(index + 1))
    }
    return { used, client }
  }

  test('is used again after an immediate response, not while a request waits', async () => {
    const waiting = deferred<void>()
    const acks = [1, 1, -1, 1]
    const { used, client } = await buffersOf(600_000, { acks, waiting: waiting.promise })
    waiting.resolve()
    await client.received(4)
    const [first, second, third, fourth] = used
    expect(second).toBe(first)
    expect(third).toBe(first)
    expect(fourth).not.toBe(first)
  })

  test('is used again after a small request has waited', async () => {
    const { used } = await buffersOf(20_000, { acks: [-1, 1], waiting: Promise.resolve() })
    expect(used[1]).toBe(used[0])
  })

  test('is not used again after an error, because other partitions may still wait', async () => {
    const waiting = deferred<void>()
    const failed = await buffersOf(20_000, { acks: [-1], waiting: waiting.promise })
    waiting.reject(new CloseConnection('no coordinator'))
    await failed.client.closed
    const next = await buffersOf(20_000, { acks: [1], waiting: waiting.promise })
    expect(next.used[0]).not.toBe(failed.used[0])
  })
})

test('responses to Produce requests that arrive together are written together', async () => {
  const writes: number[][] = []
  const socket: Socket = {
    remoteHost: '127.0.0.1',
    write: (pieces) => writes.push(pieces.map((each) => Buffer.from(each).readInt32BE(4))) > 0,
    pause() {},
    resume() {},
    end() {},
    destroy() {},
  }
  let events!: SocketEvents
  const net: ServerOptions['net'] = {
    async listen(address, accept) {
      events = accept(socket)
      return { address, close: async () => {} }
    },
  }
  await serve([alive, handler(produce, () => ({ responses: [] }))], { net })
  const write = (correlationId: number) =>
    request(produce, { acks: 1, timeoutMs: 1000, topicData: [] }, { correlationId, version: 9 })
  events.data(Buffer.concat([write(1), write(2), beat(3), write(4)]))
  await until(() => expect(writes).toEqual([[1, 2], [3], [4]]))
})

describe('Produce requests that wait for replicas', () => {
  const write = (correlationId: number, transactionalId: string | null = `${correlationId}`) =>
    request(
      produce,
      { acks: -1, timeoutMs: 1000, topicData: [], transactionalId },
      { correlationId, version: 9 },
    )
  const answer = { responses: [] }
  /** Each request waits until the test opens its gate. */
  function waiting() {
    const began: string[] = []
    const gates = new Map<string, ReturnType<typeof deferred<void>>>()
    const handle = handler(produce, async (_, { transactionalId }) => {
      if (transactionalId === 'refused') throw new CloseConnection('no')
      began.push(transactionalId!)
      gates.set(transactionalId!, deferred())
      await gates.get(transactionalId!)!.promise
      return answer
    })
    return { began, open: (name: number) => gates.get(`${name}`)!.resolve(), handle }
  }
  const whenBegan = (began: readonly string[], count: number) =>
    until(() => expect(began).toHaveLength(count))

  test('let the next ones append, and are answered in their order', async () => {
    const { began, open, handle } = waiting()
    const { path } = await serve([handle])
    const client = await connect(path)
    client.socket.write(Buffer.concat([write(1), write(2)]))
    await whenBegan(began, 2)
    client.socket.write(write(3))
    await whenBegan(began, 3)
    expect(began).toEqual(['1', '2', '3'])
    open(3)
    open(2)
    await isServed((await serve([alive])).path)
    expect(client.frames).toEqual([])
    open(1)
    expect(correlationIds(await client.received(3))).toEqual([1, 2, 3])
  })

  test('keep their order with other requests', async () => {
    const { began, open, handle } = waiting()
    const gate = deferred<void>()
    const beats: string[] = []
    const slow = handler(heartbeat, async (_, { memberId }) => {
      beats.push(memberId)
      await gate.promise
      return { errorCode: 0 }
    })
    const { path } = await serve([handle, slow])
    const client = await connect(path)
    client.socket.write(Buffer.concat([write(1), write(2), beat(3, 'beat'), write(4)]))
    await whenBegan(began, 2)
    open(2)
    open(1)
    await client.received(2)
    await until(() => expect(beats).toEqual(['beat']))
    expect(began).toEqual(['1', '2'])
    gate.resolve()
    await whenBegan(began, 3)
    open(4)
    expect(correlationIds(await client.received(4))).toEqual([1, 2, 3, 4])
  })

  test('are limited to 64 before the first is answered', async () => {
    const { began, open, handle } = waiting()
    const { path } = await serve([handle])
    const client = await connect(path)
    const count = 200
    const all = Array.from({ length: count }, (_, i) => i + 1)
    client.socket.write(Buffer.concat(all.map((id) => write(id))))
    for (const id of all) {
      await whenBegan(began, Math.min(count, id + 64))
      open(id)
      await client.received(id)
    }
    expect(correlationIds(client.frames)).toEqual(all)
    expect(began).toEqual(all.map(String))
  })

  test('are answered before an invalid one closes the connection', async () => {
    const { began, open, handle } = waiting()
    const { path } = await serve([handle])
    const client = await connect(path)
    client.socket.write(Buffer.concat([write(1), write(2), write(3, 'refused'), write(4)]))
    await whenBegan(began, 3)
    open(2)
    open(1)
    await client.closed
    expect(correlationIds(client.frames)).toEqual([1, 2])
  })

  test('are answered when the broker stops', async () => {
    const { began, open, handle } = waiting()
    const { path, server } = await serve([handle])
    const client = await connect(path)
    client.socket.write(Buffer.concat([write(1), write(2)]))
    await whenBegan(began, 2)
    const closed = server.close(20_000)
    open(1)
    open(2)
    await closed
    await client.closed
    expect(correlationIds(client.frames)).toEqual([1, 2])
  })
})

describe('a Produce request that a test wants to fail', () => {
  const usual = { id: 'f', apiKey: produce.key, errorCode: 0, delayMs: 0, times: 1 }
  const write = (correlationId: number, acks: number) =>
    request(
      produce,
      { acks, timeoutMs: 1000, topicData: [], transactionalId: `${correlationId}` },
      { correlationId, version: 9 },
    )
  async function served(fault: { errorCode?: number; delayMs?: number }) {
    const faults = new Faults()
    const filter = { action: 'respond', topic: null, clientId: null, followers: false } as const
    faults.change(
      { added: [{ ...usual, ...filter, durationMs: 0, ...fault }], removed: [] },
      systemClock,
    )
    const appended: string[] = []
    const handle = handler(produce, (_, { transactionalId }) => {
      appended.push(transactionalId!)
      return { responses: [] }
    })
    const { path, lines } = await serve([handle], { broker: { faults } })
    return { client: await connect(path), appended, lines }
  }

  test('is late, and the next one does not overtake it', async () => {
    const { client, appended } = await served({ delayMs: 20 })
    client.socket.write(Buffer.concat([write(1, -1), write(2, -1)]))
    expect(correlationIds(await client.received(2))).toEqual([1, 2])
    expect(appended).toEqual(['1', '2'])
  })

  test('ends the connection if the producer expects no response', async () => {
    const { client, appended, lines } = await served({ errorCode: code('NOT_ENOUGH_REPLICAS') })
    client.socket.write(write(1, 0))
    await client.closed
    expect(client.frames).toEqual([])
    expect(appended).toEqual([])
    expect(lines[0]!.message).toContain('Produce with acks=0 failed: NOT_ENOUGH_REPLICAS')
  })
})

describe('a fault that holds requests or drops a response', () => {
  const write = (correlationId: number, { acks = -1, clientId = 'billing', bytes = 0 } = {}) => {
    const partitionData = [{ index: 0, records: new Uint8Array(bytes) }]
    const topicData = [{ name: 'orders', partitionData }]
    const value = { acks, timeoutMs: 1000, topicData, transactionalId: `${correlationId}` }
    return request(produce, value, { correlationId, version: 9, clientId })
  }
  const writeAll = (client: Client, ids: readonly number[]) =>
    client.socket.write(Buffer.concat(ids.map((id) => write(id))))

  async function serveWith(initial: Record<string, FaultOptions>, clock: Clock = systemClock) {
    const faults = new Faults()
    const appended: string[] = []
    const handle = handler(produce, (_, { transactionalId }) => {
      appended.push(transactionalId!)
      return { responses: [] }
    })
    const { path, server } = await serve([handle], { broker: { faults } })
    const change = (options: Record<string, FaultOptions>, removed: string[] = []) => {
      const added = Object.entries(options)
        .map(([id, fault]) => faultOf(id, { api: 'Produce', ...fault }))
        .map((fault) => ({ ...fault, action: faultActions[fault.action]! }))
      faults.change({ added, removed }, clock)
    }
    change(initial)
    const counted = (id: string, counts: { hits: number; held: number }) =>
      until(() => expect(faults.describe()).toContainEqual({ id, ...counts }))
    return { path, server, client: await connect(path), appended, change, counted }
  }

  test('a held request and those behind it are handled in order after the release', async () => {
    const { client, appended, change, counted } = await serveWith({ a: { hold: true } })
    writeAll(client, [1, 2, 3])
    await counted('a', { hits: 1, held: 1 })
    expect(appended).toEqual([])
    change({}, ['a'])
    expect(correlationIds(await client.received(3))).toEqual([1, 2, 3])
    expect(appended).toEqual(['1', '2', '3'])
  })

  test.each([
    { why: 'has a limit', fault: { times: 1 }, clientId: 'billing' },
    { why: 'is for another client', fault: { client: 'billing' }, clientId: 'shipping' },
  ])('a request of another connection passes a hold that $why', async ({ fault, clientId }) => {
    const { path, client, appended, counted } = await serveWith({ a: { hold: true, ...fault } })
    writeAll(client, [1])
    await counted('a', { hits: 1, held: 1 })
    const other = await connect(path)
    other.socket.write(write(2, { clientId }))
    await other.received(1)
    expect(appended).toEqual(['2'])
  })

  test('a released request gets an error that was added with the release', async () => {
    const { client, appended, change, counted } = await serveWith({ a: { hold: true } })
    writeAll(client, [1, 2])
    await counted('a', { hits: 1, held: 1 })
    change({ b: { error: 'NOT_ENOUGH_REPLICAS' } }, ['a'])
    await client.received(2)
    expect(appended).toEqual(['2'])
  })

  test('a released request passes a hold that was added with the release', async () => {
    const { client, appended, change, counted } = await serveWith({ a: { hold: true } })
    writeAll(client, [1, 2])
    await counted('a', { hits: 1, held: 1 })
    change({ b: { hold: true } }, ['a'])
    await counted('b', { hits: 1, held: 1 })
    expect(appended).toEqual(['1'])
  })

  test('a released request waits for an earlier hold that also matches', async () => {
    const holds = { a: { hold: true }, b: { hold: true } }
    const { client, appended, change, counted } = await serveWith(holds)
    writeAll(client, [1])
    await counted('a', { hits: 1, held: 1 })
    change({}, ['a'])
    await counted('b', { hits: 1, held: 1 })
    expect(appended).toEqual([])
  })

  test('a hold with a duration releases its requests and keeps its count', async () => {
    const timers: (() => void)[] = []
    const schedule: Clock['schedule'] = (_, run) => {
      timers.push(run)
      return () => {}
    }
    const hold = { a: { hold: true, forMs: 5000 } }
    const { client, counted } = await serveWith(hold, { ...systemClock, schedule })
    writeAll(client, [1, 2])
    await counted('a', { hits: 1, held: 1 })
    timers[0]!()
    await client.received(2)
    await counted('a', { hits: 1, held: 0 })
  })

  test.each([
    { why: 'one request', count: 1, acks: -1, bytes: 0 },
    { why: 'requests with acks=0', count: 5, acks: 0, bytes: 0 },
    { why: 'more than the usual queue and the socket hold', count: 400, acks: 1, bytes: 20_000 },
  ])('a disconnect discards $why', async ({ count, ...options }) => {
    const { client, appended, change, counted } = await serveWith({ a: { hold: true } })
    client.socket.end(Buffer.concat(Array.from({ length: count }, (_, id) => write(id, options))))
    await client.closed
    await counted('a', { hits: 1, held: 0 })
    change({}, ['a'])
    expect(appended).toEqual([])
  })

  test('a server stops without waiting for a held request', async () => {
    const { server, client, appended, counted } = await serveWith({ a: { hold: true } })
    writeAll(client, [1])
    await counted('a', { hits: 1, held: 1 })
    await server.close(3_600_000)
    expect(appended).toEqual([])
  })

  test('a dropped response ends the connection and discards later requests', async () => {
    const { client, appended } = await serveWith({ a: { dropResponse: true } })
    writeAll(client, [1, 2])
    await client.closed
    expect(client.frames).toEqual([])
    expect(appended).toEqual(['1'])
  })
})

test.each([2 ** 31 - 1, -1, -(2 ** 31), 0])('the server returns correlation id %i', async (id) => {
  const { path } = await serve([alive])
  const client = await connect(path)
  client.socket.write(beat(id))
  expect(correlationIds(await client.received(1))).toEqual([id])
})

test.each([
  { version: 3, clientId: null },
  { version: 4, clientId: null },
  { version: 4, clientId: 'käse' },
])('a handler sees client id $clientId of version $version', async ({ version, clientId }) => {
  const calls: Call[] = []
  const noting = handler(heartbeat, (_, __, call) => {
    calls.push(call)
    return { errorCode: 0 }
  })
  const { path } = await serve([noting])
  const client = await connect(path)
  const value = { groupId: 'g', generationId: 1, memberId: '' }
  client.socket.write(request(heartbeat, value, { version, clientId, correlationId: 3 }))
  await client.received(1)
  expect(calls).toMatchObject([
    { apiVersion: version, clientId, correlationId: 3, clientHost: '127.0.0.1', listener: 'TEST' },
  ])
})

test('a client with a newer ApiVersions request gets the supported versions in version 0', async () => {
  const { path } = await serve([handler(apiVersions, () => null), alive])
  const client = await connect(path)
  const bytes = request(apiVersions, { clientSoftwareName: 'x', clientSoftwareVersion: '1' })
  bytes.writeInt16BE(57, 6)
  client.socket.write(bytes)
  const [frame] = await client.received(1)
  expect(response(apiVersions, frame!, 0)).toMatchObject({
    correlationId: 1,
    errorCode: 35,
    apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 5 }],
  })
})

test('a response that its handler has encoded to know its size is not encoded again', async () => {
  const handle = handler(heartbeat, (_, __, { apiVersion, correlationId }) => {
    const answer = { errorCode: 0 }
    expect(encodeEarly({ api: heartbeat, apiVersion, correlationId }, answer)).toBe(7)
    answer.errorCode = 1
    return answer
  })
  const client = await connect((await serve([handle])).path)
  client.socket.write(beat(5))
  const [frame] = await client.received(1)
  expect(response(heartbeat, frame!)).toMatchObject({ correlationId: 5, errorCode: 0 })
})

test('the server sends no response for null, and answers the next request', async () => {
  const silent = handler(heartbeat, (_, { memberId }) =>
    memberId === 'silent' ? null : { errorCode: 0 },
  )
  const { path } = await serve([silent])
  const client = await connect(path)
  client.socket.write(Buffer.concat([beat(1, 'silent'), beat(2)]))
  expect(correlationIds(await client.received(1))).toEqual([2])
})

test('a client that does not read blocks its own requests only, and gets all responses later', async () => {
  const answerBytes = 1 << 20
  const count = 60
  let handled = 0
  const large = handler(describeCluster, () => {
    handled++
    return { errorCode: 0, errorMessage: 'x'.repeat(30_000), clusterId: '', brokers: brokers() }
  })
  const brokers = () =>
    Array.from({ length: answerBytes / 1000 }, (_, brokerId) => ({
      brokerId,
      host: 'h'.repeat(980),
      port: 1,
    }))
  const { path } = await serve([large])
  const client = await connect(path)
  client.socket.pause()
  const describeRequest = (correlationId: number) =>
    request(describeCluster, { includeClusterAuthorizedOperations: false }, { correlationId })
  for (let id = 0; id < count; id++) client.socket.write(describeRequest(id))
  // Requests of other clients give the server time to handle more of the first one's.
  for (let i = 0; i < 5; i++) {
    const other = await connect(path)
    other.socket.write(describeRequest(1))
    await other.received(1)
    other.socket.destroy()
  }
  expect(handled - 5).toBeLessThan(20)
  client.socket.resume()
  expect(correlationIds(await client.received(count))).toEqual(
    Array.from({ length: count }, (_, id) => id),
  )
})

test('the server stops reading from a client whose queue is full', async () => {
  const gate = deferred<void>()
  const waiting = handler(heartbeat, async (_, { memberId }) => {
    if (memberId === large) await gate.promise
    return { errorCode: 0 }
  })
  const large = 'm'.repeat(32_000)
  const { path } = await serve([waiting])
  const client = await connect(path)
  const count = 600
  for (let id = 0; id < count; id++) client.socket.write(beat(id, large))
  for (let i = 0; i < 20; i++) await isServed(path)
  // 600 requests of 32 kB are 19 MB: most of them still wait on the client's side.
  expect(client.socket.writableLength).toBeGreaterThan(10_000_000)
  gate.resolve()
  expect(correlationIds(await client.received(count))).toHaveLength(count)
})

test('a client that has ended its side gets all responses, without a long poll', async () => {
  const waiting = handler(heartbeat, async (_, { memberId }, { disconnected }) => {
    if (memberId === 'waits') {
      await new Promise<void>((resolve) => {
        if (disconnected.aborted) resolve()
        disconnected.addEventListener('abort', () => resolve())
      })
    }
    return { errorCode: 0 }
  })
  const { path } = await serve([waiting])
  const client = await connect(path, { allowHalfOpen: true })
  client.socket.end(Buffer.concat([beat(1), beat(2, 'waits'), beat(3)]))
  await client.closed
  expect(correlationIds(client.frames)).toEqual([1, 2, 3])
})

test('a handler is notified when the connection is closed', async () => {
  const seen = deferred<void>()
  const aborted = deferred<void>()
  const waiting = handler(heartbeat, (_, __, { disconnected }) => {
    seen.resolve()
    return new Promise((resolve) => {
      disconnected.addEventListener('abort', () => {
        aborted.resolve()
        resolve({ errorCode: 0 })
      })
    })
  })
  const { path, server } = await serve([waiting])
  const client = await connect(path)
  client.socket.write(beat(1))
  await seen.promise
  client.socket.destroy()
  await aborted.promise
  await client.closed
  await server.close(0)
  expect(server.connectionCount).toBe(0)
})

test('requests wait until the broker is ready', async () => {
  const ready = deferred<void>()
  let handled = 0
  const counting = handler(heartbeat, () => {
    handled++
    return { errorCode: 0 }
  })
  const { path } = await serve([counting], { ready: ready.promise })
  const client = await connect(path)
  client.socket.write(Buffer.concat([beat(1), beat(2)]))
  const gone = await connect(path)
  gone.socket.end()
  await gone.closed
  expect(handled).toBe(0)
  ready.resolve()
  expect(correlationIds(await client.received(2))).toEqual([1, 2])
})

describe('a client that has exceeded a quota', () => {
  const throttleMs = 54_321
  /** Every request exceeds the quota. `unmute` ends the throttle time of all clients. */
  async function throttling() {
    const timers = new Set<() => void>()
    const schedule: Clock['schedule'] = (delayMs, run, options) => {
      if (delayMs !== throttleMs) return systemClock.schedule(delayMs, run, options)
      timers.add(run)
      return () => void timers.delete(run)
    }
    const record = (name: string) => (name === 'producer_byte_rate' ? 0 : throttleMs)
    const quotas = { isActive: true, windows: { samples: 1, sampleMs: 60_000 }, record }
    const clock = { ...frozenClock, schedule }
    const broker = { clock, quotas } as unknown as Partial<Broker>
    const { path, server } = await serve([alive], { broker })
    const unmute = () => {
      for (const run of [...timers]) run()
    }
    return { path, server, unmute }
  }

  test('learns the throttle time at once, and gets its next response after it', async () => {
    const { path, unmute } = await throttling()
    const client = await connect(path)
    client.socket.write(Buffer.concat([beat(1), beat(2)]))
    const [first] = await client.received(1)
    expect(response(heartbeat, first!)).toMatchObject({ throttleTimeMs: throttleMs, errorCode: 0 })
    client.socket.write(beat(3))
    for (let i = 0; i < 5; i++) await isServed(path)
    expect(correlationIds(client.frames)).toEqual([1])
    unmute()
    expect(correlationIds(await client.received(2))).toEqual([1, 2])
    unmute()
    expect(correlationIds(await client.received(3))).toEqual([1, 2, 3])
  })

  test('is not read from, however much it sends', async () => {
    const { path } = await throttling()
    const client = await connect(path)
    client.socket.write(beat(0))
    await client.received(1)
    for (let id = 1; id < 600; id++) client.socket.write(beat(id, 'm'.repeat(32_000)))
    for (let i = 0; i < 20; i++) await isServed(path)
    expect(client.socket.writableLength).toBeGreaterThan(10_000_000)
  })

  test('gets all responses if it ends its side meanwhile', async () => {
    const { path, unmute } = await throttling()
    const client = await connect(path, { allowHalfOpen: true })
    client.socket.end(Buffer.concat([beat(1), beat(2), beat(3)]))
    for (const count of [1, 2, 3]) {
      await client.received(count)
      unmute()
    }
    await client.closed
    expect(correlationIds(client.frames)).toEqual([1, 2, 3])
  })

  test('does not delay the end of the server', async () => {
    const { path, server } = await throttling()
    const client = await connect(path)
    client.socket.write(Buffer.concat([beat(1), beat(2)]))
    await client.received(1)
    await server.close(20_000)
    await client.closed
    expect(correlationIds(client.frames)).toEqual([1])
  })
})

describe('a server that closes', () => {
  test('answers current requests, ends long polls and accepts nothing more', async () => {
    const began = deferred<void>()
    const work = deferred<void>()
    const working = handler(heartbeat, async (_, { memberId }, { disconnected }) => {
      if (memberId === 'work') {
        began.resolve()
        await work.promise
      }
      if (memberId === 'poll') {
        await new Promise<void>((resolve) =>
          disconnected.addEventListener('abort', () => resolve()),
        )
      }
      return { errorCode: 0 }
    })
    const { path, server } = await serve([working])
    const [busy, polling, idle] = [await connect(path), await connect(path), await connect(path)]
    polling.socket.write(beat(3, 'poll'))
    busy.socket.write(Buffer.concat([beat(1, 'work'), beat(2)]))
    await began.promise
    const closed = server.close(20_000)
    await idle.closed
    await polling.closed
    work.resolve()
    await busy.closed
    await closed
    expect(correlationIds(busy.frames)).toEqual([1])
    expect(correlationIds(polling.frames)).toEqual([3])
    await expect(connect(path)).rejects.toThrow('ENOENT')
  })

  test('closes a connection whose request takes too long', async () => {
    const began = deferred<void>()
    const endless = handler(heartbeat, () => {
      began.resolve()
      return new Promise<never>(() => {})
    })
    const { path, server } = await serve([endless])
    const client = await connect(path)
    client.socket.write(beat(1))
    await began.promise
    await server.close(10)
    await client.closed
    expect(client.frames).toEqual([])
  })
})

test('max.connections: a connection on any listener waits until another one ends', async () => {
  const limit = limitOf(() => 1)
  const { path } = await serve([alive], { limit })
  const other = await serve([alive], { limit })
  const first = await connect(path)
  first.socket.write(beat(1))
  await first.received(1)
  const second = await connect(other.path)
  second.socket.write(beat(2))
  await until(() =>
    expect(other.lines).toMatchObject([
      { level: 'warn', message: 'a connection is waiting: max.connections is reached' },
    ]),
  )
  first.socket.write(beat(3))
  await first.received(2)
  expect(second.frames).toEqual([])
  first.socket.end()
  expect(correlationIds(await second.received(1))).toEqual([2])
})

test('max.connections: a client that leaves while it waits is not counted later', async () => {
  const limit = limitOf(() => 1)
  const { path } = await serve([alive], { limit })
  const first = await connect(path)
  const second = await connect(path)
  await until(() => expect(limit.waitingCount).toBe(1))
  second.socket.destroy()
  first.socket.end()
  await isServed(path)
})

test('max.connections: a lower limit closes the connections that were idle longest, except those of brokers', async () => {
  let max = 10
  const limit = limitOf(() => max)
  let nowMs = 0
  const broker = { clock: { ...systemClock, monotonic: () => nowMs } }
  const { path } = await serve([alive], { broker, limit })
  const brokers = await serve([alive], { broker, limit, isProtected: () => true })
  const peer = await connect(brokers.path)
  const clients = [await connect(path), await connect(path), await connect(path)]
  for (const client of [peer, clients[1]!, clients[2]!, clients[0]!]) {
    client.socket.write(beat(1))
    await client.received(1)
    nowMs++
  }
  max = 2
  limit.limitChanged()
  await Promise.all([clients[1]!.closed, clients[2]!.closed])
  for (const client of [peer, clients[0]!]) {
    client.socket.write(beat(2))
    expect(correlationIds(await client.received(2))).toEqual([1, 2])
  }
  await isServed(brokers.path)
})

test('connections.max.idle.ms: an idle connection is closed, one that waits for a response is not', async () => {
  const began = deferred<void>()
  const gate = deferred<void>()
  const waiting = handler(heartbeat, async () => {
    began.resolve()
    await gate.promise
    return { errorCode: 0 }
  })
  const clock = new SimClock()
  const { path, server, lines } = await serve([waiting], { broker: { clock }, idleMsMax: 20 })
  const working = await connect(path)
  working.socket.write(beat(1))
  await began.promise
  clock.advance(10)
  const idle = await connect(path)
  await until(() => expect(server.connectionCount).toBe(2))
  try {
    clock.advance(19)
    expect(lines).toEqual([])
    // The server checks every 20 ms.
    clock.advance(11)
    expect(lines).toMatchObject([{ level: 'debug', message: 'connection closed: it was idle' }])
    await idle.closed
  } finally {
    gate.resolve()
  }
  expect(correlationIds(await working.received(1))).toEqual([1])
})

test('a TCP client that disconnects before its address is read is not served', async () => {
  const destroyed = vi.fn()
  const net = {
    ...systemNet,
    listen: async (_: unknown, accept: (socket: Socket) => unknown) => {
      accept({ remoteHost: '', destroy: destroyed } as unknown as Socket)
      return { address: { host: '127.0.0.1', port: 1 }, close: async () => {} }
    },
  }
  await serve([], { net: net as never, address: { host: '127.0.0.1', port: 1 } })
  expect(destroyed).toHaveBeenCalledOnce()
})
