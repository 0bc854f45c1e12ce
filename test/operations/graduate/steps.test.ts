import { expect, test } from 'vitest'
import type { BrokerProcess } from '../../../src/cluster/brokers.ts'
import type { Graduation } from '../../../src/cluster/graduation.ts'
import { openedText, startText } from '../../../src/operations/graduate/messages.ts'
import { stayingNodes } from '../../../src/operations/graduate/staying.ts'
import {
  type ClusterState,
  nextStep,
  type SeenPartition,
  type TargetState,
} from '../../../src/operations/graduate/steps.ts'

const voter = (id: number) => ({ id, directoryId: `disk${id}` })

const partition = (replicas: number[], rest: Partial<SeenPartition> = {}): SeenPartition => ({
  ...{ topic: 't', partition: 0, leader: replicas[0]!, replicas, isr: replicas, copies: 1 },
  ...rest,
})

function stepOf(seen: Partial<ClusterState>, goal: Partial<TargetState> = {}) {
  return nextStep(
    {
      brokers: [1, 2],
      partitions: [],
      voters: [voter(1)],
      observers: [voter(2)],
      controllerId: 1,
      ...seen,
    },
    { brokers: [2], controllers: [2], voterCount: 1, isAgreed: false, ...goal },
  )
}

const to = (...replicas: number[]) => [{ topic: 't', partition: 0, replicas }]
const agreed = { isAgreed: true }
const bothVote = { voters: [voter(1), voter(2)], observers: [] }
const back = { brokers: [1], controllers: [1], isAgreed: true }

test.each<[string, Partial<ClusterState>, Partial<TargetState>, object]>([
  ['the new broker is missing', { brokers: [1] }, {}, { kind: 'join', ids: [2] }],
  ['the new controller is missing', { observers: [] }, {}, { kind: 'join', ids: [2] }],
  [
    'a partition has no copy',
    { partitions: [partition([1])] },
    {},
    { kind: 'copy', moves: to(1, 2) },
  ],
  [
    'a copy is behind',
    { partitions: [partition([1, 2], { isr: [1] })] },
    agreed,
    { kind: 'copy', moves: [], left: 1 },
  ],
  [
    'a partition has no leader',
    { partitions: [partition([1], { leader: null })] },
    agreed,
    { kind: 'offline' },
  ],
  ['a copy is in sync', { partitions: [partition([1, 2])] }, {}, { kind: 'lead', moves: to(2, 1) }],
  [
    'an election has failed',
    { partitions: [partition([2, 1], { leader: 1 })] },
    {},
    { kind: 'lead' },
  ],
  [
    'the old broker is still preferred',
    { partitions: [partition([1, 2], { leader: 2 })] },
    {},
    { kind: 'lead' },
  ],
  ['the new broker leads', { partitions: [partition([2, 1])] }, {}, { kind: 'ask' }],
  [
    'the user has agreed',
    { partitions: [partition([2, 1])] },
    agreed,
    { kind: 'add-voter', voter: voter(2) },
  ],
  [
    'the new node votes',
    { ...bothVote, partitions: [partition([2, 1])] },
    agreed,
    { kind: 'drop', moves: to(2) },
  ],
  [
    'a topic is created late',
    { ...bothVote, partitions: [partition([1])] },
    agreed,
    { kind: 'copy' },
  ],
  [
    'the old broker is empty',
    { ...bothVote, partitions: [partition([2])] },
    agreed,
    { kind: 'remove-voter', voter: voter(1) },
  ],
  [
    'several old nodes vote',
    { voters: [1, 2, 3].map(voter) },
    agreed,
    { kind: 'remove-voter', voter: voter(3) },
  ],
  ['only the new node votes', { voters: [voter(2)] }, agreed, { kind: 'leave' }],
  [
    'the move turns back without the new node',
    { brokers: [1], partitions: [partition([1, 2], { isr: [1] })] },
    back,
    { kind: 'drop', moves: to(1) },
  ],
  [
    'the move turns back, and a topic is only on the new node',
    { partitions: [partition([2])] },
    back,
    { kind: 'copy', moves: to(2, 1) },
  ],
])('the next step when %s', (_, seen, goal, expected) => {
  expect(stepOf(seen, goal)).toMatchObject(expected)
})

test.each([1, 2, 3])(
  'three new brokers get equal shares of partitions with %i replicas',
  (copies) => {
    const partitions = Array.from({ length: 30 }, (_, index) =>
      partition([1], { partition: index, copies }),
    )
    const step = stepOf({ brokers: [1, 2, 3, 4], partitions }, { brokers: [2, 3, 4] })
    const added = 'moves' in step ? step.moves.map(({ replicas }) => replicas.slice(1)) : []
    for (const id of [2, 3, 4]) {
      expect(added.filter(([first]) => first === id)).toHaveLength(10)
      expect(added.filter((ids) => ids.includes(id))).toHaveLength(10 * copies)
    }
  },
)

test('only some partitions are copied or handed over at once', () => {
  const many = (count: number, replicas: number[], isr = replicas) =>
    Array.from({ length: count }, () => partition(replicas, { isr }))
  const copying = stepOf({ partitions: [...many(70, [1, 2], [1]), ...many(500, [1])] })
  expect(copying).toMatchObject({ kind: 'copy', left: 570, moves: { length: 30 } })
  expect(stepOf({ partitions: many(500, [1, 2]) })).toMatchObject({
    left: 500,
    moves: { length: 10 },
  })
})

const listener = (host: string, port: number) => ({ name: 'CONTROLLER', host, port })

test.each([
  ['127.0.0.1', false, /9292, for this machine only$/],
  ['10.0.0.5', false, /Other machines can reach these ports.*no TLS or authentication/],
  ['10.0.0.5', true, /Other machines can reach these ports.*only accept nodes/],
])('the user learns who can use a port on %s (TLS: %s)', (host, hasTls, expected) => {
  const note = { opened: { 1: [listener(host, 9292)] }, hasTls } as unknown as Graduation
  expect(openedText(note)).toMatch(expected)
})

test('the commands for a new node quote the name of its file', () => {
  const node = { id: 2, readyFile: '/a b/$(x).properties', controller: listener('kafka2', 9093) }
  const note = { nodes: [node], clusterId: '-id' } as unknown as Graduation
  const text = startText(note, { ids: [2], release: '4.3' })
  expect(text).toContain("Copy '/a b/$(x).properties' to kafka2.")
  expect(text).toContain("format --cluster-id=-id --config '/a b/$(x).properties' ")
})

const homeward = { target: 'home', interBrokerListener: 'REPLICATION' } as Graduation

const atHome = (id: number, rest: object = {}) =>
  ({
    ...{ id, roles: ['broker', 'controller'], controllerAddress: `laptop:929${id}` },
    ...{ addresses: { REPLICATION: `laptop:939${id}` }, ...rest },
  }) as unknown as BrokerProcess

const failed = { remote: { fault: 'the port is taken' } }

test('the way home stops if a broker lacks the listener between brokers', () => {
  const running = [atHome(1), atHome(2, { ...failed, addresses: {} })]
  expect(() => stayingNodes(homeward, running)).toThrow(
    'broker 2 needs its listener REPLICATION: the port is taken\n',
  )
})

test('a local controller without its listener stays, but cannot become a voter', () => {
  const running = [atHome(1, { ...failed, controllerAddress: undefined }), atHome(2)]
  const staying = stayingNodes(homeward, running)
  expect(staying).toMatchObject({ brokers: [1, 2], controllers: [2, 1] })
  expect(staying.endpointOf(2)).toEqual(listener('laptop', 9292))
  expect(() => staying.endpointOf(1)).toThrow(
    'broker 1 needs its listener CONTROLLER: the port is taken\n',
  )
})
