/** The subject or the context whose settings a request names. */
import { invalidSubject } from '../refusal.ts'
import type { Call } from '../request.ts'
import { contextOf, globalContext, isValidSubject, normalizeSubject } from '../subject-name.ts'

/** Empty for the default context. */
export const readScope = ({ parts }: Call): string => normalizeSubject(parts[0] ?? '')

/** Throws a Refusal. */
export function readWritableScope(call: Call): string {
  const text = call.parts[0] ?? ''
  if (!isValidSubject(text, { forSettings: true })) throw invalidSubject(text)
  return normalizeSubject(text)
}

/** The default and global contexts always have settings, even if none were set. */
export const hasDefault = (scope: string): boolean =>
  scope === '' || contextOf(scope) === globalContext
