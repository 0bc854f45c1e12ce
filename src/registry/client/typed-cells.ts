/**
 * Gives the cells of a CSV row the types of a schema. The schema's own encoder decides, so this
 * works alike for every format: each cell takes the first of its forms that the encoder accepts.
 */
import { succeeds } from '../../base/or-null.ts'
import { isJson } from '../../record-json/json-text.ts'
import { DataError, type MemberType, type SchemaCodec } from '../../schemas/format.ts'

/** Returns the JSON of a cell. Null leaves the member out, so that it gets its default. */
type Form = (cell: string) => string | null

const asString: Form = (cell) => JSON.stringify(cell)
const asNumber: Form = (cell) => cell.trim().replace(/^\+?(-?)0*(?=\d)|^\+?(-?)(?=\.)/, toDigits)
const toDigits = (_: string, sign?: string, signOfFraction?: string) => sign ?? `${signOfFraction}0`
const asBoolean: Form = (cell) => String(/[t1]/i.test(cell))
const asNull: Form = () => 'null'
const emptyForms = [asString, asNull, () => null]

export const isNumberCell = (cell: string): boolean =>
  /^\s*[-+]?(\d+(\.\d+)?|\.\d+)(e[-+]?\d+)?\s*$/i.test(cell)

/** Postgres's notation for bytes. */
export const isHexCell = (cell: string): boolean =>
  cell.length % 2 === 0 && /^\\x[\da-fA-F]*$/.test(cell)

/** Gives bytes the notation of the schema's JSON. */
export const respellCell = (cell: string, type: MemberType | undefined): string =>
  type?.kind === 'bytes' && isHexCell(cell)
    ? Buffer.from(cell.slice(2), 'hex').toString(type.encoding)
    : cell

type Test = (cell: string, isNull: boolean) => boolean

/** A string comes first, so that `007` stays as it is wherever the schema allows that. */
const formsByKind: readonly (readonly [test: Test, forms: Form[]])[] = [
  [(_, isNull) => isNull, emptyForms],
  [(cell) => cell === '', emptyForms],
  [(cell) => cell === 't' || cell === 'f', [asString, asBoolean]],
  [(cell) => cell === '0' || cell === '1', [asString, asNumber, asBoolean]],
  [isNumberCell, [asString, asNumber]],
  [(cell) => /^\s*(true|false)\s*$/i.test(cell), [asString, asBoolean]],
  [(cell) => /^[[{]/.test(cell) && isJson(cell), [asString, (cell) => cell]],
  [() => true, [asString]],
]

const nullChoice = emptyForms.indexOf(asNull)

/** `isConditional` says that one cell may decide whether another can be null, as in a JSON Schema. */
export function createTypedFormatter(
  names: readonly string[],
  codec: SchemaCodec,
  message: string | undefined,
  { isConditional = false } = {},
): (cells: readonly string[], nulls?: readonly boolean[]) => string {
  const prefixes = names.map((name) => `${JSON.stringify(name)}:`)
  /** For each column and each kind of cell, the form that the encoder has accepted. */
  const accepted = names.map((): (number | undefined)[] => [])
  const types = names.map((name) => codec.describeMember?.(name, message))
  return (cells, nulls = []) => {
    const kinds = names.map((_, i) =>
      formsByKind.findIndex(([test]) => test(cells[i]!, nulls[i] === true)),
    )
    const listForms = (column: number) => formsByKind[kinds[column]!]![1]
    let choices = kinds.map((kind, column) => accepted[column]![kind] ?? 0)
    const format = () => {
      let members = ''
      for (let column = 0; column < names.length; column++) {
        const json = listForms(column)[choices[column]!]!(
          respellCell(cells[column]!, types[column]),
        )
        if (json !== null) members += `${members && ','}${prefixes[column]}${json}`
      }
      return `{${members}}`
    }
    const hasNull = nulls.includes(true)
    const isKnown = kinds.every((kind, column) => accepted[column]![kind] !== undefined)
    if (isKnown && !(isConditional && hasNull)) return format()

    /** Advances the columns that the encoder blames, and returns whether the row then fits. */
    const fitFrom = (choiceForNull: number): boolean => {
      choices = kinds.map((kind, i) => (nulls[i] ? choiceForNull : (accepted[i]![kind] ?? 0)))
      /** The columns that fit in none of their forms. */
      const unfit = new Set<number>()
      for (;;) {
        try {
          codec.encode(format(), 'plain', message)
          return true
        } catch (error) {
          if (!(error instanceof DataError)) throw error
          // The other columns still get their types, or a validator would blame them too.
          const column = error
            .listFields()
            // Protobuf blames `a.fields` for a string in place of the `Struct` named `a`.
            .map((field) => names.indexOf(names.includes(field) ? field : field.split('.')[0]!))
            .find((index) => index >= 0 && !unfit.has(index))
          if (column === undefined) return false
          const formCount = listForms(column).length
          if (++choices[column]! < formCount) continue
          choices[column] = Math.min(1, formCount - 1)
          unfit.add(column)
        }
      }
    }
    // Some nulls only fit together, such as those in the other fields of a Protobuf `oneof`.
    const areAllNull =
      hasNull && fitFrom(nullChoice) && choices.every((at, i) => !nulls[i] || at === nullChoice)
    // The caller's encoder reports why the row doesn't fit.
    if (!areAllNull && !fitFrom(0)) return format()
    for (const [column, kind] of kinds.entries()) {
      // One null is tried at a time, because an error about it may name no column.
      if (nulls[column] && choices[column] === 0) {
        choices[column] = nullChoice
        if (!succeeds(() => codec.encode(format(), 'plain', message))) choices[column] = 0
      }
      accepted[column]![kind] = choices[column]
    }
    return format()
  }
}
