/** The cutter for each framing, with the checks that its reading needs. */
import { doubtQuotedField, QuotedBreakWatch } from './csv/quoted-breaks.ts'
import type { OnDoubt } from './doubt.ts'
import { doubtArchive, EncodingAdvice } from './encodings.ts'
import { rejectWithAdvice } from './input-error.ts'
import { JsonCutter } from './json-cutter.ts'
import { KeySeparator } from './key-separator.ts'
import { LineCutter } from './line-cutter.ts'
import type { InputOptions } from './options.ts'
import { packedCutter } from './packed-records.ts'
import type { Cutter } from './parts.ts'
import type { Reading } from './reading.ts'
import { ValuesOnly } from './values-only.ts'

/** CSV has `RowCutter`, which is loaded on demand. */
export function createCutter(
  reading: Reading,
  options: InputOptions,
  onDoubt: OnDoubt,
  advice = new EncodingAdvice(),
): Cutter {
  if (reading.framing === 'whole' || reading.framing === 'csv') return packedCutter
  const { meaning, key, reason, table = null } = reading
  const isText = options.encoding !== 'bytes'
  const onReplaced = (line: number, bytes: Uint8Array) => {
    if (options.encoding !== undefined)
      throw rejectWithAdvice(`Line ${line} is not valid UTF-8; check --input-encoding`)
    // Plain lines are cut without a sample, so this is the first sign of an archive.
    const archive = line === 1 ? doubtArchive(bytes) : undefined
    onDoubt(archive ?? advice.doubtReplaced(line, bytes))
  }
  const watchQuotes = (cutter: Cutter) =>
    new QuotedBreakWatch(cutter, (line) => {
      const problem = `line ${line} ends inside a quoted CSV field, so its row becomes several records`
      onDoubt(doubtQuotedField(problem, key, table))
    })
  const check = (cutter: Cutter) =>
    new ValuesOnly(cutter, {
      requiresUtf8: isText,
      rejectsRecords: reason === 'content',
      onDoubt,
      advice,
    })

  if (reading.framing === 'lines') {
    return reason === 'option'
      ? new LineCutter({ replaces: isText, onReplaced })
      : check(watchQuotes(new LineCutter({ replaces: false })))
  }
  if (reading.framing === 'keyed lines') {
    const lines = watchQuotes(new LineCutter({ replaces: isText, onReplaced }))
    const separator = new KeySeparator(reading.key.text)
    return new JsonCutter({ lineArrays: 'none', separator, onDoubt }, lines)
  }
  const { lineArrays } = reading
  if (meaning !== 'value') return new JsonCutter({ lineArrays, isRecords: true })
  const isStrict = reason === 'content' && lineArrays === 'all'
  return check(new JsonCutter({ lineArrays, isStrict, onDoubt, advice }))
}
