/**
 * A broker leads for a moment and writes nothing. Then it follows a leader that has records of an
 * older epoch.
 */
import { expect, test } from 'vitest'
import { append, batch, defaults, topicId, world } from './support.ts'

/** A batch as the leader sends it, with the epoch in which it was written. */
const copied = (record: string, partitionLeaderEpoch: number, baseOffset: bigint) =>
  batch({ records: [record], partitionLeaderEpoch, baseOffset })

test.each([
  {
    what: 'a batch of an older epoch',
    comes: [copied('b=2', 0, 1n)],
    starts: [{ epoch: 0, startOffset: 0n }],
    lastEpoch: 0,
  },
  {
    what: 'batches of an older epoch and a newer one',
    comes: [copied('b=2', 0, 1n), copied('c=3', 2, 2n)],
    starts: [
      { epoch: 0, startOffset: 0n },
      { epoch: 2, startOffset: 2n },
    ],
    lastEpoch: 2,
  },
  {
    what: 'a batch of a newer epoch',
    comes: [copied('b=2', 2, 1n)],
    starts: [
      { epoch: 0, startOffset: 0n },
      { epoch: 2, startOffset: 1n },
    ],
    lastEpoch: 2,
  },
  {
    what: 'a batch of its own epoch',
    comes: [copied('b=2', 1, 1n)],
    starts: [
      { epoch: 0, startOffset: 0n },
      { epoch: 1, startOffset: 1n },
    ],
    lastEpoch: 1,
  },
])(
  'a former leader that wrote nothing has the right epochs after $what, also after kill -9',
  async ({ comes, starts, lastEpoch }) => {
    const { logs, disk } = await world()
    const log = logs.create('t', 0, topicId, defaults)
    append(log, 'a=1', { leaderEpoch: 0 })
    log.beginEpoch(1)
    await log.flush()
    for (const each of comes) log.appendAsFollower(each)
    expect(log.epochs.all()).toEqual(starts)
    expect(log.epochs.epochAt(log.logEndOffset - 1n)).toBe(lastEpoch)
    expect(log.epochEndOffset(0).endOffset).toBe(starts[1]?.startOffset ?? log.logEndOffset)

    // After kill -9 the file is older than the batches.
    const { logs: again } = await world(disk.afterKill())
    const [reopened] = again.all()
    expect(reopened?.epochs.all()).toEqual(starts)
  },
)

test('a flush saves an epoch once it has records, so a truncation before that writes no file', async () => {
  const { logs, disk } = await world()
  const log = logs.create('t', 0, topicId, defaults)
  const flush = async () => {
    await log.flush()
    return Buffer.from(disk.readFile(`${log.directory}/leader-epoch-checkpoint`)).toString()
  }
  append(log, 'a=1', { leaderEpoch: 0 })
  log.beginEpoch(1)
  expect(await flush()).toBe('0\n1\n0 0\n')
  append(log, 'b=2', { leaderEpoch: 1 })
  expect(await flush()).toBe('0\n2\n0 0\n1 1\n')
})
