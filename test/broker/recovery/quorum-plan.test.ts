/** How a local cluster goes on when no majority of its voters can vote. */

import { expect, test } from 'vitest'
import { diskFiles } from '../../../src/broker/quorum/quorum-files.ts'
import { writeQuorumState } from '../../../src/broker/quorum/quorum-state.ts'
import { holdBackOutdated } from '../../../src/broker/recovery/outdated-voters.ts'
import { readOrder, type Standing, writeOrder } from '../../../src/broker/recovery/quorum-order.ts'
import { planQuorum } from '../../../src/broker/recovery/quorum-plan.ts'
import { formatWitness, type Witness } from '../../../src/broker/recovery/witness.ts'
import { witnessFile } from '../../../src/log/directories/names.ts'
import { key } from '../../raft/nodes.ts'
import { SimDisk } from '../../sim/disk.ts'
import { addSnapshot, createFiles, cutAt, folder as metadataFolder } from './metadata-files.ts'

const at = (lastEpoch: number, endOffset: number) => ({ lastEpoch, endOffset: String(endOffset) })
const healthy = {}
const damaged = { canVote: false }
const wiped = { canVote: false, log: at(0, 0), acknowledged: null, voters: [], epoch: 0 }
const absent = null
type Nodes = (Partial<Standing> | null)[]

/** Brokers 1 to 3 are the voters, and their logs end at offset 10 in epoch 5. */
function plan(nodes: Nodes, votersWanted = 3) {
  const log = at(5, 10)
  const usual = { canVote: true, epoch: 5, log, isWhole: true, acknowledged: log }
  return planQuorum(
    nodes.map((fields, index) => {
      const { id, directoryId } = key(index + 1)
      const voters = [1, 2, 3].map(key)
      return { id, standing: fields && { ...usual, directoryId, voters, ...fields } }
    }),
    votersWanted,
  )
}

test.each<[string, Nodes]>([
  ['all voters can vote', [healthy, healthy, healthy]],
  ['a majority can', [damaged, healthy, healthy]],
  ['no broker runs', [absent, absent, absent]],
  ["a voter isn't part of this cluster", [damaged, damaged]],
])('nobody takes over if %s', (_, nodes) => {
  expect(plan(nodes)).toBeNull()
})

const on = 'missing, damaged or outdated metadata on'

test.each<[string, Nodes, string]>([
  ['two are damaged', [healthy, damaged, damaged], `${on} brokers 2 and 3`],
  ['two are absent', [healthy, absent, absent], 'brokers 2 and 3 not running'],
  ['one of each', [damaged, healthy, absent], `${on} broker 1; broker 3 not running`],
  ['one has a new disk', [healthy, { directoryId: 'new' }, damaged], `${on} brokers 2 and 3`],
  ['none knows the voters', [wiped, wiped, wiped], `${on} brokers 1, 2 and 3`],
  ['an observer is healthy', [healthy, damaged, damaged, healthy], `${on} brokers 2 and 3`],
  ['an observer is absent', [wiped, healthy, damaged, absent], `${on} brokers 1 and 3`],
])('a plan names the voters that cannot vote: %s', (_, nodes, reasons) => {
  expect(plan(nodes)?.reasons).toBe(` (${reasons})`)
})

test.each<[string, Nodes, number]>([
  ['the longest', [damaged, { ...damaged, log: at(5, 11) }, healthy], 2],
  ['a shorter one from a later epoch', [damaged, damaged, { log: at(6, 9) }], 3],
  ['a whole one among equals', [{ ...damaged, isWhole: false }, damaged, wiped], 2],
  ["an observer's", [damaged, damaged, damaged, { log: at(5, 11) }], 4],
])('a cluster goes on from the best log: %s', (_, nodes, leaderId) => {
  expect(plan(nodes)?.leaderId).toBe(leaderId)
})

const hadMore = { canVote: false, acknowledged: at(5, 11) }

test.each<[string, Nodes, boolean]>([
  ['all acknowledged only what it has', [healthy, damaged, damaged], false],
  ['one voter acknowledged more', [healthy, damaged, hadMore], false],
  ['one voter is absent', [healthy, damaged, absent], false],
  ['two acknowledged more', [healthy, hadMore, hadMore], true],
  ['one acknowledged more, and one is absent', [healthy, hadMore, absent], true],
  ['two have forgotten what they acknowledged', [healthy, wiped, wiped], true],
])(
  'the best log may lack a commit only if a majority may have had more: %s',
  (_, nodes, expected) => {
    expect(plan(nodes)?.mayHaveLost).toBe(expected)
  },
)

test('the leader gets its order last, with an epoch far above any that is known', () => {
  const { orders } = plan([
    { ...damaged, isWhole: false, epoch: 9 },
    { log: at(5, 11) },
    absent,
    healthy,
  ])!
  expect(orders).toMatchObject([
    [1, { kind: 'rejoin', log: 'replace', isVoter: true }],
    [3, { kind: 'rejoin', log: 'replace', isVoter: true, epoch: 1009 }],
    [4, { kind: 'rejoin', log: 'keep', isVoter: false }],
    [2, { kind: 'lead', epoch: 1009, log: at(5, 11) }],
  ])
})

test('an observer that takes over replaces a voter, so that there are still three', () => {
  const { orders } = plan([damaged, damaged, damaged, { log: at(5, 11) }])!
  expect(
    orders.flatMap(([id, order]) => (order.kind === 'lead' || order.isVoter ? id : [])),
  ).toEqual([1, 2, 4])
})

test("a voter that hasn't returned from one takeover becomes a voter after the next", () => {
  const { orders } = plan([{ voters: [1, 2].map(key) }, absent, absent, absent])!
  expect(
    orders.flatMap(([id, order]) => (order.kind === 'rejoin' && order.isVoter ? id : [])),
  ).toEqual([2, 3])
})

interface Files extends Partial<Witness> {
  /** The epoch in `quorum-state`, if it isn't the witness's. Null if the file is missing. */
  stateEpoch?: number | null
  stateText?: string
  hasOrder?: boolean
  isRunning?: boolean
}

/** The brokers that get the order to rejoin. Null stands for an empty log directory. */
function listHeldBack(nodes: (Files | null)[]): number[] {
  const brokers = nodes.map((files, index) => {
    const disk = new SimDisk()
    const folder = '/data/__cluster_metadata-0'
    disk.makeDirectory(folder)
    const {
      epoch = 5,
      stateEpoch = epoch,
      stateText,
      hasOrder,
      isRunning = false,
      ...rest
    } = files ?? {}
    if (files !== null) {
      const usual = {
        flushedTo: '10',
        lastEpoch: epoch,
        leaderId: 1,
        otherVoters: 2,
        isRejoining: false,
      }
      disk.writeFile(`/data/${witnessFile}`, formatWitness({ ...usual, epoch, ...rest }))
    }
    if (files !== null && stateEpoch !== null) {
      const state = { leaderId: 1, leaderEpoch: stateEpoch, votedFor: null }
      writeQuorumState(diskFiles(disk, folder), state, { offset: 0n, kraftVersion: 1, voters: [] })
    }
    if (stateText) disk.writeFile(`${folder}/quorum-state`, Buffer.from(stateText))
    if (hasOrder)
      writeOrder(disk, '/order', { kind: 'rejoin', log: null, isVoter: true, cause: '' })
    return { id: index + 1, disk, dataPath: '/data', orderPath: '/order', isRunning }
  })
  holdBackOutdated(brokers)
  return brokers.flatMap(({ id, disk }) => (readOrder(disk, '/order')?.cause ? id : []))
}

const old = { epoch: 3 }
const observer = { isObserver: true, otherVoters: 3 } as const

test.each<[string, (Files | null)[], number[]]>([
  ['all are new', [null, null, null], []],
  ['all are as old', [old, old, old], []],
  ['one is behind, as after an outage', [{}, {}, old], []],
  ['two are behind', [old, {}, old], [1, 3]],
  ['one of the two is running', [old, {}, { ...old, isRunning: true }], [1]],
  ['one of the two has voted in that epoch', [old, {}, { ...old, stateEpoch: 5 }], []],
  ['one of the two has lost quorum-state', [old, {}, { ...old, stateEpoch: null }], []],
  [
    "one of the two has a newer release's quorum-state",
    [old, {}, { ...old, stateText: '{"data_version":9}' }],
    [],
  ],
  ['one of the two is rejoining', [old, {}, { ...old, isRejoining: true }], []],
  ['one of the two has an order', [old, {}, { ...old, hasOrder: true }], []],
  ['the newest has given up its log', [old, { isRejoining: true }, old], []],
  ['an observer is ahead of two', [old, old, { lastEpoch: 4 }, observer], [1, 2]],
  [
    'one of two is behind, and has no majority',
    [{ otherVoters: 1 }, { ...old, otherVoters: 1 }],
    [],
  ],
  ['an observer is ahead of one', [old, { lastEpoch: 4 }, { lastEpoch: 4 }, observer], []],
])("voters from an older copy don't vote if they are a majority: %s", (_, nodes, expected) => {
  expect(listHeldBack(nodes)).toEqual(expected)
})

const setEpoch = (leaderEpoch: number) => (disk: SimDisk) => {
  const state = { leaderId: 1, leaderEpoch, votedFor: null }
  writeQuorumState(diskFiles(disk, metadataFolder), state, {
    offset: 0n,
    kraftVersion: 1,
    voters: [],
  })
}

function listOrdered(disks: readonly SimDisk[]): number[] {
  const paths = { dataPath: '/data', orderPath: '/order', isRunning: false }
  holdBackOutdated(disks.map((disk, index) => ({ id: index + 1, disk, ...paths })))
  return disks.flatMap((disk, index) => (readOrder(disk, '/order') === null ? [] : index + 1))
}

test.each([
  ['lack a committed record', { flushedTo: '9', committedTo: '7' }, {}, [2, 3]],
  ['only lack uncommitted records', { flushedTo: '9', committedTo: '6' }, {}, []],
  ['lack one, and their witnesses', { flushedTo: '9', committedTo: '7' }, null, [2, 3]],
  ['lack only their witnesses', { committedTo: '6' }, null, []],
  ['follow an earlier release', { flushedTo: '9' }, {}, []],
  [
    'have lost only their witnesses to a power failure',
    { committedTo: '6' },
    { flushedTo: '2' },
    [],
  ],
])(
  'whether two voters of the same epoch are held back if they %s',
  async (_, ahead, others, expected) => {
    const disks = await Promise.all(
      [ahead, others, others].map((fields) => createFiles(fields, setEpoch(5))),
    )
    expect(listOrdered(disks)).toEqual(expected)
  },
)

test("a voter's log shows a newer epoch although a power failure has taken its witness back", async () => {
  const old = { epoch: 3, lastEpoch: 3, flushedTo: '4' }
  const disks = await Promise.all([5, 3, 3].map((epoch) => createFiles(old, setEpoch(epoch))))
  expect(listOrdered(disks)).toEqual([2, 3])
})

/** These logs end at offset 4, in epoch 3. The whole ones end at offset 6, in epoch 5. */
const short = { epoch: 3, lastEpoch: 3, flushedTo: '4' }

test.each([
  ['one missed the election, and the other the last commit', '4', 5, []],
  ['both missed the election', '4', 3, [2, 3]],
  ['both missed a commit, and only one the election', '5', 5, [2, 3]],
])('each majority is counted on its own: %s', async (_, committedTo, epoch, expected) => {
  const disks = await Promise.all([
    createFiles({ committedTo }, setEpoch(5)),
    createFiles(short, cutAt(4), setEpoch(3)),
    createFiles({ ...short, flushedTo: '3' }, cutAt(4), cutAt(3), setEpoch(epoch)),
  ])
  expect(listOrdered(disks)).toEqual(expected)
})

test('only the voters that fail a short count are held back', async () => {
  const five = { otherVoters: 4 }
  const disks = await Promise.all([
    createFiles({ ...five, committedTo: '4' }, setEpoch(5)),
    createFiles({ ...five, ...short, flushedTo: '3' }, cutAt(4), cutAt(3), setEpoch(5)),
    ...[3, 4, 5].map(() => createFiles({ ...five, ...short }, cutAt(4), setEpoch(3))),
  ])
  expect(listOrdered(disks)).toEqual([3, 4, 5])
})

test.each([
  ['lack its records', 5, [2, 3]],
  ['have gone on in a later epoch', 2, []],
])('a snapshot without a witness holds back voters that %s', async (_, epoch, expected) => {
  const disks = await Promise.all([
    createFiles(null, addSnapshot(6n, epoch)),
    ...[2, 3].map(() => createFiles(short, cutAt(4), setEpoch(5))),
  ])
  expect(listOrdered(disks)).toEqual(expected)
})
