import { expect, test } from 'vitest'
import { append, defaults, listeningLogger, topicId, world } from './support.ts'

test('a metadata log is put aside once, and the next start warns about its directory', async () => {
  const { disk, logs } = await world()
  append(logs.metadataLog(), 'k=v')
  const path = logs.putMetadataAside()!
  expect(logs.putMetadataAside()).toBeNull()
  expect(logs.metadataLog().logEndOffset).toBe(0n)
  const logger = listeningLogger()
  const next = await world(disk.afterKill(), { logger })
  expect(logger.lines).toContainEqual(expect.stringContaining(path))
  expect(next.disk.stat(path)).not.toBeNull()
  expect([...next.logs.all()]).toEqual([])
})

test.each([true, false])('a lost log is missed after a stop (clean: %s)', async (isClean) => {
  const { disk, logs } = await world()
  append(logs.create('t', 0, topicId, defaults), 'k=v')
  await logs.close({ brokerEpoch: 1n })
  if (!isClean) await world(disk)
  const damaged = disk.afterKill()
  damaged.removeTree('/data/t-0')
  const next = (await world(damaged)).logs
  expect(next.findMissingLog('t-0', topicId)).toMatchObject({ from: 0n, to: 1n })
  expect(next.findMissingLog('t-1', topicId)).toBeNull()
  // Only a clean stop records topic IDs.
  expect(next.findMissingLog('t-0', 'AAAAAAAAAAAAAAAAAAAAAQ') === null).toBe(isClean)
  expect(next.putAside('t', 0)).toBeNull()
})
