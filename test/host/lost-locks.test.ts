/** Who holds a directory, and what happens to a holder that loses it. */
import fs from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import {
  type DirectoryLock,
  DirectoryLocked,
  DirectoryReplaced,
  lockDirectory,
} from '../../src/host/directory-lock.ts'
import { systemDisk } from '../../src/host/disk.ts'
import { probeFileLock } from '../../src/host/file-lock.ts'
import { guardLocks } from '../../src/host/guarded-disk.ts'
import { findLockHolder } from '../../src/host/lock-holder.ts'
import { findOwnPlace, formatMark, type Mark, parseMark } from '../../src/host/lock-mark.ts'
import { startOf, systemProcesses } from '../../src/host/processes.ts'

/** Getting a holder's socket proves that it has ended. */
const hasAbstractSockets = process.platform === 'linux' && findOwnPlace().includes('/net:')

let root: string
let directory: string
let lock: DirectoryLock | undefined
beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'jackdaw-lock-'))
  directory = join(root, 'data')
  fs.mkdirSync(directory)
})
afterEach(() => {
  lock?.release()
  fs.rmSync(root, { recursive: true, force: true })
})

const write = (name: string, text = '') => fs.writeFileSync(join(directory, name), text)
/** Above the highest process ID of Linux and macOS. */
const endedIdentity = `${2 ** 22 + 1}@1`

/** By default, the mark of the parent process, which is alive. */
function writeMark(changes: Partial<Mark>): void {
  const identity = systemProcesses.identity(process.ppid)!
  const inode = fs.statSync(directory).ino
  const mark = { identity, inode, place: findOwnPlace(), hasFileLock: false, ...changes }
  write(
    '.lock',
    mark.place === null ? mark.identity : formatMark(mark, { host: 'ann', renewals: 9 }),
  )
}

function replaceWithCopy(): void {
  fs.renameSync(directory, `${directory}.old`)
  fs.cpSync(`${directory}.old`, directory, { recursive: true })
}

test.each([
  ['a copy replaces the directory', replaceWithCopy, DirectoryReplaced],
  ['a pinned file is deleted', () => fs.rmSync(join(directory, 'pinned')), DirectoryReplaced],
  ['a forbidden file appears', () => write('forbidden'), DirectoryReplaced],
  [
    'its own mark is restored',
    () => writeMark({ identity: systemProcesses.identity(process.pid)! }),
    DirectoryReplaced,
  ],
  ['another process takes over', () => writeMark({}), DirectoryLocked],
])('a holder is told once that it has lost its lock when %s', (_why, change, type) => {
  const onLost = vi.fn()
  lock = lockDirectory(directory, { onLost })
  write('pinned')
  lock.pin!('pinned')
  lock.forbid!('forbidden')
  expect(lock.verify!()).toBeNull()
  change()
  expect(lock.verify!()).toBeInstanceOf(type)
  expect(lock.verify!()).toBeInstanceOf(type)
  expect(onLost).toHaveBeenCalledOnce()
})

test("a mark claims the kernel's file lock only if its holder has that lock", () => {
  lock = lockDirectory(directory)
  const path = join(directory, '.lock')
  const hasFileLock = probeFileLock(path) === 'held'
  expect(parseMark(fs.readFileSync(path, 'utf8'))).toMatchObject({ pid: process.pid, hasFileLock })
})

test('releasing a lock again does not release the next one', () => {
  const first = lockDirectory(directory)
  first.release()
  lock = lockDirectory(directory)
  first.release()
  expect(fs.readdirSync(directory)).toEqual(['.lock'])
})

test('a file may appear once it is no longer forbidden', () => {
  lock = lockDirectory(directory)
  lock.forbid!('file')
  lock.forbid!(null)
  write('file')
  expect(lock.verify!()).toBeNull()
})

test('a released lock leaves a copy of its directory alone and ignores the next holder', () => {
  lock = lockDirectory(directory)
  replaceWithCopy()
  lock.release()
  expect(fs.readdirSync(directory)).toEqual(['.lock'])
  writeMark({})
  expect(lock.verify!()).toBeNull()
})

test.each<[string, Partial<Mark>, 'alive' | 'unknown' | 'ended' | null]>([
  ['a running process', {}, 'alive'],
  ['a running earlier release', { place: null }, 'alive'],
  ['a process without a start time', { identity: `${process.ppid}` }, 'unknown'],
  [
    'an earlier release without a start time',
    { identity: `${process.ppid}`, place: null },
    'unknown',
  ],
  ['an ended process', { identity: endedIdentity }, 'ended'],
  ['the holder of another directory', { inode: 0 }, null],
])('the mark of %s decides whether a directory is free', (_why, mark, expected) => {
  writeMark(mark)
  // The start time from `ps` is inexact.
  fs.utimesSync(join(directory, '.lock'), 0, new Date(Date.now() + 86_400_000))
  expect(findLockHolder(directory)?.liveness ?? null).toBe(expected)
  const take = () => lockDirectory(directory, { patienceMs: 0 }).release()
  if (expected === 'alive') expect(take).toThrow(`in use by process ${process.ppid} (`)
  else if (expected === 'unknown' && (mark.place === null || !hasAbstractSockets)) {
    expect(take).toThrow(`can't tell whether ${directory} is in use`)
  } else expect(take).not.toThrow()
})

test.runIf(hasAbstractSockets)('a mark from an earlier boot names no running process', () => {
  writeMark({ place: findOwnPlace().replace(/^[^/]+/, 'earlier-boot') })
  expect(findLockHolder(directory)?.liveness).toBe('ended')
  lock = lockDirectory(directory, { patienceMs: 0 })
})

describe.runIf(hasAbstractSockets)('with inode numbers above 2^53', () => {
  beforeEach(() => {
    const { statSync } = fs
    const inodes = new Map([root, directory].map((path, i) => [path, (1n << 62n) + BigInt(i)]))
    const spy = vi.spyOn(fs, 'statSync').mockImplementation((path, options) => {
      const [stat, inode] = [statSync(path, options), inodes.get(String(path))]
      // A pinned file compares `stat` with `fstat`, which isn't changed.
      if (inode === undefined || new Error().stack!.includes('isInPlace')) return stat
      return Object.assign(stat!, { ino: options?.bigint ? inode : Number(inode) })
    })
    return () => spy.mockRestore()
  })

  test('neighbouring directories have a lock each', () => {
    lock = lockDirectory(root)
    lockDirectory(directory).release()
  })

  test("a suspended holder of an earlier release, whose socket's name is rounded, keeps its lock", async () => {
    const name = `\0jackdaw-directory-${fs.statSync(directory).dev}-${2 ** 62}`
    const socket = net.createServer().listen(name)
    onTestFinished(() => void socket.close())
    writeMark({ identity: `${process.ppid}`, inode: 2 ** 62 })
    fs.utimesSync(join(directory, '.lock'), 0, new Date(Date.now() + 86_400_000))
    expect(() => lockDirectory(directory, { patienceMs: 0 })).toThrow(DirectoryLocked)
  })
})

test('a process that started after the mark was written is not its holder', () => {
  writeMark({ identity: `${process.ppid}` })
  fs.utimesSync(join(directory, '.lock'), 1, 1)
  const hasPs = startOf(process.ppid) !== null
  expect(findLockHolder(directory)?.liveness).toBe(hasPs ? 'ended' : 'unknown')
})

test('a missing, empty or foreign mark names no process of this machine', () => {
  expect(findLockHolder(directory)).toBeNull()
  write('.lock')
  expect(findLockHolder(directory)).toBeNull()
  writeMark({ identity: `${process.ppid}@1`, place: 'another-container' })
  expect(findLockHolder(directory)).toBeNull()
  expect(parseMark('0@1')).toBeNull()
})

test('a guarded disk refuses changes in a lost directory, and only there', () => {
  const disk = guardLocks(systemDisk, () => {})
  const [inside, beside, bytes] = [join(directory, 'file'), `${directory}-2`, Buffer.from('x')]
  lock = disk.lock(directory)
  const file = disk.open(inside, 'create')
  try {
    writeMark({})
    disk.verifyLocks()
    disk.writeFile(beside, bytes)
    for (const change of [
      () => file.write(bytes, 0),
      () => disk.writeFile(inside, bytes),
      () => disk.rename(beside, inside),
      () => disk.rename(inside, beside),
      () => disk.removeTree(directory),
    ]) {
      expect(change).toThrow(DirectoryLocked)
    }
    expect(fs.readFileSync(inside, 'utf8')).toBe('')
  } finally {
    file.close()
  }
})
