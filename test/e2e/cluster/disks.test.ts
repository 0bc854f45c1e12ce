// @module-tag slow-file
/**
 * A node returns with an older disk or an empty one. Our nodes then behave as Apache Kafka's do.
 */
import { cpSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { PartitionDescription } from '../../../src/client/admin/describe-topics.ts'
import { describeTopics } from '../../../src/client/admin/describe-topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { startApacheKafka } from '../../support/apache-cluster.ts'
import { apache } from '../../support/apache-tools.ts'
import { jackdawCommand, startJackdaw } from '../../support/jackdaw-cluster.ts'
import type { Kind } from '../../support/launch-node.ts'
import { optionalRows } from '../../support/optional-rows.ts'
import { runChecked } from '../../support/processes.ts'
import { retryUntil } from '../../support/retry-until.ts'

const kinds: Kind[] = ['jackdaw', ...optionalRows('Apache Kafka', apache().ok, ['apache'])]

/** Three brokers, and the commands for them. */
interface Three {
  readonly bootstrap: string
  directory(id: number): string
  start(id: number): Promise<void>
  stop(id: number): Promise<void>
  /** Replaces a lost disk as an operator does. */
  replaceDisk(id: number): Promise<void>
  end(): Promise<void>
}

const begin: Record<Kind, () => Promise<Three>> = {
  async jackdaw() {
    const jackdaw = await startJackdaw({ brokers: 3 })
    const directory = (id: number) => join(jackdaw.home, 'data', String(id))
    return {
      bootstrap: jackdaw.bootstrap,
      directory,
      start: jackdaw.startBroker,
      stop: jackdaw.stopBroker,
      replaceDisk: async (id) => rmSync(directory(id), { recursive: true }),
      end: jackdaw.stop,
    }
  },
  async apache() {
    const kafka = await startApacheKafka({ nodes: 3 })
    const directory = (id: number) => kafka.brokers[id - 1]!.dataDirectory
    return {
      bootstrap: kafka.bootstrap,
      directory,
      start: kafka.startBroker,
      stop: kafka.stopBroker,
      async replaceDisk(id) {
        rmSync(directory(id), { recursive: true })
        await kafka.formatBroker(id)
      },
      end: kafka.stop,
    }
  },
}

describe.each(kinds)('%s', (kind) => {
  let three: Three
  let admin: Cluster
  beforeAll(async () => {
    three = await begin[kind]()
    admin = new Cluster({ bootstrap: parseBootstrap(three.bootstrap) })
  })
  afterAll(async () => {
    admin.close()
    await three.end()
  })

  const ask = async (tool: string, ...args: string[]): Promise<string> => {
    const command = jackdawCommand(tool, ['--bootstrap-server', three.bootstrap, ...args])!
    return (await runChecked(command, { timeoutMs: 90_000 })).stdout.toString()
  }
  const write = async (topic: string, lines: readonly string[]) => {
    const command = jackdawCommand('console-producer', [
      ...['--bootstrap-server', three.bootstrap, '--topic', topic],
    ])!
    const stdin = lines.map((line) => `${line}\n`).join('')
    await runChecked(command, { stdin, timeoutMs: 90_000 })
  }
  const read = async (topic: string, count: number): Promise<string[]> => {
    const where = ['--topic', topic, '--partition', '0', '--offset', 'earliest']
    return (await ask('console-consumer', ...where, '--max-messages', String(count)))
      .trim()
      .split('\n')
  }
  const create = (topic: string, replicas: string, minInSync: number) =>
    ask(
      ...(['topics', '--create', '--topic', topic, '--replica-assignment', replicas] as const),
      ...['--config', `min.insync.replicas=${minInSync}`],
    )
  /** Waits for the state of the only partition of a topic. */
  const until = (topic: string, holds: (partition: PartitionDescription) => boolean) =>
    retryUntil(
      async () => (await describeTopics(admin, [topic])).get(topic),
      (found) => found?.ok === true && holds(found.value.partitions[0]!),
    )
  const inSync = (topic: string, wanted: string) =>
    until(topic, ({ leader, isr }) => leader !== null && isr.toSorted().join() === wanted)
  /**
   * With kraft.version 1, a node with a new disk becomes a voter only after the quorum has removed
   * the lost one. Until then all other voters must stay.
   */
  const votes = async (id: number) => {
    const properties = readFileSync(join(three.directory(id), 'meta.properties'), 'utf8')
    const directory = /^directory\.id=(.*)$/m.exec(properties)![1]!
    await retryUntil(
      async () =>
        /^CurrentVoters:.*/m.exec(await ask('metadata-quorum', 'describe', '--status'))![0],
      (voters) => !voters.includes('"directoryId"') || voters.includes(`"${directory}"`),
    )
  }
  const lines = (from: number, to: number) =>
    Array.from({ length: to - from }, (_, index) => `line ${from + index}`)

  test.each(['older', 'empty'] as const)(
    'a broker with an %s disk copies the missing records and can lead again',
    async (disk) => {
      const topic = `with-${disk}`
      await create(topic, '2:1:3', 2)
      await inSync(topic, '1,2,3')
      await write(topic, lines(0, 100))
      const saved = `${three.directory(2)}.saved`
      if (disk === 'older') {
        await three.stop(2)
        cpSync(three.directory(2), saved, { recursive: true })
        await three.start(2)
        await inSync(topic, '1,2,3')
      }
      await write(topic, lines(100, 200))
      await three.stop(2)
      await create(`${topic}-later`, '3:1', 1)
      await write(topic, lines(200, 300))
      if (disk === 'older') {
        rmSync(three.directory(2), { recursive: true })
        cpSync(saved, three.directory(2), { recursive: true })
        rmSync(saved, { recursive: true })
      } else {
        await three.replaceDisk(2)
      }
      await three.start(2)
      await inSync(topic, '1,2,3')
      await votes(2)
      // A read from this leader shows what the new disk holds.
      const elected = ['--election-type', 'preferred', '--topic', topic, '--partition', '0']
      await ask('leader-election', ...elected)
      // The broker that answers may apply the new leader a moment later.
      await until(topic, ({ leader }) => leader === 2)
      expect(await read(topic, 300)).toEqual(lines(0, 300))
      expect(await ask('topics', '--list')).toContain(`${topic}-later`)
    },
    240_000,
  )

  // Apache Kafka sometimes lets the broker with the empty disk lead, without its records.
  test.runIf(kind === 'jackdaw')(
    'the best remaining log leads if the last in-sync replica returns with an empty disk',
    async () => {
      await create('last', '2:3', 1)
      await inSync('last', '2,3')
      await write('last', lines(0, 10))
      await three.stop(3)
      await inSync('last', '2')
      await write('last', lines(10, 20))
      await three.stop(2)
      // A broker can register only when the quorum has a majority.
      await three.start(3)
      // A broker that returns within its session was never fenced, so wait until it is.
      await until('last', ({ leader }) => leader === null)
      await three.replaceDisk(2)
      await three.start(2)
      await inSync('last', '2,3')
      expect(await read('last', 10)).toEqual(lines(0, 10))
    },
    240_000,
  )
})
