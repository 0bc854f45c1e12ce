/**
 * A client that remembers what the cluster has told it, and asks single brokers and controllers for
 * it again while they start, stop and take over. They may refuse to answer for the moment, but no
 * answer may be behind what was known before.
 */
import { createTopics } from '../../../src/client/admin/topics.ts'
import { pause } from '../../../src/host/clock.ts'
import { createTopics as createTopicsApi } from '../../../src/protocol/apis/create-topics.ts'
import { describeConfigs } from '../../../src/protocol/apis/describe-configs.ts'
import { describeGroups } from '../../../src/protocol/apis/describe-groups.ts'
import { describeTransactions } from '../../../src/protocol/apis/describe-transactions.ts'
import { initProducerId } from '../../../src/protocol/apis/init-producer-id.ts'
import { listOffsets } from '../../../src/protocol/apis/list-offsets.ts'
import { metadata } from '../../../src/protocol/apis/metadata.ts'
import { offsetCommit } from '../../../src/protocol/apis/offset-commit.ts'
import { offsetFetch } from '../../../src/protocol/apis/offset-fetch.ts'
import { code, errorName, KafkaError } from '../../../src/protocol/errors.ts'
import { consumer } from '../../../src/protocol/replica-ids.ts'
import { Connection } from '../../../src/wire/connection.ts'
import { clientPort, hostOf, quorumPort, type SimBroker } from './broker.ts'
import { partitions, topic } from './topics.ts'
import { againMs, TransactionalClient } from './transactional-client.ts'
import type { ClusterWorld } from './world.ts'

const topicEveryMs = 1000
const groupEveryMs = 100
const askEveryMs = 15
/** The latest facts are the most likely to be missing, so only so many are kept. */
const factsMax = 5
/** A broker that starts answers late. */
const patienceMs = 10_000
const transactionTimeoutMs = 60_000
const topicType = 2
const configs = { 'retention.ms': '123456789' }

interface Answer {
  readonly errorCode: number
  /** What is wrong with an answer that is no error. */
  readonly fault?: string | false
}

type Question = (connection: Connection) => Promise<Answer>

const kindsForControllers = ['taken name', 'configs'] as const
type Kind =
  | (typeof kindsForControllers)[number]
  | 'topic'
  | 'offset'
  | 'group'
  | 'transactional id'
  | 'end'

interface Fact {
  readonly ask: Question
  /** The end of the newest metadata, and the time of the world, when the fact was learned. */
  readonly since: bigint
  readonly at: number
}

export class Witness extends TransactionalClient {
  /** The number of answers. */
  answers = 0
  /** The broker that was the last to take over from another one. */
  successor: SimBroker | null = null
  readonly #world: ClusterWorld
  readonly #facts = new Map<Kind, Fact[]>()
  #isOver = false

  constructor(world: ClusterWorld) {
    const { time, net, random } = world
    super({
      name: 'witness',
      transactionalId: 'witness',
      raises: true,
      transactionTimeoutMs,
      brokers: world.brokers.map(({ id }) => id),
      ...{ time, net, random },
    })
    this.#world = world
  }

  begin(): void {
    for (let i = 0; i < partitions; i++)
      this.#learn('end', (connection) => this.#end(connection, i))
    void this.#repeat(topicEveryMs, (number) => this.#createTopic(`topic-${number}`))
    void this.#repeat(groupEveryMs, (number) => this.#commit(`group-${number}`, BigInt(number)))
    void this.#repeat(groupEveryMs, (number) => this.#register(`transactional-${number}`))
    this.#askNext()
  }

  end(): void {
    this.#isOver = true
  }

  /** Does it again and again, each time until it succeeds. */
  async #repeat(everyMs: number, work: (number: number) => Promise<void>): Promise<void> {
    for (let number = 1; !this.#isOver; ) {
      try {
        await work(number)
        number++
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
      }
      await pause(this.machine, againMs + this.random.below(2 * everyMs))
    }
  }

  async #createTopic(name: string): Promise<void> {
    const wanted = { name, partitions: 1, replicationFactor: 3, configs }
    const created = (await createTopics(this.cluster, [wanted])).get(name)!
    if (!created.ok && created.error.error !== 'TOPIC_ALREADY_EXISTS') throw created.error
    this.#learn('topic', async (connection) => {
      const request = { topics: [{ name }], allowAutoTopicCreation: false }
      const { topics } = await connection.call(metadata, request)
      const isUnknown = topics[0]!.errorCode === code('UNKNOWN_TOPIC_OR_PARTITION')
      return { errorCode: 0, fault: isUnknown && `${name} does not exist` }
    })
    this.#learn('configs', async (connection) => {
      const configurationKeys = Object.keys(configs)
      const resource = { resourceType: topicType, resourceName: name, configurationKeys }
      const request = { resources: [resource], includeSynonyms: false }
      const [found] = (await connection.call(describeConfigs, request)).results
      const value = found!.configs[0]?.value
      const isRight = value === configs['retention.ms']
      return { errorCode: 0, fault: !isRight && `${name} has ${configurationKeys}=${value}` }
    })
    this.#learn('taken name', async (connection) => {
      const asked = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
      const { topics } = await connection.call(createTopicsApi, {
        topics: [asked],
        validateOnly: true,
      })
      const [{ errorCode }] = topics as [(typeof topics)[number]]
      const isTaken = errorCode === code('TOPIC_ALREADY_EXISTS')
      return { errorCode: isTaken ? 0 : errorCode, fault: !isTaken && `${name} may be created` }
    })
  }

  async #commit(groupId: string, committedOffset: bigint): Promise<void> {
    const position = { partitionIndex: 0, committedOffset, committedMetadata: '' }
    await this.ask(
      () => this.coordinator('group', groupId),
      offsetCommit,
      { groupId, memberId: '', topics: [{ name: topic, partitions: [position] }] },
      ({ topics }) => topics[0]!.partitions[0]!.errorCode,
      9,
    )
    const asked = { groupId, topics: [{ name: topic, partitionIndexes: [0] }] }
    this.#learn('offset', async (connection) => {
      const request = { groups: [asked], requireStable: false }
      const { groups } = await connection.call(offsetFetch, request, { version: 9 })
      const [group] = groups
      if (group!.errorCode !== 0) return group!
      const { errorCode, committedOffset: found } = group!.topics[0]!.partitions[0]!
      const isWrong = found !== committedOffset
      return { errorCode, fault: isWrong && `${groupId} is at ${found}, not ${committedOffset}` }
    })
    this.#learn('group', async (connection) => {
      const { groups } = await connection.call(describeGroups, { groups: [groupId] })
      const [{ errorCode, groupState }] = groups as [(typeof groups)[number]]
      return { errorCode, fault: groupState === 'Dead' && `${groupId} does not exist` }
    })
  }

  async #register(transactionalId: string): Promise<void> {
    await this.ask(
      () => this.coordinator('transaction', transactionalId),
      initProducerId,
      { transactionalId, transactionTimeoutMs },
      ({ errorCode }) => errorCode,
    )
    this.#learn('transactional id', async (connection) => {
      const request = { transactionalIds: [transactionalId] }
      const { transactionStates } = await connection.call(describeTransactions, request)
      return transactionStates[0]!
    })
  }

  /** What consumers see of a partition never becomes shorter. */
  async #end(connection: Connection, partitionIndex: number, least = 0n): Promise<Answer> {
    const { topics } = await connection.call(listOffsets, {
      replicaId: consumer,
      isolationLevel: 0,
      topics: [{ name: topic, partitions: [{ partitionIndex, timestamp: -1n }] }],
    })
    const { errorCode, offset } = topics[0]!.partitions[0]!
    if (errorCode === 0 && offset > least) {
      this.#learn('end', (later) => this.#end(later, partitionIndex, offset))
    }
    const name = `${topic}-${partitionIndex}`
    return { errorCode, fault: offset < least && `${name} ends at ${offset}, not at ${least}` }
  }

  #learn(kind: Kind, ask: Question): void {
    const ends = this.#world.brokers.map(({ node }) => node?.image.offset ?? 0n)
    const since = ends.reduce(
      (one, other) => (one > other ? one : other),
      this.#world.history.metadataOffset,
    )
    const facts = this.#facts.get(kind) ?? []
    facts.push({ ask, since, at: this.#world.time.now })
    this.#facts.set(kind, facts.slice(-factsMax))
  }

  #askNext(): void {
    if (this.#isOver) return
    const { brokers, time } = this.#world
    const [started] = brokers.toSorted((one, other) => other.startedAt - one.startedAt)
    const broker = this.random.pick([started!, this.successor ?? started!, ...brokers])
    const [kind, facts] = this.random.pick([...this.#facts])
    const fact = this.random.pick(facts)
    const isForController = kindsForControllers.some((each) => each === kind)
    if (this.#mustKnow(broker, fact) && (broker.isVoter || !isForController)) {
      void this.#ask(broker, isForController ? quorumPort : clientPort, fact.ask)
    }
    time.after(this.random.number() * 2 * askEveryMs, () => this.#askNext())
  }

  /** A former leader may not know yet that it has a successor, which has acknowledged more. */
  #mustKnow({ node, startedAt }: SimBroker, { since, at }: Fact): boolean {
    return startedAt > at || (node !== null && node.image.offset >= since)
  }

  async #ask({ id, machine }: SimBroker, port: number, question: Question): Promise<void> {
    try {
      const connection = await Connection.open({
        net: this.#world.net.of(this.machine),
        clock: this.machine,
        address: { host: hostOf(id), port },
        clientId: 'witness',
        connectTimeoutMs: patienceMs,
        requestTimeoutMs: patienceMs,
      })
      const { errorCode, fault = false } = await question(connection).finally(() => {
        connection.close()
      })
      this.answers++
      const isFinal = errorCode !== 0 && new KafkaError(errorName(errorCode)).fate === 'final'
      const wrong = isFinal ? errorName(errorCode) : errorCode === 0 && fault
      if (wrong) this.#world.fault ??= `${machine.name}:${port} answers: ${wrong}`
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    }
  }
}
