/** The `.txnindex` of a segment: how it grows, and how a damaged one is rebuilt. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { crc32c } from '../../src/base/checksum.ts'
import { CleanedTransactions } from '../../src/log/cleaner/transactions.ts'
import type { LogConfig } from '../../src/log/log-config.ts'
import { transactionEntrySize } from '../../src/log/segments/transaction-index.ts'
import { SimDisk } from '../sim/disk.ts'
import {
  append,
  appendMarker,
  defaults,
  listeningLogger,
  marker,
  topicId,
  world,
} from './support.ts'

const config: LogConfig = { ...defaults, segmentBytes: 300, indexIntervalBytes: 60 }
const txnIndex = '/data/t-0/00000000000000000000.txnindex'

/** Null removes the file. */
type Change = (bytes: Buffer) => Uint8Array | null

function edit(disk: SimDisk, path: string, change: Change): void {
  const bytes = change(Buffer.from(disk.readFile(path)))
  if (bytes === null) disk.remove(path)
  else disk.writeFile(path, bytes)
}

async function withAborted(): Promise<SimDisk> {
  const { disk, logs } = await world(new SimDisk(), { config: () => config })
  const log = logs.create('t', 0, topicId, config)
  const producer = { producerId: 7n, producerEpoch: 0, transactional: true }
  append(log, { records: ['=kept'] })
  append(log, { records: ['=gone'], baseSequence: 0, ...producer })
  appendMarker(log, marker('ABORT', producer))
  for (let i = 0; i < 8; i++) append(log, `=${i}`)
  await logs.close({ brokerEpoch: 1n })
  return disk.afterKill()
}

test.each<{ what: string; change: Change; says: RegExp }>([
  { what: 'torn', change: (bytes) => bytes.subarray(0, 20), says: /not a multiple of 34/ },
  { what: 'empty', change: () => new Uint8Array(0), says: /checksum has changed/ },
  { what: 'missing', change: () => null, says: /checksum has changed/ },
  {
    what: 'about another producer',
    change: (bytes) => bytes.fill(6, 9, 10),
    says: /checksum has changed/,
  },
  {
    what: 'from a newer version',
    change: (bytes) => Buffer.concat([Buffer.from([0, 3]), bytes.subarray(2)]),
    says: /an entry of version 3/,
  },
  {
    what: 'of another segment',
    change: (bytes) =>
      Buffer.concat([bytes.subarray(0, 18), Buffer.alloc(8, 1), bytes.subarray(26)]),
    says: /aborted at offset \d+/,
  },
])('a start rebuilds a .txnindex that is $what, byte for byte', async ({ change, says }) => {
  for (const stop of ['clean', 'kill'] as const) {
    const disk = await withAborted()
    if (stop === 'kill') {
      disk.remove('/data/.kafka_cleanshutdown')
      disk.writeFile('/data/recovery-point-offset-checkpoint', Buffer.from('0\n1\nt 0 11\n'))
    }
    const before = Buffer.from(disk.readFile(txnIndex)).toString('hex')
    expect(before).toHaveLength(68)
    edit(disk, txnIndex, change)
    const logger = listeningLogger()
    await world(disk, { config: () => config, logger })
    expect(Buffer.from(disk.readFile(txnIndex)).toString('hex')).toBe(before)
    expect(logger.lines.join('\n')).toMatch(says)
  }
})

async function createIndex() {
  const { logs } = await world()
  return logs.create('t', 0, topicId, defaults).store.segments.active.transactionIndex
}

const abortAt = (offset: bigint) => ({
  producerId: offset,
  firstOffset: offset,
  lastOffset: offset,
  lastStableOffset: offset + 1n,
})

test('an index allocates memory in proportion to its entries', async () => {
  const index = await createIndex()
  vi.spyOn(index.file, 'write').mockImplementation(() => {})
  const alloc = vi.spyOn(Buffer, 'alloc')
  onTestFinished(() => alloc.mockRestore())
  for (let offset = 0n; offset < 2000n; offset++) index.append(abortAt(offset))
  const allocated = alloc.mock.calls.reduce((sum, [size]) => sum + size, 0)
  expect(allocated).toBeLessThanOrEqual(4 * 2000 * transactionEntrySize)
})

test('an index that is cut and extended equals its file, and can be read from any offset', async () => {
  const index = await createIndex()
  for (const offset of [1n, 3n, 5n, 7n]) index.append(abortAt(offset))
  index.truncateTo(4n)
  for (const offset of [4n, 6n]) index.append(abortAt(offset))
  const listFrom = (offset: bigint) => [...index.all(offset)].map(({ lastOffset }) => lastOffset)
  expect([0n, 3n, 5n, 7n].map(listFrom)).toEqual([[1n, 3n, 4n, 6n], [3n, 4n, 6n], [6n], []])
  const stored = Buffer.alloc(index.file.size())
  index.file.read(stored, 0)
  expect(index.checksum).toBe(crc32c(stored))
})

test('the cleaner takes more aborted transactions than a call has room for arguments', () => {
  const aborted = Array.from({ length: 300_000 }, () => abortAt(0n))
  expect(() => new CleanedTransactions().add(aborted)).not.toThrow()
})
