/** `jackdaw start --foreground`. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { systemProcesses } from '../../../src/host/processes.ts'
import { end, type Running } from '../../support/processes.ts'
import { atTerminal, hasTerminals } from '../../support/terminal.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
let foreground: Running
beforeEach(() => {
  session = newSession()
})
afterEach(async () => {
  if (foreground !== undefined) await end(foreground, 'SIGKILL')
  await session.end()
})

const waitFor = (check: () => void) => vi.waitFor(check, { timeout: 100_000 })
const launch = (options = '') => {
  foreground = session.start(`exec jackdaw start --foreground --no-registry ${options} <&-`)
}
async function start(options = '') {
  launch(options)
  await foreground.outputs((output) => output.includes(' runs on '), 100_000)
}
const readPid = (id: number): number =>
  JSON.parse(readFileSync(join(session.home, `run/${id}.json`), 'utf8')).pid
const hasStoppedCleanly = (id: number) =>
  existsSync(join(session.home, `data/${id}/.kafka_cleanshutdown`))
const awaitExits = (pids: number[]) =>
  waitFor(() => expect(pids.flatMap((pid) => systemProcesses.identity(pid) ?? [])).toEqual([]))

test('three brokers log, serve the tools, and stop cleanly if every process gets SIGTERM', async () => {
  const { sh } = session
  await start('--brokers 3')
  await sh('jackdaw topics --create --topic t --replication-factor 3 && jackdaw produce t kept')
  const addresses = (await session.status()).brokers.map(({ address }) => address)
  expect(await sh('jackdaw start --foreground')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('is already running'),
  })
  await sh('jackdaw pause 3')
  for (const id of [1, 2, 3]) process.kill(readPid(id), 'SIGTERM')
  const { code, stdout } = await end(foreground, 'SIGTERM', 100_000)
  expect([code, [1, 2, 3].map(hasStoppedCleanly)]).toEqual([0, [true, true, true]])
  const logged = (await sh('jackdaw logs')).stdout.split('\n')
  const printed = String(stdout).split('\n')
  expect(printed.filter((line) => !line.includes(' runs on ')).sort()).toEqual(logged.sort())

  await sh('jackdaw start')
  expect((await sh('jackdaw consume t --to end --output plain')).stdout).toBe('kept\n')
  expect((await session.status()).brokers.map(({ address }) => address)).toEqual(addresses)
})

describe('a home that a service has run', () => {
  const isStarted = async () => (await session.sh('jackdaw topics list')).code === 0
  async function runService(meanwhile = ':') {
    await start()
    expect((await session.sh(meanwhile)).code).toBe(0)
    expect((await end(foreground, 'SIGTERM', 100_000)).code).toBe(0)
  }

  test('is started by no other command, until "jackdaw start" takes it over', async () => {
    await runService('jackdaw start 1 && jackdaw restart')
    writeFileSync(join(session.folder, 'node.properties'), '')
    for (const line of [
      'consume t -g g --exec cat',
      'produce t x',
      'export',
      'schemas',
      'broker add',
      'broker balance',
      'graduate --to node.properties',
      'graduate --to node.properties --no-start',
    ]) {
      expect(await session.sh(`jackdaw ${line}`), line).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('start the service, or run "jackdaw start"'),
      })
    }
    await runService()
    expect((await session.sh('jackdaw start && jackdaw stop')).stderr).toContain(
      'belonged to a service',
    )
    expect(await isStarted()).toBe(true)
  })

  test('starts automatically after a reset', async () => {
    await runService()
    await session.sh('jackdaw reset --yes')
    expect([existsSync(join(session.home, 'history')), await isStarted()]).toEqual([false, true])
  })

  test.skipIf(!hasTerminals)(
    'starts automatically after a foreground start at a terminal',
    async () => {
      await runService()
      const stop = 'until jackdaw cluster cluster-id --no-start; do :; done; jackdaw stop'
      await atTerminal(session, `sh -c 'jackdaw start --foreground & ${stop}; wait'`)
      expect(await isStarted()).toBe(true)
    },
  )
})

test('every command that can start a cluster takes --no-start and JACKDAW_NO_START', async () => {
  writeFileSync(join(session.folder, 'topics.yaml'), 'topics:\n  t: {}\n')
  const lines = [
    'apply topics.yaml',
    'export',
    'find t --key k',
    'redrive t-dlt --send-to t',
    'top',
    'copy t --to-bootstrap-server /none.sock',
    'graduate --to topics.yaml',
  ]
  const spellings = (line: string) => [
    `jackdaw ${line} --no-start`,
    `JACKDAW_NO_START=1 jackdaw ${line}`,
  ]
  for (const line of lines.flatMap(spellings)) {
    const { code, stderr } = await session.sh(line)
    expect([code > 0, stderr], line).toEqual([
      true,
      expect.stringContaining('no broker is running'),
    ])
  }
  // It may find the registry of another cluster instead.
  expect((await session.sh('jackdaw schemas --no-start')).stderr).not.toContain('--no-start')
  expect(existsSync(join(session.home, 'data'))).toBe(false)
})

test('a cluster in the background is refused and left alone', async () => {
  await session.sh('jackdaw start --no-registry')
  launch()
  expect((await foreground.finished).code).toBe(1)
  expect((await session.sh('jackdaw status')).code).toBe(0)
})

test.each([
  ['kill -INT $0', 0],
  ['jackdaw restart && jackdaw status && jackdaw stop', 0],
  ['jackdaw kill 1 --hard', 1],
  ['rm -r home', 1],
])('after "%s", the command exits with %i', async (line, code) => {
  await start()
  expect((await session.sh(`sh -c '${line}' ${foreground.child.pid}`)).code).toBe(0)
  expect((await foreground.finished).code).toBe(code)
})

test('a stop during the start also ends a broker that is still loading, and the command exits with 0', async () => {
  // The second broker to get here waits until the first one has stopped.
  writeFileSync(
    join(session.folder, 'slow.cjs'),
    `const fs = require('node:fs')
    if (process.argv[1].endsWith('broker.cjs')) {
      try { fs.mkdirSync('first') } catch { while (!fs.existsSync('go') && fs.existsSync('first')); }
    }`,
  )
  session.env.NODE_OPTIONS = `--require ${session.folder}/slow.cjs`
  launch('--brokers 2')
  await session.until('ls home/run', (names) => /\d\.json$/m.test(names))
  const stop = session.sh('jackdaw stop')
  await foreground.outputs((output) => output.includes('"stopping"'), 100_000)
  await session.sh('touch home/go')
  expect([(await stop).code, (await foreground.finished).code]).toEqual([0, 0])
})

test('a broker that fails to start takes the others down', async () => {
  await session.sh('jackdaw start --brokers 3 --no-registry && jackdaw stop')
  await session.sh('echo num.partitions=many >> home/broker-2.properties')
  launch()
  const { code, stderr } = await foreground.finished
  expect([code, String(stderr)]).toEqual([1, expect.stringContaining('broker 2: Invalid value')])
  expect(String(stderr)).not.toContain('still running')
  expect((await session.sh('jackdaw stop')).stdout).toContain('no broker is running')
})

test('a kill leaves no broker behind, even if it was restarted, added or paused', {
  tags: 'slow',
}, async () => {
  await start('--brokers 2')
  const socket = join(session.home, 'run/start.sock')
  rmSync(socket)
  await waitFor(() => expect(existsSync(socket)).toBe(true))
  const changes =
    'jackdaw kill 2 --hard && jackdaw start 2 && jackdaw broker add && jackdaw pause 1'
  expect((await session.sh(changes, 200_000)).code).toBe(0)
  await foreground.outputs((output) => output.includes('"node":3'), 100_000)
  const pids = [1, 2, 3].map(readPid)
  await end(foreground, 'SIGKILL')
  await awaitExits(pids)
  await start()
})

test('with --restart, the only broker comes back after a crash, and ends with the command', async () => {
  await start('--restart')
  const crashed = readPid(1)
  process.kill(crashed, 'SIGKILL')
  await waitFor(() => expect(readPid(1)).not.toBe(crashed))
  expect(String(foreground.stderr())).toBe('jackdaw: broker 1 exited with SIGKILL\n')
  const supervisor = Number.parseInt(
    readFileSync(join(session.home, 'run/1.supervisor'), 'utf8'),
    10,
  )
  const pids = [readPid(1), supervisor]
  await end(foreground, 'SIGKILL')
  await awaitExits(pids)
})
