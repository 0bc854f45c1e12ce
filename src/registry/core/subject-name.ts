/** `:.c1:orders-value` is the subject `orders-value` in the context `.c1`. */

export interface SubjectName {
  /** Begins with a dot. */
  readonly context: string
  /** Empty: the name stands for the whole context. */
  readonly name: string
}

export const defaultContext = '.'
/** Its level and mode hold for all contexts that have none. */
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

/** One subject has one text: `:.:orders` is `orders`. */
export function normalizeSubject(text: string): string {
  const { context, name } = parseSubject(text)
  return contextPrefix(context) + name
}

export const contextOf = (subject: string): string => parseSubject(subject).context

/** A reference or an alias without a context means the context of the subject that has it. */
export function subjectBeside(subject: string, other: string): string {
  const { context, name } = parseSubject(other)
  return contextPrefix(context === defaultContext ? contextOf(subject) : context) + name
}

/**
 * Whether the subject belongs to the context that `scope` stands for. An empty scope stands for all
 * contexts.
 */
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
