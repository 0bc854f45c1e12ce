/**
 * The lock of a log directory between containers, which do not see each other's processes, and
 * after its holder was killed.
 */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { DirectoryLocked, lockDirectory } from '../../src/host/directory-lock.ts'
import { startOf } from '../../src/host/processes.ts'
import { end, type Running, start } from '../support/processes.ts'
import { projectRoot } from '../support/project.ts'
import { hangTimeoutMs, until } from '../support/until.ts'

let folder: string
let file: string
let children: Running[]
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'jackdaw-lock-'))
  file = join(folder, '.lock')
  children = []
})
afterEach(async () => {
  for (const child of children) await end(child, 'SIGKILL')
  rmSync(folder, { recursive: true, force: true })
})

const quick = { renewalMs: 20, patienceMs: 1000 }

/**
 * Starts a process that holds the directory like one in another container: only its lock file is
 * visible here.
 */
async function holderElsewhere(): Promise<Running> {
  const url = (path: string) => JSON.stringify(pathToFileURL(join(projectRoot, path)).href)
  const script = `
    await import(${url('scripts/ts.mjs')})
    // Containers share neither Linux's abstract sockets nor macOS's file locks.
    Object.defineProperty(process, 'platform', { value: 'freebsd' })
    const { lockDirectory } = await import(${url('src/host/directory-lock.ts')})
    lockDirectory(${JSON.stringify(folder)}, { place: 'another-container', renewalMs: 20 })
    console.log('held')
    setInterval(() => {}, 1000)`
  const child = start({
    command: process.execPath,
    args: ['--input-type=module', '-e', script],
    env: { NODE_OPTIONS: '' },
  })
  children.push(child)
  await child.outputs((output) => output.includes('held'), hangTimeoutMs)
  return child
}

test('a directory that a process in another container uses is refused', async () => {
  const { child } = await holderElsewhere()
  expect(() => lockDirectory(folder, { ...quick, patienceMs: hangTimeoutMs })).toThrow(
    new RegExp(`in use by process ${child.pid} in another container or on another machine`),
  )
})

test('a directory is free after its holder in another container was killed', async () => {
  await end(await holderElsewhere(), 'SIGKILL')
  expect(readFileSync(file, 'utf8')).toContain('another-container')
  lockDirectory(folder, quick).release()
})

test('a holder that was suspended learns that another process has the directory, and keeps its lock file', async () => {
  const onLost = vi.fn()
  const lock = lockDirectory(folder, { ...quick, onLost })
  writeFileSync(file, '4711@1\nanother-container 5 ann\n000000000000\n')
  await until(() => expect(onLost).toHaveBeenCalledOnce())
  expect(onLost.mock.calls[0]![0]).toBeInstanceOf(DirectoryLocked)
  lock.release()
  expect(readFileSync(file, 'utf8')).toMatch(/^4711@1\n/)
})

test('a holder writes its lock file again if somebody removes it', async () => {
  const lock = lockDirectory(folder, quick)
  rmSync(file)
  await until(() => expect(readFileSync(file, 'utf8')).toMatch(new RegExp(`^${process.pid}@`)))
  lock.release()
  expect(() => readFileSync(file)).toThrow('ENOENT')
})

test.each([
  {
    mark: () => `${process.ppid}@1`,
    why: 'its id belongs to a process that started at another time',
  },
  { mark: () => '', why: 'the file belongs to an Apache Kafka that has ended' },
])('an old lock file does not lock the directory: $why', ({ mark }) => {
  writeFileSync(file, mark())
  const lock = lockDirectory(folder, quick)
  expect(readFileSync(file, 'utf8')).toMatch(new RegExp(`^${process.pid}@`))
  lock.release()
})

test('a copy of a locked directory is free', () => {
  const copy = join(folder, 'copy')
  mkdirSync(copy)
  const lock = lockDirectory(folder, quick)
  cpSync(file, join(copy, '.lock'))
  const copyLock = lockDirectory(copy, quick)
  expect(() => lockDirectory(copy, quick)).toThrow(DirectoryLocked)
  copyLock.release()
  lock.release()
})

test('the start time of a process can be found without /proc', async ({ skip }) => {
  skip(spawnSync('ps', ['-o', 'lstart=']).status !== 0, 'ps has no lstart, as with BusyBox')
  // `ps` is inexact. Each bound is measured so that a pause can only widen it.
  const toleranceMs = 5000
  const uptimeMs = process.uptime() * 1000
  const now = Date.now()
  expect(startOf(process.pid)).toBeLessThan(now - uptimeMs + toleranceMs)
  const { child } = await holderElsewhere()
  expect(startOf(child.pid!)).toBeGreaterThan(now - toleranceMs)
  expect(startOf(2 ** 22 + 1)).toBeNull()
})
