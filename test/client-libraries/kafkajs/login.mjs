// Sends one record with the client of another module, as test/client-libraries/README.md says.
import { pathToFileURL } from 'node:url'

const [, , config, topic] = process.argv
const { kafka } = await import(pathToFileURL(config).href)
const producer = kafka.producer()
await producer.connect()
await producer.send({ topic, messages: [{ value: 'kafkajs' }] })
await producer.disconnect()
console.log('sent')
