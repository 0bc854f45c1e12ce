import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readFirstVoters } from '../../src/broker/quorum/format.ts'
import { brokerIds } from '../../src/cluster/brokers.ts'
import { dataPath, findHome } from '../../src/cluster/home.ts'
import { prepare } from '../../src/cluster/prepare.ts'
import { clusterHost } from '../../src/cluster/system-host.ts'
import { readPlan } from '../../src/cluster/unfinished-home.ts'
import { readMetaProperties } from '../../src/log/directories/directory-files.ts'

const { disk } = clusterHost
const host = { ...clusterHost, ports: { ...clusterHost.ports, claim: async () => true } }
const writes = ['makeDirectory', 'replaceFile', 'open', 'rename', 'remove', 'removeTree']

function makeHome() {
  const root = mkdtempSync(join(tmpdir(), 'jackdaw-home-'))
  onTestFinished(() => rmSync(root, { recursive: true, force: true }))
  return findHome(root, { XDG_CONFIG_HOME: join(root, 'config') })
}

/** Returns whether the creation got to its end before it was killed. */
async function createUntil(home: ReturnType<typeof makeHome>, all: number[], operations: number) {
  let left = operations
  const dying = new Proxy(disk, {
    get(target, name: string) {
      const member = Reflect.get(target, name)
      if (typeof member !== 'function') return member
      return (...args: unknown[]) => {
        if (writes.includes(name) && left-- <= 0) throw new Error('killed')
        return member.apply(target, args)
      }
    },
  })
  return prepare({ ...host, disk: dying }, home, { all }).then(
    () => true,
    (error) => (left < 0 ? false : Promise.reject(error)),
  )
}

/** Finishes the home as a start of one broker would, and returns its size. */
async function finish(home: ReturnType<typeof makeHome>) {
  const planned = (await readPlan(host, home)).ids
  await prepare(host, home, { all: planned.length === 0 ? [1] : planned })
  const ids = brokerIds(host, home)
  expect(readdirSync(join(home.root, 'data')).map(Number)).toEqual(ids)
  const voters = ids.slice(0, 3)
  const metas = voters.map((id) => readMetaProperties(disk, dataPath(home, id))!)
  expect(new Set(metas.map(({ clusterId }) => clusterId)).size).toBe(1)
  for (const id of voters) {
    const named = readFirstVoters(disk, join(dataPath(home, id), '__cluster_metadata-0'))
    expect(named.map(({ directoryId }) => directoryId)).toEqual(
      metas.map(({ directoryId }) => directoryId),
    )
  }
  return ids.length
}

test('a home of four brokers is whole or absent after a kill at any step', async () => {
  const count = 4
  const all = Array.from({ length: count }, (_, i) => i + 1)
  const sizes = new Set<number>()
  for (let operations = 0, isDone = false; !isDone; operations++) {
    const home = makeHome()
    isDone = await createUntil(home, all, operations)
    sizes.add(await finish(home))
  }
  expect([...sizes]).toEqual([1, count])
})

test('a home with only its first voter formatted gets the others', async () => {
  const home = makeHome()
  await prepare(host, home, { all: [1, 2, 3] })
  for (const id of [1, 2, 3]) rmSync(join(home.root, `broker-${id}.properties`))
  for (const id of [2, 3]) rmSync(dataPath(home, id), { recursive: true })
  expect(await finish(home)).toBe(3)
})
