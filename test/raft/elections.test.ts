/** Elections among three voters: pre-votes (KIP-996), split votes, and voters that are down. */
import { expect, test } from 'vitest'
import { hasLostMajority } from '../../src/raft/elect.ts'
import type { RaftEffect, RaftRequest } from '../../src/raft/messages.ts'
import type { RaftNode } from '../../src/raft/node.ts'
import { step } from '../../src/raft/raft.ts'
import { epoch, follower, key, node, play, sent } from './nodes.ts'

test('a follower that loses its leader sends pre-votes and keeps its epoch until they succeed', () => {
  const core = follower(3)
  const votes: RaftRequest[] = []
  for (let round = 0; round < 8; round++) {
    // Without a majority of pre-votes it fetches from its old leader again, which may be alive.
    const timer = core.role === 'follower' ? 'fetch' : 'election'
    const asked = sent(play(core, { kind: 'timeout', timer }))
    votes.push(...asked.filter((each) => each.kind === 'vote'))
    expect(core).toMatchObject({ epoch, votedFor: null })
  }
  expect(votes.length).toBeGreaterThanOrEqual(8)
  for (const each of votes) expect(each).toMatchObject({ preVote: true, epoch })
})

test.each([
  { what: 'whose leader answers refuses a pre-vote', core: () => follower(2), granted: false },
  {
    what: 'that has lost its leader grants a pre-vote',
    core: () => {
      const core = follower(2)
      play(core, { kind: 'peer-disconnected', id: 1 })
      return core
    },
    granted: true,
  },
])('a follower $what, and keeps its vote', ({ core, granted }) => {
  const asked = core()
  const request = {
    kind: 'vote',
    epoch,
    voter: key(2),
    candidate: key(3),
    lastEpoch: epoch,
    lastOffset: 10n,
    preVote: true,
  } as const
  const effects = play(asked, { kind: 'request', requestId: 7, request })
  expect(effects.find(({ kind }) => kind === 'answer')).toMatchObject({
    requestId: 7,
    response: { kind: 'vote', granted, epoch },
  })
  expect(asked).toMatchObject({ epoch, votedFor: null })
})

test('a node with a majority of pre-votes becomes a candidate in the next epoch', () => {
  const core = follower(3)
  const [request] = sent(play(core, { kind: 'timeout', timer: 'fetch' }))
  const response = { kind: 'vote', error: 'NONE', epoch, leaderId: -1, granted: true } as const
  const votes = sent(play(core, { kind: 'response', from: 2, request: request!, response }))
  expect(core).toMatchObject({ role: 'candidate', epoch: epoch + 1, votedFor: key(3) })
  expect(votes.map((each) => each.kind === 'vote' && each.preVote)).toEqual([false, false])
})

/** The delay of the election timer in ms; null if it was not armed. */
const electionIn = (effects: readonly RaftEffect[]): number | null => {
  const [armed] = effects.flatMap((each) =>
    each.kind === 'arm' && each.timer === 'election' ? [each.at - 1000] : [],
  )
  return armed ?? null
}

test('followers whose leader has disconnected start elections in different time slots', () => {
  for (let seed = 1; seed < 50; seed++) {
    const [first, second] = [2, 3].map((id) => {
      const core = follower(id)
      core.seed = seed * 7919 + id
      return electionIn(play(core, { kind: 'peer-disconnected', id: 1 }))!
    })
    expect(first).toBeLessThan(50)
    expect(second).toBeGreaterThanOrEqual(50)
    expect(second).toBeLessThan(100)
  }
})

test('an observer whose leader has disconnected soon asks the voters for the next one', () => {
  const core = follower(4)
  const effects = play(core, { kind: 'peer-disconnected', id: 1 })
  expect(effects).toContainEqual({ kind: 'arm', timer: 'retry', at: 1050 })
  const [asked] = sent(play(core, { kind: 'timeout', timer: 'retry' }))
  expect(asked).toMatchObject({ kind: 'fetch', waitMs: 0 })
})

test('voters that are started together start elections in different time slots', () => {
  for (let seed = 1; seed < 50; seed++) {
    const delays = [1, 2, 3].map((id) => {
      const core = node(id)
      Object.assign(core, { leaderId: -1, seed: seed * 7919 + id })
      return electionIn(play(core, { kind: 'started' }))!
    })
    expect(delays.map((delayMs) => Math.floor(delayMs / (100 / 3)))).toEqual([0, 1, 2])
  }
})

/** Node 3, after it has asked nodes 1 and 2 for their votes. */
function candidate(): { core: RaftNode; asked: Map<number, RaftRequest> } {
  const core = follower(3)
  const [request] = sent(play(core, { kind: 'timeout', timer: 'fetch' }))
  const response = { kind: 'vote', error: 'NONE', epoch, leaderId: -1, granted: true } as const
  const effects = play(core, { kind: 'response', from: 2, request: request!, response })
  const asked = new Map(
    effects.flatMap((each) => (each.kind === 'send' ? [[each.to, each.request]] : [])),
  )
  expect(electionIn(effects), 'a whole election timeout').toBeGreaterThanOrEqual(300)
  return { core, asked }
}

test.each(['refused first', 'unreachable first'])(
  'a candidate with one refusal does not wait for a voter that is down: %s',
  (order) => {
    const { core, asked } = candidate()
    const no = { kind: 'vote', error: 'NONE', epoch: 6, leaderId: -1, granted: false } as const
    const refused = () =>
      play(core, { kind: 'response', from: 2, request: asked.get(2)!, response: no })
    const gone = () => play(core, { kind: 'request-failed', to: 1, request: asked.get(1)! })
    const [one, other] = order === 'refused first' ? [refused, gone] : [gone, refused]
    expect(electionIn(one()), 'the other voter may still decide').toBeNull()
    expect(electionIn(other())).toBeLessThan(100)
    expect(electionIn(gone()), 'a retry that fails does not postpone the election').toBeNull()
  },
)

test('a candidate with one refusal waits for a voter that is only silent', () => {
  const { core, asked } = candidate()
  const no = { kind: 'vote', error: 'NONE', epoch: 6, leaderId: -1, granted: false } as const
  const effects = play(core, { kind: 'response', from: 2, request: asked.get(2)!, response: no })
  expect(electionIn(effects)).toBeNull()
})

test('a node without a leader has lost the majority when it can reach no other voter', () => {
  const core = follower(3)
  const asked = sent(play(core, { kind: 'timeout', timer: 'fetch' }))
  const no = { kind: 'vote', error: 'NONE', epoch, leaderId: -1, granted: false } as const
  play(core, { kind: 'response', from: 2, request: asked[1]!, response: no })
  play(core, { kind: 'request-failed', to: 1, request: asked[0]! })
  expect(hasLostMajority(core)).toBe(false)
  play(core, { kind: 'request-failed', to: 2, request: asked[1]! })
  expect(hasLostMajority(core)).toBe(true)
  play(core, { kind: 'response', from: 2, request: asked[1]!, response: no })
  expect(hasLostMajority(core), 'voter 2 is back').toBe(false)
})

test('a leader has lost the majority from when both followers disconnect until one fetches', () => {
  const { core, asked } = candidate()
  const yes = { kind: 'vote', error: 'NONE', epoch: 6, leaderId: -1, granted: true } as const
  play(core, { kind: 'response', from: 2, request: asked.get(2)!, response: yes })
  expect(core.role).toBe('leader')
  play(core, { kind: 'peer-disconnected', id: 1 })
  expect(hasLostMajority(core)).toBe(false)
  play(core, { kind: 'peer-disconnected', id: 2 })
  expect(hasLostMajority(core)).toBe(true)
  const fetch = {
    kind: 'fetch',
    id: 1,
    epoch: 6,
    replica: key(2),
    fetchOffset: 10n,
    lastFetchedEpoch: epoch,
    highWatermark: 10n,
    waitMs: 0,
  } as const
  play(core, { kind: 'request', requestId: 1, request: fetch })
  expect(hasLostMajority(core)).toBe(false)
})

test('a leader that resigns is still written as the leader of its epoch, as in Kafka', () => {
  const { core, asked } = candidate()
  const yes = { kind: 'vote', error: 'NONE', epoch: 6, leaderId: -1, granted: true } as const
  play(core, { kind: 'response', from: 2, request: asked.get(2)!, response: yes })
  const [persisted] = play(core, { kind: 'resign' })
  expect(core).toMatchObject({ role: 'resigned', leaderId: -1 })
  expect(persisted).toEqual({
    kind: 'persist',
    state: { leaderId: 3, leaderEpoch: 6, votedFor: null },
  })
})

/** Node 2 grants a pre-vote after this timer has fired. Returns the request for its real vote. */
function stand(core: RaftNode, timer: 'fetch' | 'election'): RaftRequest {
  const [request] = sent(play(core, { kind: 'timeout', timer })).filter(isForNode2)
  return sent(answerVote(core, request!, true)).find(isForNode2)!
}

const isForNode2 = (request: RaftRequest) => request.kind === 'vote' && request.voter.id === 2

function answerVote(core: RaftNode, request: RaftRequest, granted: boolean): RaftEffect[] {
  const response = {
    kind: 'vote',
    error: 'NONE',
    epoch: core.epoch,
    leaderId: -1,
    granted,
  } as const
  return play(core, { kind: 'response', from: 2, request, response })
}

test('a candidate ignores a late refusal of its request from an earlier epoch', () => {
  const core = follower(3)
  const earlier = stand(core, 'fetch')
  const current = stand(core, 'election')
  expect(core).toMatchObject({ role: 'candidate', epoch: epoch + 2 })
  answerVote(core, earlier, false)
  expect(core.votes.get(2)).toBeUndefined()
  answerVote(core, current, false)
  expect(core.votes.get(2)).toBe(false)
})

test('a leader waits a whole millisecond for its next quorum check, because clocks round', () => {
  const core = follower(3)
  answerVote(core, stand(core, 'fetch'), true)
  const now = 1000 + 1.5 * core.timing.fetchTimeoutMs - 0.25
  expect(step(core, { kind: 'timeout', timer: 'check-quorum' }, now)).toMatchObject([
    { kind: 'arm', timer: 'check-quorum', at: now + 1 },
  ])
})
