/** Which files the pool closes when it has too many. */
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { OpenFiles } from '../../src/log/segments/open-files.ts'
import { SimDisk } from '../sim/disk.ts'

class CountingDisk extends SimDisk {
  /** The names of the files, in the order in which they were opened. */
  opened = ''

  override open(...args: Parameters<SimDisk['open']>) {
    this.opened += args[0].slice(1)
    return super.open(...args)
  }
}

test.each([
  ['abab', 'ab'],
  ['abcba', 'abca'],
  ['abacab', 'abcb'],
])('a pool of two closes the least recently used file: writing %s opens %s', (names, opened) => {
  const disk = new CountingDisk()
  const pool = new OpenFiles(disk, 2)
  const files = new Map([...'abc'].map((name) => [name, pool.file(`/${name}`)]))
  for (const name of names) files.get(name)!.write(Uint8Array.of(1), 0)
  expect([disk.opened, pool.openCount]).toEqual([opened, 2])
})

test.each([
  ['is over the limit', 1, false, 1],
  ['was closed', 2, true, 1],
  ['is still wanted', 2, false, 2],
])('a file that %s stays open during its sync', async (_why, openMax, isClosed, countAfter) => {
  const disk = new SimDisk()
  const synced = deferred<void>()
  disk.syncing = () => synced.promise
  const pool = new OpenFiles(disk, openMax)
  const file = pool.file('/a')
  const sync = file.sync()
  if (isClosed) file.close()
  pool.file('/b').write(Uint8Array.of(1), 0)
  expect(pool.openCount).toBe(2)
  synced.resolve()
  await sync
  expect(pool.openCount).toBe(countAfter)
})

test('a pool closes half of its files when the process is near its limit', () => {
  const disk = new SimDisk()
  const open = disk.open.bind(disk)
  disk.open = (path, mode) => Object.assign(open(path, mode), { isNearLimit: path === '/f' })
  const pool = new OpenFiles(disk, 100)
  const counts = [...'abcdef'].map((name) => {
    pool.file(`/${name}`).write(Uint8Array.of(1), 0)
    return pool.openCount
  })
  expect(counts).toEqual([1, 2, 3, 4, 5, 3])
})
