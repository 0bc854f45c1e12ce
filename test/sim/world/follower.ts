/** A console consumer in the simulated world: the real client, with the tool's ledger. */
import { Ledger } from '../../../src/cli/tools/console-consumer/ledger.ts'
import type { ConsumerOptions } from '../../../src/client/consumer/settings.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import type { ClientOptions } from '../../../src/client/settings.ts'
import { pause } from '../../../src/host/clock.ts'
import { recordValue } from '../../../src/protocol/batch/reader.ts'
import { SeededRandom } from '../random.ts'
import { bootstrapOf } from './broker.ts'
import { Machine } from './machine.ts'
import type { ClusterWorld } from './world.ts'

export function connectFrom(
  machine: Machine,
  { brokers, net, random }: ClusterWorld,
): ClientOptions {
  return {
    bootstrap: bootstrapOf(brokers.map(({ id }) => id)),
    host: { clock: machine, net: net.of(machine), random: new SeededRandom(random.below(2 ** 31)) },
    caller: 'command',
    requestTimeoutMs: 2000,
    metadataMaxAgeMs: 5000,
  }
}

export interface Kind {
  /** Followers with the same name share the records between them. */
  readonly name: string
  readonly reads: 'in a group' | 'all partitions' | 'partition 0'
  readonly options: ConsumerOptions
}

export class Follower {
  readonly kind: Kind
  readonly machine: Machine
  readonly consumer: Consumer
  /** `TOPIC PARTITION OFFSET VALUE` for each record. */
  readonly printed: string[] = []
  readonly warnings: string[] = []
  /** The positions with which it began in a partition, as `TOPIC PARTITION OFFSET`. */
  readonly starts = new Set<string>()
  failure: unknown = null
  isGone = false
  #isOver = false

  constructor(kind: Kind, topics: readonly string[], world: ClusterWorld) {
    this.kind = kind
    this.machine = new Machine(kind.name, world.time)
    this.consumer = new Consumer(connectFrom(this.machine, world), {
      autoOffsetReset: 'earliest',
      allowAutoCreateTopics: false,
      autoCommitIntervalMs: 1000,
      sessionTimeoutMs: 3000,
      heartbeatIntervalMs: 500,
      maxPollIntervalMs: 10_000,
      ...kind.options,
    })
    const ledger = new Ledger((text) => this.warnings.push(text))
    const noteFound = ledger.found.bind(ledger)
    ledger.found = (at) => {
      if (at.lost === null) this.starts.add(`${at.topic} ${at.partition} ${at.offset}`)
      noteFound(at)
    }
    this.consumer.observe(ledger)
    this.#run(topics, ledger).catch((error) => {
      this.failure = error
    })
  }

  close(): void {
    this.#isOver = true
    this.consumer.wakeup()
  }

  /** The offsets that its warnings name as passed over, since it last found the topic recreated. */
  listSkipped(topic: string): { partition: number; start: number; end: number }[] {
    const since = this.warnings.findLastIndex((text) => text.includes(`${topic} was recreated`))
    const skip = new RegExp(
      `^skipped offsets? (\\d+)(?: to (\\d+))? of partition (\\d+) of ${topic},`,
    )
    const jump = new RegExp(
      `^partition (\\d+) of ${topic} has no offset (\\d+); starting at (\\d+)`,
    )
    return this.warnings.slice(since + 1).flatMap((text) => {
      const [, first, last = first, inPartition] = skip.exec(text) ?? []
      if (first)
        return { partition: Number(inPartition), start: Number(first), end: Number(last) + 1 }
      const [, partition, start, end] = jump.exec(text)?.map(Number) ?? []
      return partition === undefined ? [] : { partition, start: start!, end: end! }
    })
  }

  async #run(topics: readonly string[], ledger: Ledger): Promise<void> {
    const { consumer, kind } = this
    if (kind.reads === 'partition 0')
      consumer.assign(topics.map((topic) => ({ topic, partition: 0 })))
    else {
      await consumer.readNewPartitionsWhole({ topics })
      if (kind.reads === 'in a group') consumer.subscribe({ topics })
      else consumer.follow({ topics })
    }
    while (!this.#isOver) {
      const run = await consumer.poll(1000)
      if (run === null) continue
      ledger.noteRecords(run)
      // One record for each poll leaves others in the buffer when something happens.
      if (!run.next()) continue
      const value = Buffer.from(recordValue(run.cursor)!).toString()
      this.printed.push(`${run.topic} ${run.partition} ${run.offset()} ${value}`)
      await pause(this.machine, 20)
    }
    await consumer.close()
    this.isGone = true
  }
}
