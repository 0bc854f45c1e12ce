// A correct sink that keeps one file for each row, of all tenants or of one.
const { writeFileSync } = require('node:fs')
const { join } = require('node:path')
const { Kafka, logLevel } = require('kafkajs')

const [directory, tenant] = process.argv.slice(2)
const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')
const kafka = new Kafka({ brokers, logLevel: logLevel.ERROR })
const consumer = kafka.consumer({ groupId: 'upsert', maxWaitTimeInMs: 50 })

async function store({ message }) {
  const event = message.value && JSON.parse(message.value)
  if (!event || (tenant && event.tenant_id !== tenant)) return
  const row = event.after ?? event
  writeFileSync(join(directory, `${row.id}`), `${JSON.stringify(row)}\n`)
}

async function main() {
  process.on('SIGTERM', () => consumer.disconnect())
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await consumer.run({ eachMessage: store })
}
main()
