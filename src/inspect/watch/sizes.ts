/** Keeps the sizes of replicas and the state of disks, which change slowly. */
import type { Cluster } from '../../client/cluster.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Denials } from '../denials.ts'
import { type DiskEvidence, listUnusableDisks } from '../findings/evidence.ts'
import type { Answers } from '../lag/answers.ts'
import type { Brokers } from './brokers.ts'
import { type ReplicaSizes, readSizesOn } from './read-sizes.ts'
import type { TopicSamples } from './topic-samples.ts'

const intervalMs = 10_000

export class Sizes {
  readonly byBroker = new Map<number, ReplicaSizes>()
  /** The unusable log directories of each broker. */
  readonly #disks = new Map<number, readonly DiskEvidence[]>()
  /** Sizes can take long on a large cluster, so their calls say nothing about a broker's health. */
  readonly #answers: Answers
  readonly #cluster: Cluster
  readonly #brokers: Brokers
  readonly #denials: Denials
  readonly #topics: ReadonlyMap<string, TopicSamples>
  #dueAt = 0

  constructor(
    cluster: Cluster,
    { brokers, denials, answers }: { brokers: Brokers; denials: Denials; answers: Answers },
    topics: ReadonlyMap<string, TopicSamples>,
  ) {
    this.#cluster = cluster
    this.#brokers = brokers
    this.#denials = denials
    this.#answers = answers
    this.#topics = topics
  }

  get unusableDisks(): DiskEvidence[] {
    return [...this.#disks].flatMap(([id, disks]) => (this.#brokers.findOutage(id) ? [] : disks))
  }

  /** Does nothing unless it's due. */
  async read(ids: readonly number[]): Promise<void> {
    const { clock } = this.#cluster.settings.host
    if (clock.monotonic() < this.#dueAt || this.#denials.find('sizes') !== null) return
    await this.#answers.run('sizes', ids, (id) => this.#readFrom(id))
    // A broker that was slow for the whole interval isn't asked again at once.
    this.#dueAt = clock.monotonic() + intervalMs
  }

  /** Forgets the sizes that were due before this time, and haven't come. */
  expire(dueBefore: number): void {
    const isLost = (id: number) => Math.min(this.#answers.findSentAt(id), this.#dueAt) <= dueBefore
    for (const id of [...this.byBroker.keys()].filter(isLost)) this.#set(id, null)
  }

  async #readFrom(id: number): Promise<void> {
    // The files of a broker that is down don't change.
    if (this.#brokers.findContact(id) === 'unreachable') return
    try {
      const found = await readSizesOn(await this.#cluster.broker(id, 'sizes'))
      if (found === null) this.#denials.noteClusterDenial('sizes')
      this.#disks.set(id, listUnusableDisks(id, found?.directories ?? []))
      this.#set(id, found?.sizes ?? null)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#set(id, null)
    }
  }

  #set(id: number, sizes: ReplicaSizes | null): void {
    if (sizes === null) this.byBroker.delete(id)
    else this.byBroker.set(id, sizes)
    // A sum without a broker that may still answer would be too small.
    const lacking = [...this.#cluster.cache.brokers.keys()].filter(
      (other) => !this.byBroker.has(other) && this.#brokers.findContact(other) !== 'unreachable',
    )
    const all = [...this.byBroker.values()]
    for (const topic of this.#topics.values()) {
      const isLacking = topic.metadata.partitions.some(({ replicas }) =>
        replicas.some((replica) => lacking.includes(replica)),
      )
      topic.setSizes(isLacking ? [] : all)
    }
  }
}
