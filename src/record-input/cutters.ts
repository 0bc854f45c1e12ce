/** The cutter for each `Reading`. */
import { readKcatJson } from '../record-json/kcat-json.ts'
import { convertParts } from './converted-parts.ts'
import { QuotedBreakWatch } from './csv/quoted-breaks.ts'
import type { OnDoubt } from './doubt.ts'
import { ElementCutter } from './element-cutter.ts'
import { rejectRecord } from './input-error.ts'
import { JsonCutter } from './json-cutter.ts'
import { JsonLineCutter } from './json-line-cutter.ts'
import type { KeySeparator } from './key-separator.ts'
import { limitLineBytes } from './limits.ts'
import { LineCutter, type LineCutterOptions } from './line-cutter.ts'
import { packedCutter } from './packed-records.ts'
import type { Cutter, Parts } from './parts.ts'
import { adviseCsv, type Reading } from './reading.ts'
import { ValueCutter } from './value-cutter.ts'
import { ValuesOnly } from './values-only.ts'

export interface CutOptions {
  /** The cutter throws once an unfinished record is certain to exceed this size. */
  readonly limit?: number | undefined
  /** False with `--input-encoding bytes`. */
  readonly isText: boolean
  readonly onReplaced?: LineCutterOptions['onReplaced']
  readonly separator?: KeySeparator | null
  readonly onDoubt?: OnDoubt
}

/** CSV has `RowCutter`, which is loaded on demand. */
export function createCutter(reading: Reading, options: CutOptions): Cutter {
  const { limit, isText, onReplaced, separator, onDoubt } = options
  const lineBytesMax = limitLineBytes(limit ?? Number.POSITIVE_INFINITY)
  const check = (cutter: Cutter) =>
    new ValuesOnly(cutter, { requiresUtf8: isText, rejectsRecords: reading.reason === 'content' })
  switch (reading.format) {
    case 'lines':
      return new LineCutter({ replaces: isText, onReplaced, lineBytesMax })
    case 'text':
      return check(watchQuotes(new LineCutter({ replaces: false, lineBytesMax }), reading, onDoubt))
    case 'keyed lines': {
      const cutter = new LineCutter({ replaces: isText, onReplaced, lineBytesMax })
      const lines = watchQuotes(cutter, reading, onDoubt)
      return new JsonLineCutter({ limit, text: 'exact', separator: separator!, lines, onDoubt })
    }
    case 'json lines':
      return check(new JsonLineCutter({ limit, text: 'indented', onDoubt }))
    case 'json':
      return new ElementCutter(check(new ValueCutter(limit, { takesAnyElement: true })), reading)
    case 'records':
    case 'kcat':
      return new JsonCutter(limit)
    default:
      return packedCutter
  }
}

function watchQuotes(
  cutter: Cutter,
  { key, table }: Extract<Reading, { table: unknown }>,
  onDoubt: OnDoubt | undefined,
): Cutter {
  if (onDoubt === undefined) return cutter
  return new QuotedBreakWatch(cutter, (line) =>
    onDoubt({
      kind: 'quoted field',
      problem: `line ${line} ends inside a quoted CSV field, so its row becomes several records`,
      advice: adviseCsv(key, table),
    }),
  )
}

export const createKcatParts = (): Parts =>
  convertParts((json, line) => {
    try {
      return readKcatJson(json)
    } catch (error) {
      throw rejectRecord(line, error as Error)
    }
  })
