/**
 * The slow tests that CI leaves out. Most are variants of one that still runs, with another client,
 * option, seed or direction. `npm run test:all` and `.ci/run all` include them.
 */
import { aroundEach, expect, type RunnerTask } from 'vitest'
import { groupBy } from '../src/base/group-by.ts'

const slowVariants: Readonly<Record<string, RegExp>> = {
  'e2e/broken-clusters/table': /why \$NEAR/,
  'e2e/broker/broker': /a full disk stops the broker/,
  'e2e/broker/log-dirs': /begins a move/,
  'e2e/broker/throttle': /limits a reassignment/,
  'e2e/broker/transactions-java': /3\.9|2\.8/,
  'e2e/cluster/damage':
    /a coordinator with a damaged commit answers|stopped last without its copy|whose disk was wiped|rejoins once its directory/,
  'e2e/cluster/disks': /^apache.*older disk/,
  'e2e/cluster/early-fetch': /an override|--home|recorded session/,
  'e2e/cluster/full-disk': /three brokers that have filled it/,
  'e2e/cluster/macos': /a drill runs/,
  'e2e/cluster/quorum': /'jackdaw' continues a directory of 'apache'/,
  'e2e/cluster/random-lifecycle': /macOS without ps/,
  'e2e/cluster/rejected-nodes': /apache/,
  'e2e/cluster/revert': /Apache Kafka opens the directory|refuses while a replica is down/,
  'e2e/cluster/roles': /a controller of 'apache'/,
  'e2e/cluster/upgrades': /one-stopped|one-killed/,
  'e2e/cluster/voters': /another broker becomes a voter/,
  'e2e/compose/one-cluster': /a list of all three|all three have|secured inter-broker/,
  'e2e/compose/settings':
    /^confluent|^apache: (one node|three|a controller|a dynamic quorum of (three|one at (localhost|kafka)))|^bitnami: (one node with|three (initial|static voters whose))/,
  'e2e/docs/pages': /guides\/(topics|consumer-groups)/,
  'e2e/groups/groups':
    /java-client|jackdaw-(roundrobin|sticky)|aiokafka|franz-go|'confluent-kafka' moves/,
  'e2e/groups/lag': /^with Apache Kafka/,
  'e2e/groups/streams': /the classic protocol/,
  'e2e/interop/apache': /our broker.*100 MB/,
  'e2e/interop/clients': /rskafka|java-client-(3\.9|2\.8)|kafka-python|aiokafka|sarama|franz-go/,
  'e2e/interop/data-directory': /'stop' in between|the sample that Kafka left/,
  'e2e/interop/data-directory-cluster': /'stop' in between/,
  'e2e/interop/data-directory-transactions': /'apache' aborts/,
  'e2e/interop/kafka-versions': /3\.9/,
  'e2e/interop/revert-clients': /Java, classic protocol|Kafka Streams|aiokafka|sarama/,
  'e2e/operations/copy-safety': /a target with a quota/,
  'e2e/operations/drill':
    /the pair '(outbox|replay|reset-to-latest)'|is expanded with other fields|keeps the fields of --vary|state that survives/,
  'e2e/operations/drill-snapshots':
    /the change "(avro-union|avro-default|dead-letter)"|another partitioner|the snapshot (avro|none)|--ignore hides/,
  'e2e/operations/graduate':
    /a kill of the|three brokers move|a move is limited|settings that protect|a secured cluster moves|an earlier release moves|refuses a damaged replica/,
  'e2e/registry/schema-clients': /confluentinc-schemaregistry|franz-go-sr/,
  'e2e/security/production-logins': /a steady identity/,
  'e2e/security/real-access': /partitioner=(murmur2|fnv1a)|repeats its first page/,
  'e2e/security/routes': /consumers continue by every route/,
  'e2e/security/secured': /'(java|go)'/,
  'e2e/tools/guesses': /the suggested commands that change the cluster/,
  'e2e/tools/unusual-terminals': /a line of 100 MB arrives/,
  'e2e/tools/whole-job': /a signal at any point/,
  'e2e/tools/why':
    /an open transaction|members that come and go|a quota that slows|a member without a partition|that one group has read|another group.id/,
  'e2e/tools/wrong-values': /--'broker-list'/,
  'e2e/ui/ui': /the live view keeps up/,
  'log/crash/compacted-transactions': /seed 3\)/,
  'log/crash/crash': /seed (2|3|6|7|10|48|71|1003|1096)\)|10,000 points/,
  'log/crash/replication': /seed (14|18|27|28|36|42)\)/,
  'log/crash/rounds': /seed [23]\)/,
  'migration/copy': /with seed ([2-9]|10)$/,
  'protocol/fuzz': /a huge length at any/,
  'sim/bugs': /a simulation finds.*(replicas of a dele|a controller describes)/,
}

/**
 * Files with long tables. Of the tests that one declaration makes, the first runs, and then every
 * second, third and so on.
 */
const strides: Readonly<Record<string, number>> = {
  'client/group': 2,
  'drill/snapshot': 3,
  'e2e/broken-clusters/slow': 2,
  'e2e/broken-clusters/table': 2,
  'e2e/broker/bad-directory': 3,
  'e2e/cluster/existing-cluster': 3,
  'e2e/groups/groups': 2,
  'e2e/groups/lag-agreement': 4,
  'e2e/groups/reset-preview': 3,
  'e2e/interop/data-directory': 2,
  'e2e/operations/copy-safety': 2,
  'e2e/operations/copy-verify': 3,
  'e2e/security/read-only': 3,
  'e2e/security/routes': 3,
  'e2e/tools/empty-reads': 4,
  'e2e/tools/guesses': 5,
  'e2e/tools/meant-options': 3,
  'e2e/tools/produce/advice': 3,
  'e2e/tools/produce/round-trip': 3,
  'e2e/tools/reading': 3,
  'e2e/tools/record-input': 3,
  'e2e/tools/record-selection': 3,
  'e2e/tools/script-reads': 3,
  'e2e/tools/terminal': 2,
  'e2e/tools/true-verdicts': 3,
  'e2e/tools/unread-output': 3,
  'e2e/tools/unusual-terminals': 3,
  'e2e/tools/whole-job': 3,
  'e2e/tools/wrong-arguments': 4,
  'e2e/tools/wrong-values': 7,
  'log/crash/faults': 3,
  'log/restart': 2,
  'sim/groups': 3,
  'sim/world/damage': 2,
  'transcripts/kafka': 5,
  'transcripts/reference': 3,
}

/**
 * Files with many slow tests of one subject, none of which depends on another. The whole file counts
 * as one table.
 */
const fileStrides: Readonly<Record<string, number>> = {
  'e2e/cluster/address': 3,
  'e2e/cluster/damage': 3,
  'e2e/cluster/foreground': 2,
  'e2e/cluster/installation': 2,
  'e2e/cluster/long-break': 2,
  'e2e/cluster/lost-quorum': 2,
  'e2e/cluster/no-unix-sockets': 2,
  'e2e/cluster/replaced-directories': 2,
  'e2e/cluster/replication': 3,
  'e2e/cluster/restart': 3,
  'e2e/cluster/revert': 2,
  'e2e/cluster/temporary-clusters': 2,
  'e2e/cluster/unfinished-starts': 2,
  'e2e/cluster/unseen-brokers': 2,
  'e2e/groups/group-list': 2,
  'e2e/operations/redrive': 3,
  'e2e/registry/own-registry': 3,
  'e2e/tools/absent-broker': 2,
  'e2e/tools/first-command': 2,
  'e2e/tools/produce/large-files': 2,
}

const name = /.*\/test\/(.*)\.test\.ts$/.exec(expect.getState().testPath ?? '')?.[1] ?? ''
const pattern = slowVariants[name]
const stride = fileStrides[name] ?? strides[name] ?? 1

const listTests = (task: RunnerTask): RunnerTask[] =>
  task.type === 'suite' ? task.tasks.flatMap(listTests) : [task]

function findSample(file: RunnerTask): Set<RunnerTask> {
  const tests = listTests(file).filter(
    ({ mode, fullTestName = '' }) => mode !== 'skip' && !pattern?.test(fullTestName),
  )
  const tables =
    name in fileStrides ? [tests] : groupBy(tests, ({ location }) => location?.line).values()
  return new Set([...tables].flatMap((rows) => rows.filter((_, row) => row % stride === 0)))
}

if (pattern !== undefined || stride > 1) {
  let sample: Set<RunnerTask> | undefined
  // After a skip in `beforeEach`, the file's `afterEach` hooks would still run.
  aroundEach(async (runTest, { task, annotate, skip }) => {
    sample ??= findSample(task.file)
    if (sample.has(task)) return runTest()
    // Vitest drops the note of a skip in this hook.
    await annotate('not in the sample')
    skip()
  })
}
