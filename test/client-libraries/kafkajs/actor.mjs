// A consumer that behaves as its options say. See test/situations/README.md.
import { setTimeout as sleep } from 'node:timers/promises'
import kafkajs from 'kafkajs'

const [bootstrap, ...words] = process.argv.slice(2)
const options = Object.fromEntries(words.map((word) => word.split('=')))
const kafka = new kafkajs.Kafka({ brokers: bootstrap.split(','), clientId: options['client.id'] })
const consumer = kafka.consumer({
  groupId: options.group,
  sessionTimeout: Number(options['session.timeout.ms'] ?? 30_000),
  heartbeatInterval: 1000,
})
process.on('SIGTERM', () => consumer.disconnect().then(() => process.exit(0)))
await consumer.connect()
await consumer.subscribe({
  topic: options.topic,
  fromBeginning: options['auto.offset.reset'] === 'earliest',
})
console.log('started')
await consumer.run({
  autoCommitThreshold: options.commit === 'each' ? 1 : null,
  async eachMessage({ message: { offset } }) {
    if (offset === options.retryAt) throw new Error('cannot process the record')
    await sleep(Number(options.workMs ?? 0))
  },
})
