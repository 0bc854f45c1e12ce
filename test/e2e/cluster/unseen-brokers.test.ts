// @module-tag slow-file
/** Brokers that the process table doesn't show, or shows wrongly. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { end } from '../../support/processes.ts'
import { withOuterProc, withOwnProcesses, withoutProc } from '../../support/sandboxes.ts'
import { newSession, type Session } from '../session.ts'

let session: Session
beforeEach(() => {
  session = newSession()
})
afterEach(() => session.end())

const findState = async (prefix: string | null = '') =>
  JSON.parse((await session.sh(`${prefix} jackdaw status --json`)).stdout).brokers[0].state
const readPid = (): number => JSON.parse(readFileSync(join(session.home, 'run/1.json'), 'utf8')).pid

/** Like QEMU's user mode, gives a process another start time for itself than others read. */
function emulate(pattern: string): string {
  const path = join(session.folder, 'emulator.cjs')
  writeFileSync(
    path,
    `const fs = require('node:fs')
    const read = fs.readFileSync
    fs.readFileSync = (path, ...rest) => {
      const text = read(path, ...rest)
      return new RegExp(\`^/proc/\${process.pid}/${pattern}$\`).test(path) ? text.replace(/(\\) (\\S+ ){19})/, '$19') : text
    }`,
  )
  return `NODE_OPTIONS="--require ${path}"`
}

describe.runIf(process.platform === 'linux')('under an emulator', () => {
  test('a broker records the start time that other processes read', async () => {
    await session.sh(`${emulate('stat')} jackdaw start --no-registry`)
    const pid = readPid()
    const startTime = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ')[19]
    const lock = readFileSync(join(session.home, 'data/1/.lock'), 'utf8')
    expect(lock.split('\n')[0]).toBe(`${pid}@${startTime}`)
  })

  test('a broker that has recorded a wrong start time is found, paused and stopped', async () => {
    const broker = session.start(`${emulate('(task/.*)?stat')} exec jackdaw broker`)
    onTestFinished(async () => void (await end(broker, 'SIGKILL')))
    await session.until('jackdaw status --json', (text) => text.includes('"running"'))
    expect(await session.sh('jackdaw produce orders a && jackdaw pause 1')).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining('starting'),
    })
    expect(await findState()).toBe('paused')
    expect((await session.sh('jackdaw stop')).stdout).toBe('broker 1 stopped\n')
    expect((await broker.finished).code).toBe(0)
  })
})

test.skipIf(withOwnProcesses === null)(
  "a sandbox that can't see a broker's process uses the broker, and doesn't signal its ID",
  async () => {
    const { sh } = session
    await sh('jackdaw start --no-registry')
    expect(await findState(withOwnProcesses)).toBe('running')
    const piped = await sh(
      `${withOwnProcesses} sh -c 'jackdaw produce t a && jackdaw topics --list'`,
    )
    expect(piped).toMatchObject({ code: 0, stdout: 't\n' })
    expect(await sh(`${withOwnProcesses} jackdaw stop`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('broker 1 was started in another container or sandbox'),
    })
    await sh('jackdaw kill 1 --hard')
    expect(await findState(withOwnProcesses)).toBe('stopped')
  },
)

test.skipIf(withOuterProc === null)(
  "a sandbox with the outer /proc starts a cluster while other processes have the last broker's ID",
  async () => {
    writeFileSync(
      join(session.folder, 'second.sh'),
      `broker=$(cut -d @ -f 1 home/data/1/.lock | head -n 1)
      while sleep 600 & others="$others $!"; [ $! -lt $broker ]; do :; done
      kill -0 $broker && jackdaw start && jackdaw schemas && jackdaw pause 1 && jackdaw stop &&
        kill -0 $others && echo 'the others live'`,
    )
    await session.sh(`${withOuterProc} sh -c 'jackdaw start; true'`)
    const { stdout, stderr } = await session.sh(`${withOuterProc} sh second.sh`)
    expect(stdout, stderr).toMatch(/runs on .*; schemas on .*broker 1 stopped\nthe others live/s)
  },
)

test.skipIf(withOwnProcesses === null)(
  "start in a sandbox finds the cluster's registry",
  async () => {
    await session.sh('jackdaw start')
    const { stdout, stderr } = await session.sh(`${withOwnProcesses} jackdaw start`)
    expect({ stdout, stderr }).toEqual({
      stdout: expect.stringContaining('schemas on'),
      stderr: '',
    })
  },
)

describe.skipIf(withoutProc === null)('without /proc', () => {
  const sh = (line: string) => session.sh(`${withoutProc} ${line}`)
  beforeEach(() => sh('jackdaw start --no-registry'))
  afterEach(() => sh('jackdaw stop'))

  test('resume and stop undo a pause', async () => {
    const said = await sh(
      "sh -c 'jackdaw pause 1; jackdaw resume 1; jackdaw pause 1; jackdaw stop'",
    )
    expect(said).toEqual({
      code: 0,
      stdout: 'broker 1 paused\nbroker 1 resumed\nbroker 1 paused\nbroker 1 stopped\n',
      stderr: '',
    })
  })

  test("a paused broker that can't be confirmed ends with the suggested command", async () => {
    await sh('jackdaw pause 1 && rm home/run/1.sock')
    const { stderr } = await sh('jackdaw stop')
    expect(stderr).toContain(`can't confirm that process ${readPid()} is broker 1`)
    await session.sh(/run "(.*)"/.exec(stderr)![1]!)
    await session.until('ls home/run', (names) => !names.includes('1.json'))
  })

  test("a program that got a killed broker's ID is neither reported as the broker nor signalled", async () => {
    const pid = readPid()
    await sh('jackdaw kill 1 --hard')
    const other = session.start('exec sleep 600')
    onTestFinished(async () => void (await end(other, 'SIGKILL')))
    for (const path of ['run/1.json', 'data/1/.lock'].map((name) => join(session.home, name))) {
      const id = new RegExp(`\\b${pid}(?=[,"\n])`, 'g')
      writeFileSync(path, readFileSync(path, 'utf8').replaceAll(id, `${other.child.pid}`))
    }
    expect(await findState(withoutProc)).toBe('stopped')
    expect((await sh('jackdaw stop')).stdout).toContain('no broker is running')
    const { code, stderr } = await sh('jackdaw start')
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining("can't tell") })
    await session.sh(`rm ${/delete (.*)/.exec(stderr)![1]}`)
    expect((await sh('jackdaw start')).code).toBe(0)
    expect(other.child.signalCode).toBeNull()
  })
})
