/**
 * The connection to a cluster's `jackdaw start --foreground`. That process starts the brokers on
 * behalf of other commands, so that all of them end with it. Each message is a line of JSON.
 */
import { StringDecoder } from 'node:string_decoder'
import { type Deferred, deferred } from '../base/deferred.ts'
import { parseJsonOrNull } from '../base/or-null.ts'
import { pollUntil } from '../host/clock.ts'
import { isListening } from '../host/listener-probe.ts'
import { type Socket, type SocketEvents, systemNet } from '../host/net.ts'
import type { DetachedProcess } from '../host/processes.ts'
import { isSocketMissing } from '../host/socket-files.ts'
import {
  brokerIds,
  ClusterError,
  type ClusterHost,
  runningProcess,
  stopBrokers,
} from './brokers.ts'
import { foregroundSocketPath, type Home } from './home.ts'

export type Exit = Awaited<DetachedProcess['ended']>

export type ForegroundRequest =
  | { readonly kind: 'launch'; readonly id: number; readonly overrides: readonly string[] }
  | { readonly kind: 'stopping' | 'stopped'; readonly ids: readonly number[] }

export type ForegroundEvent =
  | { readonly kind: 'launched'; readonly id: number; readonly pid: number }
  | { readonly kind: 'refused'; readonly id: number; readonly reason: string }
  | { readonly kind: 'exited'; readonly pid: number; readonly exit: Exit }

export const foregroundGoneText = '"jackdaw start --foreground" is no longer running this cluster'
const answerTimeoutMs = 60_000
const exitTimeoutMs = 10_000
const exitPollMs = 20

export function sendMessage(socket: Socket, message: ForegroundRequest | ForegroundEvent): void {
  socket.write([Buffer.from(`${JSON.stringify(message)}\n`)])
}

/** Ignores lines that aren't JSON. */
export function receiveMessages<Message>(
  take: (message: Message) => void,
  close: () => void,
): SocketEvents {
  const decoder = new StringDecoder('utf8')
  let rest = ''
  const data = (chunk: Uint8Array) => {
    const lines = (rest + decoder.write(Buffer.from(chunk))).split('\n')
    rest = lines.pop()!
    for (const line of lines) {
      const message = parseJsonOrNull(line)
      if (message !== null) take(message as Message)
    }
  }
  return { data, drain() {}, close }
}

/** While a link is open, the foreground process waits even if no broker is running. */
export class ForegroundLink {
  readonly #host: ClusterHost
  readonly #launches = new Map<number, Deferred<DetachedProcess>>()
  readonly #exits = new Map<number, Deferred<Exit>>()
  #socket: Socket | null = null

  /** Null if the cluster doesn't run in the foreground. */
  static async open(host: ClusterHost, home: Home): Promise<ForegroundLink | null> {
    const path = foregroundSocketPath(home)
    if (isSocketMissing(path)) return null
    const link = new ForegroundLink(host)
    const events = receiveMessages<ForegroundEvent>(
      (event) => link.#take(event),
      () => link.#end(),
    )
    link.#socket = await systemNet.connect({ path }, events).catch(() => null)
    return link.isOpen ? link : null
  }

  private constructor(host: ClusterHost) {
    this.#host = host
  }

  get isOpen(): boolean {
    return this.#socket !== null
  }

  launch(id: number, overrides: readonly string[]): Promise<DetachedProcess> {
    if (this.#socket === null) return Promise.reject(new ClusterError(foregroundGoneText))
    const launch = deferred<DetachedProcess>()
    this.#launches.set(id, launch)
    sendMessage(this.#socket, { kind: 'launch', id, overrides })
    const cancel = this.#host.clock.schedule(answerTimeoutMs, () => {
      const problem = `"jackdaw start --foreground" did not respond within ${answerTimeoutMs / 1000} s`
      launch.reject(new ClusterError(`${problem}\nIf you have suspended it, resume it with fg.`))
    })
    return launch.promise.finally(cancel)
  }

  /** Sent before and after `jackdaw stop` signals these brokers. */
  report(kind: 'stopping' | 'stopped', ids: readonly number[]): void {
    if (this.#socket !== null) sendMessage(this.#socket, { kind, ids })
  }

  close(): void {
    this.#socket?.end()
  }

  #take(event: ForegroundEvent): void {
    if (event.kind === 'launched') {
      const exit = deferred<Exit>()
      this.#exits.set(event.pid, exit)
      this.#launches.get(event.id)?.resolve({ pid: event.pid, ended: exit.promise, send() {} })
    } else if (event.kind === 'refused') {
      this.#launches.get(event.id)?.reject(new ClusterError(event.reason))
    } else {
      this.#exits.get(event.pid)?.resolve(event.exit)
    }
  }

  #end(): void {
    this.#socket = null
    for (const launch of this.#launches.values())
      launch.reject(new ClusterError(foregroundGoneText))
    // This is how a broker exits when its starter is gone.
    for (const exit of this.#exits.values()) exit.resolve({ code: 0, signal: null })
  }
}

/** Keeps a cluster in the foreground while `work` stops and starts its brokers. */
export async function withForeground<T>(
  host: ClusterHost,
  home: Home,
  work: (link: ForegroundLink | null) => Promise<T>,
): Promise<T> {
  const link = await ForegroundLink.open(host, home)
  try {
    return await work(link)
  } finally {
    link?.close()
  }
}

/** Like `stopBrokers`. If none is left, it also waits for the end of a foreground process. */
export async function stopOnPurpose(
  host: ClusterHost,
  home: Home,
  ids: readonly number[],
): Promise<number[]> {
  const stopped = await withForeground(host, home, async (link) => {
    link?.report('stopping', ids)
    const reached = await stopBrokers(host, home, ids)
    link?.report('stopped', ids)
    return reached
  })
  const isSettled = async () =>
    !(await isListening(foregroundSocketPath(home))) ||
    brokerIds(host, home).some((id) => !ids.includes(id) && runningProcess(host, home, id) !== null)
  await pollUntil(host.clock, isSettled, { timeoutMs: exitTimeoutMs, intervalMs: exitPollMs })
  return stopped
}
