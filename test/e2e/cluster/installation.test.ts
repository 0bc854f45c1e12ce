/** A cluster's surroundings: its path, its log file, and the installation that it runs from. */
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { logBytesMax } from '../../../src/broker/log-rotation.ts'
import { projectRoot } from '../../support/project.ts'
import { newSession } from '../session.ts'

function openSession() {
  const session = newSession()
  onTestFinished(() => session.end())
  return session
}

test('status, start and why ask to restart a broker from another build, and still succeed', async () => {
  const { sh, folder } = openSession()
  const old = join(folder, 'old')
  const filter = (path: string) => !path.includes(join('dist', 'compiled'))
  for (const name of ['bin', 'dist', 'package.json']) {
    cpSync(join(projectRoot, name), join(old, name), { recursive: true, filter })
  }
  symlinkSync(join(projectRoot, 'node_modules'), join(old, 'node_modules'))
  const loader = join(old, 'dist', 'load.cjs')
  writeFileSync(loader, readFileSync(loader, 'utf8').replace(/build = '\w+'/, "build = 'old'"))
  expect((await sh('old/bin/jackdaw start && old/bin/jackdaw status')).stdout).not.toContain(
    'restart',
  )
  for (const verb of ['status', 'start', 'why']) {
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
