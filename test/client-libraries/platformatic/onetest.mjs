// PREFIX: runs one small test against each bootstrap address on stdin, with default settings.
import assert from 'node:assert'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import { Admin, Consumer, Producer } from '@platformatic/kafka'

async function runTest(bootstrapBrokers, topic) {
  const options = { clientId: 'platformatic', bootstrapBrokers }
  const admin = new Admin(options)
  await admin.createTopics({ topics: [topic], partitions: 1, replicas: bootstrapBrokers.length })
  await admin.close()
  console.log('created')

  const producer = new Producer(options)
  await producer.send({ messages: [{ topic, value: Buffer.from(topic) }] })
  await producer.close()
  console.log('written')

  const consumer = new Consumer({ ...options, groupId: topic })
  const stream = await consumer.consume({ topics: [topic], mode: 'earliest' })
  const [message] = await once(stream, 'data')
  assert.equal(String(message.value), topic)
  console.log('read')

  await pause(50)
  await stream.close()
  await consumer.close()
  console.log('closed')
}

let count = 0
for await (const line of createInterface({ input: process.stdin })) {
  await runTest(line.split(','), `${process.argv[2]}-${count++}`)
}
