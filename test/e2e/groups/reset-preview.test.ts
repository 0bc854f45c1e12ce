/** On random logs, what a reset announces is what a consumer then gets or misses. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { alterGroupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { orThrow } from '../../../src/client/result.ts'
import { writeRecords } from '../../../src/client/write-records.ts'
import { SeededRandom } from '../../sim/random.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { TransactionalProducer } from '../../support/transactional-producer.ts'
import { until } from '../../support/until.ts'
import { newSession, type Session } from '../session.ts'

const seeds = Array.from(
  { length: Number(process.env.JACKDAW_LAG_SEEDS ?? 2) },
  (_, seed) => seed + 1,
)
const partitions = [0, 1, 2, 3]
const keyCount = 3

describe.skipIf(!hasTerminals)('a reset (needs `script` of util-linux)', () => {
  let session: Session
  let admin: Cluster
  beforeAll(async () => {
    session = newSession()
    await session.sh('jackdaw start --override log.cleaner.backoff.ms=50')
    admin = new Cluster({ bootstrap: parseBootstrap((await session.status()).brokers[0]!.address) })
  })
  afterAll(async () => {
    admin.close()
    await session.end()
  })

  /** Returns the end offset of each partition. */
  async function fill(topic: string, kind: string, random: SeededRandom): Promise<number[]> {
    const compacted = {
      'cleanup.policy': 'compact,delete',
      'segment.ms': '60000',
      'min.cleanable.dirty.ratio': '0',
    }
    const configs = kind === 'compacted' ? compacted : {}
    orThrow(
      (await createTopics(admin, [{ name: topic, partitions: partitions.length, configs }])).get(
        topic,
      )!,
    )
    const ends = partitions.map(() => 0)
    const write = (counts: number[], timestamp: number) => {
      const records = partitions.flatMap((partition) =>
        Array.from({ length: counts[partition]! }, () => {
          const key = Buffer.from(`k${ends[partition]!++ % keyCount}`)
          return { partition, key, value: key, timestamp }
        }),
      )
      return writeRecords(admin.settings, [{ topic, records }])
    }
    await write(
      partitions.map(() => 5 + random.below(40)),
      Date.now() - 3_600_000,
    )
    if (kind === 'transactional') {
      const producer = new TransactionalProducer(await admin.any(), topic)
      await producer.init()
      for (let left = 6; left > 0; left--) {
        const partition = random.pick(partitions)
        await producer.send(topic, partition, 'in a transaction')
        await producer.end(random.chance(0.5))
        ends[partition]! += 2
      }
    }
    // The newer record closes the segment, so that the cleaner can compact it.
    await write([1, 1, 1, 1], Date.now())
    if (kind === 'compacted') {
      const left = partitions.length * (keyCount + 1)
      await session.until(`jackdaw consume ${topic} -e | wc -l`, (count) => Number(count) === left)
    }
    const trimmed = partitions.filter(() => random.chance(0.5))
    const cuts = trimmed.map((partition) => ({
      topic,
      partition,
      beforeOffset: BigInt(random.below(ends[partition]!)),
    }))
    for (const result of (await deleteRecords(admin, cuts)).values()) orThrow(result)
    return ends
  }

  /** The records that the group would get next. */
  async function consume(topic: string): Promise<Set<string>> {
    const settings =
      '-e --consumer-property enable.auto.commit=false --consumer-property auto.offset.reset=earliest'
    const { stdout } = await session.sh(
      `jackdaw consume ${topic} -g ${topic} ${settings} -f '%p:%o\\n'`,
    )
    return new Set(stdout.split('\n').filter((line) => line !== ''))
  }

  // The first transaction makes every count of the cluster a bound, so those cases come last.
  const cases = ['plain', 'compacted', 'transactional'].flatMap((kind) =>
    seeds.map((seed) => ({ kind, seed })),
  )

  test.each(cases)(
    'announces the right records of a $kind topic, with seed $seed',
    async ({ kind, seed }) => {
      const [topic, random] = [`${kind}${seed}`, new SeededRandom(seed * 31 + kind.length)]
      const ends = await fill(topic, kind, random)
      const committed = partitions.slice(random.below(2))
      const offsets = committed.map((partition) => ({
        topic,
        partition,
        offset: BigInt(random.below(ends[partition]! + 1)),
      }))
      orThrow(await alterGroupOffsets(admin, topic, offsets))
      const target = random.pick([
        '--to-earliest',
        '--to-latest',
        ...[8, 15, 22].map((offset) => `--to-offset ${offset}`),
      ])
      const reset = `jackdaw groups reset ${topic} --topic ${topic} ${target}`
      const before = await consume(topic)
      // On a busy machine, a figure or the proof that it's exact may miss its deadline.
      const isLate = kind === 'plain' ? /unknown|up to/ : /unknown/
      const preview = await until(async () => {
        const { text } = await atTerminal(session, reset, [], { columns: 200 })
        expect(text).not.toMatch(isLate)
        return text
      })
      expect(await consume(topic)).toEqual(before)
      expect((await atTerminal(session, `${reset} --execute`)).text).toContain(
        `Reset ${topic}: it will `,
      )
      const after = await consume(topic)

      const hadCommit = (place: string) => committed.includes(Number(place.split(':')[0]))
      const actual = {
        replay: [...after].filter((place) => hadCommit(place) && !before.has(place)).length,
        skip: [...before].filter((place) => hadCommit(place) && !after.has(place)).length,
        'start with': [...after].filter((place) => !hadCommit(place)).length,
      }
      const verdict = preview.trimEnd().split('\n').at(-1)!
      expect(verdict.includes('without a commit'), preview).toBe(
        committed.length < partitions.length,
      )
      for (const [verb, count] of Object.entries(actual)) {
        const [, bound, announced = '0'] = new RegExp(`${verb} (up to )?(\\d+)`).exec(verdict) ?? []
        if (bound === undefined) expect(count, `${verb}\n${preview}`).toBe(Number(announced))
        else expect(count, `${verb}\n${preview}`).toBeLessThanOrEqual(Number(announced))
      }
    },
  )
})
