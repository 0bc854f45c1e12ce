/** `metadata-shell` and `replica-verification` with the files and replicas of a real cluster. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { updateCrc } from '../../../src/protocol/batch/layout.ts'
import { end } from '../../support/processes.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession } from '../session.ts'

const session = newSession()
const log = '"$JACKDAW_HOME/data/1/__cluster_metadata-0"'

beforeAll(async () => {
  const { code, stderr } = await session.sh(
    `jackdaw start --brokers 2 && topics --create --topic t --replication-factor 2 &&
    seq 5 | console-producer --topic t &&
    configs --alter --user-defaults --add-config consumer_byte_rate=100000000 &&
    configs --alter --user ann --add-config 'SCRAM-SHA-256=[password=secret]'`,
    240_000,
  )
  expect(code, stderr).toBe(0)
})

afterAll(() => session.end())

/** The output of the tool up to the line that contains `last`. */
async function verifyUntil(last: string): Promise<string> {
  const running = session.start('exec replica-verification --time -2 --report-interval-ms 1')
  try {
    await running.outputs(() => running.stdout().includes(last), 120_000)
  } finally {
    await end(running, 'SIGTERM')
  }
  return running.stdout().toString()
}

test('replica-verification reads equal replicas to their end and names no difference', async () => {
  const printed = await verifyUntil('max lag is 0 for partition t-0 at offset 5 among 1 partitions')
  expect(printed).not.toContain('match')
})

test('metadata-shell refuses the folder of a running broker in a script, as Kafka does', async () => {
  const { code, stderr } = await session.sh(`metadata-shell -s ${log}/*0.log ls /`)
  expect(stderr).toMatch(/^Unexpected error: Unable to lock .*data\/1\. Please ensure/)
  expect(code).toBe(1)
})

test.skipIf(!hasTerminals)(
  'a person looks around in the metadata of the running cluster',
  async () => {
    const typed = ['cd /image/topics/byName', 'cat t/name t/0', 'exit']
    const { text, code } = await atTerminal(
      session,
      'metadata-shell',
      typed.map((line) => ({ prompt: '>> ', keys: `${line}\r` })),
    )
    expect(text).toMatch(/^t\nPartitionRegistration\(replicas=\[[12], [12]\]/m)
    expect(code).toBe(0)
  },
)

test('metadata-shell reads the folder of a stopped broker, with quotas and users', async () => {
  await session.sh('jackdaw stop')
  const { stdout } = await session.sh(
    `metadata-shell -s ${log} tree /image/clientQuotas /image/scram`,
  )
  expect(stdout).toMatch(/^user\(<default>\):\n {2}consumer_byte_rate:\n {4}1\.0E8\n/)
  expect(stdout).toMatch(/ann:\n {4}ScramCredentialData\(salt=\w+, storedKey=\w{64}, /)
})

test('metadata-shell names a file that holds no metadata, and does not wait', async () => {
  const { code, stderr } = await session.sh(
    'metadata-shell -s "$JACKDAW_HOME"/data/1/t-0/*0.log ls /',
  )
  expect(stderr).toMatch(/^Unexpected error: .*0\.log cannot be read as metadata/)
  expect(code).toBe(1)
})

test('replica-verification names a batch that one replica holds with other bytes', async () => {
  const path = join(session.home, 'data', '2', 't-0', '00000000000000000000.log')
  const segment = readFileSync(path)
  segment[segment.indexOf('1', 61 + 5)] = '7'.charCodeAt(0)
  updateCrc(segment)
  writeFileSync(path, segment)
  expect(await verifyUntil('unmatched checksum')).toMatch(
    /partition t-0 has unmatched checksum at offset \d; replica 1's checksum \d+; replica 2's/,
  )
})
