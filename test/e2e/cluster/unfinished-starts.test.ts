// @module-tag slow-file
/** What a start leaves behind when it is interrupted, or when one of its brokers fails. */
import { appendFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { uuidFrom } from '../../../src/base/uuid.ts'
import type { AttachedStart } from '../../../src/broker/main.ts'
import { systemRandom } from '../../../src/host/random.ts'
import { run, start } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

test.each([
  { starter: 'has ended', keepStdinOpen: false, isKept: false },
  { starter: 'still needs its log', keepStdinOpen: true, isKept: true },
])(
  'a temporary broker fails after formatting, and its starter $starter (directory kept: $isKept)',
  async ({ keepStdinOpen, isKept }) => {
    // Another broker has already deleted the home, including this broker's properties file.
    const home = join(session.folder, 'temporary')
    const node = { id: 1, directory: join(home, 'data', '1'), directoryId: uuidFrom(systemRandom) }
    const order: AttachedStart = {
      args: ['--config', join(home, 'broker-1.properties')],
      format: { node, quorum: { clusterId: uuidFrom(systemRandom), nodes: [node] } },
    }
    const args = [join(projectRoot, 'dist', 'broker.cjs'), `--attached=${home}`]
    const stdin = `${JSON.stringify(order)}\n`
    await run({ command: process.execPath, args }, { stdin, keepStdinOpen })
    expect(existsSync(home)).toBe(isKept)
  },
)

const stages = {
  'has created its directory': ['fs', 'mkdtempSync'],
  'has spawned a broker': ['child_process', 'spawn'],
  'has written a properties file': ['fs', 'renameSync'],
} as const

test.each([
  { signal: 'SIGINT', stage: 'has created its directory' },
  { signal: 'SIGTERM', stage: 'has spawned a broker' },
  { signal: 'SIGHUP', stage: 'has written a properties file' },
] as const)('run leaves nothing if it gets $signal when it $stage', async ({ signal, stage }) => {
  const [module, name] = stages[stage]
  const preload = join(session.folder, 'interrupt.cjs')
  writeFileSync(
    preload,
    `const target = require('node:${module}'), original = target.${name}
    target.${name} = (...args) => {
      target.${name} = original
      const result = original(...args)
      process.kill(process.pid, '${signal}')
      return result
    }`,
  )
  const temporary = join(session.folder, 'tmp')
  mkdirSync(temporary)
  const bin = join(projectRoot, 'bin', 'jackdaw')
  const { child, finished } = start({
    command: process.execPath,
    args: ['--require', preload, bin, 'run', '--brokers', '3', '--', 'echo', 'ran'],
    env: { ...session.env, TMPDIR: temporary },
  })
  const { stdout, stderr } = await finished
  expect(`${stdout}${stderr}`).toBe('')
  // A shell only stops its script if the signal itself has ended the process.
  expect(child.signalCode).toBe(signal)
  expect(readdirSync(temporary)).toEqual([])
})

const listStates = async () => (await session.status()).brokers.map(({ state }) => state)

test('start --attached starts and stops all brokers of an existing home', async () => {
  const { sh } = session
  const startAttached = async (options = '') => {
    const { stdout, stderr } = await sh(`jackdaw start --attached --home home ${options}`)
    return stderr || JSON.parse(stdout).brokers.map(({ id }: { id: number }) => id)
  }
  expect(await startAttached('--brokers 3')).toEqual([1, 2, 3])
  expect(await startAttached()).toEqual([1, 2, 3])
  expect(await listStates()).toEqual(['stopped', 'stopped', 'stopped'])
  expect(await startAttached('--brokers 2')).toEqual([1, 2])
  expect(await startAttached('--brokers 1')).toMatch(
    /^jackdaw start: --brokers 1: the cluster in \S+ has 3 brokers, and needs 2 for a quorum\n/,
  )
})

test("a voter that merely lags isn't taken for an old copy when only a majority starts", async () => {
  const { sh } = session
  await sh('jackdaw start --brokers 3 && jackdaw stop 2 && jackdaw topics create a && jackdaw stop')
  const { stdout, stderr } = await sh('jackdaw start --attached --home home --brokers 2')
  expect(stderr).toBe('')
  expect(JSON.parse(stdout).brokers).toHaveLength(2)
})

test('a start names the broker that failed, and says how to stop the others', async () => {
  const { sh, home } = session
  await sh('jackdaw start --brokers 3 && jackdaw stop')
  appendFileSync(join(home, 'broker-2.properties'), 'num.partitions=x\n')
  const reason = 'jackdaw start: broker 2: Invalid value x for configuration num.partitions: '
  const { code, stderr } = await sh('jackdaw start')
  expect(code).toBe(1)
  expect(stderr).toContain(reason)
  const [, stop] = /\nBrokers 1 and 3 are still running\..*"(jackdaw stop .*)"/.exec(stderr)!
  await session.until('jackdaw status', (text) => text.match(/^ +[13] +running/gm)?.length === 2)
  // This start has launched no other broker.
  expect((await sh('jackdaw start')).stderr).toMatch(new RegExp(`^${reason}.*\n$`))
  await sh(`JACKDAW_HOME=elsewhere ${stop}`)
  expect(await listStates()).toEqual(['stopped', 'stopped', 'stopped'])
  // Attached brokers end with their starter.
  const attached = await sh('jackdaw start --attached --home home')
  expect(attached.stderr).toMatch(new RegExp(`^${reason}.*\n$`))
})
