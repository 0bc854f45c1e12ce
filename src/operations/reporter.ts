/**
 * How an operation talks to the user. Each string is one line and may contain untrusted text, which
 * the implementation escapes.
 */
export interface Reporter {
  /** Reports a plan or a result. */
  info(...lines: string[]): void
  warn(...lines: string[]): void
  /** Replaces the current status line. Null clears it. */
  progress(line: string | null): void
  /** Resolves with null if there is nobody to ask. */
  confirm(question: string): Promise<boolean | null>
}
