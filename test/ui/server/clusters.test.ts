import { expect, test } from 'vitest'
import { Clusters, idleMs } from '../../../src/ui/server/clusters.ts'
import { consoleCalls, Permission } from '../../../src/ui/server/console.ts'
import { SimClock } from '../../sim/clock.ts'

function begin() {
  const clock = new SimClock()
  const log: string[] = []
  const known = new Set(['staging', '/homes/other'])
  const callsOf = (id: string) =>
    consoleCalls(
      {
        name: { run: async () => id },
        wait: { run: (until: Promise<void>) => until },
        change: { isChange: true, run: async () => `changed ${id}` },
      },
      new Permission({ isReadOnly: false, isLocal: false }),
    )
  const clusters = new Clusters({
    first: callsOf('first'),
    clock,
    choices: () => [...known].map((id) => ({ id, name: id })),
    async open(id) {
      if (!known.has(id)) throw new Error(`no ${id}`)
      log.push(`open ${id}`)
      return { calls: callsOf(id), close: () => void log.push(`close ${id}`) }
    },
  })
  const reply = { signal: new AbortController().signal, send: async () => {} }
  const call = (path: string, input: unknown = null) => clusters.call(path, input, reply)
  const pass = async (ms: number) => {
    clock.advance(ms)
    await Promise.resolve()
  }
  return { clusters, call, pass, log, known }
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
  expect(log.slice(2)).toEqual(['open staging', 'close staging'])
})
