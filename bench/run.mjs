// npm run bench                    the benchmarks of docs/reference/benchmarks.md
// npm run bench -- NAME …          those with these names
// npm run bench -- --runs FILE …   also adds the figures to FILE, and ends with the medians of all runs there
import { spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { buildIfStale } from '../scripts/dist.mjs'
import { onThePage } from './support/page.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const all = readdirSync(join(root, 'bench'))
  .filter((file) => file.endsWith('.ts'))
  .map((file) => file.replace('.ts', ''))

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: 'string' } },
})
const unknown = positionals.filter((name) => !all.includes(name))
if (unknown.length > 0) {
  console.error(`no bench is called ${unknown.join(', ')}; there are ${all.join(', ')}`)
  process.exit(1)
}
if (positionals.length === 0) process.exit(runPage())
buildIfStale()
// The first run fetches Apache Kafka, if Java and Maven are there.
process.env.JACKDAW_FETCH ??= '1'
await import('../scripts/ts.mjs')

const { setCertificatesAside } = await import('../test/support/project.ts')
setCertificatesAside()
const { hardware } = await import('./support/machine.ts')
const { print, printedRows } = await import('./support/table.ts')
const { addRun, medians } = await import('./support/runs.ts')
const { apacheVersion } = await import('../test/support/apache-tools.ts')
console.log(`${hardware()}, Apache Kafka ${apacheVersion}`)
const began = performance.now()
const failed = []
for (const name of positionals) {
  console.log(`== ${name}`)
  const from = printedRows().length
  const start = performance.now()
  try {
    await import(`./${name}.ts`)
  } catch (error) {
    failed.push(name)
    console.error(error)
    print([`${name} has failed`])
  }
  console.log(`${name} took ${secondsSince(start)} s`)
  if (values.runs !== undefined) addRun(values.runs, name, printedRows().slice(from))
}
if (values.runs !== undefined) for (const line of medians(values.runs)) console.log(line)
if (positionals.length > 1) console.log(`all together took ${secondsSince(began)} s`)
if (failed.length > 0) console.error(`failed: ${failed.join(', ')}`)
// A benchmark may leave connections open.
process.exit(failed.length > 0 ? 1 : 0)

/** Each benchmark gets a process, because some settings are only read once. Returns the exit code. */
function runPage() {
  const failures = Object.entries(onThePage).filter(([name, settings]) => {
    const env = { ...settings, ...process.env }
    const args = [...process.argv.slice(1), name]
    return spawnSync(process.execPath, args, { env, stdio: 'inherit' }).status !== 0
  })
  if (failures.length > 0) console.error(`failed: ${failures.map(([name]) => name).join(', ')}`)
  return failures.length > 0 ? 1 : 0
}

function secondsSince(start) {
  return Math.round((performance.now() - start) / 1000)
}
