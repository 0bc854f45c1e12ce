/** The result of `--save` and `--compare`. `--json` prints it, and the other reports use it. */

export interface SnapshotReport {
  readonly version: 1
  readonly action: 'save' | 'compare'
  readonly snapshot: string
  readonly command: readonly string[]
  /** ISO 8601. */
  readonly startedAt: string
  readonly durationMs: number
  readonly notes: readonly string[]
  /** If it has `failed`, the output isn't repeatable, and nothing was saved or compared. */
  readonly baseline: {
    readonly failed: boolean
    readonly summary: string
    /** The service's last lines of output. Empty unless it has failed. */
    readonly log: readonly string[]
  }
  readonly topics: readonly TopicReport[]
}

export interface TopicReport {
  readonly topic: string
  /** In the snapshot. */
  readonly records: number
  readonly unchanged: number
  /** The paths that aren't compared because they vary between runs. */
  readonly varying: readonly string[]
  /** The paths of `--ignore` that occur in this topic. */
  readonly ignored: readonly string[]
  /** What else isn't compared, such as `the order of $.tags`. */
  readonly uncompared: readonly string[]
  readonly changes: readonly Change[]
}

/** `varies`: the field was stable, and now differs between runs. */
export type ChangeKind = 'changed' | 'varies' | 'missing' | 'extra'

export interface Change {
  readonly kind: ChangeKind
  /** Null for a whole record. It may also be `partition`, `order` or `topic`. */
  readonly path: string | null
  /** The topic that missing records go to instead. */
  readonly movedTo: string | null
  readonly count: number
  /** All of them, in the order of the input. */
  readonly records: readonly ChangedRecord[]
}

export interface ChangedRecord {
  /** The input record, such as `orders 0:17`. Null if the output can't be traced to one. */
  readonly input: string | null
  /** The input record's file and line. */
  readonly origin: string | null
  /** The input record's ID, or else a key. */
  readonly id: string | null
  /** JSON as text, so that numbers keep all their digits. Null if it's absent. */
  readonly before: string | null
  readonly after: string | null
}
