// @module-tag slow-file
/** A cluster's surroundings: its path, its log file, and the installation that it runs from. */
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { logBytesMax } from '../../../src/broker/log-rotation.ts'
import { stopBrokers } from '../../../src/cluster/brokers.ts'
import { withForeground } from '../../../src/cluster/foreground-link.ts'
import { findHome } from '../../../src/cluster/home.ts'
import { clusterHost } from '../../../src/cluster/system-host.ts'
import { end } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'
import { newSession, type Session } from '../session.ts'

function openSession() {
  const session = newSession()
  onTestFinished(() => session.end())
  return session
}

function installOldBuild(folder: string): string {
  const old = join(folder, 'old')
  const filter = (path: string) => !path.includes(join('dist', 'compiled'))
  for (const name of ['bin', 'dist', 'package.json']) {
    cpSync(join(projectRoot, name), join(old, name), { recursive: true, filter })
  }
  symlinkSync(join(projectRoot, 'node_modules'), join(old, 'node_modules'))
  const loader = join(old, 'dist', 'load.cjs')
  writeFileSync(loader, readFileSync(loader, 'utf8').replace(/build = '\w+'/, "build = 'old'"))
  return old
}

test('status, start, doctor and why ask to restart a broker from another build, and still succeed', async () => {
  const { sh, folder } = openSession()
  const old = installOldBuild(folder)
  expect((await sh('old/bin/jackdaw start && old/bin/jackdaw status')).stdout).not.toContain(
    'restart',
  )
  for (const verb of ['status', 'start', 'doctor', 'why']) {
    const { code, stdout, stderr } = await sh(`jackdaw ${verb}`)
    const command = verb === 'why' ? 'status' : 'restart'
    expect(stdout + stderr).toMatch(
      RegExp(`broker 1 is running another build.*jackdaw ${command}`, 's'),
    )
    expect(code).toBe(0)
  }
  // npm also renames a package first. A deletion would race with the broker saving compiled code.
  renameSync(old, join(folder, 'uninstalled'))
  expect((await sh('jackdaw status')).stdout).toContain('whose files are gone')
  await sh('jackdaw restart')
  expect((await sh('jackdaw status')).stdout).not.toContain('note:')
}, 120_000)

async function startForeground(session: Session, command: string) {
  const foreground = session.start(`exec ${command} start --foreground`)
  onTestFinished(async () => void (await end(foreground, 'SIGKILL')))
  await foreground.outputs((output) => output.includes(' runs on '), 100_000)
  return foreground
}

const restartService = 'restart "jackdaw start --foreground", or the service that runs it'

test("restart works while a foreground process has its files, and stops nothing once they're gone", async () => {
  const session = openSession()
  const old = installOldBuild(session.folder)
  await startForeground(session, 'old/bin/jackdaw')
  expect((await session.sh('jackdaw status')).stdout).toContain(restartService)
  expect(await session.sh('jackdaw restart')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(restartService),
  })
  const { brokers } = await session.status()
  renameSync(old, `${old}-uninstalled`)
  expect(await session.sh('jackdaw restart')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/broker.cjs, so nothing was stopped\n.*the service/),
  })
  expect((await session.status()).brokers).toMatchObject([
    { state: 'running', pid: brokers[0]!.pid },
  ])
})

test('without its Node.js, a foreground cluster refuses a restart, and exits with 1 after a failed launch', async () => {
  const session = openSession()
  const node = join(session.folder, 'node')
  cpSync(process.execPath, node)
  const foreground = await startForeground(session, `./node "${projectRoot}/bin/jackdaw"`)
  rmSync(node)
  expect((await session.sh('jackdaw status')).stdout).toMatch(/a Node.js that is gone.*the service/)
  expect(await session.sh('jackdaw restart')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('node, so nothing was stopped'),
  })
  // The `restart` of an earlier release stops the broker and launches it. The foreground process
  // may notice the exit last, which this order forces.
  const home = findHome(session.home, session.env)
  await withForeground(clusterHost, home, async (link) => {
    await expect(link!.launch(1, [])).rejects.toThrow('ENOENT')
    await stopBrokers(clusterHost, home, [1])
  })
  const { code, stderr } = await foreground.finished
  expect([code, String(stderr)]).toEqual([1, expect.stringContaining('could not be started')])
})

test.each([
  ['', 0],
  ['--override log.dirs="$PWD/elsewhere"', 1],
])('after start %s, reset flushes only data that it leaves', async (options, flushes) => {
  const session = openSession()
  writeFileSync(
    join(session.folder, 'spy.cjs'),
    `const fs = require('node:fs')
    let isStopping = false
    process.prependListener('SIGTERM', () => { isStopping = true })
    for (const name of ['fsync', 'fsyncSync', 'fdatasync', 'fdatasyncSync']) {
      const real = fs[name]
      fs[name] = (...args) => {
        if (isStopping) fs.appendFileSync(__dirname + '/syncs', '.')
        return real(...args)
      }
    }`,
  )
  const spy = `NODE_OPTIONS="--require $PWD/spy.cjs"`
  await session.sh(`: > syncs; ${spy} jackdaw start ${options} && jackdaw topics create t -p 50`)
  await session.sh("seq 500 | sed 's/.*/&:x/' | jackdaw produce t -K:")
  // A reset that leaves records fails.
  expect((await session.sh('jackdaw reset --yes')).code).toBe(flushes)
  // A sync of the metadata log may be under way when the signal arrives.
  expect(Number(statSync(join(session.folder, 'syncs')).size >= 50)).toBe(flushes)
})

test('a cluster starts with a log of more than 2 GiB, and keeps only its end', async () => {
  const { sh, home } = openSession()
  const log = join(home, 'logs', 'broker-1.log')
  mkdirSync(join(home, 'logs'), { recursive: true })
  writeFileSync(log, '')
  truncateSync(log, 2.2e9)
  writeFileSync(log, '\nthe last line\n', { flag: 'a' })
  expect(await sh('jackdaw start')).toMatchObject({ code: 0 })
  expect(statSync(log).size + statSync(`${log}.1`).size).toBeLessThan(logBytesMax)
  expect((await sh('jackdaw logs')).stdout).toMatch(/^the last line\n.*"ready"/s)
})

test.each([
  ['jackdaw start --home "Acme, Inc/kafka"', 'comma'],
  ['jackdaw broker --home a,b', 'comma'],
  ['topics --list --home "a "', 'whitespace'],
])('%s is rejected before a file is created', async (line, reason) => {
  const { sh, folder } = openSession()
  const before = readdirSync(folder)
  const { code, stdout, stderr } = await sh(line)
  expect(stdout + stderr).toContain(reason)
  expect(code).toBe(1)
  expect(readdirSync(folder)).toEqual(before)
})

test('an existing cluster whose log.dirs is split at a comma still starts with its records', async () => {
  const { sh, env, folder } = openSession()
  await sh('jackdaw start && jackdaw stop')
  // What an earlier release left: the first part of the split path has the metadata log.
  const home = join(folder, 'Acme, Inc')
  await sh('mv home/data/1 Acme && mv home "Acme, Inc" && mkdir "Acme, Inc/data/1"')
  await sh('cp Acme/meta.properties "Acme, Inc/data/1"')
  const path = join(home, 'broker-1.properties')
  const text = readFileSync(path, 'utf8').replace(/^log\.dirs=.*/m, `log.dirs=${home}/data/1`)
  writeFileSync(path, text)
  env.JACKDAW_HOME = home
  const { stdout } = await sh(
    'jackdaw produce a 1 && jackdaw stop >&2 && jackdaw consume a --to end --output plain',
  )
  expect(stdout).toBe('1\n')
  expect(readFileSync(path, 'utf8')).toBe(text)
})

test('apply checks more partitions than fit in one request', async () => {
  const { sh, folder } = openSession()
  const topics = Array.from({ length: 100 }, (_, i) => `  t${i}:\n    partitions: 100\n`)
  writeFileSync(join(folder, 'topics.yaml'), `topics:\n${topics.join('')}`)
  const { stdout, stderr } = await sh('jackdaw start && jackdaw apply topics.yaml --plan')
  expect(stderr).toBe('')
  expect(stdout).toContain('t99')
})

test('a cluster works in a path with {id}, and is left unchanged in one with a comma', async () => {
  const { sh, env, folder } = openSession()
  env.JACKDAW_HOME = join(folder, '{id}')
  expect(await sh('jackdaw start --brokers 2 && jackdaw stop')).toMatchObject({ code: 0 })
  const moved = await sh('mv {id} a,b && jackdaw start --home a,b')
  expect(moved).toMatchObject({ code: 1, stderr: expect.stringContaining('comma') })
  expect(readFileSync(join(folder, 'a,b', 'broker-1.properties'), 'utf8')).toContain('{id}/data/1')
})
