import { tryParseExpression } from '../../record-json/where-syntax.ts'
import type { MessageFilter } from './types.ts'

const condition = /^(\$|headers?\.|(key|value|partition|offset|timestamp)\s*[=!<>~])/

/**
 * Parses a condition of `--where`, or a text. As in vim, a text without capital letters ignores
 * case.
 */
export function filterOf(text: string): MessageFilter {
  if (condition.test(text) || isGroup(text)) return { where: [text] }
  return { text, ignoresCase: text === text.toLowerCase() }
}

/** `(offset=5)` may well be a text from a log, so a group needs `and`, `or` or a JSON field. */
function isGroup(text: string): boolean {
  const expression = text.startsWith('(') ? tryParseExpression(text) : null
  if (expression === null) return false
  if (expression.kind === 'comparison') return /^\$./.test(expression.field)
  return condition.test(text.replace(/^[\s(]+/, ''))
}
