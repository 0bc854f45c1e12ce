/** Runs inside the instrumented code, in test workers and in the processes that they start. */
import { appendFileSync } from 'node:fs'

const { JACKDAW_MUTANT: activeId, JACKDAW_MUTANT_TRACE: tracePath } = process.env
const lastTests = new Map<string, string | undefined>()

/** While tracing, notes each test in which the mutant would have changed the condition. */
export function switchMutant<T>(id: string, value: boolean, original: T): T | boolean {
  if (id === activeId) return value
  if (tracePath === undefined || Boolean(original) === value) return original
  const test = process.env.JACKDAW_MUTANT_TEST
  if (lastTests.get(id) !== test) appendFileSync(tracePath, `${id} ${test}\n`)
  lastTests.set(id, test)
  return original
}
