/** `npm run kafka-tests`: Apache Kafka's own integration tests, with Jackdaw as every node. */
import { mkdirSync, mkdtempSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { cacheFolder, projectRoot } from '../support/project.ts'
import { buildHarness } from './build.ts'
import { covers, readList, resolveNames } from './lists.ts'
import { formatScore, type Result, readResults } from './results.ts'
import { runWorkers } from './workers.ts'

const usage = `Usage: npm run kafka-tests -- [OPTION]... [quick | all | FILE | CLASS | CLASS#METHOD]...

Runs the quick list by default. Leave "org.apache.kafka." out of class names.

  --out DIRECTORY   keep the results here, and skip tests that already have one
  --jobs N          how many classes run side by side (default: 2)
  --timeout SECONDS the limit for one test (default: 180)
  --broker PATH     another build's bin/jackdaw, or "apache" for Apache Kafka itself
  --score           only print the score of the results in --out`

export async function main(args: string[]): Promise<number> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      out: { type: 'string' },
      jobs: { type: 'string', default: '2' },
      timeout: { type: 'string', default: '180' },
      broker: { type: 'string', default: join(projectRoot, 'bin', 'jackdaw') },
      score: { type: 'boolean' },
      help: { type: 'boolean' },
    },
  })
  const [jobs, timeoutSeconds] = [Number(values.jobs), Number(values.timeout)]
  const areValid = [jobs, timeoutSeconds].every((count) => Number.isInteger(count) && count > 0)
  if (values.help || !areValid || (values.score && values.out === undefined)) {
    console.log(usage)
    return values.help ? 0 : 2
  }
  const out = resolve(values.out ?? mkdtempSync(join(cacheFolder('kafka-tests'), 'run-')))
  if (values.score) return report(readResults(out))
  const classpath = await buildHarness()
  if (!classpath.ok) {
    console.error(classpath.reason)
    return 2
  }
  mkdirSync(out, { recursive: true })
  console.log(`Results, exceptions and broker logs are in ${out}`)
  const broker = values.broker === 'apache' ? null : resolve(values.broker)
  const run = { classpath: classpath.value, out, broker, timeoutSeconds }
  const names = resolveNames(positionals.length === 0 ? ['quick'] : positionals)
  await runWorkers({ ...run, names, jobs })
  const results = readResults(out).filter(({ name }) =>
    names.some((wanted) => overlaps(wanted, name)),
  )
  const unmatched = names.filter((wanted) => !results.some(({ name }) => overlaps(wanted, name)))
  return report([
    ...results,
    ...unmatched.map((name) => ({ name, verdict: 'fail' as const, reason: 'no test ran' })),
  ])
}

const overlaps = (one: string, other: string): boolean => covers(one, other) || covers(other, one)

const knownFailures = [...readList('failing').keys()]

const isUnexpected = ({ name, verdict }: Result): boolean =>
  verdict === 'fail' && !knownFailures.some((known) => covers(known, name))

function report(results: readonly Result[]): number {
  const unexpected = results.filter(isUnexpected)
  const count = (wanted: string) => results.filter(({ verdict }) => verdict === wanted).length
  console.log(`\n${formatScore(results)}\n`)
  for (const { name, reason } of unexpected) console.log(`FAILED: ${name}\n  ${reason}`)
  const knownCount = count('fail') - unexpected.length
  if (knownCount > 0) console.log(`${knownCount} known failures, listed in lists/failing.txt`)
  console.log(`${count('pass')} passed, ${unexpected.length} failed`)
  return unexpected.length === 0 ? 0 : 1
}
