import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { zeroUuid } from '../../../src/base/uuid.ts'
import { parse } from '../../../src/cli/options/parse.ts'
import { Gaps } from '../../../src/cli/output/gaps.ts'
import { createInvocation } from '../../../src/cli/run/invocation.ts'
import { reassignPartitionsDeclaration } from '../../../src/cli/tools/reassign-partitions/declaration.ts'
import {
  dirMoveLine,
  dirMovesOf,
  stateOf,
} from '../../../src/cli/tools/reassign-partitions/log-dir-moves.ts'
import {
  ensureMovable,
  parseTargets,
} from '../../../src/cli/tools/reassign-partitions/plan-file.ts'
import { placesOf, propose } from '../../../src/cli/tools/reassign-partitions/propose.ts'
import { movesOf } from '../../../src/cli/tools/reassign-partitions/throttles.ts'
import { verify } from '../../../src/cli/tools/reassign-partitions/verify.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { describeTopicPartitions } from '../../../src/protocol/apis/describe-topic-partitions.ts'
import { listPartitionReassignments } from '../../../src/protocol/apis/list-partition-reassignments.ts'
import { ScriptedCluster } from '../../client/support/scripted-cluster.ts'
import { play } from '../../client/support/time.ts'
import { scriptedMachine } from '../machine.ts'

const brokers = (...racks: (string | null)[]) => racks.map((rack, i) => ({ id: i + 1, rack }))

test('a proposal gives all brokers the same number of leaders and replicas', () => {
  const proposed = propose(brokers(null, null, null), { partitions: 6, replicas: 2, start: 1 })
  const count = (ids: number[]) => [1, 2, 3].map((id) => ids.filter((each) => each === id).length)
  expect(count(proposed.map(([leader]) => leader!))).toEqual([2, 2, 2])
  expect(count(proposed.flat())).toEqual([4, 4, 4])
  expect(proposed.every((replicas) => new Set(replicas).size === replicas.length)).toBe(true)
})

test.each([
  { racks: ['a', 'a', 'b', 'b'], replicas: 2 },
  { racks: ['a', 'a', 'b'], replicas: 2 },
  { racks: ['a', 'a', 'a', 'b', 'b', 'b', 'c'], replicas: 3 },
  { racks: ['a', 'a', 'a', 'b'], replicas: 3 },
])(
  '$replicas replicas are spread over as many of the racks $racks as possible',
  ({ racks, replicas }) => {
    const rackOf = (id: number) => racks[id - 1]!
    const most = Math.min(replicas, new Set(racks).size)
    const proposed = propose(brokers(...racks), { partitions: 14, replicas, start: 0 })
    expect(proposed.map((ids) => new Set(ids).size)).toEqual(proposed.map(() => replicas))
    expect(proposed.map((ids) => new Set(ids.map(rackOf)).size)).toEqual(proposed.map(() => most))
  },
)

test('racks of only some brokers are refused, except with --disable-rack-aware', () => {
  const some = brokers('a', null)
  expect(() => placesOf(some, { isRackAware: true })).toThrow('Not all brokers have rack')
  expect(placesOf(some, { isRackAware: false })).toEqual(brokers(null, null))
})

test.each([
  { places: brokers(), why: 'All brokers are currently fenced' },
  { places: brokers(null), why: 'cannot be reached because only 1 broker(s)' },
])('an impossible proposal is refused: $why', ({ places, why }) => {
  expect(() => propose(places, { partitions: 1, replicas: 2, start: 0 })).toThrow(why)
})

const file = (...partitions: object[]) => JSON.stringify({ version: 1, partitions })
const partition = (replicas: number[], rest = {}) => ({
  topic: 'a',
  partition: 0,
  replicas,
  ...rest,
})

test.each([
  [file(), 'Partition reassignment list cannot be empty'],
  [file(partition([])), 'Partition replica list cannot be empty'],
  [file(partition([1]), partition([2])), 'contains duplicate topic partitions: a-0'],
  [file(partition([2, 2])), 'a-0 contains multiple entries for 2'],
  [file(partition([1], { log_dirs: ['any', 'any'] })), 'is different from size of log dirs list'],
  ['nonsense', "Unrecognized token 'nonsense'"],
  ['{"version":2}', 'Not supported version field value 2'],
])('%s is refused', (text, why) => {
  expect(() => ensureMovable(parseTargets(text))).toThrow(why)
})

test('moves between log directories are sorted by broker and partition, and `any` is not a move', () => {
  const targets = parseTargets(
    file(
      partition([2, 1], { partition: 1, log_dirs: ['/b', '/a'] }),
      partition([1, 2], { log_dirs: ['any', '/b'] }),
      partition([1], { partition: 2 }),
    ),
  )
  expect(dirMovesOf(targets)).toEqual([
    { topic: 'a', partition: 1, brokerId: 1, path: '/a' },
    { topic: 'a', partition: 0, brokerId: 2, path: '/b' },
    { topic: 'a', partition: 1, brokerId: 2, path: '/b' },
  ])
})

const move = { topic: 'a', partition: 0, brokerId: 1, path: '/b' }

test.each([
  { current: '/b', future: null, line: 'Reassignment of replica a-0-1 completed successfully.' },
  { current: '/a', future: '/b', line: 'Reassignment of replica a-0-1 is still in progress.' },
  {
    current: '/a',
    future: '/c',
    line: 'Partition a-0 on broker 1 is being moved to log dir /c instead of /b.',
  },
  {
    current: '/a',
    future: null,
    line: 'Partition a-0 on broker 1 is not being moved from log dir /a to /b.',
  },
  {
    current: null,
    future: '/b',
    line: 'Partition a-0 is not found in any live log dir on broker 1. There is likely an offline log directory on the broker.',
  },
])('a replica in $current, with a copy in $future: $line', ({ line, ...place }) => {
  expect(dirMoveLine(move, stateOf(move, place))).toBe(line)
})

test.each([
  {
    why: 'the current replicas are sources',
    active: [],
    targets: [[3, 1]],
    moves: [{ sources: [1, 2], destinations: [3] }],
  },
  {
    why: 'a replica that is being added is not a source',
    active: [{ replicas: [3, 1, 2], adding: [3] }],
    targets: [[3, 1]],
    moves: [{ sources: [1, 2], destinations: [3] }],
  },
  {
    why: 'other partitions that are being moved are included',
    active: [undefined, { replicas: [4, 1], adding: [4] }],
    targets: [[2, 3]],
    moves: [
      { sources: [1], destinations: [4] },
      { sources: [1, 2], destinations: [3] },
    ],
  },
])('a throttle lists sources and destinations: $why', ({ active, targets, moves }) => {
  const going = active.flatMap((each, partition) =>
    each === undefined
      ? []
      : [
          {
            ...at(partition),
            replicas: each.replicas,
            addingReplicas: each.adding,
            removingReplicas: [],
          },
        ],
  )
  const current = targets.map((_, partition) => ({ ...at(partition), replicas: [1, 2] }))
  const wanted = targets.map((replicas, partition) => ({ ...at(partition), replicas }))
  const found = movesOf({ active: going, current, targets: wanted })
  expect(found.map(({ sources, destinations }) => ({ sources, destinations }))).toEqual(moves)
})

const at = (partition: number) => ({ topic: 't', partition })

test('--verify of a completed plan keeps the throttles while another plan is in progress', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'jackdaw-verify-'))
  const plan = join(folder, 'plan.json')
  writeFileSync(plan, file(partition([1])))
  const scripted = await ScriptedCluster.start(1)
  const moving = { partitionIndex: 0, replicas: [1, 2], addingReplicas: [2], removingReplicas: [] }
  const broker = scripted.brokers.get(1)!
  broker.on(listPartitionReassignments, () => ({
    errorCode: 0,
    errorMessage: null,
    topics: [{ name: 'b', partitions: [moving] }],
  }))
  const still = { errorCode: 0, partitionIndex: 0, leaderId: 1, replicaNodes: [1], isrNodes: [1] }
  const described = { errorCode: 0, name: 'a', topicId: zeroUuid, isInternal: false }
  broker.on(describeTopicPartitions, () => ({
    topics: [{ ...described, partitions: [{ ...still, offlineReplicas: [] }] }],
  }))
  const cluster = new Cluster(scripted.options())
  const machine = scriptedMachine()
  const argv = ['--verify', '--reassignment-json-file', plan]
  const options = parse(argv, reassignPartitionsDeclaration.options)
  const invocation = await createInvocation('reassign-partitions', { options, machine }).resolve()
  try {
    await play(
      scripted.clock,
      verify({ ...invocation, cluster, form: 'plain', gaps: new Gaps(true) }),
    )
  } finally {
    cluster.close()
    rmSync(folder, { recursive: true })
  }
  expect(machine.out()).toContain('Reassignment of partition a-0 is completed.')
  expect(machine.out()).not.toContain('Clearing')
})

test('the whole output of --generate as a plan says which line to keep', () => {
  const text =
    'Current partition replica assignment\n{}\n\nProposed partition reassignment configuration\n{}\n'
  expect(() => parseTargets(text)).toThrow(
    expect.objectContaining({
      hint: expect.stringContaining('last line'),
      exception: expect.objectContaining({ text: expect.stringContaining("token 'Current'") }),
    }),
  )
})
