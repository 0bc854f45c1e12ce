// A correct service that answers quickly: it copies orders to a topic, or only reads them.
const { Kafka, Partitioners, logLevel } = require('kafkajs')

const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')
const kafka = new Kafka({ brokers, logLevel: logLevel.ERROR })
const consumer = kafka.consumer({ groupId: 'relay', maxWaitTimeInMs: 50 })
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })

async function copy({ batch }) {
  if (process.argv[2] === 'read-only') return
  const messages = batch.messages.map(({ key, value }) => ({ key, value }))
  await producer.send({ topic: process.argv[2], messages })
}

async function main() {
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await consumer.run({ eachBatch: copy })
}
main()
