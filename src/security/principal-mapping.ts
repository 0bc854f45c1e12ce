/**
 * `ssl.principal.mapping.rules` (KIP-371): which user a distinguished name stands for. A rule has a
 * regular expression, a replacement, and perhaps L or U for lower or upper case:
 *
 *   RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L, DEFAULT
 *
 * The first rule whose expression matches the whole name decides. The expressions are those of RE2,
 * because a client chooses the text that they are applied to.
 */
import { type Re2, re2 } from '../base/re2.ts'
import { KafkaError } from '../protocol/errors.ts'

export interface Rule {
  /** Null: DEFAULT, which leaves every name as it is. */
  readonly pattern: Re2 | null
  /** Texts, and the numbers of the groups between them. */
  readonly replacement: readonly (string | number)[]
  readonly letterCase: 'L' | 'U' | ''
}

const part = '((?:\\\\.|[^\\\\/])*)'
const ruleAndComma = new RegExp(`\\s*(?:(DEFAULT)|RULE:${part}/${part}/([LU]?)|)\\s*(?:,|$)`, 'sy')

/** Throws INVALID_CONFIG for a list that is not understood. */
export function parseRules(text: string): Rule[] {
  const rules: Rule[] = []
  ruleAndComma.lastIndex = 0
  while (ruleAndComma.lastIndex < text.length) {
    const start = ruleAndComma.lastIndex
    const found = ruleAndComma.exec(text)
    if (found === null) throw invalid(`${text.slice(start).trim()} is not a valid rule`)
    const [, isDefault, pattern, replacement = '', letterCase = ''] = found
    if (isDefault) rules.push({ pattern: null, replacement: [], letterCase: '' })
    if (pattern === undefined) continue
    const compiled = re2(pattern)
    if ('fault' in compiled) throw invalid(`${pattern}: ${compiled.fault}`)
    rules.push({
      pattern: compiled,
      replacement: partsOf(replacement, compiled),
      letterCase: letterCase as Rule['letterCase'],
    })
  }
  return rules
}

const invalid = (why: string) =>
  new KafkaError('INVALID_CONFIG', `ssl.principal.mapping.rules: ${why}`)

/** Null: no rule matches. */
export function mappedName(rules: readonly Rule[], distinguishedName: string): string | null {
  const rule = rules.find(({ pattern }) => pattern?.matches(distinguishedName) ?? true)
  if (rule === undefined) return null
  if (rule.pattern === null) return distinguishedName
  const name = rule.pattern.replaceAll(distinguishedName, (groups) =>
    rule.replacement.map((part) => (typeof part === 'number' ? groups[part] : part)).join(''),
  )
  if (rule.letterCase === '') return name
  return rule.letterCase === 'L' ? name.toLowerCase() : name.toUpperCase()
}

/**
 * As Java reads a replacement: `${name}` and `$1` are groups. With fewer than 12 groups, `$12` is
 * the first group and a 2. If the expression has groups, but not this one, Kafka takes `$7` for a
 * text. What Java refuses would make all clients the same user.
 */
function partsOf(replacement: string, { groupCount, groupNames }: Re2): (string | number)[] {
  const pieces = replacement.matchAll(/\\(.)|\$\{(\w+)\}|\$(\d+)|\$|[^\\$]+/gs)
  return [...pieces].flatMap(([piece, char, name, digits = '']) => {
    if (char !== undefined) return char
    if (!piece.startsWith('$')) return piece
    if (name !== undefined && Object.hasOwn(groupNames, name)) return groupNames[name]!
    for (let length = digits.length; length > 0; length--) {
      const group = Number(digits.slice(0, length))
      if (group <= groupCount) return [group, digits.slice(length)]
    }
    if (digits !== '' && groupCount > 0) return piece
    throw invalid(
      `${replacement}: ${piece} is not a group in the pattern (write \\$ for a dollar sign)`,
    )
  })
}
