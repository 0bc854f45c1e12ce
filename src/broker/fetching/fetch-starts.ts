/**
 * Where each connected consumer started to fetch. Until a group commits, nothing else shows whether
 * its member is working through the whole partition or skipped to the end.
 */
import type { FetchTarget } from './fetch-target.ts'

export interface FetchStart {
  readonly topic: string
  readonly partition: number
  readonly clientId: string
  readonly clientHost: string
  /** The time of the connection's first fetch from the partition. */
  readonly at: number
  /** The lowest offset that the connection has fetched. */
  offset: bigint
}

type Client = {
  readonly clientId: string | null
  readonly clientHost: string
  readonly disconnected: AbortSignal
}

type Fetched = {
  readonly name: string | null
  readonly target: FetchTarget
  readonly outcome: { readonly error: string }
}

type ByPartition = Map<string, Map<number, FetchStart>>

export class FetchStarts {
  readonly #connections = new Map<AbortSignal, ByPartition>()

  record(call: Client, fetched: readonly Fetched[], at: number): void {
    if (call.disconnected.aborted) return
    const topics = this.#connections.get(call.disconnected) ?? this.#track(call.disconnected)
    for (const { name: topic, target, outcome } of fetched) {
      if (topic === null || outcome.error !== 'NONE') continue
      const { partition, fetchOffset: offset } = target.requested
      const start = topics.get(topic)?.get(partition)
      if (start === undefined) {
        if (!topics.has(topic)) topics.set(topic, new Map())
        const client = { clientId: call.clientId ?? '', clientHost: call.clientHost }
        topics.get(topic)!.set(partition, { topic, partition, ...client, at, offset })
      } else if (offset < start.offset) start.offset = offset
    }
  }

  list(topic: string, partitions: readonly number[]): FetchStart[] {
    return [...this.#connections.values()].flatMap((topics) =>
      partitions.flatMap((partition) => topics.get(topic)?.get(partition) ?? []),
    )
  }

  #track(disconnected: AbortSignal): ByPartition {
    const topics: ByPartition = new Map()
    this.#connections.set(disconnected, topics)
    disconnected.addEventListener('abort', () => this.#connections.delete(disconnected), {
      once: true,
    })
    return topics
  }
}
