// @module-tag slow-file
/**
 * `jackdaw start --restart` restarts a broker that crashed, but not one that was stopped or killed
 * with jackdaw.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { isSupervised } from '../../../src/cluster/brokers.ts'
import { findHome } from '../../../src/cluster/home.ts'
import { clusterHost } from '../../../src/cluster/system-host.ts'
import { gone } from '../../support/jackdaw-cluster.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

const pidOf = async (): Promise<number | null> => (await session.status()).brokers[0]!.pid
/** The process id of the supervisor, which runs as long as it watches its broker. */
const supervisor = (): number =>
  Number(readFileSync(join(session.home, 'run', '1.supervisor'), 'utf8').split(' ')[0])
const running = (stdout: string) => stdout.includes('running')

test('with --restart, a crashed broker is restarted, but not one that was killed or stopped', async () => {
  const { sh } = session
  expect(await sh('jackdaw start --restart')).toMatchObject({ code: 0 })
  await sh('topics --create --topic kept')
  const first = (await pidOf())!
  process.kill(first, 'SIGKILL')
  await gone(first)
  const second = await retryUntil(pidOf, (pid) => pid !== null && pid !== first)
  await retryUntil(async () => (await sh('jackdaw status')).stdout, running)
  expect((await sh('topics --list --no-start')).stdout).toBe('kept\n')
  expect((await sh('jackdaw logs')).stdout).toContain('broker 1 exited with SIGKILL')

  expect(await sh('jackdaw restart')).toMatchObject({ code: 0 })
  await gone(second!)
  const third = (await pidOf())!
  process.kill(third, 'SIGKILL')
  await gone(third)
  await retryUntil(pidOf, (pid) => pid !== null && pid !== third)
  await retryUntil(async () => (await sh('jackdaw status')).stdout, running)

  for (const verb of ['kill 1 --hard', 'kill 1', 'stop']) {
    const watcher = supervisor()
    expect(await sh(`jackdaw ${verb}`)).toMatchObject({ code: 0 })
    await gone(watcher)
    expect((await session.status()).brokers[0]!.state).toBe('stopped')
    expect(await sh('jackdaw start --restart')).toMatchObject({ code: 0 })
  }
}, 180_000)

test('restart brings back a cluster in which only some brokers have a supervisor', async () => {
  const { sh } = session
  await sh('jackdaw start --brokers 3 --restart && jackdaw stop 1 && jackdaw start 1')
  expect(await sh('jackdaw restart')).toMatchObject({ code: 0 })
  const { brokers } = await session.status()
  expect(brokers.map(({ state }) => state)).toEqual(['running', 'running', 'running'])
  const supervised = [1, 2, 3].filter((id) =>
    isSupervised(clusterHost, findHome(session.home, {}), id),
  )
  expect(supervised).toEqual([2, 3])
}, 180_000)

/** The supervisor can't run between its broker's launch and crash, as on a busy machine. */
async function crashUnseen(meanwhile = 'true') {
  const script = join(session.folder, 'suspend.cjs')
  writeFileSync(
    script,
    `if (process.argv[1].endsWith('broker.cjs')) {
      require('node:fs').writeFileSync(__filename, '')
      process.kill(process.ppid, 'SIGSTOP')
    }`,
  )
  const started = await session.sh(`NODE_OPTIONS='--require ${script}' jackdaw start --restart`)
  const watcher = supervisor()
  try {
    expect(started).toMatchObject({ code: 0 })
    const crashed = (await pidOf())!
    process.kill(crashed, 'SIGKILL')
    await retryUntil(pidOf, (pid) => pid === null)
    await session.sh(meanwhile)
    return { crashed, watcher }
  } finally {
    process.kill(watcher, 'SIGCONT')
  }
}

test('a broker that crashes before its supervisor has seen it run is restarted', async () => {
  const { crashed } = await crashUnseen()
  await session.until('jackdaw status', running)
  expect([null, crashed]).not.toContain(await pidOf())
})

test.each(['mv home/data/1 moved', 'rm -r home/data/1/*'])(
  'a supervisor that has missed a crash and "%s" starts no empty cluster',
  async (line) => {
    await gone((await crashUnseen(line)).watcher)
    expect(existsSync(join(session.home, 'data/1/meta.properties'))).toBe(false)
  },
)

test('the delay before each restart of a crashing broker doubles', async () => {
  const { sh } = session
  expect(await sh('jackdaw start --restart')).toMatchObject({ code: 0 })
  for (const delayMs of [200, 400, 800]) {
    const pid = (await pidOf())!
    const crashedAt = performance.now()
    process.kill(pid, 'SIGKILL')
    await retryUntil(pidOf, (now) => now !== null && now !== pid)
    expect(performance.now() - crashedAt).toBeGreaterThanOrEqual(delayMs)
    await retryUntil(async () => (await sh('jackdaw status')).stdout, running)
    expect((await sh('jackdaw logs')).stdout).toContain(
      `broker 1 exited with SIGKILL; restarting in ${delayMs} ms`,
    )
  }
}, 180_000)

test('start --restart reports a broker that cannot start, and is refused for one that runs without a supervisor', async () => {
  const { sh, home } = session
  expect(await sh('jackdaw start')).toMatchObject({ code: 0 })
  expect(await sh('jackdaw start --restart')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Run "jackdaw stop 1", then start it with --restart.'),
  })
  await sh('jackdaw stop')
  writeFileSync(join(home, 'broker-1.properties'), 'node.id=1\nnum.partitions=none\n')
  const refused = await sh('jackdaw start --restart')
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('num.partitions') })
}, 60_000)
