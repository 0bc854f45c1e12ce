import { getOrCreate } from '../../../base/get-or-create.ts'
import { keyOf } from '../../../client/topic-partition.ts'
import { illegalArgument, javaError, runtimeError } from '../../../compat/exceptions.ts'
import { isJavaInteger, isJavaLong } from '../../../compat/java/numbers.ts'
import type { Exception, ToolError } from '../../../compat/tool-error.ts'

/**
 * One row of a reset plan: the new offset of a partition. Group is null if the file has no group
 * column.
 */
export type PlannedOffset = {
  readonly group: string | null
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
}

/** The CSV of Kafka's `--export`, without a header. `--from-file` reads it back. */
export function csvText(plan: readonly PlannedOffset[]): string {
  return plan
    .map(({ group, topic, partition, offset }) => {
      const names = group === null ? [topic] : [group, topic]
      return `${[...names.map(quoted), partition, offset].join(',')}\n`
    })
    .join('')
}

const unquotedMax = 24

// The CSV library of Kafka's tool quotes cells that have a character below `-`, and cells longer
// than 24 characters.
function quoted(text: string): string {
  const isPlain = text.length <= unquotedMax && !/[\0-,]/.test(text)
  return isPlain ? text : `"${text.replaceAll('"', '""')}"`
}

/**
 * Reads rows of `topic,partition,offset`. If the first row has another form, it returns the
 * exception that Kafka's CSV reader throws.
 */
export function readShort({ rows, fault }: Table, group: string): PlannedOffset[] | ToolError {
  const first = rows.length === 0 ? fault : rowFault(rows[0]!, 3)
  if (first !== null) return first
  const plan = rows.map(({ cells, line }) => parseLongRow({ cells: [group, ...cells], line }))
  if (fault !== null) throw runtimeError(fault)
  return plan
}

/** Reads rows of `group,topic,partition,offset`. */
export function readLong({ rows, fault }: Table): PlannedOffset[] {
  const plan = rows.map(parseLongRow)
  if (fault !== null) throw runtimeError(fault)
  return plan
}

/**
 * Kafka's reader takes an empty number for 0, and reads a file whose first row is wrong as if it
 * had a group column, which hides the mistake.
 */
export function ensureNumbers(table: Sheet, group: string): void {
  const { rows, form } = table
  if (rows.length === 0 && table.fault === null) throw illegalArgument('the file has no offsets')
  const problem = form === null ? explainFirstRow(rows) : null
  if (problem !== null) throw illegalArgument(`line ${rows[0]!.line}: ${problem}`)
  const first = rows[0]?.cells ?? []
  const startsWithGroup = first[0] === group || !isJavaInteger(first[1]?.trim() ?? '')
  const isLong = form === null ? first.length > 3 && startsWithGroup : form === 'long'
  const columns = isLong ? 4 : 3
  for (const row of rows) {
    const fault = rowFault(row, columns)
    if (fault !== null) throw runtimeError(fault)
    const empty = ['partition', 'offset'].find((_, i) => !row.cells[columns - 2 + i]?.trim())
    if (empty !== undefined) throw illegalArgument(`line ${row.line}: the ${empty} is missing`)
  }
}

/** For a table without a usable header. Null if its first row is meant as an offset. */
function explainFirstRow([first, ...others]: readonly Row[]): string | null {
  if (first === undefined) return null
  if ([first, ...others].every(({ cells }) => cells.length < 2))
    return `"${first.cells[0]}" has no columns; separate topic,partition,offset with commas`
  const filled = first.cells.filter((cell) => cell.trim() !== '')
  const numbers = filled.filter(isNumber).length
  if (numbers > 1) return null
  const header = others.find((row) => namedColumns(row) !== null)
  if (header !== undefined)
    return `"${filled[0]}" comes before the header in line ${header.line}; remove that line`
  if (numbers > 0 && filled.length > 1) return null
  const found = findColumns(first)
  if (found.every(({ columns }) => columns.length === 0) || filled.length < 2)
    return `"${filled.join(',')}" is neither a header nor topic,partition,offset; remove that line`
  const { name, columns } = found.find(isUnusable)!
  return columns.length === 0
    ? `the header has no ${name} column; name one "${name}"`
    : `the header has more than one ${name} column, ${nameColumns(first, columns)}; keep one`
}

function parseLongRow(row: Row): PlannedOffset {
  const fault = rowFault(row, 4)
  if (fault !== null) throw runtimeError(fault)
  const [group = '', topic = '', partition = '', offset = ''] = row.cells
  return { group, topic: topic.trim(), partition: Number(partition), offset: BigInt(offset.trim()) }
}

/** Like Kafka's CSV reader, it accepts missing columns and empty numbers. */
function rowFault({ cells, line }: Row, columns: number): ToolError | null {
  const [partition = '', offset = ''] = cells.slice(columns - 2)
  if (partition.trim() !== '' && !isJavaInteger(partition.trim())) {
    return at(line, badNumber('int', partition), `"${partition}" is not a partition number`)
  }
  if (offset.trim() !== '' && !isJavaLong(offset.trim())) {
    return at(line, badNumber('long', offset), `"${offset}" is not an offset`)
  }
  const extra = cells[columns]
  if (extra === undefined) return null
  const fault = {
    name: 'com.fasterxml.jackson.dataformat.csv.CsvReadException',
    text: `Too many entries: expected at most ${columns} (value #${columns} (${extra.length} chars) "${extra}")`,
  }
  return at(line, fault, `there are ${cells.length} columns, so "${extra}" is one too many`)
}

function at(line: number, { name, text }: Exception, reason: string): ToolError {
  return javaError(name, text, { sentence: `line ${line}: ${reason}` })
}

const ranges = {
  int: '-2147483648 - 2147483647',
  long: '-9223372036854775808 - 9223372036854775807',
} as const

function badNumber(type: keyof typeof ranges, text: string): Exception {
  return /^[+-]?\d+$/.test(text.trim())
    ? {
        name: 'com.fasterxml.jackson.databind.JsonMappingException',
        text: `Numeric value (${text.trim()}) out of range of ${type} (${ranges[type]})`,
      }
    : {
        name: 'com.fasterxml.jackson.databind.exc.InvalidFormatException',
        text: `Cannot deserialize value of type \`${type}\` from String "${text}": not a valid \`${type}\` value`,
      }
}

export function nothingToRead(): ToolError {
  return javaError(
    'com.fasterxml.jackson.databind.exc.MismatchedInputException',
    'No content to map due to end-of-input',
  )
}

export type Row = { readonly cells: readonly string[]; readonly line: number }
export type Table = {
  readonly rows: readonly Row[]
  /** Why the rows after these could not be read. */
  readonly fault: ToolError | null
}
export type Sheet = Table & {
  /** Null without a header. */
  readonly form: 'short' | 'long' | null
  /** A script for Kafka's tool has given a file without a header, which is read as that tool does. */
  readonly followsKafka: boolean
}

/**
 * Reads a CSV file of Kafka's tool or of a spreadsheet. Spreadsheets may separate cells with
 * semicolons or tabs, add empty cells at the end, and have a header row.
 */
export function readTable(file: string, { isForKafka = false } = {}): Sheet {
  // Excel may begin a file with a line that names the separator. The first row shows it anyway.
  const text = file.replace(/^sep=[,;\t]/i, '')
  const read = (trims: boolean) => csvRows(text, separatorOf(text), trims)
  const table = read(true)
  const columns = table.rows.length === 0 ? null : namedColumns(table.rows[0]!)
  const followsKafka = isForKafka && columns === null
  const { rows, fault } = followsKafka ? read(false) : table
  if (columns === null) return { rows: rows.map(withoutFilling), fault, form: null, followsKafka }
  refuseUnread(rows, columns)
  const chosen = rows.slice(1).map(({ cells, line }) => {
    return { cells: columns.map((column) => cells[column] ?? ''), line }
  })
  return { rows: chosen, fault, form: columns.length === 3 ? 'short' : 'long', followsKafka }
}

const separators = [',', ';', '\t'] as const
type Separator = (typeof separators)[number]

/**
 * The first separator in the first row is the right one, because topic names contain none of these
 * characters.
 */
function separatorOf(text: string): Separator {
  const first = text
    .trimStart()
    .split(/[\r\n]/, 1)[0]!
    .replace(/"[^"]*"/g, '')
  return separators.find((separator) => first.includes(separator)) ?? ','
}

const names = {
  group: ['group', 'groupid', 'consumergroup'],
  topic: ['topic', 'topicname'],
  partition: ['partition', 'partitionid'],
  offset: ['offset', 'newoffset', 'currentoffset'],
} as const

type Found = { readonly name: string; readonly columns: readonly number[] }

const toWord = (name: string): string => name.toLowerCase().replace(/[^a-z]/g, '')

function findColumns({ cells }: Row): Found[] {
  const words = cells.map(toWord)
  return Object.entries<readonly string[]>(names).map(([name, known]) => ({
    name,
    columns: words.flatMap((word, column) => (known.includes(word) ? [column] : [])),
  }))
}

const isUnusable = ({ name, columns: { length } }: Found): boolean =>
  length > 1 || (length === 0 && name !== 'group')

/** The positions of the columns, if the row is a header. Otherwise null. */
function namedColumns(row: Row): readonly number[] | null {
  const found = findColumns(row)
  return found.some(isUnusable) ? null : found.flatMap(({ columns }) => columns)
}

const isNumber = (cell: string): boolean => /^\s*[+-]?\d[\d.,]*\s*$/.test(cell)

const nameColumns = ({ cells }: Row, columns: readonly number[]): string =>
  columns.map((column) => `"${cells[column]!.trim()}"`).join(' and ')

/** The other columns of Kafka's and Jackdaw's reports. Any other may be the one that was meant. */
const reportColumns =
  /^(leaderepoch|log(start|end)offset|(offset)?lag|timelagms|(consumer|client)id|host|note|metadata)$/

function refuseUnread([header, ...rows]: readonly Row[], columns: readonly number[]): void {
  const isUnread = (cell: string, column: number) =>
    cell.trim() !== '' &&
    !columns.includes(column) &&
    !reportColumns.test(toWord(header!.cells[column] ?? ''))
  for (const { cells, line } of rows) {
    const column = cells.findIndex(isUnread)
    if (column < 0) continue
    const name = header!.cells[column] ? nameColumns(header!, [column]) : column + 1
    throw illegalArgument(
      `line ${line}: "${cells[column]}" in column ${name} would be ignored; if it's a group or a new offset, make that the only "group" or "offset" column, or else remove it`,
    )
  }
}

/**
 * Refuses two different offsets for one of the group's partitions, of which Kafka's tool would take
 * the last. `plan[i]` is the parsed form of `rows[i]`.
 */
export function refuseConflicts(
  { rows, followsKafka }: Sheet,
  plan: readonly PlannedOffset[],
  group: string,
): void {
  const firsts = new Map<string, number>()
  for (const [index, row] of followsKafka ? [] : plan.entries()) {
    if (row.group !== group) continue
    const first = getOrCreate(firsts, keyOf(row), () => index)
    if (plan[first]!.offset === row.offset) continue
    throw illegalArgument(
      `line ${rows[index]!.line}: ${keyOf(row)} has the offset ${row.offset} here, but ${plan[first]!.offset} in line ${rows[first]!.line}; keep one`,
    )
  }
}

const toBareName = (name: string): string =>
  name.toLowerCase().replace(/[\s`\p{Quotation_Mark}\p{Cf}]/gu, '')

/** Format characters, such as a zero-width space, are invisible. */
const escapeInvisible = (name: string): string =>
  name.replace(/\p{Cf}/gu, (char) => `\\u${char.codePointAt(0)!.toString(16).padStart(4, '0')}`)

/** Refuses a row that would be skipped as another group's, but is probably meant for `group`. */
export function refuseStrayRows(
  { rows, followsKafka }: Sheet,
  plan: readonly PlannedOffset[],
  { group, selected }: { group: string; selected: readonly string[] },
): void {
  const planned = new Set(plan.filter((row) => row.group === group).map(keyOf))
  for (const [index, row] of followsKafka ? [] : plan.entries()) {
    const name = toBareName(row.group!)
    const isStray = name === '' || (name === toBareName(group) && !planned.has(keyOf(row)))
    if (!isStray || selected.includes(row.group!)) continue
    const problem =
      name === ''
        ? 'the group is missing'
        : `the group "${escapeInvisible(row.group!)}" isn't "${group}", so ${keyOf(row)} would be left out; correct the name, or remove the row`
    throw illegalArgument(`line ${rows[index]!.line}: ${problem}`)
  }
}

function withoutFilling({ cells, line }: Row): Row {
  let count = cells.length
  while (count > 3 && cells[count - 1]!.trim() === '') count--
  return { cells: cells.slice(0, count), line }
}

/**
 * Splits CSV into rows and cells. Quotes may enclose separators and line breaks, and two quotes
 * stand for one. Empty lines are skipped. If a row cannot be read, the result has the rows before
 * it and the fault. `trims` removes the blanks around a cell without quotes.
 */
export function csvRows(text: string, separator: Separator = ',', trims = false): Table {
  const rows: Row[] = []
  const cell = new RegExp(
    `(?:"((?:[^"]|"")*)" *|((?!")[^${separator}\\r\\n]*))(${separator}|\\r\\n|\\n|\\r|$)`,
    'y',
  )
  let cells: string[] = []
  let line = 1
  let nextLine = 1
  const end = () => {
    if (cells.some((each) => each.trim() !== '')) rows.push({ cells, line })
    cells = []
    line = nextLine
  }
  while (cell.lastIndex < text.length) {
    const start = cell.lastIndex
    const match = cell.exec(text)
    if (match === null) {
      return {
        rows,
        fault: at(line, quoteFault(text.slice(start)), 'a quoted field has no closing quote'),
      }
    }
    const [all, protectedText, plain = '', ending] = match
    nextLine += all.match(/\r\n|\n|\r/g)?.length ?? 0
    cells.push(protectedText?.replaceAll('""', '"') ?? (trims ? plain.trim() : plain))
    if (ending !== separator) end()
    else if (cell.lastIndex === text.length) cells.push('')
  }
  end()
  return { rows, fault: null }
}

/**
 * Explains why a cell that begins with a quote cannot be read: the closing quote is missing, or
 * text follows it.
 */
function quoteFault(text: string): Exception {
  const rest = text.replace(/^"(?:[^"]|"")*(?:" *|$)/, '')
  const char = rest.charAt(0)
  return {
    name: 'com.fasterxml.jackson.core.JsonParseException',
    text:
      rest === ''
        ? 'Missing closing quote for value'
        : `Unexpected character ('${char}' (code ${char.charCodeAt(0)})): Expected column separator character (',' (code 44)) or end-of-line`,
  }
}
