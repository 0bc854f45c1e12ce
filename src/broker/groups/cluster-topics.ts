/**
 * The cluster's topics for the group coordinator. Hashes are cached, because every group needs
 * them.
 */
import { topicHash } from '../../groups/topic-hash.ts'
import type { Topic, Topics } from '../../groups/world.ts'
import type { MetadataDelta } from '../../metadata/delta.ts'
import type { MetadataImage, TopicImage } from '../../metadata/image.ts'

export class ClusterTopics implements Topics {
  readonly #image: () => MetadataImage
  readonly #hashes = new Map<string, bigint>()
  version = 0
  namesVersion = 0

  constructor(image: () => MetadataImage) {
    this.#image = image
  }

  get offset(): bigint {
    return this.#image().offset
  }

  byName(name: string): Topic | undefined {
    return this.#topic(this.#image().topicsByName.get(name))
  }

  byId(id: string): Topic | undefined {
    return this.#topic(this.#image().topicsById.get(id))
  }

  names(): Iterable<string> {
    return this.#image().topicsByName.keys()
  }

  /**
   * Drops outdated hashes. Null: any topic may have changed. After a change of ACLs, a regular
   * expression may find other topics.
   */
  changed(delta: MetadataDelta | null): void {
    const isUnknown = delta === null || delta.snapshot
    if (isUnknown || delta.topicsCreated.size + delta.topicsDeleted.size + delta.acls.size > 0) {
      this.namesVersion++
    }
    if (isUnknown || delta.brokers.size > 0) {
      this.#hashes.clear()
    } else {
      const { partitions, topicsCreated, topicsDeleted, acls } = delta
      if (partitions.size + topicsCreated.size + topicsDeleted.size + acls.size === 0) return
      for (const name of partitions.keys()) this.#hashes.delete(name)
      for (const name of topicsCreated) this.#hashes.delete(name)
      for (const name of topicsDeleted.keys()) this.#hashes.delete(name)
    }
    this.version++
  }

  #topic(image: TopicImage | undefined): Topic | undefined {
    return image && new ClusterTopic(image, this.#hashOf)
  }

  readonly #hashOf = ({ id, name, partitions }: TopicImage): bigint => {
    const known = this.#hashes.get(name)
    if (known !== undefined) return known
    const { brokers } = this.#image()
    const racks = partitions.map(({ replicas }) =>
      replicas.flatMap((broker) => brokers.get(broker)?.rack ?? []),
    )
    const hash = topicHash({ id, name, racks })
    this.#hashes.set(name, hash)
    return hash
  }
}

/**
 * Every commit creates one of these. A class is much faster than an object literal, which would
 * create the getter each time.
 */
class ClusterTopic implements Topic {
  readonly id: string
  readonly name: string
  readonly partitionCount: number
  readonly #image: TopicImage
  readonly #hashOf: (image: TopicImage) => bigint

  constructor(image: TopicImage, hashOf: (image: TopicImage) => bigint) {
    this.id = image.id
    this.name = image.name
    this.partitionCount = image.partitions.length
    this.#image = image
    this.#hashOf = hashOf
  }

  get hash(): bigint {
    return this.#hashOf(this.#image)
  }
}
