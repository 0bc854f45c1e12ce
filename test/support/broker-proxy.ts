/**
 * A proxy for each broker of a plaintext cluster on loopback. It rewrites the advertised ports, so
 * clients stay behind it, and it can delay, throttle and limit traffic, break a broker and hide
 * APIs.
 */
import net from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { apiByKey } from '../../src/protocol/apis/index.ts'
import { decodeFrom, encodeInto, responseHeaderVersion } from '../../src/protocol/codec.ts'
import { code } from '../../src/protocol/errors.ts'
import { responseHeader } from '../../src/protocol/headers.ts'
import { Reader } from '../../src/protocol/reader.ts'
import type { AnyApi } from '../../src/protocol/schema.ts'
import { Writer } from '../../src/protocol/writer.ts'
import { FrameReader, framePrefix } from '../../src/wire/frames.ts'
import { listenOnLoopback } from './private-network.ts'

export interface ProxyOptions {
  /** Opening a connection takes one round trip too. */
  readonly roundTripMs?: number
  /** A silent broker never responds, and a stalled one only to ApiVersions. */
  readonly broken?: {
    readonly index: number
    readonly how: 'dead' | 'silent' | 'stalled'
    /** It works until it gets a request of this API. */
    readonly from?: string
  }
  /**
   * Until `repair`, this broker leads its partitions of the offsets topic, but hasn't told its
   * coordinator. Like Kafka's, it lists no groups and reports no error.
   */
  readonly loadingIndex?: number
  readonly hiddenApi?: string
  /** Changes the responses of these APIs in place. */
  readonly edits?: Readonly<Record<string, (response: never) => void>>
  /** The request with this number reaches its broker, but then its connection is cut. */
  readonly cutAt?: number
  /** From its first request on, this broker stands still for a while. */
  readonly paused?: { readonly index: number; readonly durationMs: number }
  /** The first request of this API takes longer, and delays those behind it. */
  readonly slow?: { readonly api: string; readonly delayMs: number }
  /**
   * Each connection is throttled at its first request and then after every `bytes`. Like Kafka, the
   * proxy says so in the response and doesn't read the connection meanwhile (KIP-219).
   */
  readonly quota?: { readonly bytes: number; readonly throttleMs: number }
  /** Like `socket.request.max.bytes`. */
  readonly requestBytesMax?: number
}

export interface Traffic {
  /** The API of each request. */
  readonly requests: string[]
  /** The longest chain of requests in which each was sent after the response to the last. */
  roundTrips: number
  downloadedBytes: number
  connections: number
  /** The requests that a loading coordinator has refused. */
  refusals: number
}

interface Sent {
  readonly api: AnyApi
  readonly version: number
  readonly roundTrip: number
  readonly isCut: boolean
  readonly isLoading: boolean
  readonly throttleMs: number
  readonly onResponse: () => void
}

export async function startBrokerProxy(addresses: readonly string[], options: ProxyOptions = {}) {
  const { roundTripMs = 0, broken, hiddenApi, cutAt, paused, slow, quota } = options
  const isSerial = [paused, slow, quota].some((option) => option !== undefined)
  let pauseEnd: Promise<void> | undefined
  let isSlowDue = true
  let isRepaired = false
  let { loadingIndex } = options
  const traffic: Traffic = {
    requests: [],
    roundTrips: 0,
    downloadedBytes: 0,
    connections: 0,
    refusals: 0,
  }
  const ports = addresses.map((address) => Number(address.split(':').at(-1)))
  let isBroken = broken?.from === undefined
  const proxyPorts = new Map<number, number>()
  const sockets = new Set<net.Socket>()
  const clients = new Map<net.Socket, number>()
  const dead = new Set(isBroken && broken?.how === 'dead' ? [broken.index] : [])

  /** Until `repair`, the broker has no connection and refuses new ones. */
  function kill(index: number): void {
    dead.add(index)
    for (const [client, own] of clients) if (own === index) client.destroy()
  }

  function accept(client: net.Socket, index: number): void {
    const broker = net.connect(ports[index]!, '127.0.0.1')
    const [up, down] = [createLink(roundTripMs / 2), createLink(roundTripMs / 2)]
    const [openAt, openTrip] = [performance.now() + roundTripMs, traffic.roundTrips + 1]
    const pending = new Map<number, Sent>()
    let turn = Promise.resolve()
    let usedBytes = Number.POSITIVE_INFINITY
    traffic.connections++
    clients.set(client, index)
    for (const socket of [client, broker]) sockets.add(socket.setNoDelay().on('error', () => {}))
    client.on('close', () => up(() => broker.end()))
    broker.on('close', () => down(() => client.end()))
    readFrames(client, (frame) => {
      const api = apiByKey.get(frame.readInt16BE(0))!
      const isCut = traffic.requests.push(api.name) - 1 === cutAt
      if (api.name === hiddenApi) return void client.destroy()
      if (frame.length > (options.requestBytesMax ?? frame.length)) return void client.destroy()
      if (index === broken?.index && api.name === broken.from && !isRepaired) {
        isBroken = true
        if (broken.how === 'dead') return kill(index)
      }
      const how = isBroken && broken?.index === index ? broken.how : null
      if (how === 'silent' || (how === 'stalled' && api.name !== 'ApiVersions')) return
      const roundTrip = Math.max(traffic.roundTrips, openTrip) + 1
      const forward = (throttleMs = 0) =>
        new Promise<void>((onResponse) => {
          const isLoading = index === loadingIndex && apisWithGroups.test(api.name)
          const sent = { api, version: frame.readInt16BE(2), roundTrip, isCut, isLoading }
          pending.set(frame.readInt32BE(4), { ...sent, throttleMs, onResponse })
          up(() => writeFrame(broker, frame), openAt)
        })
      if (!isSerial) return void forward()
      // Kafka reads a connection's next request only after it has responded to the last.
      turn = turn.then(async () => {
        if (index === paused?.index) {
          pauseEnd ??= delay(paused.durationMs)
          await pauseEnd
        }
        if (api.name === slow?.api && isSlowDue) {
          isSlowDue = false
          await delay(slow.delayMs)
        }
        usedBytes += frame.length
        const isOver = quota !== undefined && usedBytes > quota.bytes && api.name !== 'ApiVersions'
        if (isOver) usedBytes = 0
        await forward(isOver ? quota.throttleMs : 0)
        if (isOver) await delay(quota.throttleMs)
      })
    })
    readFrames(broker, (frame) => {
      const sent = pending.get(frame.readInt32BE(0))!
      pending.delete(frame.readInt32BE(0))
      usedBytes += frame.length
      sent.onResponse()
      down(() => {
        if (sent.isCut) client.destroy()
        if (client.destroyed) return
        traffic.roundTrips = Math.max(traffic.roundTrips, sent.roundTrip)
        traffic.downloadedBytes += frame.length
        writeFrame(client, rewrite(frame, sent))
      })
    })
  }

  function rewrite(frame: Buffer, { api, version, throttleMs, isLoading }: Sent): Uint8Array {
    const isVersions = api.name === 'ApiVersions'
    const isChanged = isVersions ? hiddenApi !== undefined : apisWithPorts.includes(api.name)
    const edit = options.edits?.[api.name]
    if (!isChanged && edit === undefined && throttleMs === 0 && !isLoading) return frame
    const reader = new Reader(frame)
    const header = decodeFrom(reader, responseHeader, responseHeaderVersion(api, version))
    // biome-ignore lint/suspicious/noExplicitAny: the response of any of these APIs
    const response: any = decodeFrom(reader, api.response, version)
    if (throttleMs > 0 && 'throttleTimeMs' in response) response.throttleTimeMs = throttleMs
    if (isLoading && api.name === 'ListGroups') response.groups = []
    else if (isLoading) {
      for (const group of response.groups) group.errorCode = code('NOT_COORDINATOR')
      traffic.refusals++
    }
    if (isVersions) {
      const isShown = ({ apiKey }: { apiKey: number }) => apiByKey.get(apiKey)?.name !== hiddenApi
      response.apiKeys = response.apiKeys.filter(isShown)
    }
    for (const node of [response, ...(response.brokers ?? response.coordinators ?? [])]) {
      if (proxyPorts.has(node.port)) node.port = proxyPorts.get(node.port)
    }
    edit?.(response as never)
    const writer = new Writer()
    encodeInto(writer, responseHeader, responseHeaderVersion(api, version), header)
    encodeInto(writer, api.response, version, response as never)
    return Buffer.concat(writer.finish())
  }

  const servers = await Promise.all(
    ports.map((_, index) =>
      listenOnLoopback(
        net.createServer((client) =>
          dead.has(index) ? client.resetAndDestroy() : accept(client, index),
        ),
      ),
    ),
  )
  for (const [index, { port }] of servers.entries()) proxyPorts.set(ports[index]!, port)
  return {
    addresses: servers.map(({ port }) => `127.0.0.1:${port}`),
    traffic,
    kill,
    repair(): void {
      isRepaired = true
      dead.clear()
      isBroken = false
      loadingIndex = undefined
    },
    close(): void {
      for (const socket of sockets) socket.destroy()
      for (const server of servers) server.close()
    },
  }
}

const apisWithGroups = /^(ListGroups|DescribeGroups|\w+GroupDescribe|OffsetFetch)$/
const apisWithPorts = ['Metadata', 'FindCoordinator', 'DescribeCluster']

function readFrames(socket: net.Socket, handle: (frame: Buffer) => void): void {
  const frames = new FrameReader(2 ** 30)
  socket.on('data', (chunk) => {
    try {
      frames.push(chunk, (frame) => handle(Buffer.from(frame)))
    } catch {
      // `doctor` also tries HTTP and TLS on a port that doesn't respond.
      socket.destroy()
    }
  })
}

function writeFrame(socket: net.Socket, frame: Uint8Array): void {
  socket.write(Buffer.concat([framePrefix(frame.length), frame]))
}

/** Runs actions in order, each `delayMs` after it was given, or after `notBefore`. */
function createLink(delayMs: number) {
  let last = Promise.resolve()
  return (action: () => void, notBefore = 0): void => {
    if (delayMs === 0) return action()
    const dueAt = Math.max(performance.now(), notBefore) + delayMs
    last = last.then(async () => {
      const waitMs = dueAt - performance.now()
      if (waitMs > 0) await new Promise((resolve) => setTimeout(resolve, waitMs))
      action()
    })
  }
}
