/**
 * Keeps a live view going while some of its requests are slow, held or retried.
 *
 * Each item, such as a group or a partition, has at most one call running, which is never cancelled.
 * The view waits a moment for it, and then goes on with the item's latest answer. Once the call is
 * overdue, the item has an error instead, until its answer comes.
 */
import type { Cluster } from '../../client/cluster.ts'
import { explainRetry } from '../../client/delays.ts'
import { isAnswer } from '../../client/last-attempt.ts'
import { done, failed, type Result, type Results } from '../../client/result.ts'
import type { Progress } from '../../client/retry.ts'
import { Unanswered } from '../../client/unavailable.ts'
import { within } from '../../client/within.ts'
import { KafkaError } from '../../protocol/errors.ts'

/** The time that a measurement may spend on its round trips. */
const findDistanceMs = (cluster: Cluster): number => 10 * cluster.recentRoundTripMs

/** How long a figure may wait for its request before it counts as unknown. */
export const findOverdueMs = (cluster: Cluster): number => 5000 + findDistanceMs(cluster)

/** How long the other items wait for a slow one. */
const findMomentMs = (cluster: Cluster): number => 1000 + findDistanceMs(cluster) / 2

/** How long a screen waits for a step of its round. A later result is still used. */
export const stepMs = 1500

/** The usual time from an answer to the item's next call, at most. */
const restMs = 2000

/** An item has no recent answer, but its call isn't overdue. */
export class Pending extends Unanswered {
  constructor({ delays, settings }: Cluster) {
    const since = settings.host.clock.monotonic() - restMs
    super(delays.lastAt >= since ? delays.explain(since).message : 'no answer yet')
  }
}

/** An item's current call. Its times are those of the monotonic clock. */
interface Entry {
  /** When the wait for the answer began. Earlier if the previous answer was getting old by then. */
  readonly dueAt: number
  /** Null while the call is queued behind another to the same broker. */
  sentAt: number | null
  answeredAt: number | null
  /** Until `answeredAt`, it's that of the previous call, if that was recent. */
  answer: Result<unknown> | null
  /** Whether that answer took more than a moment. Nothing waits for the next one then. */
  isSlow: boolean
  /** Set once `ask` has returned this call's answer. */
  isUsed: boolean
  /** Why the call was last retried. */
  cause: KafkaError | null
  /** When the item was last asked for. */
  wantedAt: number
}

export interface Question<K, V> {
  /** Tells these items from those of other questions. */
  readonly name: string
  readonly identify?: (item: K) => string
  /** An item isn't sent while its broker owes an answer, so that a slow one gets no backlog. */
  readonly findBroker?: (item: K) => number | undefined
  readonly momentMs?: number
  readonly send: (items: readonly K[], progress: Progress<K, V>) => Promise<Results<K, V>>
}

type Together<K, V> = Pick<Question<K, V>, 'name' | 'identify'> & {
  readonly send: (items: readonly K[]) => Promise<V>
}

const isRunning = ({ sentAt, answeredAt }: Entry): boolean => sentAt !== null && answeredAt === null

/** The error with which a broker has answered the call's last attempt. */
const findRefusal = ({ cause }: Entry): KafkaError | null =>
  cause && isAnswer(cause) ? cause : null

/**
 * `all` waits for every call to end, as a single report must. `first` waits for an item without a
 * recent answer until its call is overdue. With `moment`, such an item is `Pending`.
 */
export type Patience = 'all' | 'first' | 'moment'

export class Answers {
  readonly #findPatience: () => Patience
  readonly #cluster: Cluster
  readonly #entries = new Map<string, Entry>()
  #prunedAt = 0

  constructor(cluster: Cluster, findPatience = (): Patience => 'all') {
    this.#cluster = cluster
    this.#findPatience = findPatience
  }

  /** Sends the items that have no call yet. */
  async ask<K, V>(items: readonly K[], question: Question<K, V>): Promise<Results<K, V>> {
    if (items.length === 0) return new Map()
    if (this.#findPatience() === 'all') return question.send(items, {})
    const { name, identify = String, findBroker } = question
    const [now, overdueMs] = [this.#now(), findOverdueMs(this.#cluster)]
    this.#prune(now - overdueMs)
    const entries = items.map((item) => {
      const key = `${name} ${identify(item)}`
      return [
        item,
        this.#renew(key, { now, overdueMs, isPaced: findBroker !== undefined }),
      ] as const
    })
    const owed = entries.filter(([, entry]) => isRunning(entry) && findRefusal(entry) === null)
    const busy = new Set(owed.flatMap(([item]) => findBroker?.(item) ?? []))
    const due = entries.filter(
      ([item, { sentAt }]) => sentAt === null && !busy.has(findBroker?.(item) ?? -1),
    )
    if (due.length > 0) await this.#send(new Map(due), question, overdueMs)
    return this.#collect(entries, this.#now() - overdueMs) as Results<K, V>
  }

  /** The same for a call that has one answer for all of its items. */
  askTogether<K, V>(items: readonly K[], question: Together<K, V>): Promise<Results<K, V>> {
    const send = async (some: readonly K[]) => {
      const answer = done(await question.send(some))
      return new Map(some.map((item) => [item, answer]))
    }
    return this.ask(items, { ...question, send })
  }

  /** The same for a call without items. */
  async askOnce<V>(name: string, send: () => Promise<V>): Promise<Result<V>> {
    return (await this.askTogether([''], { name, send })).get('')!
  }

  /** The same for calls that store what they find. Each item gets its own, without a pause. */
  async run<K>(
    name: string,
    items: readonly K[],
    call: (item: K) => Promise<unknown>,
  ): Promise<void> {
    const send: Question<K, unknown>['send'] = async (due, { onResult }) => {
      await Promise.all(due.map((item) => call(item).then(() => onResult?.(item, done(null)))))
      return new Map()
    }
    await this.ask(items, { name, send, momentMs: stepMs, findBroker: () => undefined })
  }

  /** When the item's oldest running call was sent, for any question. Infinite without one. */
  findSentAt(item: string | number): number {
    const own = [...this.#entries].filter(([key, at]) => isRunning(at) && key.endsWith(` ${item}`))
    return Math.min(...own.map(([, { sentAt }]) => sentAt!))
  }

  /** The item's current call, or else a new one. */
  #renew(
    key: string,
    { now, overdueMs, isPaced }: { now: number; overdueMs: number; isPaced: boolean },
  ): Entry {
    const last = this.#entries.get(key)
    if (last !== undefined) last.wantedAt = now
    if (last?.answeredAt === null) return last
    const recent = last !== undefined && now - last.answeredAt < overdueMs ? last : null
    // The next slow call would hold up the requests that a late answer leads to.
    if (recent?.answer?.ok && !recent.isUsed && !isPaced) return recent
    const entry: Entry = {
      dueAt: Math.min(now, (recent?.answeredAt ?? now) + restMs),
      sentAt: null,
      answeredAt: null,
      answer: recent?.answer ?? null,
      isSlow: recent?.isSlow ?? false,
      isUsed: false,
      cause: null,
      wantedAt: now,
    }
    this.#entries.set(key, entry)
    return entry
  }

  #collect<K>(entries: readonly (readonly [K, Entry])[], overdueAt: number): Results<K, unknown> {
    // Creating an error is slow, and thousands of items may have the same.
    const errors = new Map<unknown, Result<never>>()
    const findResult = (entry: Entry): Result<unknown> => {
      entry.isUsed = entry.answeredAt !== null
      const isOverdue = !entry.isUsed && entry.dueAt <= overdueAt
      if (!isOverdue && entry.answer !== null) return entry.answer
      const kind = isOverdue && (findRefusal(entry)?.error ?? entry.dueAt)
      if (!errors.has(kind))
        errors.set(kind, failed(isOverdue ? this.#explain(entry) : new Pending(this.#cluster)))
      return errors.get(kind)!
    }
    return new Map(entries.map(([item, entry]) => [item, findResult(entry)]))
  }

  async #send<K, V>(
    due: Map<K, Entry>,
    { send, momentMs = findMomentMs(this.#cluster) }: Question<K, V>,
    overdueMs: number,
  ): Promise<void> {
    const { clock } = this.#cluster.settings.host
    const sentAt = this.#now()
    for (const entry of due.values()) entry.sentAt = sentAt
    let onAnswer = (_: Entry) => {}
    const onResult = (item: K, answer: Result<V> | null) => {
      const entry = due.get(item)!
      if (entry.answeredAt !== null) return
      entry.answeredAt = this.#now()
      entry.answer = answer
      entry.isSlow = entry.answeredAt - sentAt > momentMs
      onAnswer(entry)
    }
    const onRetry = (item: K, cause: KafkaError) => {
      due.get(item)!.cause = cause
    }
    const sending = send([...due.keys()], { onResult, onRetry }).then(
      (results) => {
        for (const [item, result] of results) onResult(item, result)
      },
      (error) => {
        const isForeseen = error instanceof KafkaError
        if (!isForeseen) onAnswer = () => {}
        for (const item of due.keys()) onResult(item, isForeseen ? failed(error) : null)
        if (!isForeseen) throw error
      },
    )
    const wait = async (timeoutMs: number, isAwaited: (entry: Entry) => boolean) => {
      const left = new Set(
        [...due.values()].filter((at) => at.answeredAt === null && isAwaited(at)),
      )
      const answered = new Promise<void>((resolve) => {
        onAnswer = (entry) => left.delete(entry) && left.size === 0 && resolve()
        if (left.size === 0) resolve()
      })
      await within(clock, timeoutMs, Promise.race([sending, answered]))
    }
    await wait(momentMs, ({ isSlow }) => !isSlow)
    // A timer may fire a little early, and the call must be overdue afterwards.
    const leftMs = sentAt + overdueMs + 10 - this.#now()
    if (this.#findPatience() === 'first') await wait(leftMs, ({ answer }) => answer === null)
  }

  #explain(entry: Entry): KafkaError {
    const refusal = findRefusal(entry)
    return refusal === null ? this.#cluster.delays.explain(entry.dueAt) : explainRetry(refusal)
  }

  /** Forgets the items that nobody has asked for since that time. */
  #prune(before: number): void {
    if (this.#prunedAt > before) return
    this.#prunedAt = this.#now()
    for (const [key, entry] of this.#entries) {
      if (!isRunning(entry) && Math.max(entry.wantedAt, entry.answeredAt ?? 0) < before)
        this.#entries.delete(key)
    }
  }

  #now(): number {
    return this.#cluster.settings.host.clock.monotonic()
  }
}
