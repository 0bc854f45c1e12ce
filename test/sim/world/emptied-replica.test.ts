/** A replica whose records were all deleted returns after an unclean election. */
import { expect, test } from 'vitest'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import type { SimBroker } from './broker.ts'
import { RestartWorld, readValues, soonMs } from './restart-world.ts'
import { withTraceOnFailure } from './three.ts'
import { topic } from './topics.ts'

const properties = { 'log.retention.check.interval.ms': '500', 'log.initial.task.delay.ms': '0' }

test.each([
  { absence: 'paused', newRecords: 5 },
  { absence: 'paused', newRecords: 15 },
  { absence: 'stopped', newRecords: 5 },
  { absence: 'stopped', newRecords: 15 },
])(
  'a $absence replica that ends at offset 10 copies the $newRecords records from offset 2 on',
  async ({ absence, newRecords }) => {
    const options = { seed: 1, voters: 3, others: 0, troubleMs: 0, properties }
    const world = withTraceOnFailure(new RestartWorld(options))
    const { brokers, client, history } = world
    for (const broker of brokers) {
      // The invariants don't expect this topic to lose records.
      history.damagedIds.add(broker.id)
      broker.start()
    }
    await world.until(soonMs, 'all are ready', () => brokers.every(({ isReady }) => isReady))
    const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' }
    const wanted = { name: topic, partitions: 1, replicationFactor: 2, configs }
    await world.settle('the topic', createTopics(client.admin, [wanted]))
    await world.settle('the producer', client.open(topic))
    await world.waitForSync()
    const findReplica = ({ node }: SimBroker) => node?.replicas.get(topic, 0)
    const old = brokers.find((broker) => findReplica(broker)?.leading)!
    const stale = brokers.find((broker) => broker !== old && findReplica(broker))!
    const stop = (broker: SimBroker) =>
      world.settle('a stop', new Promise<void>((done) => broker.stop(done)))
    async function write(count: number) {
      for (let left = count; left > 0; left--) {
        client.write(0)
        await world.until(soonMs, 'acks', () => client.acknowledged.size === client.written.length)
      }
    }
    await write(2)
    await stop(stale)
    await write(8)
    const all = [{ topic, partition: 0, beforeOffset: 10n }]
    await world.settle('the deletion', deleteRecords(client.admin, all))
    // Without its segments, a restarted replica has no trace of their epochs.
    findReplica(old)!.log.roll()
    const isEmptied = () => findReplica(old)!.log.sizeBytes === 0
    await world.until(soonMs, 'the segments are gone', isEmptied)
    stale.start()
    old.machine.pause()
    if (absence === 'stopped') old.kill()
    await world.until(soonMs, 'the election', () => findReplica(stale)?.leading === true)
    // The producer would first try the old leader, which could take that record when it resumes.
    const values = Array.from({ length: newRecords }, (_, index) => `new-${index}`)
    for (const value of values) {
      const batch = encodeBatch({ baseTimestamp: BigInt(stale.machine.now()) }, [
        { key: null, value: Buffer.from(value) },
      ])
      stale.node!.replicas.append({ topic, partition: 0 }, batch, { acks: -1, origin: 'client' })
    }
    if (absence === 'stopped') old.start()
    else old.machine.resume()
    await world.run(1000)
    await world.waitForSync()
    await world.run(1000)
    expect(readValues(old, 0)).toEqual(values)
    expect(old.disk.names('/data').filter((name) => name.endsWith('-stray'))).toEqual([])
  },
)
