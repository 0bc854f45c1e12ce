/**
 * An application, with a client that shares no code with Jackdaw. It consumes until it's killed. Once
 * it gets input, it writes records with acks=all, and prints "committed" when it has read and
 * committed them. Arguments: the addresses, a topic, a group and a client ID.
 */
import { EventEmitter, once } from 'node:events'
import kafkajs from 'kafkajs'

const [addresses, topic, groupId, clientId] = process.argv.slice(2)
const kafka = new kafkajs.Kafka({
  brokers: addresses.split(','),
  clientId,
  logLevel: kafkajs.logLevel.NOTHING,
})
const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 })
const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
const commits = new EventEmitter()

async function eachBatch({ batch }) {
  const offset = String(BigInt(batch.lastOffset()) + 1n)
  await consumer.commitOffsets([{ topic, partition: batch.partition, offset }])
  for (const { value } of batch.messages) commits.emit(String(value))
}

async function sendAround() {
  await producer.connect()
  // The first record may be read by a fetch that began before the fault.
  for (const value of ['one', 'two']) {
    const sending = producer.send({ topic, acks: -1, messages: [{ value }] })
    await Promise.all([sending, once(commits, value)])
  }
  console.log('committed')
}

await consumer.subscribe({ topic })
await consumer.run({ autoCommit: false, eachBatch })
console.log('joined')
await once(process.stdin, 'data')
// The consumer goes on after a failed write.
await sendAround().catch(console.error)
