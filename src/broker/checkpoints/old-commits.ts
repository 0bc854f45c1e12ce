/**
 * Commits of positions from before a rollback.
 *
 * A member that is processing records during a rollback commits their offsets afterwards. The
 * coordinator ignores such a commit if it can tell, which takes a replica of the partition and,
 * once the log has grown again, a leader epoch.
 *
 * Most clients keep their position in memory, and soon replace a stale commit. KafkaJS doesn't:
 * after OFFSET_OUT_OF_RANGE it commits −1 or −2, and continues from whatever the coordinator has
 * stored. That commit therefore stores the checkpoint's offset again.
 */
import type { completeRollback } from '../../protocol/apis/complete-rollback.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import type { HostedReplica } from '../replication/hosted-replica.ts'
import type { OldPositions } from './old-positions.ts'

type SavedGroups = RequestOf<typeof completeRollback>['groups']

interface CommittedOffset {
  readonly offset: bigint
  readonly leaderEpoch: number
  readonly metadata: string | null
}

interface Target {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
}

const noOffset: CommittedOffset = { offset: -1n, leaderEpoch: -1, metadata: null }

export class OldCommits {
  readonly #positions: OldPositions
  /** The checkpoint's offsets that no member has fallen back to yet. Null during a rollback. */
  #saved: Map<string, CommittedOffset> | null = null

  constructor(positions: OldPositions) {
    this.#positions = positions
  }

  beginRollback(): void {
    this.#saved = null
  }

  /** Called once the coordinator has stored the offsets of the checkpoint. */
  endRollback(groups: SavedGroups): void {
    this.#saved = new Map()
    for (const { groupId, offsets } of groups) {
      for (const { topic, partition, offset, leaderEpoch, metadata } of offsets) {
        this.#saved.set(toKey({ groupId, topic, partition }), { offset, leaderEpoch, metadata })
      }
    }
  }

  /** Returns what to store for a member's commit after a rollback. Null to store nothing. */
  correct(
    target: Target,
    hosted: HostedReplica | undefined,
    commit: CommittedOffset,
  ): CommittedOffset | null {
    if (commit.offset >= 0n) return hosted !== undefined && isOld(hosted, commit) ? null : commit
    // KafkaJS sends the same commit to seek to either end, and after retention has overtaken it.
    // Only the leader can tell these apart. Elsewhere, the first one counts as the rollback's.
    if (hosted?.leading === true && !this.#positions.hasLostReader(hosted)) return commit
    if (this.#saved === null) return null
    const key = toKey(target)
    const saved = this.#saved.get(key)
    this.#saved.delete(key)
    return saved ?? noOffset
  }
}

const toKey = ({ groupId, topic, partition }: Target): string => `${topic} ${partition} ${groupId}`

function isOld({ log, state }: HostedReplica, { offset, leaderEpoch }: CommittedOffset): boolean {
  // A replica that is not in sync may lack records that the member has read.
  if (!state.inSync.includes(state.brokerId)) return false
  if (leaderEpoch < 0) return offset > log.logEndOffset
  const { endOffset } = log.epochEndOffset(leaderEpoch)
  return endOffset >= 0n && endOffset < offset
}
