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

/** The same for one name or several. */
export const describeMissingNames = (
  kind: 'topic' | 'group',
  names: readonly string[],
  known: Iterable<string>,
): string =>
  names.length === 1
    ? describeMissingName(kind, names[0]!, known)
    : `these ${kind}s don't exist: ${names.join(', ')}`

/** The end of that sentence, `; did you mean orders?`. Empty if no name is similar. */
export function formatSuggestion(name: string, known: Iterable<string>): string {
  const others = [...known].filter((other) => other !== name)
  const meant = nearest(name, others) ?? findNearMiss(name, others)
  return meant === null ? '' : `; did you mean ${meant}?`
}
