/** What the programs for Node share. */
const { isDeepStrictEqual } = require('node:util')
const { Kafka, logLevel } = require('kafkajs')

const [bootstrap, url, prefix] = process.argv.slice(2)
const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING })

/** Writes a record, and returns its value as a consumer reads it. */
async function throughKafka(topic, value) {
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: topic })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  const read = await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error))
    consumer.run({ eachMessage: async ({ message }) => resolve(message.value) })
  })
  await consumer.disconnect()
  return read
}

async function run(steps) {
  for (const [name, action] of Object.entries(steps)) {
    try {
      await action()
      console.log(`ok ${name}`)
    } catch (error) {
      console.log(`fail ${name} ${String(error.stack).replaceAll('\n', ' ')}`)
    }
  }
}

function check(got, expected) {
  if (isDeepStrictEqual(got, expected)) return
  throw new Error(`${JSON.stringify(got)} instead of ${JSON.stringify(expected)}`)
}

/** The error with which an action fails. */
const failureOf = (action) =>
  action().then(
    () => { throw new Error('accepted') },
    (error) => error,
  )

module.exports = { check, failureOf, prefix, run, throughKafka, url }
