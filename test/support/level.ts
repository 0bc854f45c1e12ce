/**
 * How much the tests run. `quick` only has the tests that need no build. `ci` adds the others, and
 * `all` also gives them more seeds, clients and records. Tags decide which tests run within a level.
 */
const levels = ['quick', 'ci', 'all']

export const level = process.env.JACKDAW_TESTS ?? 'ci'
if (!levels.includes(level)) throw new Error(`JACKDAW_TESTS must be one of ${levels.join(', ')}`)

export const runsAll = level === 'all'
