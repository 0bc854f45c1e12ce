// PREFIX: runs one small test against each bootstrap address on stdin, with default settings.
import assert from 'node:assert'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import kafkajs from 'kafkajs'

async function runTest(brokers, topic) {
  const kafka = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING })
  const admin = kafka.admin()
  await admin.connect()
  // Waiting for leaders throws if the broker doesn't know the topic yet, which happens with Apache Kafka.
  const topics = [{ topic, numPartitions: 1, replicationFactor: brokers.length }]
  await admin.createTopics({ topics, waitForLeaders: false })
  await admin.disconnect()
  console.log('created')

  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: topic }] })
  await producer.disconnect()
  console.log('written')

  const consumer = kafka.consumer({ groupId: topic })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  const value = await new Promise((resolve, reject) => {
    consumer.run({ eachMessage: async ({ message }) => resolve(String(message.value)) }).catch(reject)
  })
  assert.equal(value, topic)
  console.log('read')

  await pause(50)
  await consumer.disconnect()
  console.log('closed')
}

let count = 0
for await (const line of createInterface({ input: process.stdin })) {
  await runTest(line.split(','), `${process.argv[2]}-${count++}`)
}
