/** The members of a share group in the simulated world. */
import { Cluster } from '../../../src/client/cluster.ts'
import { ShareConsumer } from '../../../src/client/share-consumer.ts'
import { pause } from '../../../src/host/clock.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { Connection } from '../../../src/wire/connection.ts'
import { type Acknowledgement, ack, RawShareSession } from '../../support/share-session.ts'
import { SeededRandom } from '../random.ts'
import { bootstrapOf } from './broker.ts'
import { Machine } from './machine.ts'
import { isPoison, type ShareLedger } from './share-ledger.ts'
import { topic } from './topics.ts'
import type { ClusterWorld } from './world.ts'

export const groupId = 'workers'
export const lockMs = 1000
const pollMs = 50

abstract class Member {
  readonly machine: Machine
  protected readonly world: ClusterWorld
  protected readonly ledger: ShareLedger
  protected readonly random: SeededRandom
  protected isOver = false

  constructor(name: string, world: ClusterWorld, ledger: ShareLedger) {
    this.machine = new Machine(name, world.time)
    this.world = world
    this.ledger = ledger
    this.random = new SeededRandom(world.random.below(2 ** 31))
  }

  start(): this {
    this.run().catch((error: Error) => {
      this.world.fault ??= `${this.machine.name} has failed: ${error.stack}`
    })
    return this
  }

  leave(): void {
    this.isOver = true
  }

  /** As `kill -9` does, with the records that the member has in hand. */
  kill(): void {
    this.machine.end()
    this.world.net.ended(this.machine)
  }

  protected abstract run(): Promise<void>

  /** Kafka errors are expected while the cluster suffers failures. Any other error is a bug. */
  protected async repeat(work: () => Promise<void>): Promise<void> {
    while (!this.isOver) {
      try {
        await work()
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        await pause(this.machine, pollMs)
      }
    }
  }
}

/** A real share consumer. Its work takes time, and now and then longer than a lock lasts. */
export class Worker extends Member {
  protected async run(): Promise<void> {
    const { machine, random, world, ledger } = this
    const cluster = new Cluster({
      bootstrap: bootstrapOf(world.brokers.map(({ id }) => id)),
      host: { clock: machine, net: world.net.of(machine), random },
      requestTimeoutMs: 1000,
      socketConnectionSetupTimeoutMs: 500,
      metadataMaxAgeMs: 2000,
      defaultApiTimeoutMs: 2000,
    })
    const connect = cluster.broker.bind(cluster)
    cluster.broker = async (id, ...rest) => ledger.watch(await connect(id, ...rest), id)
    const consumer = new ShareConsumer(cluster, {
      groupId,
      acknowledgementMode: 'explicit',
      acquireMode: random.pick(['batch_optimized', 'record_limit'] as const),
      maxPollRecords: random.pick([3, 20, 500]),
      fetchMaxWaitMs: 200,
    })
    consumer.subscribe([topic])
    await this.repeat(async () => {
      const runs = await consumer.poll(pollMs)
      if (runs.length === 0) return
      await pause(machine, random.number() * (random.chance(0.02) ? 2 * lockMs : 40))
      for (const run of runs) {
        while (run.next()) {
          const isReleased = isPoison(Number(run.offset())) || random.chance(0.05)
          run.acknowledge(isReleased ? 'release' : random.chance(0.1) ? 'reject' : 'accept')
        }
      }
      if (random.chance(0.3)) await consumer.commit()
    })
    await consumer.close()
    cluster.close()
  }
}

/** Sends its requests by hand. It acknowledges late, twice, and records that it has never had. */
export class CarelessWorker extends Member {
  protected async run(): Promise<void> {
    const { machine, random, world, ledger } = this
    await this.repeat(async () => {
      const { id, node } = random.pick(world.brokers)
      const known = node?.image.topicsByName.get(topic)
      const partition = known?.partitions.findIndex(({ leader }) => leader === id) ?? -1
      if (partition < 0) return pause(machine, pollMs)
      const connection = await Connection.open({
        net: world.net.of(machine),
        clock: machine,
        address: bootstrapOf([id])[0]!,
        clientId: machine.name,
        connectTimeoutMs: 500,
        requestTimeoutMs: 2000,
      })
      const options = {
        groupId,
        memberId: machine.name,
        topicId: known!.id,
        partitions: [partition],
      }
      try {
        const session = new RawShareSession(ledger.watch(connection, id), options)
        for (let i = 0; i < 5; i++) await this.#work(session)
      } finally {
        connection.close()
      }
    })
  }

  async #work(session: RawShareSession): Promise<void> {
    const { machine, random } = this
    const { partitions } = await session.fetch({
      maxWaitMs: 200,
      maxRecords: 2,
      shareAcquireMode: 1,
    })
    await pause(machine, random.number() * (random.chance(0.2) ? 2 * lockMs : 40))
    const [range] = partitions[0]?.acquiredRecords ?? []
    if (range === undefined) return
    const offset = Number(range.firstOffset)
    const once = (at: number, type: number): Acknowledgement[] => [
      [at, at, isPoison(at) ? ack.release : type],
    ]
    await session.acknowledge(once(offset, ack.renew), { isRenewAck: true })
    await session.acknowledge(once(offset, ack.accept))
    await session.acknowledge(once(offset, random.pick([ack.accept, ack.release])))
    for (let i = 1; i <= 3; i++) await session.acknowledge(once(offset + i, ack.accept))
  }
}
