/**
 * How long a restarted consumer waits for its first record after its predecessor was killed, with
 * each library's default timeouts: a local Jackdaw cluster against Apache Kafka, one broker each.
 *
 *   npm run bench -- restart            ROUNDS=5 as the environment; ALONE=1: without Apache Kafka
 */
import { setTimeout as pause } from 'node:timers/promises'
import { parseBootstrap } from '../src/client/bootstrap.ts'
import { writeTopic } from '../src/library/write.ts'
import { startApacheKafka } from '../test/support/apache-cluster.ts'
import { clients, otherProgram } from '../test/support/client-programs.ts'
import { startJackdaw } from '../test/support/jackdaw-cluster.ts'
import { type Command, end, start } from '../test/support/processes.ts'
import { kinds, stockBroker } from './support/contestants.ts'
import { sideBySide } from './support/measure.ts'
import { each, print, row } from './support/table.ts'

const rounds = Number(process.env.ROUNDS ?? 5)
/** The longest default heartbeat interval, which is that of `group.protocol=consumer`. */
const heartbeatMs = 5000
const patienceMs = 120_000

/** The `printer` programs of test/client-libraries. Java's takes the group protocol. */
const consumers = [
  { title: 'KafkaJS', client: 'kafkajs', protocol: [] },
  { title: 'librdkafka', client: 'confluent-kafka', protocol: [] },
  { title: 'Java', client: 'java-client-4.3', protocol: ['classic'] },
  { title: 'Java, group.protocol=consumer', client: 'java-client-4.3', protocol: ['consumer'] },
].flatMap(({ title, client, protocol }) => {
  const prepared = clients.find(({ name }) => name === client)!.prepare()
  if (prepared.ok) return [{ title, printer: otherProgram(prepared.value, 'printer'), protocol }]
  console.error(`without ${title}: ${prepared.reason}`)
  return []
})

const jackdaw = await startJackdaw()
const kafka = kinds.includes('apache') ? await startApacheKafka({ java: stockBroker }) : null
try {
  // The consumers mostly wait, so they run at the same time, each with its own topic and group.
  const seconds = await sideBySide(kinds, rounds, (kind, round) => {
    const { bootstrap } = kind === 'jackdaw' ? jackdaw : kafka!
    return Promise.all(
      consumers.map(({ printer, protocol }, index) => {
        const name = `restart-${round}-${index}`
        const args = [...printer.args, bootstrap, name, name, ...protocol]
        return measureRestart({ ...printer, args }, bootstrap, name)
      }),
    )
  })
  for (const [index, { title }] of consumers.entries()) {
    const figures = each(seconds, (round) => round[index]!)
    row(`${title}: kill -9 to the successor's record, s`, figures, 1)
  }
} finally {
  await jackdaw.stop()
  await kafka?.stop()
}
print([`medians of ${rounds} rounds; a ratio above 1: ours is better`])

/** The seconds from the kill until the successor prints a record that was written after it. */
async function measureRestart(printer: Command, bootstrap: string, topic: string): Promise<number> {
  const write = (value: string) =>
    writeTopic({ bootstrap: parseBootstrap(bootstrap) }, topic, [value])
  await write('before the kill')
  let running = start(printer)
  try {
    await running.outputs((output) => output.includes('before the kill'), patienceMs)
    // A session timeout counts from the last heartbeat, so the kill falls at a random time after one.
    await pause(heartbeatMs * (2 + Math.random()))
    const killedAt = performance.now()
    await end(running, 'SIGKILL')
    running = start(printer)
    await write('after the kill')
    await running.outputs((output) => output.includes('after the kill'), patienceMs)
    return (performance.now() - killedAt) / 1000
  } finally {
    await end(running, 'SIGKILL')
  }
}
