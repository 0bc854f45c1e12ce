/**
 * A topic with unclean elections, of which one in-sync replica may acknowledge alone. Its brokers
 * are killed, stopped, paused and cut off, but their disks lose nothing. Only records that a single
 * replica had may be lost.
 */

import { createTopics } from '../../../src/client/admin/topics.ts'
import type { PartitionLog } from '../../../src/log/partition-log.ts'
import type { PartitionImage } from '../../../src/metadata/image.ts'
import { lastOffsetOf } from '../../../src/protocol/batch/layout.ts'
import { records } from '../../../src/protocol/batch/reader.ts'
import type { SimBroker } from './broker.ts'
import { batchesOf, ensure, Violation } from './history.ts'
import { loose } from './topics.ts'
import { ClusterWorld } from './world.ts'

const soonMs = 60_000
const healMs = 120_000
const troubleMs = 20_000
const writeEveryMs = 25
const checkEveryMs = 20

/** A world without power cuts. */
export class UncleanWorld extends ClusterWorld {
  override mayLoseOne(): boolean {
    return false
  }
}

/** The batches that both replicas have had at the same offsets. */
class CommonBatches {
  readonly #batches: Buffer[] = []
  readonly values = new Set<string>()
  #end = 0n
  /** `truncations` of each log when it was compared. In between, a log only grows. */
  readonly #compared = new WeakMap<PartitionLog, number>()

  /** Checks that the logs still have these batches, and adds new ones if both logs are there. */
  update(logs: readonly PartitionLog[]): void {
    for (const log of logs) this.#checkKept(log)
    const [one, other] = logs.map((log) => [...batchesOf(log, this.#end, log.logEndOffset)])
    if (one === undefined || other === undefined) return
    for (const [i, batch] of one.entries()) {
      if (other[i]?.equals(batch) !== true) return
      this.#batches.push(batch)
      this.#end = lastOffsetOf(batch) + 1n
      for (const value of valuesOf(batch)) this.values.add(value)
    }
  }

  #checkKept(log: PartitionLog): void {
    if (this.#compared.get(log) === log.truncations) return
    this.#compared.set(log, log.truncations)
    const kept = [...batchesOf(log, 0n, this.#end)]
    const lost = this.#batches.find((batch, i) => kept[i]?.equals(batch) !== true)
    if (lost === undefined) return
    throw new Violation(`a replica has lost record ${valuesOf(lost)[0]}, which both had`)
  }
}

const valuesOf = (batch: Buffer): string[] =>
  [...records(batch)].map(({ value }) => Buffer.from(value!).toString())

export async function uncleanElections(world: UncleanWorld): Promise<void> {
  const { brokers, client, random, trouble } = world
  for (const broker of brokers) broker.start()
  await world.until(soonMs, 'all come up', () => brokers.every(({ isReady }) => isReady))
  let isOpen = false
  const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' }
  createTopics(client.admin, [{ name: loose, partitions: 1, replicationFactor: 2, configs }])
    .then(() => client.open(loose))
    .then(() => {
      isOpen = true
    })
  await world.until(soonMs, 'the topic is there', () => isOpen && inSyncEpoch(brokers) !== null)

  let isWriting = true
  const write = () => {
    client.write(0)
    if (isWriting) client.machine.after(random.number() * 2 * writeEveryMs, write)
  }
  write()
  trouble.begin()
  const common = new CommonBatches()
  let checked = 0
  let epochBefore: number | null = null
  const check = () => {
    common.update(logsOf(brokers))
    const epoch = inSyncEpoch(brokers)
    const acknowledged = [...client.acknowledged]
    if (epoch !== null && epoch === epochBefore) {
      const alone = acknowledged.slice(checked).find((value) => !common.values.has(value))
      ensure(alone === undefined, `${alone} was acknowledged, but only one in-sync replica has it`)
    }
    checked = acknowledged.length
    epochBefore = epoch
  }
  for (const until = world.time.now + troubleMs; world.time.now < until; ) {
    // A follower fetches truncated records again within milliseconds.
    await world.run(checkEveryMs, () => common.update(logsOf(brokers)))
    check()
  }
  await trouble.outlast()
  epochBefore = null
  trouble.end()
  isWriting = false
  await world.until(healMs, 'all is acknowledged and in sync', () => {
    return client.acknowledged.size === client.written.length && inSyncEpoch(brokers) !== null
  })
  check()
}

/** The logs of the replicas whose brokers are up. */
function logsOf(brokers: readonly SimBroker[]): PartitionLog[] {
  return brokers.flatMap(({ node }) => {
    const log = node?.replicas.get(loose, 0)?.log
    return log === undefined || log.closed ? [] : log
  })
}

/** The leader epoch, if all brokers know that both replicas are in sync in it. Otherwise null. */
function inSyncEpoch(brokers: readonly SimBroker[]): number | null {
  const known = brokers.map(({ node, isReady }): PartitionImage | undefined =>
    isReady ? node?.image.topicsByName.get(loose)?.partitions[0] : undefined,
  )
  const epoch = known[0]?.leaderEpoch ?? null
  return known.every((each) => each?.isr.length === 2 && each.leaderEpoch === epoch) ? epoch : null
}
