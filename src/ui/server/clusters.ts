/**
 * Leads each call of the page to its cluster, and refuses it if the page shows another one. A call
 * for the cluster of the command line has a plain name, such as `watch`. A call for another one has
 * the name `CLUSTER/watch`.
 */
import { capitalize } from '../../base/format.ts'
import { UserError } from '../../base/user-error.ts'
import type { Clock } from '../../host/clock.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { ClusterIdentity, Target } from '../api.ts'
import type { CallValue, Line } from '../calls.ts'
import { fromWire, toWire } from '../wire.ts'
import { type AnyHandler, type CallTable, findHandler, type Permission } from './console.ts'
import type { Calls, Reply } from './web-server.ts'

export interface OpenCluster {
  readonly table: CallTable
  readonly permission: Permission
  /** What the cluster is, as far as its brokers have told. */
  findTarget(): Target
  /**
   * Whether the profile has changed, or another cluster answers at the address. Before a change, it
   * asks the brokers instead of relying on their last answer.
   */
  isOutdated(call: { readonly isChange: boolean }): Promise<boolean>
  /** Makes the commands that a message suggests act on this cluster. */
  readonly completeAdvice?: ((text: string) => string) | undefined
  close(): void
}

export interface ClustersOptions {
  /** The cluster of the command line, whose ID is empty. */
  readonly first: OpenCluster
  /** The clusters between which the page may change. */
  readonly choices: () => CallValue<'clusters'>
  /** Throws if the page may not show this cluster. */
  readonly open: (id: string) => Promise<OpenCluster>
  readonly clock: Clock
}

/** After this time without a call, the console no longer sends requests to another cluster. */
export const idleMs = 60_000

interface Entry {
  readonly opened: Promise<OpenCluster>
  /** Each running call has one, which stops it if it only reads. */
  readonly calls: Set<AbortController>
  /** A retired entry takes no more calls, and is closed when its last one has ended. */
  isRetired: boolean
  cancelIdle: () => void
}

class OtherCluster extends Error {}

export class Clusters implements Calls {
  readonly stringify = toWire
  readonly parse = fromWire
  readonly #options: ClustersOptions
  readonly #entries = new Map<string, Entry>()

  constructor(options: ClustersOptions) {
    this.#options = options
    this.#add('', Promise.resolve(options.first))
  }

  explain(error: unknown): Line<never> {
    const text = capitalize(describeError(error))
    return error instanceof OtherCluster ? { error: text, isOtherCluster: true } : { error: text }
  }

  /** `shown` is null for a script, and for a page that shows nothing yet. */
  async call(
    path: string,
    input: unknown,
    reply: Reply,
    shown: ClusterIdentity | null,
  ): Promise<unknown> {
    const slash = path.lastIndexOf('/')
    const name = path.slice(slash + 1)
    if (name === 'clusters') return this.#options.choices()
    const id = slash < 0 ? '' : decoded(path.slice(0, slash))
    for (;;) {
      const entry = this.#entries.get(id) ?? this.#add(id, this.#options.open(id))
      const stop = new AbortController()
      entry.cancelIdle()
      entry.calls.add(stop)
      try {
        const cluster = await entry.opened
        const handler = findHandler(cluster.table, cluster.permission, name)
        const isChange = handler.isChange === true
        // A call for another location is refused without asking brokers that may be unreachable.
        const isHere = shown === null || shown.location === cluster.findTarget().location
        if (await cluster.isOutdated({ isChange: isChange && isHere })) this.#retire(id, entry)
        if (entry.isRetired) continue
        const target = cluster.findTarget()
        if (!isSameCluster(target, shown)) throw explainMismatch(target, shown)
        if (!isChange) return await read(cluster, handler, { input, reply, shown, stop })
        cluster.permission.ensureMayChange()
        return await handler.run(input, reply).catch((error: unknown) => {
          const text = describeError(error)
          throw new UserError(cluster.completeAdvice?.(text) ?? text)
        })
      } finally {
        entry.calls.delete(stop)
        if (entry.calls.size === 0) this.#rest(id, entry)
      }
    }
  }

  #add(id: string, opened: Promise<OpenCluster>): Entry {
    const entry: Entry = { opened, calls: new Set(), isRetired: false, cancelIdle() {} }
    this.#entries.set(id, entry)
    // The next call tries again.
    opened.catch(() => this.#retire(id, entry))
    return entry
  }

  #rest(id: string, entry: Entry): void {
    if (entry.isRetired) close(entry)
    else if (id !== '')
      entry.cancelIdle = this.#options.clock.schedule(idleMs, () => this.#retire(id, entry))
  }

  #retire(id: string, entry: Entry): void {
    if (entry.isRetired) return
    entry.isRetired = true
    this.#entries.delete(id)
    for (const stop of entry.calls) stop.abort(new UserError(reopenedText))
    if (entry.calls.size === 0) close(entry)
  }

  close(): void {
    for (const entry of this.#entries.values()) {
      entry.cancelIdle()
      close(entry)
    }
    this.#entries.clear()
  }
}

const reopenedText = "The connection was opened again, because the cluster's settings changed."

interface Reading {
  readonly input: unknown
  readonly reply: Reply
  readonly shown: ClusterIdentity | null
  readonly stop: AbortController
}

/** Checks every value too, because another cluster can take the address while a stream runs. */
async function read(
  cluster: OpenCluster,
  handler: AnyHandler,
  { input, reply, shown, stop }: Reading,
): Promise<unknown> {
  let seen = shown
  const check = () => {
    const target = cluster.findTarget()
    if (!isSameCluster(target, seen)) stop.abort(explainMismatch(target, seen))
    else if (target.clusterId !== '') seen = target
    return !stop.signal.aborted
  }
  if (reply.signal.aborted) return
  reply.signal.addEventListener('abort', () => stop.abort())
  const send = async (value: unknown) => (check() ? reply.send(value) : undefined)
  return handler.run(input, { signal: stop.signal, send }).finally(() => {
    if (!check()) throw stop.signal.reason
  })
}

function close({ opened }: Entry): void {
  opened.then(
    (cluster) => cluster.close(),
    () => {},
  )
}

/** A cluster that hasn't answered has no ID, which is no evidence of another cluster. */
const isSameCluster = ({ location, clusterId }: Target, shown: ClusterIdentity | null): boolean =>
  shown === null ||
  (shown.location === location &&
    (shown.clusterId === clusterId || shown.clusterId === '' || clusterId === ''))

function explainMismatch(target: Target, shown: ClusterIdentity | null): OtherCluster {
  const now =
    shown?.location === target.location
      ? `another cluster now answers as ${target.title}`
      : `this address now serves ${target.title}`
  return new OtherCluster(`The cluster changed: ${now}. Reload the page to continue there.`)
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw new KafkaError('INVALID_REQUEST', 'invalid cluster name')
  }
}
