/** Names the current test for `switch.ts`, and skips the tests that were not selected. */
import { beforeAll, beforeEach } from 'vitest'

const selected = process.env.JACKDAW_MUTANT_TESTS?.split(' ')

// What runs outside of a test, or beside other tests, counts for the whole file.
// biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern for its fixtures.
beforeAll(({}, { file }) => {
  process.env.JACKDAW_MUTANT_TEST = file.id
})

beforeEach(({ task: { id, file, concurrent }, skip }) => {
  skip(selected !== undefined && !selected.includes(id) && !selected.includes(file.id))
  process.env.JACKDAW_MUTANT_TEST = concurrent ? file.id : id
  return () => {
    process.env.JACKDAW_MUTANT_TEST = file.id
  }
})
