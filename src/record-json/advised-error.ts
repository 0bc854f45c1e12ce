/** A fault in a record whose message says how to fix it, so that no general hint is needed. */
export class AdvisedError extends Error {
  /** The message for a command that has no `--input plain`. */
  readonly withoutPlainAdvice: string

  /** `plainAdvice` continues the message, and suggests `--input plain`. */
  constructor(message: string, plainAdvice = '') {
    super(message + plainAdvice)
    this.withoutPlainAdvice = message
  }
}
