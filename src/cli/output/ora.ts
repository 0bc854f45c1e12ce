import ora, { type Ora } from 'ora'

/**
 * Loads the package `ora` only when it is used. Null if the width of the terminal is unknown,
 * because ora would then erase too many lines. With the variable CI, ora would print a line that
 * stays.
 */
export function turning(text: string): Ora | null {
  if (!process.stderr.columns) return null
  return ora({ text, discardStdin: false, isEnabled: true }).start()
}
