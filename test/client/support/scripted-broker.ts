import type { Address, Net, ServerSocket, Socket } from '../../../src/host/net.ts'
import { apiVersions } from '../../../src/protocol/apis/api-versions.ts'
import { apiByKey } from '../../../src/protocol/apis/index.ts'
import {
  decodeFrom,
  encodeInto,
  requestHeaderVersion,
  responseHeaderVersion,
} from '../../../src/protocol/codec.ts'
import { requestHeader, responseHeader } from '../../../src/protocol/headers.ts'
import { Reader } from '../../../src/protocol/reader.ts'
import type { AnyApi, RequestOf, ResponseOf, SentResponseOf } from '../../../src/protocol/schema.ts'
import { Writer } from '../../../src/protocol/writer.ts'
import { FrameReader, framePrefix } from '../../../src/wire/frames.ts'

export type Call = {
  readonly version: number
  readonly clientId: string | null
  readonly correlationId: number
  /** Closes the connection. */
  drop(): void
  sendRaw(bytes: Uint8Array): void
}

/** Returns the response, or null for none. */
// biome-ignore lint/suspicious/noExplicitAny: a script answers requests of any shape
export type Script = (request: any, call: Call) => Promise<unknown> | unknown

/** A broker with scripted responses, which it sends in the order of the requests. */
export class ScriptedBroker {
  readonly #scripts = new Map<number, Script>()
  readonly #sockets = new Set<Socket>()
  #server: ServerSocket | null = null
  /** The API names of all requests, in order. */
  readonly requests: string[] = []
  /** The number of requests without a response. */
  inFlight = 0

  async listen(net: Net, address: Address): Promise<void> {
    this.#server = await net.listen(address, (socket) => this.#accept(socket))
  }

  on<A extends AnyApi>(
    api: A,
    script: (
      request: RequestOf<A>,
      call: Call,
    ) => Promise<SentResponseOf<A> | null> | SentResponseOf<A> | null,
  ): this {
    this.#scripts.set(api.key, script as Script)
    return this
  }

  /** Changes the responses of the API's current script. `count` is the number of earlier ones. */
  edit<A extends AnyApi>(
    api: A,
    change: (
      response: ResponseOf<A>,
      asked: { request: RequestOf<A>; call: Call; count: number },
    ) => unknown,
  ): this {
    const script = this.#scripts.get(api.key)!
    let count = 0
    this.#scripts.set(api.key, async (request, call) => {
      const response = (await script(request, call)) as ResponseOf<A>
      await change(response, { request, call, count: count++ })
      return response
    })
    return this
  }

  /** Offers no newer version of the API. With −1, the broker lacks it. */
  limit({ key }: AnyApi, versionMax: number): this {
    return this.edit(apiVersions, (response) => {
      response.apiKeys.find(({ apiKey }) => apiKey === key)!.maxVersion = versionMax
      response.apiKeys = response.apiKeys.filter(({ maxVersion }) => maxVersion >= 0)
    })
  }

  scriptOf(api: AnyApi): Script | undefined {
    return this.#scripts.get(api.key)
  }

  /** Closes all connections, but accepts new ones. */
  dropAll(): void {
    for (const socket of [...this.#sockets]) socket.destroy()
  }

  async close(): Promise<void> {
    this.dropAll()
    await this.#server?.close()
  }

  #accept(socket: Socket) {
    this.#sockets.add(socket)
    const frames = new FrameReader(1 << 30)
    let before: Promise<void> = Promise.resolve()
    return {
      data: (chunk: Uint8Array) =>
        frames.push(chunk, (frame) => {
          this.inFlight++
          before = before
            .then(() => this.#answer(socket, Buffer.from(frame)))
            .finally(() => this.inFlight--)
        }),
      drain: () => {},
      close: () => {
        this.#sockets.delete(socket)
      },
    }
  }

  async #answer(socket: Socket, frame: Uint8Array): Promise<void> {
    const api = apiByKey.get(new Reader(frame).int16())!
    const version = new Reader(frame, 2).int16()
    const reader = new Reader(frame)
    const header = decodeFrom(reader, requestHeader, requestHeaderVersion(api, version))
    const { correlationId, clientId } = header
    this.requests.push(api.name)
    const script = this.#scripts.get(api.key)
    if (script === undefined) throw new Error(`no script for ${api.name}`)
    const isKnown = version >= api.versions[0] && version <= api.versions[1]
    const request = isKnown ? decodeFrom(reader, api.request, version) : null
    const answer = await script(request, {
      version,
      clientId,
      correlationId,
      drop: () => socket.destroy(),
      sendRaw: (bytes) => void socket.write([framePrefix(bytes.length), bytes]),
    })
    if (answer === null) return
    const writer = new Writer()
    encodeInto(writer, responseHeader, responseHeaderVersion(api, version), { correlationId })
    encodeInto(writer, api.response, version, answer as never)
    const { size } = writer
    socket.write([framePrefix(size), ...writer.finish()])
  }
}
