/** A test that didn't run must not look like one that passed. */
import { expect, test } from 'vitest'
import { tool } from './support/cached-build.ts'
import { run } from './support/processes.ts'
import { projectRoot } from './support/project.ts'

test('a build step that fails throws with its output', () => {
  const program = 'console.error(6 * 7); process.exitCode = 1'
  expect(() => tool(process.execPath, ['-e', program])).toThrow(/failed:\n.*42/)
})

test.each([
  ['the remaining Windows scenarios', 0, "Wine's own server"],
  ['test/e2e/interop/clients.test.ts: sarama (no go on the PATH)', 1, 'FAILED: '],
])('after skipping %s, CI exits with %i', async (skip, code, words) => {
  const args = ['--import', './scripts/ts.mjs', '.ci/check-skips.ts']
  const result = await run(
    { command: process.execPath, args, cwd: projectRoot },
    { stdin: `ok\nSKIPPED: ${skip}\n` },
  )
  expect(String(result.stdout)).toContain(words)
  expect(result.code).toBe(code)
})
