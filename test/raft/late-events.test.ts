/** Timers, failures and messages that arrive late, twice or at the wrong node. */
import { expect, test } from 'vitest'
import type { RaftRequest } from '../../src/raft/messages.ts'
import {
  answerVote,
  campaign,
  emptyFetchResponse,
  establishedLeader,
  fetchFrom,
  follower,
  key,
  node,
  play,
  receive,
  sent,
} from './nodes.ts'

test.each([
  [
    'follower',
    () => follower(2),
    ['election', 'check-quorum', 'begin-epoch', 'fetch-wait', 'change'],
  ],
  ['candidate', () => campaign('candidate').core, ['fetch', 'check-quorum', 'change']],
  ['leader', establishedLeader, ['election', 'fetch', 'retry']],
] as const)('a %s ignores the timers of other roles', (_, create, timers) => {
  for (const timer of timers) expect(play(create(), { kind: 'timeout', timer })).toEqual([])
})

test.each([
  ['prospective', [1, 2]],
  ['candidate', [1]],
] as const)('after a refusal of node 2, a %s node asks %j again', (role, ids) => {
  const { core, request } = campaign(role)
  answerVote(core, request, false)
  expect(play(core, { kind: 'timeout', timer: 'retry' })).toMatchObject(ids.map((to) => ({ to })))
})

test.each([
  ['its pending fetch', 1, {}, 1],
  ['an earlier fetch', 1, { id: 0 }, 0],
  ['a fetch of an earlier epoch', 1, { epoch: 4 }, 0],
  ['a fetch from another node', 3, {}, 0],
])('a follower retries only the pending fetch, when %s fails', (_, to, fields, retries) => {
  const core = node(2)
  const request = { ...sent(play(core, { kind: 'started' }))[0]!, ...fields }
  expect(play(core, { kind: 'request-failed', to, request })).toHaveLength(retries)
  expect(sent(play(core, { kind: 'timeout', timer: 'retry' }))).toHaveLength(retries)
})

const begin = { kind: 'begin-epoch', epoch: 7, voter: key(3), leaderId: 2 } as const
const beginResponse = { kind: 'begin-epoch', error: 'NONE', epoch: 6, leaderId: 3 } as const
const end = { kind: 'end-epoch', epoch: 7, leaderId: 2, successors: [key(1)] } as const
const vote = {
  kind: 'vote',
  epoch: 7,
  voter: key(3),
  candidate: key(2),
  lastEpoch: 6,
  lastOffset: 11n,
  preVote: false,
} as const
const snapshotId = { endOffset: 5n, epoch: 5 }
const snapshot = {
  kind: 'fetch-snapshot',
  id: 1,
  epoch: 5,
  replica: key(2),
  snapshotId,
  position: 0,
} as const

test.each<[RaftRequest, string]>([
  [{ ...begin, epoch: 4 }, 'FENCED_LEADER_EPOCH'],
  [{ ...begin, voter: { id: 3, directoryId: 'other' } }, 'INVALID_VOTER_KEY'],
  [{ ...end, epoch: 4 }, 'FENCED_LEADER_EPOCH'],
  [{ ...snapshot, epoch: 4 }, 'FENCED_LEADER_EPOCH'],
  [{ ...snapshot, epoch: 6 }, 'UNKNOWN_LEADER_EPOCH'],
  [snapshot, 'NOT_LEADER_OR_FOLLOWER'],
])('a follower refuses misdirected request %#, and keeps its leader', (request, error) => {
  expect(play(follower(3), { kind: 'request', requestId: 7, request })).toMatchObject([
    { response: { error, epoch: 5, leaderId: 1 } },
  ])
})

test.each([begin, end, vote])('$kind deposes a leader only if its epoch is newer', (request) => {
  const core = establishedLeader()
  fetchFrom(core, 1, { waitMs: 200 })
  play(core, { kind: 'request', requestId: 7, request: { ...request, epoch: 6 } })
  expect(core.role).toBe('leader')
  const effects = play(core, { kind: 'request', requestId: 7, request })
  expect(
    effects.find((effect) => effect.kind === 'answer' && effect.requestId === 1),
  ).toMatchObject({ response: { error: 'FENCED_LEADER_EPOCH' } })
})

test.each([
  ['the same replica', key(1), key(1), 1],
  ['another disk', key(1), { ...key(2), id: 1 }, 0],
  ['another ID', key(1), { ...key(1), id: 2 }, 0],
  ['an anonymous replica', key(-1), key(-1), 0],
])('a fetch by %s only replaces its own waiting one', (_, first, second, count) => {
  const core = establishedLeader()
  fetchFrom(core, 1, { replica: first, waitMs: 200 })
  const effects = fetchFrom(core, 2, { replica: second, waitMs: 200 })
  expect(effects.filter(({ kind }) => kind === 'answer')).toHaveLength(count)
})

test.each([
  ['a majority has flushed', 11n, {}, 11n],
  ["the leader hasn't flushed", 10n, {}, 5n],
  ['the follower has another disk', 11n, { replica: { id: 2, directoryId: 'other' } }, 5n],
  ['the follower only has older epochs', 11n, { fetchOffset: 10n, lastFetchedEpoch: 5 }, 5n],
  ['the follower has diverged', 11n, { lastFetchedEpoch: 5 }, 5n],
])(
  'a leader commits only what a majority has of its epoch: %s',
  (_, endOffset, fields, expected) => {
    const { core } = campaign('leader')
    core.highWatermark = 5n
    play(core, { kind: 'flushed', endOffset })
    play(core, { kind: 'flushed', endOffset: 10n })
    fetchFrom(core, 2, fields)
    expect(core.highWatermark).toBe(expected)
  },
)

test('a leader that learns of a newer epoch from a response fails its waiting fetches', () => {
  const core = establishedLeader()
  fetchFrom(core, 1, { waitMs: 200 })
  const response = {
    ...beginResponse,
    error: 'FENCED_LEADER_EPOCH',
    epoch: 7,
    leaderId: 2,
  } as const
  const effects = play(core, { kind: 'response', from: 2, request: begin, response })
  expect(effects.filter(({ kind }) => kind === 'answer')).toMatchObject([
    { requestId: 1, response: { error: 'FENCED_LEADER_EPOCH' } },
  ])
  expect(core).toMatchObject({ role: 'follower', epoch: 7, leaderId: 2 })
})

test.each([
  ['of this epoch ends the announcements to its sender', 6, [1]],
  ['of an earlier epoch acknowledges nothing', 5, [1, 2]],
])('a response to a BeginQuorumEpoch request %s', (_, epoch, ids) => {
  const { core } = campaign('leader')
  play(core, { kind: 'response', from: 2, request: { ...begin, epoch }, response: beginResponse })
  const effects = play(core, { kind: 'timeout', timer: 'begin-epoch' })
  expect(effects.flatMap((effect) => (effect.kind === 'send' ? effect.to : []))).toEqual(ids)
})

test.each([
  ['an append', { kind: 'appended', endOffset: 12n }, 12n],
  ['a flush', { kind: 'flushed', endOffset: 12n }, 11n],
  ['a second request to resign', { kind: 'resign' }, 11n],
] as const)('%s after a resignation commits and sends nothing', (_, event, endOffset) => {
  const core = establishedLeader()
  play(core, { kind: 'resign' })
  expect(play(core, event)).toEqual([])
  expect(core).toMatchObject({ role: 'resigned', highWatermark: 11n, log: { endOffset } })
})

test('a resigned leader follows nobody in its own epoch, and anybody in a newer one', () => {
  const core = establishedLeader()
  play(core, { kind: 'resign' })
  receive(core, { ...begin, epoch: 6 })
  expect(core).toMatchObject({ role: 'resigned', epoch: 6 })
  receive(core, begin)
  expect(core).toMatchObject({ role: 'follower', epoch: 7, leaderId: 2 })
})

test.each([
  ['a response that names it', 'response', 'unattached'],
  ['its own announcement', 'announcement', 'follower'],
])('a voter that gave up its leader only returns to it on its word: %s', (_, news, role) => {
  const core = follower(3)
  play(core, { kind: 'peer-disconnected', id: 1 })
  const response = { ...emptyFetchResponse, error: 'NOT_LEADER_OR_FOLLOWER' } as const
  const request = sent(play(node(3), { kind: 'started' }))[0]!
  if (news === 'response') play(core, { kind: 'response', from: 2, request, response })
  else receive(core, { ...begin, epoch: 5, leaderId: 1 })
  expect(core.role).toBe(role)
})

test('a follower stops rather than accept a second leader of its epoch', () => {
  const second = { ...begin, epoch: 5, leaderId: 2 }
  expect(() => receive(follower(3), second)).toThrow('an epoch has one leader')
})

test.each([
  ['its leader makes the first successor stand', 3, { leaderId: 1 }, 'prospective', 5],
  ['a newer leader makes the first successor stand', 3, { epoch: 7 }, 'prospective', 7],
  ["its leader doesn't make an observer stand", 4, { leaderId: 1 }, 'follower', 5],
  ["a node that isn't its leader changes nothing", 3, { leaderId: 3 }, 'follower', 5],
])('the resignation of %s', (_, id, fields, role, epoch) => {
  const core = follower(id)
  receive(core, { ...end, epoch: 5, successors: [key(id)], ...fields })
  expect(core).toMatchObject({ role, epoch })
})

test.each([
  [3n, 10n, [2, 1]],
  [10n, 3n, [1, 2]],
])('with followers at %i and %i, a leader that resigns prefers %j', (first, second, ids) => {
  const { core } = campaign('leader')
  fetchFrom(core, 1, { fetchOffset: first, lastFetchedEpoch: 5 })
  fetchFrom(core, 2, { fetchOffset: second, lastFetchedEpoch: 5 })
  const request = { kind: 'end-epoch', successors: ids.map(key) }
  expect(sent(play(core, { kind: 'resign' }))).toMatchObject([request, request])
})
