import { expect, test } from 'vitest'
import { LeaderEpochs } from '../../src/log/leader-epochs.ts'
import { SimDisk } from '../sim/disk.ts'

const path = '/data/leader-epoch-checkpoint'

/** Epoch 2 starts at offset 10, and epoch 4 at offset 20. */
function createEpochs() {
  const disk = new SimDisk()
  disk.makeDirectory('/data')
  const epochs = new LeaderEpochs(disk, path)
  epochs.assign(2, 10n)
  epochs.assign(4, 20n)
  epochs.saveNow()
  return { disk, epochs }
}

test.each([true, false])('a save replaces the file only if it is wanted: %s', async (isWanted) => {
  const { disk, epochs } = createEpochs()
  epochs.prepare(1000n)
  epochs.assign(5, 30n)
  await epochs.save(1000n, () => isWanted)
  expect(LeaderEpochs.open(disk, path)?.latest).toBe(isWanted ? 5 : 4)
})

test('a save in progress does not bring back the epochs of a restarted log', async () => {
  const { disk, epochs } = createEpochs()
  const saving = epochs.save(1000n, () => true)
  epochs.clear()
  await saving
  expect(disk.stat(path)).toBeNull()
  epochs.assign(2, 10n)
  expect(epochs.isDirty(11n)).toBe(true)
})

test.each([
  [4, 25n, '2@10 4@20', false],
  [4, 15n, '2@10 4@15', true],
  [5, 20n, '2@10 5@20', true],
  [3, 25n, '2@10 3@25', true],
  [5, 25n, '2@10 4@20 5@25', true],
  [5, 30n, '2@10 4@20 5@30', false],
])('epoch %s at offset %s replaces what contradicts it', (epoch, offset, expected, isDirty) => {
  const { epochs } = createEpochs()
  epochs.assign(epoch, offset)
  expect(
    epochs
      .all()
      .map((start) => `${start.epoch}@${start.startOffset}`)
      .join(' '),
  ).toBe(expected)
  expect(epochs.isDirty(30n)).toBe(isDirty)
})

test.each([
  [-1, -1, -1n],
  [1, 1, 10n],
  [2, 2, 20n],
  [3, 2, 20n],
  [4, 4, 30n],
  [5, -1, -1n],
])(
  'a request for epoch %s finds epoch %s, which ends at %s',
  (requested, leaderEpoch, endOffset) => {
    expect(createEpochs().epochs.endOffset(requested, 30n)).toEqual({ leaderEpoch, endOffset })
  },
)
