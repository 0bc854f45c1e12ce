import { KafkaError } from '../protocol/errors.ts'
import type { Cluster } from './cluster.ts'
import type { MetadataResponse } from './metadata-cache.ts'

/** A running call for metadata, for a caller that decides by itself how long to wait for it. */
export class MetadataCall {
  readonly response: Promise<MetadataResponse>
  /** The time from the start of the call until its latest request was sent. */
  unavailableMs = 0
  /** The error of the latest attempt that has failed. */
  lastError: KafkaError | null = null

  /** The call creates no topic, and keeps retrying for longer than `waitMs`. */
  constructor(cluster: Cluster, topics: readonly string[], waitMs: number) {
    const { host, defaultApiTimeoutMs } = cluster.settings
    const beganAt = host.clock.monotonic()
    const call = { callName: 'metadata', timeoutMs: waitMs + defaultApiTimeoutMs }
    this.response = cluster.retrying(call, async () => {
      try {
        const on = await cluster.any()
        this.unavailableMs = host.clock.monotonic() - beganAt
        return await cluster.metadata(topics, { on })
      } catch (error) {
        if (error instanceof KafkaError) this.lastError = error
        throw error
      }
    })
  }
}
