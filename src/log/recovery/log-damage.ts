/** What was wrong with a log when it was opened. */
export interface LogDamage {
  readonly missing: MissingRecords[]
  /** The derived files that were rebuilt. */
  readonly repairs: string[]
  /** What `setAside` said about the bytes that were cut. */
  keptCopy: string | null
}

export interface MissingRecords {
  readonly from: bigint
  /** Exclusive. Null if nothing tells how many there were. */
  readonly to: bigint | null
  readonly reason: string
  /** `to` is a batch's offset, which no checksum covers, so it may be the damage itself. */
  readonly isEndUnchecked?: boolean
  /**
   * What else would explain it: compaction, a recent copy of a compacted log, damage to the only
   * checkpoint that says so, or a deletion after the rollback that restored them. Absent if nothing
   * would.
   */
  readonly unless?: 'compacted' | 'copied' | 'wrong-checkpoint' | 'deleted-again'
}
