/**
 * Runs inside the instrumented code, in test workers and in the processes that they start. The web
 * UI bundles some of that code for the browser, so this file can't import Node's modules.
 */
const { JACKDAW_MUTANT: activeId, JACKDAW_MUTANT_TRACE: tracePath } = globalThis.process?.env ?? {}
const lastTests = new Map<string, string | undefined>()

/** While tracing, notes each test in which the mutant would have changed the condition. */
export function switchMutant<T>(id: string, value: boolean, original: T): T | boolean {
  if (id === activeId) return value
  if (tracePath === undefined || Boolean(original) === value) return original
  const test = process.env.JACKDAW_MUTANT_TEST
  if (lastTests.get(id) === test) return original
  try {
    process.getBuiltinModule('node:fs').appendFileSync(tracePath, `${id} ${test}\n`)
  } catch (error) {
    // A test may limit the size of a command's files, and must still pass.
    if ((error as NodeJS.ErrnoException).code !== 'EFBIG') throw error
  }
  lastTests.set(id, test)
  return original
}
