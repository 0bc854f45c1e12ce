/** One of three voters, in each role. */
import { expect } from 'vitest'
import type { RaftEffect, RaftEvent, RaftRequest } from '../../src/raft/messages.ts'
import type { RaftNode } from '../../src/raft/node.ts'
import { newNode, step } from '../../src/raft/raft.ts'

export const key = (id: number) => ({ id, directoryId: `directory-${id}` })
const kraftVersion = { min: 0, max: 1 }
export const voters = [1, 2, 3].map((id) => ({ ...key(id), endpoints: [], kraftVersion }))
export const epoch = 5

/** A voter in epoch 5, which node 1 leads. */
export function node(id: number, options: Partial<Parameters<typeof newNode>[0]> = {}): RaftNode {
  return newNode({
    key: key(id),
    voterSets: [{ offset: 0n, kraftVersion: 1, voters }],
    timing: {
      electionTimeoutMs: 300,
      electionBackoffMaxMs: 100,
      fetchTimeoutMs: 600,
      retryBackoffMs: 20,
      fetchWaitMs: 200,
    },
    log: { startOffset: 0n, endOffset: 10n, epochs: [{ epoch, startOffset: 0n }], snapshot: null },
    state: { leaderId: 1, leaderEpoch: epoch, votedFor: null },
    highWatermark: 10n,
    seed: 1,
    ...options,
  })
}

export const play = (core: RaftNode, event: RaftEvent): RaftEffect[] => step(core, event, 1000)
export const sent = (effects: readonly RaftEffect[]): RaftRequest[] =>
  effects.flatMap((each) => (each.kind === 'send' ? [each.request] : []))
export const listTimers = (effects: readonly RaftEffect[]) =>
  effects.flatMap((effect) => (effect.kind === 'arm' ? effect.timer : []))
export const receive = (core: RaftNode, request: RaftRequest): RaftEffect[] =>
  play(core, { kind: 'request', requestId: 7, request })

/** Node 1's response to a fetch for which it has nothing new. */
export const emptyFetchResponse = {
  kind: 'fetch',
  error: 'NONE',
  epoch,
  leaderId: 1,
  highWatermark: 10n,
  startOffset: 0n,
  diverging: null,
  snapshotId: null,
  records: null,
} as const

/** A follower of node 1. Node 1 has answered its first fetch. */
export function follower(id: number): RaftNode {
  const core = node(id)
  const [fetch] = sent(play(core, { kind: 'started' }))
  expect(fetch).toMatchObject({ kind: 'fetch' })
  play(core, { kind: 'response', from: 1, request: fetch!, response: emptyFetchResponse })
  expect(core.role).toBe('follower')
  return core
}

export function answerVote(
  core: RaftNode,
  request: RaftRequest,
  granted: boolean,
  from = 2,
): RaftEffect[] {
  const response = {
    kind: 'vote',
    error: 'NONE',
    epoch: core.epoch,
    leaderId: -1,
    granted,
  } as const
  return play(core, { kind: 'response', from, request, response })
}

/** Node 3 on its way to leading epoch 6, and the last request that it sent. */
export function campaign(role: 'prospective' | 'candidate' | 'leader') {
  const core = follower(3)
  let [request] = sent(play(core, { kind: 'timeout', timer: 'fetch' }))
  while (core.role !== role) [request] = sent(answerVote(core, request!, true))
  return { core, request: request! }
}

export function fetchFrom(core: RaftNode, id: number, fields = {}): RaftEffect[] {
  const { epoch, log, highWatermark } = core
  const request = {
    kind: 'fetch',
    id: 1,
    epoch,
    replica: key(id),
    fetchOffset: log.endOffset,
    lastFetchedEpoch: epoch,
    highWatermark,
    waitMs: 0,
    ...fields,
  } as const
  return play(core, { kind: 'request', requestId: id, request })
}

/** Node 3, which has committed the first record of its epoch, at offset 10. */
export function establishedLeader(): RaftNode {
  const { core } = campaign('leader')
  play(core, { kind: 'flushed', endOffset: 11n })
  fetchFrom(core, 2)
  expect(core.highWatermark).toBe(11n)
  return core
}
