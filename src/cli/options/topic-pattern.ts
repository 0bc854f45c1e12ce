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
