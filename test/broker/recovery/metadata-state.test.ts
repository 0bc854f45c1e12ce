/** Whether a node may vote, and what happens to its metadata log. */
import { expect, test } from 'vitest'
import {
  canReplaceLog,
  decideStart,
  findStanding,
  findState,
  mustRejoin,
} from '../../../src/broker/recovery/metadata-state.ts'
import type { QuorumOrder } from '../../../src/broker/recovery/quorum-order.ts'
import type { Witness } from '../../../src/broker/recovery/witness.ts'

const voter: Witness = {
  flushedTo: '6',
  lastEpoch: 5,
  epoch: 5,
  leaderId: 2,
  otherVoters: 2,
  isRejoining: false,
}
const rejoining = { ...voter, isRejoining: true }
const oneOfTwo = { ...voter, otherVoters: 1 }
const log = { lastEpoch: 5, endOffset: '6' }
const lead: QuorumOrder = { kind: 'lead', epoch: 1005, log, mayHaveLost: false, cause: '' }
const rejoin = { kind: 'rejoin', log: null, isVoter: true, cause: '' } as const

test.each<[string, string, Witness | null, QuorumOrder | null]>([
  ['is new', 'voting', null, null],
  ['has found no damage', 'voting', voter, null],
  ['has given up its log', 'rejoining', rejoining, null],
  ['was ordered to lead', 'taking-over', voter, lead],
  ['crashed while it took over', 'taking-over', rejoining, lead],
  ['was ordered to keep its log', 'keeping-log', voter, { ...rejoin, log: 'keep' }],
  ['crashed while it replaced its log', 'replacing-log', rejoining, { ...rejoin, log: 'replace' }],
  ['has followed its order', 'rejoining', rejoining, rejoin],
  ['has caught up, and was a voter', 'returning', voter, rejoin],
  ['has caught up, and was an observer', 'voting', voter, { ...rejoin, isVoter: false }],
])('a node that %s is %s', (_, name, witness, order) => {
  expect(findState({ witness, order }).name).toBe(name)
})

test.each<[string, Witness | null, QuorumOrder | null, boolean, string]>([
  ['has no witness', null, null, false, 'refuses'],
  ['is the only voter', { ...voter, otherVoters: 0 }, null, true, 'refuses'],
  ['is one of three', voter, null, false, 'rejoins'],
  ['is one of two', oneOfTwo, null, false, 'votes'],
  ['is one of two in a local cluster', oneOfTwo, null, true, 'rejoins'],
  ['is one of two, with an order', oneOfTwo, rejoin, false, 'rejoins'],
  ['was already rejoining', { ...rejoining, otherVoters: 0 }, null, false, 'rejoins'],
])('what a node with a damaged log does if it %s', (_, witness, order, isLocal, expected) => {
  const files = { witness, order }
  const withEmptyLog = mustRejoin(files, { count: 1, isLocal }) ? 'rejoins' : 'votes'
  expect(canReplaceLog(files) ? withEmptyLog : 'refuses').toBe(expected)
})

test.each<[string, Witness | null, object, [epoch: number, leaderId: number, boolean]]>([
  ['agrees with the witness', voter, {}, [5, 2, false]],
  ['is newer than the witness', voter, { epoch: 6, leaderId: 3 }, [6, 3, false]],
  ['is older than the witness', voter, { epoch: 4 }, [5, -1, true]],
  ['names another leader', voter, { leaderId: 3 }, [5, -1, true]],
  ['names no leader', voter, { leaderId: -1 }, [5, -1, false]],
  ['is lost, like the witness', null, { hasLostState: true }, [5, 2, true]],
  ['is lost on one of two voters', oneOfTwo, { hasLostState: true, otherVoters: 1 }, [5, 2, false]],
  ['is intact on a rejoining node', rejoining, {}, [5, 2, true]],
])('where a node starts, and whether it rejoins, if quorum-state %s', (_, witness, fields, to) => {
  const loaded = { epoch: 5, leaderId: 2, otherVoters: 2, hasLostState: false, ...fields }
  const { epoch, leaderId, isRejoining } = decideStart(witness, loaded)
  expect([epoch, leaderId, isRejoining]).toEqual(to)
})

test('a node that was absent from a takeover knows its epoch from the order', () => {
  const standing = findStanding({
    witness: voter,
    order: { ...rejoin, log: 'replace', epoch: 1005 },
    directoryId: undefined,
    survey: { position: log, isWhole: true, voters: null },
    node: null,
    hasStoppedCleanly: true,
  })
  expect(standing).toMatchObject({ epoch: 1005, canVote: false, acknowledged: null })
})
