/** A test run that is killed before its `afterAll` hooks leaves no brokers, and stops no others. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { gone } from '../../support/jackdaw-cluster.ts'
import { end } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'
import { hangTimeoutMs } from '../../support/until.ts'
import { newSession } from '../session.ts'

test("a killed test run takes its paused broker with it, but not another run's", async () => {
  const [session, other] = [newSession(), newSession()]
  onTestFinished(async () => void (await Promise.all([session.end(), other.end()])))
  await other.sh('jackdaw start')
  const script = `import { execSync } from 'node:child_process'
    const { setup } = await import(${JSON.stringify(join(projectRoot, 'test/support/global-setup.ts'))})
    setup()
    execSync('jackdaw start && jackdaw pause 1')
    console.log('paused')
    process.stdin.resume()`
  writeFileSync(join(session.folder, 'run.mjs'), script)
  const loader = join(projectRoot, 'scripts/ts.mjs')
  const run = session.start(`exec node --import '${loader}' run.mjs`, { keepStdinOpen: true })
  await run.outputs((output) => output.includes('paused'), hangTimeoutMs)
  const [broker] = (await session.status()).brokers
  expect(broker).toMatchObject({ state: 'paused', pid: expect.any(Number) })

  await end(run, 'SIGKILL')
  await gone(broker!.pid!)
  expect((await other.status()).brokers).toMatchObject([{ state: 'running' }])
})
