import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { projectRoot } from '../../support/project.ts'
import { newSession } from '../session.ts'

test('an interrupted demo stops its brokers and deletes its directory', async () => {
  const session = newSession()
  onTestFinished(() => session.end())
  const demo = session.start(`exec node '${projectRoot}/scripts/demo.mjs'`)
  await demo.outputs((text) => /Created topic orders.*\/cluster$/ms.test(text), 120_000)
  const home = / in (.*\/cluster)$/m.exec(demo.stderr().toString())![1]!
  onTestFinished(async () => {
    if (existsSync(home)) await session.sh(`jackdaw stop --home '${home}'`)
  })

  demo.child.kill('SIGINT')

  const { code, stdout } = await demo.finished
  expect(stdout.toString().match(/^broker \d stopped$/gm)).toHaveLength(3)
  expect(existsSync(dirname(home))).toBe(false)
  expect(code).toBe(130)
})
