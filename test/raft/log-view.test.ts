import { expect, test } from 'vitest'
import {
  extendView,
  type LogView,
  lastEpoch,
  positionOf,
  raiseViewStart,
  resetView,
  truncateView,
} from '../../src/raft/log-view.ts'

/** Epoch 2 has offsets 0 to 9, epoch 4 has 10 to 19, and epoch 6 has 20 to 29. */
function createLog(): LogView {
  const epochs = [0, 1, 2].map((n) => ({ epoch: 2 * n + 2, startOffset: BigInt(10 * n) }))
  return { startOffset: 0n, endOffset: 30n, epochs, snapshot: null }
}

const changes = {
  whole: () => {},
  snapshotted: (log: LogView) => raiseViewStart(log, 0n, { endOffset: 25n, epoch: 6 }),
  trimmed: (log: LogView) => raiseViewStart(log, 15n, { endOffset: 25n, epoch: 6 }),
  installed(log: LogView) {
    resetView(log, { endOffset: 20n, epoch: 4 })
    extendView(log, 30n, [{ epoch: 6, startOffset: 20n }])
  },
}

test.each([
  ['whole', 0n, 0, 'valid'],
  ['whole', 5n, 0, 'diverging at 0'],
  // An empty log has no last epoch.
  ['whole', 0n, 3, 'diverging at 10'],
  ['whole', 10n, 2, 'valid'],
  ['whole', 11n, 2, 'diverging at 10'],
  ['whole', 8n, 3, 'diverging at 10'],
  ['snapshotted', 0n, 0, 'valid'],
  ['snapshotted', 5n, 1, 'diverging at 0'],
  ['trimmed', 0n, 0, 'snapshot'],
  ['trimmed', 14n, 4, 'snapshot'],
  ['trimmed', 15n, 4, 'valid'],
  ['trimmed', 17n, 3, 'snapshot'],
  ['installed', 20n, 4, 'valid'],
  ['installed', 22n, 5, 'diverging at 20'],
  ['installed', 22n, 3, 'snapshot'],
] as const)(
  'in the %s log, a fetch at %i after epoch %i is: %s',
  (name, offset, epoch, expected) => {
    const log = createLog()
    changes[name](log)
    const found = positionOf(log, offset, epoch)
    expect(found.kind === 'diverging' ? `diverging at ${found.at.endOffset}` : found.kind).toBe(
      expected,
    )
  },
)

test.each([
  [15n, ['4 from 15', '6 from 20']],
  [20n, ['6 from 20']],
  [30n, ['6 from 30']],
])('a log that starts at %i keeps the epochs %j', (startOffset, expected) => {
  const log = createLog()
  for (const offset of [startOffset, 5n]) raiseViewStart(log, offset, { endOffset: 30n, epoch: 6 })
  expect(log.epochs.map(({ epoch, startOffset }) => `${epoch} from ${startOffset}`)).toEqual(
    expected,
  )
  expect(log.startOffset).toBe(startOffset)
})

test.each([
  [21n, 6],
  [20n, 4],
  [10n, 2],
  [0n, 0],
])('a log that is truncated to %i ends in epoch %i', (offset, epoch) => {
  const log = createLog()
  truncateView(log, offset)
  expect([log.endOffset, lastEpoch(log)]).toEqual([offset, epoch])
})
