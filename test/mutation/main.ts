/** `npm run mutate`: checks that the tests notice a changed condition. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { projectRoot, scratchFolder } from '../support/project.ts'
import { findArea, isSelected } from './areas.ts'
import { judgeMutant, selectTests, type Trace, traceTests } from './judge.ts'
import { drawMutants, formatMutant, listMutants, type Mutant } from './mutants.ts'
import { describeScore, type Round } from './score.ts'
import { createCopy } from './scratch-copy.ts'
import { describeUntaken } from './untaken.ts'

const usage = `npm run mutate -- [options] [test files]

  --in PLACES   only main-job, or paths such as src/raft, separated by commas (all areas)
  --seed N      decides which mutants are drawn (1)
  --count N     how many (100)
  --only IDS    these mutants instead, separated by commas
  --budget S    seconds of quick tests for each mutant, and as many of thorough ones (60)
  --jobs N      how many mutants run at once (2)
  --quick       leave out the thorough tests
  --list        print the mutants without running tests
  --untaken     list the conditions that are never true, or never false, in a quick test,
                and say which of them a thorough test takes (slow without --quick)

This command requires Linux.`

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    in: { type: 'string', default: 'src/' },
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '100' },
    only: { type: 'string' },
    budget: { type: 'string', default: '60' },
    jobs: { type: 'string', default: '2' },
    quick: { type: 'boolean', default: false },
    list: { type: 'boolean', default: false },
    untaken: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
})

function readNumber(name: 'count' | 'budget' | 'jobs'): number {
  if (!/^[1-9]\d*$/.test(values[name])) throw new Error(`--${name} must be a positive integer`)
  return Number(values[name])
}

/** The quick tests are those of `npm test`. */
function listRounds(): { name: string; listTests(mutants: readonly Mutant[]): string[] }[] {
  if (positionals.length > 0) return [{ name: 'given', listTests: () => positionals }]
  const quick = {
    name: 'quick',
    listTests: () => ['--project=quick', '--project=main-job', '--tagsFilter=!slow'],
  }
  const thorough = {
    name: 'thorough',
    listTests: (mutants: readonly Mutant[]) => [
      '--project=thorough',
      ...new Set(mutants.flatMap(({ file }) => findArea(file)!.tests)),
    ],
  }
  return values.quick ? [quick] : [quick, thorough]
}

function listAllMutants(): Mutant[] {
  const selection = (values.in.match(/[^,]+/g) ?? []).map((word) => word.replace(/^\.\//, ''))
  const files = readdirSync(join(projectRoot, 'src'), { recursive: true })
    .map((name) => `src/${name}`)
    .filter((file) => file.endsWith('.ts'))
  const unknown = selection.find((word) => !files.some((file) => isSelected(file, [word])))
  if (selection.length === 0) throw new Error('--in needs an area or a path')
  if (unknown !== undefined) throw new Error(`no area in areas.ts has a file for --in ${unknown}`)
  return files
    .filter((file) => isSelected(file, selection))
    .flatMap((file) => listMutants(file, readFileSync(join(projectRoot, file), 'utf8')))
}

function chooseMutants(): Mutant[] {
  const all = listAllMutants()
  console.log(`${all.length} possible mutants`)
  if (values.only === undefined) return drawMutants(all, values.seed, readNumber('count'))
  return values.only.split(',').map((id) => {
    const mutant = all.find((mutant) => mutant.id === id)
    if (mutant === undefined) throw new Error(`no mutant has the ID ${id}`)
    return mutant
  })
}

/** Returns the survivors. */
async function runRound(
  root: string,
  mutants: readonly Mutant[],
  args: readonly string[],
): Promise<Mutant[]> {
  if (mutants.length === 0) return []
  const [jobs, budgetMs] = [readNumber('jobs'), 1000 * readNumber('budget')]
  console.log(`tracing ${args.join(' ')}`)
  const trace = await traceTests(root, args)
  for (const { path, hasFailed } of trace.files) {
    if (hasFailed) console.log(`${path} is left out, because it fails without a mutant`)
  }
  const survivors = new Set(mutants)
  const queue = mutants.values()
  const work = async (): Promise<void> => {
    for (const mutant of queue) {
      const selections = selectTests(mutant, trace)
      const { catcher, passedCount } = await judgeMutant(root, mutant, selections, budgetMs)
      if (catcher !== null) survivors.delete(mutant)
      const verdict =
        catcher === null
          ? `passed ${passedCount} of the ${selections.length} files that reach it`
          : `caught by ${catcher}`
      console.log(`${formatMutant(mutant)}: ${verdict}`)
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))
  return [...survivors]
}

/** Each round only gets the mutants that have survived so far. */
async function reportScore(): Promise<void> {
  const mutants = chooseMutants()
  const root = join(scratchFolder(), 'project')
  createCopy(root, mutants)
  const rounds: Round[] = []
  let survivors = mutants
  for (const { name, listTests } of listRounds()) {
    survivors = await runRound(root, survivors, listTests(survivors))
    rounds.push({ name, survivors })
  }
  for (const line of describeScore(mutants, rounds)) console.log(line)
  process.exitCode = survivors.length === 0 ? 0 : 1
}

/** Traces all conditions at once. */
async function reportUntaken(): Promise<void> {
  const mutants = listAllMutants()
  const root = join(scratchFolder(), 'project')
  createCopy(root, mutants)
  const traces: (Trace & { name: string })[] = []
  for (const { name, listTests } of listRounds()) {
    const args = listTests(mutants)
    console.log(`tracing ${args.join(' ')}`)
    traces.push({ name, ...(await traceTests(root, args)) })
  }
  for (const { path, hasFailed } of traces.flatMap(({ files }) => files)) {
    if (hasFailed) console.log(`${path} has failed, so it may not have reached all its conditions`)
  }
  for (const line of describeUntaken(mutants, traces)) console.log(line)
}

if (values.help || process.platform !== 'linux') {
  console.log(usage)
  process.exitCode = values.help ? 0 : 1
} else if (values.list) {
  for (const mutant of chooseMutants()) console.log(formatMutant(mutant))
} else {
  // The handlers of `exit` remove the copy and end its processes.
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))
  await (values.untaken ? reportUntaken() : reportScore())
}
