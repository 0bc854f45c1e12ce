// @module-tag slow-file
/**
 * Jackdaw and Apache Kafka serve one directory in turn. Each has all records that the other
 * acknowledged, after a stop and after a kill.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { apache } from '../../support/apache-tools.ts'
import { expectValidLogFiles } from '../../support/check-log-files.ts'
import { continueProducer } from '../../support/continue-producer.ts'
import type { Kind } from '../../support/launch-node.ts'
import { dataOf, type OneBroker, startOn } from '../../support/one-broker.ts'
import { contentOf, expectContent, read } from '../../support/read-broker.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { makeWritable, samplesFolder } from '../../support/sample-directories.ts'
import { append, commit, fill, numbered } from '../../support/sample-records.ts'
import { splitSlow } from '../../support/slow.ts'

const had = apache()
const missing = had.ok ? '' : ` (skipped: ${had.reason})`

describe.skipIf(!had.ok)(`one directory, two brokers${missing}`, () => {
  let root = ''
  let broker: OneBroker | undefined
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'jackdaw-directory-'))
  })
  afterEach(async () => {
    await broker?.kill()
    rmSync(root, { recursive: true, force: true })
  })

  async function start(kind: Kind): Promise<OneBroker> {
    broker = await startOn(root, kind)
    return broker
  }

  async function finish(how: 'stop' | 'kill'): Promise<void> {
    const ended = broker!
    broker = undefined
    await ended[how]()
  }

  const turns = [
    { first: 'jackdaw', second: 'apache', how: 'stop' },
    { first: 'jackdaw', second: 'apache', how: 'kill' },
    { first: 'apache', second: 'jackdaw', how: 'stop' },
    { first: 'apache', second: 'jackdaw', how: 'kill' },
  ] as const

  for (const { rows, tags } of splitSlow(turns, ({ how }) => how === 'stop'))
    test.each(rows)(
      '$first and $second write in turn with a $how in between, and $first reads everything',
      { tags, timeout: 300_000 },
      async ({ first, second, how }) => {
        const { connection } = await start(first)
        const identity = await fill(connection)
        await retryUntil(
          async () => readFileSync(join(dataOf(root), 'log-start-offset-checkpoint'), 'utf8'),
          (starts) => starts.includes('segments 0 250') && starts.includes('trimmed 0 7'),
        )
        const written = await contentOf(connection)
        expect(Object.keys(written.groups)).toEqual(['another', 'by-itself', 'new-protocol'])
        await finish(how)
        if (first === 'jackdaw' && how === 'stop') await expectValidLogFiles(dataOf(root))

        const other = await start(second)
        await expectContent(other.connection, written)
        const onward = await continueProducer(other, identity)
        const both = await contentOf(other.connection)
        await finish(how)
        if (second === 'jackdaw' && how === 'stop') await expectValidLogFiles(dataOf(root))

        const again = await start(first)
        await expectContent(again.connection, both)
        await continueProducer(again, onward)
        await finish('stop')
      },
    )

  test.each(['clean', 'crashed'] as const)(
    'Jackdaw and then Apache Kafka open the sample that Kafka left (%s) and write to it',
    { tags: 'slow', timeout: 300_000 },
    async (sample) => {
      cpSync(join(samplesFolder, sample), dataOf(root), { recursive: true })
      makeWritable(dataOf(root))
      const ours = await start('jackdaw')
      expect((await read(ours.connection, 'plain', 0, 0n)).length).toBeGreaterThan(5)
      await writeOn(ours)
      const written = await lasting(ours)
      await finish('stop')

      const theirs = await start('apache')
      expect(await lasting(theirs)).toEqual(written)
      await writeOn(theirs)
      const both = await lasting(theirs)
      await finish('stop')

      expect(await lasting(await start('jackdaw'))).toEqual(both)
      await finish('stop')
    },
  )
})

async function writeOn({ connection, kind }: OneBroker): Promise<void> {
  for (const topic of ['plain', 'compacted', 'codec-zstd', 'trimmed']) {
    await append(connection, { topic, records: numbered(5, `by ${kind}`) })
  }
  await commit(connection, 'classic-group', 'plain', [3n, 4n])
}

/**
 * All content, except what changes with time: the transaction that was open when the sample was
 * killed, and the state of the group whose member was alive.
 */
async function lasting({ connection }: OneBroker) {
  const content = await contentOf(connection)
  const { transactions, ...topics } = content.topics
  expect(transactions).toBeDefined()
  const groups = Object.entries(content.groups).map(([id, group]) => {
    return id === 'alive' ? [id, { ...group, groupState: '' }] : [id, group]
  })
  return { ...content, topics, groups }
}
