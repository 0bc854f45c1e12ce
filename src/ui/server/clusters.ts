/**
 * Leads each call of the page to its cluster. A call for the cluster of the command line has a
 * plain name, such as `watch`. A call for another one has the name `CLUSTER/watch`.
 */
import type { Clock } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { ClusterChoice } from '../api.ts'
import type { Calls, Reply } from './web-server.ts'

export interface OpenCluster {
  readonly calls: Calls
  close(): void
}

export interface ClustersOptions {
  /** The cluster of the command line. Its owner closes it. */
  readonly first: Calls
  /** The clusters between which the page may change. */
  readonly choices: () => readonly ClusterChoice[]
  /** Throws if the page may not show this cluster. */
  readonly open: (id: string) => Promise<OpenCluster>
  readonly clock: Clock
}

/** After this time without a call, the console no longer sends requests to another cluster. */
export const idleMs = 60_000

interface Other {
  readonly opened: Promise<OpenCluster>
  running: number
  cancelClose: () => void
}

export class Clusters implements Calls {
  readonly stringify: Calls['stringify']
  readonly parse: Calls['parse']
  readonly explain: Calls['explain']
  readonly #options: ClustersOptions
  readonly #others = new Map<string, Other>()

  constructor(options: ClustersOptions) {
    this.#options = options
    this.stringify = options.first.stringify
    this.parse = options.first.parse
    this.explain = options.first.explain
  }

  async call(path: string, input: unknown, reply: Reply): Promise<unknown> {
    const slash = path.lastIndexOf('/')
    const name = path.slice(slash + 1)
    if (name === 'clusters') return this.#options.choices()
    if (slash < 0) return this.#options.first.call(name, input, reply)
    const id = decoded(path.slice(0, slash))
    const other = this.#others.get(id) ?? this.#open(id)
    other.cancelClose()
    other.running++
    try {
      return await (await other.opened).calls.call(name, input, reply)
    } finally {
      if (--other.running === 0 && this.#others.get(id) === other) {
        other.cancelClose = this.#options.clock.schedule(idleMs, () => this.#close(id))
      }
    }
  }

  #open(id: string): Other {
    const other: Other = { opened: this.#options.open(id), running: 0, cancelClose: () => {} }
    this.#others.set(id, other)
    // The next call tries again.
    other.opened.catch(() => this.#others.delete(id))
    return other
  }

  #close(id: string): void {
    const { opened, cancelClose } = this.#others.get(id)!
    this.#others.delete(id)
    cancelClose()
    opened.then(
      (cluster) => cluster.close(),
      () => {},
    )
  }

  close(): void {
    for (const id of [...this.#others.keys()]) this.#close(id)
  }
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw new KafkaError('INVALID_REQUEST', 'invalid cluster name')
  }
}
