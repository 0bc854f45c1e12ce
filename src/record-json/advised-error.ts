/** A fault in a record whose message says how to fix it, so that no general hint is needed. */
export class AdvisedError extends Error {
  /** The message for a command that has no `--input`. */
  readonly withoutInputAdvice: string

  /** `inputAdvice` continues the message, and suggests a format for `--input`. */
  constructor(message: string, inputAdvice = '') {
    super(message + inputAdvice)
    this.withoutInputAdvice = message
  }
}

export const valuesAdvice = ', or use --input values to write each object as a value'
