/**
 * The duration of `jackdaw copy --all` between two clusters on this machine, and of a second run
 * that finds nothing new.
 *
 *   npm run bench -- copy-cluster     MB=1000 RECORD_BYTES=1000 PARTITIONS=6 TARGET=jackdaw|apache
 */
import { alterGroupOffsets } from '../src/client/admin/group-offsets.ts'
import { createTopics } from '../src/client/admin/topics.ts'
import { parseBootstrap } from '../src/client/bootstrap.ts'
import { Cluster } from '../src/client/cluster.ts'
import type { RecordRun } from '../src/client/consumer/record-run.ts'
import { Consumer } from '../src/client/consumer.ts'
import { Producer } from '../src/client/producer.ts'
import { orThrow } from '../src/client/result.ts'
import { startApacheKafka } from '../test/support/apache-cluster.ts'
import { jackdawCommand, startJackdaw } from '../test/support/jackdaw-cluster.ts'
import { stockBroker } from './support/contestants.ts'
import { type Measured, measure } from './support/measure.ts'

const megabytes = Number(process.env.MB ?? 1000)
const recordBytes = Math.max(8, Number(process.env.RECORD_BYTES ?? 1000))
const partitionCount = Number(process.env.PARTITIONS ?? 6)
const count = Math.ceil((megabytes * 1e6) / recordBytes)
const topic = 'orders'
const partitions = Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition }))
/** The records have ended if none comes for so long. */
const quietMs = 3000

const source = await startJackdaw()
const target = await (process.env.TARGET === 'apache'
  ? startApacheKafka({ java: stockBroker })
  : startJackdaw())
const here = new Cluster({ bootstrap: parseBootstrap(source.bootstrap) })
const there = new Cluster({ bootstrap: parseBootstrap(target.bootstrap) })
try {
  await fill()
  const args = ['copy', '--all', '--yes', '--to-bootstrap-server', target.bootstrap]
  const command = jackdawCommand('jackdaw', args, source.env)!
  report(`${megabytes} MB in ${count} records`, await measure(command))
  report('a second run', await measure(command))
  const { lost, doubled } = await compare()
  console.log(`records lost: ${lost}, doubled: ${doubled}`)
  if (lost + doubled > 0) throw new Error('the copy differs from its source')
} finally {
  here.close()
  there.close()
  await Promise.all([source.stop(), target.stop()])
}

/** Each value begins with its number. A group has read half of the records. */
async function fill(): Promise<void> {
  orThrow((await createTopics(here, [{ name: topic, partitions: partitionCount }])).get(topic)!)
  const producer = new Producer(here, { batchSize: 256 * 1024, lingerMs: 1000 })
  const writer = await producer.topic(topic)
  const value = Buffer.alloc(recordBytes, 'x')
  for (let number = 0; number < count; number++) {
    value.writeDoubleBE(number)
    if (!writer.append(Date.now(), null, value, [], number % partitionCount)) await producer.room()
  }
  await producer.close()
  const offset = BigInt(Math.floor(count / partitionCount / 2))
  orThrow(
    await alterGroupOffsets(
      here,
      'billing',
      partitions.map((at) => ({ ...at, offset })),
    ),
  )
}

async function compare(): Promise<{ lost: number; doubled: number }> {
  const consumer = new Consumer(there, {
    isolationLevel: 'read_committed',
    autoOffsetReset: 'earliest',
  })
  consumer.assign(partitions)
  const seen = new Uint8Array(count)
  let [distinct, doubled] = [0, 0]
  for (
    let run = await consumer.poll(10 * quietMs);
    run !== null;
    run = await consumer.poll(quietMs)
  ) {
    while (run.next()) {
      const number = numberOf(run)
      if (seen[number] === 1) doubled++
      else distinct++
      seen[number] = 1
    }
  }
  await consumer.close()
  return { lost: count - distinct, doubled }
}

function numberOf({ cursor: { bytes, valueStart } }: RecordRun): number {
  return new DataView(bytes.buffer, bytes.byteOffset + valueStart).getFloat64(0)
}

function report(job: string, { seconds, cpuSeconds, peakMb }: Measured): void {
  const costs = `${cpuSeconds.toFixed(1)} s of processor time, at most ${Math.round(peakMb)} MB of memory`
  console.log(`${job}: ${seconds.toFixed(1)} s, ${costs}`)
}
