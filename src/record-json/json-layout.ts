/** Lays out JSON for people: on one line if it fits, otherwise with a line for each member. */
import { revealCharacters } from './json-escapes.ts'
import { elementsOf, membersOf, spaced, withoutBlanks } from './json-text.ts'

/** Deeper objects and arrays stay on one line. */
const nestingMax = 64

/**
 * `json` must be an object or an array. Lines fit the width, unless a single name or value is
 * longer.
 */
export function jsonLayout(json: string, width: number): string[] {
  return linesOf(revealCharacters(withoutBlanks(json)), width, 0)
}

/** `json` must have no blanks between its parts. */
function linesOf(json: string, width: number, depth: number): string[] {
  const isObject = json.startsWith('{')
  const isContainer = isObject || json.startsWith('[')
  if (!isContainer || depth === nestingMax) return [spaced(json)]
  if (json.length <= width) {
    const line = spaced(json)
    if (line.length <= width) return [line]
  }
  const members = isObject
    ? membersOf(json).map(({ name, text }) => ({ head: `${JSON.stringify(name)}: `, text }))
    : elementsOf(json).map((text) => ({ head: '', text }))
  if (members.length === 0) return [json]
  const lines = [json[0]!]
  for (const [index, { head, text }] of members.entries()) {
    const comma = index < members.length - 1 ? ',' : ''
    const room = width - indent.length - head.length - comma.length
    const inner = linesOf(text, room, depth + 1)
    inner[0] = head + inner[0]!
    inner[inner.length - 1] += comma
    for (const line of inner) lines.push(indent + line)
  }
  lines.push(isObject ? '}' : ']')
  return lines
}

const indent = '  '
