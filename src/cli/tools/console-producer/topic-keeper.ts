/** What an open producer does and says when its topic or its cluster disappears. */
import { plural } from '../../../base/format.ts'
import type { TopicIdentity } from '../../../client/deleted-topic.ts'
import type { TopicEvents } from '../../../client/producer/topic-follower.ts'
import type { Producer } from '../../../client/producer.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { creationMs } from '../../connect/missing-topics.ts'
import type { Checked } from './check.ts'

interface Setup {
  readonly producer: Producer
  readonly planCreation: Checked['planCreation']
  /** Whether the records have schema IDs. */
  readonly hasSchema: boolean
  /** Null for a script for Kafka's tool. */
  readonly warn: ((text: string) => void) | null
  readonly abort: (reason: string) => void
}

export class TopicKeeper implements TopicEvents {
  readonly #setup: Setup
  #isBusy = false
  #isAborted = false
  /** When each topic was first missed, by its ID. Infinite once the user knows that it's gone. */
  readonly #missedAt = new Map<string, number>()

  constructor(setup: Setup) {
    this.#setup = setup
  }

  onMissing(missing: TopicIdentity): void {
    if (this.#isBusy || this.#isAborted) return
    this.#isBusy = true
    void Promise.all([this.#create(missing.topic), this.#reportIfGone(missing)]).then(() => {
      this.#isBusy = false
    })
  }

  onRecreated(topic: string, partitionCount: number): void {
    if (this.#isAborted) return
    const partitions = plural(partitionCount, 'partition')
    this.#setup.warn?.(`the topic ${topic} was deleted, and was created again with ${partitions}`)
  }

  onNewCluster(): void {
    if (!this.#setup.hasSchema) return
    this.#isAborted = true
    this.#setup.abort(
      'the cluster was reset or replaced, so the ID of the schema is no longer valid; run the command again',
    )
  }

  /** Does what the command would do at its start. The next refresh shows whether it has worked. */
  async #create(topic: string): Promise<void> {
    const { producer, planCreation } = this.#setup
    const { cluster } = producer
    try {
      const create = await planCreation(() => {})
      await (create?.() ?? cluster.metadata([topic], { create: true, on: await cluster.any() }))
    } catch (error) {
      if (!(error instanceof KafkaError || error instanceof ToolError)) throw error
    }
  }

  async #reportIfGone(missing: TopicIdentity): Promise<void> {
    const { producer, warn } = this.#setup
    const { cluster } = producer
    const { topic, topicId } = missing
    const now = cluster.settings.host.clock.monotonic()
    if (!this.#missedAt.has(topicId)) this.#missedAt.set(topicId, now)
    if (warn === null || now - this.#missedAt.get(topicId)! < creationMs) return
    const { checkExistence } = await import('../../../client/deleted-topic.ts')
    const isDeleted = (await checkExistence(cluster, missing)) === 'deleted'
    if (!isDeleted || cluster.cache.idOf(topic) !== null) return
    this.#missedAt.set(topicId, Number.POSITIVE_INFINITY)
    warn(`the topic ${topic} was deleted, so nothing can be written until it's created again`)
  }
}
