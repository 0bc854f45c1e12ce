import { javaError } from '../../exceptions.ts'
import {
  lineBreak,
  lineTerminators,
  literal,
  propertyClass,
  range,
  shorthands,
} from './characters.ts'

type Reader = {
  /** Code points, so that no surrogate pair is ever split. */
  readonly points: readonly number[]
  readonly source: string
  at: number
  flags: Flags
  /**
   * How many capturing groups were read. The translation names them g1, g2 and so on, because the
   * atomic groups add capturing groups of their own, which would shift numbers.
   */
  groups: number
  readonly names: Map<string, number>
  atomics: number
}

type Flags = {
  readonly ignoreCase: boolean
  readonly multiline: boolean
  readonly dotAll: boolean
  readonly comments: boolean
  readonly unixLines: boolean
}

/**
 * Translates an expression of java.util.regex into JavaScript's syntax with the `v` flag. Inline
 * flags such as `(?i)` are applied to each part of the translation, because JavaScript has no flags
 * for a part of an expression.
 */
export function translatePattern(source: string): string {
  const reader: Reader = {
    points: [...unquoted(source)].map((each) => each.codePointAt(0)!),
    source,
    at: 0,
    flags: {
      ignoreCase: false,
      multiline: false,
      dotAll: false,
      comments: false,
      unixLines: false,
    },
    groups: 0,
    names: new Map(),
    atomics: 0,
  }
  const text = parseAlternatives(reader)
  if (reader.at < reader.points.length) fail(reader, "Unmatched closing ')'", reader.at - 1)
  return text
}

// As in Java, the characters of `\Q…\E` are escaped before anything else is read.
function unquoted(source: string): string {
  return source.replaceAll(/\\Q(.*?)(?:\\E|$)|\\./gsu, (whole, quoted?: string) =>
    quoted === undefined ? whole : quoted.replaceAll(/[^a-zA-Z0-9\u0080-\u{10ffff}]/gu, '\\$&'),
  )
}

/** Reads up to the closing parenthesis or the end. Flags that are switched on inside end there. */
function parseAlternatives(reader: Reader): string {
  const outer = reader.flags
  let text = parseSequence(reader)
  while (peek(reader) === '|') {
    reader.at++
    text += `|${parseSequence(reader)}`
  }
  reader.flags = outer
  return text
}

function parseSequence(reader: Reader): string {
  let text = ''
  for (;;) {
    const char = peek(reader)
    if (char === '' || char === '|' || char === ')') return text
    text += parsePiece(reader, char)
  }
}

function parsePiece(reader: Reader, char: string): string {
  switch (char) {
    case '(': {
      const group = parseGroup(reader)
      return group.quantifiable ? parseQuantified(reader, group.text) : group.text
    }
    case '[':
      return parseQuantified(reader, parseClass(reader))
    case '\\':
      return parseQuantified(reader, parseEscape(reader))
    case '^':
      reader.at++
      return parseQuantified(reader, lineStart(reader.flags))
    case '$':
      reader.at++
      return parseQuantified(reader, lineEnd(reader.flags))
    case '.':
      reader.at++
      return parseQuantified(reader, dot(reader.flags))
    case '*':
    case '+':
    case '?':
      return fail(reader, `Dangling meta character '${char}'`, reader.at)
    case '{':
      return fail(reader, 'Illegal repetition', reader.at + 1)
    default:
      reader.at++
      return parseQuantified(reader, single(char.codePointAt(0)!, reader.flags))
  }
}

/** One character, or the class of its upper and lower case. */
function single(point: number, { ignoreCase }: Flags): string {
  const inside = range(point, point, ignoreCase)
  return inside === literal(point) ? inside : `[${inside}]`
}

const terminators = ({ unixLines }: Flags) => (unixLines ? '\\n' : lineTerminators)

function dot(flags: Flags): string {
  return flags.dotAll ? '[^]' : `[^${terminators(flags)}]`
}

function lineStart(flags: Flags): string {
  if (!flags.multiline) return '(?<![^])'
  return `(?:(?<![^])|(?<=[${terminators(flags)}])(?=[^]))`
}

function lineEnd(flags: Flags): string {
  const last = flags.unixLines ? '\\n' : `(?:\\r\\n|[${lineTerminators}])`
  if (!flags.multiline) return `(?=${last}?(?![^]))`
  return `(?=[${terminators(flags)}]|(?![^]))`
}

/** Reads the quantifier after an atom, if there is one: greedy, reluctant or possessive. */
function parseQuantified(reader: Reader, atom: string): string {
  const count = quantifier(reader)
  if (count === '') return atom
  const repeated = `(?:${atom})${count}`
  const next = peek(reader)
  if (next === '?') {
    reader.at++
    return `${repeated}?`
  }
  if (next === '+') {
    reader.at++
    return atomic(reader, repeated)
  }
  return repeated
}

/** JavaScript has no atomic groups, but it never backtracks into a lookahead. */
function atomic(reader: Reader, text: string): string {
  const name = `a${++reader.atomics}`
  return `(?=(?<${name}>${text}))\\k<${name}>`
}

function quantifier(reader: Reader): string {
  const char = peek(reader)
  if (char === '*' || char === '+' || char === '?') {
    reader.at++
    return char
  }
  return char === '{' ? parseCount(reader) : ''
}

const countMax = 0x7fffffff

function parseCount(reader: Reader): string {
  const open = reader.at
  if (!/^[0-9]$/.test(charAt(reader, open + 1))) fail(reader, 'Illegal repetition', open + 1)
  reader.at++
  const least = digits(reader)
  let most: number | undefined = least
  if (charAt(reader, reader.at) === ',') {
    reader.at++
    most = charAt(reader, reader.at) === '}' ? undefined : digits(reader)
  }
  if (charAt(reader, reader.at) !== '}') fail(reader, 'Unclosed counted closure', reader.at)
  if (most !== undefined && most < least) fail(reader, 'Illegal repetition range', reader.at)
  reader.at++
  return most === undefined ? `{${least},}` : `{${least},${most}}`
}

function digits(reader: Reader): number {
  let value = 0
  while (/^[0-9]$/.test(charAt(reader, reader.at))) {
    value = value * 10 + Number(charAt(reader, reader.at++))
    if (value > countMax) fail(reader, 'Illegal repetition range', reader.at - 1)
  }
  return value
}

/** Reads any group, from its opening parenthesis. Flags alone, `(?i)`, take no quantifier. */
function parseGroup(reader: Reader): { text: string; quantifiable: boolean } {
  reader.at++
  if (charAt(reader, reader.at) !== '?') return parseCapture(reader)
  const kind = charAt(reader, ++reader.at)
  reader.at++
  switch (kind) {
    case ':':
      return parseClosed(reader, '(?:')
    case '=':
    case '!':
      return parseClosed(reader, `(?${kind}`)
    case '>': {
      const inside = parseClosed(reader, '(?:').text
      return { text: `(?:${atomic(reader, inside)})`, quantifiable: true }
    }
    case '<':
      return lookBehindOrName(reader)
    default:
      reader.at--
      return inlineFlags(reader)
  }
}

function parseCapture(reader: Reader): { text: string; quantifiable: boolean } {
  const group = ++reader.groups
  return parseClosed(reader, `(?<g${group}>`)
}

function parseClosed(reader: Reader, opening: string): { text: string; quantifiable: boolean } {
  const inside = parseAlternatives(reader)
  if (peek(reader) !== ')') fail(reader, 'Unclosed group', reader.at)
  reader.at++
  // In JavaScript a lookaround takes no quantifier; in Java it does.
  return {
    text: /^\(\?<?[=!]/.test(opening) ? `(?:${opening}${inside}))` : `${opening}${inside})`,
    quantifiable: true,
  }
}

function lookBehindOrName(reader: Reader): { text: string; quantifiable: boolean } {
  const next = charAt(reader, reader.at)
  if (next === '=' || next === '!') {
    reader.at++
    return parseClosed(reader, `(?<${next}`)
  }
  const name = groupName(reader)
  if (reader.names.has(name)) {
    fail(reader, `Named capturing group <${name}> is already defined`, reader.at - 1)
  }
  const group = parseCapture(reader)
  reader.names.set(name, reader.groups)
  return group
}

const flagNames: { readonly [letter: string]: keyof Flags | null } = {
  i: 'ignoreCase',
  m: 'multiline',
  s: 'dotAll',
  x: 'comments',
  d: 'unixLines',
  // Unicode case and classes: accepted without effect.
  u: null,
  U: null,
}

function inlineFlags(reader: Reader): { text: string; quantifiable: boolean } {
  const outer = reader.flags
  let flags = outer
  let on = true
  for (;;) {
    const char = charAt(reader, reader.at++)
    if (char === ')') {
      reader.flags = flags
      return { text: '', quantifiable: false }
    }
    if (char === ':') {
      reader.flags = flags
      const group = parseClosed(reader, '(?:')
      reader.flags = outer
      return group
    }
    if (char === '-' && on) on = false
    else if (Object.hasOwn(flagNames, char)) {
      const name = flagNames[char]
      if (name != null) flags = { ...flags, [name]: on }
    } else fail(reader, 'Unknown inline modifier', reader.at - 1)
  }
}

/**
 * Reads `[…]` with its unions, nested classes, negation and intersections (`&&`). Under
 * JavaScript's `v` flag every operand of an intersection needs brackets of its own.
 */
function parseClass(reader: Reader): string {
  reader.at++
  const negated = charAt(reader, reader.at) === '^'
  if (negated) reader.at++
  const operands: string[] = []
  let members = ''
  let isFirst = true
  for (;;) {
    const char = peek(reader)
    if (char === '') fail(reader, 'Unclosed character class', reader.points.length - 1)
    if (char === ']' && !isFirst) break
    if (char === '&' && charAt(reader, reader.at + 1) === '&') {
      while (charAt(reader, reader.at) === '&') reader.at++
      if (members !== '') operands.push(`[${members}]`)
      members = ''
      isFirst = false
      continue
    }
    members += char === '[' ? parseClass(reader) : classMember(reader)
    isFirst = false
  }
  reader.at++
  if (members !== '') operands.push(`[${members}]`)
  if (operands.length === 0) fail(reader, 'Bad class syntax', reader.at - 2)
  return `[${negated ? '^' : ''}${operands.join('&&')}]`
}

function classMember(reader: Reader): string {
  const property = charAt(reader, reader.at) === '\\' ? classProperty(reader) : undefined
  if (property !== undefined) return property
  const from = classPoint(reader)
  const next = charAt(reader, reader.at + 1)
  const isRange = charAt(reader, reader.at) === '-' && next !== ']' && next !== '['
  if (!isRange) return range(from, from, reader.flags.ignoreCase)
  reader.at++
  if (next === '') fail(reader, 'Illegal character range', reader.points.length)
  if (next === '\\' && /^[dDsSwWhHvVpP]$/.test(charAt(reader, reader.at + 1))) {
    fail(reader, 'Illegal character range', reader.at + 1)
  }
  const to = classPoint(reader)
  if (to < from) fail(reader, 'Illegal character range', reader.at - 1)
  return range(from, to, reader.flags.ignoreCase)
}

function classPoint(reader: Reader): number {
  if (charAt(reader, reader.at) === '\\') return parseEscapedPoint(reader)
  return reader.points[reader.at++]!
}

/** Reads `\d`, `\W`, `\p{Alpha}` or `\PL` as a class. Reads nothing if the escape is another. */
function classProperty(reader: Reader): string | undefined {
  const letter = charAt(reader, reader.at + 1)
  const short = shorthandClass(letter)
  if (short !== undefined) {
    reader.at += 2
    return short
  }
  if (letter !== 'p' && letter !== 'P') return undefined
  reader.at += 2
  const name = propertyName(reader)
  const inside = propertyClass(name)
  if (inside === undefined) {
    fail(reader, `Unknown character property name {${name}}`, reader.at - 1)
  }
  return letter === 'p' ? `[${inside}]` : `[^${inside}]`
}

function propertyName(reader: Reader): string {
  const first = charAt(reader, reader.at++)
  if (first !== '{') return first
  let name = ''
  for (;;) {
    const char = charAt(reader, reader.at++)
    if (char === '') fail(reader, 'Unclosed character family', reader.points.length - 1)
    if (char === '}') return name
    name += char
  }
}

function shorthandClass(letter: string): string | undefined {
  const lower = letter.toLowerCase()
  const inside = Object.hasOwn(shorthands, lower) ? shorthands[lower] : undefined
  if (inside === undefined) return undefined
  return letter === lower ? `[${inside}]` : `[^${inside}]`
}

function parseEscape(reader: Reader): string {
  const char = charAt(reader, reader.at + 1)
  const anchors: { readonly [letter: string]: string } = {
    A: '(?<![^])',
    z: '(?![^])',
    Z: lineEnd({ ...reader.flags, multiline: false }),
    b: '\\b',
    B: '\\B',
    G: '(?<![^])',
    R: lineBreak,
    X: '(?:\\P{M}\\p{M}*)',
  }
  if (Object.hasOwn(anchors, char)) {
    reader.at += 2
    return anchors[char]!
  }
  if (/^[1-9]$/.test(char)) return backReference(reader)
  if (char === 'k') return parseNamedReference(reader)
  const property = classProperty(reader)
  if (property !== undefined) return `[${property}]`
  return single(parseEscapedPoint(reader), reader.flags)
}

// As in Java, a second digit belongs to the reference only if there are so many groups.
function backReference(reader: Reader): string {
  reader.at++
  let group = Number(charAt(reader, reader.at++))
  while (/^[0-9]$/.test(charAt(reader, reader.at))) {
    const longer = group * 10 + Number(charAt(reader, reader.at))
    if (longer > reader.groups) break
    group = longer
    reader.at++
  }
  // In Java a reference to a missing group never matches; in JavaScript it would match ''.
  return group > reader.groups ? '[]' : `(?:\\k<g${group}>)`
}

function parseNamedReference(reader: Reader): string {
  reader.at += 2
  if (charAt(reader, reader.at) !== '<') {
    fail(reader, "\\k is not followed by '<' for named capturing group", reader.at)
  }
  reader.at++
  const name = groupName(reader)
  const group = reader.names.get(name)
  if (group === undefined) {
    fail(reader, `named capturing group <${name}> does not exist`, reader.at - 1)
  }
  return `(?:\\k<g${group}>)`
}

function groupName(reader: Reader): string {
  let name = ''
  if (!/^[a-zA-Z]$/.test(charAt(reader, reader.at))) {
    fail(reader, 'capturing group name does not start with a Latin letter', reader.at)
  }
  while (/^[a-zA-Z0-9]$/.test(charAt(reader, reader.at))) name += charAt(reader, reader.at++)
  if (charAt(reader, reader.at++) !== '>') {
    fail(reader, "named capturing group is missing trailing '>'", reader.at - 1)
  }
  return name
}

const controls: { readonly [letter: string]: number } = {
  t: 9,
  n: 10,
  r: 13,
  f: 12,
  a: 7,
  e: 27,
}

/** Reads an escape, from its backslash, that stands for one character. */
function parseEscapedPoint(reader: Reader): number {
  reader.at++
  const at = reader.at
  const char = charAt(reader, at)
  reader.at++
  if (char === '') fail(reader, 'Unexpected internal error', at)
  if (Object.hasOwn(controls, char)) return controls[char]!
  switch (char) {
    case '0':
      return octal(reader)
    case 'x':
      return hexadecimal(reader)
    case 'u':
      return parseHex(reader, 4, 'Illegal Unicode escape sequence')
    case 'c': {
      const control = reader.points[reader.at++]
      if (control === undefined) fail(reader, 'Illegal control escape sequence', at)
      return control ^ 64
    }
    default:
      if (/^[a-zA-Z]$/.test(char)) fail(reader, 'Illegal/unsupported escape sequence', at)
      return reader.points[at]!
  }
}

function octal(reader: Reader): number {
  const text = /^(?:[0-3][0-7]{2}|[0-7]{1,2})/.exec(ahead(reader, 3))?.[0]
  if (text === undefined) fail(reader, 'Illegal octal escape sequence', reader.at)
  reader.at += text.length
  return Number.parseInt(text, 8)
}

function hexadecimal(reader: Reader): number {
  if (charAt(reader, reader.at) !== '{') {
    return parseHex(reader, 2, 'Illegal hexadecimal escape sequence')
  }
  reader.at++
  let text = ''
  while (/^[0-9a-fA-F]$/.test(charAt(reader, reader.at))) text += charAt(reader, reader.at++)
  const point = Number.parseInt(text, 16)
  if (point > 0x10ffff) fail(reader, 'Hexadecimal codepoint is too big', reader.at - 1)
  if (charAt(reader, reader.at) !== '}') {
    fail(reader, 'Unclosed hexadecimal escape sequence', reader.at - 1)
  }
  reader.at++
  return point
}

function parseHex(reader: Reader, size: number, fault: string): number {
  const text = /^[0-9a-fA-F]*/.exec(ahead(reader, size))![0]
  if (text.length < size) fail(reader, fault, reader.at + text.length)
  reader.at += size
  return Number.parseInt(text, 16)
}

function ahead(reader: Reader, size: number): string {
  return String.fromCodePoint(...reader.points.slice(reader.at, reader.at + size))
}

function fail(reader: Reader, description: string, index: number): never {
  const { source } = reader
  const where = index >= 0 ? ` near index ${index}` : ''
  const marked = index >= 0 && index < source.length
  const indent = source.slice(0, Math.max(index, 0)).replaceAll(/[^\t]/g, ' ')
  const pointer = marked ? `\n${indent}^` : ''
  throw javaError(
    'java.util.regex.PatternSyntaxException',
    `${description}${where}\n${source}${pointer}`,
  )
}

function peek(reader: Reader): string {
  if (reader.flags.comments) skipComments(reader)
  return charAt(reader, reader.at)
}

/** The character at an index, or '' after the end. */
function charAt(reader: Reader, at: number): string {
  const point = reader.points[at]
  return point === undefined ? '' : String.fromCodePoint(point)
}

function skipComments(reader: Reader): void {
  for (;;) {
    const char = charAt(reader, reader.at)
    if (/^[ \t\n\v\f\r]$/.test(char)) reader.at++
    else if (char === '#') {
      while (
        reader.at < reader.points.length &&
        !/[\n\r\u0085\u2028\u2029]/.test(charAt(reader, reader.at))
      ) {
        reader.at++
      }
    } else return
  }
}
