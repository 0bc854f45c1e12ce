// @module-tag slow-file
/** `npm test -- FILE`, for a file that the quick tests leave out. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { run } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

async function runQuickTests(...args: string[]) {
  const command = { command: process.execPath, args: ['scripts/test.mjs', 'quick', ...args] }
  const { code, stdout, stderr } = await run(
    { ...command, cwd: projectRoot },
    { timeoutMs: 240_000 },
  )
  return { code, stdout: String(stdout), stderr: String(stderr) }
}

test('npm test names the command that runs a thorough file, and fails', async () => {
  expect(await runQuickTests('test/sim/trace.test.ts')).toEqual({
    code: 1,
    stdout: '',
    stderr:
      "test/sim/trace.test.ts isn't among the quick tests. Run:\n" +
      '  npm run test:ci -- test/sim/trace.test.ts\n',
  })
})

test('npm test gives no such hint for a file that no level has', async () => {
  const { code, stdout, stderr } = await runQuickTests('test/nowhere.test.ts')
  expect([code, stdout + stderr]).toEqual([1, expect.stringContaining('No test files found')])
  expect(stderr).not.toContain('quick tests')
})

test('npm test runs a quick test by its line, and still fails for a thorough file beside it', async () => {
  const quick = 'test/base/idle-map.test.ts'
  const lines = readFileSync(join(projectRoot, quick), 'utf8').split('\n')
  const line = lines.findIndex((text) => /^\s*test\(/.test(text)) + 1
  const { code, stdout, stderr } = await runQuickTests(`${quick}:${line}`, 'test/sim/trace.test.ts')
  expect(stdout).toContain('1 passed')
  expect([code, stderr]).toEqual([1, expect.stringContaining("trace.test.ts isn't among")])
})
