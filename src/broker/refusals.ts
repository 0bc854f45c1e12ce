/**
 * Remembers which clients got an error or had to wait, since clients often do not report it.
 * `jackdaw why` asks for it.
 */
import type { Clock } from '../host/clock.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { consumerGroupHeartbeat } from '../protocol/apis/consumer-group-heartbeat.ts'
import { fetch } from '../protocol/apis/fetch.ts'
import { initProducerId } from '../protocol/apis/init-producer-id.ts'
import { joinGroup } from '../protocol/apis/join-group.ts'
import { metadata } from '../protocol/apis/metadata.ts'
import { produce } from '../protocol/apis/produce.ts'
import { shareFetch } from '../protocol/apis/share-fetch.ts'
import { errorName } from '../protocol/errors.ts'
import { type Principal, principalText } from '../protocol/principal.ts'
import type { AnyApi } from '../protocol/schema.ts'

export interface Refusal {
  readonly api: string
  /** Empty if the request names no topic. */
  readonly topic: string
  /** Empty if the request names no group. */
  readonly group: string
  readonly clientId: string
  readonly clientHost: string
  /** Such as `User:anna`. */
  readonly principal: string
  /** `NONE` if the client only had to wait, because of a quota. */
  readonly error: string
  readonly count: number
  readonly throttledMs: number
  readonly firstAt: number
  readonly lastAt: number
}

const refusalsMax = 500

type Handled = {
  readonly api: AnyApi
  /** Empty if the request names none. */
  readonly group: string
  readonly call: {
    readonly clientId: string | null
    readonly clientHost: string
    readonly principal: Principal
  }
  readonly response: unknown
  readonly broker: {
    readonly clock: Pick<Clock, 'now'>
    readonly image: Pick<MetadataImage, 'topicsById'>
  }
}

/** The fields that these responses have in common. Older versions leave some of them out. */
type AnyResponse = {
  readonly errorCode?: number
  readonly throttleTimeMs?: number
  readonly topics?: readonly { readonly errorCode: number; readonly name?: string | null }[]
  readonly responses?: readonly {
    readonly name?: string
    readonly topic?: string
    readonly topicId?: string
    readonly partitionResponses?: readonly { readonly errorCode: number }[]
    readonly partitions?: readonly { readonly errorCode?: number }[]
  }[]
}

type TopicResponse = NonNullable<AnyResponse['responses']>[number]

/** Newer versions have topic ids instead of names. */
const topicOf = ({ name, topic, topicId = '' }: TopicResponse, { broker }: Handled) =>
  name || topic || broker.image.topicsById.get(topicId)?.name

const watched: ReadonlySet<number> = new Set(
  [produce, fetch, shareFetch, metadata, joinGroup, consumerGroupHeartbeat, initProducerId].map(
    ({ key }) => key,
  ),
)

export class Refusals {
  /** Ordered by the last occurrence, oldest first. */
  readonly #refusals = new Map<string, Refusal>()

  since(at: number): Refusal[] {
    return [...this.#refusals.values()].filter(({ lastAt }) => lastAt >= at)
  }

  observe(handled: Handled): void {
    const { api, response } = handled
    if (!watched.has(api.key) || response === null) return
    const { errorCode = 0, throttleTimeMs = 0, topics, responses } = response as AnyResponse
    if (errorCode !== 0) this.#add(handled, { errorCode })
    if (throttleTimeMs > 0) {
      const [first] = responses ?? []
      const topic = first === undefined ? undefined : topicOf(first, handled)
      this.#add(handled, { throttleTimeMs, topic })
    }
    if (api.key === metadata.key) {
      for (const topic of topics ?? []) {
        if (topic.errorCode !== 0) this.#add(handled, { ...topic, topic: topic.name })
      }
      return
    }
    for (const topic of responses ?? []) {
      const failed = (topic.partitionResponses ?? topic.partitions)?.find(
        (each) => (each.errorCode ?? 0) !== 0,
      )
      if (failed === undefined) continue
      this.#add(handled, { errorCode: failed.errorCode!, topic: topicOf(topic, handled) })
    }
  }

  #add(
    { api, group, call, broker }: Handled,
    {
      errorCode = 0,
      throttleTimeMs = 0,
      topic,
    }: { errorCode?: number; throttleTimeMs?: number; topic?: string | null | undefined },
  ): void {
    const refusal = {
      api: api.name,
      topic: topic ?? '',
      group,
      clientId: call.clientId ?? '',
      clientHost: call.clientHost,
      principal: principalText(call.principal),
      error: errorName(errorCode),
    }
    const key = Object.values(refusal).join('\n')
    const known = this.#refusals.get(key)
    const at = broker.clock.now()
    this.#refusals.delete(key)
    this.#refusals.set(key, {
      ...refusal,
      count: (known?.count ?? 0) + 1,
      throttledMs: (known?.throttledMs ?? 0) + throttleTimeMs,
      firstAt: known?.firstAt ?? at,
      lastAt: at,
    })
    if (this.#refusals.size > refusalsMax) {
      this.#refusals.delete(this.#refusals.keys().next().value!)
    }
  }
}
