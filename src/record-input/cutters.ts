/** The cutter for each framing, with the checks that its reading needs. */
import type { BadLines } from './bad-lines.ts'
import { doubtQuotedField, QuotedBreakWatch } from './csv/quoted-breaks.ts'
import type { IsFlowing, OnDoubt } from './doubt.ts'
import { doubtArchive, EncodingAdvice } from './encodings.ts'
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
  isFlowing: IsFlowing = () => false,
  badLines?: BadLines,
): Cutter {
  if (reading.framing === 'whole' || reading.framing === 'csv') return packedCutter
  const { meaning, key, reason, table = null } = reading
  const isLines = reading.framing !== 'json' && reason === 'option'
  const replaces = isLines && options.replacesInvalidText === true && options.encoding === undefined
  const lines = new LineCutter({
    replaces,
    badLines,
    onReplaced: (line, bytes) =>
      onDoubt((line === 1 && doubtArchive(bytes)) || advice.doubtReplaced(line)),
  })
  const watchQuotes = (cutter: Cutter) =>
    new QuotedBreakWatch(cutter, (line) => {
      const problem = `line ${line} ends inside a quoted CSV field, so its row becomes several records`
      onDoubt(doubtQuotedField(problem, line, key, table))
    })
  const check = (cutter: Cutter) =>
    new ValuesOnly(cutter, {
      requiresUtf8: options.encoding !== 'bytes' && !replaces,
      keepsInvalidText: () => options.encoding === undefined && badLines?.arePassed() === true,
      rejectsRecords: reason === 'content',
      isFlowing,
      onDoubt,
      advice,
    })

  if (reading.framing === 'lines') return check(reason === 'option' ? lines : watchQuotes(lines))
  if (reading.framing === 'keyed lines') {
    const separator = new KeySeparator(reading.key.text)
    return check(new JsonCutter({ lineArrays: 'none', separator, onDoubt }, watchQuotes(lines)))
  }
  const { lineArrays } = reading
  if (meaning !== 'value') return new JsonCutter({ lineArrays, isRecords: true })
  const isStrict = reason === 'content' && lineArrays === 'all'
  return check(new JsonCutter({ lineArrays, isStrict, isFlowing, badLines, onDoubt, advice }))
}
