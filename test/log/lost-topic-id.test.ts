/**
 * A power cut has removed `partition.metadata`. Old records must not become part of a new topic
 * with the same name.
 */
import { expect, test } from 'vitest'
import { readTopicId } from '../../src/log/directories/directory-files.ts'
import { SimDisk } from '../sim/disk.ts'
import { append, contents, defaults, listeningLogger, topicId, world } from './support.ts'

const anotherId = 'BBBBBBBBBBBBBBBBBBBBBB'

async function withoutId({ records }: { records: boolean }) {
  const { disk, logs } = await world(new SimDisk())
  const log = logs.create('t', 0, topicId, defaults)
  if (records) append(log, 'k=0')
  const left = disk.afterKill()
  left.writeFile('/data/t-0/partition.metadata', Buffer.alloc(43))
  const logger = listeningLogger()
  return { left, said: logger.lines, ...(await world(left, { logger })) }
}

test('a partition with records but without its topic id is renamed to -stray and logged', async () => {
  const { left, logs, said } = await withoutId({ records: true })
  expect(logs.get('t', 0, anotherId)).toBeUndefined()
  const folders = left.list('/data').map(({ name }) => name)
  expect(folders).not.toContain('t-0')
  const stray = folders.find((name) => /^t-0\.[0-9a-f]{32}-stray$/.test(name))
  expect(left.stat(`/data/${stray}/00000000000000000000.log`)?.size).toBeGreaterThan(0)
  expect(said.join('\n')).toContain('has no topic ID')
  const log = logs.create('t', 0, anotherId, defaults)
  expect(contents(log)).toEqual([])
})

test('an empty partition without its topic id gets the id from the metadata', async () => {
  const { left, logs } = await withoutId({ records: false })
  expect(logs.get('t', 0, anotherId)?.topicId).toBe(anotherId)
  const text = Buffer.from(left.readFile('/data/t-0/partition.metadata')).toString()
  expect(text).toBe(`version: 0\ntopic_id: ${anotherId}`)
})

function readId(text: string): string | null {
  const disk = new SimDisk()
  disk.makeDirectory('/t-0')
  disk.writeFile('/t-0/partition.metadata', Buffer.from(text))
  return readTopicId(disk, '/t-0')
}

test.each([
  ['a damaged key', `version: 0\ntopic-id: ${topicId}`],
  ['a damaged version', `version: x\ntopic_id: ${topicId}`],
  ['zeros for an ID', `version: 0\ntopic_id: ${'\0'.repeat(22)}`],
  ['only its first line', 'version: 1\n'],
])('a partition.metadata with %s counts as lost', (_why, text) => {
  expect(readId(text)).toBeNull()
})

test('a partition.metadata of a newer version is refused', () => {
  expect(readId(`version: 0\ntopic_id: ${topicId}\n`)).toBe(topicId)
  expect(() => readId(`version: 1\ntopic_id: ${topicId}\n`)).toThrow('has version 1')
})
