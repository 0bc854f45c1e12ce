import { expect, test } from 'vitest'
import type { ClusterIdentity } from '../../../src/ui/api.ts'
import { Clusters, idleMs, type OpenCluster } from '../../../src/ui/server/clusters.ts'
import { Permission } from '../../../src/ui/server/console.ts'
import type { Reply } from '../../../src/ui/server/web-server.ts'
import { SimClock } from '../../sim/clock.ts'
import { until } from '../../support/until.ts'

function begin() {
  const clock = new SimClock()
  const log: string[] = []
  const known = new Set(['staging', '/homes/other'])
  /** The ID of the cluster that answers at every address. */
  const world = { clusterId: 'A' }
  function openCluster(id: string): OpenCluster {
    const firstId = world.clusterId
    const table = {
      name: { run: async () => id },
      wait: { run: (until: Promise<void>) => until },
      follow: {
        async run(until: Promise<void>, { send }: Reply) {
          await send(world.clusterId)
          await until
          await send(world.clusterId)
        },
      },
      change: {
        isChange: true,
        async run() {
          log.push(`change ${id}`)
          return `changed ${id}`
        },
      },
    }
    return {
      table: table as never,
      permission: new Permission({ isReadOnly: false, isLocal: false }),
      findTarget: () => ({ title: id, location: id, clusterId: world.clusterId }),
      isOutdated: async () => world.clusterId !== firstId,
      close: () => void log.push(`close ${id}`),
    }
  }
  const clusters = new Clusters({
    first: openCluster('first'),
    clock,
    choices: () => [...known].map((id) => ({ id, name: id })),
    async open(id) {
      if (id !== '' && !known.has(id)) throw new Error(`no ${id}`)
      log.push(`open ${id || 'first'}`)
      return openCluster(id || 'first')
    },
  })
  const sent: unknown[] = []
  const send = async (value: unknown) => void sent.push(value)
  const call = (path: string, input: unknown = null, shown: ClusterIdentity | null = null) =>
    clusters.call(path, input, { signal: new AbortController().signal, send }, shown)
  const pass = async (ms: number) => {
    clock.advance(ms)
    await Promise.resolve()
  }
  return { clusters, call, pass, log, known, world, sent }
}

test('a call reaches the cluster that it names, which is opened once', async () => {
  const { call, log } = begin()
  expect(await call('name')).toBe('first')
  expect(log).toEqual([])
  const paths = ['staging/name', 'staging/name', '%2Fhomes%2Fother/name']
  expect(await Promise.all(paths.map((path) => call(path)))).toEqual([
    ...['staging', 'staging', '/homes/other'],
  ])
  expect(log).toEqual(['open staging', 'open /homes/other'])
})

test('a user who unlocks one cluster leaves the others locked', async () => {
  const { call } = begin()
  await call('staging/unlock')
  expect(await call('staging/change')).toBe('changed staging')
  await expect(call('change')).rejects.toThrow('locked')
  await expect(call('%2Fhomes%2Fother/change')).rejects.toThrow('locked')
})

test('the page of an unknown cluster lists the others, and works once it has been added', async () => {
  const { call, known } = begin()
  await expect(call('new/name')).rejects.toThrow('no new')
  await expect(call('%/name')).rejects.toThrow('invalid cluster name')
  expect(await call('new/clusters')).toHaveLength(2)
  known.add('new')
  expect(await call('new/name')).toBe('new')
})

test('a cluster that no page shows is closed, and is locked when it is opened again', async () => {
  const { clusters, call, pass, log } = begin()
  let leave = () => {}
  const watching = call('staging/wait', new Promise<void>((resolve) => (leave = resolve)))
  await call('staging/unlock')
  await pass(2 * idleMs)
  leave()
  await watching
  await pass(idleMs - 1)
  expect(log).toEqual(['open staging'])
  await pass(2)
  expect(log).toEqual(['open staging', 'close staging'])
  await expect(call('staging/change')).rejects.toThrow('locked')
  clusters.close()
  await pass(2 * idleMs)
  expect(log.slice(2)).toEqual(['open staging', 'close first', 'close staging'])
})

test('a name that only the prototype of the handlers has is no call', async () => {
  await expect(begin().call('toString')).rejects.toThrow('unknown API call toString')
})

test.each([
  ['another location', { location: 'staging', clusterId: 'A' }],
  ['another cluster at the same address', { location: 'first', clusterId: 'B' }],
])('a page that shows %s can neither read, unlock nor change', async (_, shown) => {
  const { call, log } = begin()
  await call('unlock')
  for (const name of ['name', 'unlock', 'change'])
    await expect(call(name, null, shown)).rejects.toThrow('The cluster changed')
  expect(log).toEqual([])
})

test.each([
  ['the page', 'A', ''],
  ['the server', '', 'A'],
])('a cluster that has never answered %s is no mismatch', async (_, now, clusterId) => {
  const { call, world } = begin()
  world.clusterId = now
  expect(await call('name', null, { location: 'first', clusterId })).toBe('first')
})

test('a cluster that takes the address of an unlocked one is locked', async () => {
  const { call, world, log } = begin()
  await call('unlock')
  world.clusterId = 'B'
  await expect(call('change')).rejects.toThrow('locked')
  expect(log.toSorted()).toEqual(['close first', 'open first'])
})

test("a page's first stream gets nothing from a cluster that takes the address later", async () => {
  const { call, world, sent } = begin()
  let goOn = () => {}
  const following = call('follow', new Promise<void>((resolve) => (goOn = resolve)))
  await until(() => expect(sent).toEqual(['A']))
  world.clusterId = 'B'
  goOn()
  await expect(following).rejects.toThrow('another cluster now answers as first')
  expect(sent).toEqual(['A'])
})
