/**
 * Measures one request for the client's quotas. A client that exceeds one learns how long it must
 * wait, and its connection is not read from for this time (KIP-219).
 *
 * A Fetch is measured by its handler, because a throttled one gets no records. The controller
 * measures created and deleted partitions. Both return their throttle time in the response.
 */
import { fetch } from '../../protocol/apis/fetch.ts'
import { produce } from '../../protocol/apis/produce.ts'
import type { AnyApi, RequestOf } from '../../protocol/schema.ts'
import type { Broker } from '../broker.ts'
import { followerOf } from '../fetching/read-partitions.ts'
import { type Call, isOnControllerListener } from '../handlers/handler.ts'

export interface MeteredRequest {
  readonly api: AnyApi
  readonly request: unknown
  readonly call: Call
  /** With its header. */
  readonly sizeBytes: number
  /** Stops reading from the client for this time. */
  readonly mute: (throttleMs: number) => void
}

type AnyResponse = { readonly throttleTimeMs?: number } | null

/** `request_percentage` counts the share of each second that the broker's thread works. */
const percentPerMs = 0.1

export class RequestMeter {
  readonly #broker: Broker
  readonly #metered: MeteredRequest
  readonly #isExempt: boolean
  #workSince: number
  #workMs = 0

  constructor(broker: Broker, metered: MeteredRequest) {
    this.#broker = broker
    this.#metered = metered
    this.#isExempt = isExempt(metered)
    this.#workSince = broker.clock.monotonic()
  }

  /** Called when the handler has returned. If it waits for something, that time does not count. */
  handled(): void {
    this.#workMs += this.#broker.clock.monotonic() - this.#workSince
  }

  /** Returns the response with the client's throttle time. */
  throttled<R extends AnyResponse>(response: R): R {
    this.#workSince = this.#broker.clock.monotonic()
    const throttleTimeMs = Math.max(
      response?.throttleTimeMs ?? 0,
      this.#producerThrottleMs(),
      this.#recordWork(),
    )
    if (throttleTimeMs === 0) return response
    this.#metered.mute(throttleTimeMs)
    return response === null ? response : { ...response, throttleTimeMs }
  }

  /** As in Kafka, the work for the response counts when the client sends its next request. */
  encoded(): void {
    this.#workMs = this.#broker.clock.monotonic() - this.#workSince
    this.#recordWork()
  }

  /** As in Kafka, all bytes of the request count, also those of partitions with an error. */
  #producerThrottleMs(): number {
    const { api, call, sizeBytes } = this.#metered
    if (api.key !== produce.key) return 0
    return this.#broker.quotas.record('producer_byte_rate', call, sizeBytes)
  }

  /** A client waits at most as long as one sample of the rate. */
  #recordWork(): number {
    if (this.#isExempt) return 0
    const { quotas } = this.#broker
    const percent = this.#workMs * percentPerMs
    const throttleMs = quotas.record('request_percentage', this.#metered.call, percent)
    return Math.min(throttleMs, quotas.windows.sampleMs)
  }
}

/**
 * Brokers and controllers must not wait, because the cluster depends on them. Neither does a
 * producer with acks=0, which would not learn of it.
 */
function isExempt({ api, request, call }: MeteredRequest): boolean {
  // Only listeners of the quorum serve Vote requests.
  if (api.clusterAction || isOnControllerListener(call)) return true
  if (api.key === fetch.key) return followerOf(request as RequestOf<typeof fetch>, call) !== null
  return api.key === produce.key && (request as RequestOf<typeof produce>).acks === 0
}
