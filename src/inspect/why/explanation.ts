/** An explanation is offered only if the evidence has what it requires and nothing refutes it. */
import type { Candidate } from './cause.ts'

export interface Explanation<Sign extends string> extends Candidate {
  /** All of these must have been observed. */
  readonly requires?: readonly Sign[]
  /** None of these may have been observed. */
  readonly refutedBy?: readonly Sign[]
}

/** Keeps the order, which is that of likelihood. */
export const selectCandidates = <Sign extends string>(
  signs: Readonly<Record<Sign, boolean>>,
  explanations: readonly Explanation<NoInfer<Sign>>[],
): Candidate[] =>
  explanations.flatMap(({ requires = [], refutedBy = [], text, check }) =>
    requires.every((sign) => signs[sign]) && !refutedBy.some((sign) => signs[sign])
      ? { text, check }
      : [],
  )
