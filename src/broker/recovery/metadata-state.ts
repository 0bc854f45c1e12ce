/**
 * Decides whether a node may vote, and what happens to its metadata log. Its state follows from two
 * files, so it survives a crash: the witness, and the order that `jackdaw start` may have left.
 *
 *   voting ──┬─ finds damage ──────────────────────────────┐
 *            │                                             ▼
 *            ├─ order to rejoin ─┬─▶ keeping-log ───▶ rejoining ── has caught up ─┬─▶ voting
 *            │                   └─▶ replacing-log ────────┘                      │     ▲
 *            │                       (waits for a leader)                         └─▶ returning
 *            └─ order to lead ─────▶ taking-over ── has registered ──▶ voting
 *
 * A new order replaces the previous one in any state.
 */
import { zeroUuid } from '../../base/uuid.ts'
import type { RaftNode } from '../../raft/node.ts'
import type { Survey } from './metadata-survey.ts'
import {
  comparePositions,
  type LeadOrder,
  type QuorumOrder,
  type RejoinOrder,
  type Standing,
} from './quorum-order.ts'
import type { Witness } from './witness.ts'

export interface MetadataFiles {
  readonly witness: Witness | null
  readonly order: QuorumOrder | null
}

export type MetadataState =
  /** Nothing stops the node from voting, if it's a voter. */
  | { readonly name: 'voting' }
  /** It becomes the only voter, and goes on from its own log. */
  | { readonly name: 'taking-over'; readonly order: LeadOrder }
  /** Another node has the better log, and this one's is a prefix of it or will be truncated. */
  | { readonly name: 'keeping-log'; readonly order: RejoinOrder }
  /** Another node has taken over, and this one's log can't be compared with the new one. */
  | { readonly name: 'replacing-log'; readonly order: RejoinOrder }
  /** It may have forgotten a vote or a record, so it only observes until it has caught up. */
  | { readonly name: 'rejoining' }
  /** It has caught up after a takeover, and asks the leader to make it a voter again. */
  | { readonly name: 'returning' }

/** The other nodes that this one's configuration names. */
export interface KnownNodes {
  readonly count: number
  /** Whether they belong to a local cluster, which can go on without a majority. */
  readonly isLocal: boolean
}

/** With fewer, every majority includes the other voter, who remembers all that this one did. */
const othersToRejoinMin = 2

export function findState({ witness, order }: MetadataFiles): MetadataState {
  if (order?.kind === 'lead') return { name: 'taking-over', order }
  if (order?.log === 'keep') return { name: 'keeping-log', order }
  if (order?.log === 'replace') return { name: 'replacing-log', order }
  if (witness?.isRejoining) return { name: 'rejoining' }
  return { name: order?.isVoter ? 'returning' : 'voting' }
}

/** Whether some other voter can have a copy of a damaged log. */
export const canReplaceLog = ({ witness }: MetadataFiles): boolean =>
  witness !== null && (witness.otherVoters > 0 || witness.isRejoining)

/**
 * Whether a node that gives up its log also gives up its vote. Without `jackdaw start`, two voters
 * only get a leader if the damaged one votes.
 */
export function mustRejoin({ witness, order }: MetadataFiles, others?: KnownNodes): boolean {
  if (order !== null || others?.isLocal) return true
  return witness !== null && (witness.isRejoining || witness.otherVoters >= othersToRejoinMin)
}

/** Whether a node that has lost all its metadata files can catch up before it votes. */
export const canRejoin = ({ isLocal, count }: KnownNodes): boolean =>
  isLocal || count >= othersToRejoinMin

/** What a starting node has read from `quorum-state` and its log. */
export interface LoadedState {
  readonly epoch: number
  readonly leaderId: number
  readonly otherVoters: number
  /** `quorum-state` is missing or damaged. */
  readonly hasLostState: boolean
}

export interface StartDecision {
  readonly epoch: number
  readonly leaderId: number
  readonly otherVoters: number
  /** `quorum-state` is missing, damaged or older than the witness. */
  readonly mayHaveForgottenVote: boolean
  readonly isRejoining: boolean
}

export function decideStart(witness: Witness | null, loaded: LoadedState): StartDecision {
  const otherVoters = Math.max(witness?.otherVoters ?? 0, loaded.otherVoters)
  const isOutdated = witness !== null && contradicts(witness, loaded)
  const mayHaveForgottenVote = loaded.hasLostState || isOutdated
  return {
    epoch: isOutdated ? Math.max(loaded.epoch, witness.epoch) : loaded.epoch,
    leaderId: isOutdated ? -1 : loaded.leaderId,
    otherVoters,
    mayHaveForgottenVote,
    isRejoining:
      witness?.isRejoining === true || (mayHaveForgottenVote && otherVoters >= othersToRejoinMin),
  }
}

function contradicts(witness: Witness, { epoch, leaderId }: LoadedState): boolean {
  if (epoch !== witness.epoch) return epoch < witness.epoch
  return leaderId >= 0 && witness.leaderId >= 0 && leaderId !== witness.leaderId
}

export interface StandingFacts extends MetadataFiles {
  readonly directoryId: string | undefined
  readonly survey: Pick<Survey, 'position' | 'isWhole' | 'voters'>
  /** Null while the node hasn't opened its log. */
  readonly node: Pick<RaftNode, 'epoch' | 'isRejoining' | 'voters'> | null
  readonly hasStoppedCleanly: boolean
}

export function findStanding(facts: StandingFacts): Standing {
  const { witness, order, node, directoryId = zeroUuid } = facts
  const { position: log, isWhole, voters } = facts.survey
  const isReplacing = findState(facts).name === 'replacing-log'
  const flushed = witness && { lastEpoch: witness.lastEpoch, endOffset: witness.flushedTo }
  const acknowledged = flushed && comparePositions(flushed, log) > 0 ? flushed : log
  const isDamaged = acknowledged !== log || !isWhole || log.endOffset === '0'
  // The witness is never synced, so a power failure may take it back.
  const isWitnessed = flushed !== null && facts.hasStoppedCleanly
  const isUnknown = isReplacing || witness?.isRejoining || (isDamaged && !isWitnessed)
  return {
    directoryId,
    canVote: node !== null && !node.isRejoining,
    epoch: Math.max(node?.epoch ?? 0, witness?.epoch ?? 0, order?.epoch ?? 0, log.lastEpoch),
    log,
    isWhole: isWhole && !isReplacing,
    acknowledged: isUnknown ? null : acknowledged,
    voters: (voters ?? node?.voters ?? []).map(({ id, directoryId }) => ({ id, directoryId })),
  }
}
