// @module-tag slow-file
/** Cluster directories that are deleted, moved or restored while their broker runs. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { gone } from '../../support/jackdaw-cluster.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

async function findBroker(): Promise<{ pid: number; address: string }> {
  const { pid, address } = (await session.status()).brokers[0]!
  return { pid: pid!, address }
}

const listFiles = async (directory: string) =>
  (await session.sh(`cd ${directory}; find . -type f -exec cksum {} + | sort; find . | sort`))
    .stdout

test.each([
  { how: 'in place of the cluster directory', path: '.', restore: 'rm -rf home; mv backup home' },
  {
    how: 'into the emptied log directory',
    path: 'data/1',
    restore: 'rm -rf home/data/1/* home/data/1/.lock; cp -Rp backup/data/1/. home/data/1',
  },
])('a broker leaves a backup alone that was restored $how', async ({ path, restore }) => {
  const { sh } = session
  await sh('jackdaw produce t saved; jackdaw stop; cp -Rp home backup; jackdaw produce t later')
  const saved = await listFiles(`backup/${path}`)
  const { pid } = await findBroker()
  // The signal is the first thing that the broker sees after the restore.
  await sh(`jackdaw pause 1; ${restore}; kill -TERM ${pid}; kill -CONT ${pid}`)
  await gone(pid)
  expect(await listFiles(`home/${path}`)).toBe(saved)
  expect((await sh('jackdaw consume t --to end --output plain')).stdout).toBe('saved\n')
})

test('a broker exits when a backup is copied over its directory file by file', async () => {
  const { sh } = session
  await sh('jackdaw produce t saved; jackdaw stop; cp -Rp home backup; jackdaw produce t later')
  const { pid } = await findBroker()
  await sh(`jackdaw pause 1; cp -Rp backup/data/1/. home/data/1; kill -CONT ${pid}`)
  await gone(pid)
  expect((await sh('jackdaw consume t --to end --output plain')).stdout).toBe('saved\n')
})

test('a new cluster in a deleted directory gets the port of the paused previous broker', async () => {
  const { sh } = session
  await sh('jackdaw start')
  const before = await findBroker()
  expect(await sh('jackdaw pause 1; rm -rf home; jackdaw start')).toMatchObject({ code: 0 })
  await gone(before.pid)
  expect((await findBroker()).address).toBe(before.address)
  expect((await sh('jackdaw stop')).stdout).toBe('broker 1 stopped\n')
})

test('a broker restores its deleted run directory and socket', async () => {
  const { sh, home } = session
  await sh('topics --create --topic t')
  const { pid } = await findBroker()
  expect(await sh('rm -r home/run; jackdaw status')).toMatchObject({ code: 0 })
  expect(existsSync(join(home, 'run/registry'))).toBe(true)
  expect((await sh('rm home/run/1.sock; topics --list')).stdout).toBe('t\n')
  expect((await findBroker()).pid).toBe(pid)
})

test('status, stop and reset find a paused broker without a run directory', async () => {
  const { sh } = session
  for (const command of ['stop', 'reset --yes']) {
    await sh('jackdaw start; jackdaw pause 1; rm -r home/run')
    const { pid, state } = (await session.status()).brokers[0]!
    expect(state).toBe('paused')
    expect(await sh(`jackdaw ${command}`)).toMatchObject({ code: 0 })
    await gone(pid!)
  }
})

test('only a replaced log directory goes offline, and nothing is written to it', async () => {
  const { sh, home, folder } = session
  await sh(`jackdaw start --override log.dirs=${home}/data/1,${folder}/second`)
  await sh('topics --create --topic t --partitions 4; mv second moved; cp -Rp moved second')
  const restored = await listFiles('second')
  await vi.waitFor(
    () => expect(readFileSync(join(home, 'logs/broker-1.log'), 'utf8')).toContain('or replaced'),
    30_000,
  )
  expect(await sh('jackdaw produce other hello')).toMatchObject({ code: 0 })
  expect((await sh('jackdaw stop')).stdout).toBe('broker 1 stopped\n')
  expect(await listFiles('second')).toBe(restored)
})

test('a copy that links to the data of the original leaves its broker alone', async () => {
  const { sh, folder } = session
  await sh(`mkdir -p home disk; ln -s ${folder}/disk home/data; jackdaw start; cp -RP home copy`)
  const { pid } = await findBroker()
  expect((await sh('jackdaw stop --home copy')).stdout).toContain('no broker is running')
  expect((await findBroker()).pid).toBe(pid)
})

test('a supervisor starts no empty cluster in place of a moved log directory', async () => {
  const { sh, home } = session
  await sh('jackdaw start --restart')
  const supervisor = Number.parseInt(readFileSync(join(home, 'run/1.supervisor'), 'utf8'), 10)
  await sh('mv home/data/1 moved')
  await gone(supervisor)
  expect(existsSync(join(home, 'data/1'))).toBe(false)
})
