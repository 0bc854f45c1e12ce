// Writes a record every 10 ms, as test/client-libraries/README.md says.
import kafkajs from 'kafkajs'
import { writeSync } from 'node:fs'

const { Kafka, logLevel } = kafkajs
const [bootstrap, topic] = process.argv.slice(2)
const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })
// Without these retries it gives up after the fifth, although it is idempotent. The broker may have
// the batch by then, and refuses the next one, which has the same sequence number, as out of order.
const producer = kafka.producer({
  idempotent: true,
  retry: { retries: Number.MAX_SAFE_INTEGER },
})
await producer.connect()

let waiting = []
let sequence = 0
let sending = null
let isStopping = false
const timer = setInterval(() => {
  waiting.push(sequence++)
  sending ??= sendAll()
}, 10)
process.once('SIGTERM', stop)
process.stdin.once('end', stop).resume()

// One call of `send` at a time: after a failure kafkajs gives the sequence number of a batch to the
// next one that waits, and the broker takes that for the same batch.
async function sendAll() {
  while (waiting.length > 0) {
    const values = waiting
    waiting = []
    await send(values)
  }
  sending = null
}

async function send(values) {
  try {
    const messages = values.map((value) => ({ value: `${value}` }))
    const [{ partition, baseOffset }] = await producer.send({ topic, messages })
    say(values.map((value, i) => `acked ${partition} ${Number(baseOffset) + i} ${value}`))
  } catch (error) {
    say(values.map((value) => `failed ${value} ${error.message}`))
  }
}

async function stop() {
  if (isStopping) return
  isStopping = true
  clearInterval(timer)
  await sending
  await producer.disconnect()
  process.exit(0)
}

function say(lines) {
  writeSync(1, `${lines.join('\n')}\n`)
}
