/** Resent tombstones reach keys that another partitioner has placed, on a broker in virtual time. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { findKeyPartition } from '../../../src/client/producer/key-partition.ts'
import type { ResendRequest } from '../../../src/inspect/messages/types.ts'
import { resendMessages } from '../../../src/operations/messages/resend.ts'
import { KeyLookup } from '../../../src/operations/messages/tombstone.ts'
import { Simulation, type TestCluster, withAuthorizer } from '../simulated-clusters.ts'

const partitionCount = 7

interface Scene {
  kafka: TestCluster
  /** Resends records such as `a=1`, and `a` for a tombstone. */
  resend(records: string, request?: Partial<ResendRequest>): ReturnType<typeof resendMessages>
  /** A key's values, by their partition's distance from the partitioner's. */
  read(key: string): Promise<Record<number, (string | null)[]>>
  place(key: string, distance: number): Promise<void>
}

/** The values of `a` and `b` are one partition after the partitioner's. */
function resendTest(title: string, play: (scene: Scene) => Promise<void>, policy = 'compact') {
  test(title, () =>
    Simulation.run(async (simulation) => {
      const kafka = await simulation.start('kafka', withAuthorizer)
      const { cluster } = kafka
      const locate = (key: string, distance: number) =>
        (findKeyPartition(cluster.settings.partitioning, partitionCount, Buffer.from(key))! +
          distance) %
        partitionCount
      const place = (key: string, distance: number) =>
        kafka.write('target', [{ key, value: 'old', partition: locate(key, distance) }])
      await kafka.create('target', { 'cleanup.policy': policy }, partitionCount)
      for (const key of ['a', 'b']) await place(key, 1)
      await play({
        kafka,
        place,
        async resend(text, request) {
          const headers = { 'x-original-topic': 'target' }
          const given = text.split(' ').map((record) => record.split('='))
          await kafka.write(
            'source',
            given.map(([key, value = null]) => ({ key: key || null, value, headers })),
          )
          const records = given.map((_, offset) => ({ partition: 0, offset: BigInt(offset) }))
          return resendMessages(cluster, {
            topic: 'source',
            records,
            to: { topic: 'target' },
            ...request,
          })
        },
        async read(key) {
          const found: Record<number, (string | null)[]> = {}
          for (let distance = 0; distance < partitionCount; distance++) {
            const own = (await kafka.read('target', locate(key, distance))).filter(
              (record) => record.key === key,
            )
            if (own.length > 0) found[distance] = own.map(({ value }) => value)
          }
          return found
        },
      })
    }),
  )
}

for (const [where, to] of [
  ['a named topic', { topic: 'target' }],
  ['their origin', undefined],
] as const) {
  resendTest(
    `all records of a deleted key go to its value in ${where}`,
    async ({ resend, read }) => {
      expect(await resend('a=1 b a b=2', { to: to! })).toMatchObject({
        problems: [],
        sent: [{ count: 4 }],
      })
      expect(await read('a')).toEqual({ 1: ['old', '1', null] })
      expect(await read('b')).toEqual({ 1: ['old', null, '2'] })
    },
  )
}

resendTest('other keys follow the partitioner', async ({ resend, read }) => {
  expect(await resend('a b=1 new')).toMatchObject({ problems: [] })
  expect(await read('b')).toEqual({ 0: ['1'], 1: ['old'] })
  expect(await read('new')).toEqual({ 0: [null] })
})

resendTest('one problem counts the keys that keep a value', async ({ resend, place }) => {
  for (const key of ['a', 'b']) await place(key, 2)
  expect((await resend('new a b')).problems).toEqual([
    expect.stringMatching(
      /^2 keys may keep a value\. For record 0:1 of source, the tombstone went to partition \d of target, but its key keeps a value in partitions \d and \d\.$/,
    ),
  ])
})

resendTest(
  "a topic that isn't compacted follows the partitioner",
  async ({ resend, read }) => {
    expect(await resend('a =keyless b')).toMatchObject({ problems: [], sent: [{ count: 3 }] })
    expect(await read('a')).toEqual({ 0: [null], 1: ['old'] })
  },
  'delete',
)

resendTest(
  'a user who may not read the target sends without a lookup',
  async ({ kafka, resend }) => {
    await kafka.deny('READ TOPIC target')
    expect(await resend('a b')).toMatchObject({ problems: [], sent: [{ count: 2 }] })
  },
)

resendTest('a preview looks nothing up', async ({ resend, place }) => {
  await place('a', 2)
  const start = vi.spyOn(KeyLookup, 'start')
  onTestFinished(() => start.mockRestore())
  expect(await resend('a b', { isDryRun: true })).toMatchObject({
    problems: [],
    sent: [{ count: 2 }],
  })
  expect(start).not.toHaveBeenCalled()
})
