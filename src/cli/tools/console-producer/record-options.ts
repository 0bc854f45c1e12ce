/** The parts of records that the command line supplies. */
import { plainWord } from '../../../base/shell-word.ts'
import { refused, ToolError } from '../../../compat/tool-error.ts'
import { isFile, readSmallFile } from '../../../host/files.ts'
import { rejectLongInput } from '../../../record-input/limits.ts'
import { elementsOf, type Member, membersOf } from '../../../record-json/json-text.ts'
import { listMemberNames } from '../../../record-json/object-kind.ts'
import { formatPart } from '../../../record-json/record-json.ts'
import type { Options } from '../../options/options.ts'
import type { Behaviour, Invocation } from '../../run/invocation.ts'
import { applies } from '../../run/terminal-rules.ts'
import { KeySeparator } from './separator.ts'

export const readerOptions = ['line-reader', 'reader-config', 'reader-property', 'property']
/** These options turn a bare value into a record. */
export const wrappingOptions = ['key', 'header', 'key-separator', 'empty-as-null']

/** Returns a record as a line of JSON. */
export type Wrap = (value: Buffer | null) => string

export const parseSeparator = (options: Options): KeySeparator | null =>
  options.has('key-separator') ? new KeySeparator(options.text('key-separator')!) : null

export function parseWrapping(options: Options, separator: KeySeparator | null): Wrap {
  const headers = JSON.stringify(options.all('header').map(parseHeader))
  const defaultKey = JSON.stringify(options.text('key') ?? null)
  const isEmptyNull = options.has('empty-as-null')
  const format = (part: Buffer | null) =>
    formatPart(isEmptyNull && part?.length === 0 ? null : part)
  return (line) => {
    const pair = line === null ? null : separator?.split(line)
    const key = pair ? format(pair[0]) : defaultKey
    return `{"key":${key},"value":${format(pair ? pair[1] : line)},"headers":${headers}}`
  }
}

/** Returns a function that appends the headers of `--header` to those of a JSON record. */
export function parseAddedHeaders(options: Options): (record: string) => string {
  const added = options.all('header').map(parseHeader)
  const formatMember = ({ name, text }: Member) => `${JSON.stringify(name)}:${text}`
  const append = (own = '[]') => {
    if (own.startsWith('['))
      return `[${[...elementsOf(own), ...added.map((header) => JSON.stringify(header))]}]`
    if (!own.startsWith('{')) return own
    const members = added.map(({ key, value }) => ({ name: key, text: JSON.stringify(value) }))
    return `{${[...membersOf(own), ...members].map(formatMember)}}`
  }
  return (record) => {
    // The parser reports what is wrong with anything but an object.
    if (listMemberNames(record) === null) return record
    const members = membersOf(record.trim())
    const text = append(members.findLast(({ name }) => name === 'headers')?.text)
    const others = members.filter(({ name }) => name !== 'headers')
    return `{${[...others, { name: 'headers', text }].map(formatMember)}}`
  }
}

function parseHeader(text: string): { key: string; value: string } {
  const equals = text.indexOf('=')
  if (equals < 0) throw refused(`--header must be NAME=VALUE, not "${text}"`)
  return { key: text.slice(0, equals), value: text.slice(equals + 1) }
}

/** −1 leaves every record to the partitioner. Undefined keeps the partitions of the input. */
export function parsePartition(options: Options): number | undefined {
  const text = options.text('partition')
  if (text === undefined || /^(-1|\d{1,9})$/.test(text))
    return text === undefined ? text : Number(text)
  throw refused(`--partition must be a partition number or -1, not "${text}"`)
}

export const hasGivenRecords = (options: Options, { isOwnCommand }: Behaviour): boolean =>
  ['value', 'no-value', 'file'].some((name) => options.has(name)) ||
  (isOwnCommand && options.operands.length > 0)

/**
 * The records of `--value`, `--no-value`, `--file` or `jackdaw produce TOPIC VALUE`, as lines of
 * JSON. Null if they come from standard input.
 */
export function listGivenRecords(
  { options, machine, behaviour, presentation }: Omit<Invocation, 'tool' | 'target'>,
  findFileBytesMax: () => number,
): string[] | null {
  if (!hasGivenRecords(options, behaviour)) return null
  const words = behaviour.isOwnCommand ? options.operands : []
  const values = [...options.all('value'), ...words]
  const files = options.all('file')
  const isEmpty = options.has('no-value')
  if (isEmpty && values.length > 0) throw refused('--no-value cannot be used with a value')
  if (files.length > 0 && (isEmpty || values.length > 0)) {
    throw refused(`--file cannot be used with ${isEmpty ? '--no-value' : 'a value'}`)
  }
  const idle = [...readerOptions, 'input-encoding'].find((name) => options.has(name))
  if (idle !== undefined) throw refused(`--${idle} only applies to standard input`)
  const separator = parseSeparator(options)
  const wrap = parseWrapping(options, separator)
  const { warn } = presentation
  const wrapAll = (parts: readonly (Buffer | null)[]) => {
    const records = parts.map(wrap)
    separator?.review(warn)
    return records
  }
  if (files.length > 0) {
    if (!['auto', 'file', undefined].includes(options.text('input'))) {
      throw refused(
        `--file writes a whole file as one record; with --input, use < ${plainWord(files[0]!)}`,
      )
    }
    return wrapAll(files.map((path) => readValueFile(path, findFileBytesMax())))
  }
  ensureInputFits(options, values)
  if (words.length > 0 && words.every(isFile)) {
    const file = plainWord(words[0]!)
    const choices = `--file ${file} to write it as one record, < ${file} to write its lines, or --value ${file} to write its name`
    if (applies('refuseFileName', machine) || values.length > 1)
      throw new ToolError(`${file} is a file`, { hint: `Use ${choices}.` })
    warn(`writing the name of the file ${file}; use ${choices}`)
  }
  if (values.length > 1) {
    throw refused(
      `a record has one value, not ${values.length}; quote a value that contains spaces`,
    )
  }
  if (values[0] === 'null' && presentation.isForPerson) {
    warn('the value is the string "null"; use --no-value to write a tombstone')
  }
  // Node.js decodes arguments as UTF-8, so the original bytes are lost by now.
  if (
    [...values, ...options.all('key'), ...options.all('header')].some((text) =>
      text.includes('\ufffd'),
    )
  ) {
    warn(
      'an argument contains U+FFFD, which replaces bytes that are not UTF-8; use --file or standard input to write such bytes',
    )
  }
  return wrapAll([isEmpty ? null : Buffer.from(values[0]!)])
}

/** An argument is always one bare value, so `--input` mustn't promise anything else. */
function ensureInputFits(options: Options, values: readonly string[]): void {
  const format = options.text('input') ?? 'auto'
  const isSplit =
    format === 'plain' &&
    !options.has('key-separator') &&
    values.some((value) => /[\n\r]/.test(value))
  if (!isSplit && ['auto', 'plain', 'file'].includes(format)) return
  throw refused(
    `--input ${format} only applies to standard input; pipe the records in, or omit --input to write one value as it is`,
  )
}

function readValueFile(path: string, bytesMax: number): Buffer {
  let content: Buffer | null
  try {
    content = readSmallFile(path, bytesMax)
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException
    throw new ToolError(
      code === 'ENOENT' ? `there is no file ${path}` : `can't read ${path}: ${message}`,
      { cause },
    )
  }
  if (content === null) throw rejectLongInput(`The file ${path}`)
  return content
}
