/** Evidence that the input is being read in another way than its author meant. */
export interface Doubt {
  /** A run reports each kind once. */
  readonly kind:
    | 'whole file'
    | 'quoted field'
    | 'separator'
    | 'broken JSON'
    | 'header'
    | 'repeated header'
    | 'total'
  /** What happens to the input, as a clause. */
  readonly problem: string
  /** A sentence that names the option for each reading. */
  readonly advice: string
  /** Set if no option confirms the reading, so that refusing the input would leave no way on. */
  readonly isOnlyWarning?: true
}

export type OnDoubt = (doubt: Doubt) => void
