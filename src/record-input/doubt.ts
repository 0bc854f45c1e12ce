export type DoubtKind =
  | 'archive'
  | 'blank row'
  | 'broken JSON'
  | 'bytes'
  | 'CSV'
  | 'dash'
  | 'delimiter'
  | 'dump'
  | 'empty array'
  | 'format'
  | 'header'
  | 'ignored field'
  | 'indented text'
  | 'kept bytes'
  | 'lost field'
  | 'no records'
  | 'no value'
  | 'null marker'
  | 'null row'
  | 'own JSON'
  | 'pair'
  | 'repeated header'
  | 'replaced bytes'
  | 'second header'
  | 'seconds'
  | 'separator'
  | 'separator in JSON'
  | 'shared line'
  | 'start'
  | 'stray quote'
  | 'swallowed rows'
  | 'total'
  | 'UTF-16'
  | 'whole file'
  | `date in ${string}`

/** Evidence that the input is being read in another way than its author meant. */
export type Doubt = {
  /** A run reports each kind once. */
  readonly kind: DoubtKind
  /** What happens to the input, as a clause. */
  readonly problem: string
  /** A sentence that names the option for each reading. */
  readonly advice?: string | undefined
} & (
  | {
      /**
       * The default is a warning, in scripts too.
       *
       * - `remark`: only a terminal shows it, after the summary.
       * - `hint`: it's only shown to explain a later error, or the absence of records.
       */
      readonly level?: 'remark' | 'hint'
    }
  | Refusal
)

/** Strong evidence: the write stops before this line, unless an option confirms the reading. */
export interface Refusal {
  readonly level: 'refusal'
  readonly line: number
  /** Whether the lines would be stored as they are. That is no reason to end a flowing input. */
  readonly isLossless?: boolean
}

/** A doubt about a cell of a table. With a schema it's a refusal, unless `--delimiter` confirms it. */
export interface CellDoubt {
  readonly kind: DoubtKind
  /** Continues "line 3 has". */
  readonly finding: string
  /** How to export such cells so that they keep their meaning. */
  readonly advice: string
  /** When to confirm the reading, such as "If it is text". */
  readonly condition: string
}

export type OnDoubt = (doubt: Doubt) => void

/**
 * Whether the lines are typed, or come from a pipe whose checks are over. Stopping would then lose
 * the lines that follow, and break the program that writes them.
 */
export type IsFlowing = () => boolean
