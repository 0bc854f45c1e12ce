/** The result of `jackdaw drill`. `--json` prints it, and the other reports are made from it. */

export type Problem = 'lost' | 'stuck' | 'reordered' | 'duplicated'

/** `inconclusive`: the fault never took effect, or its result can't be judged. */
export type Verdict = 'ok' | 'inconclusive' | Problem

export interface DrillReport {
  readonly version: 1
  readonly command: readonly string[]
  readonly seed: number
  /** ISO 8601. */
  readonly startedAt: string
  readonly durationMs: number
  /** What the service was seen to do, as a sentence. Null if it never got that far. */
  readonly service: string | null
  /** What the drills can't check for this service. */
  readonly notes: readonly string[]
  /**
   * If it has `failed`, there is no repeatable baseline, and no drill has run. If it's only
   * `inconclusive`, the output wouldn't show a loss, and no drill can pass.
   */
  readonly baseline: DrillResult
  readonly drills: readonly DrillResult[]
}

export interface DrillResult {
  /** Its name for `--only`. */
  readonly id: string
  readonly title: string
  /** What the drill does, in one sentence. */
  readonly description?: string
  readonly verdict: Verdict
  /** Duplicates fail only with `--exactly-once`. Otherwise their verdict is `ok`. */
  readonly failed: boolean
  /** One line. Empty if there is nothing to add to `ok`. */
  readonly summary: string
  /** The worst first. */
  readonly findings: readonly Finding[]
  /** The likely cause and its fix, a sentence each. Empty if the evidence supports none. */
  readonly advice: readonly string[]
  /** In order of time. Empty unless it has failed. */
  readonly events: readonly DrillEvent[]
  /** The service's output after the fault, or before an exit. Empty if the verdict is `ok`. */
  readonly log: readonly string[]
  readonly durationMs: number
}

export interface Finding {
  readonly problem: Problem
  readonly summary: string
  readonly count: number
  /** The first of the records. */
  readonly records: readonly RecordEvidence[]
}

export interface RecordEvidence {
  /** The input record, such as `orders 1:41`. Null if the output can't be traced to one. */
  readonly input: string | null
  /** Where the output belongs: a topic, or `--check`. Null if only the input is known. */
  readonly destination: string | null
  /** Of the output if there is a destination, otherwise of the input. */
  readonly key: string | null
  readonly value: string | null
}

export interface DrillEvent {
  /** Since the start of the run. */
  readonly atMs: number
  /** `drill`, `service`, or a client ID's role such as `consumer` and `producer`. */
  readonly actor: string
  readonly kind: 'fault' | 'process' | 'input' | 'fetch' | 'produce' | 'commit' | 'error'
  readonly text: string
  /** It's a fault or a crash, or concerns the first record of the first finding. */
  readonly isKey: boolean
}
