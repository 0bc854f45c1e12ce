import { isException, javaError } from '../../compat/exceptions.ts'
import { javaPattern } from '../../compat/java/regex/pattern.ts'

/**
 * Parses the pattern of --topic. A comma separates alternatives. Blanks, and quotes around the
 * pattern, are ignored.
 */
export function topicPattern(
  text: string,
  problem = 'is an invalid regex.',
): { matches(name: string): boolean } {
  const pattern = text
    .trim()
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replace(/^["']+/, '')
    .replace(/["']+$/, '')
  try {
    return javaPattern(pattern)
  } catch (cause) {
    if (!isException(cause)) throw cause
    throw javaError('java.lang.RuntimeException', `${pattern} ${problem}`)
  }
}

/** Null unless the pattern looks like a shell's, in which a `*` or `?` stands alone. */
export function explainWildcard(pattern: string): string | null {
  if (!/^[\w.*?-]+$/.test(pattern) || !/[\w-][*?]/.test(pattern)) return null
  const meant = pattern.replace(/(?<!\.)\*/g, '.*').replaceAll('?', '.')
  return `a pattern is a regular expression, so try '${meant}'`
}

export const explainNoMatch = (pattern: string): string =>
  [`no topic matches "${pattern}"`, explainWildcard(pattern) ?? []].flat().join('; ')
