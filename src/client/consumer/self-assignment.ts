/** Assigns all partitions of some topics to a consumer without a group, as the metadata changes. */
import type { MetadataCache } from '../metadata-cache.ts'
import { keyOf } from '../topic-partition.ts'
import type { Assignment } from './assignment.ts'

export class SelfAssignment {
  readonly #assignment: Assignment
  readonly #cache: MetadataCache
  readonly #topicIds = new Map<string, string>()
  /**
   * The positions in topics that the metadata no longer lists, by topic ID and partition. A broker
   * with stale metadata can omit a topic, and its records must not be read again when it's back.
   */
  readonly #positions = new Map<string, bigint>()

  constructor(assignment: Assignment, cache: MetadataCache) {
    this.#assignment = assignment
    this.#cache = cache
  }

  update(names: readonly string[]): void {
    const topics = names
      .flatMap((name) => this.#cache.topics.get(name) ?? [])
      .filter(({ partitions }) => partitions.length > 0)
    this.#removeOthers(new Map(topics.map(({ name, topicId }) => [name, topicId])))
    for (const { name, topicId } of topics) this.#topicIds.set(name, topicId)
    const added = topics
      .flatMap(({ name, partitions }) =>
        partitions.map(({ partition }) => ({ topic: name, partition })),
      )
      .filter((at) => this.#assignment.get(at) === undefined)
    if (added.length > 0) this.#assignment.add(added)
    for (const at of added) {
      const position = this.#positions.get(`${this.#topicIds.get(at.topic)} ${keyOf(at)}`)
      if (position !== undefined) this.#assignment.get(at)!.setPosition(position, null)
    }
  }

  /** Removes the partitions of topics that are gone, or that now have another ID. */
  #removeOthers(topicIds: ReadonlyMap<string, string>): void {
    const gone = [...this.#assignment].filter(
      ({ topic }) => this.#topicIds.has(topic) && this.#topicIds.get(topic) !== topicIds.get(topic),
    )
    for (const state of gone) {
      if (state.position === null) continue
      this.#positions.set(`${this.#topicIds.get(state.topic)} ${keyOf(state)}`, state.position)
    }
    this.#assignment.remove(gone)
  }
}
