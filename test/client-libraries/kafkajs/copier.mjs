// BOOTSTRAP TOPIC GROUP: copies each value to "copies" in a transaction, and prints it.
import kafkajs from 'kafkajs'

const [bootstrap, topic, groupId] = process.argv.slice(2)
const kafka = new kafkajs.Kafka({ brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING })
const consumer = kafka.consumer({ groupId })
const producer = kafka.producer({ transactionalId: groupId, maxInFlightRequests: 1 })
await producer.connect()
await consumer.connect()
await consumer.subscribe({ topic, fromBeginning: true })
await consumer.run({
  autoCommit: false,
  async eachMessage({ partition, message }) {
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'copies', messages: [{ value: message.value }] })
    console.log(String(message.value))
    const partitions = [{ partition, offset: `${BigInt(message.offset) + 1n}` }]
    await transaction.sendOffsets({ consumerGroupId: groupId, topics: [{ topic, partitions }] })
    await transaction.commit()
  },
})
