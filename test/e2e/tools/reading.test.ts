/** Commands that read leave the cluster as it is, and see everything that they should. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { freePorts } from '../../support/ports.ts'
import { end } from '../../support/processes.ts'
import { isWrite, startRecordingProxy } from '../../support/recording-proxy.ts'
import { until } from '../../support/until.ts'
import { newSession, type Session } from '../session.ts'
import { untilLeaderless, untilStable } from '../waits.ts'

let session: Session
let proxy: Awaited<ReturnType<typeof startRecordingProxy>>

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await session.sh(line)
  expect(code, `${line}\n${stderr}`).toBe(0)
  return stdout
}

const readCommitted = async (group: string) =>
  JSON.parse(await run(`jackdaw lag ${group} --json`))[0].partitions.map(
    ({ currentOffset }: { currentOffset: number }) => currentOffset,
  )

beforeAll(async () => {
  session = newSession()
  const [port] = await freePorts(1)
  proxy = await startRecordingProxy(port!)
  writeFileSync(join(session.folder, 'none.properties'), 'enable.auto.commit=true\n')
  writeFileSync(
    join(session.folder, 'app.properties'),
    'group.id=billing\nenable.auto.commit=true\nauto.commit.interval.ms=1\n',
  )
  await run(
    `jackdaw start --no-registry --override listeners=PLAINTEXT://127.0.0.1:${port} ` +
      `--override advertised.listeners=PLAINTEXT://${proxy.address}`,
  )
  await run('seq 100 | jackdaw produce orders')
  await run('jackdaw consume orders --group billing --from-beginning -n 10')
})
afterAll(async () => {
  await session.end()
  proxy.close()
})

async function recordWrites(command: string, file: string) {
  proxy.take()
  const address = command === 'doctor' ? proxy.address : `--bootstrap-server ${proxy.address}`
  const said = await session.sh(`jackdaw ${command} ${address} --command-config ${file}`)
  const requests = proxy.take()
  expect(requests.length, said.stderr).toBeGreaterThan(1)
  expect(said.stderr).not.toContain('read-only')
  return { ...said, writes: requests.filter(isWrite).map(({ key }) => key) }
}

describe.each(['none.properties', 'app.properties'])('with %s', (file) => {
  test.each([
    ['find orders 42', /"42"/],
    ['find missing 42', /^$/],
    ['lag', /billing/],
    ['lag missing', /^$/],
    ['lag billing --max-lag 90', /lag 90/],
    ['why', /./],
    ['why missing', /missing/],
    ['export --all', /orders/],
    ['doctor', /^ok/],
    ['consume orders --tail 2', /"99".*"100"/s],
    ['consume orders --tail 2 --follow -n 2', /"99".*"100"/s],
    ['consume orders --from 1h', /"1".*"100"/s],
    ['consume orders --from beginning', /"1".*"100"/s],
    ['consume orders -p 0 --offset 50 -n 1', /"51"/],
    ['consume orders --from beginning --group billing', /"1".*"100"/s],
    ['console-consumer --topic orders --tail 2', /^99\n100\n$/],
    ['console-consumer --topic orders --from 1h', /^1\n.*100\n$/s],
  ])('jackdaw %s only sends read requests', async (command, output) => {
    const { stdout, writes } = await recordWrites(command, file)
    expect({ stdout, writes }).toEqual({ stdout: expect.stringMatching(output), writes: [] })
  })
})

test.each([
  ['consume orders --from-beginning -n 3', /"1".*"3"/s],
  ['consume orders --to end', /"1".*"100"/s],
  ['consume --include ord.* --from-beginning -n 3', /"1".*"3"/s],
  ['consume missing --timeout-ms 300', /^$/],
])('jackdaw %s only sends read requests if no group is named', async (command, output) => {
  const { stdout, writes } = await recordWrites(command, 'none.properties')
  expect({ stdout, writes }).toEqual({ stdout: expect.stringMatching(output), writes: [] })
})

test('a group.id setting names a group if the read has no start of its own', async () => {
  expect(await readCommitted('billing')).toEqual([10])
  const { stdout, writes } = await recordWrites('consume orders --to end -n 5', 'app.properties')
  expect(stdout).toMatch(/^[^\n]*"11".*"15"/s)
  expect(writes, 'OffsetCommit').toContain(8)
  expect(await readCommitted('billing')).toEqual([15])
})

test("Kafka's console consumer still joins a group and creates a missing topic", async () => {
  const command = 'console-consumer --topic created --timeout-ms 2000'
  expect((await recordWrites(command, 'none.properties')).writes, 'JoinGroup').toContain(11)
})

function startConsumer(words: string) {
  const consumer = session.start(
    `exec jackdaw consume ${words} --output plain --command-property metadata.max.age.ms=100`,
  )
  onTestFinished(async () => void (await end(consumer, 'SIGTERM')))
  const prints = (text: string) => until(() => expect(consumer.stdout().toString()).toBe(text))
  return { consumer, prints }
}

test.each([
  ['late-a', ''],
  ['late-b', '--group waiting'],
])('consume %s %s waits for the topic, and reads it from its first record', async (topic, more) => {
  const { consumer, prints } = startConsumer(`${topic} ${more}`)
  await until(() => expect(consumer.stderr().toString()).toContain("doesn't exist yet"))
  expect(await run('jackdaw topics list')).not.toContain(topic)
  await run(`seq 3 | jackdaw produce ${topic}`)
  await prints('1\n2\n3\n')
})

test.each([
  ['grow-a', '--from-beginning'],
  ['grow-b', '--tail 1 --follow'],
])(
  'consume %s %s picks up new partitions, and the topic after it is recreated',
  async (topic, more) => {
    await run(`jackdaw produce ${topic} old`)
    const { prints } = startConsumer(`${topic} ${more}`)
    await prints('old\n')
    await run(
      `topics --alter --topic ${topic} --partitions 2 && jackdaw produce ${topic} -p 1 added`,
    )
    await prints('old\nadded\n')
    await run(`topics --delete --topic ${topic} && seq 3 | jackdaw produce ${topic}`)
    await prints('old\nadded\n1\n2\n3\n')
  },
)

test('consume --include picks up a new topic from its first record', async () => {
  await run('jackdaw produce match-a old')
  const { prints } = startConsumer("--include 'match-.*' --tail 1 --follow")
  await prints('old\n')
  await run('seq 2 | jackdaw produce match-b')
  await prints('old\n1\n2\n')
})

test("a consumer whose output file can't grow commits no more than it wrote", async () => {
  const { code } = await session.sh(
    'ulimit -f 1; jackdaw consume orders -g export -e > export.jsonl',
  )
  expect(code).toBe(1)
  const lines = Number(await run('wc -l < export.jsonl'))
  expect(lines).toBeLessThan(100)
  expect((await readCommitted('export'))[0]).toBeLessThanOrEqual(lines)
})

test('a gate counts a topic that a member subscribes to but has not been assigned yet', async () => {
  const member = session.start(
    'exec console-consumer --topic unnoticed --group early --command-property allow.auto.create.topics=false --command-property retry.backoff.ms=600000 --command-property retry.backoff.max.ms=600000',
  )
  onTestFinished(async () => void (await end(member, 'SIGKILL')))
  await untilStable(session, 'early', 1)
  await run('seq 7 | jackdaw produce unnoticed')
  expect(await session.sh('jackdaw lag early --max-lag 0')).toMatchObject({
    code: 1,
    stderr: 'group early has a lag of up to 7\n',
  })
})

test('consume and find name a partition that has no leader', async () => {
  const cluster = newSession()
  onTestFinished(() => cluster.end())
  await cluster.sh(
    'jackdaw start --brokers 3 --no-registry && topics --create --topic t --replica-assignment 1,3 && jackdaw stop 3',
  )
  await untilLeaderless(cluster, 't')
  const { code, stderr } = await cluster.sh(
    'jackdaw consume t --to end --command-property default.api.timeout.ms=3000',
  )
  expect(code).toBe(1)
  expect(stderr).toContain(
    'no answer for t-1: partition 1 of t has no leader, because its replica on broker 3 is offline\n',
  )
  expect(await cluster.sh('jackdaw find t anything')).toMatchObject({
    code: 2,
    stderr:
      'jackdaw find: partition 1 has no leader and was skipped; the replicas are on broker 3\n',
  })
})
