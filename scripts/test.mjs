// Runs the tests of a level (see test/support/level.ts). Further arguments go to vitest.
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'

const [level, ...further] = process.argv.slice(2)
const vitest = fileURLToPath(new URL('../node_modules/vitest/vitest.mjs', import.meta.url))
const { status } = spawnSync(process.execPath, [vitest, 'run', ...further], {
  env: { ...process.env, JACKDAW_TESTS: level },
  stdio: 'inherit',
})
process.exitCode = status ?? 1
