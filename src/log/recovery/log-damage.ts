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
  /**
   * What else would explain it: compaction, or damage to the only checkpoint that says so. Absent
   * if nothing would.
   */
  readonly unless?: 'compacted' | 'wrong-checkpoint'
}
