/** Directory locks against simulated kernels, and against other processes that race for them. */
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import type { LockOptions } from '../../src/host/directory-lock.ts'
import { findOwnPlace, formatMark, type Mark, parseMark } from '../../src/host/lock-mark.ts'
import * as processes from '../../src/host/processes.ts'

const O_EXLOCK = 0x20
const { openSync, closeSync, readFileSync, writeFileSync } = fs
const mocked = ['platform', 'processes', 'windows/lock'].map((name) => `../../src/host/${name}.ts`)
/** Above the highest process ID of Linux and macOS. */
const endedIdentity = `${2 ** 22 + 1}@1`

let directory: string
let path: string
/** Runs whenever the lock sleeps, which takes no time. */
let onSleep: (ms: number) => void
beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), 'jackdaw-lock-'))
  path = join(directory, '.lock')
  onSleep = () => {}
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  vi.spyOn(Atomics, 'wait').mockImplementation((_array, _index, _value, ms) => {
    onSleep(ms!)
    return 'timed-out'
  })
})
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
  for (const module of mocked) vi.doUnmock(module)
  vi.resetModules()
  fs.rmSync(directory, { recursive: true, force: true })
})

/** Each call has its own module state, like another process. */
async function load(system: 'linux' | 'macOS' | 'windows') {
  vi.resetModules()
  vi.doMock(mocked[0]!, () => ({ isMacOs: system === 'macOS', isWindows: system === 'windows' }))
  vi.doMock(mocked[1]!, () => processes)
  const { lockDirectory } = await import('../../src/host/directory-lock.ts')
  const { findLockHolder } = await import('../../src/host/lock-holder.ts')
  const { probeFileLock } = await import('../../src/host/file-lock.ts')
  const take = (options?: LockOptions) => {
    const lock = lockDirectory(directory, options)
    onTestFinished(() => lock.release())
    return lock
  }
  return { take, findLockHolder, probeFileLock }
}

const failure = (code: string) => Object.assign(new Error(code), { code })

/** O_EXLOCK as in open(2): the lock belongs to the open file, and a second one gets EAGAIN. */
function simulateMacOs(fileSystem: 'locks' | 'ignores locks' | 'refuses locks' = 'locks') {
  const kernel = {
    /** The inodes by descriptor. */
    open: new Map<number, number>(),
    onConflict() {},
    /** As another process. Returns the function that unlocks. */
    hold() {
      const descriptor = fs.openSync(path, fs.constants.O_CREAT | O_EXLOCK)
      let isOpen = true
      const unlock = () => {
        if (isOpen) fs.closeSync(descriptor)
        isOpen = false
      }
      onTestFinished(unlock)
      return unlock
    },
  }
  vi.spyOn(fs, 'openSync').mockImplementation((file, flags, mode) => {
    if (typeof flags !== 'number' || (flags & O_EXLOCK) === 0) return openSync(file, flags, mode)
    if (fileSystem === 'refuses locks') throw failure('EOPNOTSUPP')
    const descriptor = openSync(file, flags & ~O_EXLOCK, mode)
    const { ino } = fs.fstatSync(descriptor)
    if (fileSystem === 'locks' && [...kernel.open.values()].includes(ino)) {
      closeSync(descriptor)
      kernel.onConflict()
      throw failure('EAGAIN')
    }
    kernel.open.set(descriptor, ino)
    return descriptor
  })
  vi.spyOn(fs, 'closeSync').mockImplementation((descriptor) => {
    kernel.open.delete(descriptor)
    closeSync(descriptor)
  })
  return kernel
}

/** By default, the mark of the parent process, which is alive. */
function writeMark(changes: Partial<Mark> = {}): void {
  const identity = processes.systemProcesses.identity(process.ppid)!
  const inode = fs.statSync(directory).ino
  const mark = { identity, inode, place: findOwnPlace(), hasFileLock: false, ...changes }
  writeFileSync(path, formatMark(mark, { host: 'ann', renewals: 9 }))
}

/** Replaces the next write to the lock file. */
function interceptWrite(replacement: (write: () => void) => void) {
  const intercepted = vi.fn(replacement)
  vi.spyOn(fs, 'writeFileSync').mockImplementation((...given) => {
    const write = () => writeFileSync(...given)
    if (given[0] === path && intercepted.mock.calls.length === 0) intercepted(write)
    else write()
  })
  return intercepted
}

const readMark = () => parseMark(readFileSync(path, 'utf8'))
const byParent = `in use by process ${process.ppid} (`

test.each([
  ['locks', true, 'held'],
  ['ignores locks', false, 'unknown'],
  ['refuses locks', false, 'unknown'],
] as const)(
  'on a macOS file system that %s, the mark claims the file lock: %s',
  async (fileSystem, hasFileLock, probed) => {
    const kernel = simulateMacOs(fileSystem)
    const { take, probeFileLock } = await load('macOS')
    const lock = take()
    expect(readMark()).toMatchObject({ pid: process.pid, hasFileLock })
    expect(probeFileLock(path)).toBe(probed)
    lock.release()
    expect(probeFileLock(path)).toBe('unknown')
    expect([fs.readdirSync(directory), kernel.open.size]).toEqual([[], 0])
  },
)

// biome-ignore format: a table
test.each<[string, Partial<Mark>, isLocked: boolean, liveness: string, refusal: string | null]>([
  ['a broker holds the file lock', { hasFileLock: true }, true, 'alive', byParent],
  ['the process lives on without its lock', { hasFileLock: true }, false, 'ended', null],
  ['an earlier release never took the lock', {}, false, 'alive', byParent],
  ["Kafka holds a killed broker's file", { hasFileLock: true, identity: endedIdentity }, true, 'ended', 'in use by another process ('],
  ['the holder runs under an earlier host name', { hasFileLock: true, place: 'old', identity: `${process.ppid}@1` }, true, 'alive', byParent],
])('on macOS, the kernel decides who holds a directory if %s', async (_, mark, isLocked, liveness, refusal) => {
  const kernel = simulateMacOs()
  const { take, findLockHolder } = await load('macOS')
  writeMark(mark)
  if (isLocked) kernel.hold()
  expect(findLockHolder(directory)).toMatchObject({ liveness })
  if (refusal === null) take()
  else expect(take).toThrow(refusal)
  expect(readMark()!.pid === process.pid).toBe(refusal === null)
})

test("a file lock in the mark doesn't free a directory for a process that can't take it", async () => {
  const { take } = await load('linux')
  writeMark({ hasFileLock: true })
  expect(take).toThrow(byParent)
})

test('on macOS, a start waits for a process that only probes the lock', async () => {
  const kernel = simulateMacOs()
  const { take } = await load('macOS')
  onSleep = kernel.hold()
  take()
  expect(readMark()).toMatchObject({ pid: process.pid, hasFileLock: true })
})

test('on macOS, a start locks the new file if the last holder has just removed its own', async () => {
  const kernel = simulateMacOs()
  const { take, probeFileLock } = await load('macOS')
  kernel.onConflict = vi.fn().mockImplementationOnce(() => fs.rmSync(path))
  take()
  expect(probeFileLock(path)).toBe('held')
})

test.each([
  ['locks it again', false],
  ['loses the directory if another process is faster', true],
])('on macOS, a holder whose lock file is deleted %s', async (_, isTaken) => {
  const kernel = simulateMacOs()
  const { take, probeFileLock } = await load('macOS')
  const onLost = vi.fn()
  take({ onLost })
  vi.advanceTimersByTime(1000)
  fs.rmSync(path)
  if (isTaken) kernel.hold()
  vi.advanceTimersByTime(2000)
  expect(probeFileLock(path)).toBe('held')
  expect(onLost.mock.calls).toMatchObject(isTaken ? [[{ name: 'DirectoryLocked' }]] : [])
  expect(readMark()?.pid).toBe(isTaken ? undefined : process.pid)
})

test.each([
  ['a write lock on the file', true, 'WRITE', ''],
  ['a read lock on the file', false, 'READ', ''],
  ['a write lock on an inode that ends in the same digits', false, 'WRITE', '1'],
])('on Linux, %s means that Kafka has the directory: %s', async (_, isHeld, access, prefix) => {
  const { take } = await load('linux')
  writeFileSync(path, '')
  const locks = `1: POSIX  ADVISORY  ${access} 4711 08:01:${prefix}${fs.statSync(path).ino} 0 EOF\n`
  vi.spyOn(fs, 'readFileSync').mockImplementation((file, options) =>
    file === '/proc/locks' ? locks : readFileSync(file, options),
  )
  if (isHeld) expect(take).toThrow('in use by process 4711 (')
  else take()
  expect(readMark()?.pid).toBe(isHeld ? undefined : process.pid)
})

test.runIf(process.platform === 'linux')(
  'on Linux, a directory stays locked if its lock file is deleted',
  async () => {
    const [first, second] = [await load('linux'), await load('linux')]
    const lock = first.take()
    fs.rmSync(path)
    expect(second.take).toThrow('in use by another process (')
    lock.release()
    expect(second.take).not.toThrow()
  },
)

test('on Windows, a directory is in use while its lock file is open', async () => {
  const open = new Set<string>()
  const lockFile = (file: string) =>
    open.has(file) ? null : open.add(file) && (() => open.clear())
  vi.doMock(mocked[2]!, () => ({ lockFile }))
  const { take } = await load('windows')
  const lock = take()
  expect([...open]).toEqual([path])
  expect(take).toThrow('in use by another process (')
  lock.release()
  expect(take).not.toThrow()
})

test.each<[string, (ms: number) => void, refusal: string | null]>([
  ['has died', () => {}, null],
  ['stops cleanly meanwhile', (ms) => ms < 200 && fs.rmSync(path), null],
  ['renews its mark', () => fs.appendFileSync(path, '0'), 'on another machine, ann'],
  ['is replaced by a faster process', (ms) => ms >= 200 && writeMark(), byParent],
])('a start waits to see whether a holder in another container %s', async (_, event, refusal) => {
  const { take } = await load('linux')
  writeMark({ identity: endedIdentity, place: 'another-container' })
  onSleep = event
  if (refusal === null) take()
  else expect(take).toThrow(refusal)
  expect(readMark()!.pid === process.pid).toBe(refusal === null)
})

test('a suspended holder that is visible from another container keeps its directory', async () => {
  const { take } = await load('linux')
  writeMark({ place: 'another-container' })
  expect(take).toThrow(byParent)
})

test('a holder without a start time is reported once it renews its mark', async () => {
  const { take } = await load('linux')
  writeMark({ identity: `${process.ppid}` })
  fs.utimesSync(path, 0, new Date(Date.now() + 86_400_000))
  onSleep = () => fs.appendFileSync(path, '0')
  expect(take).toThrow(byParent)
})

test('a silent holder without a start time keeps a directory if its namespaces are unknown', async () => {
  const { take } = await load('linux')
  writeMark({ identity: `${process.ppid}`, place: 'a-host' })
  fs.utimesSync(path, 0, new Date(Date.now() + 86_400_000))
  expect(() => take({ place: 'a-host' })).toThrow("can't tell whether")
})

test('a start yields to a process that creates the lock file just before it', async () => {
  const { take } = await load('linux')
  interceptWrite((write) => {
    writeMark()
    write()
  })
  expect(take).toThrow(byParent)
  expect(readMark()!.pid).toBe(process.ppid)
})

test("a start fails if it can't write its mark, and leaves the directory free", async () => {
  const { take } = await load('linux')
  interceptWrite(() => {
    throw failure('ENOSPC')
  })
  expect(take).toThrow('ENOSPC')
  expect(take).not.toThrow()
})

test.each([
  ['was lost', false],
  ['has arrived', true],
])('a holder keeps its lock after an error for a renewal that %s', async (_, hasArrived) => {
  const lock = (await load('linux')).take()
  const renewal = interceptWrite((write) => {
    if (hasArrived) write()
    throw failure('EIO')
  })
  vi.advanceTimersByTime(1000)
  expect(renewal).toHaveBeenCalledOnce()
  expect(lock.verify!()).toBeNull()
})
