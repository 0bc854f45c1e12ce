import { translatePattern } from './translate.ts'

/**
 * A regular expression in the syntax of java.util.regex, as --topic and --include take it. Throws
 * Java's PatternSyntaxException, with Java's text, if the syntax is wrong.
 */
export function javaPattern(source: string): JavaPattern {
  const translated = translatePattern(source)
  const regex = new RegExp(`^(?:${translated})$`, 'v')
  return {
    matches: (whole) => regex.test(whole),
    split: (text) => split(text, new RegExp(translated, 'gv')),
    tokens: (text) => tokens(text, translated),
  }
}

export type JavaPattern = {
  matches(whole: string): boolean
  /**
   * As String.split in Java: the pieces between the matches, without empty ones at the end. An
   * empty match at the start gives no piece.
   */
  split(text: string): string[]
  /** The tokens that java.util.Scanner finds with this pattern as its delimiter. */
  tokens(text: string): string[]
}

function split(text: string, regex: RegExp): string[] {
  const pieces: string[] = []
  let start = 0
  for (const match of text.matchAll(regex)) {
    const end = match.index + match[0].length
    if (end === 0 || (match[0] === '' && match.index === text.length)) continue
    pieces.push(text.slice(start, match.index))
    start = end
  }
  if (pieces.length === 0) return [text]
  pieces.push(text.slice(start))
  while (pieces.at(-1) === '') pieces.pop()
  return pieces
}

function tokens(text: string, translated: string): string[] {
  const [here, next] = [new RegExp(translated, 'vy'), new RegExp(translated, 'gv')]
  const found: string[] = []
  for (let at = 0; ; ) {
    here.lastIndex = at
    at += here.exec(text)?.[0].length ?? 0
    if (at >= text.length) return found
    next.lastIndex = at
    let match = next.exec(text)
    // An empty delimiter at the start of a token would make the token empty.
    if (match !== null && match[0] === '' && match.index === at) {
      next.lastIndex = at + 1
      match = next.exec(text)
    }
    const end = match?.index ?? text.length
    found.push(text.slice(at, end))
    at = end
  }
}
