/** The messages between the nodes of the quorum, and the events and effects of one node. */
import type { ErrorName } from '../protocol/errors.ts'
import type { EpochStart, OffsetAndEpoch } from './log-view.ts'
import type { ReplicaKey, Voter, VoterChange, VoterSet } from './voters.ts'

export type ErrorCode = ErrorName | 'NONE'

/** Record batches, and what the core needs to know about them. The core never reads `bytes`. */
export interface Records {
  readonly baseOffset: bigint
  readonly endOffset: bigint
  readonly epochs: readonly EpochStart[]
  /** The control records about voters among them. */
  readonly voterRecords: readonly VoterControlRecord[]
  readonly bytes: Uint8Array
}

/** A KRaftVersion or Voters control record. A field that is missing keeps its earlier value. */
export interface VoterControlRecord {
  readonly offset: bigint
  readonly kraftVersion?: number
  readonly voters?: readonly Voter[]
}

export type RaftRequest =
  | {
      kind: 'vote'
      epoch: number
      /**
       * The voter that is asked. A node with the same id and another directory is another voter.
       */
      voter: ReplicaKey
      candidate: ReplicaKey
      lastEpoch: number
      lastOffset: bigint
      preVote: boolean
    }
  | { kind: 'begin-epoch'; epoch: number; voter: ReplicaKey; leaderId: number }
  | { kind: 'end-epoch'; epoch: number; leaderId: number; successors: readonly ReplicaKey[] }
  | {
      kind: 'fetch'
      /** Matches the response to the request on the sender's side. It is not sent. */
      id: number
      epoch: number
      replica: ReplicaKey
      fetchOffset: bigint
      lastFetchedEpoch: number
      /**
       * The follower's high watermark. The leader answers at once if its own is higher (KIP-1166).
       */
      highWatermark: bigint
      waitMs: number
    }
  | {
      kind: 'fetch-snapshot'
      id: number
      epoch: number
      replica: ReplicaKey
      snapshotId: OffsetAndEpoch
      position: number
    }

/** Every response carries the epoch and the leader that its sender knows; −1: no leader. */
interface ResponseHeader {
  error: ErrorCode
  epoch: number
  leaderId: number
}

export type FetchResponse = ResponseHeader & {
  kind: 'fetch'
  highWatermark: bigint
  startOffset: bigint
  diverging: OffsetAndEpoch | null
  snapshotId: OffsetAndEpoch | null
  records: Records | null
}

export type RaftResponse =
  | (ResponseHeader & { kind: 'vote'; granted: boolean })
  | (ResponseHeader & { kind: 'begin-epoch' })
  | (ResponseHeader & { kind: 'end-epoch' })
  | FetchResponse
  | (ResponseHeader & {
      kind: 'fetch-snapshot'
      snapshotId: OffsetAndEpoch
      size: number
      position: number
      bytes: Uint8Array
    })

export type Timer =
  | 'election'
  | 'fetch'
  | 'retry'
  | 'check-quorum'
  | 'begin-epoch'
  | 'fetch-wait'
  | 'change'

/** `requestId` matches an `answer` effect to the request that it answers. */
export type RaftEvent =
  | { kind: 'started' }
  | { kind: 'timeout'; timer: Timer }
  | { kind: 'request'; requestId: number; request: RaftRequest }
  | { kind: 'response'; from: number; request: RaftRequest; response: RaftResponse }
  | { kind: 'request-failed'; to: number; request: RaftRequest }
  /**
   * The peer's process has ended: its connection has closed, or a new one was refused. This arrives
   * sooner than a timeout.
   */
  | { kind: 'peer-disconnected'; id: number }
  /** The leader's own log was appended to; `flushed` follows once that is on disk. */
  | { kind: 'appended'; endOffset: bigint }
  | { kind: 'flushed'; endOffset: bigint }
  | { kind: 'snapshot-taken'; snapshotId: OffsetAndEpoch; startOffset: bigint }
  /** The caller has installed a snapshot. `voterSet` holds the voters that the snapshot names. */
  | { kind: 'snapshot-installed'; voterSet: VoterSet }
  | {
      kind: 'change-voters'
      requestId: number
      change: VoterChange
      /** If false, the request is answered as soon as the change is in the log. */
      ackWhenCommitted: boolean
      timeoutMs: number
    }
  /** The records of an `append-voters` effect are in the log. */
  | { kind: 'voters-appended'; voterSet: VoterSet; endOffset: bigint }
  /** A node that had lost state has a record that the others have committed since, without it. */
  | { kind: 'rejoined' }
  /** The node is about to stop. A leader hands over its leadership. */
  | { kind: 'resign' }

export interface QuorumState {
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly votedFor: ReplicaKey | null
}

export type RaftEffect =
  // Writes. The caller completes them in this order before it sends anything.
  | { kind: 'persist'; state: QuorumState }
  /**
   * `voterSet` adds a KRaftVersion and a Voters record to the same batch. It is set when only the
   * formatted directory has named the voters so far.
   */
  | {
      kind: 'append-leader-change'
      epoch: number
      granting: readonly ReplicaKey[]
      voterSet: VoterSet | null
    }
  /**
   * `upgrade` puts a KRaftVersion record first in the same batch. The caller answers at once with
   * the event `voters-appended`.
   */
  | {
      kind: 'append-voters'
      epoch: number
      kraftVersion: number
      voters: readonly Voter[]
      upgrade: boolean
    }
  | { kind: 'append'; records: Records }
  | { kind: 'truncate'; offset: bigint }
  | { kind: 'write-snapshot'; snapshotId: OffsetAndEpoch; position: number; bytes: Uint8Array }
  /** The snapshot is complete and replaces the log. */
  | { kind: 'install-snapshot'; snapshotId: OffsetAndEpoch }
  // Messages, timers and news.
  | { kind: 'send'; to: number; request: RaftRequest }
  | { kind: 'answer'; requestId: number; response: RaftResponse }
  /** The caller adds the records from `fetchOffset` on to the response. */
  | { kind: 'answer-with-records'; requestId: number; fetchOffset: bigint; response: FetchResponse }
  | {
      kind: 'answer-with-snapshot'
      requestId: number
      snapshotId: OffsetAndEpoch
      position: number
    }
  | { kind: 'answer-change'; requestId: number; error: ErrorCode; message: string | null }
  | { kind: 'arm'; timer: Timer; at: number }
  | { kind: 'disarm'; timer: Timer }
  /** −1: there is no leader, or this node does not know it. */
  | { kind: 'leader'; leaderId: number; epoch: number }
  | { kind: 'high-watermark'; offset: bigint }
  /**
   * The leader lacks committed records from this offset on, so its voters have lost files. This
   * node has applied those records, and must stop.
   */
  | { kind: 'lost-commits'; offset: bigint }
