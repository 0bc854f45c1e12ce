/** A failure that the user can fix, as opposed to a bug. It is reported without a stack trace. */
export class UserError<Hint = string> extends Error {
  override name = 'UserError'
  /** How to fix the problem. */
  readonly hint: Hint | null

  constructor(
    message: string,
    { hint = null, cause }: { hint?: Hint | null; cause?: unknown } = {},
  ) {
    super(message, { cause })
    this.hint = hint
  }
}
