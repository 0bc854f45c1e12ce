/**
 * Plays one seed of brokers that take over from others before they are ready: they have just
 * started, read slowly from their disks, or have old metadata. A witness checks their answers.
 * Meanwhile a producer sends batches that are too large for the topic, and splits them while others
 * are under way.
 */
import { transactionsTopic } from '../../../src/broker/metadata/internal-topics.ts'
import { movePartitions } from '../../../src/client/admin/cluster.ts'
import { incrementalAlterConfigs } from '../../../src/client/admin/configs.ts'
import { electLeaders } from '../../../src/client/admin/elect-leaders.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { offsetsTopic } from '../../../src/protocol/names.ts'
import type { Trace } from '../trace.ts'
import { LedgerWorld } from './ledger-world.ts'
import { faultOf } from './play.ts'
import { chooseShape } from './shape.ts'
import { partitions, topic } from './topics.ts'
import { Witness } from './witness.ts'

const timeoutMs = 5000
const handOverEveryMs = 250
const limitEveryMs = 400
const burstEveryMs = 100
const burstMax = 40
const answersMin = 100
const extraMsMax = 30_000
/** A batch with one record has about 75 bytes. */
const batchBytes = ['100', '150', '300', '1000000']

class HandoverWorld extends LedgerWorld {
  readonly witness = new Witness(this)
  #isOver = false

  protected override begin(): void {
    super.begin()
    this.witness.begin()
    this.#often(handOverEveryMs, () => this.#handOver())
    this.#often(limitEveryMs, () => this.#limitBatches())
    this.#often(burstEveryMs, () => this.#writeMany())
  }

  /** An outage can take up most of the usual time, and then the witness has checked too little. */
  protected override async runFaults(): Promise<void> {
    await super.runFaults()
    const hasEnough = () => this.witness.answers >= answersMin
    await this.until(extraMsMax, `${answersMin} questions are answered`, hasEnough)
  }

  protected override end(): void {
    super.end()
    this.witness.end()
    this.#isOver = true
  }

  #often(everyMs: number, act: () => unknown): void {
    const { random, client } = this
    client.machine.after(random.number() * 2 * everyMs, () => {
      if (this.#isOver) return
      act()
      this.#often(everyMs, act)
    })
  }

  /** Lets another broker lead a partition, which may have heard nothing from the controller. */
  async #handOver(): Promise<void> {
    const { random, brokers, client, net, time } = this
    const next = random.pick(brokers)
    const controller = brokers.find(({ node, isReady }) => isReady && node!.quorum.isActive)
    const way = `${controller?.machine.name} ${next.machine.name}`
    const partition = {
      topic: random.pick([topic, offsetsTopic, transactionsTopic]),
      partition: random.below(partitions),
    }
    const others = brokers.filter((each) => each !== next)
    const replicas = [next, ...others].map(({ id }) => id)
    this.trace.add('operator', 'lets', next.machine.name, 'lead', partition)
    const isLate = controller !== next && random.chance(0.5)
    try {
      const cluster = client.admin
      await movePartitions(cluster, [{ ...partition, replicas }], { timeoutMs })
      this.witness.successor = next
      const election = electLeaders(cluster, 'PREFERRED', [partition], { timeoutMs })
      if (isLate) {
        net.cuts.add(way)
        time.after(random.number() * 300, () => net.cuts.delete(way))
      }
      await election
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    }
  }

  async #limitBatches(): Promise<void> {
    const value = this.random.pick(batchBytes)
    this.trace.add('operator', 'limits batches to', value)
    const change = { operation: 'set', name: 'max.message.bytes', value } as const
    const changes = new Map([[{ type: 'topic', name: topic } as const, [change]]])
    await incrementalAlterConfigs(this.client.admin, changes, { timeoutMs }).catch((error) => {
      if (!(error instanceof KafkaError)) throw error
    })
  }

  #writeMany(): void {
    const partition = this.random.below(partitions)
    for (let i = this.random.below(burstMax); i >= 0; i--) this.client.write(partition)
  }
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playHandoversSeed(seed: number, trace?: Trace): Promise<string | null> {
  const slowMsMax = [0, 5, 20][seed % 3]!
  const voters = seed % 2 === 0 ? 3 : 1
  const world = new HandoverWorld({
    ...{ seed, voters, others: 3 - voters, troubleMs: 5000, trace },
    slowMsMax,
    shape: chooseShape(seed),
    producer: { batchSize: 300, batchSizeMax: 3000 },
  })
  return faultOf(seed, world, world.play())
}
