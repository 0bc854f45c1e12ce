/** What a follower does with its leader's responses, and what a node does that may not stand. */
import { expect, test } from 'vitest'
import type { RaftEffect, RaftResponse } from '../../src/raft/messages.ts'
import type { RaftNode } from '../../src/raft/node.ts'
import {
  emptyFetchResponse,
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

/** Starts a follower of node 1. `respond` answers its last request. */
function follow(core: RaftNode) {
  const requests = sent(play(core, { kind: 'started' }))
  const respond = (response: RaftResponse, request = requests.at(-1)!): RaftEffect[] => {
    const effects = play(core, { kind: 'response', from: 1, request, response })
    requests.push(...sent(effects))
    return effects
  }
  return { core, requests, respond }
}

const writeKinds = ['persist', 'append', 'truncate', 'write-snapshot', 'install-snapshot']
const listWrites = (effects: RaftEffect[]) =>
  effects.map(({ kind }) => kind).filter((kind) => writeKinds.includes(kind))
const createRecords = (baseOffset: bigint) => ({
  baseOffset,
  endOffset: baseOffset + 2n,
  epochs: [],
  voterRecords: [],
  bytes: new Uint8Array(1),
})

test.each([
  ['records at its end', { records: createRecords(10n) }, ['append'], 12n],
  ['records after a gap', { records: createRecords(11n) }, [], 10n],
  ['records that overlap its log', { records: createRecords(9n) }, [], 10n],
  ['a divergence inside its log', { diverging: { epoch, endOffset: 8n } }, ['truncate'], 8n],
  ['a divergence at its end', { diverging: { epoch, endOffset: 10n } }, [], 10n],
  ['a divergence past its end', { diverging: { epoch, endOffset: 12n } }, [], 10n],
])("a follower's log stays contiguous after %s", (_, fields, writes, fetchOffset) => {
  const { requests, respond } = follow(node(2, { highWatermark: 5n }))
  expect(listWrites(respond({ ...emptyFetchResponse, ...fields }))).toEqual(writes)
  expect(requests.at(-1)).toMatchObject({ id: 2, fetchOffset })
})

test('a follower whose leader lacks committed records keeps them, and stops fetching', () => {
  const { core, requests, respond } = follow(node(2, { highWatermark: 9n }))
  const effects = respond({ ...emptyFetchResponse, diverging: { epoch, endOffset: 8n } })
  expect(effects).toContainEqual({ kind: 'lost-commits', offset: 8n })
  expect([listWrites(effects), core.log.endOffset, requests.length]).toEqual([[], 10n, 1])
})

const snapshotId = { endOffset: 20n, epoch }
const olderLog = { epochs: [{ epoch: 4, startOffset: 0n }] }
const newLeaderLog = { epochs: [...olderLog.epochs, { epoch, startOffset: 9n }] }
const snapshotOnly = { startOffset: 10n, epochs: [], snapshot: { endOffset: 10n, epoch } }

test.each([
  ['it has all that the leader has committed', {}, 10n, true],
  ['the leader has committed more', {}, 11n, false],
  ["it has no record of the leader's epoch", olderLog, 10n, false],
  ['the leader has committed nothing of its epoch', newLeaderLog, 9n, false],
  ['the leader has committed the first record of its epoch', newLeaderLog, 10n, true],
  ['its snapshot ends at the high watermark', snapshotOnly, 10n, true],
  ['the high watermark is older than its snapshot', snapshotOnly, 9n, false],
])('a follower knows whether it has caught up when %s', (_, log, highWatermark, expected) => {
  const { core, respond } = follow(node(2, { log: { ...node(2).log, ...log }, highWatermark: 5n }))
  respond({ ...emptyFetchResponse, highWatermark })
  expect(core.following?.hasCaughtUp).toBe(expected)
})

/** Two of the snapshot's four bytes. */
const createChunk = (position: number) =>
  ({
    kind: 'fetch-snapshot',
    error: 'NONE',
    epoch,
    leaderId: 1,
    snapshotId,
    size: 4,
    position,
    bytes: new Uint8Array(2),
  }) as const

/** A follower that has written the first half of its leader's snapshot. */
function loadHalfOfSnapshot() {
  const loading = follow(node(2))
  loading.respond({ ...emptyFetchResponse, snapshotId })
  expect(listWrites(loading.respond(createChunk(0)))).toEqual(['write-snapshot'])
  expect(loading.requests.at(-1)).toMatchObject({ kind: 'fetch-snapshot', position: 2 })
  return loading
}

test('a follower installs a snapshot after its last chunk, and fetches from its end', () => {
  const { core, requests, respond } = loadHalfOfSnapshot()
  expect(listWrites(respond(createChunk(2)))).toEqual(['write-snapshot', 'install-snapshot'])
  expect(requests.at(-1)).toMatchObject({ kind: 'fetch', fetchOffset: 20n })
  expect(core.highWatermark).toBe(20n)
})

test.each([0, 3])('a follower that gets the chunk at %i instead of 2 asks again', (position) => {
  const { requests, respond } = loadHalfOfSnapshot()
  const effects = respond(createChunk(position))
  expect(listWrites(effects)).toEqual([])
  expect(sent(effects)).toEqual([requests.at(-1)])
  expect(requests.at(-1)).toMatchObject({ kind: 'fetch-snapshot', position: 2 })
})

test('a follower ignores a chunk that answers an earlier request', () => {
  const { requests, respond } = loadHalfOfSnapshot()
  expect(respond(createChunk(2), requests.at(-2))).toEqual([])
})

test('a follower whose snapshot was deleted keeps its log, and asks for a newer one', () => {
  const { core, respond } = loadHalfOfSnapshot()
  const effects = respond({ ...createChunk(2), error: 'SNAPSHOT_NOT_FOUND' })
  expect(effects).toMatchObject([{ kind: 'arm', timer: 'retry' }])
  expect(sent(play(core, { kind: 'timeout', timer: 'retry' }))).toMatchObject([
    { kind: 'fetch', fetchOffset: 10n },
  ])
})

const noLeader = { state: { leaderId: -1, leaderEpoch: epoch, votedFor: null } }
const createRejoining = (options = {}) => Object.assign(node(2, options), { isRejoining: true })
const nonVoters = [
  ['an observer', (options = {}) => node(4, options), 4],
  // Its fetches must not count towards a majority.
  ['a rejoining voter', createRejoining, -1],
] as const

test.each(nonVoters)('%s looks for a leader instead of standing', (_, create, id) => {
  const timedOut = follow(create()).core
  const waits = [
    [timedOut, { kind: 'timeout', timer: 'fetch' }],
    [create(noLeader), { kind: 'started' }],
  ] as const
  for (const [core, event] of waits) {
    expect(listTimers(play(core, event))).toEqual(['retry'])
    expect(sent(play(core, { kind: 'timeout', timer: 'retry' }))).toMatchObject([
      { kind: 'fetch', replica: { id }, waitMs: 0 },
    ])
  }
})

test('an observer that knows no other node sends nothing, and tries again later', () => {
  const core = node(4, { ...noLeader, voterSets: [{ offset: -1n, kraftVersion: 1, voters: [] }] })
  play(core, { kind: 'started' })
  expect(play(core, { kind: 'timeout', timer: 'retry' })).toMatchObject([{ timer: 'retry' }])
})

test('an observer keeps following the only voter when it disconnects', () => {
  const voterSets = [{ offset: 0n, kraftVersion: 1, voters: voters.slice(0, 1) }]
  const { core } = follow(node(4, { voterSets }))
  expect(play(core, { kind: 'peer-disconnected', id: 1 })).toEqual([])
  expect(core).toMatchObject({ role: 'follower', leaderId: 1 })
})

test('a voter without a leader fetches from nobody', () => {
  const core = follower(2)
  play(core, { kind: 'peer-disconnected', id: 1 })
  expect(play(core, { kind: 'timeout', timer: 'retry' })).toEqual([])
})

test('a voter that reaches no majority asks the nodes outside its voters for the leader', () => {
  const { core } = follow(node(3, { bootstrap: [1, 2, 4, -2] }))
  const failPreVote = (unreachable: readonly number[]) => {
    for (const effect of play(core, { kind: 'timeout', timer: 'fetch' })) {
      if (effect.kind === 'send' && unreachable.includes(effect.to))
        play(core, { kind: 'request-failed', to: effect.to, request: effect.request })
    }
    return play(core, { kind: 'timeout', timer: 'election' }).filter(
      (effect) => effect.kind === 'send' && effect.to !== 1,
    )
  }
  expect(failPreVote([1])).toEqual([])
  const asked = failPreVote([1, 2])
  expect(asked).toMatchObject([{ to: 4, request: { kind: 'fetch', waitMs: 0 } }])
  const news = { error: 'FENCED_LEADER_EPOCH', epoch: epoch + 1, leaderId: 4 } as const
  const response = { ...emptyFetchResponse, ...news }
  play(core, { kind: 'response', from: 4, request: sent(asked)[0]!, response })
  expect(core).toMatchObject({ role: 'follower', leaderId: 4 })
})

test('a rejoining voter neither votes nor writes its state until it has rejoined', () => {
  const { core } = follow(createRejoining())
  const log = { lastEpoch: epoch, lastOffset: 10n }
  const vote = { kind: 'vote', epoch: 6, voter: key(2), candidate: key(3), ...log } as const
  const ask = () => receive(core, { ...vote, preVote: false })
  const refusal = ask()
  expect(listWrites(refusal)).toEqual([])
  expect(refusal.find(({ kind }) => kind === 'answer')).toMatchObject({
    response: { granted: false },
  })
  expect(play(core, { kind: 'rejoined' })).toMatchObject([
    { kind: 'persist', state: { leaderEpoch: 6, votedFor: null } },
    { kind: 'arm', timer: 'election' },
  ])
  expect(ask().find(({ kind }) => kind === 'answer')).toMatchObject({ response: { granted: true } })
})

test('a voter that rejoins as a follower keeps its leader, and fetches under its own ID', () => {
  const { core, requests, respond } = follow(createRejoining())
  expect(play(core, { kind: 'rejoined' })).toEqual([
    { kind: 'persist', state: { leaderId: 1, leaderEpoch: epoch, votedFor: null } },
  ])
  respond(emptyFetchResponse)
  expect(requests).toMatchObject([{ replica: { id: -1 } }, { replica: key(2) }])
})
