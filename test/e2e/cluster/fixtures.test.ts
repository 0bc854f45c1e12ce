/**
 * Runs the Node.js fixture of docs/guides/testing.md with a third-party client. `python/try.sh`,
 * `java/check.sh` and `go/check.sh` do the same for the other languages.
 */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { run } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

const timeoutMs = 120_000

test(
  'the fixture for node:test starts a Kafka that a client uses',
  async () => {
    const args = ['--test', join(projectRoot, 'test', 'fixtures', 'node', 'orders.test.mjs')]
    const command = { command: process.execPath, args, env: { NODE_OPTIONS: '' } }
    const finished = await run(command, { timeoutMs })
    expect(finished.code, `${finished.stdout}${finished.stderr}`).toBe(0)
  },
  timeoutMs,
)
