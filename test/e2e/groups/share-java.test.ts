// @module-tag slow-file
/** Java's KafkaShareConsumer in its three ways to acknowledge, across a crash and rollbacks. */

import { expect, onTestFinished, test } from 'vitest'
import { incrementalAlterConfigs } from '../../../src/client/admin/configs.ts'
import type { Resource } from '../../../src/client/admin/resources.ts'
import { describeShareGroups, shareGroupOffsets } from '../../../src/client/admin/share-groups.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { orThrow } from '../../../src/client/result.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import { clients, otherProgram } from '../../support/client-programs.ts'
import { end, start } from '../../support/processes.ts'
import { until } from '../../support/until.ts'

const ways = ['poll', 'commit', 'explicit']

test('share consumers lose no record and get no accepted one again', async (ctx) => {
  const prepared = clients.find(({ name }) => name === 'java-client-4.3')!.prepare()
  if (!prepared.ok) return ctx.skip(prepared.reason)
  const kafka = await startKafka({
    topics: { jobs: 2 },
    config: {
      'offsets.topic.num.partitions': 2,
      'share.coordinator.state.topic.num.partitions': 2,
    },
  })
  onTestFinished(() => kafka.stop())
  const admin = new Cluster({ bootstrap: parseBootstrap(kafka.bootstrapServers) })
  onTestFinished(() => admin.close())
  const earliest = { operation: 'set', name: 'share.auto.offset.reset', value: 'earliest' } as const
  const groups = ways.map((name): Resource => ({ type: 'group', name }))
  await incrementalAlterConfigs(admin, new Map(groups.map((group) => [group, [earliest]])))
  const produce = (values: readonly string[]) =>
    kafka.produce(
      'jobs',
      values.map((value, index) => ({ value, partition: index % 2 })),
    )

  const program = otherProgram(prepared.value, 'workers')
  const workers = start(
    { ...program, args: [...program.args, kafka.bootstrapServers, 'jobs'] },
    { keepStdinOpen: true },
  )
  onTestFinished(async () => void (await end(workers, 'SIGKILL')))
  const lines = (way: string) =>
    String(workers.stdout())
      .split('\n')
      .slice(0, -1)
      .map((line) => line.split(' '))
      .filter(([, group]) => group === way)
      .map(([kind, , place, value, count]) => ({ kind, place, value, count: Number(count) }))
  /** The delivery counts with which the group got a record. */
  const counts = (way: string, value: string) =>
    lines(way).flatMap((each) => (each.value === value ? each.count : []))
  const allHave = (values: readonly string[]) =>
    until(() => {
      const missing = ways.flatMap((way) => values.filter((v) => counts(way, v).length === 0))
      expect(missing, String(workers.stderr())).toEqual([])
    })
  const allDone = () =>
    until(async () => {
      const found = [...(await shareGroupOffsets(admin, ways)).values()].flatMap(orThrow)
      expect(found.map(({ lag }) => lag)).toEqual([0n, 0n, 0n, 0n, 0n, 0n])
    })

  const before = ['a', 'retry', 'reject', 'poison', 'b', 'c']
  await produce(before)
  await allHave(before)
  await allDone()

  await produce(['hold'])
  await allHave(['hold'])
  await kafka.kill(1)
  await kafka.start(1)
  workers.child.stdin!.write('\n')
  const after = Array.from({ length: 20 }, (_, index) => `after${index}`)
  await produce(after)
  await allHave(after)
  await allDone()

  for (const way of ways) {
    const special = way === 'explicit' ? { retry: [1, 2], poison: [1, 2, 3, 4, 5] } : {}
    await until(() =>
      expect(Object.fromEntries(before.map((value) => [value, counts(way, value)]))).toEqual({
        ...Object.fromEntries(before.map((value) => [value, [1]])),
        ...special,
      }),
    )
    // The new process knows no lock, so it delivers the record again.
    expect(counts(way, 'hold').length, way).toBeGreaterThan(1)
    // The client may have fetched that copy in the background. It then holds the lock again, and
    // its acknowledgement of the first copy is confirmed before the worker sees the second.
    const all = lines(way)
    const copy = all.filter(({ value }) => value === 'hold')[1]
    const confirmed = new Set<string | undefined>()
    for (const { kind, place, value } of all.filter((line) => line !== copy)) {
      if (kind === 'confirmed') confirmed.add(place)
      else if (!Object.hasOwn(special, value!)) expect(confirmed).not.toContain(place)
    }
    expect(confirmed.size, way).toBeGreaterThanOrEqual(before.length)
  }

  await kafka.checkpoint()
  const seen = ways.map((way) => lines(way).length)
  const rounds = Array.from({ length: 5 }, (_, round) => `round${round}`)
  for (const value of rounds) {
    await kafka.rollback()
    await produce([value])
    await allHave([value])
  }
  for (const [index, way] of ways.entries()) {
    const got = lines(way)
      .slice(seen[index])
      .filter(({ kind }) => kind === 'got')
    expect(got.map(({ value }) => value)).toEqual(rounds)
    expect(new Set(got.map(({ place }) => place)).size).toBe(1)
  }

  workers.child.stdin!.end()
  expect((await workers.finished).code).toBe(0)
  const described = [...(await describeShareGroups(admin, ways)).values()].map(orThrow)
  expect(described.map(({ state }) => state)).toEqual(['Empty', 'Empty', 'Empty'])
})
