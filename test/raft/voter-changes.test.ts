/** When a leader accepts a change of the voters, and when it answers (KIP-853). */
import { expect, test } from 'vitest'
import type { RaftEffect } from '../../src/raft/messages.ts'
import type { RaftNode } from '../../src/raft/node.ts'
import { truncateVoters, votersBelow } from '../../src/raft/voter-history.ts'
import type { VoterChange } from '../../src/raft/voters.ts'
import {
  answerVote,
  campaign,
  establishedLeader,
  fetchFrom,
  follower,
  key,
  node,
  play,
  sent,
  voters,
} from './nodes.ts'

const voter = (id: number, fields = {}) => ({ ...voters[0]!, ...key(id), ...fields })
const add = (id: number, fields = {}): VoterChange => ({ kind: 'add', voter: voter(id, fields) })
const update = (id: number, fields = {}): VoterChange => ({
  kind: 'update',
  voter: voter(id, fields),
})
const remove = (id: number, fields = {}): VoterChange => ({
  kind: 'remove',
  key: voter(id, fields),
})
const upgrade: VoterChange = { kind: 'upgrade', kraftVersion: 1, voters }
const otherDisk = { directoryId: 'other' }
const moved = { endpoints: [{ name: 'C', host: 'h', port: 1 }] }

const ask = (core: RaftNode, change: VoterChange, ackWhenCommitted = true) =>
  play(core, { kind: 'change-voters', requestId: 9, change, ackWhenCommitted, timeoutMs: 100 })
const listAnswers = (effects: RaftEffect[]) =>
  effects.flatMap((effect) => (effect.kind === 'answer-change' ? effect.error : []))

/** Observer 4 has caught up, 5 never has, and 6 did long ago. */
function lead(voterSet = {}): RaftNode {
  const core = establishedLeader()
  fetchFrom(core, 4)
  fetchFrom(core, 5, { fetchOffset: 3n, lastFetchedEpoch: 5 })
  fetchFrom(core, 6)
  core.leading!.replicas.get(6)!.caughtUpAt = 1
  core.voterSets = [{ ...core.voterSets[0]!, ...voterSet }]
  core.voters = core.voterSets[0]!.voters
  return core
}

test.each<[string, VoterChange, string, (() => RaftNode)?]>([
  ['a taken ID', add(2, otherDisk), 'DUPLICATE_VOTER'],
  ['a voter that is too old', add(4, { kraftVersion: { min: 0, max: 0 } }), 'INVALID_REQUEST'],
  ['a voter that is too new', update(2, { kraftVersion: { min: 2, max: 2 } }), 'INVALID_REQUEST'],
  ['a disk that never fetched', add(4, otherDisk), 'REQUEST_TIMED_OUT'],
  ['a lagging observer', add(5), 'REQUEST_TIMED_OUT'],
  ['a silent observer', add(6), 'REQUEST_TIMED_OUT'],
  ['an unknown node', add(7), 'REQUEST_TIMED_OUT'],
  ['an update of another disk', update(2, otherDisk), 'VOTER_NOT_FOUND'],
  ['a removal of another ID', remove(2, { id: 4 }), 'VOTER_NOT_FOUND'],
  ['a removal of the last voter', remove(3), 'VOTER_NOT_FOUND', () => lead({ voters: [voter(3)] })],
  ['a second upgrade', upgrade, 'INVALID_UPDATE_VERSION'],
  ['a change of static voters', remove(1), 'UNSUPPORTED_VERSION', () => lead({ kraftVersion: 0 })],
  [
    'a change after an uncommitted one',
    remove(1),
    'REQUEST_TIMED_OUT',
    () => lead({ offset: 11n }),
  ],
  [
    'a change before its first commit',
    remove(1),
    'REQUEST_TIMED_OUT',
    () => campaign('leader').core,
  ],
  ['a change as a follower', remove(1), 'NOT_LEADER_OR_FOLLOWER', () => follower(2)],
])('a node refuses %s', (_, change, error, create = lead) => {
  expect(ask(create(), change)).toMatchObject([{ kind: 'answer-change', error }])
})

test.each([
  { change: add(4), after: [...voters, voter(4)] },
  { change: remove(1), after: [voter(2), voter(3)] },
  { change: update(2, moved), after: [voter(1), voter(2, moved), voter(3)] },
  { change: upgrade, after: voters, kraftVersion: 0 },
])('a leader appends the voters after $change.kind', ({ change, after, kraftVersion = 1 }) => {
  expect(ask(lead({ kraftVersion }), change)).toEqual([
    {
      kind: 'append-voters',
      epoch: 6,
      kraftVersion: 1,
      voters: after,
      upgrade: kraftVersion === 0,
    },
    { kind: 'arm', timer: 'change', at: 1100 },
  ])
})

const commit = (core: RaftNode) => [
  ...play(core, { kind: 'flushed', endOffset: 12n }),
  ...fetchFrom(core, 2),
]
const timeOut = (core: RaftNode) => play(core, { kind: 'timeout', timer: 'change' })
const resign = (core: RaftNode) => play(core, { kind: 'resign' })

test.each([
  ['commits', true, [commit, timeOut], ['', 'NONE', '']],
  ['times out', true, [timeOut, timeOut, commit], ['', 'REQUEST_TIMED_OUT', '', '']],
  ['loses its leader', true, [resign], ['', 'NOT_LEADER_OR_FOLLOWER']],
  ['needs no commit', false, [commit], ['NONE', '']],
])('a change that %s is answered once, and blocks the next', (_, waits, steps, answers) => {
  const core = lead()
  const first = ask(core, remove(1), waits)
  expect(listAnswers(ask(core, add(4)))).toEqual(['REQUEST_TIMED_OUT'])
  const voterSet = { offset: 11n, kraftVersion: 1, voters: voters.slice(1) }
  first.push(...play(core, { kind: 'voters-appended', voterSet, endOffset: 12n }))
  const all = [first, ...steps.map((step) => step(core))]
  expect(all.map((effects) => listAnswers(effects).join())).toEqual(answers)
})

test.each([
  [5n, 1],
  [6n, 2],
  [9n, 2],
  [10n, 3],
])('a snapshot or truncation at %i has the %i voters before it', (offset, count) => {
  const voterSets = [0n, 5n, 9n].map((offset, index) => ({
    offset,
    kraftVersion: 1,
    voters: voters.slice(0, index + 1),
  }))
  const history = { voterSets, voters }
  expect(votersBelow(history, offset).voters).toHaveLength(count)
  truncateVoters(history, offset)
  expect(history.voters).toHaveLength(count)
})

/** Has the leader append a record at offset 11, and then a change of the voters at 12. */
function appendChange(core: RaftNode, change: VoterChange, after: typeof voters): RaftEffect[] {
  play(core, { kind: 'appended', endOffset: 12n })
  ask(core, change)
  const voterSet = { offset: 12n, kraftVersion: 1, voters: after }
  return play(core, { kind: 'voters-appended', voterSet, endOffset: 13n })
}

test('a leader that removes itself answers and resigns only once that record is committed', () => {
  const core = lead()
  appendChange(core, remove(3), [voter(1), voter(2)])
  play(core, { kind: 'flushed', endOffset: 13n })
  const reach = (fetchOffset: bigint, ids: number[]) => {
    const answers = listAnswers(ids.flatMap((id) => fetchFrom(core, id, { fetchOffset })))
    return [core.highWatermark, core.role, answers]
  }
  expect(reach(12n, [1, 2])).toEqual([12n, 'leader', []])
  // The leader's own copy no longer counts.
  expect(reach(13n, [1])).toEqual([12n, 'leader', []])
  expect(reach(13n, [2])).toEqual([13n, 'resigned', ['NONE']])
})

test('after a change, a leader announces itself to the voters that have never fetched', () => {
  const core = lead()
  const response = { kind: 'begin-epoch', error: 'NONE', epoch: 6, leaderId: 3 } as const
  const request = { kind: 'begin-epoch', epoch: 6, voter: key(1), leaderId: 3 } as const
  play(core, { kind: 'response', from: 1, request, response })
  expect(sent(appendChange(core, add(4), [...voters, voter(4)]))).toEqual([request])
})

test('voters that are appended after a resignation count, because they are in the log', () => {
  const core = lead()
  ask(core, remove(1))
  resign(core)
  const voterSet = { offset: 11n, kraftVersion: 1, voters: voters.slice(1) }
  expect(play(core, { kind: 'voters-appended', voterSet, endOffset: 12n })).toEqual([])
  expect(core).toMatchObject({ voters: voterSet.voters, log: { endOffset: 12n } })
})

/** Node 3, whose last record, at offset 9, removes it from the voters. */
function createRemovedVoter(highWatermark: bigint): RaftNode {
  const voterSets = [
    { offset: 0n, kraftVersion: 1, voters },
    { offset: 9n, kraftVersion: 1, voters: voters.slice(0, 2) },
  ]
  const core = node(3, { voterSets, highWatermark })
  play(core, { kind: 'started' })
  return core
}

test("a voter stands until its removal is committed, but doesn't count its own vote", () => {
  const timeout = { kind: 'timeout', timer: 'fetch' } as const
  expect(sent(play(createRemovedVoter(10n), timeout))).toEqual([])
  const core = createRemovedVoter(9n)
  const [request] = sent(play(core, timeout))
  answerVote(core, request!, true, 2)
  expect(core.role).toBe('prospective')
  answerVote(core, request!, true, 1)
  expect(core.role).toBe('candidate')
})
