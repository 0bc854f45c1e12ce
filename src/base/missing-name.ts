import { findNearMiss } from './near-miss.ts'
import { nearest } from './nearest.ts'

export type NameKind = 'topic' | 'group' | 'group or topic' | 'subject' | 'cluster profile' | 'user'

/** The one sentence for a name that doesn't exist. It suggests the most similar known name. */
export function describeMissingName(
  kind: NameKind,
  name: string,
  known: Iterable<string> = [],
): string {
  return `there is no ${kind} ${name}${formatSuggestion(name, known)}`
}

/** The end of that sentence, `; did you mean orders?`. Empty if no name is similar. */
export function formatSuggestion(name: string, known: Iterable<string>): string {
  const others = [...known].filter((other) => other !== name)
  const meant = nearest(name, others) ?? findNearMiss(name, others)
  return meant === null ? '' : `; did you mean ${meant}?`
}
