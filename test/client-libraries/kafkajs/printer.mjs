// BOOTSTRAP TOPIC GROUP: prints each value, with the library's default settings.
import kafkajs from 'kafkajs'

const [bootstrap, topic, groupId] = process.argv.slice(2)
const kafka = new kafkajs.Kafka({ brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING })
const consumer = kafka.consumer({ groupId })
await consumer.connect()
await consumer.subscribe({ topic, fromBeginning: process.env.PRINTER !== 'latest' })
await consumer.run({ eachMessage: async ({ message }) => console.log(String(message.value)) })
