import { expect, onTestFinished, test } from 'vitest'
import { futureFolderFits, offsetOf } from '../../src/log/directories/names.ts'
import { KafkaError } from '../../src/protocol/errors.ts'
import { SimDisk } from '../sim/disk.ts'
import { defaults, world } from './support.ts'

const ids = ['AAAAAAAAAAAAAAAAAAAAAQ', 'AAAAAAAAAAAAAAAAAAAAAg'] as const

test('a broker refuses a partition whose directory differs from another only in case', async () => {
  SimDisk.hasWindowsRules = true
  onTestFinished(() => {
    SimDisk.hasWindowsRules = false
  })
  const { logs, disk } = await world(new SimDisk())
  logs.create('Orders', 0, ids[0], defaults)
  expect(() => logs.create('orders', 0, ids[1], defaults)).toThrow(
    /orders-0 would share its files with Orders-0/,
  )
  expect(Buffer.from(disk.readFile('/data/Orders-0/partition.metadata')).toString()).toContain(
    ids[0],
  )
  logs.delete('Orders', 0)
  logs.create('orders', 0, ids[1], defaults)
  expect(disk.names('/data')).toContain('orders-0')
})

test('a broker stores both where the file system tells them apart', async () => {
  const { logs, disk } = await world(new SimDisk())
  logs.create('Orders', 0, ids[0], defaults)
  logs.create('orders', 0, ids[1], defaults)
  expect(logs.ignoresCase()).toBe(false)
  expect(disk.names('/data')).toEqual(expect.arrayContaining(['Orders-0', 'orders-0']))
})

test.each([
  { isProbed: false, when: 'before it knows whether the directory ignores case' },
  { isProbed: true, when: 'while it looks for another spelling' },
])('a broker reports a storage error if its disk fails $when', async ({ isProbed }) => {
  SimDisk.hasWindowsRules = isProbed
  onTestFinished(() => {
    SimDisk.hasWindowsRules = false
  })
  const { logs, disk } = await world(new SimDisk())
  if (isProbed) logs.ignoresCase()
  const fail = () => {
    throw Object.assign(new Error('EIO: i/o error'), { code: 'EIO', syscall: 'stat' })
  }
  Object.assign(disk, { stat: fail, makeDirectory: fail })
  expect(logs.ignoresCase()).toBe(isProbed)
  expect(() => logs.create('orders', 0, ids[0], defaults)).toThrow(KafkaError)
})

test.each([
  ['00000000000000000012.log', 12n],
  ['backup-of-the-first-.log', null],
  ['0x000000000000000012.log', null],
])('the file %s is the segment at offset %s', (name, offset) => {
  expect(offsetOf(name, '.log')).toBe(offset)
})

test.each([
  [213, true],
  [214, false],
])('a topic name of %s characters fits a future log’s directory: %s', (length, fits) => {
  expect(futureFolderFits('t'.repeat(length), 0)).toBe(fits)
})
