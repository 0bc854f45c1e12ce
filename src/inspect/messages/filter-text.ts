import type { MessageFilter } from './types.ts'

const condition = /^(\$|headers?\.|(key|value|partition|offset|timestamp)\s*[=!<>~])/

/**
 * Parses a condition of `--where`, or a text. As in vim, a text without capital letters ignores
 * case.
 */
export function filterOf(text: string): MessageFilter {
  if (condition.test(text)) return { where: [text] }
  return { text, ignoresCase: text === text.toLowerCase() }
}
