/** Finds the cells of a table that a schema would accept, but probably with another meaning. */
import { succeeds } from '../../../base/or-null.ts'
import type { CellChecks, Formatter, ReadKey } from '../../../record-input/csv/row-cutter.ts'
import type { CellDoubt } from '../../../record-input/doubt.ts'
import { isHexCell, isNumberCell, respellCell } from '../../../registry/client/typed-cells.ts'
import type { MemberType, SchemaCodec } from '../../../schemas/format.ts'

/** `isConditional` says that one cell may decide whether another can be null. */
export function createCellChecks(
  names: readonly string[],
  format: Formatter,
  codec: SchemaCodec,
  { message, isConditional }: { message: string | undefined; isConditional: boolean },
): CellChecks {
  /** The columns of bytes or times. One doubt is enough for each. */
  let watched = names.flatMap((name, column) => {
    const type = codec.describeMember?.(name, message)
    return type === undefined ? [] : [{ name, column, type }]
  })
  /** The columns that are known not to take null. */
  const required = new Set<number>()

  /** The columns that are null if these cells are NULL. Null if the row then doesn't fit. */
  function findNulls(cells: readonly string[], nulls: readonly boolean[]): boolean[] | null {
    const emptied = cells.map((cell, column) => (nulls[column] ? '' : cell))
    const json = format(emptied, nulls)
    if (!succeeds(() => codec.encode(json, 'plain', message))) return null
    const row = JSON.parse(json) as Record<string, unknown>
    return names.map((name) => row[name] === null)
  }

  return {
    fitsNulls: (cells, nulls) =>
      findNulls(cells, nulls)?.every((isNull, column) => isNull || !nulls[column]) ?? false,
    allowsNull(cells, marked, empty) {
      const columns = [...names.keys()].filter((column) => marked[column] && !required.has(column))
      const isAnyNull = (tried: readonly number[]) => {
        const nulls = names.map((_, column) => empty?.[column] === true || tried.includes(column))
        const found = findNulls(cells, nulls)
        return tried.some((column) => found?.[column])
      }
      // Two numbers only fit if both are null, and an enum with this symbol only fits as it is.
      if (columns.some((column) => isAnyNull([column]))) return true
      if (columns.length > 1 && isAnyNull(columns)) return true
      if (!isConditional) for (const column of columns) required.add(column)
      return false
    },
    doubtCells(cells, onDoubt) {
      for (const { name, column, type } of watched) {
        const doubt = doubtCell(cells[column]!, name, type)
        if (doubt === null) continue
        watched = watched.filter((other) => other.column !== column)
        onDoubt(doubt)
      }
    },
  }
}

/** Undefined unless the key's own schema is bytes or a time. */
export function createKeyReader(codec: SchemaCodec): ReadKey | undefined {
  const type = codec.describeMember?.(null)
  if (type === undefined) return undefined
  return (cell, name, onDoubt) => {
    const doubt = doubtCell(cell, name, type)
    if (doubt !== null) onDoubt(doubt)
    return respellCell(cell, type)
  }
}

function doubtCell(cell: string, name: string, type: MemberType): CellDoubt | null {
  if (type.kind === 'bytes') {
    if (cell === '' || isHexCell(cell)) return null
    const isBase64 = type.encoding === 'base64'
    const reading = isBase64 ? 'base64' : 'one character for each byte'
    return {
      kind: 'bytes',
      finding: `a cell in "${name}" that isn't \\x and pairs of hex digits, so it is read as ${reading}`,
      advice: 'Export bytes as CSV with cells such as \\x00ff10.',
      condition: `If it is ${reading}`,
    }
  }
  const meaning = isNumberCell(cell) ? type.describeDoubtful(Number(cell)) : undefined
  if (meaning === undefined) return null
  return {
    kind: `date in ${name}`,
    finding: `the number ${cell.trim()} in "${name}", which its schema reads as ${meaning}`,
    advice: `If that is wrong, export it in ISO 8601, as ${type.form}.`,
    condition: 'If it is right',
  }
}
