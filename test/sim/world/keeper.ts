/**
 * A client that creates a topic, commits offsets for it with and without transactions, deletes the
 * topic and creates it again, sometimes while a transaction is open. It checks that a new topic has
 * no offsets, and that acknowledged offsets stay as long as their topic exists.
 */
import { createTopics, listTopics } from '../../../src/client/admin/topics.ts'
import { pause } from '../../../src/host/clock.ts'
import { offsetCommit } from '../../../src/protocol/apis/offset-commit.ts'
import { offsetFetch } from '../../../src/protocol/apis/offset-fetch.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import type { ResponseOf } from '../../../src/protocol/schema.ts'
import { deleteTopicsById } from '../../support/delete-topics-by-id.ts'
import { Violation } from './history.ts'
import { againMs, type ClientOptions, TransactionalClient } from './transactional-client.ts'

/** From this version on, requests name topics by their id. */
const topicIdVersion = 10
const offsetsPerTopic = 1000
const restMs = 400
const noMember = { memberId: null, memberEpoch: -1 }

export class Keeper extends TransactionalClient {
  readonly topic: string
  /** How often the topic was created. */
  topics = 0
  commits = 0
  /** The number of transactions that ended after their topic was deleted. */
  late = 0
  failure: unknown = null
  isOver = false
  isIdle = true
  readonly #deleted = new Set<string>()
  #offset = 0
  /** True while a transaction is open. */
  #isOpen = false

  constructor(options: Omit<ClientOptions, 'raises' | 'transactionTimeoutMs'>) {
    super({ ...options, raises: true, transactionTimeoutMs: 600_000 })
    this.topic = `of-${options.name}`
  }

  /** Runs until `isOver` is set. Then it deletes the topic and ends the open transaction. */
  async run(): Promise<void> {
    this.isIdle = false
    try {
      await this.#persist(() => this.init())
      let id = await this.#create()
      while (!this.isOver) {
        await this.#commitSome(id)
        await this.#beginTransaction()
        await pause(this.machine, this.random.below(restMs))
        await this.#delete(id)
        if (this.random.chance(0.3)) await this.#endLate()
        id = await this.#create()
        await this.#ensureNone(id)
        await pause(this.machine, this.random.below(restMs))
        await this.#endLate()
        await this.#ensureNone(id)
      }
      await this.#beginTransaction()
      await this.#delete(id)
      await this.#endLate()
    } catch (error) {
      this.failure = error
    }
    this.isIdle = true
  }

  /** The topics for which the group has offsets. */
  async leftovers(): Promise<string[]> {
    const topics = await this.#persist(() => this.#fetch(null))
    return topics.map(({ name }) => name)
  }

  async #commitSome(id: string): Promise<void> {
    for (let count = this.random.below(3); count > 0; count--) {
      const isPlain = this.random.chance(0.5)
      if (isPlain) await this.#commitPlainly(id)
      else {
        await this.#commitInTransaction()
        await this.#end(true)
      }
      // The group may have another coordinator by then.
      await pause(this.machine, this.random.below(restMs))
      const [found = -1] = await this.#offsets(id)
      // A request whose response was lost may be done again, after later ones.
      const isOfTopic = Math.floor(found / offsetsPerTopic) === this.topics
      if (!isOfTopic)
        throw new Violation(
          `${this.topic} has the committed offset ${found} of another topic of its name`,
        )
      this.commits++
    }
  }

  async #commitPlainly(topicId: string): Promise<void> {
    const committedOffset = this.#nextOffset()
    const partitions = [{ partitionIndex: 0, committedOffset, committedMetadata: '' }]
    await this.#persist(() =>
      this.ask(
        () => this.coordinator('group', this.group),
        offsetCommit,
        { groupId: this.group, memberId: '', topics: [{ topicId, partitions }] },
        ({ topics }) => topics[0]!.partitions[0]!.errorCode,
        topicIdVersion,
      ),
    )
  }

  async #commitInTransaction(): Promise<void> {
    const offset = this.#nextOffset()
    await this.#persist(() => this.commitOffset(this.topic, offset))
  }

  #end(committed: boolean): Promise<void> {
    return this.#persist(() => this.endTransaction(committed))
  }

  /**
   * Commits an offset of the present topic in a transaction that stays open. If the response to a
   * request was lost, the transaction ends at once, because that request could still reach the next
   * topic.
   */
  async #beginTransaction(): Promise<void> {
    if (this.random.chance(0.2)) return
    await this.#commitInTransaction()
    this.#isOpen = !this.mayBeLate
    if (!this.#isOpen) await this.#end(this.random.chance(0.5))
  }

  /** Ends the open transaction after the topic of its offset was deleted. */
  async #endLate(): Promise<void> {
    if (!this.#isOpen) return
    await this.#end(this.random.chance(0.8))
    this.#isOpen = false
    this.late++
  }

  #nextOffset(): bigint {
    return BigInt(this.topics * offsetsPerTopic + ++this.#offset)
  }

  async #ensureNone(id: string): Promise<void> {
    for (const offset of await this.#offsets(id)) {
      if (offset !== -1)
        throw new Violation(`the new ${this.topic} has the committed offset ${offset}`)
    }
  }

  async #offsets(topicId: string): Promise<number[]> {
    const topics = await this.#persist(() => this.#fetch([{ topicId, partitionIndexes: [0] }]))
    return topics.map(({ partitions }) => Number(partitions[0]!.committedOffset))
  }

  async #fetch(topics: { topicId: string; partitionIndexes: number[] }[] | null) {
    const group = { groupId: this.group, ...noMember, topics }
    const { groups } = await this.ask(
      () => this.coordinator('group', this.group),
      offsetFetch,
      { groups: [group], requireStable: true },
      errorOf,
      // Responses that name topics by id leave out deleted topics.
      topics === null ? topicIdVersion - 1 : topicIdVersion,
    )
    return groups[0]!.topics
  }

  async #create(): Promise<string> {
    const wanted = { name: this.topic, partitions: 1, replicationFactor: 3 }
    const id = await this.#persist(async () => {
      const made = (await createTopics(this.cluster, [wanted])).get(this.topic)!
      if (made.ok) return made.value.topicId!
      if (made.error.error !== 'TOPIC_ALREADY_EXISTS') throw made.error
      return this.#idOf()
    })
    this.topics++
    return id
  }

  /** The id of a topic that was created although the response was lost. */
  async #idOf(): Promise<string> {
    const found = (await listTopics(this.cluster)).find(({ name }) => name === this.topic)
    if (found?.topicId == null || this.#deleted.has(found.topicId)) {
      throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION')
    }
    return found.topicId
  }

  async #delete(id: string): Promise<void> {
    await this.#persist(async () => {
      const gone = (await deleteTopicsById(this.cluster, [id])).get(id)!
      if (!gone.ok && gone.error.error !== 'UNKNOWN_TOPIC_ID') throw gone.error
    })
    this.#deleted.add(id)
  }

  /** Repeats the work until it succeeds. */
  async #persist<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await work()
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        this.setbacks.push(error.error)
        await pause(this.machine, againMs)
      }
    }
  }
}

function errorOf({ groups }: ResponseOf<typeof offsetFetch>): number {
  const [group] = groups
  const errors = group!.topics.flatMap(({ partitions }) => partitions.map((each) => each.errorCode))
  return group!.errorCode || (errors.find((each) => each !== 0) ?? 0)
}
