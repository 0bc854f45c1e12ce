/** `:.c1:orders-value` is the subject `orders-value` in the context `.c1`. */

export interface SubjectName {
  /** Begins with a dot. */
  readonly context: string
  /** Empty if the whole context is meant. */
  readonly name: string
}

export const defaultContext = '.'
/** Its compatibility level and mode are the defaults for all contexts. */
export const globalContext = '.__GLOBAL'
export const anyContext = ':*:'

export function parseSubject(text: string): SubjectName {
  if (!text.startsWith(':.')) return { context: defaultContext, name: text }
  const end = text.indexOf(':', 2)
  if (end < 0) return { context: text.slice(1), name: '' }
  return { context: text.slice(1, end), name: text.slice(end + 1) }
}

export const contextPrefix = (context: string): string =>
  context === defaultContext ? '' : `:${context}:`

/** The canonical spelling of a subject: `:.:orders` becomes `orders`. */
export function normalizeSubject(text: string): string {
  const { context, name } = parseSubject(text)
  return contextPrefix(context) + name
}

export const contextOf = (subject: string): string => parseSubject(subject).context

/** Resolves an unqualified reference or alias in the context of the subject that contains it. */
export function resolveSubject(subject: string, other: string): string {
  const { context, name } = parseSubject(other)
  return contextPrefix(context === defaultContext ? contextOf(subject) : context) + name
}

/** Whether the subject is in the context of `scope`. An empty scope matches all contexts. */
export function isWithin(subject: string, scope: string): boolean {
  const { context } = parseSubject(scope)
  return scope === '' || context === globalContext || context === contextOf(subject)
}

export function isValidSubject(text: string, { forSettings = false } = {}): boolean {
  if (/[\0-\x1f\x7f-\x9f]/.test(text)) return false
  const { context, name } = parseSubject(text)
  if (name === '__GLOBAL' || name === '__EMPTY') return false
  return forSettings || context !== globalContext
}
