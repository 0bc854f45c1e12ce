/**
 * How much the tests run. `quick` has the main job and the unit tests. `ci` adds the others, and
 * `all` also gives them more seeds, clients and records. Tags decide which tests run within a level.
 */
const levels = ['quick', 'ci', 'all']

export const level = process.env.JACKDAW_TESTS ?? 'ci'
if (!levels.includes(level)) throw new Error(`JACKDAW_TESTS must be one of ${levels.join(', ')}`)

export const runsAll = level === 'all'
