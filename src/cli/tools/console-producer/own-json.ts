/** Warns if input that was recognized as whole records may be the user's own JSON. */
import { isException } from '../../../compat/exceptions.ts'
import { JsonCutter } from '../../../record-input/json-cutter.ts'
import { listPieces } from '../../../record-input/pieces.ts'
import { findLosses, isConsumerOutput, type Loss } from '../../../record-json/own-json.ts'

/** One program has usually written all objects, so a sample is enough. */
const objectsMax = 1000

export const ownJsonHint =
  'If this is your own JSON, use --input plain to write each line as a value.'

/** Warns once of each kind of loss, and returns those kinds. Null for the output of a consumer. */
export function warnOfOwnJson(
  head: Buffer,
  topic: string,
  warn: (message: string, hint: string) => void,
): ReadonlySet<Loss['kind']> | null {
  const kinds = new Set<Loss['kind']>()
  let count = 0
  try {
    for (const { text, line } of listPieces(head, new JsonCutter())) {
      const object = JSON.parse(text)
      if (typeof object !== 'object' || object === null || count++ === objectsMax) break
      if (isConsumerOutput(object)) return count === 1 ? null : kinds
      for (const { kind, text: loss } of findLosses(object, topic)) {
        if (!kinds.has(kind))
          warn(`line ${line} is read as a whole record and ${loss}`, ownJsonHint)
        kinds.add(kind)
      }
    }
  } catch (error) {
    // The head may end within an object. Real faults are reported when the records are parsed.
    if (!(error instanceof SyntaxError || isException(error))) throw error
  }
  return kinds
}
