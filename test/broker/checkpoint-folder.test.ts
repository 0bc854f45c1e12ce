/** The files of a checkpoint while the next one is saved. */
import { expect, test } from 'vitest'
import { CheckpointFolder } from '../../src/broker/checkpoints/checkpoint-folder.ts'
import { SimDisk } from '../sim/disk.ts'

const log = { topic: 't', partition: 0, logStartOffset: 0n, logEndOffset: 1n, leaderEpoch: 0 }
const taken = (takenAt: bigint) => ({
  takenAt,
  metadata: { topics: [], configs: [], quotas: [], brokerIds: [] },
  groups: [],
  shareGroups: [],
  logs: [log],
})
const records = (text: string) => () => [Buffer.from(text)]

async function saved() {
  const disk = new SimDisk()
  const folder = new CheckpointFolder(disk, '/checkpoints/1')
  await folder.save(taken(1n), records('one'))
  folder.useNext(1n)
  const present = () => {
    const { latest } = folder
    const bytes = folder.log(latest!.logs[0]!).batches()
    return { takenAt: latest!.takenAt, records: Buffer.from(bytes).toString() }
  }
  return { disk, folder, present }
}

test('the next checkpoint is used after all brokers have saved it', async () => {
  const { disk, folder, present } = await saved()
  await folder.save(taken(2n), records('two'))
  expect(present()).toEqual({ takenAt: 1n, records: 'one' })
  expect(() => folder.useNext(3n)).toThrow('this broker has not saved the checkpoint')
  folder.useNext(2n)
  expect(present()).toEqual({ takenAt: 2n, records: 'two' })
  expect(disk.names('/checkpoints')).toEqual(['1'])
})

test('a client that disconnects removes only its own unfinished checkpoint', async () => {
  const { disk, folder, present } = await saved()
  await folder.save(taken(2n), records('two'))
  folder.discardNext(1n)
  expect(disk.names('/checkpoints')).toEqual(['1', '1.new'])
  folder.discardNext(2n)
  expect(disk.names('/checkpoints')).toEqual(['1'])
  expect(present()).toEqual({ takenAt: 1n, records: 'one' })
})

test('a full disk is reported, and the previous checkpoint is kept', async () => {
  const { disk, folder, present } = await saved()
  disk.faults = { refuse: ({ kind }) => (kind === 'write' ? 'ENOSPC' : null) }
  await expect(folder.save(taken(2n), records('two'))).rejects.toThrow(
    'the checkpoint cannot be saved: ENOSPC',
  )
  expect(disk.names('/checkpoints')).toEqual(['1'])
  expect(present()).toEqual({ takenAt: 1n, records: 'one' })
})

test('a crash between the two renames leaves the previous checkpoint, until it is deleted', async () => {
  const { disk, folder } = await saved()
  await folder.save(taken(2n), records('two'))
  disk.faults = {
    refuse: ({ kind, path }) => (kind === 'rename' && path.endsWith('.new') ? 'EIO' : null),
  }
  expect(() => folder.useNext(2n)).toThrow('EIO')
  const after = disk.afterKill()
  const reopened = new CheckpointFolder(after, '/checkpoints/1')
  expect(String(reopened.log(reopened.latest!.logs[0]!).batches())).toBe('one')
  reopened.delete()
  expect(new CheckpointFolder(after, '/checkpoints/1').latest).toBeNull()
})

test('of two checkpoints that are saved at once, only the later one can be used', async () => {
  const { folder, present } = await saved()
  await Promise.all([
    folder.save(taken(2n), records('two')),
    folder.save(taken(3n), records('three')),
  ])
  expect(() => folder.useNext(2n)).toThrow('this broker has not saved the checkpoint')
  folder.useNext(3n)
  expect(present()).toEqual({ takenAt: 3n, records: 'three' })
})
