/** What the worlds share in which all brokers stop, and start again with damaged files. */
import { isIntact } from '../../../src/protocol/batch/integrity.ts'
import { baseOffsetOf } from '../../../src/protocol/batch/layout.ts'
import { records } from '../../../src/protocol/batch/reader.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import type { SimBroker } from './broker.ts'
import { batchesOf } from './history.ts'
import { topic } from './topics.ts'
import { ClusterWorld } from './world.ts'

export const soonMs = 60_000

export class RestartWorld extends ClusterWorld {
  shuffle(): SimBroker[] {
    const keyed = this.brokers.map((broker) => ({ broker, key: this.random.number() }))
    return keyed.sort((a, b) => a.key - b.key).map(({ broker }) => broker)
  }

  /** A long pause lets the session of a broker that hasn't started yet expire. */
  pause(): Promise<void> {
    return this.run([0, 0, 30, 800, 5000][this.random.below(5)]!)
  }

  async stopAll(): Promise<void> {
    for (const broker of this.shuffle()) {
      broker.stop(() => {})
      await this.run(this.random.chance(0.5) ? 0 : 300)
    }
    await this.until(soonMs, 'all have stopped', () => this.brokers.every(({ isUp }) => !isUp))
  }

  waitForSync(): Promise<void> {
    const isInSync = ({ id, node, isReady }: SimBroker) =>
      isReady &&
      [...node!.image.topicsByName.values()].every(({ name, partitions }) =>
        partitions.every(
          ({ leader, isr, replicas }, partition) =>
            leader > 0 &&
            isr.length === replicas.length &&
            (!replicas.includes(id) || node!.replicas.get(name, partition)),
        ),
      )
    return this.until(soonMs, 'all are in sync', () => this.brokers.every(isInSync))
  }
}

/** What a consumer that checks checksums would get. Null if it would get an error. */
export function readValues({ node }: SimBroker, partition: number): string[] | null {
  const log = node!.replicas.get(topic, partition)?.log
  if (log === undefined) return null
  try {
    const batches = [...batchesOf(log, log.logStartOffset, log.highWatermark)]
    if (!batches.every((batch) => isIntact(batch))) return null
    return batches
      .filter((batch) => baseOffsetOf(batch) >= log.logStartOffset)
      .flatMap((batch) => [...records(batch)].map(({ value }) => Buffer.from(value!).toString()))
  } catch (error) {
    if (error instanceof KafkaError) return null
    throw error
  }
}
