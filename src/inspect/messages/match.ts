/** Finds what a search has found in a record, for lists that show only a part of each value. */
import { revealCharacters, unescapeJson } from '../../record-json/json-escapes.ts'
import {
  type Comparison,
  listComparisons,
  tryParseExpression,
} from '../../record-json/where-syntax.ts'
import type { MessageFilter, MessageView, PartView } from './types.ts'

/** The part of a record that fits the search, on one line. */
export interface Match {
  readonly part: 'key' | 'value' | 'header'
  /** The text before the match. A long one begins with `…`. */
  readonly before: string
  readonly text: string
  readonly after: string
}

/** A match may be at the end of a large value, so a search looks at so many bytes of each. */
export const matchBytesMax = 1024 * 1024

const beforeMax = 24
const afterMax = 400

/** Null if there is nothing to mark, such as for a condition on the offset. */
export function matchOf(
  { key, value, headers }: Pick<MessageView, 'key' | 'value' | 'headers'>,
  filter: MessageFilter,
): Match | null {
  const wanted = patternsOf(filter)
  const find = (part: Match['part'], text: string | null): Match | null => {
    if (text === null) return null
    for (const shown of new Set([revealCharacters(text), unescapeJson(text), text])) {
      for (const { part: only, pattern } of wanted) {
        const found = only === null || only === part ? pattern.exec(shown) : null
        if (found !== null && found[0] !== '') return around(part, shown, found)
      }
    }
    return null
  }
  const inHeader = () => {
    for (const header of headers) {
      const found = find('header', `${header.key}=${revealCharacters(textOf(header.value) ?? '')}`)
      if (found !== null) return found
    }
    return null
  }
  return find('value', textOf(value)) ?? find('key', textOf(key)) ?? inHeader()
}

function around(part: Match['part'], text: string, { index, 0: found }: RegExpExecArray): Match {
  const line = (some: string) => some.replaceAll(/\s+/g, ' ')
  const before = line(text.slice(Math.max(0, index - afterMax), index))
  const end = index + found.length
  return {
    part,
    before: before.length > beforeMax ? `…${before.slice(1 - beforeMax)}` : before,
    text: line(found.slice(0, afterMax)),
    after: line(text.slice(end, end + afterMax)),
  }
}

const textOf = (part: PartView | null): string | null =>
  part?.kind === 'binary' ? Buffer.from(part.text, 'base64').toString() : (part?.text ?? null)

interface Wanted {
  /** Null for every part of the record. */
  readonly part: Match['part'] | null
  readonly pattern: RegExp
}

function patternsOf({ text = '', ignoresCase = false, where = [] }: MessageFilter): Wanted[] {
  const patterns = where
    .flatMap((condition) => tryParseExpression(condition) ?? [])
    .flatMap(listComparisons)
    .flatMap(patternOf)
  if (text === '') return patterns
  return [{ part: null, pattern: new RegExp(escaped(text), ignoresCase ? 'iu' : 'u') }, ...patterns]
}

const escaped = (text: string) => text.replaceAll(/[\\^$.*+?()[\]{}|/]/g, '\\$&')

/** For a member of JSON, its name and its value. */
function patternOf({ field, operator, wanted }: Comparison): Wanted[] {
  if (operator?.startsWith('!')) return []
  const isText = operator === '='
  const name = /^\$.*?([^.[\]"']+)["']?(?:\[\d+\])*\]?$/.exec(field)?.[1]
  if (name !== undefined) {
    const value = isText ? `"?${escaped(wanted)}"?` : String.raw`(?:"(?:\\.|[^"\\])*"|[^\s,}\]]+)?`
    const source = String.raw`"${escaped(name)}"\s*:\s*${value}`
    return [{ part: 'value', pattern: new RegExp(source, 'u') }]
  }
  const header = /^headers?\.(.+)/.exec(field)?.[1]
  if (header !== undefined) {
    return [{ part: 'header', pattern: new RegExp(`^${escaped(header)}=[^]*`, 'u') }]
  }
  if ((field !== 'key' && field !== 'value') || !(isText || operator === '~')) return []
  return [{ part: field, pattern: new RegExp(isText ? escaped(wanted) : wanted, 'u') }]
}
