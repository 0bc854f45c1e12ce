/** What a node does while the metadata quorum has no leader. */
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { Peers } from '../../../src/broker/quorum/peers.ts'
import { awaitLeader } from '../../../src/broker/recovery/await-leader.ts'
import { LeaderWatch } from '../../../src/broker/recovery/leader-watch.ts'
import type { Standing } from '../../../src/broker/recovery/quorum-order.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { SimClock } from '../../sim/clock.ts'

async function pass(clock: SimClock, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += ms / 10) {
    await setImmediate()
    clock.advance(ms / 10)
  }
  await setImmediate()
}

const [none, notLeader, fencedEpoch] = [0, 6, 74]

function createResponse(errorCode: number) {
  const nowhere = { epoch: -1, endOffset: -1n }
  const currentLeader = { leaderId: -1, leaderEpoch: 7 }
  const partition = {
    errorCode,
    currentLeader,
    divergingEpoch: nowhere,
    snapshotId: nowhere,
    records: null,
  }
  return { errorCode: none, nodeEndpoints: [], responses: [{ partitions: [partition] }] }
}

type Peer = (epoch: number, close: () => void) => unknown
const down: Peer = () => Promise.reject(new KafkaError('NETWORK_EXCEPTION'))
const follower: Peer = (epoch) => createResponse(epoch < 7 ? fencedEpoch : notLeader)
const leader: Peer = (epoch) => createResponse(epoch < 7 ? fencedEpoch : none)
const closing: Peer = (_, close) => {
  close()
  return createResponse(none)
}

test.each<[string, Peer[], unknown]>([
  ['true once it has learned the epoch of the leader', [down, follower, leader], true],
  ['false after its timeout, without a leader', [down, follower], false],
  ['nothing after the node has closed', [closing], 'pending'],
  ["an error that isn't the network's", [() => Promise.reject(new Error('bug'))], 'bug'],
])('the search for a leader gives %s, and then ends', async (_, nodes, expected) => {
  const clock = new SimClock()
  let [outcome, isClosed, calls] = ['pending' as unknown, false, 0]
  const call = async (
    to: number,
    _api: unknown,
    request: { topics: { partitions: { currentLeaderEpoch: number }[] }[] },
  ) => {
    calls++
    return nodes[to]!(request.topics[0]!.partitions[0]!.currentLeaderEpoch, () => {
      isClosed = true
    })
  }
  const search = { clock, clusterId: 'c', ids: [...nodes.keys()], timeoutMs: 100 }
  void awaitLeader({ ...search, peers: { call } as Peers, isClosed: () => isClosed })
    .catch((error) => error.message)
    .then((result) => {
      outcome = result
    })
  await pass(clock, 200)
  const callsAtEnd = calls
  await pass(clock, 200)
  expect([outcome, calls]).toEqual([expected, callsAtEnd])
})

function createWatch() {
  const clock = new SimClock()
  const state = {
    hasLeader: false,
    surveys: 0,
    published: [] as (number | null)[],
    duringSurvey() {},
  }
  const watch: LeaderWatch = new LeaderWatch({
    clock,
    hasLeader: () => state.hasLeader,
    async describe() {
      state.duringSurvey()
      return { epoch: ++state.surveys } as Standing
    },
    onChange: () => state.published.push(watch.standing?.epoch ?? null),
    onFailure: (cause) => expect.unreachable(cause.message),
  })
  watch.begin()
  return { clock, state, watch }
}

test('a node surveys its log after a second without a leader, and again after each change', async () => {
  const { clock, state, watch } = createWatch()
  await pass(clock, 900)
  expect(state.surveys).toBe(0)
  await pass(clock, 1000)
  expect(state.published).toEqual([1])
  watch.begin()
  await pass(clock, 1000)
  state.hasLeader = true
  await pass(clock, 1000)
  expect(state.published).toEqual([1, 2, null])
})

test('a node that closes during its survey publishes nothing', async () => {
  const { clock, state, watch } = createWatch()
  state.duringSurvey = () => watch.close()
  await pass(clock, 2000)
  expect(state).toMatchObject({ surveys: 1, published: [] })
})
