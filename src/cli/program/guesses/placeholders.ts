/** The words in capitals of `phrases.ts` and `flags.ts`, which stand for the user's own text. */
import { formatNames } from '../../../base/format-names.ts'
import { topicConfigs } from '../../../protocol/configs/topic.ts'

const duration = String.raw`(?:\d+(?:ms|[smhdw]))+`
const time = String.raw`-?${duration}|\d{9,13}|\d{4}-\d\d-\d\d(?:[T ][\d:.]+(?:Z|[+-][\d:]+)?)?|today|yesterday`
/** A time that other CLIs read as we do. To rpk, a date is in UTC, and `1h` is in the future. */
const instant = String.raw`\d{10}|\d{13}|\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)`
const header = String.raw`[\w.-]+`
/** Any text that doesn't look like an option. */
const text = '(?!--|-[A-Za-z]).+'
const name = String.raw`(?!-|\d+$)[^=\s]+?`

const forms = {
  N: String.raw`\d+`,
  M: String.raw`\d+`,
  /** A time in microseconds or nanoseconds. No partition has that many records. */
  NANOS: String.raw`\d{14,}`,
  SHIFT: String.raw`[-+]\d+`,
  PARTITION: String.raw`\d+`,
  /** Only the user can work it out. */
  TOTAL: '(?!)',
  TOPIC: name,
  /** A topic, on a command line that names no other. */
  LONE_TOPIC: String.raw`(?!localhost$)[A-Za-z_][\w.-]*`,
  GROUP: name,
  NAME: String.raw`(?!.+:\d+$)${name}`,
  TEXT: text,
  FILE: text,
  /** A file, where a format could stand too. */
  PATH: '(?!-)[^%]+',
  CONFIG: String.raw`[\w.-]+=.*`,
  TOPIC_CONFIG: `(?:${Object.keys(topicConfigs).join('|').replaceAll('.', '\\.')})=.*`,
  /** Text that means the same as a regular expression, as a glob and as itself. */
  WORDS: String.raw`[\p{L}\p{N}_][\p{L}\p{N}_ :@-]*`,
  HEADER: header,
  /** With an equals sign, `a:b=c` would already be a valid header. */
  VALUE: '[^=]*',
  HEADERS: `${header}[=:][^,]*(?:,${header}[=:][^,]*)*`,
  TOPICS: String.raw`\w[\w.-]*(?:,[\w.-]+)*`,
  SCHEMA: String.raw`.+\.(?:avsc|proto|json)`,
  DURATION: duration,
  TIME: time,
  START: `-${duration}|${instant}`,
  /** rpk counts a duration from the start of the range. */
  END: instant,
  HOST: String.raw`localhost|\d+\.\d+\.\d+\.\d+`,
  ADDRESS: String.raw`.+:\d+`,
  URL: 'https?://.+',
  KIND: formatNames.join('|'),
  /** Literal text for a format string. */
  SEPARATOR: String.raw`(?!--|-[A-Za-z])(?:[^%\\]|\\[nrt])+`,
  /** A separator without escapes. To rpk, braces after a field say how it's encoded. */
  SIGN: String.raw`(?!\{)[^%\\]+`,
  /** These are `TEXT` in another syntax. */
  ESCAPED: '(?!)',
  QUOTED: '(?!)',
} as const

export type Placeholder = keyof typeof forms
export type Bindings = { [Name in Placeholder]?: string }

const placeholder = new RegExp(
  `(${Object.keys(forms)
    .sort((a, b) => b.length - a.length)
    .join('|')})(?![A-Z])`,
  'g',
)

export const listPlaceholders = (template: string): Placeholder[] =>
  /^-[A-Z]$/.test(template) ? [] : ((template.match(placeholder) ?? []) as Placeholder[])

/** Matches a word against a form such as `s@TIME`. Null if it doesn't fit. */
export function matchForm(form: string, word: string): Bindings | null {
  const source = form
    .split(placeholder)
    .map((part, index) =>
      index % 2 === 1 ? `(?<${part}>${forms[part as Placeholder]})` : escapePattern(part),
    )
  // As in HTTP, the blanks after a header's colon are not part of its value.
  if (form.startsWith('HEADER:')) source[2] = ':[ \\t]*(?![ \\t])'
  const match = new RegExp(`^${source.join('')}$`, 'su').exec(word)
  if (match === null) return null
  const bindings: Bindings = { ...match.groups }
  const { TEXT: text } = bindings
  if (text === undefined) return bindings
  // In a condition, two single quotes stand for one.
  const quoted = /^(?!null$)[\w.-]+$/.test(text) ? text : `'${text.replaceAll("'", "''")}'`
  return { ...bindings, ESCAPED: escapePattern(text), QUOTED: quoted }
}

const escapePattern = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')

/** `joined` follows a switch's equals sign, as Go's CLIs allow: `--compact=false`. */
export const isSwitchedOn = (joined: string | undefined): boolean =>
  joined === undefined || /^(1|t|true)$/i.test(joined)

/** The values of an option. A list gives one for each of its items. */
export function fillValues(template: string, bindings: Bindings): string[] {
  const value = fill(template, bindings)
  if (template === 'TOPICS') return value.split(',')
  if (template !== 'HEADERS') return [value]
  return value.split(',').map((item) => item.replace(/=|:[ \t]*/, '='))
}

/**
 * Stands in for the placeholders that the user has yet to fill in, so that a line can be checked.
 */
export const fillBlank = (word: string): string =>
  /^(N|M|TOTAL|PARTITION)$/.test(word) ? '1' : word === 'CONFIG' ? 'name=value' : word

/** A placeholder without a value stays, for the user to fill in. */
export const fill = (template: string, bindings: Bindings): string =>
  template.replace(placeholder, (name) => bindings[name as Placeholder] ?? name)
