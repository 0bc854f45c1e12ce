import { VarintError } from '../base/varint.ts'
import { DataError, LimitError } from './format.ts'
import { JsonError, JsonLimitError } from './json-value.ts'

/** Turns what bad input can cause into the error that the caller expects. */
export function refusing<T>(Refusal: new (message: string) => Error, run: () => T): T {
  try {
    return run()
  } catch (error) {
    const Limit = Refusal === DataError ? LimitError : Refusal
    if (error instanceof JsonLimitError) throw new Limit(error.message)
    if (error instanceof JsonError || error instanceof VarintError) throw new Refusal(error.message)
    // The stack or a string has reached the limit of JavaScript.
    if (error instanceof RangeError) throw new Limit('too large, nested too deep, or in a circle')
    throw error
  }
}
