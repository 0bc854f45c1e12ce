/** For a read whose output is only right if its records are decoded. */

import { plural } from '../../../base/format.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { UserError } from '../../../base/user-error.ts'
import { describePlace, toUnsearched } from '../../../inspect/messages/unsearched.ts'
import {
  hasUndecodedValue,
  type RecordDecoder,
  type RecordView,
} from '../../../record-json/record-view.ts'

interface Rules {
  /** Whether a group would commit the record, and so has to stop before it. */
  readonly stops: boolean
  /** False if a filter has dealt with the registry's failures. */
  readonly checksRegistry: boolean
  /** Whether a value fails if its schema is unknown, or can't read it. */
  readonly checksValues: boolean
}

const valueHint = 'To print such values as bytes and go on, add --skip-message-on-error.'

export class RequiredDecoding {
  readonly #decoder: RecordDecoder
  readonly #rules: Rules
  #undecodedCount = 0
  #firstReason = ''

  constructor(decoder: RecordDecoder, rules: Rules) {
    this.#decoder = decoder
    this.#rules = rules
  }

  /** Call this for each record that is about to be printed. It's true unless it throws. */
  accepts(decoded: RecordView): boolean {
    const reason = this.#explain(decoded)
    if (reason === null) return true
    if (this.#rules.stops) {
      const place = describePlace(toUnsearched(decoded, reason))
      const lines = `${place} couldn't be decoded: ${reason}`.split('\n')
      throw new UserError(lines.map(terminalText).join('\n'))
    }
    if (this.#undecodedCount++ === 0) this.#firstReason = reason
    return true
  }

  /** A message with a hint on a further line, or null if every record was decoded. */
  describeUndecoded(): string | null {
    if (this.#undecodedCount === 0) return null
    return `${plural(this.#undecodedCount, 'record')} couldn't be decoded: ${this.#firstReason}`
  }

  #explain(decoded: RecordView): string | null {
    const { checksRegistry, checksValues } = this.#rules
    const failure = this.#decoder.findFailure?.(decoded) ?? null
    if (failure !== null) return checksRegistry ? failure : null
    if (!checksValues || decoded.valueFormat !== undefined || !hasUndecodedValue(decoded))
      return null
    const problem = this.#decoder.problemOf(decoded, 'value')
    return problem && `${problem.replace(/^The/, 'the')}\n${valueHint}`
  }
}
