/** Shows the guesses about a table that could lose or mangle a row, each with its option. */
import { plural } from '../../base/format.ts'
import { plainWord } from '../../base/shell-word.ts'
import type { OnDoubt } from '../doubt.ts'
import { rejectWithAdvice } from '../input-error.ts'
import type { InputOptions } from '../options.ts'
import { countLines } from './skip-lines.ts'
import { isAboveNumbers, isExact, isNumber, isSpaced, measureWidth, type Table } from './table.ts'

export function doubtTable(table: Table, options: InputOptions, onDoubt: OnDoubt): void {
  const { header, rows, firstLine, firstFullLine, titleCount, delimiter, otherDelimiter } = table
  const { columns, skipLines, format } = options
  if (otherDelimiter !== undefined) {
    return onDoubt({
      kind: 'delimiter',
      problem: `the rows are split at ${JSON.stringify(delimiter)}, but ${JSON.stringify(otherDelimiter)} fits --columns equally well`,
      advice: `Add ${describeDelimiter(delimiter)} to confirm that, or ${describeDelimiter(otherDelimiter)} to split them there.`,
    })
  }
  const names = `the columns are ${listNames(header)}`
  const skip = `--skip-lines ${firstLine - 1}`
  const separator = header.length === 1 ? findSeparator([header[0]!, ...rows.flat()]) : undefined
  if (separator !== undefined) {
    const option =
      format === 'tsv' && separator === ',' && options.delimiter === undefined
        ? '--input csv'
        : describeDelimiter(separator)
    onDoubt({
      kind: 'delimiter',
      problem: `the table has one column, ${listNames(header)}, but every line contains ${JSON.stringify(separator)}`,
      advice: `Use ${option} to split it into columns${columns ? ', and put commas between the names in --columns' : ''}.`,
    })
  }
  if (columns !== undefined) return
  const columnNames = isExact(options) ? header : header.slice(0, measureWidth(header))
  const belowWidth = measureWidth(rows[0] ?? [])
  const isUsable =
    new Set(columnNames).size === columnNames.length && columnNames.length >= belowWidth
  if (!isUsable && header.length >= belowWidth) refuseTitle(table)
  /** False if the header doesn't look like data. `advice` says how to read it as a row. */
  const doubtHeader = (cells: Table, details: string, advice: string): boolean => {
    // A line may have been skipped by someone who meant to skip the header, but not with 0.
    const evidence = skipLines === 0 ? null : weighDataAsHeader(cells)
    if (evidence === null || (evidence === 'weak' && skipLines !== undefined)) return false
    const problem = `line ${firstLine} is read as the header, but looks like data${details}`
    if (evidence === 'strong' && skipLines === undefined) {
      const both = `${advice} If it is the header, add ${skip}.`
      onDoubt({ kind: 'header', level: 'refusal', line: firstLine, problem, advice: both })
    } else onDoubt({ kind: 'header', problem, advice })
    return true
  }
  if (separator !== undefined) {
    const split = (text = '') => text.trim().split(separator)
    const cut = { ...table, header: split(header[0]), rows: rows.map(([text]) => split(text)) }
    doubtHeader(cut, '', `If it is data, also add ${describeColumns(cut.header.length)}.`)
    return
  }
  const skipped = titleCount > 0 ? ', and the lines above it were skipped' : ''
  const skipTitle = firstFullLine > 1 ? `--skip-lines ${firstFullLine - 1} ` : ''
  const subject =
    firstFullLine < firstLine ? `the data starts on line ${firstFullLine}` : 'it is data'
  const asData = `If ${subject}, add ${skipTitle}${describeColumns(header.length)}.`
  if (doubtHeader(table, `${skipped}: ${names}`, asData)) return
  if (titleCount > 0) {
    onDoubt({
      kind: 'header',
      problem: `the header is on line ${firstLine}, and the lines above it were skipped: ${names}`,
      advice: `Add ${skip} to confirm that, or another number to move the header.`,
    })
  } else if (skipLines !== undefined) {
    onDoubt({
      kind: 'header',
      level: 'remark',
      problem: `the header is on line ${firstLine}: ${names}`,
    })
  } else if (
    isSpaced(header.slice(0, measureWidth(header))) &&
    rows.length > 0 &&
    !rows.some(isSpaced)
  ) {
    onDoubt({
      kind: 'header',
      problem: `line ${firstLine} is read as the header, but could be a title: ${names}`,
      advice: `Add ${skip} to confirm that, or --skip-lines ${firstLine} to skip it.`,
    })
  }
  if (isUsable && rows.length > 2 && isAboveNumbers(rows[0]!, rows.slice(1))) {
    onDoubt({
      kind: 'second header',
      problem: 'the row below the header becomes a record, but looks like units or a second header',
      advice: `If it is not data, add --skip-lines ${firstLine + 1} and name the columns with --columns.`,
    })
  }
}

/**
 * Throws if the row below a line that can't be the header looks like one. A spreadsheet pads a title
 * or the labels of merged cells to the width of its table.
 */
function refuseTitle(table: Table): void {
  const { header, firstLine, newline } = table
  const [next = [], ...rows] = table.rows
  const names = next.slice(0, measureWidth(next))
  if (names.length < 2 || new Set(['', ...names]).size <= names.length) return
  const hasGaps = measureWidth(header) < names.length || header.slice(0, names.length).includes('')
  const isLikely = hasGaps || isAboveNumbers(names, rows) || names.some(isUsualName)
  if (!isLikely || rows.length === 0 || weighDataAsHeader({ header: names, rows }) !== null) return
  const skip = `--skip-lines ${firstLine + countLines(header.join(), newline)}`
  // Several names in a row may as well be a header whose last columns have none.
  const labels = header.slice(0, measureWidth(header))
  const asHeader =
    labels.length > 1 && labels.length < names.length && !labels.includes('')
      ? ` If those are data, also add ${describeColumns(names.length)}.`
      : ''
  throw rejectWithAdvice(
    `Line ${firstLine} can't be the header, because it doesn't give each column a name of its own`,
    `If it is a title above the columns ${listNames(names)}, add ${skip}.${asHeader}`,
  )
}

const namesShownMax = 12
const nameShownMax = 40

function listNames(names: readonly string[]): string {
  const shown = names
    .slice(0, namesShownMax)
    .map((name) => JSON.stringify(name.trim().slice(0, nameShownMax)))
  return shown.join(', ') + (names.length > namesShownMax ? ', …' : '')
}

/** Such as `--columns a,b,c with the names of its 3 columns`. */
export function describeColumns(count: number): string {
  const example = count > 4 ? 'a,b,…' : [...'abcd'.slice(0, count)].join()
  return `--columns ${example} with your names for its ${plural(count, 'column')}`
}

export const describeDelimiter = (text: string): string =>
  `--delimiter ${plainWord(text.replace(/[\0-\x1f]/g, escapeControl))}`

const escapeControl = (sign: string): string =>
  sign === '\t' ? '\\t' : `\\x${Buffer.from(sign).toString('hex')}`

/** Values whose signs belong to them. */
const compoundValue = new RegExp(
  [
    /[\w.+-]+@[\w-]+(?:\.[\w-]+)+/, // an email address
    /\w+:\/\/[^\s,;|]+/, // a URL
    /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/, // a UUID
    /(?:[\da-f]{2}[:-]){5}[\da-f]{2}|(?:[\da-f]{1,4}:){7}|[\da-f:]*[\da-f]::[\da-f:]*/, // MAC, IPv6
    /\d{1,4}([-/])\d\d?\1\d{1,4}/, // a date
    /\d\d?(?::\d\d){1,2}(?:\.\d+)?(?:[+-]\d\d:?\d\d)?/, // a time
    /(?<![\w-])-?\d+(?:\.\d+)+(?:[:/]\d+)?|(?<![\w-])-\d/, // a number, or IPv4 with a port or mask
  ]
    .map(({ source }) => source)
    .join('|'),
  'gi',
)

/** A run of signs that occurs equally often in every line, and is no part of a value. */
export function findSeparator(lines: readonly string[]): string | undefined {
  const signs = new Set(lines[0]!.slice(0, 1024).match(/([^\p{L}\p{M}\p{N}"'()[\]\n\r])\1*/gu))
  const count = (line: string, sign: string) => line.split(sign).length - 1
  // These also join words and numbers, so they are the last choice, and one isn't enough.
  const isWeak = (sign: string) => /^[ ._/-]$/.test(sign)
  const values = lines.flatMap((line) => line.slice(0, 1024).match(compoundValue) ?? [])
  return [...signs]
    .filter((sign) => !values.some((value) => value.includes(sign)))
    .sort((a, b) => Number(isWeak(a)) - Number(isWeak(b)))
    .find((sign) => {
      const expected = count(lines[0]!, sign)
      const isEnough = expected > (isWeak(sign) ? 1 : 0) && lines.length > 1
      return isEnough && lines.every((line) => count(line, sign) === expected)
    })
}

const usualName =
  /(^|[^a-z])(id|key|name|title|type|kind|code|date|time|city|country|state|status|text|value|label|category|description|comment|email|url|user|first|last|from|to|source|target)s?($|[^a-z])/i

/** Whether a cell has nothing but usual names, such as `Name` or `user_id`. */
const isUsualName = (text: string): boolean =>
  text
    .trim()
    .split(/[ _.-]|(?<=[a-z])(?=[A-Z])/)
    .every((word) => /^[a-z]+$/i.test(word) && usualName.test(word))

const isYear = (cell: string): boolean => /^(19|20)\d\d$/.test(cell.trim())

function hasUsualName(header: readonly string[]): boolean {
  // Years name columns in a series or after a label. After a lone one, "Kansas City" is no name.
  const startsWithNumber = header.findLastIndex(isYear) === 0
  const isName = (text: string) =>
    !startsWithNumber || (text.match(/\p{L}+/gu) ?? []).every((word) => usualName.test(word))
  return header.some((text) => usualName.test(text) && isName(text))
}

/** How strongly the header resembles the rows below it. Null if it doesn't. */
function weighDataAsHeader({
  header,
  rows,
}: Pick<Table, 'header' | 'rows'>): 'strong' | 'weak' | null {
  const listColumn = (column: number) =>
    rows.map((cells) => cells[column]?.trim() ?? '').filter((text) => text !== '')
  const cells = header.map((text, column) => ({ text: text.trim(), below: listColumn(column) }))
  // Beside a usual name, a code such as ICD10 is more likely a name too.
  const hasName = cells.some(({ text, below }) => isUsualName(text) && !below.includes(text))
  const mayBeName = (text: string) => hasName && /^\p{L}+[ _-]?\d[\w.]*$/u.test(text)
  if (cells.some(({ text, below }) => isValue(text, below) && !mayBeName(text))) return 'strong'
  // A name such as sha256 resembles a few codes by chance.
  if (cells.some(({ text, below }) => countLikeCodes(text, below) > 0)) return 'weak'
  if (rows.length < 2 || hasUsualName(header)) return null
  // Among words, a header gives itself away only by looking different from some column.
  const isAlike = cells.every(({ text, below }) =>
    below.some((other) => shape(other) === shape(text)),
  )
  return isAlike ? 'weak' : null
}

/** Whether a cell is a number, a date, an address or a code, like those below it. */
function isValue(text: string, below: readonly string[]): boolean {
  // Years are common names for columns.
  if (isYear(text)) return below.length > 0 && below.every(isYear)
  if (isNumber(text)) return isNumber(below[0] ?? text)
  // Their shapes differ, because letters and digits alternate at random.
  if (/^\{?[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\}?$/i.test(text)) return true
  const isAligned = (line: string) => line.split(/ +/).every(isNumber)
  if (isAligned(text) && below.length > 0 && below.every(isAligned)) return true
  if (/^[^@\s]+@[^@\s.]+\.[^@\s]+$|^https?:\/\//.test(text.slice(0, 256))) return true
  return countLikeCodes(text, below) * 2 > below.length
}

/** How many cells below a date or a code have its shape. */
const countLikeCodes = (text: string, below: readonly string[]): number =>
  !isNumber(text) && /\d\D*\d/.test(text.slice(0, 256))
    ? below.filter((other) => shape(other) === shape(text)).length
    : 0

/** The text with one letter or digit for each run of them, such as `Aa 9-9` for `Jan 10-12`. */
const shape = (text: string): string =>
  text
    .replace(/[\p{Ll}\p{M}]+/gu, 'a')
    .replace(/\p{Lu}+/gu, 'A')
    .replace(/\p{Lo}+/gu, 'o')
    .replace(/\d+/g, '9')
    .replace(/([Aa]+)([ '-][Aa]+)+/g, '$1')
