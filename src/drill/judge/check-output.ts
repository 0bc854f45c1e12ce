/** Reads what `--check` has printed. */
import { checkTopic, type Placed, type Recording } from './recording.ts'

const isRule = ({ value }: Placed): boolean => /^[\s+|]*-{2}[-+|\s]*$/.test(value!)
const isRowCount = ({ value }: Placed): boolean => /^\(\d+ rows?( affected)?\)\s*$/.test(value!)

/** Without the header, rules and row count of a table, which change with the number of rows. */
export function listRows({ written }: Recording): Placed[] {
  const lines = written.filter(({ topic }) => topic === checkTopic)
  const first = lines.findIndex((line) => !isRule(line))
  const hasHeader = first >= 0 && first + 1 < lines.length && isRule(lines[first + 1]!)
  return lines.slice(hasHeader ? first + 1 : 0).filter((line) => !isRule(line) && !isRowCount(line))
}

/** Null unless the only row is a whole number. */
export function readCount(recording: Recording): number | null {
  const rows = listRows(recording)
  const digits = rows.length === 1 ? /^[\s|]*(\d+)[\s|]*$/.exec(rows[0]!.value!)?.[1] : undefined
  return digits === undefined ? null : Number(digits)
}
