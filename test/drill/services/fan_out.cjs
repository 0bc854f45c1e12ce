// Bug: a catch-all keeps the consumer alive, but also skips orders whose output Kafka rejected.
//
// Small orders are free, large ones are shipped too, and those above the credit limit go to a
// dead-letter topic. The output has timestamps, random ids and a counter that restarts at 1.
const { randomUUID } = require('node:crypto')
const { Kafka, Partitioners, logLevel } = require('kafkajs')

const buggy = process.argv[2] === 'buggy'
const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')
const kafka = new Kafka({ clientId: 'billing', brokers, logLevel: logLevel.ERROR })
const consumer = kafka.consumer({ groupId: 'billing' })
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })

const billedFromCents = 1500
const shippedFromCents = 5000
const creditLimitCents = 9300
let sequence = 0

function parseOrder(value) {
  try {
    return JSON.parse(value)
  } catch {
    return null
  }
}

function route({ key, value }) {
  const reject = (reason) => {
    const headers = { reason, 'failed-at': new Date().toISOString() }
    return [{ topic: 'orders-dlq', messages: [{ key, value, headers }] }]
  }
  const emit = (topic, event) => ({ topic, messages: [{ key, value: JSON.stringify(event) }] })
  if (value === null) return []
  const { order, cents } = parseOrder(value) ?? {}
  if (typeof cents !== 'number') return reject('invalid order')
  if (cents > creditLimitCents) return reject('above the credit limit')
  if (cents < billedFromCents) return []
  const invoice = emit('invoices', {
    id: randomUUID(),
    sequence: ++sequence,
    order,
    cents: Math.floor((cents * 120) / 100),
    issued: new Date(),
  })
  if (cents < shippedFromCents) return [invoice]
  return [invoice, emit('shipments', { order, tracking: randomUUID(), requestedAt: Date.now() })]
}

async function handle({ partition, message }) {
  try {
    for (const output of route(message)) await producer.send(output)
  } catch (error) {
    console.error(`order ${partition}:${message.offset} failed: ${error.message}`)
    if (!buggy) throw error
  }
}

async function main() {
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
  process.on('SIGTERM', () => consumer.disconnect().finally(() => process.exit(0)))
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await consumer.run({ eachMessage: handle })
}
main()
