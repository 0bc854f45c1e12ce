/** What a comparison has found. The lines contain names as the clusters sent them. */
export class Findings {
  /** Each one fails the verification. */
  readonly differences = new Set<string>()
  /** Harmless differences, and what couldn't be compared. */
  readonly notes = new Set<string>()
}

/** A topic's names in the source and in the target. */
export type TopicPair = { readonly topic: string; readonly name: string }
