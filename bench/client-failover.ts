/**
 * How long the users of client libraries get no acknowledgement when the leader of a partition is
 * killed, is stopped or hangs: three brokers of Jackdaw against three of Apache Kafka.
 *
 *   npm run bench -- client-failover     TIMES=20 CLIENTS=kafkajs,franz-go as the environment;
 *                                        FAILURES=killed,stopped,hanging; ALONE=1: without Apache Kafka
 */
import { clients } from '../test/support/client-programs.ts'
import type { Kind } from '../test/support/launch-node.ts'
import { clientGaps } from './support/client-gaps.ts'
import { kinds } from './support/contestants.ts'
import { sideBySide } from './support/measure.ts'
import { mapped, print, row } from './support/table.ts'
import { type Contestant, type Failure, startThree } from './support/three-brokers.ts'

const times = Number(process.env.TIMES ?? 3)
const failures = (process.env.FAILURES ?? 'killed,stopped,hanging').split(',') as Failure[]
/** The clients of test/client-libraries with a `writer`. */
const libraries = process.env.CLIENTS?.split(',') ?? [
  'confluent-kafka',
  'java-client-4.3',
  'franz-go',
  'kafkajs',
]

const taking = clients.filter((client) => {
  const prepared = libraries.includes(client.name) ? client.prepare() : null
  if (prepared?.ok === false) console.error(`without ${client.name}: ${prepared.reason}`)
  return prepared?.ok === true
})
const clusters = new Map<Kind, Contestant>()
try {
  for (const kind of kinds) clusters.set(kind, await startThree(kind))
  for (const how of failures) {
    const found = await sideBySide(kinds, 1, (kind) =>
      clientGaps(taking, clusters.get(kind)!, { how, times }),
    )
    for (const { name } of taking) {
      const gaps = mapped(found, ([gapsOf]) => gapsOf!.get(name)!)
      row(`${name}: no acknowledgement when the leader is ${how}, ms`, gaps, 0)
    }
  }
} finally {
  for (const cluster of clusters.values()) await cluster.stop()
}
print([`medians of ${times} failures; a ratio above 1: ours is better`])
