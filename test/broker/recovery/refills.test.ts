/** What a damaged replica tells the controller, and whether it ends with a repair or a loss. */
import { expect, test } from 'vitest'
import type { MissingRange } from '../../../src/broker/recovery/incidents.ts'
import {
  describeShutdown,
  isRolledBack,
  isWhole,
} from '../../../src/broker/recovery/missing-range.ts'
import { formatChecked } from '../../../src/log/directories/checked-json.ts'
import type { PartitionImage } from '../../../src/metadata/image.ts'
import { append } from '../../log/support.ts'
import { type Damage, DamagedBroker, folder, removeSegments, sole } from './damaged-broker.ts'

const outOfSync = { leader: 2, isr: [2, 3] }
const inSync = { isr: [1, 2, 3] }
const leaderless = { leader: -1, isr: [] }
const elected = { leader: 1, isr: [1], leaderEpoch: 3 }
const lossyElection = { leader: 1, leaderEpoch: 3 }

async function startDamaged(damage: Damage, change = {}, how?: 'crash'): Promise<DamagedBroker> {
  const broker = await DamagedBroker.create()
  await broker.restart(damage, { ...outOfSync, ...change }, how)
  broker.assign({})
  return broker
}

test.each([
  ['its end', 4, 4n, 0],
  ['its middle', 2, 2n, 1],
  ['its start', 0, 0n, 1],
])('a follower that lost %s is repaired once it has it back', async (_, segment, end, strays) => {
  const broker = await startDamaged(removeSegments(segment))
  // What follows a hole is kept, and then fetched again.
  expect([broker.log.logEndOffset, broker.listStrays().length]).toEqual([end, strays])
  expect(broker.listIncidents()).toEqual([`refill ${end}..6`])
  expect(broker.listTexts()[0]!.includes('-stray')).toBe(strays > 0)
  broker.fill(6n)
  broker.assign(inSync)
  expect(broker.listIncidents()).toEqual(['repair'])
})

test.each<[string, (broker: DamagedBroker) => void, Partial<PartitionImage>, string]>([
  [
    'the leader has only one of them',
    (broker) => broker.fill(5n),
    inSync,
    'records in offsets 5 to 5 are lost',
  ],
  [
    'a later epoch has reused the offsets',
    (broker) => broker.fill(8n, 3),
    inSync,
    'records in offsets 4 to 5 are lost',
  ],
  [
    'it has them from the winner of a lossy election',
    (broker) => broker.fill(6n),
    { ...inSync, lossyElection: { leader: 2, leaderEpoch: 3 } },
    'any records from offset 6 on may be lost',
  ],
  ['it leads without them', () => {}, elected, 'records in offsets 4 to 5 are lost'],
  ['the leader has deleted them', (broker) => broker.log.restartAt(6n), inSync, 'refilled from'],
  [
    'a rollback has removed the rest',
    (broker) => broker.fill(5n),
    { ...inSync, rollbacks: [{ leaderEpoch: 3, startOffset: 0n, endOffset: 5n }] },
    'refilled from',
  ],
])(
  'a replica that lost offsets 4 and 5 reports the outcome if %s',
  async (_, run, change, text) => {
    const broker = await startDamaged(removeSegments(4))
    run(broker)
    broker.assign(change)
    expect(broker.listTexts()).toEqual([expect.stringContaining(text)])
  },
)

test.each([
  ['was elected for its log, and starts as late', 3, 2n, 'offsets 0 to 1 are lost'],
  ['was elected for its log, and has the segment', 3, 0n, 'refilled from'],
  ['was in sync all along, so it has deleted the segment', 0, 2n, 'refilled from'],
])('a follower without its first segment has a leader that %s', async (_, clean, start, text) => {
  const broker = await startDamaged(removeSegments(0), leaderless, 'crash')
  broker.assign({ ...outOfSync, leaderEpoch: 3, cleanSinceEpoch: clean })
  broker.log.restartAt(start)
  broker.fill(6n)
  broker.assign(inSync)
  expect(broker.listTexts()).toEqual([expect.stringContaining(text)])
})

test('a replica that leads with a hole keeps the records after it, and reports the loss once', async () => {
  const broker = await startDamaged(removeSegments(2), leaderless)
  broker.assign({ ...elected, lossyElection })
  expect(broker.listTexts()).toEqual([expect.stringContaining('offsets 2 to 3 are lost')])
  await broker.restart(undefined, {}, 'crash')
  broker.assign({})
  expect([broker.listIncidents(), broker.log.logEndOffset]).toEqual([['loss 2..4'], 6n])
})

test("an earlier hole doesn't hide a new loss before or after it", async () => {
  for (const [segment, loss] of [
    [0, 'loss 0..2'],
    [8, 'loss 8..10'],
  ] as const) {
    const broker = await DamagedBroker.create(sole)
    broker.fill(12n)
    await broker.restart(removeSegments(4))
    await broker.restart(removeSegments(segment))
    expect(broker.listIncidents()).toEqual(['loss 4..6', loss])
  }
})

const removeDirectory: Damage = (disk) => disk.removeTree('/data')
const raiseCheckpoint: Damage = (disk) =>
  disk.writeFile('/data/replication-offset-checkpoint', Buffer.from('0\n1\nt 0 9\n'))

test.each([
  [
    'an unknown end, with other replicas',
    removeDirectory,
    elected,
    'any records from offset 0 on may be lost:',
  ],
  [
    'an unknown end, as the only replica',
    removeDirectory,
    sole,
    'any records from offset 0 on are lost:',
  ],
  [
    'one checkpoint',
    raiseCheckpoint,
    elected,
    'records in offsets 6 to 8 are lost, unless the checkpoint is wrong:',
  ],
])('a loss is only as certain as its evidence: %s', async (_, damage, change, text) => {
  const broker = await startDamaged(damage, change, 'crash')
  expect(broker.listTexts()).toEqual([expect.stringContaining(text)])
})

test.each([
  ['loses more of its end', 4, outOfSync, 2, 'refill 2..6'],
  ['still has its hole, and loses its end', 2, leaderless, 4, 'refill 2..6'],
])(
  'a refill survives a restart in which the replica %s',
  async (_, first, change, second, refill) => {
    const broker = await startDamaged(removeSegments(first), change)
    await broker.restart(removeSegments(second), { ...leaderless, leaderEpoch: 4 })
    expect(broker.listIncidents()).toEqual([refill])
    // The first shutdown is the last one at which the replica had all records.
    expect(broker.incidents.all()[0]!.missing).toMatchObject({ leaderEpoch: 2, shutdownEnd: '6' })
  },
)

const whole = { isDamaged: false, endOffset: 6n, lastEpoch: 2, highWatermark: 6n }
const shutdown = { shutdownEpoch: 2, shutdownEndOffset: 6n }

test.each<[string, Damage, Partial<PartitionImage>, object[]]>([
  ['an intact replica with a leader', () => {}, {}, []],
  ['an intact replica without one', () => {}, leaderless, [{ ...whole, shutdownEndOffset: -1n }]],
  ['a damaged replica with a leader', removeSegments(4), {}, []],
  [
    'a damaged replica that is still eligible',
    removeSegments(4),
    { elr: [1] },
    [{ isDamaged: true, endOffset: 4n, ...shutdown }],
  ],
  [
    'a replica with a hole',
    removeSegments(2),
    leaderless,
    [
      {
        isDamaged: true,
        endOffset: 2n,
        logEndOffset: 6n,
        lastEpoch: 1,
        highWatermark: 2n,
        epochs: [{ epoch: 1 }],
      },
    ],
  ],
])(
  'the controller hears of a log only if an election needs it: %s',
  async (_, damage, change, logs) => {
    const broker = await startDamaged(damage, change)
    expect(broker.recovery.listLogs()).toMatchObject(logs)
  },
)

test('a replica in an offline log directory is neither damaged nor reported as empty', async () => {
  const broker = await DamagedBroker.create()
  const disk = await broker.stop()
  broker.directories = ['/other', '/data']
  disk.faults = { refuse: ({ path }) => (path.startsWith('/data') ? 'EIO' : null) }
  await broker.start(disk, leaderless)
  const replica = { topic: 't', topicId: broker.topicId, partition: 0 }
  broker.recovery.noteAssignment(replica, broker.cluster.partition('t'))
  expect([broker.listIncidents(), broker.recovery.listLogs()]).toEqual([[], []])
})

test('a replica without a directory is reported as empty', async () => {
  const broker = await DamagedBroker.create()
  await broker.restart((disk) => disk.removeTree(folder), leaderless)
  expect(broker.recovery.listLogs()).toMatchObject([
    { isDamaged: true, endOffset: 0n, lastEpoch: -1, ...shutdown },
  ])
})

test.each([
  ['ends where it left the log', '6', 7],
  ['has been followed by records', '5', 2],
])(
  'a rollback of an earlier release counts as the last epoch if it %s',
  async (_, endOffset, lastEpoch) => {
    const broker = await DamagedBroker.create()
    const logs = { 't-0': { topicId: broker.topicId, endOffset, leaderEpoch: 7 } }
    broker.files.disk.writeFile('/data/.jackdaw_rollbacks', formatChecked({ logs }))
    broker.assign(leaderless)
    expect(broker.recovery.listLogs()).toMatchObject([{ lastEpoch }])
  },
)

test.each<[string, (broker: DamagedBroker) => void, string[]]>([
  ['nothing while the replica stays', () => {}, ['refill 4..6', 'loss']],
  [
    'only the refill when the replica moves away',
    (broker) => broker.assign({ replicas: [2, 3] }),
    ['loss'],
  ],
  ['both when the topic is deleted', ({ cluster }) => cluster.image.topicsById.clear(), []],
])('of a refill and a loss, a broker forgets %s', async (_, change, kept) => {
  const broker = await startDamaged(removeSegments(4), leaderless)
  const replica = { topic: 't', topicId: broker.topicId, partition: 0 }
  broker.incidents.add({ kind: 'loss', replica, text: 'an earlier loss' })
  change(broker)
  broker.recovery.dropDeleted()
  expect(broker.listIncidents()).toEqual(kept)
  expect(broker.recovery.listLogs()).toHaveLength(kept.length === 2 ? 1 : 0)
})

test('the winner of each lossy election reports it once, from where its epoch began', async () => {
  const broker = await DamagedBroker.create()
  broker.assign({ leaderEpoch: 3, lossyElection: { leader: 2, leaderEpoch: 3 } })
  broker.fill(7n, 3)
  broker.fill(8n, 4)
  broker.assign({ leader: 1, leaderEpoch: 4, lossyElection: { leader: 1, leaderEpoch: 4 } })
  await broker.restart()
  broker.assign({})
  broker.assign({ leaderEpoch: 5, lossyElection: { leader: 1, leaderEpoch: 5 } })
  expect(broker.listTexts()).toEqual(
    [7, 8].map((offset) => expect.stringContaining(`from offset ${offset} on may be lost`)),
  )
})

test.each([
  ['unflushed records, after an unclean election', 8n, 3, 0, []],
  ['flushed records, after clean elections', 6n, 2, 0, []],
  ['flushed records, after an unclean election', 6n, 3, 1, []],
  [
    'committed records, whatever the elections',
    4n,
    0,
    1,
    [/^records in offsets 4 to 5 are lost: .*-stray$/],
  ],
])(
  'a follower keeps a copy of what may be needed when it cuts %s',
  async (_, offset, cleanSinceEpoch, strays, texts) => {
    const broker = await DamagedBroker.create({ cleanSinceEpoch })
    const { log } = broker
    append(log, { records: ['k=6', 'k=7'] }, { leaderEpoch: 2 })
    log.flushNow()
    append(log, 'k=8', { leaderEpoch: 2 })
    broker.recovery.beforeTruncation(log, offset)
    expect(broker.listStrays()).toHaveLength(strays)
    expect(broker.listTexts()).toEqual(texts.map((text) => expect.stringMatching(text)))
  },
)

test.each([
  ['has lost its log', 6n, 0n, 1],
  ['only lacks the uncommitted records', 6n, 6n, 0],
  ['has lost its log, but so has the follower its records', 8n, 0n, 0],
])(
  'a follower with deleted records keeps a copy of the rest only if needed: its leader %s',
  async (_, startOffset, offset, copies) => {
    const broker = await DamagedBroker.create({ cleanSinceEpoch: 0 })
    const { log } = broker
    append(log, { records: ['k=6', 'k=7'] }, { leaderEpoch: 2 })
    log.advanceHighWatermark(startOffset)
    log.advanceLogStartOffset(startOffset)
    broker.recovery.beforeTruncation(log, offset)
    expect(broker.listStrays()).toHaveLength(copies)
    const report = expect.stringMatching(/^records in offsets 6 to 7 may be lost: .*-stray$/)
    expect(broker.listTexts()).toEqual(Array(copies).fill(report))
  },
)

/** Offsets 4 to 9 were found missing in epoch 5, after a crash. The log ends in epoch 2. */
const missing: MissingRange = {
  from: '4',
  to: '10',
  leaderEpoch: 5,
  lastEpoch: 2,
  hasHole: false,
  isDoubtful: false,
}
const createAssignment = (fields = {}) => ({ cleanSinceEpoch: 5, ...fields }) as PartitionImage
const rollBack = (leaderEpoch: number, endOffset = 4n) => ({
  rollbacks: [{ leaderEpoch, startOffset: 0n, endOffset }],
})

test.each([
  ['one after the damage', {}, rollBack(6), true],
  ['one that kept some of them', {}, rollBack(6, 5n), false],
  ["one that the log's last record follows", { shutdownEnd: '10' }, rollBack(2), false],
  ['one after the last record at a shutdown', { shutdownEnd: '10' }, rollBack(3), true],
  ['one that lost records may have followed', {}, rollBack(3), false],
  ['the same, with clean elections so far', {}, { ...rollBack(3), cleanSinceEpoch: 3 }, false],
  [
    'one after the damage and before an unclean election',
    {},
    { ...rollBack(6), cleanSinceEpoch: 7 },
    true,
  ],
  ['any, if their end is unknown', { to: null }, rollBack(6), false],
])(
  'a rollback excuses missing records, but never hides a loss: %s',
  (_, range, fields, expected) => {
    expect(isRolledBack({ ...missing, ...range }, createAssignment(fields))).toBe(expected)
  },
)

const doubtful = { isDoubtful: true, lastEpoch: 5 }
const lossyAt = (leaderEpoch: number) => ({ lossyElection: { leader: 2, leaderEpoch } })

test.each([
  ['it has them all', {}, {}, 10n, true, true],
  ['it lacks the last one', {}, {}, 9n, false, false],
  ['their end is unknown, so only a leader can vouch', { to: null }, {}, 4n, true, false],
  ['it has a hole that only a leader can fill', { hasHole: true }, {}, 10n, true, false],
  ['a lossy election came after the damage', {}, lossyAt(6), 10n, false, false],
  ['a lossy election came before it', {}, lossyAt(5), 10n, true, true],
  ['clean leaders refute the one checkpoint', doubtful, {}, 4n, true, false],
  ['the leader confirms part of that checkpoint', doubtful, {}, 5n, false, false],
  ['an unclean leader refutes it', doubtful, { cleanSinceEpoch: 6 }, 4n, false, false],
  ['clean leaders lack what two files show', { lastEpoch: 5 }, {}, 4n, false, false],
])(
  'whether a follower and a leader have their records back, if %s',
  (_, range, fields, reached, ...expected) => {
    const judge = (isLeader: boolean) =>
      isWhole({ ...missing, ...range }, createAssignment(fields), { reached, isLeader })
    expect([judge(false), judge(true)]).toEqual(expected)
  },
)

test.each([
  ['nothing after a crash', {}, {}, [-1, -1n]],
  ['its end at the shutdown', { shutdownEnd: '10' }, {}, [2, 10n]],
  ['only what a later rollback kept', { shutdownEnd: '10' }, rollBack(3), [-1, 4n]],
])('a damaged replica requires of the next leader %s', (_, range, fields, expected) => {
  const required = describeShutdown({ ...missing, ...range }, createAssignment(fields))
  expect([required.shutdownEpoch, required.shutdownEndOffset]).toEqual(expected)
})
