// @module-tag slow-file
/**
 * The records of a share group in the tools, on the page and in `jackdaw top`, with three brokers.
 * The tests build on each other.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { describeTopics } from '../../../src/client/admin/describe-topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { orThrow } from '../../../src/client/result.ts'
import { previewReset, resetOffsets } from '../../../src/operations/groups/reset.ts'
import type { Connection } from '../../../src/wire/connection.ts'
import { hasBrowser, missingBrowser, startBrowser, visit } from '../../support/browser.ts'
import { runFullScreen } from '../../support/full-screen.ts'
import { connect } from '../../support/one-broker.ts'
import { end } from '../../support/processes.ts'
import { ack, RawShareSession } from '../../support/share-session.ts'
import { hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

const { accept, release, reject } = ack

let session: Session
let cluster: Cluster
let address: string
let anna: RawShareSession
const connections: Connection[] = []

async function run(line: string): Promise<string> {
  const said = await session.sh(line)
  expect(said, `${line}: ${said.stderr}`).toMatchObject({ code: 0 })
  return said.stdout
}
const json = async (line: string) => JSON.parse(await run(line))
const values = (lines: string) =>
  lines.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line).value]))
const givenUpValues = async (more = '') =>
  values(await run(`jackdaw share-groups archived workers ${more}`))
const valuesOf = async (topic: string) =>
  values((await session.sh(`jackdaw find ${topic} --oldest`)).stdout)

async function leader(): Promise<{ id: number; topicId: string }> {
  const { topicId, partitions } = orThrow((await describeTopics(cluster, ['jobs'])).get('jobs')!)
  return { id: partitions[0]!.leader!, topicId: topicId! }
}

/** A session at the leader. Brokers do not check that it belongs to a member of the group. */
async function worker(name: string): Promise<RawShareSession> {
  const { id, topicId } = await leader()
  const { brokers } = await session.status()
  const connection = await connect(brokers.find((each) => each.id === id)!.address!, name)
  connections.push(connection)
  return new RawShareSession(connection, { groupId: 'workers', memberId: `${name}-id`, topicId })
}

const one = { maxRecords: 1, shareAcquireMode: 1 }

beforeAll(async () => {
  session = newSession()
  const overrides = [
    // Raw sessions don't follow a leader that moves back to a restarted broker.
    'auto.leader.rebalance.enable=false',
    'offsets.topic.num.partitions=1',
    'share.coordinator.state.topic.num.partitions=2',
    'group.share.max.record.lock.duration.ms=3600000',
  ].map((each) => `--override ${each}`)
  await run(`jackdaw start --brokers 3 --no-registry ${overrides.join(' ')} &&
    topics --create --topic jobs --partitions 1 --replication-factor 3 &&
    topics --create --topic failed --partitions 1 --replication-factor 3 &&
    seq -f 'job-%g' 0 9 | jackdaw produce jobs --input plain &&
    configs --alter --group workers --add-config share.delivery.count.limit=2,share.record.lock.duration.ms=3600000 &&
    share-groups --reset-offsets --group workers --topic jobs --to-earliest --execute`)
  address = (await session.status()).brokers.map((each) => each.address).join(',')
  cluster = new Cluster({
    // As in the tools, which only count exactly on a cluster that they know to be the local one.
    findLocalCluster: async () => ({ hasAuthorizer: false }),
    bootstrap: parseBootstrap(address),
  })
  anna = await worker('anna')
  expect((await anna.fetch({ ...one, maxRecords: 8 })).acquired).toEqual(['0-7 #1'])
  const types = [reject, reject, release, accept, reject, release]
  expect(await anna.acknowledge([[1, 6, ...types]])).toBe('NONE')
  const ben = await worker('ben')
  expect((await ben.fetch(one)).acquired).toEqual(['3-3 #2'])
  // The end of its session is the end of the last delivery.
  expect(await ben.acknowledge([], { shareSessionEpoch: -1 })).toBe('NONE')
})

afterAll(async () => {
  for (const each of connections) each.close()
  cluster?.close()
  await session?.end()
})

describe('a share group with records in work and given up', { timeout: 180_000 }, () => {
  test('jackdaw share-groups deliveries says who has which records, and which were given up', async () => {
    const told = await json('jackdaw share-groups deliveries workers --json')
    const held = { memberId: 'anna-id', clientId: 'anna', heldMs: expect.any(Number) }
    expect(told).toMatchObject({
      missing: [],
      deliveryCountMax: 2,
      acquiredCount: 2,
      releasedCount: 1,
      givenUpCount: 4,
      inFlight: [
        { topic: 'jobs', partition: 0, offset: 0, count: 1, deliveryCount: 1, ...held },
        { offset: 7, ...held },
        { offset: 6, deliveryCount: 1, heldMs: null, lockLeftMs: null },
      ],
      givenUp: [
        { offset: 3, count: 1, reason: 'delivery-limit', deliveryCount: 2, clientId: 'ben' },
        { offset: 5, count: 1, reason: 'rejected', deliveryCount: 1, clientId: 'anna' },
        { offset: 1, count: 2, reason: 'rejected' },
      ],
    })
    expect(told.inFlight[0].heldMs + told.inFlight[0].lockLeftMs).toBeCloseTo(3_600_000, -1)
    const text = await run('jackdaw share-groups deliveries workers')
    expect(text).toContain('workers  2 acquired, 1 awaiting redelivery, 4 archived')
    expect(text).toMatch(/^jobs +0 +3 +2 +over the delivery limit +\S+ +ben ben-$/m)
  })

  test('the reports about lag have the group, and Kafka’s own report does not', async () => {
    const lag = await json('consumer-groups --describe --all-groups --max-lag 5 --output json')
    const deliveries = { acquiredCount: 2, releasedCount: 1, givenUpCount: 4 }
    expect(lag.groups).toMatchObject([{ group: 'workers', type: 'share', lag: 5, deliveries }])
    expect(lag.groups[0].timeLagMs).toBeGreaterThan(0)
    expect(await run('jackdaw lag')).toMatch(/^workers +jobs +0 +5 +10 +5 /m)
    expect(await run('jackdaw lag workers --output prometheus')).toContain(
      'kafka_sharegroup_given_up_records{group="workers"} 4',
    )
    // It does not wait long for a busy broker.
    await session.until('jackdaw top', (text) => /^workers +5 .* jobs +share$/m.test(text))
    await session.until('jackdaw lag workers --since 5m --output json', (text) =>
      /"lag":5,[^{]*$/.test(text),
    )
    expect(await run('consumer-groups --describe --all-groups')).toBe('')
    const { stdout } = await session.sh('consumer-groups --describe --group workers')
    expect(stdout).toContain('Group workers is not a consumer group.')
  })

  test('jackdaw why names the given-up records, and what became of a single one', async () => {
    const { causes } = JSON.parse((await session.sh('jackdaw why workers --json')).stdout)
    expect(causes).toContainEqual(
      expect.objectContaining({
        cause: 'given-up',
        command: 'jackdaw share-groups archived workers',
      }),
    )
    const { stdout } = await session.sh('for at in 0 3 4 9; do jackdaw why jobs 0:$at; done')
    expect(stdout.split('\n').filter((line) => line.startsWith('workers'))).toEqual([
      'workers has acquired it (delivery attempt 1): anna anna.',
      'workers has archived it: over the delivery limit.',
      'workers has finished processing it.',
      "workers hasn't reached it yet: 4 records are ahead of it.",
    ])
  })

  test('over TCP, as with Apache Kafka, the lag is known and single records are not', async () => {
    const remote = `--bootstrap-server ${address}`
    const lag = await json(`jackdaw lag workers --max-lag 5 --output json ${remote}`)
    expect(lag.groups).toMatchObject([{ lag: 5, deliveries: null }])
    const said = await session.sh(`jackdaw share-groups deliveries workers --json ${remote}`)
    expect(said).toMatchObject({ code: 2, stderr: expect.stringContaining("don't report") })
    expect(JSON.parse(said.stdout)).toMatchObject({ givenUpCount: null, inFlight: null })
    expect(await session.sh(`jackdaw share-groups archived workers ${remote}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("don't report"),
    })
  })

  test.each([
    [
      'share-groups archived workers --send-to jobs',
      'every other group that consumes jobs also receives them again',
    ],
    ['share-groups archived workers --send-to nowhere', 'there is no topic nowhere'],
    ['share-groups archived workers 0:4 --forget', '0:4 is not an archived record'],
    ['share-groups deliveries worker', 'there is no group worker; did you mean workers?'],
  ])('jackdaw %s is refused', async (words, text) => {
    const stderr = expect.stringContaining(text)
    expect(await session.sh(`jackdaw ${words}`)).toMatchObject({ code: 1, stdout: '', stderr })
  })

  test('jackdaw share-groups archived prints the records, and sends each of them once', async () => {
    expect(await givenUpValues()).toEqual(['job-1', 'job-2', 'job-3', 'job-5'])
    const sent = await json('jackdaw share-groups archived workers 0:2 --send-to failed --json')
    expect(sent).toMatchObject({ sentCount: 1, leftCount: 0, problems: [] })
    expect(await valuesOf('failed')).toEqual(['job-2'])
    expect(await givenUpValues()).toEqual(['job-1', 'job-3', 'job-5'])
  })

  test.skipIf(!hasTerminals)('jackdaw top shows a given-up record, and sends it', async () => {
    const top = runFullScreen(session, 'exec jackdaw top')
    try {
      await top.until('failed')
      top.type('2')
      await top.until('workers')
      top.type('\r')
      await top.until('has archived 3 records')
      top.type('\t')
      await top.until(/jobs +0 +7 +1 +anna anna/)
      top.type('\t')
      await top.until(/jobs +0 +3 +2 +over the delivery limit/)
      top.type('\r')
      await top.until('job-3')
      top.type('h')
      top.type('w')
      await top.until('Send jobs 0:3')
      top.type('jobs\r')
      await top.until('These records came from jobs')
      top.type('\x7f\x7f\x7f\x7ffailed\r')
      await top.until('Sent 1 record to failed.')
    } finally {
      top.type('\x03')
      await top.finished
    }
    expect(await valuesOf('failed')).toContain('job-3')
  })

  test('the notes survive a killed leader, and a rollback removes the later ones', async () => {
    const before = await givenUpValues()
    const { id } = await leader()
    await run(`jackdaw kill --hard ${id}`)
    const partial = await session.until(
      'jackdaw share-groups deliveries workers --json',
      (text) => text !== '',
    )
    expect(JSON.parse(partial).missing).toEqual([
      expect.stringContaining(`Broker ${id} is unreachable`),
    ])
    await run(`jackdaw start ${id}`)
    await session.until('jackdaw status', (text) => text.includes('healthy'))
    await run('jackdaw checkpoint')
    const carl = await worker('carl')
    expect((await carl.fetch(one)).acquired).toEqual(['0-0 #1'])
    expect(await carl.acknowledge([[0, 0, reject]], { shareSessionEpoch: -1 })).toBe('NONE')
    expect(await givenUpValues()).toEqual(['job-0', ...before])
    await run('jackdaw rollback')
    expect(await givenUpValues()).toEqual(before)
  })

  test.skipIf(!hasBrowser)(`the page sends a ticked record${missingBrowser}`, async () => {
    const ui = session.start('exec jackdaw ui --no-open --port 0')
    const browser = await startBrowser()
    try {
      await ui.outputs((output) => output.includes('token='), 60_000)
      const { page, faults } = await visit(browser, /http\S+/.exec(ui.stdout().toString())![0])
      await page.goto(new URL('/groups/workers', page.url()).href)
      await page.getByLabel('Select offset 5').check()
      await page.getByRole('button', { name: 'Send 1 to a topic' }).click()
      const send = page.getByRole('button', { name: 'Send', exact: true })
      await page.getByLabel('Target topic').fill('jobs')
      await page.getByText('every other group that consumes jobs').waitFor()
      expect(await send.isDisabled()).toBe(true)
      await page.getByLabel('Target topic').fill('failed')
      await send.click()
      await page.getByText('Sent 1 record to failed.').waitFor()
      await page.getByRole('button', { name: 'Close' }).click()
      await page.getByLabel('Select offset 5').waitFor({ state: 'detached' })
      await page.getByRole('gridcell', { name: 'rejected' }).click()
      await page.getByRole('complementary', { name: 'Record' }).getByText('job-1').waitFor()
      expect(faults).toEqual([])
    } finally {
      await browser.close()
      await end(ui, 'SIGINT')
    }
    expect(await valuesOf('failed')).toContain('job-5')
  })

  test('a new leader forgets the notes of records that come again after a reset', async () => {
    const dora = await worker('dora')
    expect((await dora.fetch(one)).acquired).toEqual(['0-0 #1'])
    expect(await dora.acknowledge([[0, 0, reject]], { shareSessionEpoch: -1 })).toBe('NONE')
    await run('jackdaw share-groups archived workers 0:1 --forget')
    expect(await givenUpValues()).toContain('job-0')
    const preview = await previewReset(cluster, { group: 'workers', target: { to: 'earliest' } })
    expect(preview.rows).toMatchObject([{ offset: 0n, text: 'replays 6 records' }])
    await resetOffsets(cluster, preview)
    expect((await (await worker('emil')).fetch()).acquired).toEqual(['0-9 #1'])
    expect(await givenUpValues()).not.toContain('job-0')
  })
})
