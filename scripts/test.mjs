// Runs the tests of a level (see test/support/level.ts). Further arguments go to vitest.
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { createVitest, parseCLI } from 'vitest/node'

const [level, ...further] = process.argv.slice(2)
// A file or directory that you name runs its slow tests too.
const { filter: named } = parseCLI(['vitest', 'run', ...further])
const tags = level === 'all' || named.length > 0 ? [] : ['--tagsFilter=!slow']
const thorough = level === 'quick' && named.length > 0 ? await listThorough(named) : []
if (thorough.length > 0 && thorough.length === named.length) {
  printHint()
  process.exit(1)
}
const vitest = fileURLToPath(new URL('../node_modules/vitest/vitest.mjs', import.meta.url))
const { status } = spawnSync(process.execPath, [vitest, 'run', ...tags, ...further], {
  env: { ...process.env, JACKDAW_TESTS: level },
  stdio: 'inherit',
})
if (thorough.length > 0) printHint()
process.exitCode = thorough.length > 0 ? 1 : (status ?? 1)

/** The filters that match test files, but none of the quick ones. */
async function listThorough(filters) {
  process.env.JACKDAW_TESTS = 'ci'
  const finder = await createVitest('test', { watch: false })
  const found = []
  for (const filter of filters) {
    const files = await finder.globTestSpecifications([filter.replace(/:\d+$/, '')])
    if (files.length > 0 && files.every(({ project }) => project.name === 'thorough'))
      found.push(filter)
  }
  await finder.close()
  return found
}

function printHint() {
  const verb = thorough.length === 1 ? "isn't" : "aren't"
  console.error(`${thorough.join(', ')} ${verb} among the quick tests. Run:`)
  console.error(`  npm run test:ci -- ${thorough.join(' ')}`)
}
