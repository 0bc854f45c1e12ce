/**
 * The slow tests that CI leaves out. Most are variants of one that still runs, with another client,
 * option, seed or direction. `npm run test:all` and `.ci/run all` include them.
 */
import { aroundEach, expect } from 'vitest'

const slowVariants: Readonly<Record<string, RegExp>> = {
  'e2e/broker/log-dirs': /'jackdaw' begins a move/,
  'e2e/broker/transactions-java': /3\.9|1 brokers.*2\.8/,
  'e2e/cluster/disks': /^apache.*older disk/,
  'e2e/cluster/full-disk': /three brokers that have filled it/,
  'e2e/cluster/random-lifecycle': /macOS without ps/,
  'e2e/cluster/rejected-nodes': /^(?=.*apache).*another cluster/,
  'e2e/cluster/roles': /a controller of 'apache'/,
  'e2e/groups/groups': /'java-client-4.3'(, 'classic'| moves)/,
  'e2e/groups/streams': /the classic protocol/,
  'e2e/interop/apache': /our broker.*100 MB/,
  'e2e/interop/clients': /rskafka|java-client-3\.9/,
  'e2e/interop/data-directory': /'stop' in between/,
  'e2e/interop/data-directory-cluster': /'stop' in between/,
  'e2e/interop/data-directory-transactions': /'apache' aborts/,
  'e2e/interop/kafka-versions': /3\.9/,
  'e2e/interop/revert-clients': /Java, classic protocol/,
  'e2e/operations/drill': /the pair '(outbox|replay)'|fields for an upsert/,
  'e2e/operations/drill-snapshots': /the change "(avro-union|dead-letter)"/,
  'e2e/operations/graduate': /a kill of the command/,
  'e2e/registry/schema-clients': /confluentinc-schemaregistry|franz-go-sr/,
  'e2e/security/production-logins': /a steady identity/,
  'e2e/tools/wrong-values': /--'broker-list'/,
  'log/crash/crash': /seed (3|6|7|10|48|71|1096)\)|10,000 points/,
  'migration/copy': /with seed ([4-9]|10)$/,
}

const { testPath } = expect.getState()
for (const [name, pattern] of Object.entries(slowVariants)) {
  if (!testPath?.endsWith(`/test/${name}.test.ts`)) continue
  // After a skip in `beforeEach`, the file's `afterEach` hooks would still run.
  aroundEach(async (runTest, { task, annotate, skip }) => {
    if (!pattern.test(task.fullTestName)) return runTest()
    // Vitest drops the note of a skip in this hook.
    await annotate('not in the sample')
    skip()
  })
}
