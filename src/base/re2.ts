/** Regular expressions in the syntax of RE2, which match any text in linear time. */
import type * as Library from 're2js'
import { lazily } from './lazy.ts'

let library: typeof Library | undefined

export interface Re2 {
  readonly groupCount: number
  /** The numbers of the groups that have a name, such as `(?<name>.*)`. */
  readonly groupNames: { readonly [name: string]: number }
  /** The whole text must match. */
  matches(text: string): boolean
  /** A part of the text must match. */
  occursIn(text: string): boolean
  /** Replaces each match. `replacement` gets the match and its groups. */
  replaceAll(text: string, replacement: (groups: readonly string[]) => string): string
}

/** The expression, or what is wrong with it in the words of RE2/J, which Apache Kafka uses. */
export function re2(pattern: string): Re2 | { readonly fault: string } {
  library ??= lazily('re2js') as typeof Library
  const { RE2JS, RE2JSSyntaxException } = library
  try {
    return compiled(RE2JS.compile(pattern.replace(escaped, withoutNeedlessBackslash)))
  } catch (error) {
    if (!(error instanceof RE2JSSyntaxException)) throw error
    const fault = error.getDescription()
    return { fault: fault === 'unexpected )' ? 'regexp/syntax: internal error' : fault }
  }
}

const compiled = (pattern: Library.RE2JS): Re2 => ({
  groupCount: pattern.groupCount(),
  groupNames: pattern.namedGroups(),
  matches: (text) => pattern.matches(text),
  occursIn: (text) => pattern.test(text),
  replaceAll(text, replacement) {
    const matcher = pattern.matcher(text)
    let replaced = ''
    let end = 0
    while (matcher.find()) {
      const groups = Array.from({ length: matcher.groupCount() + 1 }, (_, group) =>
        String(matcher.group(group) ?? ''),
      )
      replaced += text.slice(end, matcher.start()) + replacement(groups)
      end = matcher.end()
    }
    return replaced + text.slice(end)
  },
})

const escaped = /\\Q.*?(?:\\E|$)|\\(.)/gsu

/** RE2/J accepts a backslash before any character outside of ASCII. This library does not. */
const withoutNeedlessBackslash = (whole: string, char = ''): string =>
  char > '\x7f' ? char : whole
