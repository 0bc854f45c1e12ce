// @module-tag slow-file
/** `JACKDAW_COPY_SEEDS=200` plays more seeds, and `-t 'seed 17$'` selects one of them. */
import { rmSync } from 'node:fs'
import { expect, test } from 'vitest'
import { bundle, plantBug } from '../sim/plant.ts'
import { splitSlow } from '../support/slow.ts'
import { generateScenario } from './generate.ts'
import { playSeed, Violation } from './play.ts'

const seeds = Array.from(
  { length: Number(process.env.JACKDAW_COPY_SEEDS ?? 10) },
  (_, at) => at + 1,
)

for (const { rows, tags } of splitSlow(seeds, (seed) => seed > 1))
  test.each(rows)('a copy is complete or says why not, with seed %i', { tags }, async (seed) => {
    const outcomes = await playSeed(seed)
    const { source, args } = generateScenario(seed)
    // All transactions have ended by then, so only access can be an obstacle.
    const mayRefuse = source.hasAuthorizer && !args.includes('--no-acls')
    expect(mayRefuse ? ['copied', 'refused'] : ['copied']).toContain(outcomes.at(-1))
  })

const bugs = [
  {
    name: 'the copier reads aborted records',
    file: 'src/client/read-committed.ts',
    from: "isolationLevel: 'read_committed',",
    to: "isolationLevel: 'read_uncommitted',",
    violation: /was never committed/,
    seed: 2,
  },
  {
    name: 'the balance ends at an open transaction',
    file: 'src/operations/copy/plan.ts',
    from: 'const selected = { start, end: found(stops.get(partition)!) }',
    to: 'const selected = { start, end: smaller(found(stops.get(partition)!), end) }',
    violation: /is missing/,
    seed: 18,
  },
  {
    name: 'the ACLs are not copied',
    file: 'src/operations/copy/copy.ts',
    from: 'await access.change.apply()',
    to: '',
    violation: /can read the copy, but not the original/,
    seed: 1,
  },
]

test.each(bugs)('the property and --verify both find this bug: $name', async (bug) => {
  const program = await bundle('../../src/cli/main.ts', [plantBug(bug)])
  try {
    const error = await playSeed(bug.seed, program).catch((thrown) => thrown)
    expect(error).toBeInstanceOf(Violation)
    expect(error).toMatchObject({
      message: expect.stringMatching(bug.violation),
      isSeenByVerify: true,
    })
  } finally {
    rmSync(program, { force: true })
  }
})
