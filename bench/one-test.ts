/**
 * How long one small test takes with each library's default settings: create a topic, write a
 * record, read it in a new group, assert for 50 ms, and close. It compares a temporary Jackdaw
 * cluster with Apache Kafka, one broker each and without an initial rebalance delay. The brokers and
 * the clients' processes are warm, and each client uses the same process for both.
 *
 *   npm run bench -- one-test           ROUNDS=5 as the environment; ALONE=1: without Apache Kafka
 */
import { startKafka } from '../src/library/kafka.ts'
import { startApacheKafka } from '../test/support/apache-cluster.ts'
import type { Kind } from '../test/support/launch-node.ts'
import { kinds, stockBroker } from './support/contestants.ts'
import { median, sideBySide } from './support/measure.ts'
import {
  type StepSeconds,
  startTestClients,
  steps,
  type TestClient,
} from './support/one-test-clients.ts'
import { each, print, row } from './support/table.ts'

const rounds = Number(process.env.ROUNDS ?? 5)
/** A broker's warm-up ends after this time, or once each client has run this many tests. */
const warmUpMsMax = 40_000
const warmUpTestsMax = 25

const clients = startTestClients()
const clusters: Partial<Record<Kind, { bootstrap: string; stop(): Promise<void> }>> = {}
const notes = [`medians of ${rounds} rounds; a ratio above 1: ours is better`]
try {
  const jackdaw = await startKafka()
  clusters.jackdaw = { bootstrap: jackdaw.bootstrapServers, stop: () => jackdaw.stop() }
  if (kinds.includes('apache')) clusters.apache = await startApacheKafka({ java: stockBroker })
  for (const kind of kinds) notes.push(await warmUp(kind))
  const results = await sideBySide(kinds, rounds, async (kind) => {
    const round: StepSeconds[] = []
    for (const client of clients) round.push(await client.run(clusters[kind]!.bootstrap))
    return round
  })
  for (const [index, { title }] of clients.entries()) {
    const figures = each(results, (round) => sum(Object.values(round[index]!)))
    row(`${title}: one test, s`, figures, 2)
    for (const kind of kinds) {
      const runs = results[kind]!.map((round) => round[index]!)
      console.error(`   ${kind}: ${formatSteps(runs)}`)
    }
  }
} finally {
  await Promise.all([...clients, ...Object.values(clusters)].map((started) => started.stop()))
}
print(notes)

/** Runs all clients at the same time. Returns a note that says how many tests the broker has seen. */
async function warmUp(kind: Kind): Promise<string> {
  const counts = { passed: 0, failed: 0 }
  const runTest = async (client: TestClient) => {
    try {
      await client.run(clusters[kind]!.bootstrap)
      counts.passed++
    } catch (error) {
      // Under load, Apache Kafka may serve a new topic only after a client has given up on it.
      if (kind !== 'apache') throw error
      counts.failed++
    }
  }
  // The first group creates the offsets topic, which would hold up all other clients.
  await runTest(clients[0]!)
  const deadline = performance.now() + warmUpMsMax
  await Promise.all(
    clients.map(async (client) => {
      for (let count = 0; count < warmUpTestsMax && performance.now() < deadline; count++) {
        await runTest(client)
      }
    }),
  )
  return `warm-up of ${kind}: ${counts.passed} tests passed, ${counts.failed} failed`
}

function formatSteps(runs: readonly StepSeconds[]): string {
  return steps
    .map((step) => `${step} ${median(runs.map((seconds) => seconds[step])).toFixed(2)}`)
    .join(', ')
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}
