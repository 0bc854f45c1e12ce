/** The library's warnings, which Node.js prints on standard error. */

export const emitWarning = (warning: string): void => process.emitWarning(warning, 'JackdawWarning')

const warned = new Set<string>()

/** A suite may start the same cluster, or repeat the same read, in each test. */
export function warnOnce(warnings: Iterable<string>): void {
  for (const warning of warnings) {
    if (!warned.has(warning)) emitWarning(warning)
    warned.add(warning)
  }
}
