import { expect, test } from 'vitest'
import { freeSpace } from '../../../src/broker/recovery/free-space.ts'
import { reserveFile } from '../../../src/log/directories/names.ts'
import { SimDisk } from '../../sim/disk.ts'

test('a start on a full disk only removes deleted partitions and the reserve', () => {
  const disk = new SimDisk()
  const mark = (state: string) => `t-0.${'a'.repeat(32)}-${state}`
  const kept = ['t-0', 'to-delete-0', 'notes-delete', mark('stray'), mark('future')]
  for (const name of [...kept, mark('delete')]) disk.makeDirectory(`/data/${name}`)
  disk.writeFile(`/data/${reserveFile}`, new Uint8Array(1))
  for (const directory of ['/missing', '/data']) freeSpace(disk, directory)
  expect(disk.names('/data').sort()).toEqual(kept.sort())
})
