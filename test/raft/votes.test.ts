/** Who gets a vote (Raft §5.2 and §5.4.1), and how a candidate counts the responses. */
import { expect, test } from 'vitest'
import { hasLostMajority } from '../../src/raft/elect.ts'
import type { RaftEffect, RaftRequest } from '../../src/raft/messages.ts'
import type { RaftNode } from '../../src/raft/node.ts'
import {
  answerVote,
  campaign,
  epoch,
  follower,
  key,
  listTimers,
  node,
  play,
  receive,
  sent,
  voters,
} from './nodes.ts'

/** Node 3 asks node 2, and has the same log. */
const vote = {
  kind: 'vote',
  epoch,
  voter: key(2),
  candidate: key(3),
  lastEpoch: epoch,
  lastOffset: 10n,
  preVote: false,
} as const

/** Node 2, which knows no leader of epoch 5. */
function createVoter(votedFor: RaftNode['votedFor'] = null, options = {}): RaftNode {
  const core = node(2, { state: { leaderId: -1, leaderEpoch: epoch, votedFor }, ...options })
  play(core, { kind: 'started' })
  return core
}

const findResponse = (effects: RaftEffect[]) =>
  effects.find((effect) => effect.kind === 'answer')?.response
const listReceivers = (effects: RaftEffect[]) =>
  effects.flatMap((effect) => (effect.kind === 'send' ? effect.to : []))

test.each([
  ['the same log', {}, true],
  ['a longer log', { lastOffset: 11n }, true],
  ['a shorter log', { lastOffset: 9n }, false],
  ['a shorter log that ends in a later epoch', { epoch: 7, lastEpoch: 6, lastOffset: 9n }, true],
  ['a longer log that ends in an earlier epoch', { lastEpoch: 4, lastOffset: 11n }, false],
  ['a request that names no voter, as in version 0', { voter: key(-1) }, true],
  ['a request for another node', { voter: key(1) }, false, 'INVALID_VOTER_KEY'],
  ['a request for another disk', { voter: { ...key(1), id: 2 } }, false, 'INVALID_VOTER_KEY'],
  ['an earlier epoch', { epoch: 4 }, false, 'FENCED_LEADER_EPOCH'],
])('a voter decides on a candidate with %s', (_, fields, granted, error = 'NONE') => {
  const core = createVoter()
  expect(findResponse(receive(core, { ...vote, ...fields }))).toMatchObject({ granted, error })
  expect(core.votedFor).toEqual(granted ? key(3) : null)
})

test('a voter writes its vote before anything else, and gives the candidate time to win', () => {
  const effects = receive(createVoter(), vote)
  const state = { leaderId: -1, leaderEpoch: epoch, votedFor: key(3) }
  expect(effects[0]).toEqual({ kind: 'persist', state })
  expect(listTimers(effects)).toEqual(['election'])
})

test("a voter that is collecting pre-votes may vote, and doesn't postpone its own timeout", () => {
  const core = createVoter()
  play(core, { kind: 'timeout', timer: 'election' })
  const effects = receive(core, vote)
  expect(findResponse(effects)).toMatchObject({ granted: true })
  expect(listTimers(effects)).toEqual([])
})

test.each([
  ['the same candidate', {}, true, key(3)],
  ['another candidate', { candidate: key(1) }, false, key(3)],
  ['the same ID on another disk', { candidate: { ...key(1), id: 3 } }, false, key(3)],
  ['a pre-vote, which promises nothing', { candidate: key(1), preVote: true }, true, key(3)],
  ['another candidate in the next epoch', { candidate: key(1), epoch: 6 }, true, key(1)],
])('a voter votes once in an epoch, even across a restart: %s', (_, fields, granted, votedFor) => {
  const core = createVoter(key(3))
  expect(findResponse(receive(core, { ...vote, ...fields }))).toMatchObject({ granted })
  expect(core.votedFor).toEqual(votedFor)
})

/** Node 2, one of five voters, with the grant of node 1. It needs one more. */
function campaignAmongFive(role: 'prospective' | 'candidate') {
  const five = [1, 2, 3, 4, 5].map((id) => ({ ...voters[0]!, ...key(id) }))
  const core = createVoter(null, { voterSets: [{ offset: 0n, kraftVersion: 1, voters: five }] })
  let [request] = sent(play(core, { kind: 'timeout', timer: 'election' }))
  if (role === 'candidate') {
    answerVote(core, request!, true, 1)
    request = sent(answerVote(core, request!, true, 3))[0]
  }
  expect(answerVote(core, request!, true, 1)).toEqual([])
  expect(core.role).toBe(role)
  return { core, request: request! }
}

test.each([
  ['prospective', 'candidate'],
  ['candidate', 'leader'],
] as const)('a %s node keeps the grant of a voter that then fails', (role, next) => {
  const { core, request } = campaignAmongFive(role)
  play(core, { kind: 'request-failed', to: 1, request })
  expect(listReceivers(play(core, { kind: 'timeout', timer: 'retry' }))).toEqual([3, 4, 5])
  answerVote(core, request, true, 1)
  expect(core.role).toBe(role)
  answerVote(core, request, true, 5)
  expect(core.role).toBe(next)
})

test.each([
  ['its own epoch', 6, ['retry']],
  ['an earlier epoch', 5, []],
])('a candidate only retries a failed request of its epoch: %s', (_, epoch, timers) => {
  const { core, request } = campaign('candidate')
  const failed: RaftRequest = { ...request, epoch }
  expect(listTimers(play(core, { kind: 'request-failed', to: 1, request: failed }))).toEqual(timers)
})

test('a candidate asks a voter again if a node with another disk answered in its place', () => {
  const { core, request } = campaign('candidate')
  const header = { error: 'INVALID_VOTER_KEY', epoch: 6, leaderId: -1 } as const
  const response = { kind: 'vote', granted: false, ...header } as const
  expect(listTimers(play(core, { kind: 'response', from: 1, request, response }))).toEqual([
    'retry',
  ])
  expect(listReceivers(play(core, { kind: 'timeout', timer: 'retry' }))).toEqual([1, 2])
})

test('a node that has no leader to return to repeats its pre-votes after a timeout', () => {
  const core = createVoter()
  play(core, { kind: 'timeout', timer: 'election' })
  const request = { kind: 'vote', preVote: true, epoch }
  expect(sent(play(core, { kind: 'timeout', timer: 'election' }))).toMatchObject([request, request])
})

test.each([
  ['a follower', () => follower(3), false],
  ['a prospective node', () => campaign('prospective').core, true],
  ['a candidate', () => campaign('candidate').core, true],
  ['a leader', () => campaign('leader').core, true],
])('only a node that needs a majority reports its loss: %s', (_, create, expected) => {
  expect(hasLostMajority(create(), (id) => id !== 3)).toBe(expected)
  expect(hasLostMajority(create(), (id) => id === 1)).toBe(false)
})
