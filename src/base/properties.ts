import { isUtf8 } from 'node:buffer'
import { terminalText } from './terminal-text.ts'
import { decodeText, isUnicode } from './text.ts'

/**
 * Reads the text of a Java .properties file as java.util.Properties.load does. A key ends at the
 * first unescaped `=`, `:` or blank. `#` and `!` begin a comment. A backslash at the end of a line
 * continues the line; elsewhere it escapes a character or begins \uXXXX.
 */
export function parseProperties(text: string): Map<string, string> {
  const properties = new Map<string, string>()
  for (const line of logicalLines(text)) {
    const keyEnd = endOfKey(line)
    const valueStart = startOfValue(line, keyEnd)
    properties.set(unescaped(line.slice(0, keyEnd)), unescaped(line.slice(valueStart)))
  }
  return properties
}

/** Like `parseProperties`, but an error names the file. Its cause has Java's text. */
export function parsePropertiesFile(text: string, file: string): Map<string, string> {
  try {
    return parseProperties(text)
  } catch (cause) {
    const advice = 'Write a literal backslash as \\\\.'
    throw new SyntaxError(`${terminalText(file)}: ${(cause as Error).message} ${advice}`, { cause })
  }
}

/** Decodes and parses a whole .properties file. */
export const loadProperties = (bytes: Uint8Array, file: string): Map<string, string> =>
  parsePropertiesFile(decodeProperties(bytes, file), file)

// The UTF-8 bytes of one character beyond ASCII, read as ISO-8859-1.
const asUtf8 = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}/
// Control characters in ISO-8859-1. Windows-1252 has printable characters there, such as the euro
// sign.
const asWindows = /[\x80-\x9f]/

/**
 * Decodes a whole .properties file. Java reads ISO-8859-1, but most editors write UTF-8, so each
 * line is decoded as the one that it can be. Throws a SyntaxError with the file and the line if a
 * property can be both.
 */
export function decodeProperties(bytes: Uint8Array, file: string): string {
  if (isUnicode(bytes)) return decodeText(bytes, file)
  const lines = Buffer.from(bytes).toString('latin1').split('\n')
  return lines
    .map((line, index) => {
      const raw = Buffer.from(line, 'latin1')
      if (isUtf8(raw)) return raw.toString()
      const isComment = /^[ \t\f]*[#!]/.test(line)
      const fault = isComment ? null : ambiguity(line)
      if (fault === null) return line
      throw new SyntaxError(
        `${file}, line ${index + 1}: ${fault}; save the file as UTF-8, or write \\uXXXX`,
      )
    })
    .join('\n')
}

function ambiguity(line: string): string | null {
  if (asUtf8.test(line)) return 'some characters are written in UTF-8 and some in ISO-8859-1'
  const sign = asWindows.exec(line)?.[0]
  if (sign === undefined) return null
  const byte = sign.charCodeAt(0).toString(16)
  return `the byte 0x${byte} is a control character in ISO-8859-1 and another one in Windows-1252`
}

/** Writes properties in ASCII, because Java reads these files as ISO-8859-1. */
export function formatProperties(properties: Iterable<readonly [string, string]>): string {
  let text = ''
  for (const [key, value] of properties) {
    text += `${escaped(key).replace(/[ :=#!]/g, '\\$&')}=${escaped(value).replace(/^ /, '\\ ')}\n`
  }
  return text
}

function logicalLines(text: string): string[] {
  const lines: string[] = []
  let open: string | undefined
  for (const natural of text.split(/\r\n|\r|\n/)) {
    const line = natural.replace(/^[ \t\f]+/, '')
    if (open === undefined && (line === '' || line[0] === '#' || line[0] === '!')) continue
    const whole = (open ?? '') + line
    const isContinued = /\\*$/.exec(line)![0].length % 2 === 1
    open = isContinued ? whole.slice(0, -1) : undefined
    if (!isContinued) lines.push(whole)
  }
  if (open !== undefined && open !== '') lines.push(open)
  return lines
}

function endOfKey(line: string): number {
  let at = 0
  while (at < line.length && !'=: \t\f'.includes(line[at]!)) at += line[at] === '\\' ? 2 : 1
  return Math.min(at, line.length)
}

/** The value starts after blanks, at most one `=` or `:`, and blanks again. */
function startOfValue(line: string, keyEnd: number): number {
  return keyEnd + /^[ \t\f]*[=:]?[ \t\f]*/.exec(line.slice(keyEnd))![0].length
}

const controls: { readonly [letter: string]: string } = { t: '\t', r: '\r', n: '\n', f: '\f' }

function unescaped(text: string): string {
  if (!text.includes('\\')) return text
  return text.replace(/\\(u([0-9a-fA-F]{4})|[\s\S])?/g, (_all, letter = '', hex?: string) => {
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16))
    if (letter === 'u') throw new SyntaxError('Malformed \\uxxxx encoding.')
    return controls[letter] ?? letter
  })
}

const letters: { readonly [character: string]: string } = {
  '\t': '\\t',
  '\r': '\\r',
  '\n': '\\n',
  '\f': '\\f',
  '\\': '\\\\',
}

const escaped = (text: string): string =>
  text.replace(/[^ -~]|\\/g, (each) => letters[each] ?? unicodeEscape(each))

const unicodeEscape = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
