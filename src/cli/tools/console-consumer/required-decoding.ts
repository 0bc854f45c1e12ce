/** For a read whose output is only right if its records are decoded. */

import { plural } from '../../../base/format.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { UserError } from '../../../base/user-error.ts'
import { describePlace, toUnsearched } from '../../../inspect/messages/unsearched.ts'
import { findMisfit } from '../../../record-json/format-decoder.ts'
import {
  hasUndecodedValue,
  type RecordDecoder,
  type RecordView,
} from '../../../record-json/record-view.ts'
import type { Filtering } from './filtering.ts'

interface Rules {
  /** Whether a group would commit the record, and so has to stop before it. */
  readonly stops: boolean
  readonly filtering: Filtering | null
  /** Whether a value fails if its schema is unknown, or can't read it. */
  readonly checksValues: boolean
  /** Whether a printed record fails if its key or value doesn't fit its format. */
  readonly checksFormats: boolean
}

const adviseSkipping = (side: string) =>
  `To take such ${side}s as bytes and go on, add --skip-message-on-error.`

export class RequiredDecoding {
  readonly #decoder: RecordDecoder
  readonly #rules: Rules
  #undecodedCount = 0
  #firstReason = ''

  constructor(decoder: RecordDecoder, rules: Rules) {
    this.#decoder = decoder
    this.#rules = rules
  }

  /** Takes the place of the filters, because they may reject a record only for being undecoded. */
  readonly accepts = (decoded: RecordView): boolean => {
    const { filtering, stops } = this.#rules
    const isAccepted = filtering?.accepts(decoded) ?? true
    const isSearched = filtering?.needsDecoded(decoded) ?? false
    const reason = isAccepted || isSearched ? this.#explain(decoded, isAccepted, isSearched) : null
    if (reason === null) return isAccepted
    if (stops) {
      const place = describePlace(toUnsearched(decoded, reason))
      const lines = `${place} couldn't be decoded: ${reason}`.split('\n')
      throw new UserError(lines.map(terminalText).join('\n'))
    }
    if (this.#undecodedCount++ === 0) this.#firstReason = reason
    return isAccepted
  }

  /** A message with a hint on a further line, or null if every record was decoded. */
  describeUndecoded(): string | null {
    if (this.#undecodedCount === 0) return null
    return `${plural(this.#undecodedCount, 'record')} couldn't be decoded: ${this.#firstReason}`
  }

  #explain(decoded: RecordView, isAccepted: boolean, isSearched: boolean): string | null {
    const { checksValues, checksFormats } = this.#rules
    const failure = this.#decoder.findFailure?.(decoded) ?? null
    if (failure !== null) return isSearched ? null : failure
    const misfit = checksFormats && isAccepted ? findMisfit(this.#decoder, decoded) : null
    if (misfit !== null) return `the ${misfit.problem}\n${adviseSkipping(misfit.side)}`
    if (!checksValues || decoded.valueFormat !== undefined || !hasUndecodedValue(decoded))
      return null
    const problem = this.#decoder.problemOf(decoded, 'value')
    return problem && `${problem.replace(/^The/, 'the')}\n${adviseSkipping('value')}`
  }
}
