/** The words in capitals of `phrases.ts` and `flags.ts`, which stand for the user's own text. */
import { formatNames } from '../../../base/format-names.ts'

const duration = String.raw`(?:\d+(?:ms|[smhdw]))+`
const time = String.raw`-?${duration}|\d{9,15}|\d{4}-\d\d-\d\d(?:[T ][\d:.]+(?:Z|[+-][\d:]+)?)?|today|yesterday`
/** Any text that doesn't look like an option. */
const text = '(?!--|-[A-Za-z]).+'
const name = String.raw`(?!-|\d+$)[^=\s]+?`

const forms = {
  N: String.raw`\d+`,
  M: String.raw`\d+`,
  SHIFT: String.raw`[-+]\d+`,
  PARTITION: String.raw`\d+`,
  /** Only the user can work it out. */
  TOTAL: '(?!)',
  TOPIC: name,
  /** A topic, on a command line that names no other. */
  LONE_TOPIC: String.raw`(?!localhost$)[A-Za-z_][\w.-]*`,
  GROUP: name,
  NAME: name,
  TEXT: text,
  FILE: text,
  /** A file, where a format could stand too. */
  PATH: '(?!-)[^%]+',
  CONFIG: String.raw`[\w.-]+=.*`,
  PAIR: '[^=,]+=[^,]*',
  SCHEMA: String.raw`.+\.(?:avsc|proto|json)`,
  DURATION: duration,
  TIME: time,
  UNTIL: time,
  HOST: String.raw`localhost|\d+\.\d+\.\d+\.\d+`,
  ADDRESS: String.raw`.+:\d+`,
  URL: 'https?://.+',
  KIND: formatNames.join('|'),
  SEPARATOR: '[^%]+',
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
      index % 2 === 1
        ? `(?<${part}>${forms[part as Placeholder]})`
        : part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'),
    )
  const match = new RegExp(`^${source.join('')}$`, 's').exec(word)
  return match === null ? null : { ...match.groups }
}

/** A placeholder without a value stays, for the user to fill in. */
export const fill = (template: string, bindings: Bindings): string =>
  template.replace(placeholder, (name) => bindings[name as Placeholder] ?? name)
