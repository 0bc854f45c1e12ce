import { describe, expect, test } from 'vitest'
import type { Disk, File } from '../../src/host/disk.ts'
import { adaptToWindows } from '../../src/host/windows/disk.ts'
import { SimDisk } from '../sim/disk.ts'
import { enforceWindowsRules } from '../sim/windows-rules.ts'

const bytes = (text: string) => Buffer.from(text)
const read = (disk: Disk, path: string) => Buffer.from(disk.readFile(path)).toString()

function openLog(disk: Disk): File {
  disk.makeDirectory('/data/orders-0')
  const file = disk.open('/data/orders-0/0.log', 'create')
  file.write(bytes('old'), 0)
  return file
}

const operations: { what: string; run: (disk: Disk) => void; left: string[] }[] = [
  {
    what: 'renaming a directory with an open file',
    run: (disk) => disk.rename('/data/orders-0', '/data/gone'),
    left: ['gone'],
  },
  {
    what: 'replacing an open file',
    run: (disk) => disk.replaceFile('/data/orders-0/0.log', bytes('new')),
    left: ['orders-0'],
  },
  {
    what: 'deleting a directory with an open file, in another case',
    run: (disk) => disk.removeTree('/data/ORDERS-0'),
    left: [],
  },
  {
    what: 'renaming new files, which a virus scanner opens',
    run(disk) {
      for (const name of ['a', 'b', 'c']) {
        disk.open(`/data/${name}`, 'create').close()
        disk.rename(`/data/${name}`, '/data/last')
      }
    },
    left: ['orders-0', 'last'],
  },
]

describe.each(operations)('$what', ({ run, left }) => {
  test("fails under Windows' rules", () => {
    const disk = enforceWindowsRules(new SimDisk())
    openLog(disk)
    expect(() => run(disk)).toThrow(/^(EPERM|EBUSY)/)
  })

  test('succeeds through the adapter', () => {
    const disk = adaptToWindows(enforceWindowsRules(new SimDisk()), () => {})
    openLog(disk)
    run(disk)
    expect(disk.names('/data')).toEqual(left)
  })
})

test('a file follows its renamed directory, and a sync that had not finished is done first', async () => {
  const medium = new SimDisk()
  const disk = adaptToWindows(enforceWindowsRules(medium), () => {})
  const file = openLog(disk)
  const closed = Object.assign(new Error('bad file descriptor'), { code: 'EBADF' })
  medium.syncing = () => Promise.reject(closed)
  const synced = file.sync()
  const kinds: string[] = []
  medium.faults.observe = ({ kind }) => kinds.push(kind)
  disk.rename('/data/orders-0', '/data/moved')
  await synced
  expect(kinds).toEqual(['sync', 'rename'])
  file.write(bytes('er'), 3)
  expect(read(disk, '/data/moved/0.log')).toBe('older')
})

test('the adapter reports a file that another program keeps open, after five seconds', () => {
  const rules = enforceWindowsRules(new SimDisk())
  openLog(rules)
  let waitedMs = 0
  const disk = adaptToWindows(rules, (ms) => {
    waitedMs += ms
  })
  expect(() => disk.rename('/data/orders-0', '/data/gone')).toThrow(/^EPERM/)
  expect(Math.floor(waitedMs / 1000)).toBe(5)
})

test("Windows' rules ignore case and a trailing dot, and reserve the names of devices", () => {
  const disk = enforceWindowsRules(new SimDisk())
  openLog(disk)
  expect(read(disk, '/data/Orders-0./0.LOG')).toBe('old')
  expect(() => disk.makeDirectory('/data/nul.x-0')).toThrow(/it is a device/)
})
