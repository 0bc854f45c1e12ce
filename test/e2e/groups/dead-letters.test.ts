// @module-tag slow-file
/**
 * Dead-letter topics of share groups (KIP-1191), with three brokers. The tests build on each other.
 */

import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { resendMessages } from '../../../src/operations/messages/resend.ts'
import { newSession, type Session } from '../session.ts'

let session: Session

async function run(line: string): Promise<string> {
  const said = await session.sh(line, 180_000)
  expect(said, `${line}: ${said.stderr}`).toMatchObject({ code: 0 })
  return said.stdout
}

const why = async (words: string) => (await session.sh(`jackdaw why ${words}`)).stdout

/** Not the cause for dead letters that are already missing, which appears after some seconds. */
const findCause = async (group: string) =>
  JSON.parse(await why(`${group} --json`)).causes.find(
    ({ cause, text }: { cause: string; text: string }) =>
      cause === 'no-dead-letters' && text.startsWith("The broker can't write"),
  )

const parseLines = (text: string) =>
  text
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line))

/** Such as `1 job-1 #2 rejected`: the original offset, the value, the deliveries and the reason. */
async function readLetters(topic: string, count: number): Promise<string[]> {
  const line = `console-consumer --topic ${topic} --from-beginning --max-messages ${count} --formatter-property print.headers=true`
  return [...(await run(line)).matchAll(/offset:(\d+).*count:(\d+).*message:Offset (\w+).*\t(.*)/g)]
    .map(([, offset, deliveries, reason, value]) => `${offset} ${value} #${deliveries} ${reason}`)
    .sort()
}

const configure = (group: string, configs: string) =>
  `configs --alter --group ${group} --add-config share.auto.offset.reset=earliest,share.delivery.count.limit=2,${configs}`
const work = (group: string, pattern: string, count: number, topic = 'jobs') =>
  `verifiable-share-consumer --topic ${topic} --group-id ${group} --acknowledgement-mode sync --ack-pattern ${pattern} --max-messages ${count}`
const awaitNoLag = (group: string) =>
  session.until(`share-groups --describe --group ${group}`, (text) => / 0 *\n/.test(text))

beforeAll(async () => {
  session = newSession()
  const overrides = [
    'offsets.topic.num.partitions=1',
    'share.coordinator.state.topic.num.partitions=1',
    'auto.leader.rebalance.enable=false',
  ].map((setting) => `--override ${setting}`)
  await run(`jackdaw start --brokers 3 --no-registry ${overrides.join(' ')} &&
    topics --create --topic jobs --replica-assignment 1:2 &&
    topics --create --topic dlq.jobs --replica-assignment 3:2 --config errors.deadletterqueue.group.enable=true &&
    seq -f 'job-%g' 0 3 | jackdaw produce jobs`)
})

afterAll(() => session?.end())

test('a new cluster refuses a dead-letter topic, and names the command that allows it', async () => {
  const line = configure(
    'workers',
    'errors.deadletterqueue.topic.name=dlq.jobs,errors.deadletterqueue.copy.record.enable=true',
  )
  const { code, stderr } = await session.sh(line)
  expect(code).toBe(1)
  await run(/Run "(.*?)"/.exec(stderr)![1]!)
  await run(line)
})

test('rejected and exhausted records reach a topic that another broker leads', async () => {
  const events = parseLines(await run(work('workers', 'accept,reject,release,renew', 6)))
  const counts = events.flatMap(({ ackTypeCounts = {} }) => Object.entries<number>(ackTypeCounts))
  const total = (name: string) =>
    counts.reduce((sum, [type, count]) => sum + (type === name ? count : 0), 0)
  expect(['ACCEPT', 'REJECT', 'RELEASE', 'RENEW'].map(total)).toEqual([2, 1, 2, 1])
  expect(await readLetters('dlq.jobs', 2)).toEqual(['1 job-1 #1 rejected', '2 job-2 #2 delivery'])
  await awaitNoLag('workers')
  expect(await run('get-offsets --topic dlq.jobs')).toBe('dlq.jobs:0:2\n')
})

test('find and why say where the dead letter of a record is', async () => {
  const [first] = (await run('jackdaw find dlq.jobs job-1 --output jsonl')).split('\n')
  const letter = `(dead letter dlq.jobs 0:${JSON.parse(first!).offset})`
  expect(await why('jobs 0:1')).toContain(`workers has archived it: rejected ${letter}`)
  const remote = `--bootstrap-server ${(await session.status()).brokers[0]!.address}`
  expect(await why(`jobs 0:1 ${remote}`)).toContain(
    `workers has archived it at least once ${letter}`,
  )
  expect(await why('jobs 0:0')).toContain('workers has finished processing it.')
})

test('a missing topic is created if the broker allows it, and gets only headers by default', async () => {
  await run(`configs --alter --broker-defaults --add-config errors.deadletterqueue.auto.create.topics.enable=true &&
    ${configure('auto', 'errors.deadletterqueue.topic.name=dlq.auto')} && ${work('auto', 'reject,accept', 4)}`)
  await awaitNoLag('auto')
  expect(await readLetters('dlq.auto', 2)).toEqual(['0 null #1 rejected', '2 null #1 rejected'])
  const cluster = new Cluster({
    bootstrap: parseBootstrap((await session.status()).brokers[0]!.address!),
  })
  onTestFinished(() => cluster.close())
  const records = [0n, 1n].map((offset) => ({ partition: 0, offset }))
  const resend = (topic: string) => resendMessages(cluster, { topic, records, isDryRun: true })
  expect(await resend('dlq.auto')).toMatchObject({ sent: [], withoutTarget: 2 })
  expect(await resend('dlq.jobs')).toMatchObject({ sent: [{ topic: 'jobs', count: 2 }] })
})

test('a topic that does not accept dead letters gets none, and the group goes on', async () => {
  await run(`topics --create --topic dlq.closed && ${configure('closed', 'errors.deadletterqueue.topic.name=dlq.closed')} &&
    ${work('closed', 'reject', 4)}`)
  await awaitNoLag('closed')
  expect(await run('get-offsets --topic dlq.closed')).toBe('dlq.closed:0:0\n')
  await run((await findCause('closed')).command)
  expect(await findCause('closed')).toBeUndefined()
  expect(await why('closed')).toContain('Its dead-letter topic is dlq.closed.')
})

test('a compacted topic gets the dead letters that have a key, and why reports headers-only ones', async () => {
  await run(`topics --create --topic mixed && echo bare | jackdaw produce mixed &&
    echo k:keyed | console-producer --topic mixed --reader-property parse.key=true --reader-property key.separator=: &&
    topics --create --topic dlq.mixed --config errors.deadletterqueue.group.enable=true --config cleanup.policy=compact &&
    ${configure('keys', 'errors.deadletterqueue.topic.name=dlq.mixed,errors.deadletterqueue.copy.record.enable=true')} &&
    ${work('keys', 'reject', 2, 'mixed')}`)
  await awaitNoLag('keys')
  expect(await run('get-offsets --topic dlq.mixed')).toBe('dlq.mixed:0:1\n')
  expect(await readLetters('dlq.mixed', 1)).toEqual(['1 keyed #1 rejected'])
  expect(await findCause('keys')).toBeUndefined()
  await run(configure('keys', 'errors.deadletterqueue.copy.record.enable=false'))
  await run((await findCause('keys')).command)
  expect(await findCause('keys')).toBeUndefined()
})

test('a record that is too large for a compacted topic leaves a dead letter with its key', async () => {
  await run(`topics --create --topic large &&
    printf 'k:%05000d\\n' 1 | console-producer --topic large --reader-property parse.key=true --reader-property key.separator=: &&
    topics --create --topic dlq.large --config errors.deadletterqueue.group.enable=true --config cleanup.policy=compact --config max.message.bytes=2000 &&
    ${configure('large', 'errors.deadletterqueue.topic.name=dlq.large,errors.deadletterqueue.copy.record.enable=true')} &&
    ${work('large', 'reject', 1, 'large')}`)
  await awaitNoLag('large')
  const letters = parseLines(await run('jackdaw consume dlq.large --to end --output jsonl'))
  expect(letters).toMatchObject([{ key: 'k', value: null }])
  expect(await run('jackdaw redrive dlq.large --execute')).toBe('Sent 1 record to large.\n')
  const line = 'console-consumer --topic large --from-beginning --max-messages 2'
  expect(await run(line)).toBe(`${'1'.padStart(5000, '0')}\n`.repeat(2))
})

test('why ignores the dead letter of a deleted topic that had the same name', async () => {
  await run(`topics --delete --topic mixed && topics --create --topic mixed &&
    seq 2 | jackdaw produce mixed && ${work('keys', 'accept', 2, 'mixed')}`)
  await awaitNoLag('keys')
  expect(await why('mixed 0:1')).toContain('keys has finished processing it.')
})

test('a share group starts at the offsets of a consumer group', async () => {
  await run(`consumer-groups --reset-offsets --group old --topic jobs --to-offset 3 --execute --export > plan.csv &&
    share-groups --reset-offsets --group new --from-file plan.csv --execute`)
  expect(
    await run(
      'share-groups --reset-offsets --group new --all-topics --to-current --dry-run --export',
    ),
  ).toBe('jobs,0,3\n\n')
  expect(await run('console-share-consumer --topic jobs --group new --max-messages 1')).toBe(
    'job-3\n',
  )
})

test('a new leader writes the dead letters that the killed one could not', async () => {
  await run(`topics --create --topic dlq.late --replica-assignment 3 --config errors.deadletterqueue.group.enable=true &&
    ${configure('late', 'errors.deadletterqueue.topic.name=dlq.late,errors.deadletterqueue.copy.record.enable=true')} &&
    jackdaw fail Produce NOT_ENOUGH_REPLICAS --topic dlq.late --times 100000 && ${work('late', 'accept,accept,accept,reject', 4)} &&
    jackdaw kill --hard 1 && jackdaw fail --end`)
  await run(`echo job-4 | jackdaw produce jobs && ${work('late', 'accept', 1)}`)
  expect(await readLetters('dlq.late', 1)).toEqual(['3 job-3 #1 rejected'])
})
