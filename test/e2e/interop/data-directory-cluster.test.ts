// @module-tag slow-file
/**
 * Three nodes of Jackdaw and three of Apache Kafka serve the same three directories in turn, with
 * their quorum and replicas.
 */
import { createHash } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { metadata } from '../../../src/protocol/apis/metadata.ts'
import { apache } from '../../support/apache-tools.ts'
import { expectValidLogFiles } from '../../support/check-log-files.ts'
import { continueProducer } from '../../support/continue-producer.ts'
import type { Kind } from '../../support/launch-node.ts'
import { contentOf, expectContent, type Seen } from '../../support/read-broker.ts'
import { type BrokerOrCluster, retryUntil } from '../../support/retry-until.ts'
import { fill } from '../../support/sample-records.ts'
import { directoriesOf, startThreeOn, type ThreeNodes } from '../../support/three-nodes.ts'

const had = apache()
const missing = had.ok ? '' : ` (skipped: ${had.reason})`

describe.skipIf(!had.ok)(`three directories, two kinds of nodes${missing}`, () => {
  let root = ''
  let nodes: ThreeNodes | undefined
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'jackdaw-directories-'))
  })
  afterEach(async () => {
    await nodes?.kill()
    rmSync(root, { recursive: true, force: true })
  })

  async function start(kind: Kind): Promise<ThreeNodes> {
    nodes = await startThreeOn(root, kind)
    await allInSync(nodes.connection)
    return nodes
  }

  async function finish(how: 'stop' | 'kill'): Promise<void> {
    const ended = nodes!
    nodes = undefined
    await ended[how]()
  }

  test.each([{ how: 'stop' }, { how: 'kill' }] as const)(
    'Jackdaw and Apache Kafka write in turn with a $how in between, and each reads everything',
    { timeout: 400_000 },
    async ({ how }) => {
      const ours = await start('jackdaw')
      const identity = await fill(ours.connection)
      const written = await contentOf(ours.connection)
      expect(Object.keys(written.groups)).toEqual(['another', 'by-itself', 'new-protocol'])
      await finish(how)
      if (how === 'stop') await expectEqualAndFlawless(root)

      const theirs = await start('apache')
      await expectContentSoon(theirs.connection, written)
      const onward = await continueProducer(theirs, identity)
      const both = await contentOf(theirs.connection)
      await finish(how)

      const again = await start('jackdaw')
      await expectContentSoon(again.connection, both)
      await continueProducer(again, onward)
      await finish('stop')
      if (how === 'stop') await expectEqualAndFlawless(root)
    },
  )
})

/** Waits until every partition has a leader and three replicas in sync. */
async function allInSync(connection: BrokerOrCluster): Promise<void> {
  await retryUntil(
    async () => {
      const { topics, brokers } = await connection.call(metadata, {
        topics: null,
        allowAutoTopicCreation: false,
      })
      const partitions = topics.flatMap((topic) =>
        topic.partitions.map((each) => ({ name: topic.name, ...each })),
      )
      const wanting = partitions.filter(
        ({ leaderId, isrNodes }) => leaderId < 0 || isrNodes.length < 3,
      )
      return { brokers: brokers.length, wanting }
    },
    ({ brokers, wanting }) => brokers === 3 && wanting.length === 0,
  )
}

/** Consumers read up to the high watermark. After a start it grows until it reaches the end. */
async function expectContentSoon(connection: BrokerOrCluster, content: Seen): Promise<void> {
  const look = () => expectContent(connection, content)
  await vi.waitFor(look, { timeout: 60_000, interval: 500 })
}

/**
 * Replicas are equal byte by byte, unless compaction or retention changed some of them: each
 * replica does that at its own time.
 */
async function expectEqualAndFlawless(root: string): Promise<void> {
  const [first, ...others] = directoriesOf(root).map(logDigests)
  expect(Object.keys(first!).length).toBeGreaterThan(8)
  for (const each of others) expect(each).toEqual(first)
  for (const directory of directoriesOf(root)) await expectValidLogFiles(directory)
}

function logDigests(directory: string): Record<string, string> {
  const folders = readdirSync(directory).filter((name) =>
    /^(plain|codec-.*|stamped|idempotent)-\d+$/.test(name),
  )
  const digest = (folder: string) => {
    const hash = createHash('sha256')
    const segments = readdirSync(join(directory, folder)).filter((name) => name.endsWith('.log'))
    for (const name of segments.sort()) hash.update(readFileSync(join(directory, folder, name)))
    return hash.digest('hex')
  }
  return Object.fromEntries(folders.sort().map((folder) => [folder, digest(folder)]))
}
