/**
 * A group member with Jackdaw's consumer, as test/client-libraries/README.md describes it:
 * ASSIGNORS BOOTSTRAP TOPIC GROUP PROTOCOL. It relies on the consumer's own commits before a
 * rebalance and at the end, so that a missing one is noticed.
 */
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Consumer } from '../../../src/client/consumer.ts'

const [assignors, bootstrap, topic, groupId, protocol] = process.argv.slice(2) as string[]
const never = 1_000_000_000

const consumer = new Consumer(
  {
    bootstrap: parseBootstrap(bootstrap!),
    clientId: 'member',
    warn: (text) => console.error(text),
  },
  {
    groupId: groupId!,
    groupProtocol: protocol as 'classic' | 'consumer',
    assignors: assignors!.split('+'),
    autoOffsetReset: 'earliest',
    autoCommitIntervalMs: never,
    sessionTimeoutMs: 6000,
    heartbeatIntervalMs: 200,
    fetchMaxWaitMs: 100,
  },
)
let isStopped = false
process.on('SIGTERM', () => {
  isStopped = true
  consumer.wakeup()
})
consumer.subscribe(
  { topics: [topic!] },
  { assigned: (partitions) => console.log(`assigned ${partitions.length}`) },
)
while (!isStopped) {
  const run = await consumer.poll(100)
  if (run === null || !run.next()) continue
  const first = run.offset()
  let last = first
  while (run.next()) last = run.offset()
  console.log(`read ${run.partition} ${first} ${last}`)
}
await consumer.close()
