/** When a controller with damaged metadata rejoins, replaces its log, or refuses to start. */
import { expect, test } from 'vitest'
import type { OtherNodes } from '../../../src/broker/recovery/metadata-recovery.ts'
import type { RejoinOrder } from '../../../src/broker/recovery/quorum-order.ts'
import type { Witness } from '../../../src/broker/recovery/witness.ts'
import { formatCleanShutdown } from '../../../src/log/directories/directory-files.ts'
import type { PartitionLog } from '../../../src/log/partition-log.ts'
import { DamagedMetadata } from '../../../src/log/segments/damage.ts'
import { append } from '../../log/support.ts'
import { node as createRaftNode, voters } from '../../raft/nodes.ts'
import {
  addOrder,
  corrupt,
  createFiles,
  cutAt,
  type Damage,
  fillLog,
  folder,
  removeLog,
  startNode,
  tear,
  witness,
} from './metadata-files.ts'

type Started = Awaited<ReturnType<typeof startNode>>

interface State {
  leaderEpoch?: number
  leaderId?: number
  voterCount?: number
  hasLostState?: boolean
  epochs?: [epoch: number, startOffset: bigint][]
}

/** Opens the log, and checks node 1 with it. By default, its state agrees with the witness. */
async function check({ recovery, open }: Started, state: State = {}) {
  const { leaderEpoch = 5, leaderId = 2, voterCount = 3, hasLostState = false } = state
  const log: PartitionLog = await open()
  const epochs = state.epochs?.map(([epoch, startOffset]) => ({ epoch, startOffset }))
  const core = createRaftNode(1, {
    state: { leaderEpoch, leaderId, votedFor: null },
    voterSets: [{ offset: 0n, kraftVersion: 1, voters: voters.slice(0, voterCount) }],
    log: {
      startOffset: 0n,
      endOffset: log.logEndOffset,
      epochs: epochs ?? [...log.epochs.all()],
      snapshot: null,
    },
  })
  recovery.check(core, { hasLostState })
  return { core, log, watched: recovery.watch(log) }
}

const listKinds = (node: Started) => node.listIncidents().map((line) => line.split(':')[0])
const ofTwo = { otherVoters: 1 }

test.each<[string, Partial<Witness>, State, object, string[]]>([
  ['agrees with the witness', {}, {}, { isRejoining: false, leaderId: 2 }, []],
  ['is newer', {}, { leaderEpoch: 6, leaderId: 3 }, { isRejoining: false, epoch: 6 }, []],
  ['names no leader', {}, { leaderId: -1 }, { isRejoining: false }, []],
  ['has learned the leader since', { leaderId: -1 }, {}, { isRejoining: false }, []],
  ['is older', {}, { leaderEpoch: 4 }, { isRejoining: true, epoch: 5, leaderId: -1 }, ['refill']],
  ['names another leader', {}, { leaderId: 3 }, { isRejoining: true, leaderId: -1 }, ['refill']],
  ['is lost', {}, { hasLostState: true }, { isRejoining: true }, ['refill']],
  [
    'is lost, but the other of two decides',
    ofTwo,
    { hasLostState: true, voterCount: 2 },
    { isRejoining: false },
    ['refill'],
  ],
  ['is fine, but it had begun to rejoin', { isRejoining: true }, {}, { isRejoining: true }, []],
])(
  'a voter only votes if it can trust its quorum-state, which %s',
  async (_, fields, state, expected, kinds) => {
    const node = await startNode(await createFiles(fields))
    expect((await check(node, state)).core).toMatchObject(expected)
    expect(listKinds(node)).toEqual(kinds)
  },
)

test.each<[string, Partial<Witness>, NonNullable<State['epochs']>, boolean]>([
  [
    'descend',
    {},
    [
      [7, 0n],
      [5, 4n],
    ],
    true,
  ],
  [
    'end in another epoch than was flushed',
    {},
    [
      [3, 0n],
      [4, 4n],
    ],
    true,
  ],
  [
    'go on after the last flush',
    { flushedTo: '5' },
    [
      [5, 0n],
      [6, 5n],
    ],
    false,
  ],
  ['all follow the last flush', { flushedTo: '0' }, [[6, 0n]], false],
  ["can't be compared with the witness", { lastEpoch: -1 }, [[4, 0n]], false],
  [
    "descend, but no other voter's log competes",
    { otherVoters: 0 },
    [
      [7, 0n],
      [5, 4n],
    ],
    false,
  ],
])(
  'a voter knows whether its log is damaged if its epochs %s',
  async (_, fields, epochs, isDamaged) => {
    const checked = check(await startNode(await createFiles(fields)), { epochs })
    if (isDamaged) await expect(checked).rejects.toThrow(DamagedMetadata)
    else expect((await checked).core.isRejoining).toBe(false)
  },
)

const noLeader = { awaitLeader: async () => false }

test.each<[string, Partial<Witness>, Partial<OtherNodes>, boolean]>([
  ['one of three voters', {}, {}, true],
  ['one of two voters in a local cluster', ofTwo, { isLocal: true }, true],
  ['a node that had begun to rejoin', { otherVoters: 0, isRejoining: true }, {}, true],
  ['one of two voters elsewhere, whose vote is needed', ofTwo, noLeader, false],
])('%s replaces a damaged log, and keeps it as -stray', async (_, fields, others, isRejoining) => {
  const node = await startNode(await createFiles(fields, corrupt(5)), others)
  expect((await node.open()).logEndOffset).toBe(0n)
  expect(node.readWitness()).toMatchObject({ flushedTo: '0', epoch: 5, isRejoining })
  expect(node.listIncidents()).toEqual([
    expect.stringContaining(`the previous log is in /data/${node.listStrays()[0]}`),
  ])
})

test.each<[string, Partial<Witness>, Partial<OtherNodes> | null, string]>([
  ['has no leader to replace it from', {}, noLeader, 'Start the other controllers'],
  ['knows no other node', {}, null, 'move the whole directory away'],
  ['was the only voter', { otherVoters: 0 }, {}, 'remove .jackdaw_quorum from it'],
])(
  'a node that %s refuses to start, and keeps its damaged log',
  async (_, fields, others, advice) => {
    const node = await startNode(await createFiles(fields, corrupt(5)), others)
    await expect(node.open()).rejects.toThrow(advice)
    expect([node.listStrays(), node.readWitness()]).toEqual([[], { ...witness, ...fields }])
  },
)

test("a node doesn't give up its log for an error that isn't damage", async () => {
  const node = await startNode(await createFiles())
  await expect(node.recovery.withLog(() => Promise.reject(new Error('other')))).rejects.toThrow(
    'other',
  )
  expect(node.listStrays()).toEqual([])
})

test.each([
  ['its start is lost', { otherVoters: 0 }, false],
  ['there is no such file', null, true],
])("a refusal doesn't suggest removing the witness if %s", async (_, fields, hasIntactStart) => {
  const { recovery } = await startNode(await createFiles(fields), null)
  const damage = Object.assign(new DamagedMetadata('damaged'), { hasIntactStart })
  const error = await recovery.withLog(() => Promise.reject(damage)).catch((cause) => cause)
  expect(error.message).toContain('Restore /data from a backup')
  expect(error.message).not.toContain('or remove')
})

const rejoin = (log: RejoinOrder['log'], isVoter = false) =>
  addOrder({ kind: 'rejoin', log, isVoter, cause: 'broker 2 took over' })
const addState: Damage = (disk) => disk.writeFile(`${folder}/quorum-state`, Buffer.from('{}'))

test.each([
  ['keep', 6n, 5],
  // The new leader's epoch may be lower than one that this node knew.
  ['replace', 0n, 0],
] as const)(
  'an order to rejoin and %s the log is carried out once',
  async (action, endOffset, epoch) => {
    const first = await startNode(await createFiles(ofTwo, addState, rejoin(action)))
    const log = await first.open()
    expect([log.logEndOffset, first.disk.stat(`${folder}/quorum-state`)]).toEqual([endOffset, null])
    expect(first.readWitness()).toMatchObject({ isRejoining: true, epoch })
    await check(first)
    append(log, 'k=v', { leaderEpoch: 1005 })
    addState(first.disk)
    const node = await startNode(first.disk.afterKill())
    expect((await check(node, { hasLostState: true })).core.isRejoining).toBe(true)
    expect(node.logs.metadataLog().logEndOffset).toBe(endOffset + 1n)
    expect(node.disk.stat(`${folder}/quorum-state`)).not.toBeNull()
    node.recovery.complete()
    expect(node.listIncidents()).toEqual([
      expect.stringContaining('repair: recovered its metadata: broker 2 took over'),
    ])
    expect([node.readOrder(), node.readWitness()?.isRejoining]).toEqual([null, false])
  },
)

test('a node that replaces a missing log names no -stray directory, and reports one refill', async () => {
  const first = await startNode(await createFiles({}, removeLog, rejoin('replace')))
  await first.open()
  rejoin('keep')(first.disk)
  const node = await startNode(first.disk.afterKill())
  await node.open()
  expect(node.listIncidents()).toEqual(['refill: broker 2 took over'])
})

test('a former voter keeps its order until it is a voter again', async () => {
  const { recovery, open, readOrder } = await startNode(await createFiles({}, rejoin('keep', true)))
  await open()
  recovery.complete()
  expect([recovery.isFormerVoter, readOrder()?.kind]).toEqual([true, 'rejoin'])
  recovery.noteVoter()
  expect([recovery.isFormerVoter, readOrder()]).toEqual([false, null])
})

const addPartition: Damage = (disk) => disk.makeDirectory('/data/t-0')

test.each<[string, Damage[], Partial<OtherNodes> | null, boolean]>([
  ['has partitions, and two others', [removeLog, addPartition], {}, true],
  [
    'has partitions, in a local cluster',
    [removeLog, addPartition],
    { count: 1, isLocal: true },
    true,
  ],
  [
    'has partitions, and one other that needs its vote',
    [removeLog, addPartition],
    { count: 1 },
    false,
  ],
  ['has partitions, and no others', [removeLog, addPartition], null, false],
  ['is new', [removeLog], {}, false],
  ['has its log, as Apache Kafka leaves it', [addPartition], {}, false],
])(
  'a node without a witness only rejoins if it has lost its log: it %s',
  async (_, damages, others, expected) => {
    const node = await startNode(await createFiles(null, ...damages), others)
    expect((await check(node)).core.isRejoining).toBe(expected)
    expect(listKinds(node)).toEqual(expected ? ['refill'] : [])
  },
)

test.each([
  [1, 'loss'],
  [3, 'refill'],
])(
  'without a witness, a log of one of %i voters that has to be cut is a %s',
  async (voterCount, kind) => {
    const node = await startNode(await createFiles(null, corrupt(4)))
    await check(node, { voterCount })
    expect(node.listIncidents()).toEqual([
      expect.stringMatching(
        new RegExp(`^${kind}: the metadata log was cut at offset 4: .*-stray$`),
      ),
    ])
  },
)

const at = (lastEpoch: number, endOffset: number) => ({ lastEpoch, endOffset: String(endOffset) })

test.each<[string, Partial<Witness> | null, Damage[], object]>([
  [
    'its log, if that is ahead of the witness',
    { flushedTo: '5' },
    [],
    { acknowledged: at(5, 6), isWhole: true },
  ],
  [
    'what it had flushed, if its log is shorter after a shutdown',
    {},
    [
      cutAt(5),
      (disk) => disk.writeFile('/data/.kafka_cleanshutdown', Buffer.from(formatCleanShutdown(7n))),
    ],
    { acknowledged: at(5, 6), log: at(5, 5) },
  ],
  ['unknown, if its log is shorter after a crash', {}, [cutAt(5)], { acknowledged: null }],
  ['its whole log, without a witness', null, [], { acknowledged: at(5, 6) }],
  [
    'unknown, with a damaged log and no witness',
    null,
    [tear(5)],
    { acknowledged: null, isWhole: false },
  ],
  ['unknown, with no log and no witness', null, [removeLog], { acknowledged: null, voters: [] }],
  ['unknown, while it rejoins', { isRejoining: true }, [], { acknowledged: null }],
  [
    'unknown, if its log is to be replaced',
    {},
    [rejoin('replace')],
    { acknowledged: null, isWhole: false },
  ],
  [
    'its log, if it is to keep that',
    {},
    [rejoin('keep')],
    { acknowledged: at(5, 6), isWhole: true },
  ],
])('the most that a node can have acknowledged is %s', async (_, fields, damages, expected) => {
  const { recovery } = await startNode(await createFiles(fields, ...damages))
  expect(await recovery.describeStanding()).toMatchObject({ canVote: false, ...expected })
})

test.each([true, false])(
  'a checked node says whether it can vote, with lost state: %s',
  async (hasLostState) => {
    const node = await startNode(await createFiles())
    await check(node, { hasLostState, leaderEpoch: 8 })
    expect(await node.recovery.describeStanding()).toMatchObject({
      canVote: !hasLostState,
      epoch: 8,
    })
  },
)

type Watched = Awaited<ReturnType<typeof check>>['watched']

test.each<[string, Partial<Witness>, (log: Watched) => unknown, string]>([
  ['follows a flush', {}, (log) => log.flush(), '7'],
  ["doesn't count what a rejoining node flushes", { isRejoining: true }, (log) => log.flush(), '6'],
  ['stays if unflushed records are truncated', {}, (log) => log.truncateTo(6n), '6'],
  ['forgets flushed records that are truncated', {}, (log) => log.truncateTo(5n), '0'],
  [
    'ignores a flush that a truncation overtook',
    {},
    (log) => Promise.all([log.flush(), log.truncateTo(6n)]),
    '6',
  ],
])('the witness never claims too much: it %s', async (_, fields, act, flushedTo) => {
  const node = await startNode(await createFiles(fields))
  const { log, watched } = await check(node)
  append(log, 'k=v', { leaderEpoch: 5 })
  await act(watched)
  expect(node.readWitness()).toMatchObject({ flushedTo, isRejoining: fields.isRejoining ?? false })
})

test('a node writes no witness before it has been checked', async () => {
  const node = await startNode(await createFiles(null, removeLog))
  const log = await node.open()
  fillLog(log)
  const watched = node.recovery.watch(log)
  await watched.flush()
  watched.truncateTo(5n)
  watched.restartAt(9n)
  expect([node.readWitness(), log.logEndOffset]).toEqual([null, 9n])
})

test('a node whose leader lacks its commits reports the loss, and replaces its log at the next start', async () => {
  const first = await startNode(await createFiles())
  await check(first)
  expect(first.recovery.noteLostCommits('the cause')).toContain('Start this broker again')
  const second = await startNode(first.disk.afterKill())
  expect((await second.open()).logEndOffset).toBe(0n)
  expect(second.listStrays()).toHaveLength(1)
  expect(second.listIncidents()).toContainEqual(expect.stringMatching(/^loss: .*the cause$/))
})
