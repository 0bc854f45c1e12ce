// Runs the tests of a level (see test/support/level.ts). Further arguments go to vitest.
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { parseCLI } from 'vitest/node'

const [level, ...further] = process.argv.slice(2)
// A file or directory that you name runs its slow tests too.
const isNamed = parseCLI(['vitest', 'run', ...further]).filter.length > 0
const tags = level === 'all' || isNamed ? [] : ['--tagsFilter=!slow']
const vitest = fileURLToPath(new URL('../node_modules/vitest/vitest.mjs', import.meta.url))
const { status } = spawnSync(process.execPath, [vitest, 'run', ...tags, ...further], {
  env: { ...process.env, JACKDAW_TESTS: level },
  stdio: 'inherit',
})
process.exitCode = status ?? 1
