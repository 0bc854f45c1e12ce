/** Many JSON writers escape all non-ASCII characters. People read and search for the characters. */

const startsLikeJson = /^\s*[[{"]/
const escapeSequence = /\\(?:ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|u[\da-f]{4}|[^u])/gi
/** Characters that are invisible, affect a terminal, or have to be escaped in JSON. */
const staysEscaped = /["\\\p{C}\p{Zl}\p{Zp}]/u

function parseEscape(sequence: string): string {
  try {
    return JSON.parse(`"${sequence}"`) as string
  } catch {
    return sequence
  }
}

/** Replaces all escape sequences, for a search. Text that isn't JSON is returned as it is. */
export function unescapeJson(text: string): string {
  if (!text.includes('\\') || !startsLikeJson.test(text)) return text
  return text.replace(escapeSequence, parseEscape)
}

/** Returns equivalent JSON with `ö` for `\u00f6`. The JSON may be truncated. */
export function revealCharacters(text: string): string {
  if (!text.includes('\\u') || !startsLikeJson.test(text)) return text
  return text.replace(escapeSequence, (sequence) => {
    const character = sequence[1] === 'u' ? parseEscape(sequence) : sequence
    return staysEscaped.test(character) ? sequence : character
  })
}

export type Matcher = Pick<RegExp, 'test'>

/** Whether the pattern matches the text as it's stored, or what its JSON strings contain. */
export function matchesText(pattern: Matcher, text: string): boolean {
  if (pattern.test(text)) return true
  const unescaped = unescapeJson(text)
  return unescaped !== text && pattern.test(unescaped)
}
