/** The files of a checkpoint while the next one is saved. */
import { expect, test } from 'vitest'
import { CheckpointFolder } from '../../src/broker/checkpoints/checkpoint-folder.ts'
import { SimDisk } from '../sim/disk.ts'

const log = { topic: 't', partition: 0, logStartOffset: 0n, logEndOffset: 1n, leaderEpoch: 0 }
const taken = (takenAt: bigint) => ({
  takenAt,
  metadata: { topics: [], configs: [], quotas: [] },
  groups: [],
  shareGroups: [],
  logs: [log],
})
const records = (text: string) => () => [Buffer.from(text)]

function saved() {
  const disk = new SimDisk()
  const folder = new CheckpointFolder(disk, '/checkpoints/1')
  folder.save(taken(1n), records('one'))
  folder.useNext(1n)
  const present = () => {
    const { latest } = folder
    const bytes = folder.log(latest!.logs[0]!).batches()
    return { takenAt: latest!.takenAt, records: Buffer.from(bytes).toString() }
  }
  return { disk, folder, present }
}

test('the next checkpoint is used after all brokers have saved it', () => {
  const { disk, folder, present } = saved()
  folder.save(taken(2n), records('two'))
  expect(present()).toEqual({ takenAt: 1n, records: 'one' })
  expect(() => folder.useNext(3n)).toThrow('this broker has not saved the checkpoint')
  folder.useNext(2n)
  expect(present()).toEqual({ takenAt: 2n, records: 'two' })
  expect(disk.names('/checkpoints')).toEqual(['1'])
})

test('a client that disconnects removes only its own unfinished checkpoint', () => {
  const { disk, folder, present } = saved()
  folder.save(taken(2n), records('two'))
  folder.discardNext(1n)
  expect(disk.names('/checkpoints')).toEqual(['1', '1.new'])
  folder.discardNext(2n)
  expect(disk.names('/checkpoints')).toEqual(['1'])
  expect(present()).toEqual({ takenAt: 1n, records: 'one' })
})

test('a full disk is reported, and the previous checkpoint is kept', () => {
  const { disk, folder, present } = saved()
  disk.faults = { refuse: ({ kind }) => (kind === 'write' ? 'ENOSPC' : null) }
  expect(() => folder.save(taken(2n), records('two'))).toThrow(
    'the checkpoint cannot be saved: ENOSPC',
  )
  expect(disk.names('/checkpoints')).toEqual(['1'])
  expect(present()).toEqual({ takenAt: 1n, records: 'one' })
})
