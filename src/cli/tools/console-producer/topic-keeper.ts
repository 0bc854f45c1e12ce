/** What an open producer does and says when its topic or its cluster disappears. */
import { plural } from '../../../base/format.ts'
import type { TopicIdentity } from '../../../client/deleted-topic.ts'
import type { TopicEvents } from '../../../client/producer/topic-follower.ts'
import type { Producer } from '../../../client/producer.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { creationMs, readAutoCreation } from '../../connect/missing-topics.ts'
import type { Checked } from './check.ts'

interface Setup {
  readonly producer: Producer
  readonly planCreation: Checked['planCreation']
  /** Whether the records have schema IDs. */
  readonly hasSchema: boolean
  /** Null for a script for Kafka's tool. */
  readonly warn: ((text: string, ...hints: string[]) => void) | null
  readonly abort: (reason: string) => void
}

/** A time in which the metadata lacks the topic. */
interface Absence {
  readonly since: number
  /** Whether the producer has asked the brokers to create the topic. */
  hasAsked: boolean
  /** Whether the brokers act on such a request. Null if that is unknown. */
  isHeeded: boolean | null
  /** Whether the user has been told that the topic is gone. */
  isReported: boolean
}

export class TopicKeeper implements TopicEvents {
  readonly #setup: Setup
  #isBusy = false
  #isAborted = false
  /** Null while the metadata lists the topic. */
  #absence: Absence | null = null

  constructor(setup: Setup) {
    this.#setup = setup
  }

  onMissing(missing: TopicIdentity): void {
    if (this.#isBusy || this.#isAborted) return
    this.#isBusy = true
    this.#absence ??= { since: this.#now(), hasAsked: false, isHeeded: null, isReported: false }
    const absence = this.#absence
    const steps = [this.#create(missing.topic, absence), this.#reportIfGone(missing, absence)]
    void Promise.all(steps).then(() => {
      this.#isBusy = false
    })
  }

  onReturned(topic: string): void {
    const isReported = this.#absence?.isReported
    this.#absence = null
    if (isReported && !this.#isAborted) this.#setup.warn?.(`the topic ${topic} is back`)
  }

  onRecreated(topic: string, partitionCount: number): void {
    // A topic that stayed away despite the request was probably created by someone else.
    const isRequested =
      this.#absence?.hasAsked && (this.#absence.isHeeded ?? !this.#absence.isReported)
    this.#absence = null
    if (this.#isAborted) return
    this.#setup.warn?.(
      `the topic ${topic} was deleted, and was created again with ${plural(partitionCount, 'partition')}`,
      ...(isRequested
        ? ['This command asked the cluster to create it, because it had records to write.']
        : []),
    )
  }

  onNewCluster(): void {
    if (!this.#setup.hasSchema) return
    this.#isAborted = true
    this.#setup.abort(
      'the cluster was reset or replaced, so the ID of the schema is no longer valid; run the command again',
    )
  }

  /** Does what the command would do at its start. The next refresh shows whether it has worked. */
  async #create(topic: string, absence: Absence): Promise<void> {
    const { producer, planCreation, warn } = this.#setup
    const { cluster } = producer
    try {
      const create = await planCreation(() => {})
      const needsSetting = !absence.hasAsked && create === undefined && warn !== null
      absence.hasAsked = true
      await (create?.() ?? cluster.metadata([topic], { create: true, on: await cluster.any() }))
      if (needsSetting && cluster.cache.idOf(topic) === null)
        absence.isHeeded = await readAutoCreation(cluster)
    } catch (error) {
      if (!(error instanceof KafkaError || error instanceof ToolError)) throw error
    }
  }

  async #reportIfGone(missing: TopicIdentity, absence: Absence): Promise<void> {
    const { producer, warn } = this.#setup
    const { cluster } = producer
    const { topic } = missing
    if (warn === null || absence.isReported || this.#now() - absence.since < creationMs) return
    const { checkExistence } = await import('../../../client/deleted-topic.ts')
    const isDeleted = (await checkExistence(cluster, missing)) === 'deleted'
    if (!isDeleted || cluster.cache.idOf(topic) !== null || this.#absence !== absence) return
    absence.isReported = true
    warn(`the topic ${topic} was deleted, so nothing can be written until it's created again`)
  }

  #now(): number {
    return this.#setup.producer.cluster.settings.host.clock.monotonic()
  }
}
