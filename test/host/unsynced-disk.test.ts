import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { systemDisk } from '../../src/host/disk.ts'
import { withoutSyncs } from '../../src/host/unsynced-disk.ts'

let directory: string
beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), 'jackdaw-unsynced-'))
})
afterEach(() => {
  vi.restoreAllMocks()
  fs.rmSync(directory, { recursive: true })
})

test.each([
  { name: 'an ordinary disk', disk: systemDisk, syncs: 7 },
  { name: 'a disk without syncs', disk: withoutSyncs(systemDisk), syncs: 0 },
])('$name writes the same files with $syncs syncs', async ({ disk, syncs }) => {
  const names = ['fsync', 'fsyncSync', 'fdatasync', 'fdatasyncSync'] as const
  const spies = names.map((name) => vi.spyOn(fs, name))
  const file = disk.open(join(directory, 'log'), 'create')
  file.write(Buffer.from('record'), 0)
  file.syncNow()
  await file.sync()
  file.close()
  fs.writeFileSync(join(directory, 'secret'), 'old', { mode: 0o600 })
  disk.replaceFile(join(directory, 'secret'), Buffer.from('new'))
  await disk.replaceFileLater(join(directory, 'later'), Buffer.from('soon'), () => true)
  disk.syncDirectory(directory)
  await disk.syncDirectoryLater(directory)

  const read = (name: string) => [name, fs.readFileSync(join(directory, name), 'utf8')]
  const files = Object.fromEntries(fs.readdirSync(directory).map(read))
  expect(files).toEqual({ log: 'record', secret: 'new', later: 'soon' })
  expect(fs.statSync(join(directory, 'secret')).mode & 0o777).toBe(0o600)
  expect(spies.flatMap((spy) => spy.mock.calls as unknown[])).toHaveLength(syncs)
})
