/** Jackdaw in a project that has its own NODE_OPTIONS, or whose tests fake the timers. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { projectRoot } from '../../support/project.ts'
import { newSession } from '../session.ts'

function createProject(files: { readonly [name: string]: string }) {
  const session = newSession()
  onTestFinished(() => session.end())
  for (const [name, text] of Object.entries(files)) writeFileSync(join(session.folder, name), text)
  return session
}

test('brokers get only the absolute preloads, and the command of run gets all', async () => {
  const { sh, folder } = createProject({
    'local.cjs': '',
    'my spy.cjs': `require('node:fs').appendFileSync(__dirname + '/seen', process.argv[1] + '\\n')`,
  })
  const options = `-r ./local.cjs --require "${folder}/my spy.cjs"`
  const said = await sh(`NODE_OPTIONS='${options}' jackdaw run -- printenv NODE_OPTIONS`)
  expect(said).toMatchObject({ code: 0, stdout: `${options}\n` })
  expect(readFileSync(join(folder, 'seen'), 'utf8')).toContain('broker.cjs\n')
})

test('run quotes the error of a preload that fails in the broker', async () => {
  const { sh, folder } = createProject({
    'setup.cjs': `if (process.cwd() !== __dirname) throw new Error('no .env here')`,
  })
  expect(await sh(`NODE_OPTIONS='-r "${folder}/setup.cjs"' jackdaw run -- true`)).toMatchObject({
    code: 125,
    stderr: 'jackdaw run: broker 1 exited during startup: Error: no .env here\n',
  })
})

/** The timers of `node:test` leave `hrtime` alone, which Jest, Vitest and sinon freeze. */
const fakeTimers = `
  require('node:test').mock.timers.enable({ now: Date.now() - 60_000 })
  process.hrtime = Object.assign(() => [1, 0], { bigint: () => 1n })`
const load = `const { startKafka } = require(${JSON.stringify(projectRoot)})`

test.each([
  { when: 'after', setup: [load, fakeTimers] },
  { when: 'before', setup: [fakeTimers, load] },
])('the library keeps real time if the timers are faked $when it loads', async ({ setup }) => {
  const { sh } = createProject({
    'test.cjs': `${setup.join('\n')}
      startKafka().then(async (kafka) => {
        const reading = kafka.records('orders', { count: 1, timeoutMs: 60_000 })
        await kafka.produce('orders', 'a')
        const [{ timestamp }] = await reading
        const error = await kafka.records('orders', { count: 2, timeoutMs: 50 }).catch((e) => e)
        await kafka.stop()
        console.log(timestamp === Date.now(), error.error)
      })`,
  })
  expect(await sh('exec node --no-warnings test.cjs')).toEqual({
    code: 0,
    stdout: 'true REQUEST_TIMED_OUT\n',
    stderr: '',
  })
})
