/** Which records a broker finds missing from a replica at startup. */
import { expect, test } from 'vitest'
import { inspectReplica, mergeMissing } from '../../../src/broker/recovery/inspect-replica.ts'
import type { MissingRecords } from '../../../src/log/recovery/log-damage.ts'
import type { PartitionImage } from '../../../src/metadata/image.ts'
import { append, defaults, topicId as otherTopicId, world } from '../../log/support.ts'
import type { SimDisk } from '../../sim/disk.ts'
import { copyTree } from '../../sim/world/file-damage.ts'
import { type Damage, DamagedBroker, folder, removeSegments, sole } from './damaged-broker.ts'

const intact: Damage = () => {}
const removeFolder: Damage = (disk) => disk.removeTree(folder)
const removeDirectory: Damage = (disk) => disk.removeTree('/data')
const removeTopicId: Damage = (disk) => disk.remove(`${folder}/partition.metadata`)
const changeTopicId =
  (change: (id: string) => string): Damage =>
  (disk) => {
    const path = `${folder}/partition.metadata`
    const text = Buffer.from(disk.readFile(path)).toString()
    disk.writeFile(path, Buffer.from(text.replace(/(?<=topic_id: ).*/, change)))
  }
const misspell = (count: number) => changeTopicId((id) => '_'.repeat(count) + id.slice(count))
const otherTopic = changeTopicId(() => otherTopicId)

test.each<[string, Damage, afterShutdown: string[], afterCrash: string[]]>([
  ['nothing', intact, [], []],
  ['its last segment', removeSegments(4), ['refill 4..6'], ['refill 4..6']],
  ['its middle segment', removeSegments(2), ['refill 2..4'], ['refill 2..4']],
  ['its first segment', removeSegments(0), ['refill 0..2'], ['refill 0..2']],
  ['its first and last segments', removeSegments(0, 4), ['refill 0..6'], ['refill 0..6']],
  ['its directory', removeFolder, ['refill 0..6'], ['refill 0..6']],
  ['its log directory', removeDirectory, ['refill 0..6'], ['refill 0..?']],
  ['its topic ID', removeTopicId, ['refill 0..6'], ['refill 0..6']],
  ['one character of its topic ID', misspell(1), ['repair'], ['repair']],
])('a replica that lost %s knows which records to refill', async (_, damage, ...expected) => {
  const found = []
  for (const how of ['shutdown', 'crash'] as const) {
    const broker = await DamagedBroker.create()
    await broker.restart(damage, {}, how)
    found.push(broker.listIncidents())
  }
  expect(found).toEqual(expected)
})

test.each([
  ['one character keeps its records', 1, 6n],
  ["two characters is another topic's", 2, 0n],
])('a log whose topic ID differs in %s', async (_, count, endOffset) => {
  const broker = await DamagedBroker.create()
  await broker.restart(misspell(count))
  expect(broker.log.logEndOffset).toBe(endOffset)
})

test.each([
  ['a sole replica says how to restore them', sole, 'loss 0..6', true],
  ['another replica leaves that to the refill', {}, 'refill 0..6', false],
])('records without a topic ID are kept, and %s', async (_, assignment, incident, hasAdvice) => {
  const broker = await DamagedBroker.create(assignment)
  await broker.restart(removeTopicId)
  const [text] = broker.listTexts()
  expect(broker.listIncidents()).toEqual([incident])
  expect(text).toContain(`the records are in /data/${broker.listStrays()[0]}`)
  expect(text!.includes('To restore them')).toBe(hasAdvice)
})

test.each([
  ['all of them if it was the only replica', sole, 2n, 'loss 0..6'],
  ['the committed ones if there are others', {}, 2n, 'refill 0..2'],
  ['an unknown number if it knew of no commit', {}, 0n, 'refill 0..?'],
])('a crashed log without a topic ID misses %s', async (_, assignment, committed, incident) => {
  const broker = await DamagedBroker.create(assignment)
  const disk = await broker.stop('crash')
  disk.writeFile('/data/replication-offset-checkpoint', Buffer.from(`0\n1\nt 0 ${committed}\n`))
  removeTopicId(disk)
  await broker.start(disk)
  expect(broker.listIncidents()).toEqual([incident])
})

test('an emptied partition directory counts as missing, and leaves no -stray', async () => {
  const broker = await DamagedBroker.create()
  const empty: Damage = (disk) => {
    removeFolder(disk)
    disk.makeDirectory(folder)
  }
  await broker.restart(empty, {}, 'crash')
  expect([broker.listIncidents(), broker.listStrays()]).toEqual([['refill 0..6'], []])
  expect(broker.listTexts()).toEqual(['its directory is missing'])
})

test('a replica that never had a record misses none without its directory', async () => {
  const broker = await DamagedBroker.create()
  broker.log.restartAt(0n)
  await broker.restart(removeFolder)
  expect(broker.listIncidents()).toEqual([])
})

test("an emptied log without a topic ID doesn't start over at offset 0 in silence", async () => {
  const broker = await DamagedBroker.create({ ...sole, lastKnownElr: [1] })
  broker.log.advanceLogStartOffset(6n)
  broker.files.logs.applyRetention()
  await broker.restart(removeTopicId, {}, 'crash')
  expect(broker.listIncidents()).toEqual(['loss 0..?'])
  expect(broker.listTexts()[0]).toContain('partition.metadata is missing')
})

test.each([
  ['this topic is missed, and named', undefined, ['refill 0..?']],
  ['an earlier topic is not', otherTopicId, []],
])('a log that was set aside for %s', async (_, topicId, expected) => {
  const broker = await DamagedBroker.create()
  if (topicId) broker.log.setTopicId(topicId)
  const stray = broker.files.logs.putAside('t', 0)
  await broker.restart()
  expect(broker.listIncidents()).toEqual(expected)
  for (const text of broker.listTexts()) expect(text).toContain(stray)
})

test.each([
  ['was deleted while the broker was away is no loss', false, []],
  ['is newer than restored metadata is reported', true, ['loss']],
])('a topic that %s', async (_, isRestored, expected) => {
  const broker = await DamagedBroker.create()
  const disk = await broker.stop()
  const { topicsByName, topicsById } = broker.cluster.image
  topicsByName.clear()
  topicsById.clear()
  if (isRestored) broker.forgetLastRun()
  await broker.start(disk)
  expect(broker.listIncidents()).toEqual(expected)
  for (const text of broker.listTexts()) expect(text).toMatch(/t-0.*-stray/)
})

test('a restored partition keeps the epochs of its own records, and counts as older', async () => {
  const broker = await DamagedBroker.create()
  const backup = await broker.stop()
  await broker.start(backup.afterKill())
  broker.log.truncateTo(4n)
  broker.fill(6n, 3)
  const restore: Damage = (disk) => {
    removeFolder(disk)
    copyTree(backup, disk, folder)
  }
  await broker.restart(restore, { leaderEpoch: 3 })
  expect([broker.log.epochs.epochAt(5n), broker.listTexts()]).toEqual([2, ['it is an older copy']])
})

test('a lost first segment counts beside a lost end, if only the last run shows it', async () => {
  const broker = await DamagedBroker.create()
  await broker.restart((disk) => {
    removeSegments(0, 4)(disk)
    for (const name of ['.jackdaw_cleanshutdown', 'log-start-offset-checkpoint'])
      disk.remove(`/data/${name}`)
  })
  expect(broker.listIncidents()).toEqual(['refill 0..6'])
})

test("another topic's records don't count in an election", async () => {
  const broker = await DamagedBroker.create()
  await broker.restart(otherTopic, { leader: -1 })
  expect(broker.recovery.listLogs()).toMatchObject([{ endOffset: 0n, lastEpoch: -1, epochs: [] }])
})

const shorten: Damage = (disk) => {
  otherTopic(disk)
  removeSegments(4)(disk)
}

test.each<[string, Damage, Partial<PartitionImage>, 'shutdown' | 'crash', string[]]>([
  ['the last shutdown had this topic', otherTopic, {}, 'shutdown', ['refill 0..6']],
  ['the checkpoints fit the directory', otherTopic, { lastInSync: [1] }, 'crash', []],
  ['the replica was last in sync', shorten, { lastInSync: [1] }, 'crash', ['refill 0..?']],
  ['the replica is eligible', shorten, { elr: [1] }, 'crash', ['refill 0..?']],
  ['only others were in sync', shorten, { lastInSync: [2] }, 'crash', []],
])(
  "another topic's directory is damage only on evidence: %s",
  async (_, damage, change, how, expected) => {
    const broker = await DamagedBroker.create()
    await broker.restart(damage, change, how)
    expect(broker.listIncidents()).toEqual(expected)
    for (const text of broker.listTexts()) expect(text).toContain('belongs to another topic')
  },
)

test('a topic that was recreated while the broker was away misses nothing', async () => {
  const broker = await DamagedBroker.create({ lastInSync: [1] })
  const disk = await broker.stop()
  const { topicsByName, topicsById } = broker.cluster.image
  const topic = { ...topicsByName.get('t')!, id: otherTopicId }
  topicsByName.set('t', topic)
  topicsById.set(otherTopicId, topic)
  await broker.start(disk)
  expect(broker.listIncidents()).toEqual([])
})

test.each([
  ['is unassigned', 'AAAAAAAAAAAAAAAAAAAAAQ'],
  ["isn't in the metadata", undefined],
])("a replica whose log directory %s is new, and hasn't lost it", async (_, id) => {
  const broker = await DamagedBroker.create()
  await broker.restart(removeDirectory, { directories: id ? [id] : [] }, 'crash')
  expect(broker.listIncidents()).toEqual([])
})

test('a replica that was being moved to another directory is not missing', async () => {
  const options = { directories: ['/data', '/other'] }
  const before = await world(undefined, options)
  before.logs.futures.prefer('t', 0, '/data')
  const log = before.logs.create('t', 0, otherTopicId, defaults)
  append(log, 'k=v')
  before.logs.futures.begin(log, '/other')
  await before.logs.close({ brokerEpoch: 1n })
  const disk = before.disk.afterKill()
  removeFolder(disk)
  const { logs } = await world(disk, options)
  const assignment = { replicas: [1, 2], directories: [] } as unknown as PartitionImage
  const replica = { topic: 't', partition: 0, topicId: otherTopicId, brokerId: 1, assignment }
  expect(inspectReplica(logs, { ...replica, config: defaults }).missing).toEqual([])
})

test.each([
  ['with other replicas is refilled from there', {}, ['refill 3..?']],
  ['without any has no election to win', sole, []],
])('a log with an epoch that never existed %s', async (_, assignment, expected) => {
  const broker = await DamagedBroker.create(assignment)
  await broker.restart(intact, { leaderEpoch: 1 })
  expect(broker.listIncidents()).toEqual(expected)
})

/** Takes a backup, lets the broker run on, and restores only the log directory. */
async function restoreOlderCopy(run: (broker: DamagedBroker) => void, how?: 'crash', change = {}) {
  const broker = await DamagedBroker.create()
  const backup: SimDisk = await broker.stop()
  await broker.start(backup.afterKill())
  run(broker)
  const latest = await broker.stop(how)
  backup.remove('/history.log-ends')
  if (how !== 'crash') backup.writeFile('/history.log-ends', latest.readFile('/history.log-ends'))
  await broker.start(backup, { leaderEpoch: 3, ...change })
  return broker
}

const rewriteEnd = (broker: DamagedBroker) => {
  broker.log.truncateDamaged(4n)
  broker.fill(6n, 3)
}

test.each([
  ['nothing was written since', () => {}, undefined, []],
  ['records were appended', (broker: DamagedBroker) => broker.fill(8n), undefined, ['refill 6..8']],
  ['as many records were replaced', rewriteEnd, undefined, ['refill 0..6']],
  ['a crash hides what was written', () => {}, 'crash', ['refill 6..?']],
] as const)('a broker notices an older copy of its logs if %s', async (_, run, how, expected) => {
  const broker = await restoreOlderCopy(run, how)
  expect(broker.listIncidents()).toEqual(expected)
  for (const text of broker.listTexts()) expect(text).toContain('older copy')
})

const rollBackTo = (endOffset: bigint, startOffset = 0n) => ({
  leaderEpoch: 3,
  rollbacks: [{ leaderEpoch: 3, startOffset, endOffset }],
})

test.each([
  ['an intact log is cut', intact, 3n, [], 3n],
  ['lost records that it removed are no damage', removeSegments(4), 3n, [], 3n],
  ['lost records that it kept are damage', removeSegments(4), 5n, ['refill 4..6'], 4n],
  // The records after the hole may be the only copy until the refill begins.
  ['a log with a hole below it stays whole', removeSegments(2), 5n, ['refill 2..4'], 6n],
])('after a missed rollback, %s', async (_, damage, endOffset, incidents, logEndOffset) => {
  const broker = await DamagedBroker.create()
  await broker.restart(damage, rollBackTo(endOffset))
  expect([broker.listIncidents(), broker.log.logEndOffset]).toEqual([incidents, logEndOffset])
  expect(broker.recovery.findRollbackEnd(broker.log, broker.cluster.partition('t'))).toBeUndefined()
})

test('a copy from before a rollback misses all that the broker wrote after it', async () => {
  const goOn = (broker: DamagedBroker) => {
    broker.log.truncateDamaged(3n)
    broker.fill(8n, 3)
  }
  const broker = await restoreOlderCopy(goOn, undefined, rollBackTo(3n))
  expect([broker.listIncidents(), broker.log.logEndOffset]).toEqual([['refill 3..8'], 3n])
})

test('a replica refills the deleted records that a missed rollback has restored', async () => {
  const broker = await DamagedBroker.create()
  broker.log.advanceLogStartOffset(2n)
  await broker.restart(intact, rollBackTo(5n))
  expect(broker.listIncidents()).toEqual(['refill 0..2'])
})

test.each<[string, bigint, bigint, number[] | null, string[]]>([
  ["missed it, and hasn't grown", 2n, 6n, [1], ['refill 0..6']],
  ['missed it, and has deleted all its records', 6n, 5n, [1], ['refill 0..5']],
  ['missed it, and had deleted nothing', 0n, 6n, [1], []],
  ['took part, and has deleted records since', 2n, 6n, null, []],
  ['took part, while another replica was away', 2n, 6n, [3], []],
])('what a replica refills after a rollback if it %s', async (_, start, end, missedBy, found) => {
  for (const restarts of [true, false]) {
    const broker = await DamagedBroker.create()
    broker.log.advanceLogStartOffset(start)
    const rollbacks = [{ leaderEpoch: 3, startOffset: 0n, endOffset: end, missedBy }]
    const change = { leaderEpoch: 3, isr: [2, 3], rollbacks }
    if (restarts) await broker.restart(intact, change)
    broker.assign(change)
    expect(broker.listIncidents()).toEqual(found)
    if (found.length === 0) continue
    expect(broker.log.logEndOffset).toBe(0n)
    broker.fill(end)
    broker.assign({ isr: [1, 2, 3] })
    expect(broker.listIncidents()).toEqual(['repair'])
  }
})

test.each([
  ['none', { rollbacks: undefined }, undefined],
  ['one that removed its last records', rollBackTo(4n), 4n],
  ['one at its end', rollBackTo(6n), undefined],
  [
    'one before its last epoch',
    { rollbacks: [{ leaderEpoch: 2, startOffset: 0n, endOffset: 3n }] },
    undefined,
  ],
])('a running replica is only cut by a rollback that it missed: %s', async (_, change, end) => {
  const { recovery, log, cluster } = await DamagedBroker.create(change)
  expect(recovery.findRollbackEnd(log, cluster.partition('t'))).toBe(end)
})

test('merged findings span all ranges, and are only doubtful if all of them are', () => {
  const late: MissingRecords = { from: 4n, to: 6n, reason: 'late', unless: 'wrong-checkpoint' }
  const early = { from: 1n, to: 2n, reason: 'early' }
  expect(mergeMissing([late, early])).toEqual({ from: 1n, to: 6n, reason: 'early' })
  expect(mergeMissing([late])).toEqual(late)
})
