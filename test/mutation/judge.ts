/** Finds the tests that a mutant could affect, and runs them with it. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Mutant } from './mutants.ts'
import { type FileResult, runTests, type TestRun } from './scratch-copy.ts'

export interface Trace {
  readonly files: readonly FileResult[]
  /** Each entry has the ID of a mutant, and that of a test or file. */
  readonly hits: ReadonlySet<string>
}

/** The tests of one file. */
interface Selection {
  readonly path: string
  readonly ids: readonly string[]
  readonly costMs: number
}

const loadMs = 300
const firstBatchMs = 3000

export async function traceTests(root: string, args: readonly string[]): Promise<Trace> {
  const path = join(root, '.cache', 'trace')
  writeFileSync(path, '')
  const { files } = await runTests(root, args, { env: { JACKDAW_MUTANT_TRACE: path } })
  if (files.length === 0) throw new Error(`no test ran for ${args.join(' ')}`)
  return { files, hits: new Set(readFileSync(path, 'utf8').split('\n')) }
}

/** The tests next to the mutant come first, then the cheapest. */
export function selectTests(mutant: Mutant, { files, hits }: Trace): Selection[] {
  const isHit = ({ id }: { id: string }): boolean => hits.has(`${mutant.id} ${id}`)
  const selections = files.flatMap((file): Selection[] => {
    const tests = isHit(file) ? [file] : file.tests.filter(isHit)
    if (file.hasFailed || tests.length === 0) return []
    const costMs = tests.reduce((sum, { durationMs }) => sum + durationMs, loadMs)
    return [{ path: file.path, ids: tests.map(({ id }) => id), costMs }]
  })
  const layer = mutant.file.split('/')[1]!
  const isFar = ({ path }: Selection): number => Number(!path.includes(`/${layer}`))
  return selections.sort((a, b) => isFar(a) - isFar(b) || a.costMs - b.costMs)
}

export interface Verdict {
  /** What caught the mutant, or null. */
  readonly catcher: string | null
  /** The test files that passed with it. Others were beyond the budget, or unreliable. */
  readonly passedCount: number
}

export async function judgeMutant(
  root: string,
  mutant: Mutant,
  selections: readonly Selection[],
  budgetMs: number,
): Promise<Verdict> {
  const run = (some: readonly Selection[], id: string): Promise<TestRun> =>
    runTests(root, ['--bail=1', ...some.map(({ path }) => path)], {
      env: {
        VITEST_MAX_WORKERS: '1',
        JACKDAW_MUTANT: id,
        JACKDAW_MUTANT_TESTS: some.flatMap(({ ids }) => ids).join(' '),
      },
      timeoutMs: Math.round(some.reduce((sum, { costMs }) => sum + 2 * costMs, 30_000)),
    })
  const batches = planBatches(selections, budgetMs)
  let passedCount = 0
  for (const batch of batches) {
    const { code, files } = await run(batch, mutant.id)
    if (code === 0) {
      passedCount += batch.length
      continue
    }
    // A test may also fail because it needs one that was skipped, or because the machine is busy.
    const failed = files.find(({ hasFailed }) => hasFailed)?.path
    const suspects = batch.filter(({ path }) => path === (failed ?? path))
    if (
      (await run(suspects, 'none')).code === 0 &&
      (await run(suspects, mutant.id)).code === code
    ) {
      return {
        catcher: failed ?? (code === null ? 'a timeout' : 'an unhandled error'),
        passedCount,
      }
    }
    const rest = batch.filter((selection) => !suspects.includes(selection))
    if (rest.length > 0) batches.push(rest)
  }
  return { catcher: null, passedCount }
}

/** Most mutants fail early, so the batches start small and grow. */
function planBatches(selections: readonly Selection[], budgetMs: number): Selection[][] {
  const batches: Selection[][] = []
  let spentMs = 0
  let batchEndMs = 0
  for (const selection of selections) {
    if (spentMs > 0 && spentMs + selection.costMs > budgetMs) continue
    spentMs += selection.costMs
    if (spentMs > batchEndMs) {
      batches.push([])
      batchEndMs = batches.length === 1 ? firstBatchMs : 6 * spentMs
    }
    batches.at(-1)!.push(selection)
  }
  return batches
}
