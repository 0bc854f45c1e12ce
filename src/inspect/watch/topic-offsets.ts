/** Keeps the start and end offsets of the topics on the screen, and of the others in rotation. */
import type { Clock } from '../../host/clock.ts'
import type { KafkaError } from '../../protocol/errors.ts'
import { debuggingConsumer } from '../../protocol/replica-ids.ts'
import type { Brokers } from './brokers.ts'
import { earliest, latest, ledBy, readOffsetsOn } from './read-offsets.ts'
import type { TopicSamples } from './topic-samples.ts'

/**
 * The maximum number of partitions in each round. Jackdaw needs 1.5 µs for one partition in a
 * Metadata or ListOffsets request. With this limit, a console uses at most 2 % of a core.
 */
export const partitionsPerRound = 5000
const startsIntervalMs = 10_000

interface TopicFocus {
  readonly isEverything: boolean
  readonly topics: ReadonlySet<string>
  /** The topics whose partitions are shown. */
  readonly detailedTopics: ReadonlySet<string>
}

/** By broker and partition. */
type ReplicaEnds = Map<number, ReadonlyMap<number, bigint>>

interface Parts {
  readonly clock: Clock
  readonly brokers: Brokers
  readonly topics: ReadonlyMap<string, TopicSamples>
  /** Called when a broker begins to return errors. */
  readonly onNewError: () => void
}

export class TopicOffsets {
  /** The brokers whose last lookup failed. The error only counts once it has repeated. */
  readonly errors = new Map<number, KafkaError | null>()
  /** Only of the detailed topics. */
  readonly #replicaEnds = new Map<string, ReplicaEnds>()
  readonly #clock: Clock
  readonly #brokers: Brokers
  readonly #topics: Parts['topics']
  readonly #onNewError: () => void
  #startsDueAt = 0
  #nextTopic = 0

  constructor({ clock, brokers, topics, onNewError }: Parts) {
    this.#clock = clock
    this.#brokers = brokers
    this.#topics = topics
    this.#onNewError = onNewError
  }

  findReplicaEnds(topic: string): ReplicaEnds {
    return this.#replicaEnds.get(topic) ?? new Map()
  }

  /** Forgets the ends of the replicas that `isKept` rejects. */
  filterReplicaEnds(isKept: (topic: string, brokerId: number) => boolean): void {
    for (const [topic, byBroker] of this.#replicaEnds) {
      for (const id of byBroker.keys()) if (!isKept(topic, id)) byBroker.delete(id)
      if (byBroker.size === 0) this.#replicaEnds.delete(topic)
    }
  }

  /** Makes the next round read the start offsets too. */
  refreshStarts(): void {
    this.#startsDueAt = 0
  }

  async read(ids: readonly number[], focus: TopicFocus): Promise<void> {
    const now = this.#clock.monotonic()
    const due = this.#dueTopics(focus)
    for (const topic of due) topic.markDue(now)
    const isSlowDue = now >= this.#startsDueAt
    const startsDue = [...due].filter(({ lacksStart }) => isSlowDue || lacksStart)
    if (isSlowDue) this.#startsDueAt = now + startsIntervalMs
    const { detailedTopics } = focus
    const at = this.#clock.now()
    const ended = await this.#brokers.each('ends', ids, async (connection, id) => {
      const errors: KafkaError[] = []
      const onError = (error: KafkaError) => void errors.push(error)
      const ends = await readOffsetsOn(connection, ledBy(due, id), latest, { onError })
      for (const [name, offsets] of ends) {
        this.#topics.get(name)?.setEnds(at, offsets, { isDetailed: detailedTopics.has(name) })
      }
      const wanted = ledBy(startsDue, id)
      const starts = await readOffsetsOn(connection, wanted, earliest, { onError })
      for (const [name, partitions] of wanted) {
        const unknown = partitions.map((partition) => ({ partition, offset: null }))
        this.#topics.get(name)?.setStarts([...unknown, ...(starts.get(name) ?? [])])
      }
      this.#noteError(id, errors[0])
    })
    for (const topic of due) {
      topic.expire((_, id) => ended.has(id) || this.#brokers.findOutage(id) !== null)
      topic.finish(at)
    }
    for (const name of detailedTopics) await this.#readReplicas(ids, name)
  }

  /** After an election or a deletion, new metadata ends the errors. */
  #noteError(id: number, error: KafkaError | undefined): void {
    if (error === undefined) this.errors.delete(id)
    else if (this.errors.has(id)) this.errors.set(id, error)
    else {
      this.errors.set(id, null)
      this.#onNewError()
    }
  }

  /** The topics on the screen, those that lack an answer, and the next part of the others. */
  #dueTopics({ topics, isEverything }: TopicFocus): ReadonlySet<TopicSamples> {
    const all = [...this.#topics.values()]
    if (isEverything) return new Set(all)
    const due = new Set([...topics].flatMap((name) => this.#topics.get(name) ?? []))
    for (const topic of all) if (topic.isDue) due.add(topic)
    let partitions = 0
    for (let i = 0; i < all.length && partitions < partitionsPerRound; i++) {
      const next = all[this.#nextTopic++ % all.length]!
      partitions += next.metadata.partitions.length
      due.add(next)
    }
    return due
  }

  async #readReplicas(ids: readonly number[], name: string): Promise<void> {
    const partitions = this.#topics.get(name)?.metadata.partitions ?? []
    await this.#brokers.each(`replicas ${name}`, ids, async (connection, id) => {
      const own = partitions.filter(({ replicas }) => replicas.includes(id))
      const wanted = new Map([[name, own.map(({ partition }) => partition)]])
      const ends = await readOffsetsOn(connection, wanted, latest, { replicaId: debuggingConsumer })
      const found = (ends.get(name) ?? []).map(
        ({ partition, offset }) => [partition, offset] as const,
      )
      this.#replicaEnds.set(name, this.findReplicaEnds(name).set(id, new Map(found)))
    })
  }
}
